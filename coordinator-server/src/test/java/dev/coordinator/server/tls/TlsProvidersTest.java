package dev.coordinator.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslProvider;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys that BoringSSL doesn't accept keep working, with the JDK. */
final class TlsProvidersTest {

    @ParameterizedTest
    @CsvSource({"RSA, 2048, OPENSSL", "EC, 256, OPENSSL", "EC, 384, OPENSSL", "EC, 521, JDK", "Ed25519, 255, JDK"})
    void keysOfTheNodeAndOfItsAuthoritiesDecide(String algorithm, int bits, SslProvider expected) throws Exception {
        KeyPair usual = key("EC", 256);
        KeyPair other = key(algorithm, bits);
        List<X509Certificate> ofUsual = List.of(certificate(usual, usual));
        List<X509Certificate> ofOther = List.of(certificate(other, usual));

        assertThat(providerOf(new TlsMaterial(ofOther, List.of(), other.getPrivate(), ofUsual, List.of(), List.of())))
                .isEqualTo(expected);
        assertThat(providerOf(new TlsMaterial(ofUsual, List.of(), usual.getPrivate(), ofOther, List.of(), List.of())))
                .isEqualTo(expected);
    }

    private static SslProvider providerOf(TlsMaterial material) {
        return TlsProviders.reasonForJdk(material).isPresent() ? SslProvider.JDK : SslProvider.OPENSSL;
    }

    private static KeyPair key(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private static X509Certificate certificate(KeyPair subject, KeyPair issuer) throws Exception {
        X500Principal name = new X500Principal("CN=any");
        Date date = Date.from(Instant.EPOCH);
        return new JcaX509CertificateConverter()
                .getCertificate(
                        new JcaX509v3CertificateBuilder(name, BigInteger.ONE, date, date, name, subject.getPublic())
                                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.getPrivate())));
    }
}
