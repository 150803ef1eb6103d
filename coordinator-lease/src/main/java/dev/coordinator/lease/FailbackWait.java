package dev.coordinator.lease;

import java.util.Optional;

/**
 * Read-only view of a preferred instance that gets no failback, although it is a candidate.
 *
 * @param hasGivenWay whether it waits for its repair; otherwise it waits for a good term of the primary
 */
public record FailbackWait(InstanceId instance, boolean hasGivenWay) {

    static Optional<FailbackWait> of(Pool pool, RulesVersion rules) {
        if (!rules.isAtLeast(RulesVersion.V10)) {
            return Optional.empty();
        }
        return pool.holderSubjectToFailback()
                .flatMap(holder -> pool.instances().stream()
                        .filter(other -> other.isEligible()
                                && other.isPreferredTo(holder)
                                && other.turns().barsFailback())
                        .findFirst())
                .map(other -> new FailbackWait(other.id(), other.turns().hasGivenWay()));
    }
}
