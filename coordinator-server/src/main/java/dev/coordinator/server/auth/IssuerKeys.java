package dev.coordinator.server.auth;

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
import com.nimbusds.jwt.SignedJWT;
import dev.coordinator.common.text.PemBlock;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Public keys of a token issuer, from a JWK set or a PEM file.
 *
 * <p>The key decides which algorithms are allowed, never the token. So a public key can't be used as a shared secret,
 * and an unsigned token is never valid.
 */
final class IssuerKeys {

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
                .orElseThrow(
                        () -> new IllegalArgumentException("has a public key that is damaged, or neither RSA nor EC"));
    }

    private static Optional<JWK> rsa(byte[] bytes) {
        try {
            return Optional.of(new RSAKey.Builder(
                            (RSAPublicKey) KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(bytes)))
                    .build());
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    private static Optional<JWK> ec(byte[] bytes) {
        try {
            ECPublicKey key = (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(bytes));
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
