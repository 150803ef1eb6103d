package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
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
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.support.GenericApplicationContext;

/** Beans of the primary start slowly, fail, or close the application. The test plays the client, on other threads. */
@Timeout(180)
final class ApplicationMembershipTest {

    private static final Epoch EPOCH = new Epoch(7);

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final ManualTime time = new ManualTime();
    private final CountDownLatch mayReturn = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final GenericApplicationContext context = new GenericApplicationContext();
    private final ApplicationMembership application = new ApplicationMembership(
            () -> Member.of("billing", "billing-1"),
            Optional.of((member, listener) -> ProxyFactory.getProxy(Membership.class, (MethodInterceptor)
                    call -> answer(call.getMethod().getName()))),
            Duration.ofHours(1),
            context.getDefaultListableBeanFactory().getBeanProvider(PrimaryLifecycle.class),
            context,
            ContextRefresh.ended(time),
            time);

    private volatile MemberRole role = MemberRole.PRIMARY;

    private Object answer(String method) {
        return switch (method) {
            case "member" -> Member.of("billing", "billing-1");
            case "status" -> new MemberStatus(role, "", Optional.empty(), List.of(), false, Optional.empty());
            case "fencingToken" -> role == MemberRole.STANDBY ? OptionalLong.empty() : OptionalLong.of(EPOCH.number());
            case "isRegistered" -> true;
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
        application.start();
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
                .doesNotContain("start third", "LeaseGrantedEvent", "release", "releaseAfterFailure")
                .contains("LeaseLostEvent");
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
        assertThat(done).endsWith("stop slow", "LeaseLostEvent").doesNotContain("LeaseGrantedEvent");
    }

    @Test
    void instanceThatCannotStartReleasesTheLease() {
        bean("broken", () -> {
            throw new IllegalStateException("no database");
        });
        application.onPrimary(EPOCH);
        assertThat(done).containsExactly("start broken", "releaseAfterFailure");

        application.onStandby(StandbyReason.RELEASED);
        assertThat(done).endsWith("stop broken", "LeaseLostEvent");
    }

    /** Otherwise the lease would be held until it expires. */
    @Test
    void methodThatClosesTheApplicationIsNotAwaited() throws Throwable {
        application.onPrimary(EPOCH);
        intercepted(() -> {
                    application.stop();
                    done.add("interrupted: " + Thread.currentThread().isInterrupted());
                })
                .run();

        assertThat(done).endsWith("LeaseLostEvent", "released", "interrupted: false");
    }

    @Test
    void beanThatClosesTheApplicationIsNotAwaited() {
        bean("fatal", application::stop);
        application.onPrimary(EPOCH);
        await().until(() -> done.contains("stop fatal"));
        assertThat(done).containsExactly("start fatal", "LeaseLostEvent", "released", "stop fatal");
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

    private Runnable intercepted(Runnable job) {
        ProxyFactory factory = new ProxyFactory(job);
        factory.addAdvice((MethodInterceptor) call -> application.runs().invoke(call, false, () -> {}));
        return (Runnable) factory.getProxy();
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
