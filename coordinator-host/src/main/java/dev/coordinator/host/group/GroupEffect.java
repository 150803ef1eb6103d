package dev.coordinator.host.group;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Action that the {@link GroupStateMachine} requests. The first six have results, which go back to it as events. */
sealed interface GroupEffect {

    /** Checks whether the group could start. A routine check needs no command if nothing has changed since the last one. */
    record InspectGroup(boolean isRoutine) implements GroupEffect {}

    /** Inspects the group again, as the first command of a start. */
    record PrepareStart() implements GroupEffect {}

    /** Starts the member with this index behind the open gate. */
    record StartMember(int member) implements GroupEffect {}

    /** Asks systemd or the engine about the member with this index. */
    record AskMember(int member) implements GroupEffect {}

    /** Runs the liveness check, if there is one, until the guard stops. */
    record WatchLiveness(long attempt) implements GroupEffect {}

    /** Runs the backstop. It has the time of a planned stop, unless another host is primary. */
    record StopStrayWork(boolean isPlanned) implements GroupEffect {}

    /** Lets the supervisor stop the group, and hand the lease over. */
    record FailTerm(String reason) implements GroupEffect {}

    /** Writes to the log, also with {@code --quiet}. */
    record LogAlert(String text) implements GroupEffect {}

    /**
     * Replaces what this host reports to the cluster. Commands, {@code doctor} and the console judge the group by this.
     *
     * @param startedEpoch the latest in which the group has run, also without one of its parts; 0: none yet
     * @param slowStart how long the start may take in all, while it is only slow
     * @param veto makes the host unelectable
     * @param partsDown what doesn't work although this host is primary
     * @param failingParts for which the cluster lets another host try
     * @param refusal why it would refuse a start
     * @param doubts why a start may fail
     * @param failedTerm keeps a failback away
     * @param strayWork has recently run beside another primary
     */
    record PublishReport(
            long startedEpoch,
            Optional<Duration> slowStart,
            Optional<String> veto,
            List<String> partsDown,
            List<FailingMember> failingParts,
            Optional<String> refusal,
            List<String> doubts,
            Optional<String> failedTerm,
            Optional<String> strayWork)
            implements GroupEffect {}
}
