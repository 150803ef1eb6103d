package dev.coordinator.lease;

import dev.coordinator.lease.InstanceAttributes.Info;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * What an instance reports about its work. Since version 10 of the rules. The caller limits its size.
 *
 * @param startedEpoch the latest epoch in which the work has started, or 0; empty if the work starts with its grant
 * @param failingParts a primary with one gives way, but not to a standby with one
 * @param awaitedJob the running job for whose end a requested stop waits; empty if there is none
 * @param installed whether the host should run it until it is uninstalled, so that the pool must not forget the instance
 * @param host the rest of what {@code coordctl} reports, which no rule reads; since version 11
 */
public record WorkFacts(
        OptionalLong startedEpoch,
        Optional<TermFailure> failure,
        List<BrokenPart> failingParts,
        String awaitedJob,
        boolean installed,
        Info host) {

    public static final WorkFacts NONE = new WorkFacts(OptionalLong.empty(), Optional.empty(), List.of());

    public WorkFacts {
        failingParts = List.copyOf(failingParts);
    }

    /** Of work that waits for no job, and isn't installed. */
    public WorkFacts(OptionalLong startedEpoch, Optional<TermFailure> failure, List<BrokenPart> failingParts) {
        this(startedEpoch, failure, failingParts, "", false, Info.NONE);
    }

    public WorkFacts withInstalled(boolean value) {
        return new WorkFacts(startedEpoch, failure, failingParts, awaitedJob, value, host);
    }

    public WorkFacts withHost(Info value) {
        return new WorkFacts(startedEpoch, failure, failingParts, awaitedJob, installed, value);
    }

    boolean hasStartedIn(LeaseEpoch epoch) {
        return startedEpoch.orElse(epoch.number()) == epoch.number();
    }

    Optional<TermFailure> failureIn(LeaseEpoch epoch) {
        return failure.filter(reported -> reported.concerns(epoch));
    }

    /** All texts that it contains. */
    public Stream<String> texts() {
        return Stream.concat(
                Stream.concat(
                        failure.map(TermFailure::reason).stream(),
                        Stream.of(awaitedJob).filter(job -> !job.isEmpty())),
                failingParts.stream().flatMap(part -> Stream.of(part.name(), part.reason())));
    }

    /**
     * Failure of the work as a whole.
     *
     * @param epoch of the term that has failed; 0 for the term that the sender has
     * @param reason for people; may be empty
     */
    public record TermFailure(long epoch, String reason) {

        boolean concerns(LeaseEpoch held) {
            return epoch == 0 || epoch == held.number();
        }
    }

    /**
     * A part of the work that keeps failing, while the rest runs.
     *
     * @param isJob whether it is a scheduled job; otherwise it is a member of a group
     * @param reason for people; may be empty
     */
    public record BrokenPart(boolean isJob, String name, String reason) {

        /** This text becomes part of the replicated state: another one needs a new {@link RulesVersion}. */
        public String describe() {
            return (isJob ? "job " : "") + name + " keeps failing" + (reason.isEmpty() ? "" : " (" + reason + ")");
        }
    }
}
