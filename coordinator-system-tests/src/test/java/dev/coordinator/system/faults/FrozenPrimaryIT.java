package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Primaries that write to a real PostgreSQL are frozen until another has taken over. */
@EnabledOnOs(OS.LINUX)
@Tag("alone")
final class FrozenPrimaryIT {

    private static final int MIN_FREEZES = 2;

    /** A freeze misses the time between the read and the write now and then. */
    private static final int MAX_FREEZES = 20;

    private final Map<String, Process> instances = new HashMap<>();

    @AfterEach
    void stop() {
        instances.values().forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void updatesAreLostWithoutFencingAndNoneWithIt(@TempDir Path folder) throws Exception {
        try (PostgresServer database = PostgresServer.start();
                TestNode node = ClusterSpec.embedded("frozen-primary").startOne(folder)) {
            database.sql(CountingPrimary.SCHEMA);
            Threads.waitFor("the node", node.rest()::isReady);
            node.rest()
                    .send(
                            "PATCH",
                            "/v1/pools/" + CountingPrimary.POOL + "/settings",
                            "{\"checkInIntervalMs\": 400, \"leaseTtlMs\": 2000}");
            for (String instance : List.of("a", "b")) {
                List<String> command = FaultRun.java(CountingPrimary.class, "-Xmx96m");
                command.addAll(List.of(instance, node.api(), database.url()));
                instances.put(
                        instance,
                        new ProcessBuilder(command)
                                .redirectErrorStream(true)
                                .redirectOutput(
                                        folder.resolve(instance + ".log").toFile())
                                .start());
            }

            int freezes = 0;
            while (freezes < MIN_FREEZES || (freezes < MAX_FREEZES && !hasLateWrites(database))) {
                freezePrimary(database);
                freezes++;
            }

            System.out.printf(
                    "FAULTS PostgreSQL, %d freezes; counter, writes, lost, rejected: %s%n",
                    freezes,
                    database.sql("SELECT name, writes, writes - value, rejected FROM counters")
                            .lines()
                            .toList());
            assertThat(number(database, "writes - value", "unfenced")).isPositive();
            assertThat(number(database, "rejected", "fenced")).isPositive();
            assertThat(number(database, "writes - value", "fenced")).isZero();
        }
    }

    private static boolean hasLateWrites(PostgresServer database) throws IOException, InterruptedException {
        return number(database, "writes - value", "unfenced") > 0 && number(database, "rejected", "fenced") > 0;
    }

    private void freezePrimary(PostgresServer database) throws Exception {
        awaitWrites(database);
        String primary = writer(database);
        AutoCloseable frozen =
                NodeFaults.freeze(Objects.requireNonNull(instances.get(primary)).toHandle());
        Threads.waitFor("another primary", () -> !writer(database).equals(primary));
        awaitWrites(database);
        frozen.close();
        awaitWrites(database);
    }

    private static void awaitWrites(PostgresServer database) throws IOException, InterruptedException {
        int before = number(database, "writes", "fenced");
        Threads.waitFor("further writes", () -> number(database, "writes", "fenced") > before + 2);
    }

    private static String writer(PostgresServer database) throws IOException, InterruptedException {
        return database.sql("SELECT writer FROM counters WHERE name = 'fenced'");
    }

    private static int number(PostgresServer database, String expression, String counter)
            throws IOException, InterruptedException {
        return Integer.parseInt(database.sql("SELECT " + expression + " FROM counters WHERE name = '" + counter + "'"));
    }
}
