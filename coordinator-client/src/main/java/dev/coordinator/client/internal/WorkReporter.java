package dev.coordinator.client.internal;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.WorkFailure;
import dev.coordinator.v1.WorkReport;
import java.util.function.UnaryOperator;

/** Reports the state of the work with the check-ins of a membership, and with its request to leave. No method blocks. */
@FunctionalInterface
public interface WorkReporter {

    /** Implemented by the memberships of the client library. */
    interface ReporterProvider {
        WorkReporter workReporter();
    }

    /** Returns the reporter of a membership. That of an application's own implementation has no effect. */
    static WorkReporter of(Membership membership) {
        return membership instanceof ReporterProvider provider ? provider.workReporter() : change -> {};
    }

    /** Joins so that even the first check-in has this report. Otherwise a pool could forget that a host is installed. */
    static Membership join(
            Coordinator client, Member member, Incarnation incarnation, PrimaryListener listener, HostReport host) {
        return BuilderMethods.get()
                .join()
                .apply(
                        client,
                        member,
                        incarnation,
                        listener,
                        WorkReport.newBuilder().setHost(host).build());
    }

    void update(UnaryOperator<WorkReport.Builder> change);

    /** Changes the part that only {@code coordctl} reports. */
    default void updateHost(UnaryOperator<HostReport.Builder> change) {
        update(report -> report.setHost(change.apply(report.getHost().toBuilder())));
    }

    /** For work that needs time to start: reports the latest epoch in which it has started, or 0. */
    default void startedIn(long epoch) {
        update(report -> report.setStartedEpoch(epoch));
    }

    /** The term then counts as failed, however it ends. All readers of the pool see the reason. */
    default void failedIn(Epoch epoch, String reason) {
        update(report -> report.setFailure(
                WorkFailure.newBuilder().setEpoch(epoch.number()).setReason(reason)));
    }
}
