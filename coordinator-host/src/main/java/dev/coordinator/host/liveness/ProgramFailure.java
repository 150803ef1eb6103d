package dev.coordinator.host.liveness;

import dev.coordinator.client.internal.FailureText;

/** Failure of a program, such as a hang. The pool's history shows its text. */
public final class ProgramFailure extends Exception implements FailureText.Publishable {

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
