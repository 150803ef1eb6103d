package dev.coordinator.host.service;

import java.io.IOException;

/** Refusal of a service that could run without the lease, or could not run at all. The message has the reason and the remedy. */
public final class UnsafeServiceException extends IOException {

    /** Both are sentences without their full stop. */
    public UnsafeServiceException(String reason, String remedy) {
        super(reason + ". " + remedy);
    }

    /** For a refusal by another program, whose message has the remedy. */
    public UnsafeServiceException(String reason, HostCommands.CommandFailedException cause) {
        super(reason, cause);
    }
}
