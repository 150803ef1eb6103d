package dev.coordinator.server.signing;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.signing.SigningKeyStore.SigningKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signer of fencing tokens. It has its own thread, because a signature takes about ten times as long as everything else
 * that a node does for a check-in. Thread-safe.
 *
 * <p>A token is a JSON Web Signature in compact form, with ES256, which every JWS library supports.
 */
public final class TokenSigner implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TokenSigner.class);
    private static final int MAX_WAITING = 256;

    private final String cluster;
    private final SigningKeyStore keys;
    private final SigningListener meter;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            Thread.ofPlatform().daemon().name("coordinator-signing").factory());

    /** @param cluster id of the cluster, which is the issuer of the tokens */
    public TokenSigner(String cluster, SigningKeyStore keys, SigningListener meter) {
        this.cluster = cluster;
        this.keys = keys;
        this.meter = meter;
    }

    /**
     * Signs a token.
     *
     * @param callback receives the token, once, on any thread; empty if this node has no published key or too many
     *     requests
     */
    public void sign(FencingClaims claims, Consumer<Optional<String>> callback) {
        try {
            thread.execute(() -> callback.accept(signed(claims)));
        } catch (RejectedExecutionException tooMuch) {
            meter.signed(SigningListener.SigningOutcome.OVERLOADED);
            callback.accept(Optional.empty());
        }
    }

    private Optional<String> signed(FencingClaims claims) {
        Optional<String> token = Optional.empty();
        try {
            Optional<SigningKey> key = keys.signingKey();
            if (key.isPresent()) {
                token = Optional.of(signed(key.get(), claims.toJson(cluster)));
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            LOG.error("event=fencing-token-not-signed", e);
        }
        meter.signed(token.isPresent() ? SigningListener.SigningOutcome.SIGNED : SigningListener.SigningOutcome.NO_KEY);
        return token;
    }

    static String signed(SigningKey key, String claims) throws GeneralSecurityException {
        String header = "{\"alg\":\"ES256\",\"typ\":\"fencing+jwt\",\"kid\":\""
                + key.verification().id() + "\"}";
        String text = base64(header.getBytes(StandardCharsets.US_ASCII))
                + "."
                + base64(claims.getBytes(StandardCharsets.US_ASCII));
        Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
        signature.initSign(key.secret());
        signature.update(text.getBytes(StandardCharsets.US_ASCII));
        return text + "." + base64(signature.sign());
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Rejects new requests; waiting ones are still signed. */
    @Override
    public void close() {
        thread.shutdown();
    }

    /** Listener for requested tokens, for metrics. Must not block. */
    @FunctionalInterface
    public interface SigningListener {

        /** Result of a request. */
        enum SigningOutcome {
            /** The token was signed. */
            SIGNED,
            /** The node has no published key: it has just started, or cannot reach the leader. */
            NO_KEY,
            /** Too many requests were waiting. */
            OVERLOADED
        }

        /** Called once for each requested token. */
        void signed(SigningOutcome outcome);
    }

    /**
     * Claims of a signed fencing token.
     *
     * @param audience the resource that the token is for
     * @param arrivedMillis arrival of the check-in that requested the token, by this node's wall clock, in milliseconds
     *     since 1970
     * @param validMillis validity of the lease from then on
     */
    public record FencingClaims(
            PoolName pool,
            InstanceId instance,
            LeaseEpoch epoch,
            String audience,
            long arrivedMillis,
            long validMillis) {

        /** Maximum length of an audience. */
        public static final int MAX_AUDIENCE_CHARACTERS = 256;

        /** Characters of a URI, none of which must be escaped in JSON. */
        private static final Pattern AUDIENCE = Pattern.compile("[A-Za-z0-9._~:/?#@!$&'()*+,;=%\\[\\]-]+");

        public FencingClaims {
            if (!isAudience(audience)) {
                throw new IllegalArgumentException("invalid audience: " + audience);
            }
        }

        /** Whether the text is a valid name of a resource. */
        public static boolean isAudience(String text) {
            return text.length() <= MAX_AUDIENCE_CHARACTERS
                    && AUDIENCE.matcher(text).matches();
        }

        /**
         * Converts the claims to JSON. Times are in whole seconds, because some libraries do not accept fractions. They
         * are rounded down, so that no token is valid for longer than the lease.
         *
         * @param cluster id of the cluster; like all names here, without characters that must be escaped
         */
        String toJson(String cluster) {
            return "{\"iss\":\"" + cluster + "\",\"aud\":\"" + audience
                    + "\",\"iat\":" + seconds(arrivedMillis)
                    + ",\"exp\":" + seconds(arrivedMillis + validMillis)
                    + ",\"pool\":\"" + pool.value()
                    + "\",\"instance\":\"" + instance.value()
                    + "\",\"epoch\":" + epoch.number() + "}";
        }

        private static long seconds(long millis) {
            return TimeUnit.MILLISECONDS.toSeconds(millis);
        }
    }
}
