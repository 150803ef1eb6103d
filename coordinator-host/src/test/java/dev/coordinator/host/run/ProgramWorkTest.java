package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.guard.FakeMembership;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a program reports about its start and its crashes. */
final class ProgramWorkTest implements HangDetector {

    private static final String LOOP = "the program keeps crashing, and has last exited with 7";

    private final ManualTime time = new ManualTime();
    private final FakeMembership pool = new FakeMembership();
    private final List<Runnable> passes = new ArrayList<>();
    private Consumer<Optional<String>> defects = defect -> {};

    @Test
    void aProgramWithACheckReportsTheEpochInWhichItHasPassed() {
        ProgramWork work = join(new ProgramWork(this, Optional.empty(), time));
        work.run(new Epoch(6), reason -> {}).close();
        work.endTerm(Optional.empty());
        work.run(new Epoch(7), reason -> {}).close();

        passes.get(0).run();
        assertStart(0, Duration.ofMinutes(20));

        passes.get(1).run();
        assertStart(7, Duration.ZERO);
    }

    @Test
    void aCommandDoesNotWaitForACheckThatCannotRun() {
        join(new ProgramWork(this, Optional.empty(), time))
                .run(new Epoch(7), reason -> {})
                .close();

        defects.accept(Optional.of("it can't be run"));

        assertStart(0, Duration.ZERO);
        assertThat(pool.problems()).containsExactly("it can't be run");
    }

    @Test
    void anyOtherProgramStartsWithItsGrant() {
        join(new ProgramWork(HangDetector.allOf(List.of()), Optional.empty(), time))
                .run(new Epoch(7), reason -> {})
                .close();

        assertThat(pool.work().hasStartedEpoch()).isFalse();
    }

    @Test
    void aProgramThatKeepsCrashingIsReportedUntilItHasRunForAMinute() {
        ProgramWork work = join(new ProgramWork(HangDetector.allOf(List.of()), Optional.empty(), time));
        exit(work, 2, 1, 1);
        assertThat(pool.problems()).isEmpty();

        exit(work, 2, 7);
        exit(work, 59, 7);
        var _ = work.run(new Epoch(7), reason -> {});
        time.advance(Duration.ofSeconds(59));
        assertThat(pool.problems()).containsExactly(LOOP);

        time.advance(Duration.ofSeconds(1));
        assertThat(pool.problems()).isEmpty();
    }

    @Test
    void aCrashLoopEndsWithItsTerm() {
        ProgramWork work = join(new ProgramWork(HangDetector.allOf(List.of()), Optional.empty(), time));
        exit(work, 2, 7, 7, 7);

        work.endTerm(Optional.empty());
        exit(work, 2, 7);

        assertThat(pool.problems()).isEmpty();
    }

    @Test
    void aPassOfTheLivenessCheckHidesNoCrashLoop() {
        ProgramWork work = join(new ProgramWork(this, Optional.empty(), time));
        exit(work, 2, 7, 7, 7);

        passes.getLast().run();

        assertThat(pool.problems()).containsExactly(LOOP);
    }

    @Test
    void aProgramThatIsMeantToEndIsNoCrashLoop() {
        ProgramWork work = join(new ProgramWork(HangDetector.allOf(List.of()), Optional.empty(), time));

        exit(work, 2, 0, 0, 0, 143, 143, 143);
        assertThat(pool.problems()).isEmpty();
        exit(work, 2, 1, 1, 0, 1, 1);
        assertThat(pool.problems()).isEmpty();
        exit(work, 60, 12, 12, 12);
        assertThat(pool.problems()).isEmpty();
    }

    /** Runs the program once for each status. */
    private void exit(ProgramWork work, int afterSeconds, int... statuses) {
        for (int status : statuses) {
            try (Registration _ = work.run(new Epoch(7), reason -> {})) {
                time.advance(Duration.ofSeconds(afterSeconds));
            }
            work.noteRestart(status);
        }
    }

    private void assertStart(long epoch, Duration limit) {
        assertThat(pool.work().hasStartedEpoch()).isTrue();
        assertThat(pool.work().getStartedEpoch()).isEqualTo(epoch);
        assertThat(pool.work().getHost().getStartLimitMs()).isEqualTo(limit.toMillis());
    }

    private ProgramWork join(ProgramWork work) {
        var _ = work.reportTo(pool.membership());
        return work;
    }

    @Override
    public Registration watch(Epoch epoch, Runnable onPass, Consumer<String> onHang) {
        passes.add(onPass);
        return () -> {};
    }

    @Override
    public Optional<Duration> timeToPass() {
        return Optional.of(Duration.ofMinutes(20));
    }

    @Override
    public void onDefect(Consumer<Optional<String>> listener) {
        defects = listener;
    }
}
