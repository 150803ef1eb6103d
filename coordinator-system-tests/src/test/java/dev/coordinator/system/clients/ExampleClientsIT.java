package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.coordinator.system.clients.ExampleClient.Instance;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The example programs as real processes with a real node. Those whose language isn't installed are left out. */
@Execution(ExecutionMode.CONCURRENT) // They mostly wait.
@Tag("operations")
final class ExampleClientsIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private static Path nodeFolder;

    private static TestNode node;

    @TempDir
    Path folder;

    private final List<Instance> instances = new ArrayList<>();
    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        node = ClusterSpec.embedded("example-clients").startOne(nodeFolder);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void killInstances() throws InterruptedException {
        for (Instance instance : instances) {
            instance.kill();
        }
    }

    @ParameterizedTest
    @EnumSource
    void standbyTakesOverWhenThePrimaryDiesIsAskedToStopLeavesOrIsReplaced(ExampleClient client) throws Exception {
        List<String> command = client.command(folder);
        pool = client.name();
        node.rest().send("PATCH", path("/settings"), "{\"checkInIntervalMs\": \"1000\", \"leaseTtlMs\": \"10000\"}");
        Instance first = starts(command, "a");
        await().atMost(PATIENCE).until(first::isPrimary);
        Instance second = starts(command, "b");
        awaitStandby("b");
        assertThat(second.outputLines()).isEmpty();

        first.kill();
        await().atMost(PATIENCE).until(second::isPrimary);
        assertThat(second.epoch()).isGreaterThan(first.epoch());
        assertThat(causeOfTheLastGrant()).isEqualTo("CHANGE_CAUSE_EXPIRED");

        Instance again = starts(command, "a");
        awaitStandby("a");
        switchOverToA(again);
        assertThat(second.last()).isEqualTo("standby");
        assertThat(causeOfTheLastGrant()).isEqualTo("CHANGE_CAUSE_SWITCHOVER");

        awaitStandby("b");
        assertThat(again.stop()).as(again.output()).isEqualTo(client.statusAfterTerm());
        assertThat(again.last()).isEqualTo("standby");
        await().atMost(PATIENCE).until(second::isPrimary);
        assertThat(causeOfTheLastGrant()).isEqualTo("CHANGE_CAUSE_LEFT");

        starts(command, "b");
        await().atMost(PATIENCE).until(() -> !second.isAlive());
        assertThat(second.exitValue()).isEqualTo(1);
        assertThat(second.last()).isEqualTo("standby");
        assertThat(second.output()).contains("another process has replaced this instance");
        assertThat(node.rest().read(path("")).getAsJsonObject("pool").getAsJsonArray("alarms"))
                .isEmpty();
    }

    /** Repeats the request, because the handover is cancelled if a slow machine lets the successor miss a check-in. */
    private void switchOverToA(Instance successor) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> {
                    if (!successor.isPrimary()) {
                        node.rest().send("POST", path(":switchOver"), "{\"to\": \"a\"}");
                    }
                    return successor.isPrimary();
                });
    }

    private String path(String rest) {
        return "/v1/pools/" + pool + rest;
    }

    private Instance starts(List<String> command, String id) throws IOException {
        // The first address is unreachable, like that of a stopped node.
        Instance started = Instance.start(
                command, folder.resolve(instances.size() + ".log"), "http://127.0.0.1:1," + node.url(), pool, id);
        instances.add(started);
        return started;
    }

    private void awaitStandby(String id) {
        await().atMost(PATIENCE).until(() -> node.rest().passesProbe(path("/instances/" + id + ":standby")));
    }

    private String causeOfTheLastGrant() throws IOException, InterruptedException {
        for (var change : node.rest().read(path("/history?newestFirst=true")).getAsJsonArray("changes")) {
            JsonObject each = change.getAsJsonObject();
            if (each.get("kind").getAsString().equals("CHANGE_KIND_GRANTED")) {
                return each.get("cause").getAsString();
            }
        }
        return "";
    }
}
