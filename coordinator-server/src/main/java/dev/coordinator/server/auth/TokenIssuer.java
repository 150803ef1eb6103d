package dev.coordinator.server.auth;

import com.google.common.collect.Maps;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import dev.coordinator.common.text.PemBlock;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Trusted issuer of signed tokens (JWT). */
final class TokenIssuer {

    /** Largest allowed difference between clocks. */
    static final Duration MAX_SKEW = Duration.ofMinutes(5);

    private final KeySetSource keySource;
    private final NameTemplate name;
    private final Duration skew;
    private final DefaultJWTClaimsVerifier<?> claims;

    /** @param name template for the principal's name, which refers to claims of the token */
    TokenIssuer(
            String issuer,
            String audience,
            KeySetSource keySource,
            NameTemplate name,
            Duration skew,
            InstantSource clock) {
        this.keySource = keySource;
        this.name = name;
        this.skew = skew;
        this.claims =
                new DefaultJWTClaimsVerifier<>(
                        audience, new JWTClaimsSet.Builder().issuer(issuer).build(), Set.of("exp")) {
                    @Override
                    protected Date currentTime() {
                        return Date.from(clock.instant());
                    }
                };
        claims.setMaxClockSkew((int) skew.toSeconds());
    }

    KeySetSource keySource() {
        return keySource;
    }

    /** Principal that a token claims, and when the token expires. */
    record TokenClaims(Principal principal, long expiresAtMillis) {}

    /** Parses a token without verifying anything; empty: it is not a signed token. */
    static Optional<SignedJWT> parse(String token) {
        try {
            SignedJWT parsed = SignedJWT.parse(token);
            return parsed.getJWTClaimsSet() == null ? Optional.empty() : Optional.of(parsed);
        } catch (ParseException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static String issuerOf(SignedJWT token) throws ParseException {
        return Objects.requireNonNullElse(token.getJWTClaimsSet().getIssuer(), "");
    }

    /**
     * Checks the claims, but not the signature.
     *
     * @param variables of the claims that the principal keeps
     * @throws BadTokenException if the token is invalid; says why
     */
    TokenClaims checkClaims(SignedJWT token, Set<String> variables) throws BadTokenException {
        try {
            JWTClaimsSet claimsSet = token.getJWTClaimsSet();
            claims.verify(claimsSet, null);
            Principal principal = principalOf(claimsSet.getClaims(), variables);
            return new TokenClaims(
                    principal, claimsSet.getExpirationTime().toInstant().toEpochMilli() + skew.toMillis());
        } catch (BadJWTException e) {
            boolean expired = "Expired JWT".equals(e.getMessage());
            throw new BadTokenException(
                    expired
                            ? AuthenticationFailure.expired()
                            : AuthenticationFailure.badCredential("the token was rejected: " + e.getMessage()));
        } catch (ParseException e) {
            throw new BadTokenException(AuthenticationFailure.badCredential("the token's claims can't be read"));
        }
    }

    private Principal principalOf(Map<String, Object> all, Set<String> variables) throws BadTokenException {
        Function<String, List<String>> values =
                variable -> ClaimPath.values(all, variable.substring(Principal.CLAIMS.length()));
        String principalName = name.resolve(variable -> Optional.of(values.apply(variable))
                        .filter(found -> found.size() == 1)
                        .map(found -> found.get(0)))
                .filter(Principal::isName)
                .orElseThrow(() -> new BadTokenException(
                        AuthenticationFailure.badCredential("the token's claims yield no principal name of "
                                + Principal.NAME_FORMAT + "; see jwt.name in the access file")));
        return new Principal(principalName, Maps.toMap(variables, values::apply));
    }

    /** Thrown when a token is invalid. */
    static final class BadTokenException extends Exception {

        private static final long serialVersionUID = 1;

        private final transient AuthenticationFailure failure;

        BadTokenException(AuthenticationFailure authenticationFailure) {
            super(authenticationFailure.message(), null, false, false);
            this.failure = authenticationFailure;
        }

        AuthenticationFailure failure() {
            return failure;
        }
    }

    /**
     * Public keys of a token issuer, from a JWK set or a PEM file.
     *
     * <p>The key decides which algorithms are allowed, never the token. So a public key can't be used as a shared secret,
     * and an unsigned token is never valid.
     */
    static final class IssuerKeys {

        private static final int MAX_KEYS = 32;
        private static final int MIN_RSA_BITS = 2048;
        private static final String PEM_KEY = "-----BEGIN PUBLIC KEY-----";
        private static final Set<JWSAlgorithm> RSA = Set.of(
                JWSAlgorithm.RS256,
                JWSAlgorithm.RS384,
                JWSAlgorithm.RS512,
                JWSAlgorithm.PS256,
                JWSAlgorithm.PS384,
                JWSAlgorithm.PS512);

        private final List<JWK> keys;

        private IssuerKeys(List<JWK> keys) {
            this.keys = List.copyOf(keys);
        }

        /** @throws IllegalArgumentException if the file is invalid; says why */
        static IssuerKeys parse(String text) {
            List<JWK> all = text.contains("-----BEGIN ") ? pem(text) : set(text);
            all.forEach(IssuerKeys::check);
            List<JWK> keys = all.stream().filter(IssuerKeys::isVerificationKey).toList();
            if (keys.isEmpty() || keys.size() > MAX_KEYS) {
                throw new IllegalArgumentException(
                        "must contain 1 to " + MAX_KEYS + " public RSA or EC keys for signatures, not " + keys.size());
            }
            return new IssuerKeys(keys);
        }

        /**
         * Parses what an issuer publishes. Keys that a node can't use are left out, even all: the issuer has still
         * withdrawn the earlier ones.
         *
         * @throws IllegalArgumentException if it is no set of keys; says why
         */
        static IssuerKeys parsePublished(String text) {
            List<JWK> all = text.contains("-----BEGIN ") ? pem(text) : set(text);
            return new IssuerKeys(all.stream()
                    .filter(key -> isVerificationKey(key) && !key.isPrivate() && !isWeak(key))
                    .limit(MAX_KEYS)
                    .toList());
        }

        private static boolean isWeak(JWK key) {
            return key instanceof RSAKey && key.size() < MIN_RSA_BITS;
        }

        /** Parses a JWK set or a single JWK. */
        private static List<JWK> set(String text) {
            try {
                return JWKSet.parse(text).getKeys();
            } catch (ParseException noSet) {
                try {
                    return List.of(JWK.parse(text));
                } catch (ParseException e) {
                    throw new IllegalArgumentException("is neither a JWK set nor PEM with " + PEM_KEY, e);
                }
            }
        }

        /** Returns every public key of a PEM file. */
        private static List<JWK> pem(String text) {
            List<JWK> keys = new ArrayList<>();
            for (PemBlock block : PemBlock.all(text)) {
                if (block.label().equals("PUBLIC KEY")) {
                    keys.add(key(block.bytes()));
                } else if (block.label().endsWith("PUBLIC KEY")) {
                    throw new IllegalArgumentException("has a key in the older format \"" + block.label()
                            + "\"; convert it to " + PEM_KEY + " with `openssl rsa -RSAPublicKey_in -pubout`");
                }
            }
            if (keys.isEmpty()) {
                throw new IllegalArgumentException("contains no " + PEM_KEY);
            }
            return keys;
        }

        private static JWK key(byte[] bytes) {
            return rsa(bytes)
                    .or(() -> ec(bytes))
                    .orElseThrow(() ->
                            new IllegalArgumentException("has a public key that is damaged, or neither RSA nor EC"));
        }

        private static Optional<JWK> rsa(byte[] bytes) {
            try {
                return Optional.of(new RSAKey.Builder((RSAPublicKey)
                                KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(bytes)))
                        .build());
            } catch (GeneralSecurityException e) {
                return Optional.empty();
            }
        }

        private static Optional<JWK> ec(byte[] bytes) {
            try {
                ECPublicKey key =
                        (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(bytes));
                return Optional.ofNullable(Curve.forECParameterSpec(key.getParams()))
                        .map(curve -> new ECKey.Builder(curve, key).build());
            } catch (GeneralSecurityException | IllegalStateException notOnTheCurve) {
                return Optional.empty();
            }
        }

        /** JWK sets of issuers may hold keys for other uses too; those are skipped. */
        private static boolean isVerificationKey(JWK key) {
            return (key instanceof RSAKey || key instanceof ECKey) && !KeyUse.ENCRYPTION.equals(key.getKeyUse());
        }

        private static void check(JWK key) {
            if (key.isPrivate()) {
                throw new IllegalArgumentException("contains a private key; a node needs only the public key");
            }
            if (isWeak(key)) {
                throw new IllegalArgumentException(
                        "has an RSA key of " + key.size() + " bits; at least " + MIN_RSA_BITS + " are required");
            }
        }

        int size() {
            return keys.size();
        }

        /** Whether both have the same keys, in any order. */
        boolean isSame(IssuerKeys other) {
            return Set.copyOf(keys).equals(Set.copyOf(other.keys));
        }

        /** Whether a key fits the token's key id and algorithm. Needs no signature check. */
        boolean hasKeyFor(SignedJWT token) {
            return keys.stream().anyMatch(key -> matchesHeader(key, token.getHeader()));
        }

        /** Whether one of the keys has signed the token. */
        boolean verifySignature(SignedJWT token) {
            return keys.stream().anyMatch(key -> matchesHeader(key, token.getHeader()) && isSignedBy(key, token));
        }

        private static boolean matchesHeader(JWK key, JWSHeader header) {
            boolean named = header.getKeyID() == null
                    || key.getKeyID() == null
                    || Objects.equals(header.getKeyID(), key.getKeyID());
            boolean algorithm = key.getAlgorithm() == null || key.getAlgorithm().equals(header.getAlgorithm());
            return named && algorithm;
        }

        private static boolean isSignedBy(JWK key, SignedJWT token) {
            try {
                Optional<JWSVerifier> verifier = verifier(key, token.getHeader().getAlgorithm());
                return verifier.isPresent() && token.verify(verifier.get());
            } catch (JOSEException | IllegalStateException unusable) {
                return false;
            }
        }

        /** Returns a verifier; empty: this key can't have made such a signature. */
        private static Optional<JWSVerifier> verifier(JWK key, JWSAlgorithm algorithm) throws JOSEException {
            if (key instanceof RSAKey rsa && RSA.contains(algorithm)) {
                return Optional.of(new RSASSAVerifier(rsa));
            }
            if (key instanceof ECKey ec) {
                ECDSAVerifier verifier = new ECDSAVerifier(ec);
                return verifier.supportedJWSAlgorithms().contains(algorithm) ? Optional.of(verifier) : Optional.empty();
            }
            return Optional.empty();
        }
    }
}
