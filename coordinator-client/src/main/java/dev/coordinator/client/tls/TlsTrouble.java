package dev.coordinator.client.tls;

import java.util.Optional;

/**
 * Explanations of TLS failures.
 *
 * @deprecated Older name of {@link TlsErrorMessages}.
 */
@Deprecated(since = "1.1.0")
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
