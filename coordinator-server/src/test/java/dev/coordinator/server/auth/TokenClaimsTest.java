package dev.coordinator.server.auth;

import static dev.coordinator.server.auth.AccessNode.NOW;
import static dev.coordinator.server.auth.AccessNode.known;
import static dev.coordinator.server.auth.AccessNode.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.JWTClaimsSet;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Grants that refer to claims, in the shapes that real issuers use. */
final class TokenClaimsTest {

    private static final String ISSUER = "jwt: [{issuer: \"%s\", audience: %s, keys: keys, name: \"%%s\"}]"
            .formatted(TestTokenIssuer.NAME, TestTokenIssuer.AUDIENCE);

    @TempDir
    Path folder;

    private final TestTokenIssuer issuer = new TestTokenIssuer("k1");
    private String name = "${claims.sub}";

    @BeforeEach
    void writeKeys() {
        issuer.writeTo(folder.resolve("keys"));
    }

    @Test
    void pathDoesNotLeadThroughAListOfObjects() {
        Map<String, Object> claims =
                Map.of("m", List.of(Map.of("org", "a"), Map.of("org", "b")), "l", List.of("a", "b"));

        assertThat(ClaimPath.values(claims, "m.org")).isEmpty();
        assertThat(ClaimPath.values(claims, "l")).containsExactly("a", "b");
    }

    @Test
    void pathLeadsThroughObjectsWhoseNamesHaveDots() throws Exception {
        Map<String, Object> claims =
                Map.of("kubernetes.io", Map.of("namespace", "shop", "pod", Map.of("name", "worker-0")));
        name = "pod:${claims.kubernetes.io.pod.name}";

        Authentication caller = known(caller("${claims.kubernetes.io.namespace}", claims));

        assertThat(caller.name()).isEqualTo("pod:worker-0");
        assertThat(readable(caller, "shop", "worker-0")).containsExactly("shop");
    }

    @Test
    void topLevelClaimPrecedesANestedOneWithTheSamePath() throws Exception {
        Authentication caller = known(caller("${claims.a.b}", Map.of("a.b", "top", "a", Map.of("b", "nested"))));

        assertThat(readable(caller, "top", "nested")).containsExactly("top");
    }

    @Test
    void eachItemOfAListCounts() throws Exception {
        Authentication caller = known(caller("${claims.groups}", Map.of("groups", List.of("shop", "/eu/bills"))));

        assertThat(readable(caller, "shop", "eu/bills", "eu", "bills")).containsExactly("shop", "eu/bills");
    }

    @Test
    void claimsMayBeNumbersAndHaveUrlsAsNames() throws Exception {
        Map<String, Object> claims = Map.of("https://x.example/teams", Map.of("id", List.of(7, 8)));

        Authentication caller = known(caller("team-${claims.https://x.example/teams.id}", claims));

        assertThat(readable(caller, "team-7", "team-8", "team-9")).containsExactly("team-7", "team-8");
    }

    @Test
    void valuesNeverWidenAGrant() throws Exception {
        List<Object> odd = List.of("*", "s*", "", "/", "/*", "${name}", ".*", "shop,bills", Map.of("", "shop"));

        for (String pattern : List.of("${claims.groups}", "${claims.groups}*")) {
            Authentication caller = known(caller(pattern, Map.of("groups", odd)));

            assertThat(readable(caller, "shop", "bills", "x")).isEmpty();
            assertThat(caller.isPermitted(RequiredPermission.ofAllPools(Permission.READ)))
                    .isFalse();
        }
    }

    @Test
    void variableHasTheSameValueInBothPlaces() throws Exception {
        Authentication caller = known(caller("${claims.g}/${claims.g}", Map.of("g", List.of("a", "b"))));

        assertThat(readable(caller, "a/a", "a/b", "b/b")).containsExactly("a/a", "b/b");
    }

    @Test
    void nameNeedsASingleValue() throws Exception {
        name = "${claims.g}";

        assertThat(rejected(caller("*", Map.of("g", List.of("a", "b")))).message())
                .contains("yield no principal name");
    }

    @Test
    void denialNamesAClaimThatIsMissingOrHasTooManyValues() throws Exception {
        List<String> many = IntStream.rangeClosed(0, NameTemplate.MAX_PATTERNS)
                .mapToObj(number -> "g" + number)
                .toList();
        Authentication without = known(caller("${claims.pod}", Map.of("pod", Map.of("name", "a"))));
        Authentication crowded = known(caller("${claims.g}", Map.of("g", many)));

        assertThat(without.claimProblem(Permission.READ).orElseThrow()).startsWith("the caller has no claim pod ");
        assertThat(without.claimProblem(Permission.OPERATE)).isEmpty();
        assertThat(readable(crowded, "g0")).isEmpty();
        assertThat(crowded.claimProblem(Permission.READ)).contains("the caller's claims yield more than 256 names");
    }

    @Test
    void grantWhoseClaimCanNeverMatchIsReported() throws Exception {
        String grants = """
                principals: [{name: ops}]
                grants:
                  - {to: [ops], may: [read], pools: ["${claims.a}"]}
                  - {to: ["cert-*"], may: [read], pools: ["${claims.a}"]}
                  - {to: ["*"], may: [read], pools: ["${claims.exp}"]}
                  - {to: [ops, "pod:shop-*"], may: [read], pools: ["${claims.a}"]}
                  - {to: [ops], may: [read], pools: ["${name}"]}
                """;

        assertThat(new AccessNode(folder, ISSUER.formatted("pod:${claims.sub}"), grants)
                        .control()
                        .deadGrants())
                .extracting(text -> text.substring(0, text.indexOf(',')))
                .containsExactly(
                        "grants[0] uses ${claims.a}", "grants[1] uses ${claims.a}", "grants[2] uses ${claims.exp}");
        assertThat(new AccessNode(folder, grants).control().deadGrants())
                .hasSize(4)
                .allMatch(text -> text.endsWith("jwt lists no issuer"));
    }

    @Test
    void tokenIdentifiesAnInstanceOnlyIfItsGrantsNameExactlyOne() throws Exception {
        AccessNode node = new AccessNode(folder, ISSUER.formatted(name), """
                grants:
                  - {to: ["*"], may: [check_in], pools: ["${claims.pool}"], instances: ["${name}"]}
                  - {to: [wide], may: [check_in], pools: [shop], instances: ["*"]}
                  - {to: ["*"], may: [read], pools: ["*"]}
                """);
        BiFunction<String, Object, Optional<RequiredPermission>> only =
                (subject, pool) -> known(node.showing(issuer.signed(TestTokenIssuer.about(subject, NOW.plusSeconds(60))
                                .claim("pool", pool))))
                        .onlyCheckIn();

        assertThat(only.apply("a", "shop")).contains(RequiredPermission.checkIn("shop", "a"));
        assertThat(only.apply("a", List.of("shop", "bills"))).isEmpty();
        assertThat(only.apply("a", "")).isEmpty();
        assertThat(only.apply("wide", "shop")).isEmpty();
    }

    private AuthenticationResult caller(String pools, Map<String, Object> claims) throws ConfigurationException {
        AccessNode node = new AccessNode(
                folder, ISSUER.formatted(name), "grants: [{to: [\"*\"], may: [read], pools: [\"" + pools + "\"]}]");
        JWTClaimsSet.Builder token = TestTokenIssuer.about("x", NOW.plusSeconds(60));
        claims.forEach(token::claim);
        return node.showing(issuer.signed(token));
    }

    private static List<String> readable(Authentication caller, String... pools) {
        return Stream.of(pools)
                .filter(pool -> caller.isPermitted(RequiredPermission.ofPool(Permission.READ, pool)))
                .toList();
    }
}
