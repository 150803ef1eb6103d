package dev.coordinator.system.breadth;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;

/** Instance in many pools, with the Java client. {@link SwitchoverTimes} describes its arguments and its output. */
final class ManyPools {

    private ManyPools() {}

    static void main(String[] arguments) throws InterruptedException {
        Coordinator client = Coordinator.connect(arguments[1].split(",", -1));
        List.of(arguments).subList(2, arguments.length).forEach(pool -> join(client, pool, arguments[0]));
        new CountDownLatch(1).await();
    }

    private static void join(Coordinator client, String pool, String instance) {
        Membership membership = client.join(Member.of(pool, instance));
        membership.onPrimaryChange(
                known -> known.filter(primary -> !primary.instanceId().equals(instance))
                        .ifPresent(_ -> System.out.println("knows " + pool)));
        membership.whilePrimary(epoch -> {
            System.out.println("works " + pool);
            while (membership.stopReason(epoch).isEmpty()) {
                if (pool.endsWith("-writing")) {
                    membership.writeCheckpoints(
                            epoch, Map.of("offset", UUID.randomUUID().toString()));
                }
                Time.system().sleep(Duration.ofSeconds(10));
            }
        });
    }
}
