package dev.coordinator.server.simulation;

import dev.coordinator.lease.RulesVersion;

/** One run, determined by its seed. */
final class Simulation {

    private static final int MAX_POLLS = 1_000;
    private static final int MAX_HANDOVER_POLLS = 100;
    private static final long POLL_MILLIS = 10;

    private final long seed;
    private final CoverageReport coverageReport = new CoverageReport();
    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SimulatedNetwork simulatedNetwork;
    private final SimulatedInstances simulatedInstances;
    private final ClusterFaults clusterFaults;
    private final InstanceFaults instanceFaults;
    private final Operators operators;
    private final SimulatedReaders simulatedReaders;
    private final ClusterLoss clusterLoss;

    private Simulation(long seed, int sentences) {
        this.seed = seed;
        SeededRandom seededRandom = new SeededRandom(seed);
        SimulatedTime simulatedTime = new SimulatedTime();
        RunNarrative runNarrative = new RunNarrative(simulatedTime, sentences);
        LocalLeases localLeases = new LocalLeases(simulatedTime);
        ReferenceLog referenceLog =
                new ReferenceLog(runNarrative, coverageReport, new CoverageCounter(coverageReport, localLeases)::count);
        this.simulationContext = new SimulationContext(
                RunPlan.drawn(seededRandom), simulatedTime, runNarrative, coverageReport, referenceLog, localLeases);
        this.cluster = new Cluster(simulationContext, seededRandom.fork());
        this.simulatedNetwork = new SimulatedNetwork(simulationContext, cluster, seededRandom.fork());
        this.simulatedInstances = new SimulatedInstances(simulationContext, simulatedNetwork, seededRandom.fork());
        this.clusterFaults = new ClusterFaults(simulationContext, cluster, seededRandom.fork());
        this.instanceFaults = new InstanceFaults(simulationContext, simulatedInstances, seededRandom.fork());
        this.operators = new Operators(simulationContext, cluster, seededRandom.fork());
        this.simulatedReaders = new SimulatedReaders(simulationContext, cluster, seededRandom.fork());
        this.clusterLoss =
                new ClusterLoss(simulationContext, cluster, simulatedInstances, operators, seededRandom.fork());
    }

    /**
     * Runs a seed.
     *
     * @throws SimulationFailure if a rule is violated, with the narrative of the run
     */
    static Outcome run(long seed) {
        try {
            return new Simulation(seed, 0).run();
        } catch (RuntimeException | AssertionError e) {
            throw again(seed, e);
        }
    }

    /** Repeats the run with a narrative. */
    private static SimulationFailure again(long seed, Throwable first) {
        Simulation simulation = new Simulation(seed, SimulationFailure.SENTENCES);
        try {
            simulation.run();
        } catch (RuntimeException | AssertionError e) {
            return SimulationFailure.of(seed, e, simulation.simulationContext, "SeedTest");
        }
        return SimulationFailure.of(
                seed, new SameSeedSameRun().succeededOnRepeat(first), simulation.simulationContext, "SeedTest");
    }

    private Outcome run() {
        if (isUpgraded()) {
            cluster.start(simulatedInstances::sendNudges, RulesVersion.of(RulesVersion.latestNumber() - 1));
        } else {
            cluster.start(simulatedInstances::sendNudges);
        }
        operators.start(this::bringUp);
        switch (simulationContext.runPlan().loss()) {
            case NONE -> pass(simulationContext.runPlan().faultyMillis());
            case QUIET, UNSAFE -> passWithClusterLoss();
            case WAITED -> {
                passWithClusterLoss();
                passQuiet();
            }
        }
        if (simulationContext.runPlan().loss() == RunPlan.Loss.QUIET) {
            stopFaults();
            pass(2_000);
        } else {
            runStablePhase();
        }
        checkAgreement();
        if (simulationContext.referenceLog().checkReplay() == 0) {
            throw new ReplayedEqualsLive().broken("no command was applied again after a snapshot");
        }
        return new Outcome(
                seed,
                coverageReport,
                simulationContext.simulatedTime().happened(),
                simulationContext.referenceLog().digest());
    }

    private void passWithClusterLoss() {
        pass(simulationContext.runPlan().faultyMillis() / 2);
        clusterLoss.inject();
        pass(simulationContext.runPlan().faultyMillis() / 2);
    }

    /** Faults start again after the quiet time. */
    private void passQuiet() {
        stopFaults();
        if (clusterLoss.skipQuietTime()) {
            resumeFaults();
            pass(Math.max(clusterLoss.quietMillis(), simulationContext.runPlan().faultyMillis() / 4));
        }
    }

    /** Every other run begins with the previous version of the rules, and is upgraded amid its faults. */
    private boolean isUpgraded() {
        return seed % 2 == 0;
    }

    /** Half of the runs with an upgrade also have a policy. */
    private void bringUp() {
        if (isUpgraded()) {
            long upgraded = new SeededRandom(seed)
                    .between(0, simulationContext.runPlan().faultyMillis() / 2);
            simulationContext.simulatedTime().inMillis(upgraded, operators::finalizeUpgrade);
        }
        if (seed % 4 == 0) {
            new PolicyOperator(simulationContext, operators, new SeededRandom(~seed)).start();
        }
        simulatedInstances.start();
        clusterFaults.start();
        instanceFaults.start();
        simulatedReaders.start();
    }

    private void stopFaults() {
        clusterFaults.end();
        instanceFaults.end();
        operators.end();
        simulatedReaders.end();
    }

    private void resumeFaults() {
        clusterFaults.start();
        instanceFaults.start();
        operators.resume();
        simulatedReaders.start();
    }

    private void runStablePhase() {
        stopFaults();
        simulatedReaders.start();
        simulatedNetwork.stabilize();
        StablePhase stablePhase = new StablePhase(simulationContext, cluster, simulatedInstances);
        stablePhase.begin();
        operators.revertOperations();
        pass(1_000);
        pass(stablePhase.oldLeaseMillis() * 11 / 10);
        pass(stablePhase.lateCheckInMillis() * 12 / 10);
        pass(stablePhase.settlesInMillis() / 2);
        operators.revertOperations();
        stablePhase.revive();
        pass(stablePhase.settlesInMillis() / 2);
        passHandovers(stablePhase);
        stablePhase.requireAllHeld("in the stable phase");
        pass(stablePhase.killPrimaries());
        stablePhase.requireAllHeld("after the primary died in the stable phase");
        ShortOutagesCostNoLease outage = new ShortOutagesCostNoLease(simulationContext, cluster);
        pass(outage.begin());
        outage.end();
    }

    /** An instance that returns may be taking over, and the pool has no primary for a moment. */
    private void passHandovers(StablePhase stablePhase) {
        for (int i = 0; i < MAX_HANDOVER_POLLS && !stablePhase.areAllHeld(); i++) {
            pass(POLL_MILLIS);
        }
    }

    /** Once no client sends requests any more, every node gets the whole log. */
    private void checkAgreement() {
        StablePhase stablePhase = new StablePhase(simulationContext, cluster, simulatedInstances);
        simulatedReaders.end();
        operators.end();
        stablePhase.silence();
        for (int i = 0; i < MAX_POLLS && !stablePhase.isComplete(); i++) {
            pass(POLL_MILLIS);
        }
        stablePhase.requireAgreement();
    }

    private void pass(long millis) {
        simulationContext.simulatedTime().runUntil(simulationContext.now() + millis * SimulatedTime.MILLI);
    }

    /**
     * Result of a run.
     *
     * @param events number of events
     * @param digest digest of every committed entry, every response and the last state
     */
    record Outcome(long seed, CoverageReport coverageReport, long events, long digest) {}
}
