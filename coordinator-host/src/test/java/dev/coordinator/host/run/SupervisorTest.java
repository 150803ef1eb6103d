package dev.coordinator.host.run;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.Successor;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.SignalScope;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.guard.TestGuards;
import dev.coordinator.host.run.RunExecution.RunConfig;
import dev.coordinator.host.startcheck.ProcessNeed;
import dev.coordinator.host.startcheck.StartChecker;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The supervisor under fake leases. */
@Timeout(180)
class SupervisorTest {

    private static final Epoch EPOCH = new Epoch(7);
    private static final String REAL_PROGRAM = "starts a program, whose guard follows the machine's uptime";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    @TempDir
    private Path directory;

    private final List<String> term = Collections.synchronizedList(new ArrayList<>());
    private final ManualTime time = new ManualTime();
    private final AtomicBoolean released = new AtomicBoolean();
    private volatile MemberRole role = MemberRole.PRIMARY;

    /** With a clock of its own, so that its timers don't mix with those of the supervisor. */
    @AutoClose
    private final StartChecker checker = new StartChecker(new ManualTime());

    @BeforeEach
    void makeFiles() throws Exception {
        Files.createFile(lock());
        Files.createFile(started());
    }

    @Test
    @FullTier(REAL_PROGRAM)
    void underAShorterLeaseTheProgramIsRestartedWithAShorterStopTimeout() throws Exception {
        Supervisor supervisor = supervisor("exec sleep 600", Duration.ofSeconds(20), Time.system());

        CompletableFuture<Integer> run =
                supervise(supervisor, () -> hasStarted() ? renewedEvery300Millis(20_000) : Duration.ofMinutes(1));
        await().until(() -> Files.readAllLines(started()).size() >= 2);
        supervisor.onSignal("TERM");

        assertThat(run.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(143);
        assertThat(term)
                .anyMatch(line -> line.contains("7") && line.contains("LEASE_ENDING"))
                .hasSizeGreaterThan(1);
    }

    @Test
    @FullTier(REAL_PROGRAM)
    void afterAFailureTheProgramIsKilledBeforeTheLeaseIsReleased() throws Exception {

        String stubborn = "trap '' TERM; while :; do sleep 0.01; done";
        Supervisor supervisor = supervisor(stubborn, Duration.ofSeconds(1), new ForwardingTime(Time.system()) {
            @Override
            public long uptimeNanos() {
                if (hasStarted()) {
                    throw new IllegalStateException("no clock");
                }
                return super.uptimeNanos();
            }
        });

        CompletableFuture<Integer> run = supervise(supervisor, () -> Duration.ofMinutes(1));

        assertThat(run).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("no clock");
        long program = Long.parseLong(Files.readString(started()).strip());
        assertThat(ProcessHandle.of(program).filter(ProcessHandle::isAlive)).isEmpty();
    }

    /** A failed start, for example on a full disk or without memory, is not an exit of the program. */
    @Test
    @FullTier(REAL_PROGRAM)
    void aFailedStartIsRetriedWhileTheLeaseLasts() throws Exception {
        Files.delete(lock());
        Files.createDirectory(lock());
        Supervisor supervisor = supervisor("exec sleep 600", Duration.ofSeconds(20), Time.system());

        CompletableFuture<Integer> run = supervise(supervisor, () -> Duration.ofMinutes(1));
        await().until(() -> term.size() > 1); // Two messages: it is primary, and the program can't be started.

        Files.delete(lock());
        Files.createFile(lock());
        await().until(this::hasStarted);
        supervisor.onSignal("QUIT");

        assertThat(run.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(131);
        assertThat(released).isFalse();
    }

    @Test
    @FullTier(REAL_PROGRAM)
    void aProgramThatCannotBeStartedReleasesTheLease() throws Exception {
        Files.delete(lock());
        Files.createDirectory(lock());
        Supervisor supervisor = supervisor("exec sleep 600", Duration.ofMillis(100), Time.system());

        CompletableFuture<Integer> run = supervise(supervisor, () -> renewedEvery300Millis(1_200));
        await().untilTrue(released);
        assertThat(run).isNotDone();
        supervisor.onSignal("TERM");

        assertThat(run.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(143);
        assertThat(hasStarted()).isFalse();
    }

    /** The settings of the pool are unknown, so the default of 10 s may be too long for its lease. */
    @Test
    @FullTier(REAL_PROGRAM)
    void theFirstLeaseIsEnoughToStartAndIsNotUsedAgainWithoutARenewal() throws Exception {
        Supervisor supervisor = supervisor("exec sleep 600", ofUnknownPool(), Time.system());
        AtomicInteger readings = new AtomicInteger();

        CompletableFuture<Integer> run = supervise(supervisor, () -> {
            if (!hasStarted()) {
                return Duration.ofSeconds(12);
            }
            readings.addAndGet(hasEnded() ? 1 : 0);
            return Duration.ofMillis(3_900); // The next renewal fails.
        });
        await().until(() -> readings.get() > 10);
        supervisor.onSignal("TERM");

        assertThat(run.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(143);
        assertThat(Files.readAllLines(started())).hasSize(1);
        assertThat(term).anyMatch(line -> line.contains("LEASE_ENDING"));
    }

    @Test
    @FullTier(REAL_PROGRAM)
    void aProgramStartedWithTheFirstLeaseIsKilledBeforeItEnds() throws Exception {
        String stubborn = "trap '' TERM; while :; do sleep 0.01; done";
        Supervisor supervisor = supervisor(stubborn, ofUnknownPool(), Time.system());

        CompletableFuture<Integer> run = supervise(
                supervisor, () -> hasStarted() ? StopTimeBudget.RESERVE : Duration.ofSeconds(12)); // Still held.
        await().until(this::hasEnded);

        long program = Long.parseLong(Files.readString(started()).strip());
        assertThat(ProcessHandle.of(program).filter(ProcessHandle::isAlive)).isEmpty();
        supervisor.onSignal("TERM");
        assertThat(run.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(143);
    }

    @Test
    @FullTier(REAL_PROGRAM)
    void aReplacedInstanceNamesTheCauseAndItsSuccessor() {
        Supervisor supervisor = supervisor("exec sleep 600", Duration.ofSeconds(1), Time.system());
        CompletableFuture<Integer> run =
                supervise(supervisor, () -> role == MemberRole.SUPERSEDED ? Duration.ZERO : Duration.ofMinutes(1));
        await().until(this::hasStarted);

        role = MemberRole.SUPERSEDED;
        await().until(this::hasEnded);
        supervisor.onSuperseded(new Successor(42, "10.0.0.2"));

        assertThat(run).succeedsWithin(PATIENCE).isEqualTo(13);
        assertThat(String.join("\n", term))
                .contains("epoch 7: SUPERSEDED", "Process 42 at 10.0.0.2 has replaced this one")
                .doesNotContain("within 0ms");
    }

    @ParameterizedTest
    @FullTier(REAL_PROGRAM)
    @CsvSource(delimiter = '|', textBlock = """
            setsid -f sleep 600          | 1
            nohup sleep 600 >/dev/null & | 1
            setsid -f sleep 600; exit 7  | 7
            sleep 0.05 &                 | 0
            """)
    void aProgramWhoseDaemonHadToBeStoppedHasFailed(String script, int status) {
        Supervisor supervisor = supervisor(script, Duration.ofSeconds(1), Time.system());

        assertThat(supervise(supervisor, () -> Duration.ofMinutes(1)))
                .succeedsWithin(PATIENCE)
                .isEqualTo(status);
        assertThat(String.join("\n", term).contains("The program has failed, because it has left"))
                .isEqualTo(status == 1);
    }

    @Test
    void aRejectionByTheClusterEndsTheSupervisor() {
        Supervisor supervisor = supervisor("true", Duration.ofSeconds(1), time);

        CompletableFuture<Integer> run = supervise(supervisor, () -> Duration.ZERO);
        supervisor.onRejected("address: too long");

        assertThat(run)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withCauseInstanceOf(UsageException.class)
                .withMessageContaining("address: too long");
    }

    @Test
    void theWaitForAnEndingSignalLastsUntilItsTimeout() {
        Supervisor supervisor = supervisor("true", Duration.ofSeconds(1), time);
        CompletableFuture<Boolean> signalled =
                CompletableFuture.supplyAsync(() -> supervisor.awaitEndingSignal(POLL_INTERVAL.multipliedBy(2)));

        time.advanceToNextTimer();
        time.awaitTimer(POLL_INTERVAL);
        assertThat(signalled).isNotDone();
        time.advance(POLL_INTERVAL);

        assertThat(signalled).succeedsWithin(PATIENCE).isEqualTo(false);
    }

    @Test
    void aStandbyRestsButASignalWakesIt() {
        Supervisor supervisor = supervisor("true", Duration.ofSeconds(1), time);
        CompletableFuture<Integer> run = supervise(supervisor, () -> Duration.ZERO);
        supervisor.onStandby(StandbyReason.EPOCH_ENDED);

        time.awaitTimer(Duration.ofSeconds(1));
        supervisor.onSignal("TERM");

        assertThat(run).succeedsWithin(PATIENCE).isEqualTo(143);
    }

    @Test
    void aLeaseThatIsAboutToEndStartsNoProgram() {
        Supervisor supervisor = supervisor("true", Duration.ofSeconds(1), time);
        CompletableFuture<Integer> run = supervise(supervisor, () -> StopTimeBudget.RESERVE);

        time.advanceToNextTimer();
        time.awaitTimer(POLL_INTERVAL);
        supervisor.onSignal("INT");

        assertThat(run).succeedsWithin(PATIENCE).isEqualTo(130);
        assertThat(term).isEmpty();
    }

    private static StopBudgets ofUnknownPool() {
        return StopBudgets.of(Optional.empty(), Optional.empty());
    }

    private static Duration renewedEvery300Millis(long length) {
        return Duration.ofMillis(length - TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) % 300);
    }

    private boolean hasStarted() {
        return started().toFile().length() > 0;
    }

    private boolean hasEnded() {
        return List.copyOf(term).stream().anyMatch(line -> line.contains("has ended"));
    }

    private CompletableFuture<Integer> supervise(Supervisor supervisor, Supplier<Duration> left) {
        Membership membership = (Membership) Proxy.newProxyInstance(
                Membership.class.getClassLoader(), new Class<?>[] {Membership.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("release")) {
                        released.set(true);
                        return null;
                    }
                    if (method.getName().equals("member")) {
                        return Member.of("orders", "a");
                    }
                    if (method.getName().equals("status")) {
                        return new MemberStatus(role, "", Optional.empty(), List.of(), false, Optional.empty());
                    }
                    if (method.getName().equals("update")) {
                        return null;
                    }
                    assertThat(method.getName()).isEqualTo("lease");
                    return Optional.of(new Lease(EPOCH, left.get()));
                });
        supervisor.onPrimary(EPOCH);
        return CompletableFuture.supplyAsync(() -> supervisor.supervise(membership, () -> {}, () -> () -> {}));
    }

    private Supervisor supervisor(String script, Duration toStop, Time source) {
        return supervisor(
                script,
                StopBudgets.of(Optional.of(toStop), Optional.of(LeaseSettings.ofNewPool(Optional.empty()))),
                source);
    }

    /** Supervisor of a program that first records its process id. */
    private Supervisor supervisor(String script, StopBudgets budget, Time source) {
        ProcessSpec program = ProcessSpec.shellCommand("echo $$ >>'" + started() + "'; " + script, Map.of())
                .withDaemons(Daemons.STOP);
        RestartPolicy never = new RestartPolicy(
                RestartPolicy.Mode.NEVER, Duration.ZERO, Duration.ZERO, 0, RandomGenerator.getDefault());
        RunConfig runConfig = new RunConfig(
                Optional.of(program),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Duration.ZERO,
                never,
                ProgramWork.unwatched(source),
                Optional.empty(),
                new StartReadiness(checker, new ProcessNeed(TestGuards::standIn), List.of(), false, term::add, source),
                budget,
                () -> TestGuards.bestIn(directory),
                lock(),
                new RunSurroundings(false, SignalScope.AUTO, Optional.empty(), Duration.ZERO));
        return new Supervisor(runConfig, term::add, term::add, source);
    }

    private Path lock() {
        return directory.resolve("lock");
    }

    private Path started() {
        return directory.resolve("started");
    }
}
