package dev.coordinator.server.simulation;

/** A seed that failed fails again: a run depends on nothing but its seed. */
final class SameSeedSameRun implements Rule {

    BrokenInvariant succeededOnRepeat(Throwable first) {
        return broken("the seed succeeded when repeated; the first failure was: " + first.getMessage());
    }
}
