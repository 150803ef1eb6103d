package dev.coordinator.server.simulation;

/** Failure of a seed, with the narrative of the run. */
final class SimulationFailure extends AssertionError {

    static final int SENTENCES = Integer.getInteger("simulation.sentences", 60);

    private final long seed;
    private final String invariant;

    private SimulationFailure(long seed, String invariant, String text, Throwable cause) {
        super(text, cause);
        this.seed = seed;
        this.invariant = invariant;
    }

    /** @param test the one that repeats a seed */
    static SimulationFailure of(long seed, Throwable cause, SimulationContext simulationContext, String test) {
        BrokenInvariant broken = cause instanceof BrokenInvariant known ? known : new NothingIsThrown().by(cause);
        String text = "seed " + seed + " breaks " + broken.invariant() + ": " + broken.getMessage() + "\n"
                + "after " + simulationContext.simulatedTime().happened() + " events, with "
                + simulationContext.runPlan() + "\n"
                + simulationContext.runNarrative().of(broken.pool()) + "\n"
                + "Again: mvn test -pl coordinator-server -am -Dtest=" + test + " -Dseed=" + seed
                + " -Dsurefire.failIfNoSpecifiedTests=false";
        return new SimulationFailure(seed, broken.invariant(), text, broken);
    }

    long seed() {
        return seed;
    }

    String invariant() {
        return invariant;
    }
}
