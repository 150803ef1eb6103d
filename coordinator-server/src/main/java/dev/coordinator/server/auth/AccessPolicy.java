package dev.coordinator.server.auth;

import com.nimbusds.jwt.SignedJWT;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.server.auth.AccessControl.PublicResource;
import dev.coordinator.server.auth.AccessRules.TokenEntry;
import dev.coordinator.server.auth.AccessRules.TokenHash;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.auth.KeySetSource.KeyFile;
import dev.coordinator.server.auth.KeySetSource.KeyUrl;
import dev.coordinator.server.config.Glob;
import dev.coordinator.time.Time;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * One version of the access rules and of the issuers' keys, prepared for evaluation. Caches a bounded number of results; the next version starts
 * with an empty cache. Safe for use by any thread.
 */
final class AccessPolicy {

    private static final int MAX_CACHED = 10_000;
    private static final int MAX_TOKEN_CHARACTERS = 15 * 1024;
    private static final String SCHEME = "bearer ";
    private static final AuthenticationFailure NO_CREDENTIALS = new AuthenticationFailure(
            AuthenticationFailure.CredentialProblem.NO_CREDENTIAL,
            "authentication is required: send a token, as Authorization: Bearer, or a client certificate");

    private static final AuthenticationFailure NOT_SIGNED =
            AuthenticationFailure.badCredential("the token is not signed by a key of its issuer");

    private final AccessRules accessRules;
    private final boolean knowsRevocations;
    private final Set<String> claimVariables;
    private final Map<KeyUrl, RemoteKeySet> remoteKeySets;
    private final Map<TokenHash, Boolean> badSignatures = new ConcurrentHashMap<>();
    private final SignatureRateLimiter signatureLimiter;
    private final Map<Long, List<TokenEntry>> tokens = new HashMap<>();
    private final Map<TokenHash, CredentialStatus> statusByToken = new ConcurrentHashMap<>();
    private final Map<List<String>, CredentialStatus> statusByCertificate = new ConcurrentHashMap<>();
    private final Map<String, GrantedPermissions> permissionsByName = new ConcurrentHashMap<>();

    /**
     * Prepares the rules.
     *
     * @param remoteKeySets of the issuers that have a URL; after a change of their keys, a new version is needed
     * @param signatureRateLimiter shared by all versions
     */
    AccessPolicy(
            AccessRules accessRules,
            TokenRevocations revocations,
            Map<KeyUrl, RemoteKeySet> remoteKeySets,
            SignatureRateLimiter signatureRateLimiter) {
        this.claimVariables = accessRules.claimVariables();
        this.remoteKeySets = remoteKeySets;
        this.accessRules = accessRules;
        this.signatureLimiter = signatureRateLimiter;
        this.knowsRevocations = revocations.isComplete();
        accessRules.tokens().stream()
                .filter(token -> !revocations.tokens().contains(token.hash().id()))
                .forEach(token -> tokens.computeIfAbsent(token.hash().index(), _ -> new ArrayList<>())
                        .add(token));
    }

    /** Explains why grants of this permission to the principal match nothing; empty: its claims are not the cause. */
    Optional<String> claimProblem(Principal principal, Permission permission) {
        return accessRules.grants().stream()
                .filter(grant -> grant.permissions().contains(permission)
                        && Glob.anyMatches(grant.principals(), principal.name()))
                .flatMap(grant -> grant.claimProblems(principal))
                .findFirst();
    }

    boolean isPublic(PublicResource resource) {
        return accessRules.publicResources().contains(resource);
    }

    /**
     * Evaluates a caller's credentials. A token takes precedence over a certificate, and both over the caller's
     * address. An invalid credential is rejected even if another one of the caller is valid.
     *
     * @param wasValid whether the same credentials were valid under earlier rules; their signature is then checked
     *     even if the source has failed too often
     */
    CredentialStatus evaluate(CallerCredentials credentials, boolean wasValid) {
        if (credentials.authorization().isPresent()) {
            return fromAuthorizationHeader(credentials.authorization().get(), credentials.source(), wasValid);
        }
        List<String> names = credentials.certificate().names();
        Optional<CredentialStatus> certificate = names.isEmpty()
                ? Optional.empty()
                : fromCertificate(names)
                        .map(status ->
                                status.expiringBy(credentials.certificate().expiresAtMillis()));
        return certificate
                .or(() -> credentials.local()
                        ? fromPrincipalName(accessRules.unixSocketPrincipal(), "socket")
                        : Optional.empty())
                .or(() -> fromPrincipalName(accessRules.anonymousPrincipal(), "anonymous"))
                .orElseGet(() -> CredentialStatus.invalid(this, noCredential(credentials)));
    }

    private static AuthenticationFailure noCredential(CallerCredentials credentials) {
        return credentials.certificate().names().isEmpty()
                ? NO_CREDENTIALS
                : new AuthenticationFailure(
                        AuthenticationFailure.CredentialProblem.NO_CREDENTIAL,
                        "the access file has no principal for the certificate of "
                                + credentials.certificate().names());
    }

    CredentialStatus fromAuthorizationHeader(String header, String source, boolean wasValid) {
        if (header.length() > MAX_TOKEN_CHARACTERS) {
            return badCredential("the Authorization header must have at most " + MAX_TOKEN_CHARACTERS
                    + " characters, not " + header.length());
        }
        Optional<String> token = token(header);
        if (token.isEmpty()) {
            return badCredential("the Authorization header must be Bearer and a token");
        }
        TokenHash hash = TokenHash.of(token.get());
        Optional<TokenEntry> known = findToken(hash);
        if (known.isPresent() && !knowsRevocations) {
            return CredentialStatus.invalid(this, AuthenticationFailure.revocationsUnknown());
        }
        if (known.isPresent()) {
            return accept(
                    Principal.named(known.get().name()), "token", known.get().expiresAtMillis());
        }
        CredentialStatus remembered = statusByToken.get(hash);
        return remembered == null ? fromSignedToken(hash, token.get(), source, wasValid) : remembered;
    }

    private static Optional<String> token(String header) {
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return Optional.empty();
        }
        String token = header.substring(SCHEME.length()).strip();
        return token.isEmpty() ? Optional.empty() : Optional.of(token);
    }

    private Optional<TokenEntry> findToken(TokenHash hash) {
        for (TokenEntry token : tokens.getOrDefault(hash.index(), List.of())) {
            if (token.hash().isSame(hash)) {
                return Optional.of(token);
            }
        }
        return Optional.empty();
    }

    private CredentialStatus fromSignedToken(TokenHash hash, String token, String source, boolean wasValid) {
        try {
            Optional<SignedJWT> parsed = accessRules.issuers().isEmpty() ? Optional.empty() : TokenIssuer.parse(token);
            if (parsed.isEmpty()) {
                return badCredential("the token is unknown or was removed");
            }
            TokenIssuer issuer = accessRules.issuers().get(TokenIssuer.issuerOf(parsed.get()));
            if (issuer == null) {
                return badCredential("the token's issuer is unknown");
            }
            // The claims come first: rejecting an expired token then costs its address no signature check.
            TokenIssuer.TokenClaims verified = issuer.checkClaims(parsed.get(), claimVariables);
            Optional<AuthenticationFailure> unsigned = checkSignature(issuer, parsed.get(), hash, source, wasValid);
            if (unsigned.isPresent()) {
                return CredentialStatus.invalid(this, unsigned.get());
            }
            if (accessRules.listedPrincipals().contains(verified.principal().name())) {
                return nameIsListed(verified.principal().name());
            }
            return cache(statusByToken, hash, accept(verified.principal(), "jwt", verified.expiresAtMillis()));
        } catch (TokenIssuer.BadTokenException e) {
            return CredentialStatus.invalid(this, e.failure());
        } catch (ParseException _) {
            return badCredential("the token's claims can't be read");
        }
    }

    /** Returns why the signature is not accepted. A wrong signature counts against its source once, not at each retry. */
    private Optional<AuthenticationFailure> checkSignature(
            TokenIssuer issuer, SignedJWT token, TokenHash hash, String source, boolean wasValid) {
        Optional<RemoteKeySet> remote = switch (issuer.keySource()) {
            case KeyUrl url -> Optional.ofNullable(remoteKeySets.get(url));
            case KeyFile _ -> Optional.empty();
        };
        Optional<IssuerKeys> keys = switch (issuer.keySource()) {
            case KeyUrl _ -> remote.flatMap(RemoteKeySet::keys);
            case KeyFile file -> Optional.of(file.keys());
        };
        boolean hasKey = keys.isPresent() && keys.get().hasKeyFor(token);
        if (hasKey && !badSignatures.containsKey(hash)) {
            if (!wasValid && !signatureLimiter.isAllowed(source, hash)) {
                return Optional.of(AuthenticationFailure.tooManyFailures());
            }
            if (keys.orElseThrow().verifySignature(token)) {
                signatureLimiter.recordValid(hash);
                return Optional.empty();
            }
            signatureLimiter.recordInvalid(source);
            cache(badSignatures, hash, true);
        }
        if (remote.isEmpty()) {
            return Optional.of(NOT_SIGNED);
        }
        boolean isAbsent =
                remote.get().requestKey(String.valueOf(token.getHeader().getKeyID()));
        boolean wasRemoved = wasValid && keys.isPresent();
        return Optional.of(hasKey || isAbsent || wasRemoved ? NOT_SIGNED : AuthenticationFailure.keysUnavailable());
    }

    /** An issuer of tokens or certificates must not be able to impersonate the principals that the file lists. */
    private CredentialStatus nameIsListed(String name) {
        return badCredential("the name " + name + " belongs to a principal in the access file");
    }

    private CredentialStatus badCredential(String message) {
        return CredentialStatus.invalid(this, AuthenticationFailure.badCredential(message));
    }

    /** Empty: no rule matches. */
    private Optional<CredentialStatus> fromCertificate(List<String> names) {
        CredentialStatus remembered = statusByCertificate.get(names);
        if (remembered != null) {
            return Optional.of(remembered);
        }
        return names.stream()
                .flatMap(name -> Optional.ofNullable(accessRules.certificates().get(name)).stream())
                .findFirst()
                .map(listed -> accept(Principal.named(listed), "certificate", Long.MAX_VALUE))
                .or(() -> accessRules.certificateRules().stream()
                        .flatMap(rule -> rule.principalFor(names).stream())
                        .findFirst()
                        .map(made -> accessRules.listedPrincipals().contains(made)
                                ? nameIsListed(made)
                                : accept(Principal.named(made), "certificate", Long.MAX_VALUE)))
                .map(status -> cache(statusByCertificate, names, status));
    }

    private Optional<CredentialStatus> fromPrincipalName(Optional<String> name, String kind) {
        return name.map(known -> accept(Principal.named(known), kind, Long.MAX_VALUE));
    }

    private CredentialStatus accept(Principal principal, String kind, long expiresAtMillis) {
        if (Glob.anyMatches(accessRules.revoked(), principal.name())) {
            return badCredential(principal.name() + " is revoked");
        }
        GrantedPermissions granted =
                principal.claims().isEmpty() ? cachedPermissions(principal) : computePermissions(principal);
        return new CredentialStatus(this, principal, kind, granted, expiresAtMillis, Optional.empty());
    }

    private GrantedPermissions cachedPermissions(Principal principal) {
        GrantedPermissions known = permissionsByName.get(principal.name());
        return known == null ? cache(permissionsByName, principal.name(), computePermissions(principal)) : known;
    }

    private GrantedPermissions computePermissions(Principal principal) {
        return new GrantedPermissions(accessRules.grants().stream()
                .flatMap(grant -> grant.ruleFor(principal).stream())
                .toList());
    }

    private static <K, V> V cache(Map<K, V> memory, K key, V value) {
        if (memory.size() >= MAX_CACHED) {
            memory.clear();
        }
        memory.put(key, value);
        return value;
    }

    /**
     * Result of evaluating a credential under one version of the access rules.
     *
     * @param credentialKind of credential, for the audit log: token, jwt, certificate, socket, anonymous
     * @param expiresAtMillis when it expires, in milliseconds since 1970, exclusive
     * @param failure why it is invalid, in which case the other fields have no meaning; empty: it is valid
     */
    record CredentialStatus(
            AccessPolicy accessPolicy,
            Principal principal,
            String credentialKind,
            GrantedPermissions grantedPermissions,
            long expiresAtMillis,
            Optional<AuthenticationFailure> failure) {

        /** Returns the same status, but expiring at {@code millis} at the latest. */
        CredentialStatus expiringBy(long millis) {
            return millis >= expiresAtMillis
                    ? this
                    : new CredentialStatus(
                            accessPolicy, principal, credentialKind, grantedPermissions, millis, failure);
        }

        static CredentialStatus invalid(AccessPolicy accessPolicy, AuthenticationFailure why) {
            return new CredentialStatus(
                    accessPolicy,
                    Principal.named("-"),
                    "none",
                    GrantedPermissions.NONE,
                    Long.MAX_VALUE,
                    Optional.of(why));
        }
    }

    /** All permissions of one principal. What no rule allows is denied. */
    record GrantedPermissions(List<Rule> rules) {

        static final GrantedPermissions NONE = new GrantedPermissions(List.of());

        /** @param permissions includes the implied permissions */
        record Rule(Set<Permission> permissions, List<Glob> pools, List<Glob> instances) {

            boolean allows(RequiredPermission required) {
                return permissions.contains(required.permission())
                        && switch (required.scope()) {
                            case INSTANCE ->
                                Glob.anyMatches(pools, required.pool())
                                        && Glob.anyMatches(instances, required.instance());
                            case POOL -> Glob.anyMatches(pools, required.pool());
                            case ANY_POOL -> !pools.isEmpty();
                            case ALL_POOLS -> pools.stream().anyMatch(Glob::matchesEverything);
                        };
            }
        }

        GrantedPermissions {
            rules = List.copyOf(rules);
        }

        Optional<RequiredPermission> onlyCheckIn() {
            List<Rule> checkIns = rules.stream()
                    .filter(rule -> !rule.pools().isEmpty() && !rule.instances().isEmpty())
                    .toList();
            return onlyName(checkIns.stream().flatMap(rule -> rule.pools().stream()))
                    .flatMap(pool -> onlyName(checkIns.stream().flatMap(rule -> rule.instances().stream()))
                            .map(instance -> RequiredPermission.checkIn(pool, instance)));
        }

        private static Optional<String> onlyName(Stream<Glob> patterns) {
            List<Optional<String>> names =
                    patterns.map(Glob::literal).distinct().toList();
            return names.size() == 1 ? names.getFirst() : Optional.empty();
        }

        boolean allows(RequiredPermission required) {
            for (Rule rule : rules) {
                if (rule.allows(required)) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Rate limiter for signature checks, which cost CPU time: a source with too many invalid signatures has to wait.
     * Tokens that were valid before are exempt; the latest {@link #MAX_REMEMBERED} are remembered, across changes of
     * the access rules. Safe for use by any thread.
     */
    static final class SignatureRateLimiter {

        static final int MAX_REMEMBERED = 50_000;

        private final RateLimiter failures;
        private final Map<TokenHash, Boolean> validTokens = new LinkedHashMap<>(16, 0.75f, true) {

            @Override
            protected boolean removeEldestEntry(Map.Entry<TokenHash, Boolean> eldest) {
                return size() > MAX_REMEMBERED;
            }
        };

        SignatureRateLimiter(Time time) {
            this.failures = RateLimiter.ofFailures(time);
        }

        /** Whether a token from this source may be checked now. */
        boolean isAllowed(String source, TokenHash token) {
            return wasValid(token) || !failures.isExhausted(source);
        }

        private synchronized boolean wasValid(TokenHash token) {
            return validTokens.get(token) != null;
        }

        synchronized void recordValid(TokenHash token) {
            validTokens.put(token, true);
        }

        void recordInvalid(String source) {
            var _ = failures.tryAcquire(source);
        }
    }
}
