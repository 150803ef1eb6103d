package dev.coordinator.cli.join;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.Successor;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tracker that derives events from the client library's callbacks and status, and reports each event once.
 *
 * <p>Callbacks report when this instance becomes primary and when it stops; these events are reported synchronously.
 * Only the status shows which other instance is primary and whether check-ins succeed, so it is polled.
 */
final class MembershipEventTracker implements PrimaryListener {

    /**
     * Number of successive polls with a failure before it is reported, so that a short change of the node is not.
     */
    private static final int FAILURES_BEFORE_EVENT = 6;

    private final String instance;
    private final Consumer<MembershipEvent> listener;
    private Optional<MembershipEvent> standby = Optional.empty();
    private boolean primary;
    private boolean superseded;
    private Optional<String> rejection = Optional.empty();
    private boolean everResponded;
    private int failedPolls;

    MembershipEventTracker(String instance, Consumer<MembershipEvent> listener) {
        this.instance = instance;
        this.listener = listener;
    }

    @Override
    public synchronized void onPrimary(Epoch epoch) {
        primary = true;
        standby = Optional.empty();
        listener.accept(MembershipEvent.primary(epoch));
    }

    @Override
    public synchronized void onStandby(StandbyReason reason) {
        primary = false;
        listener.accept(MembershipEvent.stopped(reason));
    }

    @Override
    public synchronized void onSuperseded(Successor successor) {
        superseded = true;
        listener.accept(MembershipEvent.superseded(successor));
    }

    @Override
    public synchronized void onRejected(String message) {
        rejection = Optional.of(message);
    }

    /** Returns why the cluster can never accept this instance. */
    synchronized Optional<String> rejection() {
        return rejection;
    }

    synchronized void observe(MemberStatus status) {
        observeFailure(status.failure());
        boolean isStandby = status.role() == MemberRole.STANDBY || status.role() == MemberRole.UNELECTABLE;
        if (isStandby && !primary && !isThisInstance(status.primary())) {
            observePrimary(MembershipEvent.standby(status.reason(), status.primary()));
        }
        everResponded |= status.role() != MemberRole.UNKNOWN;
    }

    synchronized boolean isSuperseded() {
        return superseded;
    }

    synchronized boolean hasEverResponded() {
        return everResponded;
    }

    private void observeFailure(Optional<String> failure) {
        if (failure.isEmpty()) {
            if (failedPolls >= FAILURES_BEFORE_EVENT) {
                listener.accept(MembershipEvent.answered());
            }
            failedPolls = 0;
        } else if (++failedPolls == FAILURES_BEFORE_EVENT) {
            listener.accept(MembershipEvent.unanswered(failure.get()));
        }
    }

    /** A new reason alone is not reported again. */
    private void observePrimary(MembershipEvent seen) {
        if (standby.isEmpty() || !primaryAndEpoch(standby.get()).equals(primaryAndEpoch(seen))) {
            standby = Optional.of(seen);
            listener.accept(seen);
        }
    }

    private static String primaryAndEpoch(MembershipEvent standby) {
        return standby.details().getOrDefault("primary", "") + " "
                + standby.details().getOrDefault("epoch", "");
    }

    /** The status may still show an ended lease of this instance, or a new one before its callback. */
    private boolean isThisInstance(Optional<KnownPrimary> known) {
        return known.filter(one -> one.instanceId().equals(instance)).isPresent();
    }
}
