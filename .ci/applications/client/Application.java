import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;

/** Prints when this instance is primary. Arguments: ENDPOINT POOL INSTANCE */
public final class Application {

    public static void main(String[] arguments) throws InterruptedException {
        try (Coordinator coordinator = Coordinator.connect(arguments[0])) {
            coordinator
                    .join(Member.of(arguments[1], arguments[2]))
                    .whilePrimary(epoch -> System.out.println("primary epoch=" + epoch.number()));
            Thread.currentThread().join();
        }
    }
}
