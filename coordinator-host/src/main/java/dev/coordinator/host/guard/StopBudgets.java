package dev.coordinator.host.guard;

import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Source of the {@link StopTimeBudget} for the lease that a pool has now. A response shows only the length of the lease. If that
 * doesn't fit the known settings, the budget is provisional until they have been read again. Safe for use by any thread.
 */
public final class StopBudgets {

    private final Optional<Duration> asked;
    private final Supplier<Duration> usual;
    private final Supplier<Optional<LeaseSettings>> reader;
    private final Executor background;

    private Optional<LeaseSettings> settings;
    private Optional<Duration> latestLength = Optional.empty();
    private boolean hasReadingFailed;

    /**
     * @param asked the user's time
     * @param usual the time that the work has by default. That of a service changes with its unit
     * @param reader asks the cluster
     * @throws IllegalArgumentException as {@link StopTimeBudget#of} does for the first settings
     */
    public StopBudgets(
            Optional<Duration> asked,
            Supplier<Duration> usual,
            Optional<LeaseSettings> first,
            Supplier<Optional<LeaseSettings>> reader,
            Executor background) {
        this.asked = asked;
        this.usual = usual;
        this.reader = reader;
        this.background = background;
        this.settings = first;
        var _ = known();
    }

    /** For a program that never asks for more settings than these. */
    public static StopBudgets of(Optional<Duration> asked, Optional<LeaseSettings> settings) {
        return new StopBudgets(asked, () -> StopTimeBudget.DEFAULT, settings, Optional::empty, Runnable::run);
    }

    /** By the latest settings that were read. */
    public synchronized StopTimeBudget known() {
        return StopTimeBudget.of(asked, usual.get(), settings);
    }

    /** It never waits for the cluster. */
    public synchronized StopTimeBudget forLease(Optional<Duration> length) {
        boolean isNew = !length.equals(latestLength);
        latestLength = length;
        if (length.isEmpty() || length.equals(settings.map(LeaseSettings::length))) {
            return known();
        }
        if (isNew) {
            background.execute(() -> reader.get().ifPresentOrElse(this::learn, this::noteFailedReading));
        }
        return StopTimeBudget.of(asked, usual.get(), Optional.empty());
    }

    /** A node has responded, so a reading that has failed is worth repeating. */
    public synchronized void noteRenewal() {
        if (hasReadingFailed) {
            hasReadingFailed = false;
            latestLength = Optional.empty();
        }
    }

    private synchronized void noteFailedReading() {
        hasReadingFailed = true;
    }

    private synchronized void learn(LeaseSettings read) {
        try {
            var _ = StopTimeBudget.of(asked, usual.get(), Optional.of(read));
            settings = Optional.of(read);
        } catch (IllegalArgumentException tooLongForTheLease) {
            // The provisional time stays, which the supervisor reduces.
        }
    }
}
