package dev.coordinator.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.spring.NotPrimaryException;
import dev.coordinator.spring.PrimaryOnly;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;

/**
 * {@code cron} methods that are due during a fault, with one scheduler thread as in Spring Boot. The applications and the
 * cluster have a clock each, so a cluster whose time stands still doesn't respond.
 */
final class CronOutageIT {

    private static final Instant DUE = ManualTime.START.plus(Duration.ofMinutes(30));

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final ManualTime time = new ManualTime();
    private final Runs runs = new Runs(new CopyOnWriteArrayList<>());
    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

    record Runs(List<String> instances) {}

    @EnableScheduling
    static class Heartbeat {
        private final AtomicInteger beats = new AtomicInteger();

        @Scheduled(fixedDelay = 1000)
        void beat() {
            beats.incrementAndGet();
        }
    }

    static class Invoices {
        private final Runs runs;
        private final String instance;

        Invoices(Runs runs, @Value("${coordinator.instance-id}") String instance) {
            this.runs = runs;
            this.instance = instance;
        }

        @Scheduled(cron = "0 30 10 * * *", zone = "UTC")
        @PrimaryOnly
        void send() {
            runs.instances().add(instance);
        }
    }

    static class LockedInvoices {
        @Scheduled(cron = "0 30 10 * * *", zone = "UTC")
        @PrimaryOnly
        @SchedulerLock(name = "invoices")
        void send() {}

        @PrimaryOnly
        void remind() {}
    }

    @AfterEach
    void stop() {
        applications.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void otherMethodsContinueWhileARunWaitsForTheCluster() {
        Heartbeat a = start("a", Invoices.class);

        reachDueTime(a);
        assertThat(runs.instances()).isEmpty();

        advanceBothUntil(() -> record().contains("\"result\":\"ok\""));
        assertThat(runs.instances()).containsExactly("a");
    }

    @Test
    void runThatStillWaitsAtASwitchoverIsMadeByTheNextPrimary() {
        Heartbeat a = start("a", Invoices.class);
        start("b", Invoices.class);
        reachDueTime(a);

        cluster.makePrimary("b");

        advanceBothUntil(() -> record().contains("\"result\":\"ok\""));
        assertThat(runs.instances()).containsExactly("b");
    }

    @Test
    void nextPrimaryNamesTheMethodsWithoutARecordWhoseRunsFellIntoTheFailover() {
        start("a", LockedInvoices.class);
        Heartbeat b = start("b", LockedInvoices.class);
        List<String> messages = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("dev.coordinator.client.DefaultMembership");
        log.setFilter(record -> messages.add(new SimpleFormatter().formatMessage(record)));
        try {
            cluster.loseConnection("a");
            reachDueTime(b);
            assertThatThrownBy(applications.get(1).getBean(LockedInvoices.class)::remind)
                    .as("the call of a job of Quartz")
                    .isInstanceOf(NotPrimaryException.class);

            cluster.advance(Duration.ofMinutes(3));

            await("the warning")
                    .untilAsserted(() -> assertThat(messages)
                            .anyMatch(text -> text.contains("runs may be lost")
                                    && text.endsWith(": LockedInvoices.remind(), LockedInvoices::send")));
        } finally {
            log.setFilter(null);
        }
    }

    /** Returns when the scheduler has made several more ticks, although the cluster hasn't responded. */
    private void reachDueTime(Heartbeat heartbeat) {
        time.setWallClock(DUE);
        int wanted = heartbeat.beats.get() + 5;
        await("heartbeats").until(() -> {
            time.advance(Duration.ofSeconds(1));
            return heartbeat.beats.get() >= wanted;
        });
    }

    private void advanceBothUntil(Callable<Boolean> condition) {
        await("the cluster").pollInSameThread().until(() -> {
            time.advance(Duration.ofSeconds(1));
            cluster.advance(Duration.ofSeconds(1));
            return condition.call();
        });
    }

    private String record() {
        return cluster.checkpoints("billing").getOrDefault("job/Invoices::send", "");
    }

    private Heartbeat start(String instance, Class<?> jobs) {
        ScheduledExecutorService thread = time.newScheduler(Thread::new);
        ConcurrentTaskScheduler scheduler = new ConcurrentTaskScheduler(thread);
        scheduler.setClock(time.withZone(ZoneOffset.UTC));
        ConfigurableApplicationContext application = new SpringApplicationBuilder(CoordinatorAutoConfiguration.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(Coordinator.class, () -> cluster.client(instance));
                    context.registerBean(Time.class, () -> time);
                    context.registerBean(Runs.class, () -> runs);
                    context.registerBean(Heartbeat.class);
                    context.registerBean(jobs);
                    context.registerBean(SchedulingConfigurer.class, () -> tasks -> tasks.setTaskScheduler(scheduler));
                    context.registerBean("schedulerThread", DisposableBean.class, () -> thread::shutdownNow);
                })
                .run("--coordinator.instance-id=" + instance, "--spring.main.web-application-type=none");
        applications.add(application);
        cluster.advance(Duration.ofSeconds(1));
        return application.getBean(Heartbeat.class);
    }
}
