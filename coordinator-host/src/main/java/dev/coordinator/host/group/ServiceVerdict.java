package dev.coordinator.host.group;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.ServiceState;
import java.time.Duration;
import java.util.Optional;

/**
 * Verdict whether a member has ended on this host, from a series of looks at it. A restart by hand or by systemd is no
 * end, and neither is a daemon that doesn't respond while the service runs. It has no clock: times count from the start.
 */
final class ServiceVerdict {

    static final Duration LONGEST_WITHOUT_PROCESS = Duration.ofSeconds(30);

    private Optional<Duration> withoutProcessSince = Optional.of(Duration.ZERO);

    private boolean hadEnded;

    /**
     * Takes one look into account.
     *
     * @param state empty if the daemon has not responded
     * @return the failure, as the end of a sentence about the service
     */
    Optional<String> observe(Duration now, boolean hasProcess, Optional<ServiceState> state) {
        Optional<String> absence = observe(now, hasProcess);
        // A container that is being replaced has no state for a moment.
        hadEnded &= state.isPresent();
        return state.flatMap(this::judge).or(() -> absence);
    }

    /** The same for a look without a question. */
    Optional<String> observe(Duration now, boolean hasProcess) {
        withoutProcessSince = Elapsed.since(!hasProcess, withoutProcessSince, now);
        return Elapsed.atLeast(LONGEST_WITHOUT_PROCESS, withoutProcessSince, now)
                ? Optional.of("has had no process for " + DurationText.write(LONGEST_WITHOUT_PROCESS))
                : Optional.empty();
    }

    private Optional<String> judge(ServiceState state) {
        // Within a restart, a service counts as ended for a moment.
        boolean staysEnded = hadEnded && state.hasEnded();
        hadEnded = state.hasEnded();
        return staysEnded ? Optional.of("has ended: " + state.detail()) : Optional.empty();
    }
}
