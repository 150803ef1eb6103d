package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.support.GenericApplicationContext;

/** Beans of the primary start slowly, fail, or close the application. The test plays the client, on other threads. */
@Timeout(180)
final class ApplicationMembershipTest {

    private static final Epoch EPOCH = new Epoch(7);

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final List<String> busyExecutors = new CopyOnWriteArrayList<>();
    private final ManualTime time = new ManualTime();
    private final CountDownLatch mayReturn = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final GenericApplicationContext context = new GenericApplicationContext();
    private final ApplicationMembership application = new ApplicationMembership(
            "billing",
            Optional.of((member, listener) -> ProxyFactory.getProxy(Membership.class, (MethodInterceptor)
                    call -> answer(call.getMethod().getName()))),
            new ApplicationTerm.TermParts(
                    () -> context.getBeanProvider(PrimaryLifecycle.class)
                            .orderedStream()
                            .toList(),
                    context::publishEvent),
            new PoolRecords(List::of, time),
            new InterruptedWork(() -> 0, mark -> List.copyOf(busyExecutors)),
            Duration.ofSeconds(10),
            time);

    private volatile MemberRole role = MemberRole.PRIMARY;

    private Object answer(String method) {
        return switch (method) {
            case "member" -> Member.of("billing", "billing-1");
            case "status" -> new MemberStatus(role, "", Optional.empty(), List.of(), false, Optional.empty());
            case "fencingToken" -> role == MemberRole.STANDBY ? OptionalLong.empty() : OptionalLong.of(EPOCH.number());
            case "stopReason" -> Optional.of(StandbyReason.STEP_DOWN).filter(any -> role != MemberRole.PRIMARY);
            case "checkpoints" -> Checkpoints.NONE;
            case "onPrimaryChange" -> (Registration) () -> {};
            case "close" -> {
                role = MemberRole.DRAINING;
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.CLOSED), threads)
                        .join();
                yield done.add("released");
            }
            default -> done.add(method);
        };
    }

    @BeforeEach
    void join() {
        context.addApplicationListener(event -> {
            if (event instanceof org.springframework.context.PayloadApplicationEvent<?> payload) {
                done.add(payload.getPayload().getClass().getSimpleName());
            }
        });
        context.refresh();
        ApplicationStart start = new ApplicationStart(Thread.currentThread(), time);
        start.awaitBeans(List.of(application));
        application.join(Member.of("billing", "billing-1"), start);
    }

    @AfterEach
    void end() {
        mayReturn.countDown();
        threads.shutdownNow();
        context.close();
    }

    @Test
    void beansStopAlthoughAnotherOneStillStarts() {
        bean("first", () -> {});
        bean("slow", this::ignoreInterrupts);
        bean("third", () -> {});
        CompletableFuture<Void> start = CompletableFuture.runAsync(() -> application.onPrimary(EPOCH), threads);
        await().until(() -> done.contains("start slow"));
        assertThat(start).as("the client learns when everything has started").isNotDone();

        role = MemberRole.STANDBY;
        advanceUntil(time, start::isDone);
        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.LEASE_ENDED), threads);
        await().until(() -> done.contains("stop first"));
        await().until(() -> done.contains("interrupted"));
        assertThat(stop).isNotDone();
        mayReturn.countDown();

        await().until(stop::isDone);
        assertThat(done)
                .containsOnlyOnce("stop first", "stop slow")
                .doesNotContain("start third", "LeaseGrantedEvent", "LeaseLostEvent", "release", "releaseAfterFailure");
    }

    /** A connection that the bean closes may not respond either. */
    @Test
    void beanThatHangsDelaysNoOtherOneAfterTheEndOfTheLease() {
        bean("first", () -> {});
        bean("hanging", () -> {}, this::ignoreInterrupts);
        application.onPrimary(EPOCH);

        role = MemberRole.STANDBY;
        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.LEASE_ENDED), threads);
        await().until(() -> done.containsAll(List.of("stop hanging", "stop first", "LeaseLostEvent")));
        assertThat(stop).isNotDone();
        mayReturn.countDown();

        await().until(stop::isDone);
    }

    @Test
    void beansStopInOrderWhileTheLeaseIsHeld() {
        bean("first", () -> {});
        bean("slow", () -> {}, this::ignoreInterrupts);
        application.onPrimary(EPOCH);
        done.clear();

        role = MemberRole.DRAINING;
        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.STEP_DOWN), threads);
        await().until(() -> done.contains("stop slow"));
        mayReturn.countDown();

        await().until(stop::isDone);
        assertThat(done).containsExactly("stop slow", "stop first", "LeaseLostEvent");
    }

    /** A paused terminal blocks each thread that writes to it. */
    @Test
    void blockedLogDelaysNoStop() {
        Appender<ILoggingEvent> paused = new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                ignoreInterrupts();
            }
        };
        paused.start();
        Logger log = (Logger) LoggerFactory.getLogger("dev.coordinator.spring");
        bean("bean", () -> {});
        application.onPrimary(EPOCH);
        CountDownLatch working = new CountDownLatch(1);
        CompletableFuture<Void> work = CompletableFuture.runAsync(
                intercepted(() -> {
                    working.countDown();
                    ignoreInterrupts();
                }),
                threads);
        await().until(() -> working.getCount() == 0);
        log.addAppender(paused);
        try {
            role = MemberRole.STANDBY;
            CompletableFuture<Void> stop =
                    CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.LEASE_ENDED), threads);
            await().until(() -> done.containsAll(List.of("interrupted", "stop bean", "LeaseLostEvent")));
            mayReturn.countDown();
            await().until(() -> stop.isDone() && work.isDone());
        } finally {
            log.detachAppender(paused);
        }
    }

    /** The lease is still held, but no longer renewed. */
    @Test
    void startIsInterruptedForAHandover() {
        bean("slow", this::ignoreInterrupts);
        CompletableFuture<Void> start = CompletableFuture.runAsync(() -> application.onPrimary(EPOCH), threads);
        await().until(() -> done.contains("start slow"));

        role = MemberRole.DRAINING;
        advanceUntil(time, start::isDone);
        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.STEP_DOWN), threads);
        await().until(() -> done.contains("interrupted"));
        mayReturn.countDown();

        await().until(stop::isDone);
        assertThat(done).endsWith("stop slow").doesNotContain("LeaseGrantedEvent");
    }

    @Test
    void instanceThatCannotStartReleasesTheLease() {
        bean("broken", () -> {
            throw new IllegalStateException("no database");
        });
        application.onPrimary(EPOCH);
        assertThat(done).containsExactly("start broken", "releaseAfterFailure");

        application.onStandby(StandbyReason.RELEASED);
        assertThat(done).endsWith("stop broken");
    }

    /** Otherwise the lease would be held until it expires. */
    @Test
    void methodThatClosesTheApplicationIsNotAwaited() throws Throwable {
        application.onPrimary(EPOCH);
        intercepted(() -> {
                    closeApplication();
                    done.add("interrupted: " + Thread.currentThread().isInterrupted());
                })
                .run();

        assertThat(done).endsWith("LeaseLostEvent", "released", "interrupted: false");
    }

    @Test
    void beanThatClosesTheApplicationIsNotAwaited() {
        bean("fatal", this::closeApplication);
        application.onPrimary(EPOCH);
        await().until(() -> done.contains("stop fatal"));
        assertThat(done).containsExactly("start fatal", "released", "stop fatal");
    }

    @Test
    void handoverInterruptsNoRunUntilTheLeaseEnds() {
        CompletableFuture<Void> stop = stopDuringARun();
        time.advance(Duration.ofHours(1));
        time.awaitTimer(PrimaryRuns.LEASE_CHECK_INTERVAL);
        assertThat(done).doesNotContain("interrupted");
        assertThat(application.unfinishedWork()).containsExactly("the method job");

        role = MemberRole.STANDBY;
        advanceUntil(time, () -> done.contains("interrupted"));
        assertThat(stop).isNotDone();
        mayReturn.countDown();
        await().until(stop::isDone);
    }

    @Test
    void beansAndAListenerOfTheGrantOutlastARun() {
        bean("bean", () -> {});
        context.addApplicationListener(ApplicationListener.forPayload(payload -> {
            while (payload instanceof LeaseGrantedEvent && !Thread.interrupted()) {
                LockSupport.park();
            }
            done.add("listener returned");
        }));
        CompletableFuture<Void> start = CompletableFuture.runAsync(() -> application.onPrimary(EPOCH), threads);
        await().until(() -> done.contains("LeaseGrantedEvent"));
        beginRun();
        role = MemberRole.DRAINING;
        advanceUntil(time, start::isDone);

        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.STEP_DOWN), threads);
        passTime(Duration.ofSeconds(5));

        assertThat(done).doesNotContain("stop bean", "listener returned");
        mayReturn.countDown();
        await().until(stop::isDone);
        assertThat(done).contains("stop bean", "listener returned");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaseIsHeldForTheTasksOfAGuardedCallInAnInterruptedStart(boolean isCancelled) {
        CompletableFuture<Void> stop = stopDuringAStart(intercepted(this::awaitInterrupt));
        advanceUntil(time, () -> application.unfinishedWork().equals(List.of("the executor parts")));
        passTime(Duration.ofSeconds(5));
        assertThat(stop).isNotDone();

        if (isCancelled) {
            role = MemberRole.PRIMARY;
        } else {
            busyExecutors.clear();
        }

        advanceUntil(time, stop::isDone);
        assertThat(application.runs().hasInterrupted()).isEqualTo(isCancelled);
    }

    @Test
    void busyExecutorDelaysNoHandoverWithoutAnInterruptedCall() {
        CompletableFuture<Void> stop = stopDuringAStart(this::awaitInterrupt);

        advanceUntil(time, stop::isDone);
    }

    private CompletableFuture<Void> stopDuringAStart(Runnable work) {
        busyExecutors.add("parts");
        bean("slow", work);
        CompletableFuture<Void> start = CompletableFuture.runAsync(() -> application.onPrimary(EPOCH), threads);
        await().until(() -> done.contains("waiting"));
        role = MemberRole.DRAINING;
        advanceUntil(time, start::isDone);
        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.STEP_DOWN), threads);
        await().until(() -> done.contains("stop slow"));
        return stop;
    }

    private void awaitInterrupt() {
        done.add("waiting");
        while (!Thread.interrupted()) {
            LockSupport.park();
        }
    }

    private void passTime(Duration duration) {
        long begin = time.nanoTime();
        advanceUntil(time, () -> time.since(begin).compareTo(duration) >= 0);
    }

    @Test
    void releaseInterruptsARunAfterTheStopTimeout() {
        application.onPrimary(EPOCH);
        beginRun();
        role = MemberRole.DRAINING;
        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.RELEASED), threads);
        passTime(Duration.ofSeconds(9));
        assertThat(done).doesNotContain("interrupted");

        advanceUntil(time, () -> done.contains("interrupted"));

        assertThat(stop).isNotDone();
        mayReturn.countDown();
        await().until(stop::isDone);
    }

    @Test
    void otherRunsContinueWhenAHandoverIsCancelled() {
        CompletableFuture<Void> stop = stopDuringARun();
        intercepted(() -> done.add("during the handover")).run();

        role = MemberRole.PRIMARY;
        advanceUntil(time, () -> {
            intercepted(() -> done.add("after it")).run();
            return done.contains("after it");
        });

        assertThat(done).doesNotContain("during the handover", "interrupted");
        mayReturn.countDown();
        await().until(stop::isDone);
    }

    /** The notification about the end of a lease may be late. */
    @Test
    void noRunBeginsAfterTheEndOfTheLease() {
        application.onPrimary(EPOCH);
        role = MemberRole.STANDBY;

        intercepted(() -> done.add("ran")).run();

        assertThat(done).doesNotContain("ran");
    }

    @Test
    void stopThatThrowsFailsAfterTheOtherPartsHaveStopped() {
        bean("first", () -> {});
        bean("broken", () -> {}, () -> {
            throw new IllegalArgumentException("no connection");
        });
        application.onPrimary(EPOCH);
        role = MemberRole.DRAINING;

        assertThatThrownBy(() -> application.onStandby(StandbyReason.STEP_DOWN))
                .hasCauseInstanceOf(IllegalArgumentException.class);

        assertThat(done).endsWith("stop broken", "stop first", "LeaseLostEvent");
    }

    private void beginRun() {
        threads.execute(intercepted(() -> {
            done.add("began");
            ignoreInterrupts();
        }));
        await().until(() -> done.contains("began"));
    }

    private CompletableFuture<Void> stopDuringARun() {
        application.onPrimary(EPOCH);
        beginRun();
        role = MemberRole.DRAINING;
        time.advance(PrimaryRuns.LEASE_CHECK_INTERVAL);
        CompletableFuture<Void> stop =
                CompletableFuture.runAsync(() -> application.onStandby(StandbyReason.STEP_DOWN), threads);
        time.awaitTimer(PrimaryRuns.LEASE_CHECK_INTERVAL);
        return stop;
    }

    private void ignoreInterrupts() {
        while (mayReturn.getCount() > 0) {
            try {
                mayReturn.await();
            } catch (InterruptedException e) {
                done.add("interrupted");
            }
        }
    }

    private void closeApplication() {
        application.runs().close();
        application.leave();
    }

    private Runnable intercepted(Runnable job) {
        return () -> application.runs().begin("job", false).ifPresent(run -> {
            try {
                job.run();
            } finally {
                application.runs().end(run);
            }
        });
    }

    private void bean(String name, Runnable start) {
        bean(name, start, () -> {});
    }

    private void bean(String name, Runnable start, Runnable stop) {
        context.registerBean(name, PrimaryLifecycle.class, () -> new PrimaryLifecycle() {
            @Override
            public void start(Epoch epoch) {
                done.add("start " + name);
                start.run();
            }

            @Override
            public void stop() {
                done.add("stop " + name);
                stop.run();
            }
        });
    }
}
