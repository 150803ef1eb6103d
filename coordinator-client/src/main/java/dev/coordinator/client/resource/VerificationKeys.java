package dev.coordinator.client.resource;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Public keys of a cluster, for a {@link FencingVerifier}.
 *
 * <p>Keys are read on first use, every five minutes, and when a token names an unknown key, but not more than once in
 * ten seconds. If reading fails, the known keys stay in use. Thread-safe.
 */
public final class VerificationKeys {

    private static final Duration MAX_AGE = Duration.ofMinutes(5);
    private static final Duration MIN_READ_INTERVAL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_BYTES = 1 << 20;
    private static final int COORDINATE_BYTES = 32;

    private final Source source;
    private final Time time;
    private final ReentrantLock reading = new ReentrantLock();
    private volatile Map<String, PublicKey> known = Map.of();
    private volatile Optional<Long> triedAtNanos = Optional.empty();

    VerificationKeys(Source source, Time time) {
        this.source = source;
        this.time = time;
    }

    /** Source of a JSON Web Key Set. */
    @FunctionalInterface
    public interface Source {
        /** Returns the current set as JSON. */
        String read() throws IOException;
    }

    /** Returns keys that are read from a source. */
    public static VerificationKeys from(Source source) {
        return new VerificationKeys(source, Time.system());
    }

    /** Returns keys that are read from a file. Keep it up to date with {@code coordctl cluster keys -o json}. */
    public static VerificationKeys inFile(Path file) {
        return from(() -> Files.readString(file));
    }

    /**
     * Returns keys that are read over HTTP, from the first URL that responds.
     *
     * @param client decides which servers are trusted. Use TLS: a server that poses as a node could make any token
     *     valid
     * @param sets one URL for each node, such as {@code https://n1.example:7402/.well-known/jwks.json}
     */
    public static VerificationKeys at(HttpClient client, List<URI> sets) {
        return at(client, sets, TIMEOUT, Time.system());
    }

    /** @param timeout for the headers of a response, and again for its body */
    static VerificationKeys at(HttpClient client, List<URI> sets, Duration timeout, Time time) {
        List<URI> all = List.copyOf(sets);
        return new VerificationKeys(() -> fetch(client, all, timeout, time), time);
    }

    private static String fetch(HttpClient client, List<URI> sets, Duration timeout, Time time) throws IOException {
        IOException failed = new IOException("no URL of the keys was given");
        for (URI set : sets) {
            try {
                return fetch(client, set, timeout, time);
            } catch (IOException e) {
                e.addSuppressed(failed);
                failed = e;
            }
        }
        throw failed;
    }

    private static String fetch(HttpClient client, URI set, Duration timeout, Time time) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(set).timeout(timeout).build();
        try {
            HttpResponse<InputStream> response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = response.body()) {
                if (response.statusCode() != 200) {
                    throw new IOException(set + " responded with status " + response.statusCode());
                }
                var _ = time.schedule(timeout, () -> closeInBackground(body));
                return new String(body.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading " + set, e);
        }
    }

    /** Closes the body, so that a thread that still reads it fails. Not on the timer's thread, which must not block. */
    private static void closeInBackground(InputStream body) {
        var _ = CompletableFuture.runAsync(() -> {
            try {
                body.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /**
     * Returns the key with this id; empty if the cluster has none.
     *
     * @throws IOException if no key is known, and none can be read
     */
    Optional<PublicKey> find(String id) throws IOException {
        boolean isKnown = known.containsKey(id);
        if (isKnown && !isOlderThan(MAX_AGE)) {
            return Optional.ofNullable(known.get(id));
        }
        if (isKnown) {
            // One thread reads the keys again; the others continue with the known ones.
            if (reading.tryLock()) {
                readLocked(MAX_AGE);
            }
        } else {
            reading.lock();
            readLocked(known.containsKey(id) ? MAX_AGE : MIN_READ_INTERVAL);
        }
        return Optional.ofNullable(known.get(id));
    }

    /** Reads the keys if the last attempt was at least {@code age} ago. Then unlocks. */
    private void readLocked(Duration age) throws IOException {
        try {
            if (isOlderThan(age)) {
                triedAtNanos = Optional.of(time.nanoTime());
                known = parse(source.read());
            }
        } catch (IOException e) {
            if (known.isEmpty()) {
                triedAtNanos = Optional.empty();
                throw e;
            }
        } finally {
            reading.unlock();
        }
    }

    private boolean isOlderThan(Duration age) {
        return triedAtNanos
                .map(tried -> time.nanoTime() - tried >= age.toNanos())
                .orElse(true);
    }

    /** Returns the supported keys; the set may contain others. */
    private static Map<String, PublicKey> parse(String set) throws IOException {
        try {
            JsonElement keys =
                    StrictJson.object(set.getBytes(StandardCharsets.UTF_8)).get("keys");
            if (keys == null || !keys.isJsonArray()) {
                throw new IOException("this is not a JSON Web Key Set: it has no keys");
            }
            Map<String, PublicKey> parsed = new HashMap<>();
            for (JsonElement key : keys.getAsJsonArray()) {
                if (key.isJsonObject() && isOfP256(key.getAsJsonObject())) {
                    parsed.put(StrictJson.text(key.getAsJsonObject(), "kid"), key(key.getAsJsonObject()));
                }
            }
            return Map.copyOf(parsed);
        } catch (TokenRefusedException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("this is not a JSON Web Key Set: " + e.getMessage(), e);
        }
    }

    private static boolean isOfP256(JsonObject key) throws TokenRefusedException {
        return StrictJson.text(key, "kty").equals("EC")
                && StrictJson.text(key, "crv").equals("P-256");
    }

    private static PublicKey key(JsonObject key) throws TokenRefusedException, GeneralSecurityException {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(new ECGenParameterSpec("secp256r1"));
        ECPoint point = new ECPoint(coordinate(key, "x"), coordinate(key, "y"));
        return KeyFactory.getInstance("EC")
                .generatePublic(new ECPublicKeySpec(point, curve.getParameterSpec(ECParameterSpec.class)));
    }

    private static BigInteger coordinate(JsonObject key, String name) throws TokenRefusedException {
        byte[] bytes = Base64.getUrlDecoder().decode(StrictJson.text(key, name));
        if (bytes.length != COORDINATE_BYTES) {
            throw new IllegalArgumentException(
                    name + " of a key must have " + COORDINATE_BYTES + " bytes, has " + bytes.length);
        }
        return new BigInteger(1, bytes);
    }
}
