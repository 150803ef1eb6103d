package dev.coordinator.client.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PemFileContentsTest {

    private static final String TRUST_STORE = "javax.net.ssl.trustStore";

    /** A renewed client certificate makes the client read them again. */
    @Test
    void authoritiesOfJavaStayTrustedWhenJavaNoLongerFindsAny(@TempDir Path folder) throws Exception {
        ClientTls tls = ClientTls.trustingThisJava();
        X509Certificate[] before = PemFileContents.read(tls).trusted(tls).getAcceptedIssuers();
        KeyStore empty = KeyStore.getInstance("JKS");
        empty.load(null, null);
        try (OutputStream out = Files.newOutputStream(folder.resolve("empty"))) {
            empty.store(out, "password".toCharArray());
        }

        System.setProperty(TRUST_STORE, folder.resolve("empty").toString());
        try {
            assertThat(PemFileContents.read(tls).trusted(tls).getAcceptedIssuers())
                    .isNotEmpty()
                    .containsExactlyInAnyOrder(before);
        } finally {
            System.clearProperty(TRUST_STORE);
        }
    }
}
