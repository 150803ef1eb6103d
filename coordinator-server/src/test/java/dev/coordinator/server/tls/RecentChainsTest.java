package dev.coordinator.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.testing.ManualTime;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A chain skips its check only if the same bytes passed it a moment ago, and none of them has expired since. */
final class RecentChainsTest {

    private final TestAuthority authority = new TestAuthority("An authority");
    private final ManualTime time = new ManualTime();
    private RecentChains chains;

    @BeforeEach
    void trustTheAuthority(@TempDir Path folder) throws Exception {
        X509Certificate trusted = parse(Files.readString(authority.writeTo(folder, "ca.crt")));
        chains = new RecentChains(TlsMaterial.trustManager(List.of(trusted)), time);
    }

    @Test
    void acceptedChainIsCheckedAgainAfterAWhile() throws Exception {
        X509Certificate client = parse(authority.leaf("app").certificate());
        check(client);
        assertThat(isChecked(client)).isFalse();

        time.advance(RecentChains.REMEMBERED);
        assertThat(isChecked(client)).isTrue();
    }

    @Test
    void acceptedChainIsCheckedAgainWhenOneOfItsCertificatesExpires() throws Exception {
        X509Certificate client = parse(authority
                .leaf("app")
                .valid(TestAuthority.VALID_FROM, TestAuthority.VALID_TO.minusSeconds(60))
                .certificate());
        check(client);

        time.setWallClock(client.getNotAfter().toInstant());
        assertThat(isChecked(client)).isTrue();
    }

    @Test
    void chainOfAnotherAuthorityWithTheSameNamesIsAlwaysRejected() throws Exception {
        check(parse(authority.leaf("app").certificate()));
        X509Certificate foreign =
                parse(new TestAuthority("An authority").leaf("app").certificate());

        assertThatThrownBy(() -> check(foreign)).isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> check(foreign)).isInstanceOf(CertificateException.class);
    }

    @SuppressWarnings("NullAway") // Without an engine, the JDK checks only the chain.
    private void check(X509Certificate client) throws CertificateException {
        chains.checkClientTrusted(new X509Certificate[] {client}, "UNKNOWN", (SSLEngine) null);
    }

    /** The JDK's check fails for an engine that is not in a handshake, which shows that it ran. */
    private boolean isChecked(X509Certificate client) throws Exception {
        try {
            chains.checkClientTrusted(
                    new X509Certificate[] {client},
                    "UNKNOWN",
                    SSLContext.getDefault().createSSLEngine());
            return false;
        } catch (CertificateException noHandshake) {
            return true;
        }
    }

    private static X509Certificate parse(String pem) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    }
}
