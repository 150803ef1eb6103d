package dev.coordinator.cli;

import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Time in which every pause ends at once, so that a test needn't drive the retries and polls of a command.
 *
 * <p>A pause advances the clocks, but not the timers. The time limit of a request is a timer, so a request times out only
 * when the test advances the {@link ManualTime}, however long other threads pause.
 */
public final class PauseSkippingTime extends ForwardingTime {

    private final ManualTime manual;
    private final AtomicLong skippedNanos = new AtomicLong();

    public PauseSkippingTime(ManualTime manual) {
        super(manual);
        this.manual = manual;
    }

    @Override
    public long nanoTime() {
        return manual.nanoTime() + skippedNanos.get();
    }

    @Override
    public Instant instant() {
        return manual.instant().plusNanos(skippedNanos.get());
    }

    @Override
    public void sleep(Duration duration) {
        skippedNanos.addAndGet(Math.max(0, duration.toNanos()));
    }

    @Override
    public boolean await(Duration timeout, TimedWait wait) throws InterruptedException {
        boolean isReady = wait.await(0, TimeUnit.NANOSECONDS);
        if (!isReady) {
            sleep(timeout);
        }
        return isReady;
    }
}
