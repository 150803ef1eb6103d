package dev.coordinator.host.liveness;

/** Failure of a probe itself, which says nothing about the program. The message is the rest of a sentence about the probe. */
final class NoVerdictException extends Exception {

    NoVerdictException(String message) {
        super(message);
    }
}
