import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.test.TestCluster;
import java.time.Duration;

/** Prints when a standby has taken over in the test kit. */
public final class KitApplication {

    public static void main(String[] arguments) {
        try (TestCluster cluster = new TestCluster()) {
            cluster.client("first").join(Member.of("billing", "first"));
            cluster.advance(Duration.ofSeconds(1));
            Membership second = cluster.client("second").join(Member.of("billing", "second"));
            cluster.advance(Duration.ofSeconds(1));
            boolean wasStandby = !second.isPrimary();
            cluster.loseConnection("first");
            cluster.advance(Duration.ofMinutes(3));
            System.out.println(wasStandby && second.isPrimary() ? "primary" : cluster.timeline());
        }
    }
}
