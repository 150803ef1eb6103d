package dev.coordinator.host.group;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.THROWABLE;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.group.GroupFacts.MemberFacts;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.group.GroupRunner.GroupChecks;
import dev.coordinator.host.guard.FakeMembership;
import dev.coordinator.host.guard.TestGuards;
import dev.coordinator.host.liveness.HangDetector;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.ServiceState;
import dev.coordinator.host.service.StartLimits;
import dev.coordinator.host.startcheck.ProcessNeed;
import dev.coordinator.host.startcheck.StartChecker;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The threads around the state machine, on a host whose commands hang or throw. */
final class GroupRunnerTest {

    private static final Duration LIMIT = Duration.ofMinutes(10);

    @TempDir
    private Path root;

    @AutoClose
    private final StartChecker checker = new StartChecker(new ManualTime());

    private final ManualTime time = new ManualTime();
    private final CompletableFuture<Throwable> crash = new CompletableFuture<>();
    private final CompletableFuture<Void> mount = new CompletableFuture<>();
    private final AtomicInteger preparations = new AtomicInteger();
    private final AtomicInteger inspections = new AtomicInteger();
    private final AtomicBoolean isInspectionRequested = new AtomicBoolean();
    private final AtomicBoolean hasNewContainer = new AtomicBoolean();

    private volatile boolean isGateOpen;
    private volatile boolean canWatch;
    private volatile Runnable onChange = () -> {};
    private volatile Runnable memberStart = () -> {};
    private Registration reports = () -> {};

    @AfterEach
    void close() {
        reports.close();
        mount.complete(null);
    }

    @Test
    void eachTermOnAHungMountFailsAlthoughTheFirstStartNeverReturns() throws IOException {
        GroupRunner runner = join(HangDetector.allOf(List.of()));

        // More terms than the runner has threads.
        for (int epoch = 1; epoch <= 10; epoch++) {
            CompletableFuture<String> failure = new CompletableFuture<>();
            Registration guard = beginTerm(runner, epoch, failure);
            await().until(() -> preparations.get() > 0);
            time.advance(LIMIT.plus(GroupStart.GRACE));
            runner.wake();

            assertThat(failure).succeedsWithin(PATIENCE).asString().contains("its check has not ended within 10m");
            guard.close();
            isGateOpen = false;
            runner.endTerm(Optional.of(failure.join()));
        }
        assertThat(preparations).hasValue(1);
        assertThat(crash).isNotDone();
    }

    @Test
    void anExceptionInTheLoopEndsCoordctl() throws IOException {
        Error noThread = new OutOfMemoryError("unable to create native thread");
        GroupRunner runner = join((epoch, onPass, onHang) -> {
            throw noThread;
        });

        var _ = beginTerm(runner, 1, new CompletableFuture<>());

        assertThat(crash).succeedsWithin(PATIENCE).isSameAs(noThread);
    }

    @Test
    void aCommandThatEndsWithoutAResultEndsCoordctl() throws IOException {
        Error missingClass = new NoClassDefFoundError();
        memberStart = () -> {
            throw missingClass;
        };
        mount.complete(null);

        var _ = beginTerm(join(HangDetector.allOf(List.of())), 1, new CompletableFuture<>());

        assertThat(crash).succeedsWithin(PATIENCE, THROWABLE).hasCause(missingClass);
    }

    @Test
    void anInstallationGetsAnInspectionBeforeTheNextOneIsDue() throws IOException {
        GroupRunner runner = join(HangDetector.allOf(List.of()));
        await().until(() -> inspections.get() == 1);

        // The inspection that still runs may have missed the repair.
        isInspectionRequested.set(true);
        runner.wake();
        await().until(() -> !isInspectionRequested.get());
        mount.complete(null);

        await().until(() -> inspections.get() == 2);
    }

    @Test
    void aStandbyRestsUntilTheKernelReportsAChange() throws IOException {
        joinAndRest();

        isInspectionRequested.set(true);
        onChange.run();

        await().until(() -> inspections.get() == 2);
    }

    @Test
    void aRestingStandbyInspectsANewContainerAtOnce() throws IOException {
        joinAndRest();
        time.advance(Duration.ofSeconds(5));

        hasNewContainer.set(true);
        onChange.run();

        await().until(() -> inspections.get() == 2);
    }

    private void joinAndRest() throws IOException {
        canWatch = true;
        mount.complete(null);
        var _ = join(HangDetector.allOf(List.of()));
        await().until(() -> {
            time.advance(Duration.ofMillis(100));
            return time.timers().stream().anyMatch(timer -> timer.compareTo(Duration.ofSeconds(10)) > 0);
        });
    }

    private GroupRunner join(HangDetector liveness) throws IOException {
        StartReadiness readiness =
                new StartReadiness(checker, new ProcessNeed(TestGuards::standIn), List.of(), false, text -> {}, time);
        GroupRunner runner = new GroupRunner(
                new FakeHost(root).service("--unit=web"),
                new HostWithMount(),
                new GroupChecks(Optional.empty(), liveness, readiness),
                text -> {},
                () -> {},
                crash::complete,
                time);
        reports = runner.reportTo(new FakeMembership().membership());
        return runner;
    }

    private Registration beginTerm(GroupRunner runner, long epoch, CompletableFuture<String> failure) {
        assertThat(runner.beginTerm()).isTrue();
        Registration guard = runner.run(new Epoch(epoch), failure::complete);
        isGateOpen = true;
        runner.wake();
        return guard;
    }

    /** Its inspections wait for the mount, and ignore interrupts. */
    private final class HostWithMount implements GroupHost {

        @Override
        public GroupFacts facts(PoolFacts pool, Instant wallClock) {
            List<MemberFacts> members = List.of(new MemberFacts(false, false, Optional.empty()));
            StartLimits limits = new StartLimits(LIMIT, List.of(LIMIT), LIMIT);
            return new GroupFacts(pool, isGateOpen, members, limits, List.of(), wallClock);
        }

        @Override
        public Optional<StartObstacle> inspect(boolean isRoutine) {
            inspections.incrementAndGet();
            mount.join();
            return Optional.empty();
        }

        @Override
        public boolean watch(Runnable listener) {
            onChange = listener;
            return canWatch;
        }

        @Override
        public boolean takeInspectionRequest() {
            return isInspectionRequested.getAndSet(false);
        }

        @Override
        public boolean takeNewContainer() {
            return hasNewContainer.getAndSet(false);
        }

        @Override
        public Optional<List<String>> undeclaredRisks() {
            return Optional.empty();
        }

        @Override
        public Optional<String> runningJob() {
            return Optional.empty();
        }

        @Override
        public Optional<String> prepareStart() {
            preparations.incrementAndGet();
            mount.join();
            return Optional.empty();
        }

        @Override
        public Optional<String> startMember(int member) {
            memberStart.run();
            return Optional.empty();
        }

        @Override
        public Optional<ServiceState> stateOf(int member) {
            return Optional.empty();
        }

        @Override
        public Optional<String> stopStrayWork(boolean isPlanned) {
            return Optional.empty();
        }
    }
}
