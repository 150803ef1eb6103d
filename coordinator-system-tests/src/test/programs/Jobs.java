import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Program for the Java client: several-jobs POOL ENDPOINT. README.md describes it. */
public final class Jobs {

    public static void main(String[] args) throws InterruptedException {
        try (Coordinator client = Coordinator.connect(args[2])) {
            severalJobs(client.join(Member.of(args[1])));
        }
        event("closed");
    }

    /** Each job lasts until all have begun. */
    private static void severalJobs(Membership shop) throws InterruptedException {
        List<String> names = List.of("invoices", "reminders", "cleanup");
        CountDownLatch allBegan = new CountDownLatch(names.size());
        for (String name : names) {
            shop.schedule(name, Duration.ofDays(1), () -> {
                event("ran " + name);
                allBegan.countDown();
                allBegan.await();
            });
            event("called " + name);
        }
        allBegan.await();
    }

    private static void event(String text) {
        System.out.println("EVENT " + System.nanoTime() / 1_000_000 + " " + text);
    }
}
