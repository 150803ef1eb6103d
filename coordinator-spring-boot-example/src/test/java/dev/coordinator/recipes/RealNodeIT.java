package dev.coordinator.recipes;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Integration test as an application has it: its own processes and a real node. */
final class RealNodeIT {

    private static final String SERVER = "../deploy/bin/coordinator-server";

    @TempDir
    private Path folder;

    private final List<Process> instances = new ArrayList<>();

    @Test
    void standbyTakesOverFromAKilledPrimary() throws Exception {
        try (RealNode node = RealNode.start(SERVER, folder)) {
            Process first = startApplication(node.endpoint(), "billing-1");
            await().atMost(1, MINUTES).until(() -> hasWorked("billing-1"));
            startApplication(node.endpoint(), "billing-2");

            first.destroyForcibly(); // it can't release its lease

            await().atMost(1, MINUTES).until(() -> node.isPrimary("billing", "billing-2") && hasWorked("billing-2"));
        }
    }

    @AfterEach
    void killInstances() throws InterruptedException {
        for (Process instance : instances) {
            instance.destroyForcibly().waitFor();
        }
    }

    private Process startApplication(String endpoint, String id) throws IOException {
        Process instance = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName(),
                        endpoint,
                        id)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(id + ".log").toFile())
                .start();
        instances.add(instance);
        return instance;
    }

    private boolean hasWorked(String id) throws IOException {
        return Files.readString(folder.resolve(id + ".log")).contains("sending invoices");
    }

    /** Stands for your application. */
    static final class Application {

        public static void main(String[] arguments) throws InterruptedException {
            try (Coordinator coordinator = Coordinator.connect(arguments[0])) {
                coordinator.join(Member.of("billing", arguments[1])).whilePrimary(epoch -> {
                    System.out.println("sending invoices in epoch " + epoch);
                    new CountDownLatch(1).await();
                });
                Thread.currentThread().join(MINUTES.toMillis(5));
            }
        }

        private Application() {}
    }
}
