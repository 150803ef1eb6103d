import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.Schedule;
import dev.coordinator.client.StandbyReason;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Program of the contract for work, with the Java client: WAY POOL ENDPOINT [VARIANT]. ../README.md describes it. */
public final class Invoices {

    private static final int MAX_STEPS = 6000;

    public static void main(String[] args) throws Exception {
        String variant = args.length > 3 ? args[3] : "";
        Coordinator client = Coordinator.connect(args[2]);
        Member member = Member.of(args[1], "a");
        Membership shop = args[0].equals("listener") ? client.join(member, new Listener()) : client.join(member);
        switch (args[0]) {
            case "listener" -> {}
            case "task" -> shop.whilePrimary(epoch -> work(Thread::interrupted));
            case "task-then-hand-over" -> shop.whilePrimaryThenHandOver(epoch -> work(Thread::interrupted));
            case "job" -> scheduleJob(shop, variant);
            case "future" -> shop.schedule("invoices", when(variant), () -> startPart(JobRun.current(), variant));
            default -> throw new IllegalArgumentException(args[0]);
        }
        Thread.sleep(Duration.ofMinutes(5));
        client.close();
    }

    /** Its start lasts until an order ends it. */
    private static final class Listener implements PrimaryListener {

        @Override
        public void onPrimary(Epoch epoch) {
            event("began");
            for (int i = 0; i < MAX_STEPS && !isOrdered("move"); i++) {
                failIfOrdered();
                pause();
            }
        }

        @Override
        public void onStandby(StandbyReason reason) {
            if (reason == StandbyReason.STEP_DOWN) {
                work(() -> true);
            }
        }
    }

    private static void work(BooleanSupplier mustStop) {
        event("began");
        boolean wasAsked = false;
        for (int i = 0; i < MAX_STEPS && !isOrdered("finish"); i++) {
            failIfOrdered();
            if (!wasAsked && mustStop.getAsBoolean()) {
                wasAsked = true;
                event("asked");
            }
            pause();
        }
        event("finished");
    }

    private static void scheduleJob(Membership shop, String variant) {
        if (variant.equals("child")) {
            shop.schedule("invoices", Duration.ofHours(1), () -> {
                new ProcessBuilder("sh", "child").inheritIO().start();
            });
        } else {
            shop.schedule("invoices", when(variant), () -> runJob(JobRun.current(), variant));
        }
    }

    private static Schedule when(String variant) {
        return variant.equals("rarely") ? Schedule.cron("0 0 1 1 * UTC") : Schedule.delay(Duration.ofSeconds(1));
    }

    private static CompletableFuture<Void> startPart(JobRun run, String variant) {
        return CompletableFuture.runAsync(() -> runJob(run, variant), Thread.ofPlatform()::start);
    }

    private static void runJob(JobRun run, String variant) {
        event("began");
        for (int i = 0; i < MAX_STEPS && !isOrdered("finish") && !takesOrder("finish-once"); i++) {
            if (isOrdered("fail") || takesOrder("fail-once")) {
                throw failure();
            }
            if (run.isInterrupted()) {
                event("interrupted");
                if (variant.equals("throws")) {
                    throw failure();
                }
                return;
            }
            pause();
        }
        event("finished");
    }

    private static void failIfOrdered() {
        if (isOrdered("fail")) {
            throw failure();
        }
    }

    private static IllegalStateException failure() {
        return new IllegalStateException("no access with Tr0ub4dor");
    }

    private static boolean takesOrder(String order) {
        return Path.of(order).toFile().delete();
    }

    private static boolean isOrdered(String order) {
        return Files.exists(Path.of(order));
    }

    private static void pause() {
        LockSupport.parkNanos(50_000_000);
    }

    private static void event(String text) {
        System.out.println("EVENT " + System.nanoTime() / 1_000_000 + " " + text);
    }
}
