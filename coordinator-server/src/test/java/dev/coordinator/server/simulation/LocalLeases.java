package dev.coordinator.server.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Leases as their holders see them: each by the holder's own clock, with its end in true time. Runs with an incarnation
 * count separately, even under one id; bare clients count by id.
 */
final class LocalLeases {

    private final SimulatedTime simulatedTime;
    private final AtMostOnePrimary rule = new AtMostOnePrimary();
    private final List<LocalLease> leases = new ArrayList<>();
    private final Set<Long> exempted = new HashSet<>();
    private final Map<String, Long> exemptedUpTo = new HashMap<>();

    LocalLeases(SimulatedTime simulatedTime) {
        this.simulatedTime = simulatedTime;
    }

    /** @param untilNanos end of the lease in true time */
    record LocalLease(SimulatedClient holder, long epoch, long untilNanos) {}

    /** The client holds a valid lease from now until then. */
    void hold(SimulatedClient holder, long epoch, long untilNanos) {
        drop(holder);
        if (untilNanos <= simulatedTime.nowNanos() || isExempt(holder.pool(), epoch)) {
            return;
        }
        leases.removeIf(each -> each.untilNanos <= simulatedTime.nowNanos());
        LocalLease lease = new LocalLease(holder, epoch, untilNanos);
        rule.check(lease, leases, simulatedTime.nowNanos());
        leases.add(lease);
    }

    /** An operator accepted the risk that the holder of this epoch continues. */
    void exempt(long epoch) {
        exempted.add(epoch);
        leases.removeIf(each -> each.epoch == epoch);
    }

    /** The same for every epoch of the pool up to that one, because the holder's epoch is unknown. */
    void exempt(String pool, long lastEpoch) {
        exemptedUpTo.put(pool, lastEpoch);
        leases.removeIf(each -> each.holder.pool().equals(pool) && each.epoch <= lastEpoch);
    }

    private boolean isExempt(String pool, long epoch) {
        return exempted.contains(epoch) || epoch <= exemptedUpTo.getOrDefault(pool, 0L);
    }

    void drop(SimulatedClient holder) {
        leases.removeIf(each -> each.holder.equals(holder));
    }

    boolean isHolder(SimulatedClient holder) {
        return leases.stream()
                .anyMatch(each -> each.holder.equals(holder) && each.untilNanos > simulatedTime.nowNanos());
    }

    /** Remaining time of its lease, unless it receives another response. */
    long remainingNanos(SimulatedClient holder) {
        return leases.stream()
                .filter(each -> each.holder.equals(holder))
                .mapToLong(each -> each.untilNanos - simulatedTime.nowNanos())
                .max()
                .orElse(0);
    }

    /** All clients that hold a valid lease. */
    List<LocalLease> now() {
        return leases.stream()
                .filter(each -> each.untilNanos > simulatedTime.nowNanos())
                .toList();
    }

    /** Whether any client of the pool holds a valid lease. */
    boolean isHeld(String pool) {
        return leases.stream()
                .anyMatch(each -> each.holder.pool().equals(pool) && each.untilNanos > simulatedTime.nowNanos());
    }
}
