package dev.coordinator.gateway.http;

import dev.coordinator.v1.CheckInRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Designated instances whose long poll has returned. Their pool has no primary until their next check-in, so that
 * one must not wait to share a commit. Forgets the oldest ones. Thread-safe.
 */
final class AwaitedInstances {

    private static final int MAX_INSTANCES = 4096;

    private final SequencedSet<List<String>> poolsAndInstances = new LinkedHashSet<>();

    synchronized void add(CheckInRequest checkIn) {
        poolsAndInstances.add(key(checkIn));
        if (poolsAndInstances.size() > MAX_INSTANCES) {
            poolsAndInstances.removeFirst();
        }
    }

    /** Returns whether the instance was awaited. */
    synchronized boolean remove(CheckInRequest checkIn) {
        return poolsAndInstances.remove(key(checkIn));
    }

    private static List<String> key(CheckInRequest checkIn) {
        return List.of(checkIn.getPool(), checkIn.getInstanceId());
    }
}
