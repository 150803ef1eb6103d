package dev.coordinator.server.auth;

import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.server.auth.KeySetSource.KeyUrl;
import dev.coordinator.server.outbound.OutboundClient;
import dev.coordinator.server.outbound.OutboundFailures;
import dev.coordinator.server.outbound.OutboundResponse;
import dev.coordinator.server.outbound.TrustedAuthorities;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cache of the keys that an issuer publishes at a URL. They are fetched periodically, and early for a token with an
 * unknown key. After a failure the previous keys stay in use. Thread-safe; no method waits for a fetch.
 */
final class RemoteKeySet {

    /** Least time between early fetches, and the time until a failed one is repeated. */
    static final Duration PAUSE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(RemoteKeySet.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_UNKNOWN_KEYS = 256;

    private final KeyUrl source;
    private final Time time;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Runnable onChange;

    /** Hashes of unknown key ids, each with the number of fetches that had started when it was first seen. */
    private final Map<Integer, Long> unknownSince = new HashMap<>();

    private volatile Optional<IssuerKeys> keys;
    private volatile Optional<String> failure = Optional.empty();
    private boolean fetching;
    private boolean wantedEarly;
    private long started;
    private long lastSuccessful;
    private long dueNanos;
    private long earlyNotBeforeNanos;

    RemoteKeySet(
            KeyUrl source,
            Optional<IssuerKeys> known,
            Executor executor,
            ScheduledExecutorService timer,
            Runnable onChange,
            Time time) {
        this.source = source;
        this.keys = known;
        this.time = time;
        this.executor = executor;
        this.timer = timer;
        this.onChange = onChange;
        this.dueNanos = time.nanoTime();
        this.earlyNotBeforeNanos = dueNanos;
    }

    /** Returns the keys of the latest successful fetch. */
    Optional<IssuerKeys> keys() {
        return keys;
    }

    /** Describes the latest fetch, if it has failed. */
    Optional<String> failure() {
        return failure.map(why -> "can't fetch the keys of the issuer " + source.issuer() + " and "
                + (keys.isPresent() ? "still uses the previous ones" : "rejects its tokens") + ": " + why);
    }

    /**
     * Requests an early fetch for a token that none of the keys has signed.
     *
     * @return whether the issuer certainly had no such key: a fetch that began after its first use has succeeded
     */
    synchronized boolean requestKey(String keyId) {
        if (unknownSince.size() >= MAX_UNKNOWN_KEYS) {
            unknownSince.clear();
        }
        long firstSeen = unknownSince.computeIfAbsent(keyId.hashCode(), _ -> started);
        wantedEarly = true;
        fetchIfDue();
        return lastSuccessful > firstSeen;
    }

    synchronized void fetchIfDue() {
        long now = time.nanoTime();
        boolean isEarly = wantedEarly && now - earlyNotBeforeNanos >= 0;
        if (fetching || (!isEarly && now - dueNanos < 0)) {
            return;
        }
        if (wantedEarly) {
            earlyNotBeforeNanos = now + PAUSE.toNanos();
        }
        wantedEarly = false;
        fetching = true;
        started++;
        executor.execute(this::fetchAndStore);
    }

    private void fetchAndStore() {
        boolean succeeded = false;
        try {
            store(fetch());
            succeeded = true;
        } catch (CompletionException e) {
            recordFailure(OutboundFailures.describe(e));
        } catch (RuntimeException e) {
            recordFailure(String.valueOf(e.getMessage()));
        } finally {
            fetchEnded(succeeded);
        }
    }

    private synchronized void fetchEnded(boolean succeeded) {
        fetching = false;
        lastSuccessful = succeeded ? started : lastSuccessful;
        long refresh = source.refresh().toNanos();
        dueNanos = time.nanoTime() + (succeeded ? refresh : Math.min(refresh, PAUSE.toNanos()));
    }

    /** Runs the request on this thread. So a name lookup that hangs delays the next fetch, and threads can't pile up. */
    private IssuerKeys fetch() {
        Map<String, String> headers = new HashMap<>(
                Map.of("Accept", "application/json, application/jwk-set+json, */*", "User-Agent", "coordinator"));
        source.tokenFile().ifPresent(file -> headers.put("Authorization", "Bearer " + readToken(file)));
        try (OutboundClient client = new OutboundClient(
                source.url(),
                source.authorities().map(TrustedAuthorities::parse),
                TIMEOUT,
                Runnable::run,
                timer,
                time)) {
            return parse(client.get(headers, BoundedTextFile.MAX_BYTES).join());
        }
    }

    private static String readToken(Path file) {
        try {
            String token = BoundedTextFile.read(file).strip();
            if (!token.matches("[!-~]+")) {
                throw new IllegalArgumentException(file + " must contain one token");
            }
            return token;
        } catch (BoundedTextFile.UnreadableException e) {
            throw new IllegalArgumentException(file + " " + e.why(), e);
        }
    }

    private static IssuerKeys parse(OutboundResponse response) {
        if (response.status() != 200) {
            throw new IllegalArgumentException("status " + response.status());
        }
        String body = response.body()
                .orElseThrow(() -> new IllegalArgumentException("the response is incomplete, or longer than 1 MiB"));
        if (body.contains("\"jwks_uri\"")) {
            throw new IllegalArgumentException("the URL is that of a discovery document; use its jwks_uri");
        }
        try {
            return IssuerKeys.parsePublished(body);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the response " + e.getMessage(), e);
        }
    }

    private void store(IssuerKeys fetched) {
        boolean hasChanged = keys.filter(fetched::isSame).isEmpty();
        boolean hasRecovered = failure.isPresent();
        failure = Optional.empty();
        if (hasChanged) {
            keys = Optional.of(fetched);
            onChange.run();
        }
        if (hasChanged || hasRecovered) {
            LOG.info("event=issuer-keys-fetched issuer=\"{}\" keys={}", source.issuer(), fetched.size());
        }
        if (hasChanged) {
            logLeftOut(source.issuer(), fetched);
        }
    }

    /** Warns if some keys of an issuer are not used. */
    static void logLeftOut(String issuer, IssuerKeys keys) {
        keys.describeLeftOut()
                .ifPresent(why -> LOG.warn(
                        "event=issuer-keys-left-out issuer=\"{}\" count={} why=\"{}\"",
                        issuer,
                        keys.leftOutCount(),
                        why));
    }

    private void recordFailure(String why) {
        if (!failure.equals(Optional.of(why))) {
            failure = Optional.of(why);
            LOG.warn("event=issuer-keys-not-fetched issuer=\"{}\" why=\"{}\"", source.issuer(), why.replace('"', '\''));
        }
    }
}
