package dev.coordinator.system.cli;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Work of many pools, as the applications see it. The id of an instance is the name of its host. */
final class FleetWork {

    /** The host on which each pool works now. */
    final Map<String, String> hosts = new ConcurrentHashMap<>();

    final List<String> overlaps = new CopyOnWriteArrayList<>();
    final List<StandbyReason> stops = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> mayStop = CompletableFuture.completedFuture(null);

    /** Primaries don't finish stopping until {@link #finishStops}. */
    void holdStops() {
        mayStop = new CompletableFuture<>();
    }

    void finishStops() {
        mayStop.complete(null);
    }

    PrimaryListener of(Member member) {
        return new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                String other = hosts.put(member.pool(), member.instanceId());
                if (other != null) {
                    overlaps.add(member + " starts while " + other + " works");
                }
            }

            @Override
            public void onStandby(StandbyReason reason) {
                stops.add(reason);
                mayStop.join();
                hosts.remove(member.pool(), member.instanceId());
            }
        };
    }
}
