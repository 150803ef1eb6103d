package dev.coordinator.server.simulation;

import dev.coordinator.server.replication.ReplicatedLog;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Raft log of one simulated node. It follows Raft's rules for appending, committing and truncating; votes are counted
 * at once. It guarantees the same as the real one: committed entries in order, leadership announced after everything
 * before it is applied, and exactly one outcome for each proposal.
 */
final class SimulatedRaft implements ReplicatedLog {

    private static final long RESEND_NANOS = 100 * SimulatedTime.MILLI;

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SimulatedNode simulatedNode;
    private final ReplicatedStateMachine consumer;
    private final Disk disk;
    private final CommittedEntriesStay rule = new CommittedEntriesStay();
    private final TreeMap<Long, Proposal> pending = new TreeMap<>();
    private final long[] matched;
    private final long[] sent;
    private final long[] notifiedCommit;
    private final long[] sentAtNanos;
    private final long electionTimeoutNanos;
    private Optional<SimulatedNode> leader = Optional.empty();
    private boolean isLeader;
    private boolean leads;
    private boolean applying;
    private long committed;
    private long applied;
    private long lastContactNanos;

    /** What has happened to this node since it last received entries. */
    private final Set<CoverageItem> sinceEntries = EnumSet.of(CoverageItem.ELECTIONS_AFTER_A_START);

    private Runnable afterSnapshot = () -> {};

    SimulatedRaft(
            SimulationContext simulationContext,
            Cluster cluster,
            SimulatedNode simulatedNode,
            ReplicatedStateMachine consumer) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.simulatedNode = simulatedNode;
        this.consumer = consumer;
        this.disk = simulatedNode.disk();
        this.matched = new long[simulationContext.runPlan().nodes()];
        this.sent = new long[simulationContext.runPlan().nodes()];
        this.notifiedCommit = new long[simulationContext.runPlan().nodes()];
        this.sentAtNanos = new long[simulationContext.runPlan().nodes()];
        this.electionTimeoutNanos = simulatedNode.random().between(100, 200)
                * simulationContext.runPlan().electionMillis()
                * SimulatedTime.MILLI
                / 100;
        this.lastContactNanos = simulationContext.now();
    }

    void paused() {
        sinceEntries.add(CoverageItem.ELECTIONS_AFTER_A_PAUSE);
    }

    /** Runs the action once, when this node has installed the next snapshot of a leader. */
    void afterSnapshot(Runnable action) {
        afterSnapshot = action;
    }

    boolean isLeader() {
        return isLeader;
    }

    long applied() {
        return applied;
    }

    @Override
    public LogStatus status() {
        LogStatus.RaftRole role = isLeader ? LogStatus.RaftRole.LEADER : LogStatus.RaftRole.CANDIDATE;
        if (!isLeader && leader.isPresent()) {
            role = LogStatus.RaftRole.FOLLOWER;
        }
        return new LogStatus(
                role, disk.term(), leader.map(SimulatedNode::id), applied, committed, disk.last(), false, false);
    }

    @Override
    public void append(Term term, byte[] entry, Proposal proposal) {
        if (!isLeader || !leads || disk.term() != term.number()) {
            simulatedNode.soon(() -> proposal.failed(AppendFailure.NOT_LEADER));
        } else if (cluster.isRefusingEntries(simulatedNode)) {
            simulatedNode.soon(() -> proposal.failed(AppendFailure.BUSY));
        } else {
            add(entry);
            pending.put(disk.last(), proposal);
            replicate();
        }
    }

    private void add(byte[] bytes) {
        disk.add(new SimulatedLogEntry(disk.term(), bytes, simulationContext.now(), simulatedNode.clockNanos()));
        matched[simulatedNode.number()] = disk.last();
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException("a node crashes, it doesn't close");
    }

    /** Checks for a leader, several times a second. */
    void tick() {
        if (isLeader) {
            long reached = cluster.nodes().stream()
                    .filter(other -> cluster.canReach(simulatedNode, other))
                    .count();
            lastContactNanos =
                    reached >= SimulatedNode.majorityOf(cluster.nodes()) ? simulationContext.now() : lastContactNanos;
            if (simulationContext.now() - lastContactNanos > electionTimeoutNanos) {
                becomeFollower(disk.term(), Optional.empty());
            }
            replicate();
            return;
        }
        boolean seesLeader = leader.filter(other -> cluster.canReach(simulatedNode, other)
                        && other.log().isLeader()
                        && other.disk().term() == disk.term())
                .isPresent();
        if (seesLeader) {
            lastContactNanos = simulationContext.now();
        } else if (simulationContext.now() - lastContactNanos > electionTimeoutNanos) {
            leader = Optional.empty();
            startElection(false);
        }
    }

    /** @param atOnce after a transfer of leadership, when no node waits for the old leader */
    void startElection(boolean atOnce) {
        List<SimulatedNode> voters = cluster.nodes().stream()
                .filter(other -> cluster.canReach(simulatedNode, other))
                .filter(other -> other.disk().isCoveredBy(disk))
                .filter(other -> atOnce || other.log().wouldVote())
                .toList();
        if (voters.size() < SimulatedNode.majorityOf(cluster.nodes()) || isLeader) {
            return;
        }
        long term =
                1 + voters.stream().mapToLong(each -> each.disk().term()).max().orElse(0);
        voters.forEach(each -> each.log().becomeFollower(term, Optional.of(simulatedNode)));
        becomeLeader();
    }

    private boolean wouldVote() {
        return !isLeader
                && simulationContext.now() - lastContactNanos
                        > simulationContext.runPlan().electionMillis() * SimulatedTime.MILLI;
    }

    private void becomeLeader() {
        isLeader = true;
        leader = Optional.of(simulatedNode);
        for (SimulatedNode other : cluster.nodes()) {
            matched[other.number()] = 0;
            notifiedCommit[other.number()] = 0;
            sent[other.number()] = disk.last();
        }
        countElection();
        simulationContext.runNarrative().add(() -> simulatedNode + " is elected in term " + disk.term());
        add(new byte[0]);
        replicate();
    }

    private void countElection() {
        CoverageReport coverage = simulationContext.coverageReport();
        coverage.count(CoverageItem.ELECTIONS);
        sinceEntries.forEach(coverage::count);
        if (disk.last() > 0 && disk.at(disk.last()).isNoOp()) {
            coverage.count(CoverageItem.ELECTIONS_IN_A_ROW);
        }
    }

    private void becomeFollower(long term, Optional<SimulatedNode> newLeader) {
        disk.enter(term);
        leader = newLeader;
        lastContactNanos = simulationContext.now();
        if (!isLeader) {
            return;
        }
        isLeader = false;
        simulationContext.runNarrative().add(() -> simulatedNode + " is not the leader any more");
        var open = pending.tailMap(committed, false);
        open.values().forEach(each -> simulatedNode.soon(() -> each.failed(AppendFailure.OUTCOME_UNKNOWN)));
        open.clear();
        if (leads) {
            leads = false;
            consumer.leadershipLost();
        }
    }

    private void replicate() {
        for (SimulatedNode other : cluster.nodes()) {
            if (other != simulatedNode) {
                replicate(other);
            }
        }
    }

    private void replicate(SimulatedNode other) {
        int to = other.number();
        boolean unanswered = matched[to] < sent[to] && simulationContext.now() - sentAtNanos[to] > RESEND_NANOS;
        if (unanswered) {
            sent[to] = matched[to];
        }
        if (sent[to] >= disk.last() && matched[to] >= disk.last() && notifiedCommit[to] >= committed) {
            return;
        }
        if (sent[to] < disk.snapshotIndex() && simulatedNode.random().percent(50)) {
            sendSnapshot(other);
            return;
        }
        long before = sent[to];
        Append message =
                new Append(simulatedNode, disk.term(), before, disk.termAt(before), disk.from(before + 1), committed);
        sent[to] = disk.last();
        notifiedCommit[to] = committed;
        sentAtNanos[to] = simulationContext.now();
        cluster.deliver(simulatedNode, other, () -> other.log().receive(message));
    }

    private record Append(
            SimulatedNode from,
            long term,
            long before,
            long termBefore,
            List<SimulatedLogEntry> entries,
            long committed) {}

    private void receive(Append message) {
        if (message.entries.stream().anyMatch(entry -> !entry.isNoOp())) {
            sinceEntries.clear();
            consumer.entriesArrived();
        }
        if (message.term < disk.term()) {
            long newer = disk.term();
            cluster.deliver(
                    simulatedNode, message.from, () -> message.from.log().onNewerTerm(newer));
            return;
        }
        if (message.term > disk.term() || isLeader || leader.isEmpty()) {
            becomeFollower(message.term, Optional.of(message.from));
        }
        lastContactNanos = simulationContext.now();
        long before = message.before;
        boolean fits = before <= disk.last() && disk.termAt(before) == message.termBefore;
        if (!fits) {
            long hint = Math.min(committed, before);
            cluster.deliver(
                    simulatedNode,
                    message.from,
                    () -> message.from.log().onMismatch(simulatedNode, message.term, hint));
            return;
        }
        appendEntries(message);
        long matches = before + message.entries.size();
        committed = Math.max(committed, Math.min(message.committed, matches));
        applySoon();
        cluster.deliver(
                simulatedNode, message.from, () -> message.from.log().onMatch(simulatedNode, message.term, matches));
    }

    private void appendEntries(Append message) {
        long index = message.before;
        for (SimulatedLogEntry entry : message.entries) {
            index++;
            if (index <= disk.last() && disk.termAt(index) != entry.term()) {
                rule.dropped(simulatedNode, index, committed);
                simulationContext.coverageReport().count(CoverageItem.ENTRIES_LOST, disk.cutAfter(index - 1));
            }
            if (index > disk.last()) {
                disk.add(entry);
            }
        }
    }

    private void onNewerTerm(long newer) {
        if (newer > disk.term()) {
            becomeFollower(newer, Optional.empty());
        }
    }

    private void onMismatch(SimulatedNode other, long term, long hint) {
        if (isLeader && term == disk.term()) {
            sent[other.number()] = Math.min(sent[other.number()], hint);
            sentAtNanos[other.number()] = 0;
            replicate(other);
        }
    }

    private void onMatch(SimulatedNode other, long term, long index) {
        if (!isLeader || term != disk.term()) {
            return;
        }
        matched[other.number()] = Math.max(matched[other.number()], index);
        long[] sorted = matched.clone();
        Arrays.sort(sorted);
        long byMajority = sorted[sorted.length - (int) SimulatedNode.majorityOf(cluster.nodes())];
        if (byMajority > committed && disk.termAt(byMajority) == disk.term()) {
            for (long i = committed + 1; i <= byMajority; i++) {
                simulationContext.referenceLog().committed(i, disk.at(i));
            }
            committed = byMajority;
            applySoon();
        }
    }

    private void sendSnapshot(SimulatedNode other) {
        long index = disk.snapshotIndex();
        byte[] snapshot = disk.snapshot();
        List<SimulatedLogEntry> covered = disk.upTo(index);
        long term = disk.term();
        sent[other.number()] = index;
        sentAtNanos[other.number()] = simulationContext.now();
        cluster.deliver(
                simulatedNode, other, () -> other.log().receiveSnapshot(simulatedNode, term, index, snapshot, covered));
    }

    private void receiveSnapshot(
            SimulatedNode from, long term, long index, byte[] snapshot, List<SimulatedLogEntry> covered) {
        if (term < disk.term()) {
            return;
        }
        if (term > disk.term() || isLeader || leader.isEmpty()) {
            becomeFollower(term, Optional.of(from));
        }
        if (index <= committed) {
            long has = committed;
            cluster.deliver(simulatedNode, from, () -> from.log().onMatch(simulatedNode, term, has));
            return;
        }
        if (disk.last() < index
                || disk.termAt(index) != covered.get((int) index - 1).term()) {
            disk.cutAfter(0);
            covered.forEach(disk::add);
        }
        disk.keep(index, snapshot);
        simulationContext.coverageReport().count(CoverageItem.SNAPSHOTS_INSTALLED);
        simulationContext
                .runNarrative()
                .add(() -> simulatedNode + " takes a snapshot at entry " + index + " from " + from);
        simulatedNode.install(index, snapshot);
        sinceEntries.add(CoverageItem.ELECTIONS_AFTER_A_SNAPSHOT);
        cluster.deliver(simulatedNode, from, () -> from.log().onMatch(simulatedNode, term, index));
        simulatedNode.soon(afterSnapshot);
        afterSnapshot = () -> {};
    }

    void installed(long index) {
        committed = Math.max(committed, index);
        applied = index;
        var passed = pending.headMap(index, true);
        passed.values().forEach(each -> simulatedNode.soon(() -> each.failed(AppendFailure.OUTCOME_UNKNOWN)));
        passed.clear();
    }

    private void applySoon() {
        if (!applying && applied < committed) {
            applying = true;
            simulatedNode.inNanos(cluster.applyDelay(simulatedNode), this::apply);
        }
    }

    private void apply() {
        applying = false;
        while (applied < committed) {
            long index = ++applied;
            SimulatedLogEntry entry = disk.at(index);
            if (!entry.isNoOp()) {
                consumer.apply(index, entry.bytes(), Optional.ofNullable(pending.remove(index)));
            } else if (isLeader && !leads && entry.term() == disk.term()) {
                leads = true;
                consumer.leadershipGained(new Term(entry.term()));
            }
            simulatedNode.applied(index);
        }
    }
}
