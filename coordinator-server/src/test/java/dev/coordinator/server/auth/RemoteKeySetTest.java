package dev.coordinator.server.auth;

import static dev.coordinator.server.auth.AccessNode.NOW;
import static dev.coordinator.server.auth.AccessNode.known;
import static dev.coordinator.server.auth.AccessNode.rejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpExchange;
import dev.coordinator.server.api.text.OutboundFindings;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure.CredentialProblem;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.webhook.Receiver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Key sets by URL, from an issuer on loopback. */
final class RemoteKeySetTest {

    @TempDir
    Path folder;

    private final TestTokenIssuer first = new TestTokenIssuer("k1");
    private final TestTokenIssuer second = new TestTokenIssuer("k2");
    private volatile String published = "";
    private volatile String authorization = "";
    private volatile int status = 200;
    private volatile CountDownLatch gate = new CountDownLatch(0);
    private Receiver server;
    private AccessNode node;

    @BeforeEach
    void start() throws IOException {
        publish(first);
        server = Receiver.answering(this::respond);
        node = new AccessNode(folder, rules(server.url().toString(), ""));
    }

    @AfterEach
    void stop() {
        gate.countDown();
        server.close();
    }

    @Test
    void tokenIsRejectedWithoutWaitingWhileTheFetchHangs() {
        gate = new CountDownLatch(1);
        node.control().tick();

        assertThat(reasonFor(first)).isEqualTo(CredentialProblem.KEYS_UNAVAILABLE);
        gate.countDown();
        eventually(() -> known(node.showing(token(first))));
    }

    @Test
    void keysAreCachedAlsoAcrossAReloadOfTheRules() {
        awaitKeys();
        node.write(rules(server.url().toString(), ""), "anonymous: guest");
        node.reloadRules();

        known(node.showing(token(first)));
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void newKeyIsFetchedForItsFirstTokenAndTheRemovedOneEndsStreams() throws IOException {
        Authentication stream = awaitKeys();
        publish(second);

        eventually(() -> known(node.showing(token(second))));

        // The new keys are in use a moment before the open streams are judged again.
        eventually(() -> assertThat(stream.failure()).isPresent());
        assertThat(stream.failure().orElseThrow().reason()).isEqualTo(CredentialProblem.BAD_CREDENTIAL);
    }

    @Test
    void removedKeyIsNoticedByThePeriodicFetch() throws IOException {
        Authentication stream = awaitKeys();
        publish(second);

        eventually(() -> {
            node.advanceSeconds(300);
            assertThat(stream.failure()).isPresent();
        });
    }

    @Test
    void unknownKeysCauseOneFetchPerPauseAndLockNoCallerOut() {
        awaitKeys();
        eventually(() -> assertThat(reasonFor(second)).isEqualTo(CredentialProblem.BAD_CREDENTIAL));

        for (int i = 0; i < 50; i++) {
            assertThat(reasonFor(new TestTokenIssuer("unknown-" + i))).isEqualTo(CredentialProblem.KEYS_UNAVAILABLE);
        }

        known(node.showing(token(first)));
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void issuerCanWithdrawItsLastKey() {
        awaitKeys();
        published = "{\"keys\": []}";
        node.write(rules(server.url().toString(), ", refresh: 1s"));
        node.reloadRules();

        eventually(() -> assertThat(reasonFor(first)).isNotEqualTo(CredentialProblem.KEYS_UNAVAILABLE));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"kid": "x", "kty": "EC", "crv": "BP-256", "x": "AQ", "y": "AQ"}             | has the curve BP-256
            {"kid": "x", "kty": "EC", "crv": "P-256", "x": "AQ"}                         | key 'x' can't be read
            {"kty": "RSA", "n": "AQ", "e": "AQAB", "use": "sig", "key_ops": ["encrypt"]} | key 1 can't be read
            {"kid": "x", "kty": "RSA", "n": "AQ", "e": "AQAB", "x5c": ["AQ=="]}          | key 'x' can't be read
            {"kid": "x", "kty": "RSA", "n": "AQ", "e": "AQAB"}                           | has an RSA key of 8 bits
            {"kid": "x", "kty": "OKP", "crv": "Ed25519", "x": "AQ"}                      | has the curve Ed25519
            {"kid": "x", "kty": "oct", "k": "AQ"}                                        | contains a private key
            {"kid": "a\\nb", "kty": "AKP"}                                               | key 'a?b' can't be read
            null                                                                         | key 1 is not a JSON object
            """)
    void unusableKeyIsReportedAndTheOthersReplaceTheWithdrawnOne(String unusable, String reason) {
        Authentication stream = awaitKeys();
        published = keySet(List.of(unusable, second.publicJwk()));

        eventually(() -> known(node.showing(token(second))));

        eventually(() -> assertThat(stream.failure()).isPresent());
        assertThat(OutboundFindings.of("n1", List.of(), Optional.of(node.control())))
                .singleElement()
                .satisfies(finding -> assertThat(finding.getText())
                        .startsWith("leaves out keys of the issuer " + TestTokenIssuer.NAME)
                        .contains(reason));
        eventually(() -> assertThat(node.leftOutKeys).isEqualTo(1));
    }

    @Test
    void keysAreUsedUpToALimitAndTheRestIsReported() {
        List<String> keys = new ArrayList<>(Collections.nCopies(255, new TestTokenIssuer("other").publicJwk()));
        keys.add(first.publicJwk());
        keys.addAll(Collections.nCopies(7, second.publicJwk()));
        published = keySet(keys);

        awaitKeys();

        assertThat(node.control().leftOutKeys())
                .singleElement()
                .asString()
                .endsWith("key 'k2' exceeds the limit of 256 keys; and 2 more");
    }

    @Test
    void unusableKeyOfAFileIsLeftOutToo() throws IOException {
        Path file = folder.resolve("keys");
        String damaged = "-----BEGIN PUBLIC KEY-----\nAQ==\n-----END PUBLIC KEY-----\n";
        for (String keys : List.of(
                keySet(List.of("{\"kty\": \"EC\"}", first.publicJwk())),
                damaged + Files.readString(first.writePemTo(file)))) {
            Files.writeString(file, keys);
            node = new AccessNode(folder, rules("keys", ""));

            known(node.showing(token(first)));
            assertThat(node.control().leftOutKeys()).singleElement().asString().contains(": key 1 ");
        }

        Files.writeString(file, damaged);
        assertInvalid(rules("keys", ""), "must contain a public RSA or EC key for signatures: key 1 is damaged");
    }

    private static String keySet(List<String> keys) {
        return "{\"keys\": [" + String.join(", ", keys) + "]}";
    }

    @Test
    void keysStayInUseWhileTheIssuerFails() {
        awaitKeys();
        status = 503;
        awaitFailure("still uses the previous ones: status 503");
        published = "<html>";
        status = 200;
        awaitFailure("the response is neither a JWK set nor PEM");
        published = "{\"error\": \"try later\"}";
        status = 500;
        awaitFailure("status 500");
        status = 200;
        awaitFailure("the response is neither a JWK set nor PEM");
        published = "{\"jwks_uri\": \"x\"}";
        awaitFailure("use its jwks_uri");

        known(node.showing(token(first)));
    }

    @Test
    void privateAuthorityAndTokenAreUsedForTheFetch() throws Exception {
        TestAuthority authority = new TestAuthority("cluster");
        authority.writeTo(folder, "ca.crt");
        authority.node("api").writeTo(folder, "api");
        Files.writeString(folder.resolve("token"), "\uFEFFs3cret\r\n");
        try (Receiver tls = Receiver.withTls(folder.resolve("api.crt"), folder.resolve("api.key"), this::respond)) {
            node = new AccessNode(folder, rules(tls.url().toString(), ""));
            awaitFailure("rejects its tokens: TLS failed: no trusted authority");
            node.write(rules(tls.url().toString(), ", ca_file: ca.crt, token_file: token"));

            eventually(() -> known(node.showing(token(first))));

            assertThat(authorization).isEqualTo("Bearer s3cret");
            assertThat(node.control().keySetFailures()).isEmpty();
        }
    }

    @Test
    void unsafeOrUselessSettingsAreErrors() {
        first.writeTo(folder.resolve("keys"));

        assertInvalid(rules("http://issuer.example/keys", ""), "jwt[0].keys: must be https, or http to this machine");
        assertInvalid(rules("https:///keys", ""), "jwt[0].keys: must be a URL with a valid host");
        assertInvalid(rules("https://localhost", ", refresh: 0s"), "jwt[0].refresh: must be a duration from 1s");
        assertInvalid(rules("https://localhost", ", ca_file: keys"), "jwt[0].ca_file: contains no certificate");
        assertInvalid(rules("keys", ", refresh: 1m"), "jwt[0].refresh: is allowed only if keys is a URL");
    }

    private void assertInvalid(String rules, String error) {
        assertThatThrownBy(() -> new AccessNode(folder, rules))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(error);
    }

    /** Lets the periodic check fetch the keys, and returns a caller with the first key. */
    private Authentication awaitKeys() {
        AccessPolicy withoutKeys = node.control().policy();
        eventually(() -> assertThat(node.control().policy()).isNotSameAs(withoutKeys));
        return known(node.showing(token(first)));
    }

    private void awaitFailure(String text) {
        eventually(() -> {
            node.advanceSeconds(300);
            assertThat(node.control().keySetFailures())
                    .singleElement()
                    .asString()
                    .contains(text);
        });
    }

    private void eventually(ThrowingRunnable assertion) {
        await().untilAsserted(() -> {
            node.control().tick();
            assertion.run();
        });
    }

    private CredentialProblem reasonFor(TestTokenIssuer issuer) {
        return rejected(node.showing(token(issuer))).reason();
    }

    private static String token(TestTokenIssuer issuer) {
        return issuer.signed(TestTokenIssuer.about("x", NOW.plus(Duration.ofDays(30))));
    }

    private static String rules(String keys, String more) {
        return "jwt: [{issuer: \"%s\", audience: %s, keys: \"%s\"%s}]"
                .formatted(TestTokenIssuer.NAME, TestTokenIssuer.AUDIENCE, keys, more);
    }

    private void publish(TestTokenIssuer issuer) throws IOException {
        published = Files.readString(issuer.writeAmongOthersTo(folder.resolve("published")));
    }

    private void respond(HttpExchange exchange) throws IOException {
        Uninterruptibles.awaitUninterruptibly(gate);
        authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(published.getBytes(StandardCharsets.UTF_8));
    }
}
