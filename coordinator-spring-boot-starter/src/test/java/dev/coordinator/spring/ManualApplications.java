package dev.coordinator.spring;

import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import org.awaitility.Awaitility;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;

/** Applications with the starter whose time a test controls. */
final class ManualApplications {

    /** So small that an hour doesn't pass before a wait fails. */
    private static final Duration STEP = Duration.ofSeconds(1);

    private ManualApplications() {}

    /** Sets the wall clock so that the epochs without a cluster begin at 1. */
    static ApplicationContextRunner application(ManualTime time) {
        time.setWallClock(Instant.EPOCH);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CoordinatorAutoConfiguration.class))
                .withBean(Time.class, () -> time);
    }

    /** Adds a scheduler for {@code @Scheduled} methods that follows the time. */
    static ApplicationContextRunner withScheduler(ApplicationContextRunner application, ManualTime time) {
        return application.withInitializer(context -> {
            ScheduledExecutorService thread = time.newScheduler(Thread::new);
            ConcurrentTaskScheduler scheduler = new ConcurrentTaskScheduler(thread);
            scheduler.setClock(time.withZone(ZoneOffset.UTC));
            GenericApplicationContext beans = (GenericApplicationContext) context;
            // As a bean, the scheduler would be wrapped by one that reads the machine's clock.
            beans.registerBean(SchedulingConfigurer.class, () -> tasks -> tasks.setTaskScheduler(scheduler));
            beans.registerBean("schedulerThread", DisposableBean.class, () -> thread::shutdownNow);
        });
    }

    /** Lets time pass until other threads have fulfilled the condition. */
    static void advanceUntil(ManualTime time, Callable<Boolean> condition) {
        Awaitility.await().ignoreExceptions().until(() -> {
            time.advance(STEP);
            return condition.call();
        });
    }

    /** Closes an application whose stop needs time. */
    static void close(AssertableApplicationContext context, ManualTime time) {
        Thread closing = new Thread(context.getSourceApplicationContext()::close);
        closing.start();
        advanceUntil(time, () -> !closing.isAlive());
    }
}
