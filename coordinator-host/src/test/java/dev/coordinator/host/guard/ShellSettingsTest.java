package dev.coordinator.host.guard;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.host.linux.SystemTool;
import dev.coordinator.host.run.CheckpointExchange;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ShellSetting;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The scripts of {@code coordctl run}, when its caller has exported settings for shells. */
@FullTier("starts processes")
final class ShellSettingsTest {

    @TempDir
    private Path folder;

    private final List<ProcessHandle> started = new ArrayList<>();

    @AfterEach
    void killRemainingProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    @ParameterizedTest
    @EnumSource
    void theStandInPassesTheCallersEnvironmentOnAndKillsItsProgram(ShellSetting setting) throws Exception {
        Process coordctl = start(
                setting,
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Coordctl.class.getName(),
                folder.toString());
        await("the last program").until(() -> folder.resolve("ready").toFile().length() > 0 || !coordctl.isAlive());
        assertThat(output()).isEqualTo("137\n");
        coordctl.descendants().forEach(started::add);
        ProcessHandle program = ProcessHandle.of(Long.parseLong(Files.readString(folder.resolve("ready"))))
                .orElseThrow();
        assertThat(environmentOf(program.pid())).containsExactlyInAnyOrderElementsOf(environmentOf(coordctl.pid()));

        coordctl.destroyForcibly();

        await("the end of the program").until(() -> !program.isAlive());
    }

    @ParameterizedTest
    @EnumSource
    void aProgramWritesAndReadsCheckpoints(ShellSetting setting) throws Exception {
        Path command = Files.writeString(
                folder.resolve("checkpoint"), CheckpointExchange.script(Path.of(SystemTool.BASH.path())));
        assertThat(command.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("values"), ProcessHandle.current().pid() + " false\nA 1\na 2/3\n");

        assertSucceeds(start(setting, command.toString(), "get", "a"), "2/3\n");

        Process write = start(setting, command.toString(), "set", "a", "b=c");
        await("the request").until(() -> request().isPresent() || !write.isAlive());
        String request = request().orElseThrow().toString();
        assertThat(Path.of(request)).hasContent("0\0a\0b=c\0");
        Files.writeString(Path.of(request.replace(".request", ".reply")), "\n");
        assertSucceeds(write, "");
    }

    @Test
    void theCommandForCheckpointsNamesTheBashOfThisHost() {
        assertThat(CheckpointExchange.script(Path.of("/nix/bin/bash"))).startsWith("#!/nix/bin/bash -p\n# Reads");
    }

    private Optional<Path> request() throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".request")).findFirst();
        }
    }

    private Process start(ShellSetting setting, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        builder.environment().putAll(setting.variables(folder));
        Process process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    private void assertSucceeds(Process process, String expectedOutput) throws Exception {
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(output()).isEqualTo(expectedOutput);
        assertThat(process.exitValue()).isZero();
    }

    private String output() throws IOException {
        return Files.readString(folder.resolve("output"));
    }

    private static List<String> environmentOf(long process) throws IOException {
        return List.of(Files.readString(Path.of("/proc/" + process + "/environ"), StandardCharsets.ISO_8859_1)
                .split("\0", -1));
    }

    /** Process that has inherited the setting. It ends a program that ignores its stop signal, and then waits beside another. */
    static final class Coordctl {

        private static final UptimeClock CLOCK = new UptimeClock(Time.system());

        private Coordctl() {}

        public static void main(String[] arguments) throws Exception {
            Path folder = Path.of(arguments[0]);

            GuardedProcess stopped = startProgram();
            stopped.stop(Optional.empty(), CLOCK.hundredths() + 5);
            System.out.println(TestGuards.awaitStatus(stopped));

            GuardedProcess last = startProgram();
            Files.writeString(folder.resolve("ready"), Long.toString(idOf(last)));
            TestGuards.awaitStatus(last);
        }

        private static long idOf(GuardedProcess program) {
            return program.firstSession().orElseThrow().id();
        }

        /** The program is no shell, which would change its own environment. */
        private static GuardedProcess startProgram() throws Exception {
            ProcessSpec spec = new ProcessSpec(List.of("/bin/sleep", "600"), Map.of(), Optional.of("WINCH"), false);
            GuardedProcess program = TestGuards.start(TestGuards.standIn(), spec);
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(PATIENCE)
                    .until(() -> program.hasStarted()
                            && Files.readString(Path.of("/proc/" + idOf(program) + "/cmdline"))
                                    .startsWith("/bin/sleep"));
            return program;
        }
    }
}
