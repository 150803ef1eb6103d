package dev.coordinator.server.raft;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.ProgressRule;
import dev.coordinator.server.membership.ProgressRule.ProgressSample;
import dev.coordinator.server.membership.ProgressRule.ProgressVerdict;
import dev.coordinator.server.membership.ProgressRule.StallCause;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thread that observes this node for the {@link ProgressRule} and carries out its verdicts. It uses no disk and no lock of
 * the log, because any of them may be what holds the node up.
 */
final class ProgressMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressMonitor.class);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);

    /** Checks are counted instead of time, because a node that mostly collects garbage reads responses late. */
    private static final int CHECKS_OF_VALIDITY = 15;

    /** A peer has the log if it has what this node had applied this many checks ago. */
    private static final int CHECKS_OF_LAG = 10;

    private final ScheduledExecutorService checks;
    private final ThreadPoolExecutor transfers = NonRejectingExecutors.withQueue("raft-hand-over", 1);
    private final ThreadPoolExecutor notifications = NonRejectingExecutors.withQueue("raft-stall", 1);
    private final MemoryPressure memory = MemoryPressure.ofThisProcess();
    private final Map<StallCause, LongSupplier> work = new EnumMap<>(StallCause.class);
    private final List<Executor> probed = new CopyOnWriteArrayList<>();
    private final AtomicInteger openProbes = new AtomicInteger();
    private final Map<NodeId, PeerReport> reports = new ConcurrentHashMap<>();
    private final Deque<Long> appliedLately = new ArrayDeque<>();
    private final ProgressRule rule;
    private final Subject subject;
    private final Pace pace;
    private final Time time;

    private volatile Consumer<Boolean> listener = isStalled -> {};
    private volatile NodeInfo.NodeProgress progress;
    private volatile boolean yieldsElections;
    private volatile boolean mustStopHeartbeats;
    private long lastCheckNanos;
    private boolean isResting;
    private long checkCount;
    private long probeRound;

    /** The check with the first verdict to halt in this hand-over. */
    private OptionalLong haltDueSince = OptionalLong.empty();

    private Future<?> transfer = CompletableFuture.completedFuture(null);

    /** The node that is observed. Only {@link #transferTo} may block. */
    interface Subject {

        /** Also while a transfer is in progress. */
        boolean isLeading();

        long appliedIndex();

        List<ClusterMember> otherVoters();

        /** Requests the info of another node. There is no call if it doesn't respond in time. */
        void poll(ClusterMember peer, Duration timeout, Consumer<NodeInfo> callback);

        void transferTo(NodeInfo successor);

        void halt(String why);
    }

    private record PeerReport(NodeInfo info, long askedAtCheck) {}

    /** @param sources by cause, the number of the work in progress, see {@link WorkMarker} */
    ProgressMonitor(
            Duration electionTimeout, Subject subject, Map<StallCause, LongSupplier> sources, Pace pace, Time time) {
        this.pace = pace;
        this.time = time;
        this.subject = subject;
        this.checks = time.newScheduler(NonRejectingExecutors.threadFactory("raft-progress"));
        rule = new ProgressRule(electionTimeout);
        progress = rule.progress();
        work.putAll(sources);
    }

    void start() {
        lastCheckNanos = time.nanoTime();
        pace.every(checks, ProgressRule.RESTING_PERIOD, this::checkGuarded);
    }

    /** Adds an executor whose tasks never block; if one does, this node is held up. */
    void watch(Executor executor) {
        probed.add(executor);
    }

    /** Sets who is notified, in order, when this node becomes stalled and when that ends. It may block. */
    void setListener(Consumer<Boolean> newListener) {
        listener = newListener;
    }

    NodeInfo.NodeProgress progress() {
        return progress;
    }

    /** See {@link ProgressRule#yieldsElections}. */
    boolean yieldsElections() {
        return yieldsElections;
    }

    /** See {@link ProgressRule#mustStopHeartbeats}. */
    boolean mustStopHeartbeats() {
        return mustStopHeartbeats;
    }

    private void checkGuarded() {
        try {
            check();
        } catch (RuntimeException broken) {
            LOG.error("event=review-failed", broken);
        }
    }

    private void check() {
        long now = time.nanoTime();
        long elapsed = now - lastCheckNanos;
        lastCheckNanos = now;
        long check = ++checkCount;
        long collecting = memory.sample(elapsed);
        List<ClusterMember> voters = subject.otherVoters();
        List<NodeInfo> peers = currentPeers(voters);
        Optional<StallCause> before = rule.stalledBy();
        Map<StallCause, Long> current = workInProgress();
        ProgressVerdict verdict = rule.check(
                new ProgressSample(elapsed, isResting, collecting, current, subject.isLeading(), voters.size(), peers));
        setPace(current.keySet());
        progress = rule.progress();
        yieldsElections = rule.yieldsElections();
        if (rule.mustStopHeartbeats() && !mustStopHeartbeats) {
            LOG.error(
                    "event=heartbeats-stopped why=\"this leader hangs, and the others may be able to elect another\"");
        }
        mustStopHeartbeats = rule.mustStopHeartbeats();
        if (before.isPresent() != rule.stalledBy().isPresent()) {
            announce(rule.stalledBy());
        }
        carryOut(verdict, peers);
        if (rule.needsPeers()) {
            voters.forEach(voter ->
                    subject.poll(voter, POLL_TIMEOUT, info -> reports.put(voter.id(), new PeerReport(info, check))));
        }
    }

    /** Work in progress is nearly always done at the next check. A probe of the threads is always in progress. */
    private void setPace(Set<StallCause> working) {
        if (rule.isWaiting()) {
            pace.alert();
        } else if (!working.equals(Set.of(StallCause.THREADS))) {
            pace.alertFor(ProgressRule.PERIOD.dividedBy(2));
        }
        isResting = pace.isResting();
    }

    private Map<StallCause, Long> workInProgress() {
        Map<StallCause, Long> current = new EnumMap<>(StallCause.class);
        work.forEach((cause, source) -> current.put(cause, source.getAsLong()));
        current.values().removeIf(number -> number == WorkMarker.IDLE);
        current.put(StallCause.THREADS, probe());
        if (memory.isThrashing()) {
            current.put(StallCause.MEMORY, 1L);
        }
        return current;
    }

    /** Gives each executor an empty task when all have run the last one. Returns the number of the round. */
    private long probe() {
        if (openProbes.get() == 0) {
            probeRound++;
            for (Executor executor : probed) {
                openProbes.incrementAndGet();
                try {
                    executor.execute(openProbes::decrementAndGet);
                } catch (RejectedExecutionException stopping) {
                    openProbes.decrementAndGet();
                }
            }
        }
        return probeRound;
    }

    /** The voters that have reported lately and have the log. One that can't reach this leader can't fetch its snapshot. */
    private List<NodeInfo> currentPeers(List<ClusterMember> voters) {
        appliedLately.add(subject.appliedIndex());
        long needed = appliedLately.size() > CHECKS_OF_LAG ? appliedLately.removeFirst() : appliedLately.getFirst();
        reports.values().removeIf(report -> checkCount - report.askedAtCheck() > CHECKS_OF_VALIDITY);
        List<NodeInfo> peers = new ArrayList<>();
        for (ClusterMember voter : voters) {
            if (reports.get(voter.id()) instanceof PeerReport(NodeInfo info, var _)
                    && info.node().equals(voter.id())
                    && info.storageId().equals(voter.storageId())
                    && (info.lastLogIndex() >= needed || rule.isUnreachable())) {
                peers.add(info);
            }
        }
        return peers;
    }

    private void announce(Optional<StallCause> cause) {
        if (cause.isPresent()) {
            LOG.error("event=stalled cause={} leading={}", name(cause.get()), subject.isLeading());
        } else {
            LOG.info("event=stall-ended");
        }
        notifications.execute(() -> listener.accept(cause.isPresent()));
    }

    private void carryOut(ProgressVerdict verdict, List<NodeInfo> peers) {
        switch (verdict) {
            case ProgressVerdict.Carry _ -> haltDueSince = OptionalLong.empty();
            case ProgressVerdict.HandOver handOver -> {
                if (transfer.isDone()) {
                    transfer = transfers.submit(() -> subject.transferTo(handOver.successor()));
                }
            }
            case ProgressVerdict.Halt _ -> {
                if (isHaltConfirmed(peers)) {
                    subject.halt("the leader is stalled ("
                            + name(rule.stalledBy().orElseThrow()) + ") and could not hand over");
                }
            }
        }
    }

    /**
     * Whether each of these peers has reported again since the halt became due. An older report may be from a node that
     * has ended, so that the quorum needs this one. Such a report expires, and then the rule decides without it.
     */
    private boolean isHaltConfirmed(List<NodeInfo> peers) {
        long since = haltDueSince.orElse(checkCount);
        haltDueSince = OptionalLong.of(since);
        return peers.stream()
                .map(peer -> reports.get(peer.node()))
                .allMatch(report -> report != null && report.askedAtCheck() >= since);
    }

    private static String name(StallCause cause) {
        return cause.name().toLowerCase(Locale.ROOT);
    }

    void close() {
        checks.shutdown();
        transfers.shutdown();
        notifications.shutdown();
    }
}
