package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.service.ServiceState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServiceVerdictTest {

    private static final Optional<ServiceState> ENDED =
            Optional.of(new ServiceState(true, false, false, "status 1", List.of(), List.of()));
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
            assertThat(look(second + 1, true, running())).isEmpty();
        }
    }

    @Test
    void aDaemonThatHangsMattersOnlyWhenNoProcessIsLeft() {
        assertThat(look(600, true, NO_RESPONSE)).isEmpty();
        assertThat(look(660, false, NO_RESPONSE)).as("after a rest").isEmpty();
        assertThat(look(689, false, NO_RESPONSE)).isEmpty();
        assertThat(look(690, false, NO_RESPONSE)).hasValue("has had no process for 30s");
    }

    private Optional<String> look(int second, boolean hasProcess, Optional<ServiceState> state) {
        return verdict.observe(Duration.ofSeconds(second), hasProcess, state);
    }

    private static Optional<ServiceState> running() {
        return Optional.of(new ServiceState(false, true, false, "", List.of(), List.of()));
    }

    @Test
    void aContainerThatIsMissingWhileComposeReplacesItHasNotStayedEnded() {
        assertThat(look(1, false, ENDED)).isEmpty();
        assertThat(look(2, false, NO_RESPONSE)).isEmpty();
        assertThat(look(3, false, ENDED)).isEmpty();
    }
}
