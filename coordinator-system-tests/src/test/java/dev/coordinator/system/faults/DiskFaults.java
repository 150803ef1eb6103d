package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Faults of disks and their files, each with the remedy that the manual gives. */
final class DiskFaults {

    private static final int UNUSABLE_DATA = 3;

    /** JRaft doesn't say why it can't create the folder of a snapshot. */
    private static final Pattern FAILED_WRITE = Pattern.compile("No space left|event=snapshot-failed");

    private DiskFaults() {}

    /** The log has reserved its space, so the next snapshot may be the first write that fails. */
    static AutoCloseable fill(Stage stage) throws IOException, InterruptedException {
        int victim = stage.leader();
        stage.impair(List.of(victim));
        ServerProcess process = stage.nodes.process(victim);
        int logged = process.output().length();
        stage.disks.get(victim).fill();
        return () -> {
            Threads.awaiting("a write that fails")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        stage.disks.get(victim).fill(); // The node may have deleted a snapshot.
                        return !process.isAlive()
                                || FAILED_WRITE.matcher(process.output()).find(logged);
                    });
            stage.disks.get(victim).free();
        };
    }

    static AutoCloseable fail(Stage stage) throws IOException {
        int victim = stage.leader();
        stage.impair(List.of(victim));
        stage.disks.get(victim).disconnect();
        return () -> {
            awaitExit(stage, victim, Stage.FAIL_STOP);
            stage.disks.get(victim).reconnect();
        };
    }

    static AutoCloseable cutPower(Stage stage) throws IOException, InterruptedException {
        stage.impair(stage.all);
        for (LoopDisk disk : stage.disks) {
            disk.disconnect();
        }
        NodeFaults.kill(stage, stage.all);
        return () -> {
            for (LoopDisk disk : stage.disks) {
                disk.reconnect();
            }
        };
    }

    static AutoCloseable damage(Stage stage) throws IOException, InterruptedException {
        int victim = stage.leader();
        // RocksDB begins a new file after a snapshot. Damage in its last write would be that of a power cut.
        Threads.waitFor(
                "a log with many writes",
                () -> longestLog(stage, victim).toFile().length() > 4_096);
        NodeFaults.kill(stage, List.of(victim));
        Path log = longestLog(stage, victim);
        byte[] bytes = Files.readAllBytes(log);
        int from = stage.random.nextInt(bytes.length / 2);
        for (int i = from; i < from + 16; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
        Files.write(log, bytes);
        return () -> replaceAfterRefusal(stage, victim);
    }

    private static Path longestLog(Stage stage, int node) throws IOException {
        try (Stream<Path> files = Files.list(stage.data(node).resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    static AutoCloseable wipe(Stage stage) throws IOException, InterruptedException {
        int victim = stage.leader();
        NodeFaults.kill(stage, List.of(victim));
        empty(stage, victim);
        return () -> replaceAfterRefusal(stage, victim);
    }

    /** The copy is taken while the node is frozen, like a snapshot of its machine. */
    static AutoCloseable restore(Stage stage) throws Exception {
        int victim = stage.leader();
        stage.impair(List.of(victim));
        AutoCloseable frozen = NodeFaults.freeze(stage.nodes.process(victim).handle());
        Shell.run(stage.folder, "rm -rf copy; cp -a n" + victim + "/. copy");
        frozen.close();
        long copied = System.nanoTime();
        Threads.pause(Duration.ofSeconds(1));
        Threads.waitFor("entries that the copy lacks", () -> stage.isUpToDate(victim, copied));
        NodeFaults.kill(stage, List.of(victim));
        empty(stage, victim);
        Shell.run(stage.folder, "cp -a copy/. n" + victim + "/; sync -f n" + victim + "/");
        return () -> {
            long started = System.nanoTime();
            stage.nodes.startAgain(victim);
            ServerProcess process = stage.nodes.process(victim);
            Threads.waitFor("the restored node", () -> !process.isAlive() || stage.isUpToDate(victim, started));
            if (!process.isAlive()) {
                assertThat(process.exitStatus()).isIn(UNUSABLE_DATA, Stage.FAIL_STOP);
                Procedures.rejoin(stage, victim, "replace", "n" + victim);
            }
        };
    }

    private static void replaceAfterRefusal(Stage stage, int node) throws IOException, InterruptedException {
        stage.nodes.startAgain(node);
        awaitExit(stage, node, UNUSABLE_DATA);
        Procedures.rejoin(stage, node, "replace", "n" + node);
    }

    private static void awaitExit(Stage stage, int node, int status) {
        Threads.waitFor("the end of n" + node, () -> !stage.nodes.process(node).isAlive());
        assertThat(stage.nodes.process(node).exitStatus())
                .as("status of n%d", node)
                .isEqualTo(status);
    }

    static void empty(Stage stage, int node) throws IOException, InterruptedException {
        Shell.run(stage.data(node), "find . -mindepth 1 -delete");
    }
}
