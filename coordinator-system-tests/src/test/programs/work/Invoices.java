import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Program of the contract for work, with the Java client: WAY POOL ENDPOINT. ../README.md describes it. */
public final class Invoices {

    private static final int MAX_STEPS = 6000;

    public static void main(String[] args) throws Exception {
        Coordinator client = Coordinator.connect(args[2]);
        Member member = Member.of(args[1], "a");
        Membership shop = args[0].equals("listener") ? client.join(member, new Listener()) : client.join(member);
        switch (args[0]) {
            case "listener" -> {}
            case "task" -> shop.whilePrimary(epoch -> work(Thread::interrupted));
            case "task-then-hand-over" -> shop.whilePrimaryThenHandOver(epoch -> work(Thread::interrupted));
            case "job" -> schedule(() -> shop.runIfPrimary(epoch -> awaitPart(startPart(shop, epoch))));
            case "future" -> schedule(() -> shop.startIfPrimary(epoch -> startPart(shop, epoch))
                    .map(stage -> stage.toCompletableFuture().thenApply(done -> true).join())
                    .orElse(false));
            default -> throw new IllegalArgumentException(args[0]);
        }
        awaitOrder("close");
        client.close();
        awaitOrder("finish");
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

    private static CompletableFuture<Void> startPart(Membership shop, Epoch epoch) {
        return CompletableFuture.runAsync(() -> work(() -> shop.stopReason(epoch).isPresent()), Invoices::startThread);
    }

    private static void awaitPart(CompletableFuture<Void> part) throws InterruptedException, ExecutionException {
        try {
            part.get();
        } catch (InterruptedException e) {
            event("interrupted");
            throw e;
        }
    }

    /** Calls the job until it isn't skipped. */
    private static void schedule(Callable<Boolean> job) {
        startThread(() -> {
            try {
                for (int i = 0; i < MAX_STEPS && !job.call(); i++) {
                    event("caller skipped");
                    pause();
                }
                event("caller ran");
            } catch (Exception e) {
                e.printStackTrace();
                event("caller failed");
            }
        });
    }

    private static void startThread(Runnable action) {
        Thread thread = new Thread(action);
        thread.setDaemon(true);
        thread.start();
    }

    private static void failIfOrdered() {
        if (isOrdered("fail")) {
            throw new IllegalStateException("no access with Tr0ub4dor");
        }
    }

    private static void awaitOrder(String order) {
        for (int i = 0; i < MAX_STEPS && !isOrdered(order); i++) {
            pause();
        }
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
