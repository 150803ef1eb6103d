package dev.coordinator.server.replication.codec;

/** Bytes that this release cannot decode: damaged, or written by a later release. */
public final class DecodingException extends RuntimeException {

    private final boolean needsLaterRelease;

    DecodingException(String message) {
        super(message);
        needsLaterRelease = false;
    }

    DecodingException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private DecodingException(String message, Throwable cause, boolean needsLaterRelease) {
        super(message, cause);
        this.needsLaterRelease = needsLaterRelease;
    }

    /** For a version of the lease rules that this release doesn't know. */
    static DecodingException ofLaterRules(IllegalArgumentException unknownVersion) {
        return new DecodingException(String.valueOf(unknownVersion.getMessage()), unknownVersion, true);
    }

    /** Whether the cluster has finalized an upgrade that this node hasn't had, so that no restart helps. */
    public boolean needsLaterRelease() {
        return needsLaterRelease;
    }
}
