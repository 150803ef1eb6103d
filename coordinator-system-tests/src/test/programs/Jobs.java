import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Programs with wrapped jobs for the Java client: PROGRAM POOL ENDPOINT. README.md describes them. */
public final class Jobs {

    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(8);
    private final Coordinator client;
    private final Membership shop;

    private interface Step {
        void run() throws Exception;
    }

    private Jobs(String pool, String endpoint) {
        client = Coordinator.to(List.of(Endpoint.parse(endpoint)))
                .closeTimeout(Duration.ofSeconds(4))
                .connect();
        shop = client.join(Member.of(pool, "a"));
    }

    public static void main(String[] args) throws Exception {
        Jobs jobs = new Jobs(args[1], args[2]);
        switch (args[0]) {
            case "several-jobs" -> jobs.severalJobs();
            case "beside-long-job" -> jobs.besideLongJob();
            case "ticks" -> jobs.ticks();
            case "endless-loop" -> jobs.endlessLoop();
            case "interrupted-job" -> jobs.interruptedJob();
            default -> throw new IllegalArgumentException(args[0]);
        }
        jobs.client.close();
        event("closed");
        System.exit(0);
    }

    private static void event(String text) {
        System.out.println("EVENT " + System.nanoTime() / 1_000_000 + " " + text);
    }

    /** The helper of all jobs. */
    private boolean onPrimary(Step job) {
        try {
            return shop.runIfPrimary(epoch -> job.run());
        } catch (Exception e) {
            event("failed " + e);
            return false;
        }
    }

    private void awaitLease() throws InterruptedException {
        for (int i = 0; i < 1200 && !shop.isPrimary(); i++) {
            Thread.sleep(50);
        }
    }

    private void severalJobs() throws InterruptedException {
        CountDownLatch returned = new CountDownLatch(3);
        for (String name : List.of("invoices", "reminders", "cleanup")) {
            Runnable daily = () -> {
                event("called " + name);
                onPrimary(() -> event("ran " + name));
                returned.countDown();
            };
            scheduler.scheduleAtFixedRate(daily, 0, 1, TimeUnit.DAYS);
        }
        returned.await();
    }

    private void besideLongJob() {
        CompletableFuture<Void> began = new CompletableFuture<>();
        scheduler.execute(() -> {
            event("called long");
            onPrimary(() -> {
                event("ran long");
                began.complete(null);
                while (shop.stopReason(shop.lease().orElseThrow().epoch()).isEmpty()) {
                    Thread.sleep(50);
                }
            });
            began.complete(null);
        });
        began.join();
        onPrimary(() -> event("ran short"));
    }

    private void ticks() throws InterruptedException {
        CountDownLatch returned = new CountDownLatch(2);
        for (int i = 0; i < 2; i++) {
            int tick = i;
            Runnable call = () -> {
                event("called " + tick);
                onPrimary(() -> {
                    event("began " + tick);
                    Thread.sleep(500);
                    event("ended " + tick);
                });
                returned.countDown();
            };
            scheduler.schedule(call, 4L * tick, TimeUnit.SECONDS);
        }
        returned.await();
    }

    private void endlessLoop() throws Exception {
        shop.whilePrimary(epoch -> new CountDownLatch(1).await()); // stops long before the job
        awaitLease();
        shop.runIfPrimary(new Drain());
    }

    private final class Drain implements PrimaryTask {

        @Override
        public void run(Epoch epoch) {
            shop.unelectable("maintenance");
            int steps = 0;
            while (steps < 60 && onPrimary(() -> Thread.sleep(250))) {
                steps++;
            }
            event(steps < 60 ? "loop refused" : "loop gave up");
        }
    }

    private void interruptedJob() throws InterruptedException {
        awaitLease();
        CountDownLatch began = new CountDownLatch(1);
        scheduler.execute(() -> onPrimary(() -> {
            Process child = new ProcessBuilder("cat").start(); // ends with this process
            began.countDown();
            child.waitFor();
        }));
        began.await();
    }
}
