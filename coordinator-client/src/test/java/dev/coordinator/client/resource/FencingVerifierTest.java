package dev.coordinator.client.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class FencingVerifierTest {

    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final Issuer CLUSTER = new Issuer("k1");
    private static final String CLAIMS = "{\"iss\":\"c1\",\"aud\":\"ledger\",\"iat\":1799999990,\"exp\":1800000060,"
            + "\"pool\":\"billing\",\"instance\":\"billing-1\",\"epoch\":7}";

    private final FencingVerifier verifier = FencingVerifier.of(
                    "c1", "ledger", new VerificationKeys(() -> "{\"keys\":[" + CLUSTER.jwk() + "]}", new ManualTime()))
            .withTime(new ManualTime().setWallClock(NOW));

    @Test
    void tokenSignedByTheClusterIsAccepted() throws Exception {
        FencingToken token = verifier.verify("billing", CLUSTER.sign(CLUSTER.header(), CLAIMS));

        assertThat(token)
                .isEqualTo(new FencingToken("c1", "billing", "billing-1", 7, Instant.ofEpochSecond(1_800_000_060)));
    }

    @ParameterizedTest
    @MethodSource("claims")
    void signedTokenWithWrongClaimsIsRefused(String original, String replacement, String reason) {
        String token = CLUSTER.sign(CLUSTER.header(), CLAIMS.replace(original, replacement));

        refused(token, reason);
    }

    static Stream<Arguments> claims() {
        return Stream.of(
                Arguments.of("\"c1\"", "\"c2\"", "from the cluster c2"),
                Arguments.of("\"ledger\"", "\"archive\"", "for the resource archive"),
                Arguments.of("\"ledger\"", "[\"ledger\"]", "no string aud"),
                Arguments.of("\"billing\"", "\"orders\"", "for the pool orders"),
                Arguments.of("1800000060", "1800000000", "expired"),
                Arguments.of("1800000060", "\"1800000060\"", "no integer exp"),
                Arguments.of("\"epoch\":7", "\"epoch\":0", "its epoch is invalid"),
                Arguments.of("\"epoch\":7", "\"epoch\":9007199254740992", "its epoch is invalid"),
                Arguments.of("\"epoch\":7", "\"epoch\":7.5", "no integer epoch"),
                Arguments.of(",\"epoch\":7", "", "no integer epoch"),
                Arguments.of("\"epoch\":7}", "\"epoch\":7}{}", "not a JSON object"));
    }

    @ParameterizedTest
    @MethodSource("headers")
    void tokenWithAnotherAlgorithmOrHeaderIsRefused(String original, String replacement, String reason) {
        refused(CLUSTER.sign(CLUSTER.header().replace(original, replacement), CLAIMS), reason);
    }

    static Stream<Arguments> headers() {
        return Stream.of(
                Arguments.of("ES256", "none", "ES256"),
                Arguments.of("ES256", "HS256", "ES256"),
                Arguments.of("fencing+jwt", "JWT", "type"),
                Arguments.of("\"kid\":\"k1\"", "\"kid\":\"k2\"", "not a current key of the cluster"),
                Arguments.of("\"kid\":\"k1\"", "\"jwk\":{}", "no string kid"),
                Arguments.of("{\"alg\"", "{\"crit\":[\"exp\"],\"alg\"", "unknown extension"));
    }

    @Test
    void tokenSignedByAnotherKeyIsRefused() {
        refused(new Issuer("k1").sign(CLUSTER.header(), CLAIMS), "signature");
    }

    @Test
    void signatureOfZerosIsRefused() {
        String token = CLUSTER.sign(CLUSTER.header(), CLAIMS);

        refused(token.substring(0, token.lastIndexOf('.') + 1) + Issuer.base64(new byte[64]), "signature");
        refused(token.substring(0, token.lastIndexOf('.') + 1), "signature");
    }

    @Test
    void aChangedTokenIsRefused() {
        String[] parts = CLUSTER.sign(CLUSTER.header(), CLAIMS).split("\\.", -1);
        String higher = Issuer.base64(CLAIMS.replace("\"epoch\":7", "\"epoch\":8"));

        refused(parts[0] + "." + higher + "." + parts[2], "signature");
    }

    @ParameterizedTest
    @MethodSource("rubbish")
    void rubbishIsRefused(String rubbish) {
        refused(rubbish, "");
    }

    static Stream<String> rubbish() {
        return Stream.of("", "7", "..", "a.b.c", "e30.e30.e30", "!.!.!", "e30.e30.e30.e30", "a".repeat(100_000));
    }

    @Test
    void configuredClockSkewIsTolerated() throws Exception {
        String token = CLUSTER.sign(CLUSTER.header(), CLAIMS.replace("1800000060", "1799999995"));

        refused(token, "expired");
        assertThat(verifier.allowing(Duration.ofSeconds(6))
                        .verify("billing", token)
                        .epoch())
                .isEqualTo(7);
    }

    @Test
    void failureToReadTheKeysIsAnIoException() {
        FencingVerifier withoutKeys = FencingVerifier.of(
                "c1",
                "ledger",
                new VerificationKeys(
                        () -> {
                            throw new IOException("no network");
                        },
                        new ManualTime()));

        assertThatThrownBy(() -> withoutKeys.verify("billing", CLUSTER.sign(CLUSTER.header(), CLAIMS)))
                .isInstanceOf(IOException.class)
                .hasMessage("no network");
    }

    private void refused(String token, String reason) {
        assertThatThrownBy(() -> verifier.verify("billing", token))
                .isInstanceOf(TokenRefusedException.class)
                .hasMessageContaining(reason);
    }
}
