package dev.coordinator.client.tls;

import java.util.Optional;

/** Older name of {@link TlsErrorMessages}, which returns the same. Use that class in new code. */
public final class TlsTrouble {

    private TlsTrouble() {}

    /** See {@link TlsErrorMessages#of}. */
    public static Optional<String> of(Throwable failure) {
        return TlsErrorMessages.of(failure);
    }

    /** See {@link TlsErrorMessages#suspected}. */
    public static Optional<String> suspected(Throwable failure) {
        return TlsErrorMessages.suspected(failure);
    }
}
