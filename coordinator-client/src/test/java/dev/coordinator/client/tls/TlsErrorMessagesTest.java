package dev.coordinator.client.tls;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsErrorMessagesTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "(certificate_required) "})
    void anAlertIsExplainedInTheWordingOfJava17And25(String prefix) {
        Throwable failure = new SSLHandshakeException(prefix + "Received fatal alert: certificate_required");

        assertThat(TlsErrorMessages.of(failure)).contains("requires a client certificate, and received none");
    }
}
