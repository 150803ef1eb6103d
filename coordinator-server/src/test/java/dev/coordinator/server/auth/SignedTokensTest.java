package dev.coordinator.server.auth;

import static dev.coordinator.server.auth.AccessNode.NOW;
import static dev.coordinator.server.auth.AccessNode.known;
import static dev.coordinator.server.auth.AccessNode.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Date;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authentication by JWTs of external issuers. */
final class SignedTokensTest {

    private static final String[] RULES = {
        "jwt:",
        "  - issuer: " + TestTokenIssuer.NAME,
        "    audience: " + TestTokenIssuer.AUDIENCE,
        "    keys: keys",
        "    clock_skew: 30s",
        "principals: [{name: ops}]",
        "grants:",
        "  - {to: [\"*\"], may: [check_in], pools: [\"${claims.pool}\"], instances: [\"${name}\"]}"
    };

    @TempDir
    Path folder;

    private final TestTokenIssuer issuer = new TestTokenIssuer("k1");
    private AccessNode node;

    @BeforeEach
    void start() throws ConfigurationException {
        issuer.writeTo(folder.resolve("keys"));
        node = new AccessNode(folder, RULES);
    }

    @Test
    void validTokenIdentifiesItsPrincipalAndGrants() {
        Authentication instance = known(node.showing(issuer.signed(
                TestTokenIssuer.about("orders-1", NOW.plusSeconds(60)).claim("pool", "orders"))));

        assertThat(instance.name()).isEqualTo("orders-1");
        assertThat(instance.credentialKind()).isEqualTo("jwt");
        assertThat(instance.isPermitted(RequiredPermission.checkIn("orders", "orders-1")))
                .isTrue();
        assertThat(instance.isPermitted(RequiredPermission.checkIn("orders", "orders-2")))
                .isFalse();
        assertThat(instance.isPermitted(RequiredPermission.checkIn("billing", "orders-1")))
                .isFalse();
    }

    @Test
    void wildcardInAClaimIsLiteral() {
        Authentication sly = known(node.showing(
                issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)).claim("pool", "*"))));
        Authentication silent = known(node.showing(issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)))));

        assertThat(sly.isPermitted(RequiredPermission.checkIn("orders", "x"))).isFalse();
        assertThat(silent.isPermitted(RequiredPermission.checkIn("orders", "x")))
                .isFalse();
    }

    @Test
    void expiredTokenIsValidWithinTheAllowedClockDifference() {
        String token = issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)));
        Authentication stream = known(node.showing(token));

        node.advanceSeconds(89);
        assertThat(known(node.showing(token)).failure()).isEmpty();
        node.advanceSeconds(1);

        assertThat(stream.failure().orElseThrow().reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.CREDENTIAL_EXPIRED);
        assertThat(rejected(node.showing(token)).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.CREDENTIAL_EXPIRED);
        assertThat(rejected(node.showing(issuer.signed(TestTokenIssuer.about("y", NOW))))
                        .reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.CREDENTIAL_EXPIRED);
    }

    @Test
    void invalidTokensAreRejected() throws Exception {
        assertRejected(TestTokenIssuer.unsigned(TestTokenIssuer.about("x", NOW.plusSeconds(60))), "token is unknown");
        assertRejected(
                issuer.withAlgorithmConfusion(TestTokenIssuer.about("x", NOW.plusSeconds(60))), "not signed by a key");
        assertRejected(
                new TestTokenIssuer("k1").signed(TestTokenIssuer.about("x", NOW.plusSeconds(60))),
                "not signed by a key");
        assertRejected(
                new TestTokenIssuer("k2").signed(TestTokenIssuer.about("x", NOW.plusSeconds(60))),
                "not signed by a key");
        assertRejected(
                issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)).audience("billing")),
                "the token was rejected");
        assertRejected(
                issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)).issuer("https://other.example")),
                "issuer is unknown");
        assertRejected(
                issuer.signed(
                        TestTokenIssuer.about("x", NOW.plusSeconds(60)).notBeforeTime(Date.from(NOW.plusSeconds(31)))),
                "the token was rejected");
        assertRejected(issuer.signed(TestTokenIssuer.about("x", NOW).expirationTime(null)), "the token was rejected");
        assertRejected(
                issuer.signed(TestTokenIssuer.about("two words", NOW.plusSeconds(60))), "yield no principal name");
        assertRejected(issuer.signed(TestTokenIssuer.about("ops", NOW.plusSeconds(60))), "the name ops belongs to");
        String good = issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)));
        assertRejected(good.substring(0, good.lastIndexOf('.') + 1), "token is unknown");
    }

    private void assertRejected(String token, String why) {
        AuthenticationFailure authenticationFailure = rejected(node.showing(token));
        assertThat(authenticationFailure.reason()).isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);
        assertThat(authenticationFailure.message()).contains(why);
    }

    @Test
    void replacedKeyEndsSessionsOfItsTokens() {
        Authentication open = known(node.showing(issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)))));
        TestTokenIssuer next = new TestTokenIssuer("k2");

        next.writePemTo(folder.resolve("keys"));
        node.reloadRules();

        assertThat(open.failure()).isPresent();
        assertThat(known(node.showing(next.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)))))
                        .name())
                .isEqualTo("x");
    }

    @Test
    void everyKeyOfAPemFileIsUsed() throws IOException {
        TestTokenIssuer next = new TestTokenIssuer("k2");
        String first = Files.readString(issuer.writePemTo(folder.resolve("first")));
        String second = Files.readString(next.writePemTo(folder.resolve("second")));

        Files.writeString(folder.resolve("keys"), "\uFEFF" + first + second);
        node.reloadRules();

        for (TestTokenIssuer each : List.of(issuer, next)) {
            assertThat(known(node.showing(each.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)))))
                            .name())
                    .isEqualTo("x");
        }
    }

    @Test
    void keysThatAreNotForSignaturesAreSkipped() {
        issuer.writeAmongOthersTo(folder.resolve("keys"));
        node.reloadRules();

        assertThat(node.control().status().failure()).isEmpty();
        assertThat(known(node.showing(issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)))))
                        .name())
                .isEqualTo("x");
    }

    @Test
    void repeatedFailuresStopSignatureChecksForThatAddress() {
        String good = issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)));
        String other = issuer.signed(TestTokenIssuer.about("y", NOW.plusSeconds(60)));
        known(node.showing(good));

        for (int i = 0; i < RateLimiter.MAX_FAILURES; i++) {
            rejected(node.showing(new TestTokenIssuer("k1").signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)))));
        }

        assertThat(rejected(node.showing(other)).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.TOO_MANY_FAILURES);
        assertThat(known(node.showing(good)).name()).as("was verified before").isEqualTo("x");
        assertThat(known(node.showing(other, "10.0.0.2")).name()).isEqualTo("y");
    }

    @Test
    void staleTokensDontLockOutValidOnesAtTheirAddress() {
        String oldKey = new TestTokenIssuer("k1").signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)));
        for (int i = 0; i < 2 * RateLimiter.MAX_FAILURES; i++) {
            rejected(node.showing(issuer.signed(TestTokenIssuer.about("x" + i, NOW.minusSeconds(60)))));
            rejected(node.showing(issuer.signed(
                    TestTokenIssuer.about("x" + i, NOW.plusSeconds(60)).audience("other"))));
            rejected(node.showing(oldKey));
        }

        assertThat(known(node.showing(issuer.signed(TestTokenIssuer.about("y", NOW.plusSeconds(60)))))
                        .name())
                .isEqualTo("y");
    }

    @Test
    void longTokenIsAcceptedUpToALimitThatTheErrorNames() {
        known(node.showing(
                issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)).claim("a", "a".repeat(9_000)))));

        assertRejected("a".repeat(15_400), "at most 15360 characters, not 15407");
    }

    @Test
    void callersWithoutASignedTokenDontUseUpSignatureChecks() {
        for (int i = 0; i < 2 * RateLimiter.MAX_FAILURES; i++) {
            rejected(node.withoutCredentials(false));
            rejected(node.showing("no signed one"));
        }

        String fresh = issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)));
        assertThat(known(node.showing(fresh)).name()).isEqualTo("x");
    }

    @Test
    void verifiedTokenStaysValidUnderNewRulesDespiteAnAttackerAtItsAddress() {
        String good = issuer.signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)));
        known(node.showing(good));
        for (int i = 0; i < RateLimiter.MAX_FAILURES; i++) {
            rejected(node.showing(new TestTokenIssuer("k1").signed(TestTokenIssuer.about("x", NOW.plusSeconds(60)))));
        }

        node.write(String.join("\n", RULES), "anonymous: guest");
        node.reloadRules();

        assertThat(known(node.showing(good)).name()).isEqualTo("x");
    }
}
