package dev.coordinator.client;

import dev.coordinator.v1.WorkFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Request of a membership to the cluster. Each has its own sequence number. */
sealed interface MembershipRequest {

    long seq();

    /**
     * Reports the state of the instance, and gets its role.
     *
     * @param handle stands for the reported state, if the connection supports handles; 0 if there is none
     * @param nonce 0 if there is none
     * @param supersedes earlier incarnations of the instance that are dead
     * @param endsWith the process with which the work of this incarnation ends, if that is declared
     * @param timeout how long the client waits for the response
     */
    record CheckInMessage(
            long seq,
            ReportedState reportedState,
            LeaseReport leaseReport,
            long handle,
            long nonce,
            List<Long> supersedes,
            Optional<CheckpointQueue.PendingWrite> write,
            Optional<LinuxProcess> endsWith,
            Duration timeout)
            implements MembershipRequest {

        CheckInMessage endingWith(LinuxProcess process) {
            return new CheckInMessage(
                    seq, reportedState, leaseReport, handle, nonce, supersedes, write, Optional.of(process), timeout);
        }
    }

    /** Ends the incarnation. It has a failure if the term that it ends has failed. */
    record LeaveMessage(long seq, Optional<WorkFailure> failure) implements MembershipRequest {}

    /** What a check-in reports about the lease. */
    sealed interface LeaseReport {

        /** Nothing is reported. This never ends an epoch. */
        record NotReported() implements LeaseReport {}

        /** This instance holds the epoch and renews the lease. */
        record Holding(Epoch epoch) implements LeaseReport {}

        /** This instance holds no epoch, and will ignore the responses to earlier check-ins. */
        record NotHolding() implements LeaseReport {}

        /** This instance releases the epoch, and will ignore the responses to earlier check-ins. */
        record Released(Epoch epoch) implements LeaseReport {}

        /** Whether responses to earlier requests must be ignored from now on. */
        default boolean voidsEarlierResponses() {
            return switch (this) {
                case NotHolding _, Released _ -> true;
                case NotReported _, Holding _ -> false;
            };
        }
    }
}
