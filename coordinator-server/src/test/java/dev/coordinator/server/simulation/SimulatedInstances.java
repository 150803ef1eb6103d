package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.InstanceId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All instances of all pools. */
final class SimulatedInstances {

    private final SimulationContext simulationContext;
    private final SimulatedNetwork simulatedNetwork;
    private final SeededRandom seededRandom;
    private final List<SimulatedMember> simulatedMembers = new ArrayList<>();
    private final boolean sendsNudges;

    SimulatedInstances(
            SimulationContext simulationContext,
            SimulatedNetwork simulatedNetwork,
            SeededRandom seededRandom,
            List<SimulatedMember> members) {
        this.simulationContext = simulationContext;
        this.simulatedNetwork = simulatedNetwork;
        this.seededRandom = seededRandom;
        this.sendsNudges = seededRandom.percent(60);
        simulatedMembers.addAll(members);
    }

    /** Draws the instances. */
    SimulatedInstances(
            SimulationContext simulationContext, SimulatedNetwork simulatedNetwork, SeededRandom seededRandom) {
        this(simulationContext, simulatedNetwork, seededRandom, List.of());
        for (int pool = 0; pool < simulationContext.runPlan().pools(); pool++) {
            for (int i = 0; i < simulationContext.runPlan().instances(); i++) {
                simulatedMembers.add(new SimulatedMember(
                        poolName(pool),
                        instanceName(i),
                        seededRandom.percent(25) ? 1 : 0,
                        kind(i),
                        seededRandom.percent(50)));
            }
        }
    }

    static String poolName(int number) {
        return "pool-" + number;
    }

    static String instanceName(int number) {
        return String.valueOf((char) ('a' + number));
    }

    /**
     * The first two of each pool always use the client library, or the stable phase would prove nothing. Dishonest
     * clients run only where the cluster is lost.
     */
    private SimulatedMember.Kind kind(int number) {
        if (number < 2 || seededRandom.percent(70)) {
            return SimulatedMember.Kind.LIBRARY;
        }
        boolean isLost = simulationContext.runPlan().loss() != RunPlan.Loss.NONE;
        return seededRandom.percent(isLost ? 30 : 60) ? SimulatedMember.Kind.BARE : SimulatedMember.Kind.DISHONEST;
    }

    void start() {
        for (SimulatedMember simulatedMember : simulatedMembers) {
            simulationContext
                    .simulatedTime()
                    .inMillis(
                            seededRandom.between(
                                    1, 2 * simulationContext.runPlan().intervalMillis()),
                            () -> {
                                if (!simulatedMember.hasStarted()) {
                                    startClient(simulatedMember);
                                }
                            });
        }
    }

    SimulatedClient startClient(SimulatedMember simulatedMember) {
        long maxDrift = simulationContext.runPlan().maxDriftPpm();
        long rate = seededRandom.percent(40) ? -maxDrift : seededRandom.between(-maxDrift, maxDrift);
        if (Math.abs(rate) * 2 > maxDrift) {
            simulationContext.coverageReport().count(CoverageItem.CLOCKS_DRIFTING);
        }
        DriftingClock clock =
                new DriftingClock(simulationContext.simulatedTime(), seededRandom.between(0, 1L << 40), rate);
        return simulatedMember.startClient(
                new SimulatedClient.ClientEnvironment(simulationContext, simulatedNetwork, seededRandom.fork(), clock));
    }

    /** Starts a client for every instance that has none, within two intervals. */
    void startAll() {
        for (SimulatedMember simulatedMember : simulatedMembers) {
            simulationContext
                    .simulatedTime()
                    .inMillis(
                            seededRandom.between(
                                    1, 2 * simulationContext.runPlan().intervalMillis()),
                            () -> {
                                if (simulatedMember.alive().isEmpty()) {
                                    startClient(simulatedMember);
                                }
                            });
        }
    }

    /** Starts an instance that the run didn't begin with. */
    void add(SimulatedMember member) {
        simulatedMembers.add(member);
        startClient(member);
    }

    List<SimulatedMember> instances() {
        return simulatedMembers;
    }

    Stream<SimulatedClient> alive() {
        return simulatedMembers.stream().flatMap(simulatedMember -> simulatedMember.alive().stream());
    }

    Stream<LibraryClient> members(String pool) {
        return alive().filter(simulatedClient -> simulatedClient.pool().equals(pool))
                .filter(LibraryClient.class::isInstance)
                .map(LibraryClient.class::cast);
    }

    /** Sends the nudges of a node's sessions. They may be lost, and grant nothing. */
    void sendNudges(AppliedChanges appliedChanges) {
        if (!sendsNudges) {
            return;
        }
        for (Change change : Change.withoutSettledDesignations(appliedChanges.changes())) {
            nudgeTarget(change)
                    .ifPresent(id -> alive().filter(simulatedClient -> simulatedClient.node()
                                    == appliedChanges.by().number())
                            .filter(simulatedClient ->
                                    simulatedClient.pool().equals(change.pool().value())
                                            && simulatedClient.instance().id().equals(id.value()))
                            .filter(simulatedClient -> seededRandom.percent(90))
                            .forEach(simulatedClient -> simulatedClient.inMillis(
                                    seededRandom.between(
                                            0, simulationContext.runPlan().delayMillis()),
                                    simulatedClient::nudged)));
        }
    }

    private static Optional<InstanceId> nudgeTarget(Change change) {
        return switch (change.kind()) {
            case DESIGNATED -> change.to();
            case DRAINING -> change.from();
            case EVICTED -> change.to();
            case VACATED -> change.cause() == ChangeCause.EXPIRED ? change.from() : Optional.empty();
            case SEAT_TAKEN -> change.to();
            default -> Optional.empty();
        };
    }
}
