package dev.coordinator.server.simulation;

import dev.coordinator.lease.StateSnapshot;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * S8: comparison of each node's state with the reference. The whole state is compared at every sixteenth entry, its
 * bytes at every two hundredth and whenever a node takes or installs a snapshot. Components that are added later are
 * included.
 */
final class ReplicaComparison {

    private static final Rule RULE = new ReplicasAgree();

    private static final long STATE_EVERY = 16;
    private static final long BYTES_EVERY = 200;
    static final int RECENT = 64;

    private final Map<Long, StateSnapshot> states = new HashMap<>();
    private final Map<Long, byte[]> bytes = new HashMap<>();
    private final Map<Long, StateSnapshot> recent = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, StateSnapshot> eldest) {
            return size() > RECENT;
        }
    };

    /** Adds the state of the reference log after an entry. */
    void add(long index, StateSnapshot after) {
        recent.put(index, after);
        if (comparesStateAt(index)) {
            states.put(index, after);
        }
        if (comparesBytesAt(index)) {
            bytes.put(index, ReferenceLog.bytes(after));
        }
    }

    /** Another log begins. */
    void startNewLog() {
        states.clear();
        bytes.clear();
        recent.clear();
    }

    /** The state after a recent entry. */
    StateSnapshot recent(long index) {
        return Objects.requireNonNull(recent.get(index));
    }

    static boolean comparesStateAt(long index) {
        return index % STATE_EVERY == 0;
    }

    static boolean comparesBytesAt(long index) {
        return index % BYTES_EVERY == 0;
    }

    void checkAgreement(String node, long index, StateSnapshot state) {
        StateSnapshot mine = recent.getOrDefault(index, states.get(index));
        if (mine != null && !state.equals(mine)) {
            throw RULE.broken(node + " has another state than the log says at entry " + index + ": " + state
                    + " and not " + mine);
        }
    }

    /** For states that are too old for the reference, the first node's bytes are the reference for the others. */
    void checkAgreement(String node, long index, byte[] snapshot) {
        StateSnapshot mine = recent.get(index);
        byte[] known = bytes.computeIfAbsent(index, first -> mine == null ? snapshot : ReferenceLog.bytes(mine));
        if (!Arrays.equals(known, snapshot)) {
            throw RULE.broken(node + " has other bytes than the log says at entry " + index);
        }
    }
}
