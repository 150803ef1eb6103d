package dev.coordinator.host.liveness;

/** Failure of a probe itself, which says nothing about the program. The message is the rest of a sentence about the probe. */
final class NoVerdictException extends Exception {

    private static final long serialVersionUID = 1;

    NoVerdictException(String message) {
        super(message);
    }
}
