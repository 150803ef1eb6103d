package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.cli.Leftover.Outcome;
import dev.coordinator.system.cli.Leftover.Trait;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every row of the {@linkplain Leftover#TABLE table} as a job of one {@code coordctl cron}, lets a fault happen, and
 * checks which processes are left.
 *
 * <p>By default it tries a few situations, and {@code -Dleftovers.all=true} tries all.
 */
@Timeout(300)
@Tag("integration")
final class LeftoversIT {

    private static final boolean TRIES_ALL = Boolean.getBoolean("leftovers.all");
    private static final Duration LEASE_TTL = Duration.ofSeconds(20);
    private static final String AS_NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups";
    private static final Path PM2 =
            Path.of("target/openapi-tools/node_modules/.bin/pm2").toAbsolutePath();

    enum Fault {
        LOST_LEASE,
        PROGRAM_CRASHES,
        COORDCTL_KILLED,
        COORDCTL_FROZEN
    }

    enum Identity {
        ROOT(""),
        USER(AS_NOBODY),
        /** Root with the default capabilities of Docker. */
        CONTAINER(
                "setpriv --inh-caps=-all --bounding-set=-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,"
                        + "+setpcap,+net_bind_service,+net_raw,+sys_chroot,+mknod,+audit_write,+setfcap");

        private final String wrapper;

        Identity(String wrapper) {
            this.wrapper = wrapper;
        }
    }

    record Situation(Fault fault, Identity identity, boolean usesStandIn, boolean hasSlowRows) {

        boolean has(Leftover row) {
            boolean needsNativeGuard =
                    row.is(Trait.NEEDS_ADOPTION) || (row.is(Trait.NEEDS_PARENT) && fault == Fault.PROGRAM_CRASHES);
            return (hasSlowRows || !row.is(Trait.SLOW))
                    && !(identity == Identity.USER && row.is(Trait.NEEDS_ROOT))
                    && !(identity == Identity.CONTAINER && row.is(Trait.NEEDS_SIGNS))
                    && !(usesStandIn && needsNativeGuard)
                    // The checkout may be closed to other users.
                    && (!row.command().contains("$PM2") || identity != Identity.USER);
        }
    }

    /** What all situations share, where every user can read it. */
    @TempDir
    private static Path shared;

    private static String path = "";

    @TempDir
    private Path folder;

    private ClusterFixture cluster;

    /** By the name of the row. A server may remove the file with its id before it has ended. */
    private final Map<String, ProcessHandle> seen = new ConcurrentHashMap<>();

    static Stream<Situation> situations() {
        if (!TRIES_ALL) {
            return Stream.of(
                    new Situation(Fault.PROGRAM_CRASHES, Identity.ROOT, false, true),
                    new Situation(Fault.COORDCTL_FROZEN, Identity.USER, false, false),
                    new Situation(Fault.COORDCTL_KILLED, Identity.CONTAINER, false, false),
                    new Situation(Fault.COORDCTL_KILLED, Identity.ROOT, true, false));
        }
        return Stream.of(false, true)
                .flatMap(usesStandIn -> Stream.of(Identity.values())
                        .flatMap(identity -> Stream.of(Fault.values())
                                .map(fault -> new Situation(fault, identity, usesStandIn, true))));
    }

    @BeforeAll
    static void prepareSoftware() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can change the user");
        Stream.of("cc", "python3", "node", "sudo", "tmux", "screen", "nginx", "gunicorn", "start-stop-daemon")
                .forEach(InstalledTools::require);
        InstalledTools.requireNpmPackage("pm2");
        Optional<Path> postgres = Stream.ofNullable(
                        Path.of("/usr/lib/postgresql").toFile().listFiles())
                .flatMap(Stream::of)
                .map(version -> version.toPath().resolve("bin"))
                .filter(bin -> Files.exists(bin.resolve("initdb")))
                .findFirst();
        InstalledTools.require(postgres.isPresent(), "PostgreSQL");
        path = postgres.orElseThrow() + ":/usr/sbin:/usr/bin:/sbin:/bin:"
                + InstalledTools.require("node").getParent();
        Path release = ServerProcess.THIS_RELEASE;
        Files.copy(release.resolve("deploy/bin/coordctl"), shared.resolve("coordctl"));
        Files.copy(release.resolve("coordinator-cli/target/coordctl.jar"), shared.resolve("coordctl.jar"));
        shell(
                shared,
                "chmod 1777 . && " + AS_NOBODY + " initdb --no-sync -U test database >/dev/null && chmod -R a+rX .");
    }

    @BeforeEach
    void startNode() throws Exception {
        cluster = new ClusterFixture(folder, 1);
        Files.writeString(folder.resolve("work"), "#!/bin/sh\necho $$ >\"$1\"\nexec sleep 600\n");
        Files.writeString(folder.resolve("nginx.conf"), "events {}\n");
        Files.writeString(
                folder.resolve("Parent.java"),
                "class Parent { public static void main(String[] command) throws Exception {"
                        + " new ProcessBuilder(command).start().waitFor(); } }");
        shell(folder, "chmod 1777 . && chmod a+rx work nginx.conf Parent.java");
    }

    /** The cluster finds the processes by their environment, which some servers overwrite. */
    @AfterEach
    void stopEverything() {
        for (Leftover row : Leftover.TABLE) {
            processOf(row)
                    .ifPresent(process -> Stream.concat(process.descendants(), Stream.of(process))
                            .toList()
                            .forEach(ProcessHandle::destroy));
            read(folder.resolve(row.name() + "/pm2.pid")).ifPresent(ProcessHandle::destroyForcibly);
        }
        await("the end of the daemons").until(() -> Leftover.TABLE.stream().noneMatch(this::isAlive));
        cluster.close();
    }

    @ParameterizedTest
    @MethodSource("situations")
    void workEndsWithTheLeaseAndDaemonsStay(Situation situation) throws Exception {
        List<Leftover> rows = Leftover.TABLE.stream().filter(situation::has).toList();
        Process coordctl = startCron(situation, rows);
        rows.forEach(this::requestRun);
        rows.forEach(row -> awaitReady(row, situation));
        assertThat(rows).allMatch(this::isAlive);

        long start = System.nanoTime();
        cause(situation.fault(), coordctl, rows);
        await("the end of the work")
                .until(() -> rows.stream().noneMatch(row -> row.outcome() == Outcome.STOPPED && isAlive(row))
                        || System.nanoTime() - start > LEASE_TTL.toNanos());
        Map<String, Outcome> inTime = outcomes(rows);
        await("the end of the guards")
                .untilAsserted(() -> assertThat(cluster.guards())
                        .map(LeftoversIT::describeWithDescendants)
                        .as("guards that stay, after%n%s", Files.readString(folder.resolve("log")))
                        .isEmpty());

        assertThat(rows)
                .filteredOn(row -> inTime.get(row.name()) != row.outcome())
                .as("rows with the other outcome in %s", situation)
                .isEmpty();
        assertThat(outcomes(rows)).isEqualTo(inTime);
    }

    private static List<String> describeWithDescendants(ProcessHandle guard) {
        return Stream.concat(Stream.of(guard), guard.descendants())
                .map(process -> process.pid() + " " + process.info())
                .toList();
    }

    private Map<String, Outcome> outcomes(List<Leftover> rows) {
        Map<String, Outcome> outcomes = new TreeMap<>();
        rows.forEach(row -> outcomes.put(row.name(), isAlive(row) ? Outcome.STAYS : Outcome.STOPPED));
        return outcomes;
    }

    private void cause(Fault fault, Process coordctl, List<Leftover> rows) throws Exception {
        switch (fault) {
            case LOST_LEASE -> cluster.nodes().kill(0);
            case COORDCTL_KILLED -> coordctl.destroyForcibly();
            case COORDCTL_FROZEN -> ClusterFixture.signal("STOP", coordctl.pid());
            case PROGRAM_CRASHES -> {
                List<Leftover> running =
                        rows.stream().filter(row -> row.is(Trait.FOREGROUND)).toList();
                running.forEach(row -> read(folder.resolve(row.name() + ".first"))
                        .orElseThrow()
                        .destroyForcibly());
                running.forEach(row -> awaitLog(row, "The run for .* exited with 137"));
                coordctl.destroy();
            }
        }
    }

    private Process startCron(Situation situation, List<Leftover> rows) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "HOME=" + folder,
                "PM2=" + PM2,
                "DATABASE=" + shared.resolve("database"),
                "AS_USER=" + (situation.identity() == Identity.USER ? "" : AS_NOBODY)));
        for (Leftover row : rows) {
            String own = folder.resolve(row.name()).toString();
            lines.add("# name: " + row.name());
            lines.add(
                    row.is(Trait.DECLARES_STOP)
                            ? "# daemons: stop"
                            : row.is(Trait.DECLARES_KEEP) ? "# daemons: keep" : "#");
            lines.add("0 0 29 2 * echo $$ >" + own + ".first; "
                    + row.command()
                            .replace("{work}", folder.resolve("work") + " {pid}")
                            .replace("{pid}", own + ".pid")
                            .replace("{name}", own));
        }
        Path crontab = Files.write(folder.resolve("table"), lines);
        assertThat(crontab.toFile().setReadable(true, false)).isTrue();
        return cluster.started(ClusterFixture.withCleanEnvironment(
                        Map.of(
                                "COORDCTL_ENDPOINTS",
                                cluster.nodes().endpointList(),
                                "COORDCTL_ARCHIVE",
                                "manual",
                                "COORDCTL_JAVA_OPTS",
                                situation.usesStandIn() ? "-Dcoordctl.guard=shell" : "",
                                "PATH",
                                path,
                                "HOME",
                                folder.toString()),
                        "sh",
                        "-c",
                        "exec " + situation.identity().wrapper + " \"$@\"",
                        "sh",
                        shared.resolve("coordctl").toString(),
                        "cron",
                        "--id=a",
                        "--lease-ttl=" + LEASE_TTL.toSeconds() + "s",
                        "--stop-timeout=2s",
                        "--wait-for-jobs=0s",
                        "--state-dir=" + folder.resolve("state"),
                        crontab.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile()));
    }

    private void requestRun(Leftover row) {
        awaitLog(row, "The next run is due");
        await("a request for " + row.name()).until(() -> cluster.run("jobs", "run", "cron/table", row.name()) == 0);
    }

    /** A daemon is never silent. */
    private void awaitReady(Leftover row, Situation situation) {
        await(row.name())
                .untilAsserted(() -> assertThat(processOf(row))
                        .as("%s in%n%s", row, Files.readString(folder.resolve("log")))
                        .isPresent());
        if (!row.is(Trait.FOREGROUND)) {
            awaitLog(row, "The run for .* exited with 0");
        }
        if (row.outcome() == Outcome.STAYS && !situation.usesStandIn()) {
            awaitLog(row, ".*stays outside the lease");
        }
    }

    private void awaitLog(Leftover row, String pattern) {
        await(row.name() + ": " + pattern)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(folder.resolve("log"))
                        .content()
                        .containsPattern("Job " + row.name() + ": " + pattern));
    }

    private Optional<ProcessHandle> processOf(Leftover row) {
        read(folder.resolve(row.name() + ".pid")).ifPresent(process -> seen.putIfAbsent(row.name(), process));
        return Optional.ofNullable(seen.get(row.name()));
    }

    private boolean isAlive(Leftover row) {
        return processOf(row)
                .filter(process -> process.isAlive() && !isZombie(process))
                .isPresent();
    }

    private static boolean isZombie(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/stat")).contains(") Z ");
        } catch (IOException reaped) {
            return true;
        }
    }

    private static Optional<ProcessHandle> read(Path idFile) {
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(idFile).strip()));
        } catch (IOException | NumberFormatException notWritten) {
            return Optional.empty();
        }
    }

    private static void shell(Path directory, String line) throws Exception {
        Process shell = ClusterFixture.withCleanEnvironment(Map.of("PATH", path), "sh", "-c", line)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> output = shell.inputReader().lines().toList();
        assertThat(shell.waitFor()).as("%s", output).isZero();
    }
}
