package dev.coordinator.server.simulation;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.PeerTransport.PeerRequestHandler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Cluster of simulated nodes and the network between them. */
final class Cluster {

    private static final long TICK_MILLIS = 50;

    private final SimulationContext simulationContext;
    private final SeededRandom seededRandom;
    private final List<SimulatedNode> simulatedNodes = new ArrayList<>();
    private final Map<SimulatedNode, PeerRequestHandler> services = new HashMap<>();
    private final boolean[][] cut;
    private final long[] slowNanos;
    private ChangeSubscriber subscriber = change -> {};
    private boolean refusing;
    private int clusterNumber;
    private boolean lost;

    /** Receiver of the changes that a node applied, for the clients connected to that node. */
    @FunctionalInterface
    interface ChangeSubscriber {
        void publish(AppliedChanges appliedChanges);
    }

    Cluster(SimulationContext simulationContext, SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.seededRandom = seededRandom;
        int size = simulationContext.runPlan().nodes();
        this.cut = new boolean[size][size];
        this.slowNanos = new long[size];
        for (int i = 0; i < size; i++) {
            long rate = seededRandom.between(
                    -simulationContext.runPlan().maxDriftPpm(),
                    simulationContext.runPlan().maxDriftPpm());
            if (seededRandom.percent(40)) {
                rate = simulationContext.runPlan().maxDriftPpm();
            }
            if (Math.abs(rate) * 2 > simulationContext.runPlan().maxDriftPpm()) {
                simulationContext.coverageReport().count(CoverageItem.CLOCKS_DRIFTING);
            }
            DriftingClock clock =
                    new DriftingClock(simulationContext.simulatedTime(), seededRandom.between(0, 1L << 40), rate);
            simulatedNodes.add(new SimulatedNode(simulationContext, this, i, clock, seededRandom.fork()));
        }
    }

    void start(ChangeSubscriber newSubscriber) {
        subscriber = newSubscriber;
        simulatedNodes.forEach(SimulatedNode::boot);
        tick();
    }

    /** A new cluster would choose the newest rules, so this one starts from a stored state. */
    void start(ChangeSubscriber newSubscriber, RulesVersion rules) {
        LeaseStateMachine machine = new LeaseStateMachine();
        machine.apply(new EntryTimestamp(ClusterTime.ZERO, 1), List.of(new Command.RaiseRules(rules)), change -> {});
        byte[] snapshot = ReferenceLog.bytes(machine.snapshot());
        SimulatedLogEntry first = new SimulatedLogEntry(1, new byte[0], simulationContext.now(), 0);
        start(newSubscriber);
        collapse();
        simulationContext.referenceLog().startNewLog(first, 0, machine.snapshot(), snapshot, true);
        begin(first, snapshot);
    }

    void publish(AppliedChanges appliedChanges) {
        subscriber.publish(appliedChanges);
    }

    /** All nodes die at the same moment, and none returns with its data. */
    void collapse() {
        lost = true;
        simulatedNodes.forEach(SimulatedNode::crash);
    }

    boolean isLost() {
        return lost;
    }

    /** Starts another cluster on the same machines: each node has only that state. */
    void begin(SimulatedLogEntry first, byte[] snapshot) {
        lost = false;
        clusterNumber++;
        for (SimulatedNode simulatedNode : simulatedNodes) {
            simulatedNode.disk().startNewLog(first, snapshot);
            simulatedNode.boot();
        }
    }

    private void tick() {
        simulatedNodes.forEach(simulatedNode -> {
            if (simulatedNode.isWorking()) {
                simulatedNode.log().tick();
            }
        });
        simulationContext.simulatedTime().inMillis(TICK_MILLIS, this::tick);
    }

    List<SimulatedNode> nodes() {
        return simulatedNodes;
    }

    SimulatedNode node(NodeId id) {
        return simulatedNodes.stream()
                .filter(simulatedNode -> simulatedNode.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    Optional<SimulatedNode> leader() {
        return simulatedNodes.stream()
                .filter(SimulatedNode::isWorking)
                .filter(simulatedNode -> simulatedNode.log().isLeader())
                .findFirst();
    }

    void setService(SimulatedNode simulatedNode, int generation, PeerRequestHandler service) {
        services.put(simulatedNode, service);
        simulationContext.runNarrative().add(() -> simulatedNode + " runs, for the " + generation + ". time");
    }

    PeerRequestHandler service(SimulatedNode simulatedNode) {
        return java.util.Objects.requireNonNull(services.get(simulatedNode));
    }

    /** Delivers a consensus message, or loses it if the receiver can't be reached. */
    void deliver(SimulatedNode from, SimulatedNode to, Runnable message) {
        int sentIn = clusterNumber;
        simulationContext.simulatedTime().in(delay(from, to), () -> {
            if (sentIn == clusterNumber && areLinked(from, to) && to.isUp()) {
                to.whenAwake(message);
            }
        });
    }

    long delay(SimulatedNode from, SimulatedNode to) {
        long max = 1 + simulationContext.runPlan().delayMillis() * SimulatedTime.MILLI / 4;
        return seededRandom.between(max / 10, max) + slowNanos[from.number()] + slowNanos[to.number()];
    }

    long applyDelay(SimulatedNode simulatedNode) {
        return slowNanos[simulatedNode.number()] * 2;
    }

    /** Number of the cluster: messages between nodes never get from one cluster to the next. */
    int number() {
        return clusterNumber;
    }

    boolean areLinked(SimulatedNode one, SimulatedNode other) {
        return !cut[one.number()][other.number()] && !cut[other.number()][one.number()];
    }

    boolean canReach(SimulatedNode from, SimulatedNode other) {
        return other.isWorking() && areLinked(from, other);
    }

    boolean isRefusingEntries(SimulatedNode simulatedNode) {
        return refusing && simulatedNode.random().percent(30);
    }

    void refuse(boolean refuses) {
        refusing = refuses;
    }

    void cut(SimulatedNode one, SimulatedNode other, boolean isCut) {
        cut[one.number()][other.number()] = isCut;
    }

    void slow(SimulatedNode simulatedNode, long nanos) {
        slowNanos[simulatedNode.number()] = nanos;
    }

    /** Stops all decisions until {@link #heal}: all nodes are dead, or no two can reach each other. */
    void fail() {
        boolean dead = seededRandom.percent(50);
        for (SimulatedNode simulatedNode : simulatedNodes) {
            if (dead) {
                simulatedNode.crash();
            }
            simulatedNodes.forEach(other -> cut(simulatedNode, other, true));
        }
    }

    /** Repairs all faults. */
    void heal() {
        refusing = false;
        for (SimulatedNode simulatedNode : simulatedNodes) {
            simulatedNodes.forEach(other -> cut(simulatedNode, other, false));
            slow(simulatedNode, 0);
            simulatedNode.wake();
            if (!simulatedNode.isUp() && !lost) {
                simulatedNode.boot();
            }
        }
    }
}
