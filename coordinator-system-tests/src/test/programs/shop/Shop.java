package shop;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.spring.LeaseGrantedEvent;
import dev.coordinator.spring.PrimaryLifecycle;
import dev.coordinator.spring.PrimaryOnly;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Programs for the Spring Boot starter: PROGRAM POOL ENDPOINT. README.md describes them. */
@EnableAutoConfiguration
@EnableScheduling
public class Shop {

    /** Ends the program before its time limit. */
    static final CountDownLatch FINISHED = new CountDownLatch(1);

    public static void main(String[] args) throws Exception {
        System.setProperty("coordinator.pool", args[1]);
        System.setProperty("coordinator.endpoints", args[2]);
        System.setProperty("coordinator.instance-id", "a");
        switch (args[0]) {
            case "ready-after-refresh" -> run(Registry.class);
            case "ready-after-refresh-alone" -> {
                System.setProperty("coordinator.enabled", "false");
                run(Registry.class);
            }
            case "first-calls" -> firstCalls();
            case "call-in-refresh" -> run(Cache.class, Invoices.class, CallingListener.class);
            case "late-node-question" -> run(Cache.class, AskingRunner.class, Announcement.class);
            case "slow-bean-alone" -> {
                System.setProperty("coordinator.enabled", "false");
                run(SlowBean.class, DailyJob.class);
            }
            case "refresh-awaits-grant" -> run(WaitingListener.class);
            case "late-node" -> run(Invoices.class, Runner.class, Announcement.class);
            case "restart" -> restart();
            case "slow-listener" -> run(SlowListener.class);
            case "endless-listener" -> run(EndlessListener.class);
            case "endless-loop" -> run(Drain.class, Step.class);
            default -> throw new IllegalArgumentException(args[0]);
        }
        event("closed");
        System.exit(0);
    }

    static void event(String text) {
        System.out.println("EVENT " + System.nanoTime() / 1_000_000 + " " + text);
    }

    static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    static ConfigurableApplicationContext start(List<Class<?>> beans, String... properties) {
        SpringApplication application = new SpringApplication(beans.toArray(Class<?>[]::new));
        application.addPrimarySources(List.of(Shop.class));
        return application.run(properties);
    }

    private static void run(Class<?>... beans) throws InterruptedException {
        try (ConfigurableApplicationContext context = start(List.of(beans))) {
            FINISHED.await(45, TimeUnit.SECONDS);
        }
    }

    /** Like Spring's registries of listeners, it can start only after the refresh. */
    static class Registry implements PrimaryLifecycle {

        private volatile boolean isReady;

        @EventListener(ContextRefreshedEvent.class)
        void refreshed() {
            isReady = true;
        }

        @Override
        public void start(Epoch epoch) {
            event(isReady ? "consumes" : "start ignored");
            FINISHED.countDown();
        }

        @Override
        public void stop() {}
    }

    static class Cache implements PrimaryLifecycle {

        @Override
        public void start(Epoch epoch) {
            pause(300);
            event("bean started");
        }

        @Override
        public void stop() {}

        @EventListener(LeaseGrantedEvent.class)
        void load() {
            pause(300);
            event("listener returned");
        }
    }

    static class Invoices {

        @PrimaryOnly
        void send(String caller) {
            event("ran " + caller);
        }
    }

    static class Runner implements ApplicationRunner {

        @Autowired
        Invoices invoices;

        @Override
        public void run(ApplicationArguments arguments) {
            invoices.send("runner");
            FINISHED.countDown();
        }
    }

    private static void firstCalls() throws InterruptedException {
        try (ConfigurableApplicationContext context =
                start(List.of(Cache.class, Invoices.class, Runner.class, FirstRuns.class))) {
            FirstRuns.RUNS.await(15, TimeUnit.SECONDS);
        }
    }

    static class FirstRuns {

        static final CountDownLatch RUNS = new CountDownLatch(2);

        @PrimaryOnly
        @Scheduled(initialDelay = 0)
        void once() {
            event("ran once");
            RUNS.countDown();
        }

        @PrimaryOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void daily() {
            event("ran daily");
            RUNS.countDown();
        }
    }

    static class CallingListener {

        @Autowired
        Invoices invoices;

        @EventListener(ContextRefreshedEvent.class)
        void refreshed() {
            invoices.send("refresh");
            FINISHED.countDown();
        }
    }

    static class AskingRunner implements ApplicationRunner {

        @Autowired
        Membership membership;

        @Override
        public void run(ApplicationArguments arguments) {
            event("primary " + membership.isPrimary());
            FINISHED.countDown();
        }
    }

    static class SlowBean implements PrimaryLifecycle {

        @Override
        public void start(Epoch epoch) {
            pause(12_000);
            event("bean started");
        }

        @Override
        public void stop() {}
    }

    static class WaitingListener {

        @EventListener(ContextRefreshedEvent.class)
        void refreshed() throws InterruptedException {
            event("granted " + FINISHED.await(30, TimeUnit.SECONDS));
        }

        @EventListener(LeaseGrantedEvent.class)
        void granted() {
            FINISHED.countDown();
        }
    }

    /** Tells the test that the node may start: the client has found it missing. */
    static class Announcement {

        private final Membership membership;

        Announcement(Membership membership) {
            this.membership = membership;
            Thread thread = new Thread(() -> {
                for (int i = 0; i < 1200 && !hasFailed(); i++) {
                    pause(50);
                }
                event("called node");
            });
            thread.setDaemon(true);
            thread.start();
        }

        private boolean hasFailed() {
            try {
                return membership.status().failure().isPresent();
            } catch (IllegalStateException notJoined) {
                return false;
            }
        }
    }

    private static void restart() {
        try (ConfigurableApplicationContext context = start(List.of(Invoices.class))) {
            context.restart();
            context.getBean(Invoices.class).send("test");
        }
    }

    static class DailyJob {

        @PrimaryOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void daily() {
            event("ran daily");
            FINISHED.countDown();
        }
    }

    static class SlowListener {

        @EventListener(LeaseGrantedEvent.class)
        void load() {
            pause(12_000);
            event("listener returned");
        }

        @PrimaryOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void daily() {
            event("ran daily");
            FINISHED.countDown();
        }
    }

    static class EndlessListener {

        @EventListener(LeaseGrantedEvent.class)
        void relay() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @PrimaryOnly
        @Scheduled(initialDelay = 8, fixedDelay = 86_400, timeUnit = TimeUnit.SECONDS)
        void daily() {
            event("ran daily");
            FINISHED.countDown();
        }
    }

    static class Drain {

        @Autowired
        Membership membership;

        @Autowired
        Step step;

        @PrimaryOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void drain() {
            membership.release();
            for (int i = 0; i < 60; i++) {
                step.take();
            }
            event("loop gave up");
            FINISHED.countDown();
        }
    }

    static class Step {

        @PrimaryOnly
        void take() {
            pause(250);
        }
    }
}
