import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.Successor;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Application of the quickstart: an instance that prints each change of its role.
 *
 * <p>Arguments: pool, instance id and endpoints. With the socket of an agent as the endpoint, the next primary follows
 * as soon as this process has died.
 */
public final class DemoInstance implements PrimaryListener {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS");
    private static final int EXIT_SUPERSEDED = 13;

    private final CountDownLatch superseded = new CountDownLatch(1);

    public static void main(String[] args) throws InterruptedException {
        System.setProperty("java.util.logging.SimpleFormatter.format", "%1$tFT%1$tT.%1$tL  %4$-10s  %5$s%n");
        Logger.getLogger("").setLevel(Level.WARNING);

        String pool = args[0];
        String id = args[1];
        Coordinator coordinator = Coordinator.connect(args[2].split(","));

        DemoInstance instance = new DemoInstance();
        Member member = Member.of(pool, id).address("process-of-" + id).endsWithProcess(true);
        Membership membership = coordinator.join(member, instance);
        membership.onPrimaryChange(primary ->
                primary.filter(known -> !known.instanceId().equals(id)).ifPresent(DemoInstance::printOtherPrimary));

        instance.superseded.await();
        System.exit(EXIT_SUPERSEDED);
    }

    @Override
    public void onPrimary(Epoch epoch) {
        print("PRIMARY", "epoch=" + epoch);
    }

    @Override
    public void onStandby(StandbyReason reason) {
        print("STANDBY", "reason=" + reason);
    }

    @Override
    public void onSuperseded(Successor successor) {
        print("SUPERSEDED", "address=" + successor.address());
        superseded.countDown();
    }

    private static void printOtherPrimary(KnownPrimary primary) {
        print("STANDBY", "primary=" + primary.instanceId() + " epoch=" + primary.epoch());
    }

    private static void print(String event, String details) {
        System.out.println(String.format("%s  %-10s  %s", TIME.format(LocalDateTime.now()), event, details));
    }
}
