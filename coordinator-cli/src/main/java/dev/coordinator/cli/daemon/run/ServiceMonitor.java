package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.daemon.guard.GuardedService;
import dev.coordinator.cli.daemon.guard.StrayWork;
import dev.coordinator.cli.daemon.service.FloatingAddress;
import dev.coordinator.cli.daemon.startcheck.LinkNeed;
import dev.coordinator.cli.daemon.startcheck.StartReadiness;
import dev.coordinator.cli.operation.ServiceLabels;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What the host of a group reports in every role: its links, its last start, and work without a lease. */
final class ServiceMonitor {

    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Longer than a handover takes. */
    private static final Duration LONGEST_VACANCY = Duration.ofSeconds(3);

    private final GuardedService guarded;
    private final Membership membership;
    private final StartReadiness readiness;
    private final ElectionVeto veto;
    private final StrayWork strayWork;
    private final Consumer<String> alerts;
    private final Time time;
    private boolean hasGivenWay;
    private long lastWithPrimaryNanos;

    ServiceMonitor(
            GuardedService guarded,
            Membership membership,
            StartReadiness readiness,
            Consumer<String> alerts,
            Time time) {
        this.guarded = guarded;
        this.membership = membership;
        this.readiness = readiness;
        this.veto = ElectionVeto.of(membership);
        this.strayWork = new StrayWork(guarded, membership, alerts, time);
        this.alerts = alerts;
        this.time = time;
        this.lastWithPrimaryNanos = time.nanoTime();
    }

    Registration start() {
        Thread thread = new Thread(this::monitor, "coordctl-group");
        thread.setDaemon(true);
        thread.start();
        return thread::interrupt;
    }

    /** For the supervising thread, while there is no term. */
    void stopStrayWork() {
        strayWork.check();
    }

    private void monitor() {
        setLabel(ServiceLabels.MEMBERS, guarded.subject());
        setLabel(
                ServiceLabels.ADDRESSES,
                guarded.service().members(FloatingAddress.class).stream()
                        .map(FloatingAddress::subject)
                        .collect(Collectors.joining(" ")));
        try {
            while (true) {
                setLabel(
                        ServiceLabels.STARTED_EPOCH,
                        guarded.startedEpoch().map(Epoch::toString).orElse("0"));
                checkLinks();
                strayWork.withdrawOldReport();
                time.sleep(INTERVAL);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void setLabel(String key, String value) {
        try {
            if (!value.equals(membership.member().labels().getOrDefault(key, ""))) {
                membership.update(membership.member().label(key, value));
            }
        } catch (IllegalArgumentException noRoom) {
            // The user's labels come first.
        }
    }

    private void checkLinks() {
        Optional<String> down = LinkNeed.faultOf(guarded.service());
        MemberStatus status = membership.status();
        if (status.primary().isPresent()
                || status.role() == MemberRole.UNKNOWN
                || status.failure().isPresent()) {
            lastWithPrimaryNanos = time.nanoTime();
        }
        boolean isLastHost = time.since(lastWithPrimaryNanos).compareTo(LONGEST_VACANCY) >= 0;
        boolean isPrimary = status.primary()
                .filter(primary ->
                        primary.instanceId().equals(membership.member().instanceId()))
                .isPresent();
        boolean givesWay = down.isPresent() && !isLastHost && (hasGivenWay || !isPrimary || hasSuccessor(down));
        if (givesWay == hasGivenWay) {
            return;
        }
        hasGivenWay = givesWay;
        veto.setVeto(givesWay ? down : Optional.empty());
        alerts.accept(down.map(reason -> givesWay
                        ? "This instance is unelectable, because " + reason + "."
                        : "This instance is electable although " + reason + ", because no other one has taken over.")
                .orElse("The links of the floating addresses are up again."));
    }

    /**
     * A primary gives way only to a host whose link is up, because its other work may not need the link. Its report of the
     * doubt brings a current list of successors.
     */
    private boolean hasSuccessor(Optional<String> down) {
        return readiness.doubt().equals(down)
                && readiness.isDelivered()
                && !membership.status().nextInLine().isEmpty();
    }
}
