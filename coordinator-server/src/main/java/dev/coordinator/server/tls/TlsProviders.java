package dev.coordinator.server.tls;

import com.google.common.base.Throwables;
import io.netty.handler.ssl.OpenSsl;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.Optional;
import java.util.stream.Stream;

/** Choice of the implementation of TLS: BoringSSL, whose handshakes cost far less, or else the JDK's. */
final class TlsProviders {

    private static final int P256_BITS = 256;
    private static final int P384_BITS = 384;

    private TlsProviders() {}

    /**
     * Why BoringSSL can't be used; empty: it can. The first call loads the native library, from the folder that {@code
     * io.netty.native.workdir} names by then.
     */
    static Optional<String> reasonForJdk(TlsMaterial material) {
        if (!OpenSsl.isAvailable()) {
            return Optional.of("BoringSSL is not available: "
                    + Throwables.getRootCause(OpenSsl.unavailabilityCause()).getMessage());
        }
        // An authority with another kind of key probably signs such keys for clients, too.
        return Stream.concat(material.chain().stream(), material.authorities().stream())
                .filter(certificate -> !isSupported(certificate))
                .findFirst()
                .map(certificate -> "the key of " + TlsMaterial.subject(certificate) + " is not RSA, P-256 or P-384");
    }

    private static boolean isSupported(X509Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        if (key instanceof ECPublicKey curve) {
            int bits = curve.getParams().getOrder().bitLength();
            return bits == P256_BITS || bits == P384_BITS;
        }
        return key.getAlgorithm().equals("RSA");
    }
}
