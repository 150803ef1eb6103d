package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The quickstart script, with real processes of the jars that were just packaged. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("operations")
class QuickstartIT {

    private static final Path SCRIPT =
            Path.of("../deploy/quickstart.sh").toAbsolutePath().normalize();
    private static final Pattern PRIMARY = Pattern.compile("(instance-[abc]) .*\\bepoch (\\d+)");

    @TempDir
    private Path parent;

    private Path folder = Path.of("");
    private int portBase;

    @BeforeEach
    void onLinuxOnly() {
        folder = parent.resolve("quick start");
        portBase = freePorts();
        assumeTrue(Files.exists(Path.of("/proc/self/stat")), "the script needs /proc");
    }

    @AfterEach
    void clean() throws Exception {
        if (Files.exists(folder)) {
            run("--clean");
        }
    }

    @Test
    void theDemoShowsAFailoverAndThatLosingTheLeaderEndsNoLease() throws Exception {
        String output = run("--no-build", "--port-base", Integer.toString(portBase));

        List<MatchResult> primaries = PRIMARY.matcher(output).results().toList();
        assertThat(primaries).as(output).hasSize(3);
        assertThat(instance(primaries.get(1))).isNotEqualTo(instance(primaries.get(0)));
        assertThat(epoch(primaries.get(1))).isGreaterThan(epoch(primaries.get(0)));
        assertThat(instance(primaries.get(2))).isEqualTo(instance(primaries.get(1)));
        assertThat(epoch(primaries.get(2))).isEqualTo(epoch(primaries.get(1)));
        assertThat(output).contains("The lease lasts 120 s.", "so the agent ended its lease");
        assertThat(coordctl("history", "demo")).contains("the process has died");
        assertThat(coordctl("doctor", "-o", "json"))
                .contains("\"findings\"")
                .doesNotContain("no node responds", "lease_ttl", "safety_margin");

        kill("n1");
        kill("n2");
        kill("agent");
        assertThat(run("--no-build")).contains("n1 was restarted", "n2 was restarted", "The agent was restarted");
        List<ProcessHandle> instances = List.of(process("instance-a"), process("instance-b"), process("instance-c"));
        run("--clean");
        assertThat(folder).doesNotExist();
        assertThat(instances).allMatch(instance -> instance.info().commandLine().isEmpty(), "has ended");
        assertThat(leftProcesses()).isEmpty();
    }

    @Test
    void theDemoWorksWithTheToolsOfBusyBox() throws Exception {
        Path tools = Files.createDirectory(parent.resolve("tools"));
        String busybox = InstalledTools.require("busybox").toString();
        assertThat(end(List.of(busybox, "--install", "-s", tools.toString())).status())
                .isZero();
        Files.createDirectories(parent.resolve("deploy/bin"));
        for (String script : List.of("quickstart.sh", "bin/coordctl", "bin/coordinator-server")) {
            String text = Files.readString(SCRIPT.resolveSibling(script));
            assertThat(text).contains("{/bin,/usr/bin}");
            Path copy = Files.writeString(
                    parent.resolve("deploy/" + script), text.replace("{/bin,/usr/bin}", "'" + tools + "'"));
            assertThat(copy.toFile().setExecutable(true)).isTrue();
        }
        for (String part : List.of("clients", "coordinator-cli", "coordinator-server")) {
            Files.createSymbolicLink(parent.resolve(part), Path.of("..", part).toRealPath());
        }
        folder = parent.resolve("new/folder");

        Ended ended = end(List.of(
                "env",
                "PATH=" + tools,
                "JAVA_HOME=" + System.getProperty("java.home"),
                parent + "/deploy/quickstart.sh",
                "--dir",
                folder.toString(),
                "--no-build",
                "--port-base",
                Integer.toString(portBase)));

        assertThat(ended.status()).as(ended.printed()).isZero();
        assertThat(ended.printed())
                .containsPattern("became primary \\d+\\.\\d+ s later")
                .contains("so the agent ended its lease");
    }

    private static String instance(MatchResult primary) {
        return primary.group(1);
    }

    private static long epoch(MatchResult primary) {
        return Long.parseLong(primary.group(2));
    }

    @Test
    void aPortInUseIsReportedBeforeAnythingIsStarted() throws Exception {
        try (ServerSocket taken = new ServerSocket(portBase + 11, 1, InetAddress.getLoopbackAddress())) {
            Ended ended = end("--no-build", "--port-base", Integer.toString(portBase));

            assertThat(ended.status()).isEqualTo(1);
            assertThat(ended.printed())
                    .contains(Integer.toString(taken.getLocalPort()))
                    .contains("--port-base");
            assertThat(leftProcesses()).isEmpty();
        }
    }

    @Test
    void aForeignFolderIsNotTouched() throws Exception {
        Path mine = Files.createDirectories(parent.resolve("mine"));
        Path precious = mine.resolve("precious");
        Files.writeString(precious, "keep");

        assertThat(end(mine, "--clean").status()).isEqualTo(1);
        assertThat(end(mine, "--no-build").status()).isEqualTo(1);
        assertThat(precious).hasContent("keep");
    }

    /** A process that the script started, by the id that it recorded. */
    private ProcessHandle process(String name) throws IOException {
        String recorded = Files.readString(folder.resolve("run").resolve(name + ".pid"));
        return ProcessHandle.of(Long.parseLong(recorded.substring(0, recorded.indexOf(' '))))
                .orElseThrow();
    }

    private void kill(String name) throws Exception {
        ProcessHandle process = process(name);
        assertThat(process.destroyForcibly()).isTrue();
        process.onExit().get(1, TimeUnit.MINUTES);
    }

    private record Ended(int status, String printed) {}

    private String run(String... options) throws Exception {
        Ended ended = end(options);
        assertThat(ended.status()).as(ended.printed()).isZero();
        return ended.printed();
    }

    private Ended end(String... options) throws Exception {
        return end(folder, options);
    }

    private Ended end(Path where, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("bash", SCRIPT.toString(), "--dir", where.toString()));
        command.addAll(List.of(options));
        return end(command);
    }

    private String coordctl(String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(SCRIPT.resolveSibling("bin/coordctl").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--timeout", "60s", "--endpoints", "127.0.0.1:" + portBase));
        return end(command).printed();
    }

    private Ended end(List<String> command) throws Exception {
        Path printed = Files.createTempFile(parent, "said", ".txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(printed.toFile())
                .start();
        try {
            assertThat(process.waitFor(4, TimeUnit.MINUTES))
                    .as(Files.readString(printed))
                    .isTrue();
        } finally {
            process.destroy();
        }
        return new Ended(process.exitValue(), Files.readString(printed));
    }

    /** Nodes name the folder in their command lines, the agent the ports. */
    private List<String> leftProcesses() {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .filter(line -> line.contains(folder.toString()) || line.contains("127.0.0.1:" + portBase))
                .toList();
    }

    /** The first of six ports that are free now, below those that the system gives to outgoing connections. */
    private static int freePorts() {
        int first = 21_000 + (int) (ProcessHandle.current().pid() % 300) * 30;
        return IntStream.range(0, 100)
                .map(turn -> first + turn * 22)
                .filter(base -> IntStream.of(0, 1, 10, 11, 20, 21).allMatch(offset -> isFree(base + offset)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
