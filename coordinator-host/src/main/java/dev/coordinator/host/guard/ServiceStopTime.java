package dev.coordinator.host.guard;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.ServicePlan;
import java.time.Duration;
import java.util.Optional;

/** Comparison of the time that a service may need to stop with the time that its lease allows. */
public final class ServiceStopTime {

    private static final Duration MAX_TTL = Duration.ofHours(3);

    private ServiceStopTime() {}

    /** The time that the service gets if its lease allows that, and the user has given none. */
    public static Duration wanted(ServicePlan plan) {
        return plan.stopTimeout().orElse(MAX_TTL);
    }

    /**
     * Returns a warning if the member is killed before its own limit. It advises no lease: packages set generous limits, which
     * don't say what a service needs.
     */
    public static Optional<String> warning(MemberPlan plan, LeaseSettings lease) {
        Duration allowed = lease.maxPlannedTime();
        if (!plan.hasOwnStopTimeout() || plan.stopTimeout().orElse(MAX_TTL).compareTo(allowed) <= 0) {
            return Optional.empty();
        }
        return Optional.of(plan.member().subject() + " may take "
                + plan.stopTimeout().map(DurationText::write).orElse("any time") + " to stop, but a planned move"
                + " kills it after " + DurationText.rough(allowed.toMillis())
                + ". Only a lease of several minutes gives it more time, but a dead host is then replaced later.");
    }
}
