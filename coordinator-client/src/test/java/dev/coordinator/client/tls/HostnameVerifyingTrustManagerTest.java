package dev.coordinator.client.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.text.internal.PemFile;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The certificate names n1.example, *.pods.example, the addresses 10.0.0.1 and fd00::1, and the domain 10.0.0.3. */
final class HostnameVerifyingTrustManagerTest {

    private final RecordingTrustManager delegate = new RecordingTrustManager();
    private final HostnameVerifyingTrustManager peer = new HostnameVerifyingTrustManager(delegate);

    @ParameterizedTest
    @ValueSource(strings = {"n1.example", "N1.Example", "10.0.0.1"})
    void exactNameInTheCertificateSkipsTheJdksHostCheck(String host) throws Exception {
        SSLEngine engine = engine(host);

        peer.checkServerTrusted(chain(), "EC", engine);

        assertThat(delegate.algorithms).containsExactly("");
        assertThat(engine.getSSLParameters().getEndpointIdentificationAlgorithm())
                .isEqualTo("HTTPS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2.example", "example", "a.pods.example", "10.0.0.2", "10.0.0.3", "n1", "fd00::1"})
    void otherNamesAreCheckedByTheJdk(String host) throws Exception {
        peer.checkServerTrusted(chain(), "EC", engine(host));

        assertThat(delegate.algorithms).containsExactly("HTTPS");
    }

    @Test
    void untrustedCertificateIsRejectedDespiteItsName() throws Exception {
        delegate.trusts = false;
        SSLEngine engine = engine("n1.example");

        assertThatThrownBy(() -> peer.checkServerTrusted(chain(), "EC", engine))
                .isInstanceOf(CertificateException.class);
        assertThat(engine.getSSLParameters().getEndpointIdentificationAlgorithm())
                .isEqualTo("HTTPS");
    }

    private static SSLEngine engine(String host) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(host, 7400);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    private static X509Certificate[] chain() throws Exception {
        try (InputStream file = HostnameVerifyingTrustManagerTest.class.getResourceAsStream("named.pem")) {
            String text = new String(file.readAllBytes(), StandardCharsets.US_ASCII);
            return PemFile.certificates(text).toArray(X509Certificate[]::new);
        }
    }

    /** Records the algorithm by which it should identify the peer. */
    private static final class RecordingTrustManager extends X509ExtendedTrustManager {

        final List<String> algorithms = new ArrayList<>();
        boolean trusts = true;

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            algorithms.add(engine.getSSLParameters().getEndpointIdentificationAlgorithm());
            if (!trusts) {
                throw new CertificateException("not trusted");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            throw new UnsupportedOperationException();
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
