import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/**
 * Joins a pool at each endpoint, and prints when it has written a checkpoint as the primary of each.
 *
 * <p>Arguments: POOL ATTEMPT_TIMEOUT ENDPOINT[=CA_FILE]...
 */
public final class ClientApplication {

    public static void main(String[] arguments) throws InterruptedException {
        CountDownLatch granted = new CountDownLatch(arguments.length - 2);
        for (int i = 2; i < arguments.length; i++) {
            String[] endpoint = arguments[i].split("=", 2);
            CoordinatorBuilder builder =
                    Coordinator.to(Endpoint.parseAll(endpoint[0])).attemptTimeout(Duration.parse(arguments[1]));
            if (endpoint.length == 2) {
                builder.tls(ClientTls.trusting(Path.of(endpoint[1])));
            }
            Membership membership = builder.connect().join(Member.of(arguments[0] + "-" + i, "a"));
            membership.whilePrimary(epoch -> {
                membership.writeCheckpoints(epoch, Map.of("count", "1"));
                granted.countDown();
            });
        }
        granted.await();
        System.out.println("primary");
        Thread.currentThread().join();
    }
}
