package dev.coordinator.cli.daemon.group;

import dev.coordinator.cli.daemon.service.ServiceState;
import dev.coordinator.common.text.DurationText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Verdict whether a service has failed on this host, from a series of looks at it. A restart by hand or by systemd is no
 * failure, and neither is a daemon that doesn't respond while the service runs. It has no clock: times count from the start.
 */
final class ServiceVerdict {

    static final Duration LONGEST_WITHOUT_PROCESS = Duration.ofSeconds(30);
    static final int MAX_RESTARTS = 3;
    static final Duration RESTART_WINDOW = Duration.ofMinutes(5);

    private final Deque<Duration> restartTimes = new ArrayDeque<>();
    private Duration lastWithProcess = Duration.ZERO;
    private OptionalInt restarts = OptionalInt.empty();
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
        return state.flatMap(known -> judge(now, known)).or(() -> absence);
    }

    /** The same for a look without a question. */
    Optional<String> observe(Duration now, boolean hasProcess) {
        if (hasProcess) {
            lastWithProcess = now;
        }
        return Elapsed.atLeast(LONGEST_WITHOUT_PROCESS, lastWithProcess, now)
                ? Optional.of("has had no process for " + DurationText.write(LONGEST_WITHOUT_PROCESS))
                : Optional.empty();
    }

    private Optional<String> judge(Duration now, ServiceState state) {
        // Within a restart, a service counts as ended for a moment.
        boolean staysEnded = hadEnded && state.hasEnded();
        hadEnded = state.hasEnded();
        if (staysEnded) {
            return Optional.of("has ended: " + state.detail());
        }
        int newRestarts = Math.min(MAX_RESTARTS, state.restarts() - restarts.orElse(state.restarts()));
        restarts = OptionalInt.of(state.restarts());
        for (int count = 0; count < newRestarts; count++) {
            restartTimes.add(now);
        }
        restartTimes.removeIf(time -> now.minus(time).compareTo(RESTART_WINDOW) > 0);
        return Optional.of("has crashed " + MAX_RESTARTS + " times within " + DurationText.write(RESTART_WINDOW))
                .filter(text -> restartTimes.size() >= MAX_RESTARTS);
    }
}
