package dev.coordinator.system.faults.check;

import dev.coordinator.system.faults.check.Event.Incident;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The checker: what must hold in every run. The guarantees are those of {@code docs/concepts.md}. */
public enum Property {
    /** Guarantee 1. */
    ONE_PRIMARY(LeaseChecks::overlaps),
    /** Guarantee 2. */
    RISING_EPOCHS(LeaseChecks::fallingEpochs),
    /** Guarantee 3, and the instance's half of guarantee 1. */
    BELIEFS_FOLLOW_RESPONSES(LeaseChecks::unfoundedBeliefs),
    /** Guarantee 4. */
    NO_DECISION_LOST(StateChecks::lostDecisions),
    /** Guarantee 5. */
    NO_EARLY_END(LeaseChecks::earlyEnds),
    /** Guarantee 5 for clients: only the death of its process ends a lease against the will of its holder. */
    LIVING_PROCESS_KEEPS_LEASE(ProcessChecks::earlyEnds),
    LINEARIZABLE_READS(StateChecks::wrongReads),
    GAPLESS_WATCHES(WatchChecks::faultyStreams),
    /** Guarantee 8. */
    EQUAL_REPLICAS(StateChecks::differingReplicas),
    /** A new primary sees every confirmed write. */
    CHECKPOINTS_HANDED_OVER(StateChecks::missedCheckpoints),
    /** While a majority is healthy and connected, check-ins succeed within {@link Availability#BOUND}. */
    CHECK_INS_SUCCEED(Availability::longSilences),
    /** Guarantee 6. */
    NO_LEASE_LOST(Availability::lostLeases),
    NO_INCIDENT(
            history -> history.all(Incident.class).stream().map(Incident::text).toList()),
    /** The run has given each of the other checks something to examine. */
    EXERCISED(Coverage::gaps);

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Function<History, List<String>> check;

    Property(Function<History, List<String>> check) {
        this.check = check;
    }

    /** The properties that don't hold, each with the evidence. */
    public static Map<Property, List<String>> violations(History history) {
        Map<Property, List<String>> violations = new EnumMap<>(Property.class);
        for (Property property : values()) {
            violations.put(property, property.check.apply(history));
        }
        violations.values().removeIf(List::isEmpty);
        return violations;
    }
}
