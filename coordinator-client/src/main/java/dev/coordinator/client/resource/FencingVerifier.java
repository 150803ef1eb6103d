package dev.coordinator.client.resource;

import com.google.gson.JsonObject;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/**
 * Verifier of signed fencing tokens for one resource.
 *
 * <pre>{@code
 * URI jwks = URI.create("https://n1:7402/.well-known/jwks.json");
 * VerificationKeys keys = VerificationKeys.at(httpClient, List.of(jwks));
 * FencingVerifier verifier = FencingVerifier.of("production", "ledger", keys);
 *
 * FencingToken token = verifier.verify("billing", request.header("Fencing-Token"));
 * if (token.epoch() < highestEpoch) {
 *     throw new StalePrimaryException();
 * }
 * }</pre>
 *
 * <p>A valid token was signed by the cluster, for this resource and this pool, and has not expired. That alone doesn't
 * stop late writes: the resource must also reject every epoch below the highest that it has accepted, atomically with
 * the write, as above.
 *
 * <p>Thread-safe. Takes a fraction of a millisecond, unless keys have to be read.
 */
public final class FencingVerifier {

    private static final int MAX_CHARACTERS = 4_096;
    private static final int COORDINATE_BYTES = 32;
    private static final long EPOCH_LIMIT = 1L << 53;

    private final String cluster;
    private final String audience;
    private final VerificationKeys keys;
    private final Duration skew;
    private final Time time;

    private FencingVerifier(String cluster, String audience, VerificationKeys keys, Duration skew, Time time) {
        this.cluster = cluster;
        this.audience = audience;
        this.keys = keys;
        this.skew = skew;
        this.time = time;
    }

    /**
     * Creates a verifier for one resource.
     *
     * @param cluster id of the cluster whose tokens are accepted: {@code cluster.id} in the configuration of its nodes
     * @param audience name of the resource, as the writers pass it to {@code Membership.requestSignedTokens}
     * @param keys public keys of the cluster
     */
    public static FencingVerifier of(String cluster, String audience, VerificationKeys keys) {
        return new FencingVerifier(cluster, audience, keys, Duration.ZERO, Time.system());
    }

    /**
     * Returns a verifier that accepts a token for {@code clockSkew} after it has expired. Use it if the clock of this
     * machine may be ahead of the nodes' clocks.
     */
    public FencingVerifier allowing(Duration clockSkew) {
        return new FencingVerifier(cluster, audience, keys, clockSkew, time);
    }

    FencingVerifier withTime(Time otherTime) {
        return new FencingVerifier(cluster, audience, keys, skew, otherTime);
    }

    /**
     * Verifies a token.
     *
     * @param pool the pool whose primary may write
     * @param token as received from the writer
     * @throws TokenRefusedException if the token is invalid; the message says why. The write must be rejected
     * @throws IOException if no keys are available to verify it. The token may be valid, so a retry makes sense
     */
    public FencingToken verify(String pool, String token) throws TokenRefusedException, IOException {
        String[] parts = token.length() <= MAX_CHARACTERS ? token.split("\\.", -1) : new String[0];
        if (parts.length != 3) {
            throw new TokenRefusedException("this is not a token: a token has three parts, separated by dots");
        }
        PublicKey key = key(StrictJson.object(decoded(parts[0])));
        byte[] signed = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
        if (!isSignature(decoded(parts[2]), signed, key)) {
            throw new TokenRefusedException("the signature doesn't match the key that the token names");
        }
        return checked(pool, StrictJson.object(decoded(parts[1])));
    }

    private static byte[] decoded(String part) throws TokenRefusedException {
        try {
            return Base64.getUrlDecoder().decode(part);
        } catch (IllegalArgumentException e) {
            throw new TokenRefusedException("this is not a token: a part of it is not base64url");
        }
    }

    /** Finds the key. The allowed algorithm is fixed, and never taken from the token. */
    private PublicKey key(JsonObject header) throws TokenRefusedException, IOException {
        require(StrictJson.text(header, "alg").equals("ES256"), "it is not signed with ES256");
        require(StrictJson.text(header, "typ").equals("fencing+jwt"), "it is not of the type fencing+jwt");
        require(!header.has("crit"), "it requires an unknown extension (crit)");
        Optional<PublicKey> key = keys.find(StrictJson.text(header, "kid"));
        require(key.isPresent(), "its key is not a current key of the cluster");
        return key.orElseThrow();
    }

    private static boolean isSignature(byte[] signature, byte[] signed, PublicKey key) {
        if (signature.length != 2 * COORDINATE_BYTES) {
            return false;
        }
        try {
            Signature check = Signature.getInstance("SHA256withECDSAinP1363Format");
            check.initVerify(key);
            check.update(signed);
            return check.verify(signature);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private FencingToken checked(String pool, JsonObject claims) throws TokenRefusedException {
        FencingToken token = new FencingToken(
                StrictJson.text(claims, "iss"),
                StrictJson.text(claims, "pool"),
                StrictJson.text(claims, "instance"),
                StrictJson.number(claims, "epoch"),
                Instant.ofEpochSecond(StrictJson.number(claims, "exp")));
        require(token.cluster().equals(cluster), "it is from the cluster " + token.cluster() + ", not " + cluster);
        String tokenAudience = StrictJson.text(claims, "aud");
        require(tokenAudience.equals(audience), "it is for the resource " + tokenAudience + ", not " + audience);
        require(token.pool().equals(pool), "it is for the pool " + token.pool() + ", not " + pool);
        require(token.epoch() > 0 && token.epoch() < EPOCH_LIMIT, "its epoch is invalid");
        require(time.instant().minus(skew).isBefore(token.expires()), "it expired at " + token.expires());
        return token;
    }

    private static void require(boolean holds, String otherwise) throws TokenRefusedException {
        if (!holds) {
            throw new TokenRefusedException("the token is rejected: " + otherwise);
        }
    }
}
