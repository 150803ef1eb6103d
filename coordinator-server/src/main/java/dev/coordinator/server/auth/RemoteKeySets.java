package dev.coordinator.server.auth;

import dev.coordinator.server.auth.KeySetSource.KeyUrl;
import dev.coordinator.time.Time;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * Key sets of all issuers that have a URL. They outlive a reload of the access file. Their threads end when they are
 * idle, so there is nothing to close. Thread-safe; never blocks.
 */
final class RemoteKeySets {

    private final Time time;
    private final Runnable onChange;
    private final ExecutorService fetching;
    private final ScheduledExecutorService timer;
    private Map<KeyUrl, RemoteKeySet> sets = Map.of();

    /** @param onChange runs after the keys of an issuer have changed */
    RemoteKeySets(Runnable onChange, Time time) {
        this.time = time;
        this.onChange = onChange;
        ThreadFactory threads =
                Thread.ofPlatform().daemon().name("coordinator-key-sets").factory();
        // Each key set has at most one task, so the number of issuers limits the threads.
        fetching = Executors.newCachedThreadPool(threads);
        timer = time.newScheduler(threads);
    }

    /** Returns the key sets of these issuers, and drops all others. An issuer whose URL stays keeps its keys. */
    synchronized Map<KeyUrl, RemoteKeySet> retain(Collection<TokenIssuer> issuers) {
        Map<KeyUrl, RemoteKeySet> next = new HashMap<>();
        for (TokenIssuer issuer : issuers) {
            if (issuer.keySource() instanceof KeyUrl source) {
                next.put(source, sets.containsKey(source) ? sets.get(source) : create(source));
            }
        }
        sets = Map.copyOf(next);
        return sets;
    }

    private RemoteKeySet create(KeyUrl source) {
        Optional<IssuerKeys> known = sets.entrySet().stream()
                .filter(old -> old.getKey().issuer().equals(source.issuer())
                        && old.getKey().url().equals(source.url()))
                .flatMap(old -> old.getValue().keys().stream())
                .findFirst();
        return new RemoteKeySet(source, known, fetching, timer, onChange, time);
    }

    /** Starts the fetches that are due. */
    void tick() {
        all().forEach(RemoteKeySet::fetchIfDue);
    }

    /** Describes each key set whose latest fetch has failed. */
    List<String> failures() {
        return all().stream().flatMap(set -> set.failure().stream()).sorted().toList();
    }

    /** The keys that were fetched, by the name of their issuer. */
    synchronized Map<String, IssuerKeys> fetched() {
        Map<String, IssuerKeys> fetched = new HashMap<>();
        sets.forEach((source, set) -> set.keys().ifPresent(keys -> fetched.put(source.issuer(), keys)));
        return fetched;
    }

    private synchronized Collection<RemoteKeySet> all() {
        return sets.values();
    }
}
