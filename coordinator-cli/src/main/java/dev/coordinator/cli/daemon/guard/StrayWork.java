package dev.coordinator.cli.daemon.guard;

import dev.coordinator.cli.daemon.service.ServicePlan;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblemKind;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Watch for a service that runs without a lease, after {@code force-start} or because its gate was bypassed. It is stopped as
 * soon as the pool has a primary. Until then it stays, because it may be all that keeps the application up.
 */
public final class StrayWork {

    /** File in the runtime folder of a coordctl that has this watch. One of release 1.3.0 may still run after an upgrade. */
    public static final String MARK = "stops-stray-work";

    private static final Duration REPORT_DURATION = Duration.ofHours(1);

    /** The check of a gate is a process in the service's cgroup too, for a moment. */
    private static final Duration LONGEST_CHECK = Duration.ofSeconds(2);

    private final GuardedService guarded;
    private final Membership membership;
    private final Consumer<String> alerts;
    private final Time time;
    private OptionalLong populatedSince = OptionalLong.empty();
    private OptionalLong reportedAt = OptionalLong.empty();

    public StrayWork(GuardedService guarded, Membership membership, Consumer<String> alerts, Time time) {
        this.guarded = guarded;
        this.membership = membership;
        this.alerts = alerts;
        this.time = time;
    }

    /** To be called periodically while the service has no guard. None may start until this has returned. */
    public void check() {
        if (!runs()) {
            return;
        }
        MemberStatus status = membership.status();
        // While check-ins fail, the status still names the last primary.
        Optional<String> other = status.primary()
                .map(KnownPrimary::instanceId)
                .filter(id -> status.failure().isEmpty()
                        && !id.equals(membership.member().instanceId()));
        if (other.isEmpty() && membership.lease().isEmpty()) {
            return;
        }
        alerts.accept("Stopping " + guarded.subject() + ", which was started without a lease.");
        other.ifPresent(this::report);
        if (!guarded.stopWithoutGuard(delay -> true)) {
            alerts.accept("Warning: " + guarded.whyNotEnded() + ".");
        }
        populatedSince = OptionalLong.empty();
    }

    private synchronized void report(String primary) {
        reportedAt = OptionalLong.of(time.nanoTime());
        publish(List.of(guarded.subject() + " had to be stopped at "
                + time.instant().truncatedTo(ChronoUnit.SECONDS) + ", while " + primary + " was primary"));
    }

    private boolean runs() {
        ServicePlan plan = guarded.plan();
        populatedSince =
                plan.hasProcess() ? OptionalLong.of(populatedSince.orElse(time.nanoTime())) : OptionalLong.empty();
        return plan.gate().isOpen() || hasPassed(populatedSince, LONGEST_CHECK);
    }

    /** To be called periodically, by any thread. */
    public synchronized void withdrawOldReport() {
        if (hasPassed(reportedAt, REPORT_DURATION)) {
            reportedAt = OptionalLong.empty();
            publish(List.of());
        }
    }

    private boolean hasPassed(OptionalLong since, Duration duration) {
        return since.isPresent() && time.since(since.getAsLong()).compareTo(duration) >= 0;
    }

    private void publish(List<String> texts) {
        JobChannel.of(membership).setProblems(HostProblemKind.HOST_PROBLEM_KIND_RAN_ON_STANDBY, texts);
    }
}
