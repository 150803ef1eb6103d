package dev.coordinator.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Validation of access files: every error names its line, field, limit and value. */
final class AccessFileTest {

    @TempDir
    Path folder;

    @Test
    void allErrorsAreReportedAtOnceWithTheirLines() {
        assertErrors(
                """
                principals:
                  - name: "two words"
                    tokens:
                      - hash: sha256:12
                      - expires: soon
                  - nmae: ops
                grants:
                  - to: [ops]
                    may: [rule]
                    pools: ["${pool}"]
                  - to: [ops]
                    may: [read]
                    instances: [a]
                  - may: [check_in]
                    pools: [a]
                    to: ["${name}"]
                open: [door]
                """,
                ":2:11: principals[0].name: must be 1 to 128 characters of [A-Za-z0-9._@:/+=|~-], not a single dash,"
                        + " not \"two words\"",
                ":4:15: principals[0].tokens[0].hash: must be sha256: and 64 hexadecimal digits",
                ":5:9: principals[0].tokens[1].hash: is required",
                ":5:18: principals[0].tokens[1].expires: must be a time such as 2027-01-31T00:00:00Z, not \"soon\"",
                ":6:5: principals[1].nmae: unknown key; did you mean name?",
                ":6:5: principals[1].name: is required",
                ":9:11: grants[0].may: must be check_in, read, operate, administer, read_checkpoints, write_checkpoints, set_lease_ttl or backup, not \"rule\"",
                ":10:13: grants[0].pools: may have no variables except ${name} and ${claims.…}, not" + " \"${pool}\"",
                ":11:5: grants[1].pools: must be a list with at least one entry",
                ":13:16: grants[1].instances: is allowed only with check_in",
                ":14:5: grants[2].instances: is required with check_in: the instances to check in for, such as"
                        + " [\"${name}\"]",
                ":16:10: grants[2].to: must have no variables",
                ":17:8: open: must be health, reflection or metrics, not \"door\"");
    }

    @Test
    void emptyValuesAreRejectedAndNotTakenForNever() {
        assertErrors(
                """
                principals:
                  - name: ops
                    tokens:
                      - hash: sha256:3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7
                        expires:
                revoked:
                grants:
                  - to:
                    may: [read]
                    pools: [a]
                """,
                ":5:9: principals[0].tokens[0].expires: is empty; set a value or remove the key",
                ":6:1: revoked: is empty; set a value or remove the key",
                ":8:5: grants[0].to: is empty; set a value or remove the key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "no", "No", "off", "none", "NONE", "'null'", "'~'", "disabled", "deny"})
    void yamlWordsForNoDisableAnonymousAndSocketAccess(String text) throws ConfigurationException {
        AccessNode node = new AccessNode(
                folder,
                "anonymous: " + text,
                "unix_socket: " + text,
                "grants: [{to: ['*'], may: [administer], pools: ['*']}]");

        assertThat(AccessNode.rejected(node.withoutCredentials(false)).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.NO_CREDENTIAL);
        assertThat(AccessNode.rejected(node.withoutCredentials(true)).reason())
                .isEqualTo(AuthenticationFailure.CredentialProblem.NO_CREDENTIAL);
    }

    @Test
    void yamlBooleansAreRejectedAsNames() {
        assertErrors(
                """
                anonymous: true
                unix_socket: yes
                principals: [{name: off}]
                certificates: [{match: "DNS:*.example", name: none}]
                grants:
                  - {to: ["null"], may: [read], pools: [a]}
                """,
                ":1:12: anonymous: must be the name of a principal, not \"true\"",
                ":2:14: unix_socket: must be the name of a principal, not \"yes\"",
                ":3:21: principals[0].name: must be the name of a principal, not \"off\"",
                ":4:47: certificates[0].name: must be the name of a principal, not \"none\"",
                ":6:11: grants[0].to: must be the name of a principal, not \"null\"");
    }

    @Test
    void severalNamesInOneTextAreRejected() {
        assertErrors(
                """
                principals: [{name: ops}, {name: old}]
                revoked: ["ops,old"]
                grants:
                  - {to: ["ops,old"], may: [read], pools: ["a, b"]}
                """,
                ":2:11: revoked: must be one name; write each name as a separate entry, not \"ops,old\"",
                ":4:11: grants[0].to: must be one name; write each name as a separate entry",
                ":4:44: grants[0].pools: must be one name; write each name as a separate entry, not \"a, b\"");
    }

    /** So that a node starts although its file still revokes a removed principal. */
    @Test
    void revokedPrincipalThatWasRemovedIsAcceptedAndReported() throws ConfigurationException {
        new TestTokenIssuer("k1").writeTo(folder.resolve("keys"));
        String principals = "principals: [{name: ops}]";
        String certificates = "certificates: [{match: \"DNS:*.example\", name: \"web-${1}\"}]";
        String issuer = "jwt: [{issuer: i, audience: a, keys: keys}]";

        AccessRules accessRules = rules(principals, certificates, "revoked: [gone, ops, web-1, wep-1, \"old-*\"]");

        assertThat(accessRules.revoked()).hasSize(5);
        assertThat(accessRules.unknownRevoked()).containsExactly("gone", "wep-1");
        assertThat(rules(principals, "revoked: [none, \"old-*\"]").unknownRevoked())
                .containsExactly("none", "old-*");
        assertThat(rules(issuer, "revoked: [anyone, \"old-*\"]").unknownRevoked())
                .isEmpty();
        assertThat(rules("unix_socket: local", "revoked: [local]").unknownRevoked())
                .isEmpty();
        assertErrors(
                "revoked: [\"ops;old\", \"ops old\"]\n",
                "revoked: must be 1 to 128 characters of",
                "revoked: must be visible ASCII characters");
    }

    private AccessRules rules(String... lines) throws ConfigurationException {
        AccessNode node = new AccessNode(folder, lines);
        return AccessRulesParser.read(node.file, new FileReader(), node.time);
    }

    @Test
    void plainTokenInPlaceOfItsHashIsNotRepeatedInTheError() {
        assertThatThrownBy(() -> new AccessNode(folder, "principals: [{name: a, tokens: [{hash: my-secret-token}]}]"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("tokens[0].hash: must be sha256:")
                .hasMessageNotContaining("my-secret");
        assertErrors(
                "principals: [{name: a, tokens: [my-secret-token]}, {name: b, tokens: my-secret-token}]",
                "tokens[0]: must be a section of keys, not a text",
                "tokens: must be a list, not a text");
    }

    @Test
    void duplicatesAreRejected() {
        String hash = AccessNode.hash("t");
        assertErrors(
                "principals:\n"
                        + "  - {name: a, tokens: [{hash: \"" + hash + "\"}], certificates: [\"DNS:a\"]}\n"
                        + "  - {name: b, tokens: [{hash: \"" + hash + "\"}], certificates: [\"DNS:a\"]}\n"
                        + "  - {name: a}\n",
                "principals[1].tokens[0].hash: is listed twice",
                "principals[1].certificates: DNS:a is listed twice",
                "principals[2].name: a is listed twice");
    }

    @Test
    void certificateRulesReferToTheirWildcards() {
        assertErrors(
                """
                certificates:
                  - {match: "DNS:*.example", name: "${2}"}
                  - {match: "CN=a", name: a}
                """,
                "certificates[0].name: may refer to the 1 stars of match",
                "certificates[1].match: must be DNS: or URI: and a pattern, not \"CN=a\"");
    }

    @Test
    void issuersAcceptOnlyKeysForVerification() {
        new TestTokenIssuer("k1").writeSecretsTo(folder.resolve("secret.jwks"));
        assertErrors(
                """
                jwt:
                  - {issuer: i, audience: a, keys: missing.jwks}
                  - {issuer: j, audience: a, keys: secret.jwks}
                  - {issuer: k, audience: a, keys: access.yaml, clock_skew: 6m, name: "${name}"}
                """,
                "jwt[0].keys: must be a file that can be read",
                "jwt[1].keys: contains a private key",
                "jwt[2].keys: is neither a JWK set nor PEM",
                "jwt[2].name: may have the variables ${claims.…}, and no stars, not \"${name}\"",
                "jwt[2].clock_skew: must be a duration from 0s to 5m, not \"6m\"");
    }

    @Test
    void emptyFileIsRejected() {
        assertErrors("", "must be a section of keys, not nothing");
    }

    private void assertErrors(String text, String... problems) {
        assertThatThrownBy(() -> new AccessNode(folder, text))
                .isInstanceOf(ConfigurationException.class)
                .satisfies(rejected -> {
                    String[] lines = String.valueOf(rejected.getMessage()).split("\n");
                    assertThat(lines).hasSameSizeAs(problems);
                    assertThat(problems)
                            .allSatisfy(problem -> assertThat(lines)
                                    .anySatisfy(line -> assertThat(line).contains(problem)));
                });
    }
}
