package dev.coordinator.host.liveness;

import com.google.common.collect.Comparators;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.startcheck.StartNeed;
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

    /** Commands wait for the first success, and must not wait for a long interval. */
    private static final Duration LONGEST_FIRST_INTERVAL = Duration.ofSeconds(10);

    private static final Duration LONGEST_TIME_TO_PASS = Duration.ofDays(7);

    private final String subject;
    private final Function<Epoch, Probe> probes;
    private final LivenessTiming timing;
    private final Consumer<String> reporter;
    private final Time time;

    /** Why the latest probe had no verdict; empty if it had one. */
    private volatile Optional<String> defect = Optional.empty();

    private volatile Consumer<Optional<String>> defectListener = _ -> {};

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
    public Registration watch(Epoch epoch, Runnable onPass, Consumer<String> onHang) {
        long startNanos = time.nanoTime();
        Thread thread = Thread.ofPlatform().daemon().name("coordctl-liveness").start(() -> {
            try {
                onHang.accept(awaitHang(epoch, onPass, startNanos));
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        });
        return thread::interrupt;
    }

    private String awaitHang(Epoch epoch, Runnable onPass, long startNanos) throws InterruptedException {
        try {
            return new ProbeSeries(probes.apply(epoch), onPass).awaitHang(startNanos);
        } finally {
            defect = Optional.empty(); // A standby could not notice the repair.
        }
    }

    @Override
    public Optional<Duration> timeToPass() {
        Duration failures = timing.interval().plus(timing.timeout()).multipliedBy(timing.failures() + 1L);
        return Optional.of(Comparators.min(timing.startPeriod().plus(failures), LONGEST_TIME_TO_PASS));
    }

    @Override
    public void onDefect(Consumer<Optional<String>> listener) {
        defectListener = listener;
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

    private void noteDefect(String what) {
        defect = Optional.of("its liveness check has no effect, because " + subject + " " + what);
    }

    /** The probes of one start of the program. */
    private final class ProbeSeries {

        private final Probe probe;
        private final Runnable onPass;
        private boolean hasPassed;

        /** Of the latest attempt. */
        private boolean hasVerdict;

        ProbeSeries(Probe probe, Runnable onPass) {
            this.probe = probe;
            this.onPass = onPass;
        }

        /** Probes until too many attempts in a row have failed, and returns the reason. */
        String awaitHang(long startNanos) throws InterruptedException {
            boolean hasSucceeded = false;
            int failures = 0;
            while (true) {
                awaitInterval();
                boolean isStarting = !hasSucceeded && time.since(startNanos).compareTo(timing.startPeriod()) < 0;
                Optional<String> failure = attempt();
                if (!hasVerdict) {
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
                        return "the liveness check has failed"
                                + (failures == 1 ? "" : " " + failures + " times in a row") + ": " + failure.get();
                    }
                    reporter.accept(
                            "Liveness failure " + failures + " of " + timing.failures() + ": " + failure.get() + ".");
                }
            }
        }

        /** The probes within an interval only look for the first pass. They neither count nor end the start period. */
        private void awaitInterval() throws InterruptedException {
            long beginNanos = time.nanoTime();
            Duration left = timing.interval();
            while (!hasPassed && left.compareTo(LONGEST_FIRST_INTERVAL) > 0) {
                time.sleep(LONGEST_FIRST_INTERVAL);
                var _ = attempt();
                left = Comparators.max(Duration.ZERO, timing.interval().minus(time.since(beginNanos)));
            }
            time.sleep(left);
        }

        /** Returns the failure. A probe without a verdict has neither failed nor passed. */
        private Optional<String> attempt() throws InterruptedException {
            Optional<String> failure = Optional.empty();
            hasVerdict = false;
            try {
                failure = probe.failure(timing.timeout()).map(text -> subject + " " + text);
                hasVerdict = true;
                defect = Optional.empty();
            } catch (NoVerdictException e) {
                noteDefect(String.valueOf(e.getMessage()));
            } catch (RuntimeException | OutOfMemoryError e) { // Java reports a lack of threads as this error.
                noteDefect("can't be run: " + e);
            }
            if (!hasPassed) {
                defectListener.accept(defect);
            }
            if (hasVerdict && failure.isEmpty() && !hasPassed) {
                hasPassed = true;
                onPass.run();
            }
            return failure;
        }
    }
}
