package dev.coordinator.system.faults;

import dev.coordinator.system.faults.check.Event.Change;
import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.system.faults.check.Event.Read;
import dev.coordinator.system.faults.check.Event.Resumed;
import dev.coordinator.system.faults.check.Event.Settings;
import dev.coordinator.system.faults.check.Event.Watched;
import dev.coordinator.system.faults.check.History;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetInstanceRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Workload that calls the API directly, so that the history has each request and response. No fault of the network cuts
 * it off, so it also reaches a leader that has lost its majority.
 */
final class Probes {

    static final String PREFIX = "run-";

    /** Pool of all clients, whose primary changes only by faults. */
    static final String CONTESTED = PREFIX + "contested";

    /** Pool of all clients, with a switchover every second. */
    static final String MOVING = PREFIX + "moving";

    /** Pool of two probes. The primary falls silent at once, and the other one asks constantly for the lease. */
    private static final String EXPIRING = PREFIX + "expiring";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final NodeCluster nodes;
    private final List<Integer> all;
    private final History history;
    private final IntPredicate isTimed;
    private final List<Thread> threads = new ArrayList<>();
    private final Map<Integer, Long> served = new ConcurrentHashMap<>();
    private final Map<Integer, Long> read = new ConcurrentHashMap<>();
    private final AtomicLong latestExpiringEpoch = new AtomicLong();
    private volatile int latestServer;
    private volatile long expiringSince;
    private volatile boolean isStopped;

    /** @param isTimed whether it matters to the millisecond when a node serves again */
    Probes(NodeCluster nodes, List<Integer> all, History history, IntPredicate isTimed) {
        this.nodes = nodes;
        this.all = all;
        this.history = history;
        this.isTimed = isTimed;
    }

    /**
     * Creates all pools, and starts the probes.
     *
     * @param interval of all pools of the clients
     * @param sharedTtl of those that all clients share
     */
    void start(List<String> steadyPools, Duration interval, Duration steadyTtl, Duration sharedTtl) {
        steadyPools.forEach(pool -> create(pool, interval.toMillis(), steadyTtl.toMillis(), true));
        create(CONTESTED, interval.toMillis(), sharedTtl.toMillis(), false);
        create(MOVING, interval.toMillis(), sharedTtl.toMillis(), false);
        create(EXPIRING, 250, 1_000, false);
        for (int node : all) {
            create(register(node), 1_000, 12_000, false);
            AtomicLong seq = new AtomicLong();
            repeat(Duration.ZERO, () -> {
                CheckIn checkIn = checkIn(node, register(node), "probe", seq.incrementAndGet());
                if (checkIn.isAnswered()) {
                    served.put(node, checkIn.sent());
                    latestServer = node;
                }
                Threads.pause(Duration.ofMillis(!checkIn.isAnswered() && isTimed.test(node) ? 10 : 300));
            });
            repeat(Duration.ofMillis(300), () -> read(node));
        }
        for (String name : List.of("a", "b")) {
            AtomicLong seq = new AtomicLong();
            repeat(Duration.ofMillis(40), () -> contend(name, seq.incrementAndGet()));
            repeat(Duration.ofMillis(250), new Watcher(name)::watchOnce);
        }
        repeat(Duration.ofSeconds(1), () -> switchOver(MOVING, ""));
    }

    private void create(String pool, long intervalMillis, long ttlMillis, boolean isSteady) {
        Threads.awaiting("the pool " + pool)
                .ignoreException(StatusRuntimeException.class)
                .untilAsserted(() -> nodes.settings(pool, intervalMillis, ttlMillis));
        history.add(new Settings(pool, Duration.ofMillis(intervalMillis), Duration.ofMillis(ttlMillis), isSteady));
    }

    /** Pool whose only instance checks in at this node. Its {@code seq} is read at all nodes. */
    static String register(int node) {
        return PREFIX + "register-" + node;
    }

    /** Whether the node has answered a check-in that was sent after this time. */
    boolean hasServed(int node, long since) {
        return served.getOrDefault(node, Long.MIN_VALUE) > since;
    }

    /** The same for a read. */
    boolean hasRead(int node, long since) {
        return read.getOrDefault(node, Long.MIN_VALUE) > since;
    }

    void stop() throws InterruptedException {
        isStopped = true;
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void repeat(Duration pause, Runnable task) {
        threads.add(Threads.start("probe", () -> {
            while (!isStopped) {
                task.run();
                Threads.pause(pause);
            }
        }));
    }

    private CheckIn checkIn(int node, String pool, String instance, long seq) {
        CheckInRequest request = CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .setIncarnation(1)
                .setSeq(seq)
                .build();
        long sent = System.nanoTime();
        CheckInResponse response = attempt(
                        node,
                        () -> timed(LeaseServiceGrpc.newBlockingStub(nodes.rawChannel(node)))
                                .checkIn(request))
                .orElse(CheckInResponse.getDefaultInstance());
        CheckIn checkIn = new CheckIn(
                sent,
                System.nanoTime(),
                node,
                pool,
                instance,
                seq,
                response.getLogIndex(),
                response.getEpoch(),
                response.getReason() == RoleReason.ROLE_REASON_GRANTED,
                Duration.ofMillis(response.getLeaseValidMs()));
        history.add(checkIn);
        return checkIn;
    }

    /** Of the latest write, which a stale node is most likely to miss. */
    private void read(int node) {
        String pool = register(latestServer);
        GetInstanceRequest request = GetInstanceRequest.newBuilder()
                .setPool(pool)
                .setInstanceId("probe")
                .build();
        long sent = System.nanoTime();
        attempt(
                        node,
                        () -> timed(PoolServiceGrpc.newBlockingStub(nodes.rawChannel(node)))
                                .getInstance(request))
                .ifPresent(response -> {
                    history.add(new Read(
                            sent,
                            System.nanoTime(),
                            node,
                            pool,
                            response.getInstance().getSeq()));
                    read.put(node, sent);
                });
    }

    /** A rival asks most often near the end of the lease. That also shows each earlier end. */
    private void contend(String instance, long seq) {
        CheckIn checkIn = checkIn(anyNode(), EXPIRING, instance, seq);
        long epoch = checkIn.epoch();
        if (epoch > 0) {
            expiringSince = checkIn.sent();
        }
        latestExpiringEpoch.accumulateAndGet(epoch, Math::max);
        while (epoch > 0 && latestExpiringEpoch.get() == epoch && !isStopped) {
            Threads.pause(Duration.ofMillis(50));
        }
        if (!checkIn.isAnswered()
                || System.nanoTime() - expiringSince < Duration.ofMillis(600).toNanos()) {
            Threads.pause(Duration.ofMillis(160));
        }
    }

    /** Asks once for a switchover; without a successor, to the best candidate. */
    void switchOver(String pool, String successor) {
        int node = anyNode();
        attempt(
                node,
                () -> timed(PoolOperationsServiceGrpc.newBlockingStub(nodes.rawChannel(node)))
                        .switchOver(SwitchOverRequest.newBuilder()
                                .setPool(pool)
                                .setTo(successor)
                                .build()));
    }

    /** Why a lease has ended; empty if it hasn't, or if the node doesn't respond. */
    Optional<ChangeCause> causeOfEnd(String pool, long epoch) {
        int node = anyNode();
        GetHistoryRequest request = GetHistoryRequest.newBuilder().setPool(pool).build();
        return attempt(
                        node,
                        () -> timed(PoolServiceGrpc.newBlockingStub(nodes.rawChannel(node)))
                                .getHistory(request))
                .stream()
                .flatMap(response -> response.getChangesList().stream())
                .filter(change -> change.getKind() == ChangeKind.CHANGE_KIND_VACATED && change.getEpoch() == epoch)
                .map(change -> change.getCause())
                .findFirst();
    }

    /** Watch that moves to another node with its cursor whenever its call ends, at the latest by the timeout. */
    private final class Watcher {

        private final String name;
        private String cursor = "";
        private int beginnings;
        private boolean isResuming;

        Watcher(String name) {
            this.name = name;
        }

        void watchOnce() {
            int node = anyNode();
            isResuming = !cursor.isEmpty();
            attempt(node, () -> {
                Iterator<WatchResponse> messages = timed(PoolServiceGrpc.newBlockingStub(nodes.rawChannel(node)))
                        .watch(WatchRequest.newBuilder()
                                .setPrefix(PREFIX)
                                .setCursor(cursor)
                                .build());
                messages.forEachRemaining(this::receive);
                return cursor;
            });
        }

        private String stream() {
            return "watch " + name + beginnings;
        }

        private void receive(WatchResponse message) {
            cursor = message.getCursor();
            if (message.hasResync()) {
                beginnings++;
                isResuming = false;
            } else if (message.hasChange()) {
                if (isResuming) {
                    history.add(new Resumed(stream()));
                    isResuming = false;
                }
                dev.coordinator.v1.Change change = message.getChange();
                history.add(new Watched(
                        stream(),
                        new Change(
                                change.getLogIndex(),
                                change.getPool(),
                                change.getKind().name(),
                                change.getCause().name(),
                                change.getEpoch(),
                                change.getTo())));
            }
        }
    }

    private int anyNode() {
        return ThreadLocalRandom.current().nextInt(all.size());
    }

    private static <S extends AbstractStub<S>> S timed(S stub) {
        return stub.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private <T> Optional<T> attempt(int node, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (StatusRuntimeException failed) {
            nodes.rawChannel(node).resetConnectBackoff(); // The node may have started again.
            return Optional.empty();
        }
    }
}
