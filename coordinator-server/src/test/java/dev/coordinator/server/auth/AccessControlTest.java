package dev.coordinator.server.auth;

import static dev.coordinator.server.auth.AccessNode.hash;
import static dev.coordinator.server.auth.AccessNode.known;
import static dev.coordinator.server.auth.AccessNode.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authentication and permissions by the access file, also while the file changes. */
final class AccessControlTest {

    @TempDir
    Path folder;

    @Test
    void tokenIsValidUntilItExpiresOrIsRemovedFromTheFile() throws Exception {
        AccessNode node = new AccessNode(
                folder,
                "principals:",
                "  - name: ops",
                "    tokens:",
                "      - hash: " + hash("old"),
                "        expires: 2026-06-01T12:01:00Z",
                "      - hash: " + hash("new"));

        assertThat(known(node.showing("old")).name()).isEqualTo("ops");
        assertThat(known(node.showing("new")).name()).isEqualTo("ops");
        assertThat(rejected(node.showing("other")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);

        Authentication stream = known(node.showing("old"));
        node.advanceSeconds(60);

        assertThat(rejected(node.showing("old")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.CREDENTIAL_EXPIRED);
        assertThat(stream.failure().orElseThrow().reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.CREDENTIAL_EXPIRED);
        assertThat(stream.name()).isEqualTo("ops");
        assertThat(node.reported).contains("refused BAD_CREDENTIAL", "refused CREDENTIAL_EXPIRED");
    }

    @Test
    void certificateIsValidUntilItExpires() throws Exception {
        AccessNode node = new AccessNode(folder, "principals: [{name: ops, certificates: [\"DNS:ops.example\"]}]");
        long end = node.time.instant().plusSeconds(60).toEpochMilli();
        PresentedCertificate certificate = new PresentedCertificate(List.of("DNS:ops.example"), end);
        Authentication stream = known(node.showing(certificate));

        node.advanceSeconds(59);
        assertThat(stream.failure()).isEmpty();
        node.advanceSeconds(1);

        assertThat(stream.failure().orElseThrow().reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.CREDENTIAL_EXPIRED);
        assertThat(rejected(node.showing(certificate)).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.CREDENTIAL_EXPIRED);
        assertThat(known(node.showing(List.of("DNS:ops.example"))).name())
                .as("the next certificate of that name")
                .isEqualTo("ops");
    }

    @Test
    void accessWithoutAGrantIsDenied() throws Exception {
        AccessNode node = new AccessNode(
                folder,
                "principals:",
                "  - {name: orders-1, tokens: [{hash: \"" + hash("one") + "\"}]}",
                "  - {name: ops, tokens: [{hash: \"" + hash("ops") + "\"}]}",
                "grants:",
                "  - {to: [\"orders-*\"], may: [check_in], pools: [orders], instances: [\"${name}\"]}",
                "  - {to: [\"orders-*\"], may: [read], pools: [orders]}",
                "  - {to: [ops], may: [operate], pools: [\"orders*\"]}",
                "  - {to: [ops], may: [administer], pools: [\"*\"]}");
        Authentication instance = known(node.showing("one"));
        Authentication operator = known(node.showing("ops"));

        assertThat(instance.isPermitted(RequiredPermission.checkIn("orders", "orders-1")))
                .isTrue();
        assertThat(instance.isPermitted(RequiredPermission.checkIn("orders", "orders-2")))
                .isFalse();
        assertThat(instance.isPermitted(RequiredPermission.checkIn("billing", "orders-1")))
                .isFalse();
        assertThat(instance.isPermitted(RequiredPermission.ofPool(Permission.READ, "orders")))
                .isTrue();
        assertThat(instance.isPermitted(RequiredPermission.ofPool(Permission.READ, "billing")))
                .isFalse();
        assertThat(instance.isPermitted(RequiredPermission.ofAnyPool(Permission.READ)))
                .isTrue();
        assertThat(instance.isPermitted(RequiredPermission.ofAllPools(Permission.READ)))
                .isFalse();
        assertThat(instance.isPermitted(RequiredPermission.ofPool(Permission.OPERATE, "orders")))
                .isFalse();
        assertThat(operator.isPermitted(RequiredPermission.ofPool(Permission.OPERATE, "billing")))
                .as("administer includes operate")
                .isTrue();
        assertThat(operator.isPermitted(RequiredPermission.ofAllPools(Permission.ADMINISTER)))
                .isTrue();
        assertThat(operator.isPermitted(RequiredPermission.checkIn("orders", "orders-1")))
                .as("no other permission includes check_in")
                .isFalse();
    }

    @Test
    void certificatesIdentifyPrincipalsByName() throws Exception {
        AccessNode node = new AccessNode(
                folder,
                "principals:",
                "  - {name: ops, certificates: [\"URI:urn:example:ops\"]}",
                "certificates:",
                "  - {match: \"DNS:*.orders.example\", name: \"orders-${1}\"}",
                "  - {match: \"URI:spiffe://a/*\", name: \"${1}\"}");

        assertThat(known(node.showing(List.of("DNS:x", "URI:urn:example:ops"))).name())
                .isEqualTo("ops");
        assertThat(known(node.showing(List.of("DNS:a.orders.example"))).name()).isEqualTo("orders-a");
        assertThat(rejected(node.showing(List.of("DNS:a.b.orders.example"))).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.NO_CREDENTIAL);
        assertThat(rejected(node.showing(List.of("URI:spiffe://a/ops"))).message())
                .as("a pattern doesn't match the certificates of listed principals")
                .contains("the name ops belongs to a principal");
    }

    @Test
    void unixSocketAndAnonymousCallersArePrincipalsFromTheFile() throws Exception {
        AccessNode node = new AccessNode(folder, "unix_socket: local", "anonymous: anyone");

        assertThat(known(node.withoutCredentials(true)).name()).isEqualTo("local");
        assertThat(known(node.withoutCredentials(false)).name()).isEqualTo("anyone");
        assertThat(rejected(node.showing("bad")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);

        node.write("grants: []");
        node.reloadRules();

        assertThat(rejected(node.withoutCredentials(true)).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.NO_CREDENTIAL);
    }

    @Test
    void removedTokenEndsOnlyItsOwnSessions() throws Exception {
        String both = "principals: [{name: a, tokens: [{hash: \"" + hash("1") + "\"}, {hash: \"" + hash("2") + "\"}]}]";
        AccessNode node = new AccessNode(folder, both);
        Authentication first = known(node.showing("1"));
        Authentication second = known(node.showing("2"));
        Object stamp = second.permissionsVersion();

        node.write("principals: [{name: a, tokens: [{hash: \"" + hash("2") + "\"}]}]");
        node.control().tick();
        assertThat(first.failure()).as("a file that may be half written").isEmpty();
        assertThat(second.permissionsVersion()).isSameAs(stamp);
        node.control().tick();

        assertThat(first.failure().orElseThrow().reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);
        assertThat(second.failure()).isEmpty();
        assertThat(second.permissionsVersion()).isNotSameAs(stamp);
    }

    @Test
    void revokedPrincipalIsRejectedWithEveryCredential() throws Exception {
        String principal = "principals: [{name: a-1, tokens: [{hash: \"" + hash("1") + "\"}]}]";
        AccessNode node = new AccessNode(folder, principal);
        Authentication open = known(node.showing("1"));

        node.write(principal, "revoked: [\"a-*\"]");
        node.reloadRules();

        assertThat(open.failure().orElseThrow().message()).isEqualTo("a-1 is revoked");
        assertThat(rejected(node.showing("1")).message()).isEqualTo("a-1 is revoked");
    }

    @Test
    void invalidFileKeepsThePreviousRules() throws Exception {
        AccessNode node = new AccessNode(folder, "principals: [{name: a, tokens: [{hash: \"" + hash("1") + "\"}]}]");

        node.write("principles: []");
        node.reloadRules();

        assertThat(known(node.showing("1")).name()).isEqualTo("a");
        assertThat(node.control().status().failure().orElseThrow().why())
                .contains("access.yaml:1:1: principles: unknown key; did you mean principals?");
        assertThat(node.reported).endsWith("in force", "not in force");

        node.write("anonymous: anyone");
        node.reloadRules();

        assertThat(node.control().status().failure()).isEmpty();
        assertThat(known(node.withoutCredentials(false)).name()).isEqualTo("anyone");
    }

    @Test
    void repeatedFailuresAreThrottledPerAddress() throws Exception {
        AccessNode node = new AccessNode(folder, "principals: [{name: a, tokens: [{hash: \"" + hash("1") + "\"}]}]");

        for (int i = 0; i < RateLimiter.MAX_FAILURES; i++) {
            assertThat(rejected(node.showing("bad" + i, "10.0.0.9")).reason())
                    .isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);
        }

        assertThat(rejected(node.showing("bad", "10.0.0.9")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.TOO_MANY_FAILURES);
        assertThat(known(node.showing("1", "10.0.0.9")).name())
                .as("valid credentials from the address of an attacker")
                .isEqualTo("a");
        assertThat(rejected(node.showing("bad", "10.0.0.8")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);

        node.advanceSeconds(1);

        assertThat(rejected(node.showing("bad", "10.0.0.9")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);
        assertThat(rejected(node.showing("bad", "10.0.0.9")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.TOO_MANY_FAILURES);
    }

    @Test
    void ipv6NetworkCountsAsOneAddress() throws Exception {
        AccessNode node = new AccessNode(folder, "grants: []");

        for (int i = 0; i < RateLimiter.MAX_FAILURES; i++) {
            rejected(node.showing("bad", "2001:db8::" + i));
        }

        assertThat(rejected(node.showing("bad", "2001:db8::ffff")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.TOO_MANY_FAILURES);
        assertThat(rejected(node.showing("bad", "2001:db8:0:1::1")).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.BAD_CREDENTIAL);
    }
}
