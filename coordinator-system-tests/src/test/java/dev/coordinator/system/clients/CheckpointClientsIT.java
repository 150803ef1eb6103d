package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs of clients/examples/counter and the Java client with a real node. */
final class CheckpointClientsIT {

    private static final Path CLIENTS =
            Path.of("..", "clients").toAbsolutePath().normalize();
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Member MEMBER =
            Member.of("counter", "a").leaseTtl(Duration.ofSeconds(20)).spread(true);

    @TempDir
    Path folder;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void killProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Each client replaces another one under the same id, and is replaced itself. */
    @Test
    void eachClientContinuesAtTheCheckpointOfTheProcessThatItReplaces() throws Exception {
        String go = InstalledTools.require("go").toString();
        String binary = folder.resolve("counter").toString();
        List<List<String>> programs = List.of(
                List.of(InstalledTools.require("python3").toString(), "counter.py", "counter", "a"),
                List.of(InstalledTools.require("node").toString(), "counter.mjs", "counter", "a"),
                List.of(binary, "counter", "a"));
        Process build = start("", List.of(go, "build", "-o", binary, "counter.go"));
        assertThat(build.waitFor(5, TimeUnit.MINUTES) && build.exitValue() == 0)
                .as(output())
                .isTrue();

        try (TestNode node = ClusterSpec.embedded("checkpoint-clients").startOne(folder);
                Coordinator coordinator = Coordinator.connect(node.api())) {
            Membership first = coordinator.join(MEMBER);
            CountDownLatch working = new CountDownLatch(1);
            first.whilePrimary(epoch -> {
                try {
                    working.countDown();
                    new CountDownLatch(1).await();
                } finally {
                    first.writeCheckpoints(epoch, Map.of("count", "1")); // while it is replaced
                }
            });
            await().atMost(PATIENCE).until(() -> working.getCount() == 0);
            assertStatesLeaseAndSpreads(node);

            int count = 1;
            for (List<String> program : programs) {
                String line = "primary number " + ++count;
                start(node.url(), program);
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(output()).contains(line));
                assertStatesLeaseAndSpreads(node);
            }

            Membership last = coordinator.join(MEMBER);
            await().atMost(PATIENCE).until(last::isPrimary);
            assertThat(last.checkpoints(last.lease().orElseThrow().epoch()).values())
                    .isEqualTo(Map.of("count", "4"));
            assertThat(node.rest().read("/v1/pools/counter/history").toString())
                    .contains("CAUSE_LEFT")
                    .doesNotContain("EXPIRED");
            await().atMost(PATIENCE).until(() -> processes.stream().noneMatch(Process::isAlive));
        }
    }

    private static void assertStatesLeaseAndSpreads(TestNode node) throws IOException, InterruptedException {
        JsonObject pool = node.rest().read("/v1/pools/counter").getAsJsonObject("pool");
        assertThat(pool.getAsJsonObject("settings").get("leaseTtlMs").getAsLong())
                .isEqualTo(20_000);
        assertThat(node.rest().read("/v1/pools/counter/instances/a").toString())
                .contains("\"priority\":" + MEMBER.effectivePriority() + ",");
    }

    private Process start(String url, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(CLIENTS.resolve("examples/counter").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("output").toFile()));
        builder.environment().put("COORDINATOR_URLS", url);
        builder.environment().put("PYTHONPATH", CLIENTS.resolve("python").toString());
        builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        builder.environment().put("GOCACHE", GoProgram.CACHE.toString());
        builder.environment().put("GOPROXY", "off");
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private String output() throws IOException {
        return Files.readString(folder.resolve("output"));
    }
}
