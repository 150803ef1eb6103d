package dev.coordinator.cli.daemon.liveness;

import dev.coordinator.cli.daemon.startcheck.StartNeed;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Liveness check: probes the program periodically while it runs, and so only on the primary. */
final class LivenessCheck implements HangDetector, StartNeed {

    /**
     * When to probe, and when to give up.
     *
     * @param startPeriod time after the start in which failures don't count. The first success ends it
     * @param interval from the start of the program or the end of a probe to the next probe
     * @param failures how many in a row mean that the program hangs
     */
    record LivenessTiming(Duration startPeriod, Duration interval, Duration timeout, int failures) {}

    private final String subject;
    private final Function<Epoch, Probe> probes;
    private final LivenessTiming timing;
    private final Consumer<String> reporter;
    private final Time time;

    /** Why the latest probe had no verdict; empty if it had one. */
    private volatile Optional<String> defect = Optional.empty();

    /** @param subject names the probe in messages: "the command" */
    LivenessCheck(
            String subject,
            Function<Epoch, Probe> probes,
            LivenessTiming timing,
            Consumer<String> reporter,
            Time time) {
        this.subject = subject;
        this.probes = probes;
        this.timing = timing;
        this.reporter = reporter;
        this.time = time;
    }

    @Override
    public Registration watch(Epoch epoch, Consumer<String> onHang) {
        long startNanos = time.nanoTime();
        return HangDetector.awaitOnThread(
                "coordctl-liveness",
                () -> {
                    try {
                        return awaitHang(probes.apply(epoch), startNanos);
                    } finally {
                        defect = Optional.empty(); // A standby could not notice the repair.
                    }
                },
                onHang);
    }

    @Override
    public List<StartNeed> needs() {
        return List.of(this);
    }

    @Override
    public Optional<String> obstacle() {
        return defect;
    }

    @Override
    public String subject() {
        return subject;
    }

    /** Probes until too many attempts in a row have failed, and returns the reason. */
    private String awaitHang(Probe probe, long startNanos) throws InterruptedException {
        boolean hasSucceeded = false;
        int failures = 0;
        while (true) {
            time.sleep(timing.interval());
            boolean isStarting = !hasSucceeded && time.since(startNanos).compareTo(timing.startPeriod()) < 0;
            Optional<String> failure;
            try {
                failure = probe.failure(timing.timeout()).map(text -> subject + " " + text);
                defect = Optional.empty();
            } catch (NoVerdictException e) {
                defect = Optional.of("its liveness check has no effect, because " + subject + " " + e.getMessage());
                continue;
            }
            if (failure.isEmpty()) {
                if (failures > 0) {
                    reporter.accept("The liveness check succeeds again.");
                }
                hasSucceeded = true;
                failures = 0;
            } else if (!isStarting) {
                failures++;
                if (failures == timing.failures()) {
                    return "the liveness check has failed" + (failures == 1 ? "" : " " + failures + " times in a row")
                            + ": " + failure.get();
                }
                reporter.accept(
                        "Liveness failure " + failures + " of " + timing.failures() + ": " + failure.get() + ".");
            }
        }
    }
}
