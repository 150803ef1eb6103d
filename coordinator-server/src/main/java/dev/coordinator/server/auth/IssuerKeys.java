package dev.coordinator.server.auth;

import com.google.common.base.Ascii;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.CurveBasedJWK;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.SignedJWT;
import dev.coordinator.text.internal.PemBlock;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Public keys of a token issuer, from a JWK set or a PEM file.
 *
 * <p>The key decides which algorithms are allowed, never the token. So a public key can't be used as a shared secret,
 * and an unsigned token is never valid.
 *
 * <p>Each key is judged alone. If one unusable key voided a set, the keys that the issuer has withdrawn would stay valid.
 */
final class IssuerKeys {

    private static final int MAX_KEYS = 256;

    /** Limit of the keys that are tried for one token. It matters only if the token or the keys have no id. */
    private static final int MAX_ATTEMPTS = 32;

    private static final int MAX_REASONS_SHOWN = 5;
    private static final int MAX_CHARACTERS_SHOWN = 160;
    private static final Set<Curve> CURVES = Set.of(Curve.P_256, Curve.P_384, Curve.P_521);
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
    private final List<String> leftOut;

    private IssuerKeys(List<Entry> entries) {
        List<JWK> withId = new ArrayList<>();
        List<JWK> withoutId = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        for (Entry entry : entries) {
            try {
                JWK key = entry.usableKey();
                if (withId.size() + withoutId.size() >= MAX_KEYS) {
                    throw new IllegalArgumentException("exceeds the limit of " + MAX_KEYS + " keys");
                }
                if (key.getKeyID() == null && withoutId.size() >= MAX_ATTEMPTS) {
                    throw new IllegalArgumentException("exceeds the limit of " + MAX_ATTEMPTS + " keys without a kid");
                }
                (key.getKeyID() == null ? withoutId : withId).add(key);
            } catch (IllegalArgumentException unusable) {
                reasons.add(printable(entry.name()) + " " + printable(String.valueOf(unusable.getMessage())));
            }
        }
        this.keys = Stream.concat(withId.stream(), withoutId.stream()).toList();
        this.leftOut = List.copyOf(reasons);
    }

    /**
     * Parses a file of the operator. Keys that a node can't use are left out.
     *
     * @throws IllegalArgumentException if it has no usable key, or a private or weak one; says why
     */
    static IssuerKeys parse(String text) {
        List<Entry> entries = entries(text);
        entries.forEach(entry -> entry.key().ifPresent(IssuerKeys::check));
        IssuerKeys parsed = new IssuerKeys(forSignatures(entries));
        if (parsed.keys.isEmpty()) {
            throw new IllegalArgumentException("must contain a public RSA or EC key for signatures"
                    + parsed.describeLeftOut().map(why -> ": " + why).orElse(""));
        }
        return parsed;
    }

    /**
     * Parses what an issuer publishes. Keys that a node can't use are left out, even all: the issuer has still
     * withdrawn the earlier ones.
     *
     * @throws IllegalArgumentException if it is no set of keys; says why
     */
    static IssuerKeys parsePublished(String text) {
        return new IssuerKeys(forSignatures(entries(text)));
    }

    /** JWK sets of issuers may hold keys for encryption too. No token needs them, so they aren't reported. */
    private static List<Entry> forSignatures(List<Entry> entries) {
        return entries.stream().filter(entry -> !entry.isForEncryption()).toList();
    }

    /** An issuer chooses these texts, and they appear in the log. */
    private static String printable(String text) {
        return Ascii.truncate(text, MAX_CHARACTERS_SHOWN, "...")
                .replaceAll("[^ -~]", "?")
                .replace('"', '\'');
    }

    /**
     * One key of a file or response.
     *
     * @param name its id or position
     * @param key empty: it can't be parsed
     * @param problem why not
     */
    private record Entry(String name, boolean isForEncryption, Optional<JWK> key, String problem) {

        /** @throws IllegalArgumentException if a node can't verify tokens with it; says why */
        JWK usableKey() {
            JWK parsed = key.orElseThrow(() -> new IllegalArgumentException(problem));
            check(parsed);
            if (parsed instanceof CurveBasedJWK curved && !CURVES.contains(curved.getCurve())) {
                throw new IllegalArgumentException(
                        "has the curve " + curved.getCurve() + ", not P-256, P-384 or P-521");
            }
            try {
                if (parsed instanceof RSAKey rsa) {
                    rsa.toRSAPublicKey();
                } else if (!(parsed instanceof ECKey)) {
                    throw new IllegalArgumentException("is neither RSA nor EC");
                }
            } catch (JOSEException e) {
                throw new IllegalArgumentException("is invalid: " + e.getMessage(), e);
            }
            return parsed;
        }
    }

    private static List<Entry> entries(String text) {
        return text.contains("-----BEGIN ") ? pem(text) : set(text);
    }

    /** Parses a JWK set or a single JWK. */
    private static List<Entry> set(String text) {
        String notASet = "is neither a JWK set nor PEM with " + PEM_KEY;
        Map<String, Object> json;
        try {
            json = JSONObjectUtils.parse(text);
        } catch (ParseException e) {
            throw new IllegalArgumentException(notASet, e);
        }
        if (json != null && json.get("keys") instanceof List<?> members) {
            return IntStream.range(0, members.size())
                    .mapToObj(i -> jwk(i + 1, members.get(i)))
                    .toList();
        }
        if (json == null || !json.containsKey("kty")) {
            throw new IllegalArgumentException(notASet);
        }
        return List.of(jwk(1, json));
    }

    private static Entry jwk(int position, @Nullable Object member) {
        if (!(member instanceof Map<?, ?> fields)) {
            return new Entry("key " + position, false, Optional.empty(), "is not a JSON object");
        }
        String name = fields.get("kid") instanceof String id ? "key '" + id + "'" : "key " + position;
        boolean isForEncryption = KeyUse.ENCRYPTION.identifier().equals(fields.get("use"));
        Map<String, Object> json = new HashMap<>();
        fields.forEach((field, value) -> json.put(String.valueOf(field), value));
        try {
            return new Entry(name, isForEncryption, Optional.of(JWK.parse(json)), "");
        } catch (ParseException | RuntimeException e) { // The library throws both for invalid keys.
            return new Entry(name, isForEncryption, Optional.empty(), "can't be read: " + e.getMessage());
        }
    }

    /** Returns every public key of a PEM file. */
    private static List<Entry> pem(String text) {
        List<Entry> entries = new ArrayList<>();
        for (PemBlock block : PemBlock.all(text)) {
            if (block.label().endsWith("PUBLIC KEY")) {
                String name = "key " + (entries.size() + 1);
                try {
                    entries.add(new Entry(name, false, Optional.of(key(block)), ""));
                } catch (IllegalArgumentException e) {
                    entries.add(new Entry(name, false, Optional.empty(), String.valueOf(e.getMessage())));
                }
            }
        }
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("contains no " + PEM_KEY);
        }
        return entries;
    }

    private static JWK key(PemBlock block) {
        if (!block.label().equals("PUBLIC KEY")) {
            throw new IllegalArgumentException("is in the older format " + block.label() + "; convert it to " + PEM_KEY
                    + " with `openssl rsa -RSAPublicKey_in -pubout`");
        }
        byte[] bytes = block.bytes();
        return rsa(bytes)
                .or(() -> ec(bytes))
                .orElseThrow(() -> new IllegalArgumentException("is damaged, or neither RSA nor EC"));
    }

    private static Optional<JWK> rsa(byte[] bytes) {
        try {
            return Optional.of(new RSAKey.Builder(
                            (RSAPublicKey) KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(bytes)))
                    .build());
        } catch (GeneralSecurityException _) {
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

    private static void check(JWK key) {
        if (key.isPrivate()) {
            throw new IllegalArgumentException("contains a private key; a node needs only the public key");
        }
        if (key instanceof RSAKey && key.size() < MIN_RSA_BITS) {
            throw new IllegalArgumentException(
                    "has an RSA key of " + key.size() + " bits; at least " + MIN_RSA_BITS + " are required");
        }
    }

    int size() {
        return keys.size();
    }

    /** The number of keys for signatures that are not used. */
    int leftOutCount() {
        return leftOut.size();
    }

    /** Names the first keys that are not used, each with the reason; empty: all are used. */
    Optional<String> describeLeftOut() {
        String shown = leftOut.stream().limit(MAX_REASONS_SHOWN).collect(Collectors.joining("; "));
        int more = leftOut.size() - MAX_REASONS_SHOWN;
        return leftOut.isEmpty() ? Optional.empty() : Optional.of(more > 0 ? shown + "; and " + more + " more" : shown);
    }

    /** Whether both have the same keys, in any order, and leave out the same. */
    boolean isSame(IssuerKeys other) {
        return Set.copyOf(keys).equals(Set.copyOf(other.keys))
                && Set.copyOf(leftOut).equals(Set.copyOf(other.leftOut));
    }

    /** Whether a key fits the token's key id and algorithm. Needs no signature check. */
    boolean hasKeyFor(SignedJWT token) {
        return keys.stream().anyMatch(key -> matchesHeader(key, token.getHeader()));
    }

    /** Whether one of the keys has signed the token. */
    boolean verifySignature(SignedJWT token) {
        return keys.stream()
                .filter(key -> matchesHeader(key, token.getHeader()))
                .limit(MAX_ATTEMPTS)
                .anyMatch(key -> isSignedBy(key, token));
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
