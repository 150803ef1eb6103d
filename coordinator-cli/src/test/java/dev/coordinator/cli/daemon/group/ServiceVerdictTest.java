package dev.coordinator.cli.daemon.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.daemon.service.ServiceState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServiceVerdictTest {

    private static final Optional<ServiceState> ENDED = Optional.of(new ServiceState(true, false, 0, "status 1"));
    private static final Optional<ServiceState> NO_RESPONSE = Optional.empty();

    private final ServiceVerdict verdict = new ServiceVerdict();

    @Test
    void aServiceThatStaysEndedHasFailed() {
        assertThat(look(1, false, ENDED)).isEmpty();
        assertThat(look(2, false, ENDED)).hasValue("has ended: status 1");
    }

    @Test
    void aRestartByHandIsNoFailure() {
        for (int second = 1; second < 20; second += 2) {
            assertThat(look(second, false, ENDED)).isEmpty();
            assertThat(look(second + 1, true, running(0))).isEmpty();
        }
    }

    @Test
    void threeCrashesWithinFiveMinutesAreAFailure() {
        assertThat(look(1, true, running(7))).isEmpty();
        assertThat(look(10, true, running(9))).isEmpty();
        assertThat(look(311, true, running(11))).isEmpty();
        assertThat(look(400, true, running(12))).hasValue("has crashed 3 times within 5m");
    }

    @Test
    void aDaemonThatHangsMattersOnlyWhenNoProcessIsLeft() {
        assertThat(look(600, true, NO_RESPONSE)).isEmpty();
        assertThat(look(629, false, NO_RESPONSE)).isEmpty();
        assertThat(look(630, false, NO_RESPONSE)).hasValue("has had no process for 30s");
    }

    private Optional<String> look(int second, boolean hasProcess, Optional<ServiceState> state) {
        return verdict.observe(Duration.ofSeconds(second), hasProcess, state);
    }

    private static Optional<ServiceState> running(int restarts) {
        return Optional.of(new ServiceState(false, true, restarts, ""));
    }

    @Test
    void aContainerThatIsMissingWhileComposeReplacesItHasNotStayedEnded() {
        assertThat(look(1, false, ENDED)).isEmpty();
        assertThat(look(2, false, NO_RESPONSE)).isEmpty();
        assertThat(look(3, false, ENDED)).isEmpty();
    }
}
