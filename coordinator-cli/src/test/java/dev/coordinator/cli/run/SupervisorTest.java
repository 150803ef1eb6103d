package dev.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.run.RunExecution.RunConfig;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Membership;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real programs under fake leases. */
@Timeout(60)
class SupervisorTest {

    private static final Epoch EPOCH = new Epoch(7);

    @TempDir
    private Path directory;

    private final List<String> term = Collections.synchronizedList(new ArrayList<>());
    private final AtomicBoolean released = new AtomicBoolean();

    @BeforeEach
    void makeFiles() throws Exception {
        Files.createFile(lock());
        Files.createFile(started());
    }

    @Test
    void underAShorterLeaseTheProgramIsRestartedWithAShorterStopTimeout() throws Exception {
        Supervisor supervisor = supervisor("exec sleep 600", Duration.ofSeconds(20), UptimeClock.system());

        CompletableFuture<Integer> run =
                supervise(supervisor, () -> hasStarted() ? renewedEvery300Millis(20_000) : Duration.ofMinutes(1));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> Files.readAllLines(started()).size() >= 2);
        supervisor.onSignal("TERM");

        assertThat(run.get(30, TimeUnit.SECONDS)).isEqualTo(143);
        assertThat(term)
                .anyMatch(line -> line.contains("7") && line.contains("LEASE_ENDING"))
                .hasSizeGreaterThan(1);
    }

    @Test
    void afterAFailureTheProgramIsKilledBeforeTheLeaseIsReleased() throws Exception {
        UptimeClock real = UptimeClock.system();
        String stubborn = "trap '' TERM; while :; do sleep 0.01; done";
        Supervisor supervisor = supervisor(stubborn, Duration.ofSeconds(1), () -> {
            if (hasStarted()) {
                throw new IllegalStateException("no clock");
            }
            return real.hundredths();
        });

        CompletableFuture<Integer> run = supervise(supervisor, () -> Duration.ofMinutes(1));

        assertThat(run).failsWithin(Duration.ofSeconds(30)).withThrowableThat().withMessageContaining("no clock");
        long program = Long.parseLong(Files.readString(started()).strip());
        assertThat(ProcessHandle.of(program).filter(ProcessHandle::isAlive)).isEmpty();
    }

    /** A failed start, for example on a full disk or without memory, is not an exit of the program. */
    @Test
    void aFailedStartIsRetriedWhileTheLeaseLasts() throws Exception {
        Files.delete(lock());
        Files.createDirectory(lock());
        Supervisor supervisor = supervisor("exec sleep 600", Duration.ofSeconds(20), UptimeClock.system());

        CompletableFuture<Integer> run = supervise(supervisor, () -> Duration.ofMinutes(1));
        await().until(() -> term.size() > 1); // Two messages: it is primary, and the program can't be started.

        Files.delete(lock());
        Files.createFile(lock());
        await().atMost(Duration.ofSeconds(30)).until(this::hasStarted);
        supervisor.onSignal("QUIT");

        assertThat(run.get(30, TimeUnit.SECONDS)).isEqualTo(131);
        assertThat(released).isFalse();
    }

    @Test
    void aProgramThatCannotBeStartedReleasesTheLease() throws Exception {
        Files.delete(lock());
        Files.createDirectory(lock());
        Supervisor supervisor = supervisor("exec sleep 600", Duration.ofMillis(100), UptimeClock.system());

        CompletableFuture<Integer> run = supervise(supervisor, () -> renewedEvery300Millis(1_200));
        await().atMost(Duration.ofSeconds(30)).untilTrue(released);
        assertThat(run).isNotDone();
        supervisor.onSignal("TERM");

        assertThat(run.get(30, TimeUnit.SECONDS)).isEqualTo(143);
        assertThat(hasStarted()).isFalse();
    }

    /** The settings of the pool are unknown, so the default of 10 s may be too long for its lease. */
    @Test
    void theFirstLeaseIsEnoughToStartAndIsNotUsedAgainWithoutARenewal() throws Exception {
        Supervisor supervisor = supervisor("exec sleep 600", ofUnknownPool(), UptimeClock.system());
        AtomicInteger readings = new AtomicInteger();

        CompletableFuture<Integer> run = supervise(supervisor, () -> {
            if (!hasStarted()) {
                return Duration.ofSeconds(12);
            }
            readings.addAndGet(hasEnded() ? 1 : 0);
            return Duration.ofMillis(3_900); // The next renewal fails.
        });
        await().atMost(Duration.ofSeconds(30)).until(() -> readings.get() > 10);
        supervisor.onSignal("TERM");

        assertThat(run.get(30, TimeUnit.SECONDS)).isEqualTo(143);
        assertThat(Files.readAllLines(started())).hasSize(1);
        assertThat(term).anyMatch(line -> line.contains("LEASE_ENDING"));
    }

    @Test
    void aProgramStartedWithTheFirstLeaseIsKilledBeforeItEnds() throws Exception {
        String stubborn = "trap '' TERM; while :; do sleep 0.01; done";
        Supervisor supervisor = supervisor(stubborn, ofUnknownPool(), UptimeClock.system());

        CompletableFuture<Integer> run = supervise(
                supervisor, () -> hasStarted() ? StopTimeBudget.RESERVE : Duration.ofSeconds(12)); // Still held.
        await().atMost(Duration.ofSeconds(30)).until(this::hasEnded);

        long program = Long.parseLong(Files.readString(started()).strip());
        assertThat(ProcessHandle.of(program).filter(ProcessHandle::isAlive)).isEmpty();
        supervisor.onSignal("TERM");
        assertThat(run.get(30, TimeUnit.SECONDS)).isEqualTo(143);
    }

    @Test
    void aRejectionByTheClusterEndsTheRun() {
        Supervisor supervisor = supervisor("true", Duration.ofSeconds(1), UptimeClock.system());

        CompletableFuture<Integer> run = supervise(supervisor, () -> Duration.ZERO);
        supervisor.onRejected("address: too long");

        assertThat(run)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(UsageException.class)
                .withMessageContaining("address: too long");
    }

    private static StopTimeBudget ofUnknownPool() {
        return StopTimeBudget.of(Optional.empty(), Optional.empty());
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
                    assertThat(method.getName()).isEqualTo("lease");
                    return Optional.of(new Lease(EPOCH, left.get()));
                });
        supervisor.onPrimary(EPOCH);
        return CompletableFuture.supplyAsync(() -> supervisor.supervise(membership, () -> {}, () -> {}));
    }

    private Supervisor supervisor(String script, Duration toStop, UptimeClock uptimeClock) {
        return supervisor(script, new StopTimeBudget(toStop), uptimeClock);
    }

    /** Supervisor of a program that first records its process id. */
    private Supervisor supervisor(String script, StopTimeBudget budget, UptimeClock uptimeClock) {
        ProcessSpec program = ProcessSpec.shellCommand("echo $$ >>" + started() + "; " + script, Map.of());
        RestartPolicy never = new RestartPolicy(
                RestartPolicy.Mode.NEVER, Duration.ZERO, Duration.ZERO, 0, RandomGenerator.getDefault());
        RunConfig runConfig = new RunConfig(
                program,
                Optional.empty(),
                Optional.empty(),
                Duration.ZERO,
                never,
                Optional.empty(),
                budget,
                lock(),
                false);
        return new Supervisor(runConfig, uptimeClock, term::add);
    }

    private Path lock() {
        return directory.resolve("lock");
    }

    private Path started() {
        return directory.resolve("started");
    }
}
