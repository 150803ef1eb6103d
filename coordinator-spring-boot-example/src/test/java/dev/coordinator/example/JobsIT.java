package dev.coordinator.example;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.spring.LeaseGrantedEvent;
import dev.coordinator.spring.PrimaryOnly;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.PostMapping;

/** Scheduled methods of several instances, by the clock of the test kit, which begins at midnight. */
@Timeout(120)
final class JobsIT {

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

    @AfterEach
    void stop() {
        instances.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void cronRunThatFallsIntoAFailoverIsMadeUpOnce() {
        start("a", Hourly.class);
        start("b", Hourly.class);
        cluster.advance(ofMinutes(59).plusSeconds(50));

        cluster.crash("a");
        cluster.advance(ofMinutes(30));

        assertThat(done).containsExactly("b 01:00");
    }

    @Test
    void dailyMethodRunsAtOnceButNotAgainInTheNextProcess() {
        ConfigurableApplicationContext first = start("a", Daily.class);
        start("b", Daily.class);

        first.close();
        cluster.advance(ofHours(23));
        assertThat(done).containsExactly("a 00:00");

        cluster.advance(ofHours(2));
        assertThat(done).containsExactly("a 00:00", "b 00:00");
    }

    @Test
    void rateIsCountedFromTheDueTimeAndDelayFromTheEnd() {
        start("a", Slow.class);

        cluster.advance(ofMinutes(135));

        assertThat(done)
                .containsExactlyInAnyOrder("rate 00:00", "rate 01:00", "rate 02:00", "delay 00:00", "delay 01:10");
    }

    @Test
    void idlePrimaryHandsOverAtOnceAtAShutdown() {
        ConfigurableApplicationContext first = start("a", Hourly.class);
        start("b", Hourly.class);
        Instant begin = cluster.now();

        first.close();
        cluster.advanceUntil(
                () -> cluster.primary("billing").filter("b"::equals).isPresent());

        assertThat(cluster.now()).isBefore(begin.plusSeconds(1));
    }

    @Test
    void shutdownLetsARunFinishAndASwitchoverToo() {
        ConfigurableApplicationContext first = start("a", Lengthy.class);
        start("b", Lengthy.class);
        first.close();
        assertThat(done).containsExactly("a 00:00");

        cluster.advanceUntil(
                () -> cluster.primary("billing").filter("b"::equals).isPresent());
        cluster.advance(ofSeconds(65));
        start("c", Lengthy.class);
        cluster.makePrimary("c");

        assertThat(done).containsExactly("a 00:00", "b 00:01");
    }

    @Test
    void runThatIsKilledWithItsProcessIsRepeatedOnRequest() {
        start("a", Lengthy.class);
        start("b", Lengthy.class);

        cluster.crash("a");
        cluster.advance(ofMinutes(3));

        assertThat(done).startsWith("b 00:00");
    }

    @Test
    void primaryWhoseMethodKeepsFailingGivesWay() {
        start("a", Failing.class);
        start("b", Failing.class);

        cluster.advance(ofMinutes(10));

        assertThat(done).contains("b 00:09");
    }

    @Test
    void recordOfARemovedMethodIsDeletedButNotThatOfAnotherJob() {
        cluster.setCheckpoints("billing", Map.of("job/Gone::run", "{\"next\":1}", "job/backup", "{\"next\":1}"));
        ConfigurableApplicationContext hourly = start("a", Hourly.class);
        assertThat(cluster.checkpoints("billing")).containsOnlyKeys("job/Hourly::run", "job/backup");

        hourly.close();
        start("b", Controller.class);

        assertThat(cluster.checkpoints("billing")).containsOnlyKeys("job/backup");
    }

    /** The starter of 2.0.0 has kept the times of its 13th method in one shared checkpoint, and reads the label. */
    @Test
    void methodContinuesFromTheSharedTimesOfAnOlderStarter() {
        long due = cluster.now().minusSeconds(3600).getEpochSecond();
        String key = Integer.toString("Hourly::run".hashCode() & Integer.MAX_VALUE, 36);
        cluster.setCheckpoints(
                "billing", Map.of("job-times", "0".repeat(6 - key.length()) + key + "N0" + Long.toString(due, 36)));

        Membership membership = start("a", Hourly.class).getBean(Membership.class);

        assertThat(done).containsExactly("a 00:00");
        assertThat(membership.member().labels()).containsEntry("coordinator/jobs", "*");
        assertThat(membership
                        .checkpoints(membership.lease().orElseThrow().epoch())
                        .values())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {Work.class, NotScheduling.class, TurnedOff.class, OtherPool.class})
    void instanceWithoutWorkInThePoolIsNoCandidate(Class<?> beans) {
        start("web", beans);
        assertThat(cluster.primary("billing")).isEmpty();

        cluster.client("worker").join(Member.of("billing", "worker"));
        cluster.advance(ofSeconds(1));

        assertThat(cluster.primary("billing")).contains("worker");
    }

    @ParameterizedTest
    @ValueSource(classes = {Controller.class, Asking.class, Listening.class, LatePoller.class})
    void instanceWithAnyWorkIsACandidate(Class<?> beans) {
        start("a", beans);

        assertThat(cluster.primary("billing")).contains("a");
    }

    private ConfigurableApplicationContext start(String id, Class<?> beans) {
        ConfigurableApplicationContext started = new SpringApplicationBuilder(beans, CoordinatorAutoConfiguration.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(Coordinator.class, () -> cluster.client(id));
                    context.registerBean(Diary.class, () -> new Diary(id, done, cluster));
                })
                .run(
                        "--spring.application.name=billing",
                        "--coordinator.instance-id=" + id,
                        "--spring.main.web-application-type=none");
        instances.add(started);
        cluster.advance(ofSeconds(1));
        return started;
    }

    record Diary(String id, List<String> done, TestCluster cluster) {

        void note(String what, Instant due, Duration length) throws InterruptedException {
            cluster.sleep(length);
            done.add(what + " " + due.toString().substring(11, 16));
        }
    }

    static class Work {
        @Autowired
        @SuppressWarnings("NullAway.Init")
        Diary diary;

        void note(Instant due, Duration length) throws InterruptedException {
            diary.note(diary.id(), due, length);
        }
    }

    @EnableScheduling
    static class Hourly extends Work {
        @Scheduled(cron = "@hourly", zone = "UTC")
        @PrimaryOnly
        void run(Instant due, Epoch epoch) throws InterruptedException {
            note(due, Duration.ZERO);
        }
    }

    @EnableScheduling
    static class Daily extends Work {
        @Scheduled(fixedDelayString = "P1D")
        @PrimaryOnly
        void run(Instant due) throws InterruptedException {
            note(due, Duration.ZERO);
        }
    }

    @EnableScheduling
    static class Lengthy extends Work {
        @Scheduled(fixedDelayString = "PT1M")
        @PrimaryOnly(repeatInterrupted = true)
        void run(Instant due) throws InterruptedException {
            note(due, ofSeconds(25));
        }
    }

    @EnableScheduling
    static class Slow extends Work {
        @Scheduled(fixedRateString = "PT1H")
        @PrimaryOnly
        void rate(Instant due) throws InterruptedException {
            diary.note("rate", due, ofMinutes(10));
        }

        @Scheduled(fixedDelayString = "PT1H")
        @PrimaryOnly
        void delay(Instant due) throws InterruptedException {
            diary.note("delay", due, ofMinutes(10));
        }
    }

    @EnableScheduling
    static class Failing extends Work {
        @Scheduled(cron = "0 * * * * *")
        @PrimaryOnly
        void run(Instant due) throws InterruptedException {
            if (diary.id().equals("a")) {
                throw new IllegalStateException("no database");
            }
            note(due, Duration.ZERO);
        }
    }

    static class NotScheduling {
        @Scheduled(cron = "@hourly")
        @PrimaryOnly
        void run() {}
    }

    @EnableScheduling
    static class TurnedOff {
        @Scheduled(cron = "${invoices.cron:-}")
        @PrimaryOnly
        void run() {}

        @Scheduled(cron = "0 0 0 31 2 *")
        @PrimaryOnly
        void never() {}
    }

    @EnableScheduling
    static class LatePoller {
        @Scheduled(initialDelayString = "P1D", fixedDelay = 1000)
        @PrimaryOnly
        void poll() {}
    }

    static class OtherPool {
        @PrimaryOnly(pool = "reports")
        void report() {}
    }

    static class Controller {
        @PostMapping("/orders")
        @PrimaryOnly
        void order() {}
    }

    record Asking(Membership membership) {}

    static class Listening {
        @EventListener(LeaseGrantedEvent.class)
        void granted() {}
    }
}
