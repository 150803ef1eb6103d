package dev.coordinator.client.resource;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class VerificationKeysTest {

    private static final Issuer FIRST = new Issuer("k1");
    private static final Issuer SECOND = new Issuer("k2");

    private String set = "{\"keys\":[" + FIRST.jwk() + "]}";
    private boolean fails;
    private int reads;
    private final ManualTime time = new ManualTime();
    private final VerificationKeys keys = new VerificationKeys(this::read, time);

    @Test
    void knownKeysAreReadAgainEveryFiveMinutes() throws IOException {
        assertThat(keys.find("k1")).isPresent();
        pass(299);
        assertThat(keys.find("k1")).isPresent();
        assertThat(reads).isEqualTo(1);

        set = "{\"keys\":[" + SECOND.jwk() + "]}";
        pass(1);

        assertThat(keys.find("k1")).as("was revoked").isEmpty();
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void unknownKeyCausesOneReadInTenSeconds() throws IOException {
        keys.find("k1");
        set = "{\"keys\":[" + FIRST.jwk() + "," + SECOND.jwk() + "]}";

        pass(9);
        assertThat(keys.find("k2")).isEmpty();
        pass(1);
        assertThat(keys.find("k2")).isPresent();
        assertThat(keys.find("k3")).isEmpty();
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void knownKeysAreUsedWhileReadingFails() throws IOException {
        keys.find("k1");
        fails = true;
        pass(86_400);

        assertThat(keys.find("k1")).isPresent();
        assertThat(keys.find("k2")).isEmpty();
    }

    @Test
    void keysOfOtherKindsAreSkipped() throws IOException {
        set = "{\"keys\":[{\"kty\":\"RSA\",\"n\":\"AQAB\",\"e\":\"AQAB\"}," + FIRST.jwk() + "]}";

        assertThat(keys.find("k1")).isPresent();
    }

    @Test
    void invalidKeySetIsReported() {
        set = "<html>";

        assertThatThrownBy(() -> keys.find("k1"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not a JSON Web Key Set");
    }

    @Test
    void stalledResponseTimesOut() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });
        server.start();
        try {
            URI stalled = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
            VerificationKeys remote = VerificationKeys.at(HttpClient.newHttpClient(), List.of(stalled), PATIENCE, time);

            FutureTask<?> reading = new FutureTask<>(() -> remote.find("k1"));
            new Thread(reading).start();

            time.awaitTimer(PATIENCE);
            assertThat(reading).isNotDone();
            time.advance(PATIENCE);

            assertThat(reading).failsWithin(PATIENCE).withThrowableThat().withCauseInstanceOf(IOException.class);
        } finally {
            server.stop(0);
        }
    }

    private String read() throws IOException {
        reads++;
        if (fails) {
            throw new IOException("no network");
        }
        return set;
    }

    private void pass(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }
}
