package dev.coordinator.host.startcheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The periodic check is cheap, and a dead file server stops no other check. */
final class StartCheckerTest {

    private final ManualTime time = new ManualTime();
    private final StartChecker checker = new StartChecker(time);
    private final CompletableFuture<Void> fileServer = new CompletableFuture<>();

    @AfterEach
    void stop() {
        fileServer.complete(null);
        checker.close();
    }

    @Test
    void aCostlyNeedOfManyJobsIsCheckedOnceInItsInterval() {
        Need costly = new Need(true, false);
        Need cheap = new Need(false, false);
        watch(costly, cheap);
        time.awaitTimer(pauseFor(2));
        List<Job> jobs =
                Stream.generate(() -> watch(costly, cheap)).limit(1_000).toList();

        nextRound(pauseFor(2), 2);

        assertThat(jobs).allMatch(job -> job.rounds.get() == 1);
        assertThat(cheap.checks).hasValue(2);
        assertThat(costly.checks).hasValue(1);

        // Round by round, because the checker would wake in the middle of a longer step.
        for (long left = StartChecker.COSTLY_INTERVAL.dividedBy(pauseFor(2)); left > 0; left--) {
            assertThat(costly.checks).hasValue(1);
            nextRound(pauseFor(2), 2);
        }
        assertThat(costly.checks).hasValue(2);

        checker.distrustResults();
        nextRound(pauseFor(2), 2);
        assertThat(costly.checks).hasValue(3);
    }

    @Test
    void aNeedThatStillLooksMetIsRarelyChecked() {
        Need process = new Need(true, false);
        process.looksMet = true;
        watch(process);
        time.awaitTimer(pauseFor(1));

        for (long left = StartChecker.LONGEST_TRUST.dividedBy(StartChecker.COSTLY_INTERVAL); left > 0; left--) {
            assertThat(process.checks).hasValue(1);
            restUntilTheNextCostlyRound();
        }
        assertThat(process.checks).hasValue(2);

        process.looksMet = false;
        restUntilTheNextCostlyRound();
        assertThat(process.checks).hasValue(3);
    }

    private void restUntilTheNextCostlyRound() {
        Duration rest = StartChecker.COSTLY_INTERVAL.minus(pauseFor(1));
        time.advance(pauseFor(1));
        time.awaitTimer(rest);
        nextRound(rest, 1);
    }

    @Test
    void aCheckThatHangsIsADoubtAndIsNotRepeated() {
        Need dead = new Need(false, true);
        Job onServer = watch(dead);
        await("the check").until(() -> dead.checks.get() == 1);
        time.awaitTimer(NeedInspector.TIMEOUT);
        time.advance(NeedInspector.TIMEOUT);
        time.awaitTimer(pauseFor(1));
        Job local = watch(new Need(false, false));

        nextRound(pauseFor(1), 2);

        assertThat(onServer.obstacle.orElseThrow()).startsWith("the check of a file hangs");
        assertThat(dead.checks).hasValue(1);
        assertThat(local.rounds).hasValue(1);
        assertThat(local.obstacle).isEmpty();

        fileServer.complete(null);

        await("the end of the doubt").until(() -> {
            nextRound(pauseFor(2), 2);
            return onServer.obstacle.isEmpty();
        });
    }

    @Test
    void checksThatHangOccupyFewThreads() throws Exception {
        try (NeedInspector inspector = new NeedInspector(time)) {
            for (int i = 0; i < NeedInspector.MAX_HANGING; i++) {
                FutureTask<Optional<String>> answer =
                        new FutureTask<>(() -> inspector.obstacleOf(new Need(false, true), false));
                new Thread(answer).start();
                time.awaitTimer(NeedInspector.TIMEOUT);
                time.advance(NeedInspector.TIMEOUT);
                assertThat(answer.get()).isPresent();
            }
            Need another = new Need(false, true);

            assertThat(inspector.obstacleOf(another, false)).isPresent();
            assertThat(another.checks).hasValue(0);
        }
    }

    private void nextRound(Duration after, int needs) {
        time.advance(after);
        time.awaitTimer(pauseFor(needs));
    }

    private static Duration pauseFor(int needs) {
        return StartChecker.PAUSE.plus(StartChecker.PAUSE_PER_NEED.multipliedBy(needs));
    }

    private Job watch(StartNeed... needs) {
        Job job = new Job(List.of(needs));
        var _ = checker.watch(job);
        return job;
    }

    private final class Need implements StartNeed {

        private final AtomicInteger checks = new AtomicInteger();
        private final boolean isCostly;
        private final boolean isOnServer;
        private volatile boolean looksMet;

        Need(boolean isCostly, boolean isOnServer) {
            this.isCostly = isCostly;
            this.isOnServer = isOnServer;
        }

        @Override
        public Optional<String> obstacle() {
            checks.incrementAndGet();
            if (isOnServer) {
                fileServer.join();
            }
            return Optional.empty();
        }

        @Override
        public String subject() {
            return "a file";
        }

        @Override
        public boolean looksMet() {
            return looksMet;
        }

        @Override
        public boolean isCostly() {
            return isCostly;
        }
    }

    private static final class Job implements StartChecker.CheckedProgram {

        private final List<StartNeed> needs;
        private final AtomicInteger rounds = new AtomicInteger();
        private volatile Optional<String> obstacle = Optional.empty();

        Job(List<StartNeed> needs) {
            this.needs = needs;
        }

        @Override
        public List<StartNeed> needs() {
            return needs;
        }

        @Override
        public boolean awaitsRounds() {
            return false;
        }

        @Override
        public void checked(Optional<String> found, long begunNanos) {
            obstacle = found;
            rounds.incrementAndGet();
        }
    }
}
