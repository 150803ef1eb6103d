package dev.coordinator.cli.daemon.group;

import java.util.List;
import java.util.Optional;

/** Action that the {@link GroupStateMachine} requests. The first four run commands, and their results go back to it. */
sealed interface GroupEffect {

    /** Checks whether the group could start. */
    record InspectGroup() implements GroupEffect {}

    /** Starts all members behind the open gate. */
    record StartGroup(long attempt) implements GroupEffect {}

    /** Asks systemd or the engine about the member with this index. */
    record AskMember(long attempt, int member) implements GroupEffect {}

    /** Runs the backstop. */
    record StopStrayWork() implements GroupEffect {}

    /** Lets the supervisor stop the group, and hand the lease over. */
    record FailTerm(String reason) implements GroupEffect {}

    /** Writes to the log, also with {@code --quiet}. */
    record LogAlert(String text) implements GroupEffect {}

    /**
     * Replaces what this host reports to the cluster. Commands, {@code doctor} and the console judge the group by this.
     *
     * @param startedEpoch the latest in which all members were seen running; 0: none yet
     * @param veto makes the host unelectable
     * @param partsDown what doesn't work although this host is primary
     * @param refusal why it would refuse a start
     * @param doubts why a start may fail
     * @param failedTerm keeps a failback away
     * @param strayWork has recently run beside another primary
     */
    record PublishReport(
            long startedEpoch,
            Optional<String> veto,
            List<String> partsDown,
            Optional<String> refusal,
            List<String> doubts,
            Optional<String> failedTerm,
            Optional<String> strayWork)
            implements GroupEffect {}
}
