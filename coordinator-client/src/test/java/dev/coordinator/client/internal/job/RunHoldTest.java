package dev.coordinator.client.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.internal.job.RunHold.Work;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.JobRequests;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When a hold lets a run start. */
final class RunHoldTest {

    private static final Work FIRST = new Work("tasks", 0);
    private static final Work SECOND = new Work("tasks", 60);

    private final ManualTime time = new ManualTime();
    private final RunHold hold = new RunHold(time);
    private JobChannel.ReceivedRequests latest = new JobChannel.ReceivedRequests(0, JobRequests.getDefaultInstance());

    @Test
    void anIdleJobWaitsUntilTheHoldEndsOrLapses() {
        assertThat(forbids()).isFalse();
        respond(20_000);
        assertThat(forbids()).isTrue();
        respond(0);
        assertThat(forbids()).isFalse();
        respond(20_000);
        assertThat(forbids()).isTrue();
        time.advance(Duration.ofSeconds(20));
        assertThat(forbids()).isFalse();
    }

    /** The hold lapses here between two runs, because the primary checks in less often than the drain extends it. */
    @Test
    void aJobThatAlwaysHasWorkInTheBackgroundStartsOneMoreRun() {
        respond(20_000);
        assertThat(forbids(FIRST)).isFalse();
        time.advance(Duration.ofSeconds(60));
        assertThat(forbids(FIRST, SECOND)).isFalse();

        respond(20_000);

        assertThat(forbids(FIRST, SECOND)).isTrue();
        assertThat(forbids(SECOND)).isTrue();
        assertThat(forbids()).isTrue();
    }

    @Test
    void runsStartWhileAnEarlierRunOfAnotherJobKeepsThePoolBusy() {
        respond(20_000);

        assertThat(hold.forbidsStart(latest, () -> Set.of(new Work("backup", 0)), Set.of()))
                .isFalse();
        assertThat(hold.forbidsStart(latest, () -> Set.of(new Work("backup", 60)), Set.of()))
                .isTrue();
    }

    private void respond(long holdMillis) {
        latest = new JobChannel.ReceivedRequests(
                latest.seq() + 1,
                JobRequests.newBuilder().setHoldForMs(holdMillis).build());
    }

    private boolean forbids(Work... background) {
        return hold.forbidsStart(latest, Set::of, Set.of(background));
    }
}
