package dev.coordinator.server.simulation;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolName;
import java.util.List;
import java.util.Optional;

/** Faults of clients and their connections, and decisions of the clients themselves. */
final class InstanceFaults {

    private final SimulationContext simulationContext;
    private final SimulatedInstances simulatedInstances;
    private final SeededRandom seededRandom;
    private boolean over;

    InstanceFaults(
            SimulationContext simulationContext, SimulatedInstances simulatedInstances, SeededRandom seededRandom) {
        this.simulationContext = simulationContext;
        this.simulatedInstances = simulatedInstances;
        this.seededRandom = seededRandom;
    }

    void start() {
        over = false;
        injectLater();
    }

    void end() {
        over = true;
    }

    private void injectLater() {
        long interval = simulationContext.runPlan().intervalMillis();
        simulationContext.simulatedTime().inMillis(seededRandom.between(interval / 10, interval), this::inject);
    }

    private void inject() {
        if (over) {
            return;
        }
        List<SimulatedMember> all = simulatedInstances.instances();
        SimulatedMember simulatedMember = all.get(seededRandom.below(all.size()));
        if (seededRandom.percent(40)) {
            simulatedMember = holder(simulatedMember.pool())
                    .map(SimulatedClient::instance)
                    .orElse(simulatedMember);
        }
        inject(simulatedMember);
        injectLater();
    }

    private void inject(SimulatedMember simulatedMember) {
        List<SimulatedClient> alive = simulatedMember.alive();
        if (alive.isEmpty()) {
            if (seededRandom.percent(50)) {
                simulatedInstances.startClient(simulatedMember);
            }
            return;
        }
        SimulatedClient simulatedClient = alive.get(seededRandom.below(alive.size()));
        switch (seededRandom.below(16)) {
            case 0 -> kill(simulatedClient);
            case 1 -> {
                kill(simulatedClient);
                simulatedInstances.startClient(simulatedMember);
            }
            case 2 -> share(simulatedMember, alive);
            case 3, 4 -> suspend(simulatedClient);
            case 5 -> simulatedClient.link().cutUntilNanos = soon();
            case 6 -> simulatedClient.link().responsesLostUntilNanos = soon();
            case 7, 8, 9 -> silence(simulatedMember.pool());
            default -> decide(simulatedClient);
        }
    }

    private long soon() {
        long ttl = simulationContext.runPlan().longestTtlMillis();
        return simulationContext.now() + seededRandom.between(ttl / 10, ttl * 3 / 2) * SimulatedTime.MILLI;
    }

    private void kill(SimulatedClient simulatedClient) {
        simulationContext.coverageReport().count(CoverageItem.CLIENT_CRASHES);
        simulationContext.runNarrative().add(simulatedClient.pool(), () -> simulatedClient + " is killed");
        simulatedClient.kill();
        if (simulatedClient instanceof LibraryClient watched && seededRandom.percent(40)) {
            watched.reportDeath();
        }
    }

    private void share(SimulatedMember simulatedMember, List<SimulatedClient> alive) {
        if (simulatedMember.kind() == SimulatedMember.Kind.LIBRARY && alive.size() == 1) {
            simulationContext.coverageReport().count(CoverageItem.SHARED_IDS);
            simulatedInstances.startClient(simulatedMember);
            if (alive.get(0) instanceof LibraryClient old && seededRandom.percent(60)) {
                // A reload: the old process is told to end, before or after it learns that it was replaced.
                old.inMillis(seededRandom.between(0, simulationContext.runPlan().intervalMillis()), old::leave);
            }
        }
    }

    private void suspend(SimulatedClient simulatedClient) {
        if (simulatedClient instanceof ShellLoopClient) {
            return;
        }
        long nanos = soon() - simulationContext.now();
        simulationContext.coverageReport().count(CoverageItem.CLIENT_SUSPENSIONS);
        simulationContext
                .runNarrative()
                .add(simulatedClient.pool(), () -> simulatedClient + " is suspended for " + nanos / 1e6 + " ms");
        simulatedClient.suspend(nanos);
    }

    private void decide(SimulatedClient simulatedClient) {
        if (simulatedClient instanceof LibraryClient member && !simulatedClient.isSuspended()) {
            switch (seededRandom.below(7)) {
                case 0 -> member.setElectable(false);
                case 1, 2 -> member.setElectable(true);
                case 3 -> member.setPriority(seededRandom.below(3));
                case 4 -> member.release();
                case 5 -> member.setPartFails(seededRandom.percent(70));
                default -> {
                    if (seededRandom.percent(30)) {
                        member.leaveAfterCrash();
                    } else if (seededRandom.percent(50)) {
                        member.leave();
                    }
                }
            }
        }
    }

    private Optional<SimulatedClient> holder(String pool) {
        return simulationContext
                .referenceLog()
                .machine()
                .view(new PoolName(pool))
                .flatMap(view -> view.primary())
                .flatMap(primary -> client(pool, primary.instance()));
    }

    private Optional<SimulatedClient> client(String pool, InstanceId id) {
        return simulatedInstances
                .alive()
                .filter(simulatedClient -> simulatedClient.pool().equals(pool)
                        && simulatedClient.instance().id().equals(id.value()))
                .findFirst();
    }

    /** All messages of the holder arrive together, just before or just after its deadline, while the standbys poll. */
    private void silence(String pool) {
        PoolName name = new PoolName(pool);
        simulationContext.referenceLog().machine().view(name).ifPresent(view -> {
            if (view.leaseState() instanceof LeaseState.Held held && view.leaseRemainingMillis() > 0) {
                client(pool, held.grant().primary()).ifPresent(simulatedClient -> {
                    simulationContext.coverageReport().count(CoverageItem.SILENCED_HOLDERS);
                    long offsetMillis = seededRandom.between(-80, 80);
                    simulatedClient.link().requestsDelayedUntilNanos = simulationContext.now()
                            + (view.leaseRemainingMillis() + offsetMillis) * SimulatedTime.MILLI;
                });
            }
        });
    }
}
