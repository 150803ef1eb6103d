package dev.coordinator.system.compatibility;

import dev.coordinator.system.harness.TestNode;
import java.io.IOException;

/** Records of jobs, as an earlier primary could have left them. */
final class JobRecords {

    /** Together they exceed both limits of a pool's checkpoints: 32 values, and 4,096 bytes. */
    private static final int MANY = 60;

    private JobRecords() {}

    /** Returns the body of an {@code :updateCheckpoints} after which the job is due at this second since 1970. */
    static String update(String job, long due) {
        return "{\"values\": {\"job/%s\": \"{\\\"next\\\":%d}\"}}".formatted(job, due);
    }

    /** Creates a pool whose records only fit since version 11 of the rules. */
    static void createPoolWithMany(TestNode node, String pool) throws IOException, InterruptedException {
        String path = "/v1/pools/" + pool;
        node.rest().send("POST", path + "/instances/earlier:checkIn", "{}");
        node.rest().send("POST", path + "/instances/earlier:leave", "{}");
        for (int number = 0; number < MANY; number++) {
            node.rest().send("POST", path + ":updateCheckpoints", update("%052d".formatted(number), 1_800_000_000));
        }
    }
}
