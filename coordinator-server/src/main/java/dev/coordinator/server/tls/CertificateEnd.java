package dev.coordinator.server.tls;

import com.google.common.collect.Comparators;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/**
 * Validity of one certificate on which a listener depends.
 *
 * <p>An expired {@link CertificateUse#OTHER_AUTHORITY} beside a valid CA causes no warning.
 */
public record CertificateEnd(CertificateUse use, String subject, Instant notBefore, Instant notAfter) {

    private static final Duration MAX_WARNING = Duration.ofDays(30);

    /** Tools renew a certificate when a half or a third of its lifetime is left. So at a quarter they are late. */
    private static final int LIFETIME_PER_WARNING = 4;

    /** Why a listener depends on a certificate. */
    public enum CertificateUse {
        /** It is the listener's own. */
        OWN,
        /** It is in the chain that the listener sends. */
        INTERMEDIATE,
        /** The listener trusts it, and its own chain leads to it. */
        OWN_AUTHORITY,
        /** The listener trusts it, and only certificates of others may lead to it. */
        OTHER_AUTHORITY;

        public boolean isAuthority() {
            return this == OWN_AUTHORITY || this == OTHER_AUTHORITY;
        }
    }

    static CertificateEnd of(CertificateUse use, X509Certificate certificate) {
        return new CertificateEnd(
                use,
                TlsMaterial.subject(certificate),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** From when it needs attention: 30 days before its end, but not before the last quarter of its lifetime. */
    public Instant warnFrom() {
        Duration share = Duration.between(notBefore, notAfter).dividedBy(LIFETIME_PER_WARNING);
        return notAfter.minus(Comparators.min(share, MAX_WARNING));
    }
}
