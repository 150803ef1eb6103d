package dev.coordinator.client.internal;

/** Text by which the cluster knows an error of the work. All readers of the pool see it. */
public final class FailureText {

    /** Marks an exception whose message is written for those readers, and quotes nothing of the application. */
    public interface Publishable {}

    private FailureText() {}

    /** Returns the type of the error, because its message can contain a password. */
    public static String of(Throwable failure) {
        return failure instanceof Publishable
                ? String.valueOf(failure.getMessage())
                : failure.getClass().getName();
    }
}
