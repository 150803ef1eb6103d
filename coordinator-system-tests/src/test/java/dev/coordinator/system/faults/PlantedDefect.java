package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.faults.check.Property;
import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Defects of the product that a run must find. Each replaces a text in one source file. */
enum PlantedDefect {
    /** Cluster time runs too fast, so leases expire early. */
    EARLY_EXPIRY(
            Property.NO_EARLY_END,
            "coordinator-server",
            "server/replication/LeaderClock",
            "baseNanos) / 1_000_000",
            "baseNanos) / 600_000"),
    /** The writes of one checkpoint are confirmed, but not stored. */
    DROPPED_CHECKPOINT(
            Property.CHECKPOINTS_HANDED_OVER,
            "coordinator-lease",
            "lease/CheckpointProcessor",
            "store(pool, after, growth, write.epoch()",
            "store(pool, write.values().containsKey(\"c1\") ? before.values() : after,"
                    + " write.values().containsKey(\"c1\") ? 0 : growth, write.epoch()"),
    /** Each node answers reads from its own state. */
    STALE_READ(
            Property.LINEARIZABLE_READS,
            "coordinator-server",
            "server/api/call/QueryExecutor",
            "reader.readLinearizable(",
            "reader.readStale("),
    /** A leader that makes no progress stays the leader. */
    STALLED_LEADER_STAYS(
            Property.CHECK_INS_SUCCEED,
            "coordinator-server",
            "server/membership/ProgressRule",
            "MIN_LIMIT = Duration.ofSeconds(2)",
            "MIN_LIMIT = Duration.ofHours(2)"),
    /** A drained or stalled node never stands for election. Only the liveness mode finds that. */
    DRAINED_NODE_NEVER_STANDS(
            Property.CHECK_INS_SUCCEED,
            "coordinator-server",
            "server/raft/CandidacyRule",
            "timeouts(TIMEOUTS_YIELDED, node)",
            "Duration.ofDays(1)"),
    /** The agent takes a closed connection for the exit of its process. */
    TRUSTED_CLOSE(
            Property.LIVING_PROCESS_KEEPS_LEASE,
            "coordinator-host",
            "host/agent/ProcessWatches",
            "PeerProcess.set(connection, monitor.peerOf(connection));",
            """
            int pid = monitor.peerOf(connection);
            PeerProcess.set(connection, pid);
            connection.closeFuture().addListener(closed -> {
                synchronized (this) {
                    List.copyOf(watches.values()).stream().filter(watch -> watch.pid == pid).forEach(this::exited);
                }
            });
            """);

    private static final String COORDCTL = "deploy/lib/coordctl.jar";

    final Property breaks;

    private final String module;
    private final String type;
    private final String correct;
    private final String wrong;

    PlantedDefect(Property breaks, String module, String type, String correct, String wrong) {
        this.breaks = breaks;
        this.module = module;
        this.type = type;
        this.correct = correct;
        this.wrong = wrong;
    }

    boolean isInAgent() {
        return module.equals("coordinator-host");
    }

    /** Installs the server and coordctl with these defects into a folder, which then is a release. */
    static Path install(List<PlantedDefect> defects, Path folder) throws IOException {
        Files.createDirectories(folder.resolve("deploy/bin"));
        for (String script : List.of("deploy/bin/coordinator-server", "deploy/bin/coordctl")) {
            Files.copy(
                    ServerProcess.THIS_RELEASE.resolve(script),
                    folder.resolve(script),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Path lib = Files.createDirectories(folder.resolve("deploy/lib/server"));
        for (Path jar : filesIn(ServerProcess.THIS_RELEASE.resolve("coordinator-server/target/dist/lib"))) {
            Files.copy(jar, lib.resolve(jar.getFileName()));
        }
        Files.copy(ServerProcess.THIS_RELEASE.resolve("coordinator-cli/target/coordctl.jar"), folder.resolve(COORDCTL));
        for (PlantedDefect defect : defects) {
            Path jar = defect.isInAgent() ? folder.resolve(COORDCTL) : defect.jarIn(lib);
            defect.plant(jar, Files.createDirectory(folder.resolve(defect.name())));
        }
        return folder;
    }

    private Path jarIn(Path lib) throws IOException {
        return filesIn(lib).stream()
                .filter(file -> file.getFileName().toString().startsWith(module + "-"))
                .findFirst()
                .orElseThrow();
    }

    /** Writes the source file with this defect into a folder. */
    Path writeSource(Path work) throws IOException {
        Path original = ServerProcess.THIS_RELEASE.resolve(module + "/src/main/java/dev/coordinator/" + type + ".java");
        String source = Files.readString(original);
        assertThat(source.contains(correct))
                .as("%s needs '%s' in %s", this, correct, original)
                .isTrue();
        return Files.writeString(work.resolve(original.getFileName()), source.replace(correct, wrong));
    }

    private void plant(Path jar, Path work) throws IOException {
        Path changed = writeSource(work);
        Path classes = Files.createDirectory(work.resolve("classes"));
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-nowarn",
                        "-encoding",
                        "UTF-8",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        classes.toString(),
                        changed.toString());
        assertThat(status).as("compilation of %s", this).isZero();
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            for (Path file : filesIn(classes)) {
                Files.copy(
                        file,
                        entries.getPath(classes.relativize(file).toString()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
