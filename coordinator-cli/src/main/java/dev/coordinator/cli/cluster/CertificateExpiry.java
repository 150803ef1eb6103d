package dev.coordinator.cli.cluster;

import dev.coordinator.v1.IssuerCertificate;
import dev.coordinator.v1.ListenerCertificate;
import java.time.Duration;

/** Expiry of a listener's certificates: its own, its intermediates and the authorities that it trusts. */
public final class CertificateExpiry {

    /** The longest warning period. */
    public static final Duration MAX_WARNING = Duration.ofDays(30);

    private CertificateExpiry() {}

    /** The earliest end, in milliseconds since 1970. */
    public static long endMillis(ListenerCertificate certificate) {
        return certificate.getIssuersList().stream()
                .mapToLong(IssuerCertificate::getNotAfterMs)
                .reduce(certificate.getNotAfterMs(), Math::min);
    }

    /** Whether one of them needs attention. */
    public static boolean isDue(ListenerCertificate certificate, long nowMillis) {
        return nowMillis
                >= certificate.getIssuersList().stream()
                        .mapToLong(IssuerCertificate::getWarnFromMs)
                        .reduce(certificate.getWarnFromMs(), Math::min);
    }
}
