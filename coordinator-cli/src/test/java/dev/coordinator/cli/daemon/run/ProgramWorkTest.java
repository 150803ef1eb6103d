package dev.coordinator.cli.daemon.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.daemon.guard.FakeMembership;
import dev.coordinator.cli.daemon.liveness.HangDetector;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a program with a liveness check reports for {@code install}. */
final class ProgramWorkTest implements HangDetector {

    @TempDir
    private Path state;

    private final FakeMembership pool = new FakeMembership();
    private final List<Runnable> passes = new ArrayList<>();

    @Test
    void anInstalledProgramReportsTheEpochInWhichItHasPassed() {
        ProgramWork work = join(Optional.of(UnitRestarts.begin(state)));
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
    void anyOtherProgramHasOnlyTheLabelsOfItsUser() {
        join(Optional.empty()).run(new Epoch(7), reason -> {}).close();

        passes.get(0).run();

        assertThat(pool.labels()).isEmpty();
    }

    private ProgramWork join(Optional<UnitRestarts> unit) {
        ProgramWork work = new ProgramWork(this, unit, text -> {});
        Registration unused = work.reportTo(pool.membership());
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
}
