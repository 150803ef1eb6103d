package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.guard.FakeMembership;
import dev.coordinator.host.liveness.HangDetector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a program with a liveness check reports for {@code install}. */
final class ProgramWorkTest implements HangDetector {

    private final FakeMembership pool = new FakeMembership();
    private final List<Runnable> passes = new ArrayList<>();
    private Consumer<Optional<String>> defects = defect -> {};

    @Test
    void aProgramWithACheckReportsTheEpochInWhichItHasPassed() {
        ProgramWork work = join(new ProgramWork(this, Optional.empty(), text -> {}));
        work.run(new Epoch(6), reason -> {}).close();
        work.endTerm(Optional.empty());
        work.run(new Epoch(7), reason -> {}).close();

        passes.get(0).run();
        assertThat(pool.labels())
                .isEqualTo(Map.of("coordinator/passed-epoch", "0", "coordinator/still-starting", "1200"));

        passes.get(1).run();
        assertThat(pool.labels()).isEqualTo(Map.of("coordinator/passed-epoch", "7"));
    }

    @Test
    void aCommandDoesNotWaitForACheckThatCannotRun() {
        join(new ProgramWork(this, Optional.empty(), text -> {}))
                .run(new Epoch(7), reason -> {})
                .close();

        defects.accept(Optional.of("it can't be run"));

        assertThat(pool.labels()).isEqualTo(Map.of("coordinator/passed-epoch", "0"));
    }

    @Test
    void anyOtherProgramHasOnlyTheLabelsOfItsUser() {
        join(ProgramWork.unwatched()).run(new Epoch(7), reason -> {}).close();

        assertThat(pool.labels()).isEmpty();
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
