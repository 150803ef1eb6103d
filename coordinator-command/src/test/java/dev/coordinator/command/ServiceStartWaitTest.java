package dev.coordinator.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.common.work.GroupSighting;
import dev.coordinator.common.work.GroupSighting.SightedState;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.Primary;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The verdict on h2, which was granted epoch 7. */
final class ServiceStartWaitTest {

    private static final Pool POOL =
            Pool.newBuilder().setPrimary(Primary.newBuilder().setEpoch(7)).build();

    private final ManualTime time = new ManualTime().skippingSleeps();

    @Test
    void wordsAloneAreNoSlowStart() {
        assertThat(reported("3", "db is still starting after 2m").state()).isEqualTo(SightedState.PART_DOWN);
    }

    @Test
    void aSlowStartIsAwaitedAsLongAsItsHostAllowsWhateverItsWords() {
        GroupSighting slow = allowing("3660");

        assertThat(verdict(second -> second < 3600 ? slow : reported("7")).isSuccess())
                .isTrue();
        assertThat(verdict(second -> slow).text()).endsWith("it is still starting after 61m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "60"})
    void aHostThatAllowsLessDoesNotShortenTheWait(String seconds) {
        assertThat(verdict(second -> allowing(seconds)).text()).endsWith("it is still starting after 11m");
    }

    @Test
    void aStartWithoutAnEndIsUnknown() {
        StartVerdict verdict = verdict(second -> reported("3"));

        assertThat(verdict.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(verdict.text()).contains("unknown");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "7"})
    void aPartThatStaysDownIsNamed(String startedEpoch) {
        StartVerdict verdict = verdict(second -> reported(startedEpoch, "web crashes"));

        assertThat(verdict.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(verdict.text()).endsWith("web crashes");
    }

    @Test
    void aPartMayRecover() {
        assertThat(verdict(second -> second < 30 ? reported("0", "web crashes") : reported("7"))
                        .isSuccess())
                .isTrue();
    }

    @Test
    void aFailedLookIsRepeated() {
        assertThat(verdict(second -> second < 60 ? unreachable() : reported("7"))
                        .text())
                .isEqualTo("The service runs on h2");
    }

    @Test
    void withoutAResponseTheResultIsUnknown() {
        StartVerdict verdict = verdict(second -> unreachable());

        assertThat(verdict.status()).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(verdict.text()).contains("unknown");
    }

    @Test
    void aHostThatReportsNothingIsNoFailure() {
        StartVerdict verdict = verdict(second -> reported(""));

        assertThat(verdict.isSuccess()).isTrue();
        assertThat(verdict.text()).contains("unknown");
    }

    private StartVerdict verdict(LongFunction<GroupSighting> bySecond) {
        long start = time.nanoTime();
        return new ServiceStartWait("h2", time, () -> false, notice -> {}).await(() -> {
            time.advance(Duration.ofSeconds(5));
            return bySecond.apply(time.since(start).toSeconds());
        });
    }

    private static GroupSighting allowing(String seconds) {
        Instance.Builder instance = instance("3", "db takes its time");
        instance.getWorkBuilder().getHostBuilder().setStartLimitMs(1000 * Long.parseLong(seconds));
        return new ReportedWork(instance.build()).sightingIn(POOL, 7);
    }

    private static GroupSighting unreachable() {
        throw new ClusterUnavailableException(List.of());
    }

    private static GroupSighting reported(String startedEpoch, String... partsDown) {
        return new ReportedWork(instance(startedEpoch, partsDown).build()).sightingIn(POOL, 7);
    }

    private static Instance.Builder instance(String startedEpoch, String... partsDown) {
        Instance.Builder instance = Instance.newBuilder();
        if (!startedEpoch.isEmpty()) {
            instance.getWorkBuilder().setStartedEpoch(Long.parseLong(startedEpoch));
        }
        for (String part : partsDown) {
            instance.addProblemsBuilder()
                    .setKind(HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN)
                    .setText(part);
        }
        return instance;
    }
}
