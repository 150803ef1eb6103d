package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.MeasuredRelease;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of the starts of {@code coordctl} and of a node, and of the memory of an agent, beside an earlier release.
 * Both releases are installed, and use mutual TLS and default settings. They take turns. Asserts no time.
 *
 * <p>Run it with {@code -Plong -Drun=footprint}
 */
@Tag("footprint")
final class FootprintFigures {

    private static final int STARTS = Integer.getInteger("footprint.starts", 9);

    /** Each of them has three instances. */
    private static final int POOLS_BEHIND_AGENT = 1_667;

    /** An agent returns the memory of its start after a minute. */
    private static final Duration AGENT_IN_USE = Duration.ofSeconds(65);

    /** A node begins with it half a minute after its start. */
    private static final Duration WRITING_AN_ARCHIVE = Duration.ofMinutes(3);

    /** In the output of bash's {@code times}. */
    private static final Pattern TIME = Pattern.compile("(\\d+)m(\\d+)[.,](\\d{3})s");

    @TempDir
    private static Path folder;

    private static final ComparisonTable TABLE = new ComparisonTable("FOOTPRINT", "earlier release");
    private static InstalledRelease earlierRelease;
    private static InstalledRelease presentRelease;
    private static NodeCluster earlier;
    private static NodeCluster present;

    @BeforeAll
    static void start() throws Exception {
        earlierRelease = MeasuredRelease.EARLIER.install(folder.resolve("earlier"));
        presentRelease = MeasuredRelease.PRESENT.install(folder.resolve("present"));
        earlier = ComparedClusters.startOwn(earlierRelease.root(), folder);
        present = ComparedClusters.startOwn(presentRelease.root(), folder);
    }

    @AfterAll
    static void stop() {
        TABLE.printMedians();
        earlier.stop();
        present.stop();
    }

    @Test
    void statusFromTheArchive() throws Exception {
        compareStatus("the archive", linkedCommand(earlierRelease), linkedCommand(presentRelease));
    }

    @Test
    void statusFromTheSingleFile() throws Exception {
        compareStatus("the single file", singleFile(earlierRelease), singleFile(presentRelease));
    }

    /** A link to coordctl, as the packages have it, in an installation that has no class archive yet. */
    private static Path linkedCommand(InstalledRelease release) throws IOException {
        Path home = Files.createTempDirectory(folder, "linked");
        return Files.createSymbolicLink(
                home.resolve("coordctl"),
                InstalledRelease.unpackArchive(release.archive(), home).script("coordctl"));
    }

    private static Path singleFile(InstalledRelease release) throws Exception {
        Path file = Files.createTempDirectory(folder, "single").resolve("coordctl");
        run(
                Map.of(),
                ServerProcess.THIS_RELEASE.resolve("deploy/package/single-file").toString(),
                release.script("coordctl").toString(),
                release.script("../lib/coordctl.jar").toString(),
                file.toString());
        return file;
    }

    /** The first use of the present command creates its class archive, as it does for users. */
    private static void compareStatus(String source, Path earlierCommand, Path presentCommand) throws Exception {
        Path cache = Files.createTempDirectory(folder, "cache");
        TABLE.add(
                "ms of CPU for the first status from " + source + ", without the writer of the archive",
                cpuMillisOfStatus(earlierCommand, earlier, cache),
                cpuMillisOfStatus(presentCommand, present, cache));
        awaitClassArchive(cache.resolve("coordinator"));
        for (int run = 0; run < STARTS; run++) {
            TABLE.add(
                    "ms of CPU for status from " + source,
                    cpuMillisOfStatus(earlierCommand, earlier, cache),
                    cpuMillisOfStatus(presentCommand, present, cache));
        }
    }

    private static void awaitClassArchive(Path cache) {
        await("the class archive").atMost(WRITING_AN_ARCHIVE).until(() -> {
            try (Stream<Path> files = Files.list(cache)) {
                List<String> names = files.map(Path::toString).toList();
                return names.stream().anyMatch(name -> name.endsWith(".jsa"))
                        && names.stream().noneMatch(name -> name.endsWith(".list"));
            }
        });
    }

    private static double cpuMillisOfStatus(Path coordctl, NodeCluster nodes, Path cache) throws Exception {
        Map<String, String> environment = new HashMap<>(connectionTo(nodes));
        // The benchmark may run in a container, where coordctl creates no archive by default.
        environment.putAll(Map.of("XDG_CACHE_HOME", cache.toString(), "COORDCTL_ARCHIVE", "automatic"));
        String times = run(environment, "bash", "-ec", "\"$0\" status >/dev/null; times", coordctl.toString());
        return TIME.matcher(times)
                .results()
                .skip(2) // The times of the shell itself.
                .mapToDouble(time ->
                        Integer.parseInt(time.group(1)) * 60_000 + Integer.parseInt(time.group(2) + time.group(3)))
                .sum();
    }

    @Test
    void restartOfAFollower() throws Exception {
        for (int run = 0; run < STARTS; run++) {
            Start ofEarlier = restartFollower(earlier);
            Start ofPresent = restartFollower(present);
            TABLE.add("ms of CPU until a node is ready", ofEarlier.cpuMillis(), ofPresent.cpuMillis());
            TABLE.add("ms until a node is ready", ofEarlier.millis(), ofPresent.millis());
        }
    }

    /** The image that Maven builds has no class archive. Its entry point names a folder in which the node keeps one. */
    @Test
    void restartOfAFollowerAsInTheImage() throws Exception {
        Path classes = Files.createTempDirectory(folder, "classes");
        InstalledRelease image =
                InstalledRelease.unpackArchive(presentRelease.archive(), Files.createTempDirectory(folder, "image"));
        NodeCluster nodes = ComparedClusters.ownNodes(image.root())
                .withEnvironment(Map.of("COORDINATOR_ARCHIVE", classes.toString()))
                .start(Files.createTempDirectory(folder, "nodes"));
        try {
            awaitClassArchive(classes);
            for (int run = 0; run < STARTS; run++) {
                TABLE.add(
                        "ms of CPU until a node is ready, with the archive in its volume",
                        restartFollower(earlier).cpuMillis(),
                        restartFollower(nodes).cpuMillis());
            }
        } finally {
            nodes.stop();
        }
    }

    private record Start(double cpuMillis, double millis) {}

    /** A node is ready when it logs {@code event=started}, and notifies systemd. */
    private static Start restartFollower(NodeCluster nodes) throws Exception {
        TestNode node = nodes.node((nodes.awaitLeader() + 1) % 3);
        node.process().stop();
        int logged = node.output().length();
        long began = System.nanoTime();
        node.start();
        await("the start of the node")
                .pollInterval(Duration.ofMillis(10))
                .until(() -> node.output().indexOf("event=started", logged) >= 0);
        Start start = new Start(cpuMillisWithChildren(node.process().handle()), (System.nanoTime() - began) / 1e6);
        nodes.awaitCaughtUp();
        return start;
    }

    /** With the children of the launch script, which has become this process. */
    private static double cpuMillisWithChildren(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        // After the name come the state and ten other fields, and then four times in hundredths of a second.
        return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                        .skip(11)
                        .limit(4)
                        .mapToDouble(Double::parseDouble)
                        .sum()
                * 10;
    }

    @Test
    void memoryOfAnAgent() throws Exception {
        try (Agent ofEarlier = new Agent(earlierRelease, earlier);
                Agent ofPresent = new Agent(presentRelease, present)) {
            String usualRate = "--rate=" + 3 * POOLS_BEHIND_AGENT / 30;
            List<Process> loads =
                    List.of(ofEarlier.startLoad(AGENT_IN_USE, usualRate), ofPresent.startLoad(AGENT_IN_USE, usualRate));
            for (Process load : loads) {
                awaitSuccess(load);
            }
            TABLE.add("MiB of an agent with 5,000 instances", ofEarlier.residentMib(), ofPresent.residentMib());

            TABLE.add(
                    "MiB of an agent after they have checked in as fast as they can",
                    ofEarlier.residentMibAfterPeak(),
                    ofPresent.residentMibAfterPeak());
        }
    }

    private static final class Agent implements AutoCloseable {

        private final Path socket;
        private final Process process;

        Agent(InstalledRelease release, NodeCluster nodes) throws IOException {
            Path sockets = Files.createTempDirectory(folder, "agent");
            socket = sockets.resolve("api.sock");
            process = ClusterFixture.withCleanEnvironment(
                            connectionTo(nodes), release.script("coordctl").toString(), "agent", "--sockets=" + sockets)
                    .redirectErrorStream(true)
                    .redirectOutput(sockets.resolve("log").toFile())
                    .start();
        }

        Process startLoad(Duration duration, String... options) throws IOException {
            await("the socket of the agent").until(() -> Files.exists(socket));
            List<String> command = new ArrayList<>(List.of(
                    presentRelease.script("coordctl").toString(),
                    "bench",
                    "check-ins",
                    "--endpoints=unix:" + socket,
                    "--among-others",
                    "--pools=" + POOLS_BEHIND_AGENT,
                    "--warm-up=0",
                    "--duration=" + duration.toSeconds() + "s"));
            command.addAll(List.of(options));
            return start(Map.of(), command.toArray(String[]::new));
        }

        double residentMibAfterPeak() throws Exception {
            awaitSuccess(startLoad(Duration.ofSeconds(10)));
            return residentMib();
        }

        double residentMib() throws IOException {
            return ProcessMemory.residentMib(process.toHandle());
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }

    private static Map<String, String> connectionTo(NodeCluster nodes) {
        ClientTls.Own own = nodes.tls().own().orElseThrow();
        return Map.of(
                "COORDCTL_ENDPOINTS", nodes.endpointList(),
                "COORDCTL_CA", nodes.tls().authorities().orElseThrow().toString(),
                "COORDCTL_CERT", own.certificate().toString(),
                "COORDCTL_KEY", own.key().toString());
    }

    private static String run(Map<String, String> environment, String... command) throws Exception {
        return awaitSuccess(start(environment, command));
    }

    private static Process start(Map<String, String> environment, String... command) throws IOException {
        return ClusterFixture.withCleanEnvironment(environment, command)
                .redirectErrorStream(true)
                .start();
    }

    /** Returns the output. */
    private static String awaitSuccess(Process process) throws Exception {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
