package dev.coordinator.server.simulation;

/** S7: once faults stop, each pool with an instance that can be primary has a primary that knows it. */
final class PoolsHavePrimaries implements Rule {

    private final SimulationContext simulationContext;
    private final SimulatedInstances simulatedInstances;

    PoolsHavePrimaries(SimulationContext simulationContext, SimulatedInstances simulatedInstances) {
        this.simulationContext = simulationContext;
        this.simulatedInstances = simulatedInstances;
    }

    /** @param when the phase, as the beginning of a sentence */
    void check(String pool, String when) {
        if (!holds(pool)) {
            throw broken(pool, when + " no instance is primary");
        }
    }

    boolean holds(String pool) {
        return simulationContext.localLeases().isHeld(pool)
                || simulatedInstances.members(pool).noneMatch(SimulatedClient::wantsLease);
    }
}
