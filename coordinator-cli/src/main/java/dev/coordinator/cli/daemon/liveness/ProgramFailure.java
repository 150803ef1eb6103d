package dev.coordinator.cli.daemon.liveness;

/** Failure of a program, such as a hang. The pool's history shows its text. */
public final class ProgramFailure extends Exception {

    private static final long serialVersionUID = 1;

    public ProgramFailure(String reason) {
        super(reason, null, false, false);
    }

    /** Without the name of this class. */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return String.valueOf(getMessage());
    }
}
