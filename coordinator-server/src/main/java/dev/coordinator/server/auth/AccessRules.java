package dev.coordinator.server.auth;

import com.google.common.hash.Hashing;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.server.auth.AccessControl.PublicResource;
import dev.coordinator.server.auth.AccessPolicy.GrantedPermissions;
import dev.coordinator.server.config.Glob;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Content of an access file.
 *
 * @param listedPrincipals names of the principals in the file; no pattern can give such a name to another caller
 * @param certificates principals by the exact name in a certificate, which takes precedence over {@code
 *     certificateRules}
 * @param issuers by the {@code iss} claim of their tokens
 * @param unixSocketPrincipal principal of callers on a Unix domain socket that send no token; empty: they are rejected
 * @param anonymousPrincipal principal of callers without credentials; empty: they are rejected
 * @param revoked principals that are rejected whatever credential they send
 * @param unknownRevoked names and patterns among these that match no principal of the file
 * @param deadGrants descriptions of the grants whose claims can never match
 */
record AccessRules(
        Set<String> listedPrincipals,
        List<TokenEntry> tokens,
        Map<String, String> certificates,
        List<CertificateRule> certificateRules,
        Map<String, TokenIssuer> issuers,
        Optional<String> unixSocketPrincipal,
        Optional<String> anonymousPrincipal,
        Set<PublicResource> publicResources,
        List<Glob> revoked,
        List<String> unknownRevoked,
        List<Grant> grants,
        List<String> deadGrants) {

    AccessRules {
        listedPrincipals = Set.copyOf(listedPrincipals);
        tokens = List.copyOf(tokens);
        certificates = Map.copyOf(certificates);
        certificateRules = List.copyOf(certificateRules);
        issuers = Map.copyOf(issuers);
        publicResources = Set.copyOf(publicResources);
        revoked = List.copyOf(revoked);
        unknownRevoked = List.copyOf(unknownRevoked);
        grants = List.copyOf(grants);
        deadGrants = List.copyOf(deadGrants);
    }

    /** Returns the variables of claims that the grants use. */
    Set<String> claimVariables() {
        return grants.stream().flatMap(Grant::claimVariables).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Rule that derives a principal's name from a subject alternative name of a client certificate, {@code
     * DNS:a.example} or {@code URI:urn:x}.
     */
    static final class CertificateRule {

        static final String DNS = "DNS:";
        static final String URI = "URI:";

        private final Pattern names;
        private final NameTemplate principal;

        /**
         * Creates a rule.
         *
         * @param match each star matches at least one character, within one DNS label or one segment of a URI
         * @param principal refers to the text that the stars match as {@code ${1}} to {@code ${4}}
         */
        CertificateRule(String match, NameTemplate principal) {
            this.names = NameTemplate.parse(match).toCapturingPattern(match.startsWith(DNS) ? "[^.]+" : "[^/]+");
            this.principal = principal;
        }

        /** Returns the principal's name for the first alternative name that matches. */
        Optional<String> principalFor(List<String> alternatives) {
            for (String alternative : alternatives) {
                Matcher found = names.matcher(alternative);
                if (found.matches()) {
                    return principal
                            .resolve(variable -> Optional.ofNullable(found.group(Integer.parseInt(variable))))
                            .filter(Principal::isName);
                }
            }
            return Optional.empty();
        }
    }

    /**
     * Grant of permissions to principals.
     *
     * @param principals names of the principals
     * @param pools that the permissions apply to; patterns may refer to the principal
     * @param instances that they may check in for; empty: none
     */
    record Grant(
            List<Glob> principals,
            Set<Permission> permissions,
            List<NameTemplate> pools,
            List<NameTemplate> instances) {

        Grant {
            principals = List.copyOf(principals);
            permissions = withImplied(permissions);
            pools = List.copyOf(pools);
            instances = List.copyOf(instances);
        }

        /** Returns what the principal gets by this grant; empty: nothing. */
        Optional<GrantedPermissions.Rule> ruleFor(Principal principal) {
            return Glob.anyMatches(principals, principal.name())
                    ? Optional.of(new GrantedPermissions.Rule(
                            permissions, globs(pools, principal), globs(instances, principal)))
                    : Optional.empty();
        }

        Stream<String> claimVariables() {
            return templates()
                    .flatMap(template -> template.variables().stream())
                    .filter(variable -> variable.startsWith(Principal.CLAIMS));
        }

        /** Explains why patterns of this grant match nothing for the principal, whatever it requests. */
        Stream<String> claimProblems(Principal principal) {
            Stream<String> missing = claimVariables()
                    .filter(variable -> principal.variableValues(variable).isEmpty())
                    .map(variable -> "the caller has no claim " + variable.substring(Principal.CLAIMS.length())
                            + " with a text of 1 to 256 characters, a whole number, or a list of them");
            Stream<String> tooMany = templates()
                    .filter(template -> template.hasTooManyPatterns(principal::variableValues))
                    .map(template -> "the caller's claims yield more than " + NameTemplate.MAX_PATTERNS + " names");
            return Stream.concat(missing, tooMany);
        }

        private Stream<NameTemplate> templates() {
            return Stream.concat(pools.stream(), instances.stream());
        }

        private static Set<Permission> withImplied(Set<Permission> may) {
            return Arrays.stream(Permission.values())
                    .filter(wanted -> may.stream().anyMatch(permission -> permission.implies(wanted)))
                    .collect(Collectors.toUnmodifiableSet());
        }

        private static List<Glob> globs(List<NameTemplate> nameTemplates, Principal principal) {
            return nameTemplates.stream()
                    .flatMap(template -> template.toGlobs(principal::variableValues).stream())
                    .toList();
        }
    }

    /**
     * Token that the access file lists for a principal.
     *
     * @param expires from when it is invalid; empty: never
     */
    record TokenEntry(TokenHash hash, String name, Optional<Instant> expires) {

        long expiresAtMillis() {
            return expires.map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
        }
    }

    /**
     * SHA-256 hash of a token; the token itself is never stored. A plain, unsalted hash is enough, because tokens are
     * random and too long to guess, unlike passwords.
     */
    static final class TokenHash {

        static final String FORMAT = "sha256: and 64 hexadecimal digits, as `coordctl token` prints it";
        private static final String PREFIX = "sha256:";
        private static final Pattern TEXT = Pattern.compile("(?i)" + PREFIX + "[0-9a-f]{64}");

        private final byte[] bytes;

        private TokenHash(byte[] bytes) {
            this.bytes = bytes;
        }

        static TokenHash of(String token) {
            return new TokenHash(
                    Hashing.sha256().hashString(token, StandardCharsets.UTF_8).asBytes());
        }

        static Optional<TokenHash> parse(String text) {
            return TEXT.matcher(text).matches()
                    ? Optional.of(new TokenHash(HexFormat.of().parseHex(text, PREFIX.length(), text.length())))
                    : Optional.empty();
        }

        /** Key for a hash table. Lookup time may depend on it: a hash reveals nothing about its token. */
        long index() {
            return ByteBuffer.wrap(bytes).getLong();
        }

        /** Its name among {@link RevokedTokens}. */
        String id() {
            return RevokedTokens.idOf(toString());
        }

        /** Compares in constant time. */
        boolean isSame(TokenHash other) {
            return MessageDigest.isEqual(bytes, other.bytes);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof TokenHash hash && isSame(hash);
        }

        @Override
        public int hashCode() {
            return ByteBuffer.wrap(bytes).getInt();
        }

        @Override
        public String toString() {
            return PREFIX + HexFormat.of().formatHex(bytes);
        }
    }
}
