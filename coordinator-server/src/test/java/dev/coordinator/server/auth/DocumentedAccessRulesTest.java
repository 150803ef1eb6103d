package dev.coordinator.server.auth;

import static dev.coordinator.server.auth.AccessNode.known;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.auth.AccessControl.PublicResource;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the example of an access file is valid, and grants what the manual says. */
final class DocumentedAccessRulesTest {

    private static final Path DOCUMENTATION = Path.of("..", "docs", "operate", "access.md");
    private static final Path ERRORS = Path.of("..", "docs", "reference", "api-errors.md");
    private static final Path EXAMPLE = Path.of("..", "deploy", "access.example.yaml");

    @TempDir
    Path folder;

    private final TestTokenIssuer issuer = new TestTokenIssuer("k1");
    private AccessNode node;

    @BeforeEach
    void start() throws IOException {
        issuer.writeTo(folder.resolve("platform.jwks"));
        node = new AccessNode(folder, Files.readString(EXAMPLE));
    }

    @Test
    void instancesMayCheckInForThemselvesOnly() {
        Authentication certified = known(node.showing(List.of("URI:spiffe://example.org/orders/7")));
        Authentication stated = known(node.showing(issuer.signed(
                TestTokenIssuer.about("system:serviceaccount:shop:web", AccessNode.NOW.plusSeconds(60))
                        .claim("kubernetes.io", Map.of("namespace", "shop", "pod", Map.of("name", "web-1"))))));

        assertThat(certified.name()).isEqualTo("orders-7");
        assertThat(certified.isPermitted(RequiredPermission.checkIn("orders", "orders-7")))
                .isTrue();
        assertThat(certified.isPermitted(RequiredPermission.checkIn("orders", "orders-8")))
                .isFalse();
        assertThat(certified.isPermitted(RequiredPermission.ofPool(Permission.READ, "orders")))
                .isTrue();
        assertThat(stated.isPermitted(RequiredPermission.checkIn("shop", "web-1")))
                .isTrue();
        assertThat(stated.isPermitted(RequiredPermission.checkIn("shop", "web-2")))
                .isFalse();
        assertThat(stated.isPermitted(RequiredPermission.ofAnyPool(Permission.READ)))
                .isFalse();
    }

    @Test
    void operatorsMayDoEverythingExceptCheckIn() {
        Authentication ops = known(node.withoutCredentials(true));

        assertThat(ops.name()).isEqualTo("ops");
        assertThat(ops.isPermitted(RequiredPermission.ofAllPools(Permission.ADMINISTER)))
                .isTrue();
        assertThat(ops.isPermitted(RequiredPermission.checkIn("orders", "orders-7")))
                .isFalse();
        assertThat(node.control().isPublic(PublicResource.HEALTH)).isTrue();
        assertThat(node.control().isPublic(PublicResource.METRICS)).isFalse();
    }

    @Test
    void documentationHasEveryPermissionAndEveryReason() throws IOException {
        String text = Files.readString(DOCUMENTATION);
        String errors = Files.readString(ERRORS);

        assertThat(Permission.values())
                .allSatisfy(permission -> assertThat(text).contains("| `" + permission.configName() + "` |"));
        assertThat(AuthenticationFailure.CredentialProblem.values())
                .allSatisfy(reason -> assertThat(errors).contains("| `" + reason + "` |"));
        assertThat(PublicResource.values())
                .allSatisfy(publicResource -> assertThat(text).contains("`" + publicResource.configName() + "`"));
    }
}
