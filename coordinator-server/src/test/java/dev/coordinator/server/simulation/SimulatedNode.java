package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.Clocks;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.replication.AdmissionPolicy;
import dev.coordinator.server.replication.CommandPipeline;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.Replica;
import dev.coordinator.server.replication.ReplicaReader;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.Ticker;
import dev.coordinator.server.signing.PublicKeyHolder;
import dev.coordinator.time.Time;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Simulated node: the real replica, command pipeline and ticker on a simulated log, through crashes and restarts. */
final class SimulatedNode {

    private static final QuotaKey CALLERS = new QuotaKey("callers");

    private static final AdmissionPolicy LARGE_QUEUE = new AdmissionPolicy(10_000, 1 << 24);
    static final long WALL_CLOCK_MILLIS = 1_700_000_000_000L;
    private static final long TICK_MILLIS = 100;

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final int number;
    private final NodeId id;
    private final Disk disk = new Disk();
    private final DriftingClock clock;
    private final SeededRandom seededRandom;
    private final long snapshotEvery;
    private Optional<Running> running = Optional.empty();
    private int generation;
    private long pausedUntilNanos;
    private long wallOffMillis;
    private long comparedUpTo;

    SimulatedNode(
            SimulationContext simulationContext,
            Cluster cluster,
            int number,
            DriftingClock clock,
            SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.number = number;
        this.id = new NodeId("n" + number);
        this.clock = clock;
        this.seededRandom = seededRandom;
        this.wallOffMillis = number * 7_777L;
        this.snapshotEvery = seededRandom.between(40, 250);
    }

    /** The parts that a crash destroys. */
    private record Running(
            CommandPipeline commandPipeline,
            Replica replica,
            SimulatedRaft log,
            ReplicaReader reads,
            ReplicaReader atOnce) {}

    int number() {
        return number;
    }

    NodeId id() {
        return id;
    }

    Disk disk() {
        return disk;
    }

    SeededRandom random() {
        return seededRandom;
    }

    boolean isUp() {
        return running.isPresent();
    }

    boolean isPaused() {
        return pausedUntilNanos > simulationContext.now();
    }

    boolean isWorking() {
        return isUp() && !isPaused();
    }

    SimulatedRaft log() {
        return running.orElseThrow().log();
    }

    /** Starts the node, from its snapshot if it has one. */
    void boot() {
        generation++;
        Time time = new Clocks(clock::nanos, this::wallMillis);
        CommandPipeline commandPipeline =
                new CommandPipeline(LARGE_QUEUE, this::soon, new NodeTimer(this), LogMetrics.NONE, time);
        Ticker ticker = new Ticker(commandPipeline, new NodeTimer(this));
        ChangesAreTheSameEverywhere changes = new ChangesAreTheSameEverywhere(simulationContext, cluster, this);
        Replica replica = new Replica(
                commandPipeline,
                changes,
                ticker,
                new RosterHolder(Roster.NONE),
                new Outbox(time),
                new PublicKeyHolder());
        SimulatedRaft log = new SimulatedRaft(simulationContext, cluster, this, replica);
        ReplicaReader reads = new ReplicaReader(commandPipeline, replica, this::soon, time);
        ReplicaReader atOnce = new ReplicaReader(commandPipeline, replica, Runnable::run, time);
        running = Optional.of(new Running(commandPipeline, replica, log, reads, atOnce));
        comparedUpTo = 0;
        if (disk.snapshotIndex() > 0) {
            simulationContext.coverageReport().count(CoverageItem.RESTARTS_FROM_SNAPSHOT);
            install(disk.snapshotIndex(), disk.snapshot());
        }
        commandPipeline.connect(log, new SimulatedPeers(simulationContext, cluster, this, generation), changes);
        tick();
    }

    /** Its monotonic clock. */
    long clockNanos() {
        return clock.nanos();
    }

    /** Its wall clock, which may be wrong and differs from all others. */
    long wallMillis() {
        return WALL_CLOCK_MILLIS + wallOffMillis + simulationContext.now() / 1_000_000;
    }

    /** Sets the error of the wall clock. */
    void setWallClock(long offMillis) {
        wallOffMillis = offMillis;
    }

    /** Sets the wall clock forward, unless it shows a later time. */
    void setWallClockAtLeast(long millis) {
        wallOffMillis += Math.max(0, millis - wallMillis());
    }

    private void tick() {
        running.ifPresent(parts -> {
            parts.commandPipeline().tick();
            parts.reads().tick();
        });
        inNanos(TICK_MILLIS * SimulatedTime.MILLI, this::tick);
    }

    void crash() {
        running = Optional.empty();
        generation++;
        pausedUntilNanos = 0;
        clock.resume();
    }

    /** Suspends the node. Everything that was due runs afterwards. */
    void pause(long nanos, boolean clockStops) {
        pausedUntilNanos = simulationContext.now() + nanos;
        running.ifPresent(parts -> parts.log().paused());
        if (clockStops) {
            clock.stop();
            simulationContext.simulatedTime().in(nanos, clock::resume);
        }
    }

    void wake() {
        clock.resume();
        pausedUntilNanos = Math.min(pausedUntilNanos, simulationContext.now());
    }

    /** Runs the task unless the node crashes before; after the pause if the node is suspended then. */
    void inNanos(long nanos, Runnable what) {
        int ownerGeneration = generation;
        simulationContext.simulatedTime().in(nanos, () -> run(ownerGeneration, what));
    }

    void soon(Runnable what) {
        inNanos(0, what);
    }

    /** Runs the task now or after the pause, unless the node crashes before. */
    void whenAwake(Runnable what) {
        run(generation, what);
    }

    private void run(int ownerGeneration, Runnable what) {
        if (ownerGeneration != generation) {
            return;
        }
        if (isPaused()) {
            simulationContext.simulatedTime().at(pausedUntilNanos, () -> run(ownerGeneration, what));
        } else {
            what.run();
        }
    }

    void submit(Command command, CommandCallback commandCallback) {
        running.orElseThrow().commandPipeline().submit(CALLERS, command, commandCallback);
    }

    /** Whether it considers itself the leader, rightly or not. */
    boolean considersItselfLeader() {
        return isUp() && running.orElseThrow().commandPipeline().isLeader();
    }

    /** Linearizable read. */
    <T> void read(Function<LeaseStateMachine, T> query, StateReader.ReadCallback<T> readCallback) {
        running.orElseThrow().reads().readLinearizable(query, readCallback);
    }

    /** The log has been applied up to this entry. */
    void applied(long index) {
        checkAgreement(index);
        boolean snapshotIsDue = index - disk.snapshotIndex() >= snapshotEvery;
        if (snapshotIsDue || ReplicaComparison.comparesBytesAt(index)) {
            byte[] snapshot = snapshot();
            simulationContext.referenceLog().replicaComparison().checkAgreement(toString(), index, snapshot);
            if (snapshotIsDue) {
                disk.keep(index, snapshot);
            }
        }
    }

    /** Takes a snapshot before it is due. */
    void takeSnapshot() {
        if (log().applied() > disk.snapshotIndex()) {
            disk.keep(log().applied(), snapshot());
        }
    }

    /** S8: no entry is skipped between a snapshot, or the start, and the last entry. */
    private void checkAgreement(long index) {
        if (index != comparedUpTo + 1) {
            throw new ReplicasAgree().broken(this + " continues with entry " + index + " after " + comparedUpTo);
        }
        comparedUpTo = index;
        if (ReplicaComparison.comparesStateAt(index) && compareState(index)) {
            simulationContext
                    .coverageReport()
                    .count(log().isLeader() ? CoverageItem.COMPARED_ON_LEADERS : CoverageItem.COMPARED_ON_FOLLOWERS);
        }
    }

    /** Compares the whole state. No state is visible before the first entry with commands. */
    private boolean compareState(long index) {
        boolean[] seen = {false};
        running.orElseThrow()
                .atOnce()
                .readStale(LeaseStateMachine::snapshot, new StateReader.ReadCallback<StateSnapshot>() {
                    @Override
                    public void succeeded(long logIndex, StateSnapshot state) {
                        simulationContext
                                .referenceLog()
                                .replicaComparison()
                                .checkAgreement(SimulatedNode.this.toString(), index, state);
                        seen[0] = true;
                    }

                    @Override
                    public void failed(CommandFailure commandFailure) {
                        // No state is visible yet.
                    }
                });
        return seen[0];
    }

    /** The last entry up to which all results of this node were compared. */
    long comparedUpTo() {
        return comparedUpTo;
    }

    void install(long index, byte[] snapshot) {
        try {
            running.orElseThrow().replica().installSnapshot(index, new ByteArrayInputStream(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        running.orElseThrow().log().installed(index);
        if (!Arrays.equals(snapshot, snapshot())) {
            throw new ReplicasAgree().broken(this + " reads a snapshot and would write another");
        }
        simulationContext.referenceLog().replicaComparison().checkAgreement(this + " by a snapshot", index, snapshot);
        if (!compareState(index)) {
            throw new ReplicasAgree().broken(this + " has taken a snapshot and does not show its state");
        }
        comparedUpTo = index;
    }

    byte[] snapshot() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotSource snapshot = running.orElseThrow().replica().snapshot()) {
            snapshot.writeTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static long majorityOf(List<SimulatedNode> simulatedNodes) {
        return simulatedNodes.size() / 2 + 1L;
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
