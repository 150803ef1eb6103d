package dev.coordinator.host.group;

import dev.coordinator.host.service.ServiceState;
import java.util.Optional;

/** Input of the {@link GroupStateMachine}: what the supervisor does, or the result of an effect. */
sealed interface GroupEvent {

    /** Only the time or the facts have changed. */
    record LookDue() implements GroupEvent {}

    /** The supervisor has a lease. Its term has begun if the phase is then {@code PREPARING}; otherwise it asks again. */
    record TermOffered() implements GroupEvent {}

    record GuardStarts(long epoch) implements GroupEvent {}

    record GuardStops() implements GroupEvent {}

    /** It has a failure if the term has ended because the work has failed. */
    record TermEnded(Optional<String> failure) implements GroupEvent {}

    /** The operator may have repaired the host. */
    record InspectionRequested() implements GroupEvent {}

    /** Only an inspection tells whether it belongs to the group. */
    record ContainerAppeared() implements GroupEvent {}

    record Inspected(Optional<StartObstacle> obstacle) implements GroupEvent {}

    /** The result of {@code PrepareStart} or {@code StartMember}. It also comes if the command was interrupted. */
    record StartCommandReturned(Optional<String> error) implements GroupEvent {}

    /** The state is empty if the daemon has not responded. */
    record MemberResponded(int member, Optional<ServiceState> state) implements GroupEvent {}

    record LivenessPassed(long attempt) implements GroupEvent {}

    /** It says why a check that has not passed yet can't run; empty if it can. */
    record LivenessProbed(Optional<String> defect) implements GroupEvent {}

    record LivenessFailed(long attempt, String reason) implements GroupEvent {}

    /** It says what remains if the end is not proven. */
    record BackstopEnded(Optional<String> remains) implements GroupEvent {}
}
