package dev.coordinator.system.faults;

import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.Role;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Instance in a site that checks in when the cluster tells it to, and releases its lease when it is asked to. */
final class SiteInstance {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RETRY = Duration.ofMillis(250);

    /** The next layout uses the same pools and ids again. */
    private static final AtomicLong INCARNATIONS = new AtomicLong();

    final String pool;
    final String site;

    private final String id;
    private final long incarnation = INCARNATIONS.incrementAndGet();
    private final NodeCluster nodes;
    private final Supplier<List<Integer>> reachableNodes;
    private final Thread thread;
    private volatile long answeredRequestNanos = Long.MIN_VALUE;
    private volatile long epoch;
    private boolean releases;

    /** It is short during a handover. A successor that ignores it is late, and loses its turn. */
    private Duration untilNext = Duration.ZERO;

    private long seq;
    private int failures;

    /** @param reachableNodes none while its site is lost */
    SiteInstance(String pool, String id, String site, NodeCluster nodes, Supplier<List<Integer>> reachableNodes) {
        this.pool = pool;
        this.id = id;
        this.site = site;
        this.nodes = nodes;
        this.reachableNodes = reachableNodes;
        thread = Threads.start(pool + "/" + id, () -> {
            while (!Thread.currentThread().isInterrupted()) {
                Threads.pause(checkIn() ? untilNext : RETRY);
            }
        });
    }

    private boolean checkIn() {
        List<Integer> reachable = reachableNodes.get();
        if (reachable.isEmpty()) {
            return false;
        }
        int node = reachable.get(failures % reachable.size());
        long sent = System.nanoTime();
        try {
            CheckInResponse response = LeaseServiceGrpc.newBlockingStub(nodes.rawChannel(node))
                    .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .checkIn(CheckInRequest.newBuilder()
                            .setPool(pool)
                            .setInstanceId(id)
                            .setIncarnation(incarnation)
                            .setSeq(++seq)
                            .putLabels("site", site)
                            .setHoldingEpoch(epoch)
                            .setRelease(releases)
                            .build());
            epoch = response.getEpoch();
            releases = response.getRole() == Role.ROLE_DRAINING;
            untilNext = Duration.ofMillis(response.getNextCheckInMs());
            answeredRequestNanos = sent;
            return true;
        } catch (StatusRuntimeException failed) {
            nodes.rawChannel(node).resetConnectBackoff();
            failures++;
            return false;
        }
    }

    boolean hasCheckedIn(long since) {
        return answeredRequestNanos > since;
    }

    /** By the response to a check-in that it has sent after this time. */
    boolean isPrimary(long since) {
        return hasCheckedIn(since) && epoch > 0;
    }

    /** Stops, and leaves its pool. */
    void leave() throws InterruptedException {
        thread.interrupt();
        thread.join();
        LeaseServiceGrpc.newBlockingStub(nodes.channel(0))
                .leave(LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(id)
                        .setIncarnation(incarnation)
                        .setSeq(++seq)
                        .build());
    }
}
