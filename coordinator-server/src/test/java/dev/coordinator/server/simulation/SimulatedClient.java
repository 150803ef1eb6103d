package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.Optional;

/**
 * Client program of an instance: alive until it is killed. While it is suspended it does nothing, but its clock
 * continues.
 */
abstract class SimulatedClient {

    private final SimulationContext simulationContext;
    private final SimulatedNetwork simulatedNetwork;
    private final SimulatedMember simulatedMember;
    private final DriftingClock clock;
    private final SeededRandom seededRandom;
    private final Link link = new Link();
    private int node;
    private boolean dead;
    private long suspendedUntilNanos;

    SimulatedClient(ClientEnvironment environment, SimulatedMember simulatedMember) {
        this.simulationContext = environment.simulationContext();
        this.simulatedNetwork = environment.simulatedNetwork();
        this.seededRandom = environment.seededRandom();
        this.simulatedMember = simulatedMember;
        this.clock = environment.clock();
        this.node = seededRandom.below(simulationContext.runPlan().nodes());
    }

    /** Environment of a client. */
    record ClientEnvironment(
            SimulationContext simulationContext,
            SimulatedNetwork simulatedNetwork,
            SeededRandom seededRandom,
            DriftingClock clock) {}

    /** Connection to the nodes. */
    static final class Link {
        long cutUntilNanos;
        long responsesLostUntilNanos;
        long requestsDelayedUntilNanos;
    }

    abstract void start();

    /** Receives the result of a command. */
    abstract void completed(long seq, CommandResult commandResult);

    /** Receives a failure; empty if the connection to the node is broken. */
    abstract void failed(long seq, Optional<CommandFailure> commandFailure);

    /** Receives a nudge. */
    abstract void nudged();

    abstract boolean isRivalOf(SimulatedClient other);

    /** Whether it would accept the lease. */
    abstract boolean wantsLease();

    final SimulationContext context() {
        return simulationContext;
    }

    final SeededRandom random() {
        return seededRandom;
    }

    final DriftingClock clock() {
        return clock;
    }

    final SimulatedMember instance() {
        return simulatedMember;
    }

    final String pool() {
        return simulatedMember.pool();
    }

    final Link link() {
        return link;
    }

    final int node() {
        return node;
    }

    /** Switches to the next node, as the library does: so it misses the leader for one round at most. */
    public final void switchNode() {
        node = (node + 1) % simulationContext.runPlan().nodes();
    }

    final boolean isAlive() {
        return !dead;
    }

    final boolean isSuspended() {
        return suspendedUntilNanos > simulationContext.now();
    }

    /** Kills it at once; its lease ends with it. */
    void kill() {
        dead = true;
        simulationContext.localLeases().drop(this);
    }

    final void suspend(long nanos) {
        suspendedUntilNanos = simulationContext.now() + nanos;
    }

    final void wake() {
        suspendedUntilNanos = Math.min(suspendedUntilNanos, simulationContext.now());
    }

    final void at(long trueNanos, Runnable what) {
        simulationContext.simulatedTime().at(trueNanos, () -> run(what));
    }

    final void inMillis(long millis, Runnable what) {
        at(simulationContext.now() + millis * SimulatedTime.MILLI, what);
    }

    /** Runs the task when the client isn't suspended; never after its death. */
    final void run(Runnable what) {
        if (dead) {
            return;
        }
        if (isSuspended()) {
            at(suspendedUntilNanos, what);
        } else {
            what.run();
        }
    }

    final void submit(long seq, Command command) {
        simulatedNetwork.submit(this, seq, command);
    }

    @Override
    public String toString() {
        return simulatedMember.id() + " (" + name() + ")";
    }

    /** Identifies the client among those of its instance. */
    abstract String name();
}
