package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class JobThreadsTest {

    private final ManualTime time = new ManualTime();
    private final JobThreads threads = new JobThreads(time);
    private final AtomicInteger begun = new AtomicInteger();
    private final Semaphore mayEnd = new Semaphore(0);

    private final class Job implements JobThreads.Stepper {

        private volatile boolean isDue;

        @Override
        public boolean step() {
            isDue = false;
            begun.incrementAndGet();
            mayEnd.acquireUninterruptibly();
            return true;
        }

        @Override
        public boolean needsStep() {
            return isDue;
        }
    }

    @AfterEach
    void close() {
        mayEnd.release(1_000);
        threads.close();
    }

    @Test
    void anEventDuringAStepIsNotLost() {
        Job job = new Job();
        threads.add(job);
        await("the first step").until(() -> begun.get() == 1);

        threads.wake(job);
        mayEnd.release();

        await("the second step").until(() -> begun.get() == 2);
    }

    @Test
    void aRestingJobTakesAStepWhenItIsDue() {
        Job job = new Job();
        mayEnd.release(2);
        threads.add(job);
        await("the first step").until(() -> begun.get() == 1);
        long start = time.nanoTime();

        job.isDue = true;

        advanceUntilBegun(2);
        assertThat(time.since(start)).isLessThan(JobThreads.LONGEST_REST);
    }

    @Test
    void longStepsDelayOthersOnlyForAMoment() {
        int jobs = JobThreads.MAX_NEW_STEPS + 1;
        for (int i = 0; i < jobs; i++) {
            threads.add(new Job());
        }
        await("the first steps").until(() -> begun.get() == JobThreads.MAX_NEW_STEPS);

        advanceUntilBegun(jobs);
    }

    private void advanceUntilBegun(int steps) {
        await("step " + steps).until(() -> {
            time.advance(Duration.ofMillis(100));
            return begun.get() == steps;
        });
    }
}
