package dev.coordinator.cli.daemon.guard;

import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.daemon.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.cli.daemon.service.ServicePlan;
import dev.coordinator.common.text.DurationText;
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

    /** Returns a warning if the service needs longer. There is none while the pool doesn't exist. */
    public static Optional<String> warning(CommandContext context, String pool, String subject, ServicePlan plan) {
        return LeaseSettings.of(context, pool).flatMap(lease -> warning(pool, subject, plan, lease));
    }

    /** The usual limit of systemd or an engine doesn't say what a service needs. So only its own setting counts. */
    static Optional<String> warning(String pool, String subject, ServicePlan plan, LeaseSettings lease) {
        Duration allowed = lease.maxStopTime();
        if (!plan.hasOwnStopTimeout() || wanted(plan).compareTo(allowed) <= 0) {
            return Optional.empty();
        }
        Duration fitting =
                Duration.ofSeconds(lease.ttlFor(wanted(plan)).plusMillis(999).toSeconds());
        String remedy = fitting.compareTo(MAX_TTL) > 0
                ? "No lease is that long, so it must be able to recover from KILL."
                : "A TTL of " + DurationText.write(fitting) + " would fit: coordctl pool set " + pool + " --lease-ttl "
                        + DurationText.write(fitting) + " --check-in-interval " + DurationText.write(lease.interval())
                        + " --safety-margin " + DurationText.write(lease.margin());
        return Optional.of("Warning: " + subject + " may take "
                + plan.stopTimeout().map(DurationText::write).orElse("any time") + " to stop, but with this lease it is"
                + " killed after " + DurationText.rough(Math.max(0, allowed.toMillis())) + ". " + remedy);
    }
}
