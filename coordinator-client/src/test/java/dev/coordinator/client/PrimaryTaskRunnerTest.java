package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A task that runs while its instance is primary. */
final class PrimaryTaskRunnerTest {

    @Test
    void taskRegisteredDuringAStepDownRunsWhenThatIsCancelled() throws Exception {
        Epoch epoch = new Epoch(7);
        AtomicBoolean stays = new AtomicBoolean();
        LinkedBlockingQueue<Epoch> runs = new LinkedBlockingQueue<>();
        PrimaryTaskRunner work = new PrimaryTaskRunner(
                "billing",
                runs::add,
                Thread::new,
                LeaseClock.of(new ManualTime()),
                any -> stays.get(),
                new ChildProcesses(),
                any -> {},
                any -> {});
        work.start(epoch);
        work.stop().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(runs).isEmpty();

        stays.set(true);
        work.resume(epoch);

        assertThat(runs.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(epoch);
    }
}
