package dev.coordinator.server.node;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.ShellSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launch scripts with the shells of different systems, and with the settings that a caller has exported for shells. */
@FullTier("starts shells")
final class LaunchShellsTest {

    /** What {@code /bin/sh} is on Debian, on Red Hat and NixOS, and on Alpine. */
    static final List<String> SHELLS = List.of("dash", "bash", "busybox");

    private static final List<String> SCRIPTS = List.of("coordinator-server", "coordctl");
    private static final String ENTRYPOINT = "../deploy/container/entrypoint.sh";
    private static final String TOOL_FOLDERS = "{/bin,/usr/bin}/";

    @TempDir
    Path folder;

    private Path bin;
    private Path java;

    @BeforeEach
    void installAJavaThatRecordsItsEnvironment() throws IOException {
        bin = Files.createDirectories(folder.resolve("installed/bin"));
        Files.createFile(
                Files.createDirectories(folder.resolve("installed/lib/server")).resolve("coordinator-server-1.jar"));
        Files.createFile(bin.resolve("coordctl.jar"));
        java = executable(bin.resolve("java"), """
                #!/bin/bash -p
                if [ "$1" = -version ]; then echo 'openjdk version "25.0.1"'; exit; fi
                echo "$@"
                /bin/cat /proc/$$/environ >|"${0%/*}/environment"
                """);
    }

    static Stream<Arguments> shellsAndSettings() {
        return SHELLS.stream()
                .flatMap(shell -> Stream.of(ShellSetting.values()).map(setting -> Arguments.of(shell, setting)));
    }

    @ParameterizedTest
    @MethodSource("shellsAndSettings")
    void settingsForShellsChangeNeitherTheOptionsOfJavaNorTheEnvironmentOfPrograms(String shell, ShellSetting setting)
            throws Exception {
        Map<String, String> settings = setting.variables(folder);
        run(settings, java.toString());
        List<String> callers = environmentOfJava();

        for (String name : SCRIPTS) {
            String script = install(name, startedBy(shell));
            Ended expected = run(Map.of(), script, "run");
            assertThat(expected.output()).endsWith(" run\n");
            assertThat(run(settings, script, "run")).isEqualTo(expected);
        }

        assertThat(environmentOfJava()).isEqualTo(callers);
    }

    @ParameterizedTest
    @FieldSource("SHELLS")
    void programsGetVariablesWhoseNamesAreInvalidInShells(String shell) throws Exception {
        String script = install("coordctl", startedBy(shell));
        // A shell creates them, because Java can't pass bytes that aren't text.
        String withVariables = """
                exec env -- "db.url=$(printf 'a  b\\n\\\\n * $HOME ${x} # \\047 " %%s & \\001\\177\\201\\210\\374\\\\')" empty.value= -name=1 "$@"
                """;
        run(Map.of(), "bash", "-c", withVariables, "bash", java.toString());
        List<String> callers = environmentOfJava();
        assertThat(callers)
                .contains(
                        "db.url=a  b\n\\n * $HOME ${x} # ' \" %s & \001\177\201\210\374\\", "empty.value=", "-name=1");

        for (String command : List.of("run", "cron")) {
            assertThat(run(Map.of(), "bash", "-c", withVariables, "bash", script, command)
                            .output())
                    .endsWith(" " + command + "\n");
            assertThat(environmentOfJava()).isEqualTo(callers);
        }
    }

    @ParameterizedTest
    @FieldSource("SHELLS")
    void suchVariablesMayTogetherExceedTheLimitOfOneVariable(String shell) throws Exception {
        String value = "x".repeat(100_000);
        Map<String, String> settings = Map.of("first.value", value, "second.value", value);

        run(settings, install("coordctl", startedBy(shell)), "run");

        assertThat(environmentOfJava()).contains("first.value=" + value, "second.value=" + value);
    }

    @ParameterizedTest
    @FieldSource("SHELLS")
    void nothingIsAddedToAnEnvironmentWithoutAPath(String shell) throws Exception {
        String script = install("coordctl", startedBy(shell));
        String home = "JAVA_HOME=" + folder.resolve("installed");

        run(Map.of(), "env", "-i", home, "LC_ALL=C.UTF-8", script, "run");

        assertThat(environmentOfJava()).containsExactly(home, "LC_ALL=C.UTF-8");
    }

    /** As sh, bash imports functions before it turns on this option. */
    @Test
    void anExportedOptionDoesNotPassForTheProtectedMode() throws Exception {
        Map<String, String> settings = new HashMap<>(ShellSetting.FUNCTIONS.variables(folder));
        settings.put("SHELLOPTS", "privileged");

        for (String name : SCRIPTS) {
            assertThat(run(settings, install(name, startedBy("bash")), "run").output())
                    .endsWith(" run\n");
        }
    }

    @ParameterizedTest
    @FieldSource("SHELLS")
    void closedStandardStreamsAreNotFreeForTheFilesOfJava(String shell) throws Exception {
        executable(java, """
                #!/bin/bash -p
                if [ "$1" = -version ]; then echo 'openjdk version "25.0.1"'; exit; fi
                for stream in 0 1 2; do [ /proc/$$/fd/$stream -ef /dev/null ] || exit 99; done
                """);
        String script = install("coordctl", startedBy(shell));

        for (String command : List.of("status", "run")) {
            assertThat(run(Map.of(), "bash", "-c", "exec \"$0\" \"$1\" <&- >&- 2>&-", script, command))
                    .isEqualTo(new Ended(0, ""));
        }
    }

    /** Every user of the host can read the arguments of a process. */
    @Test
    void restoredValuesAreNoArguments() throws Exception {
        Path tools = Files.createDirectory(folder.resolve("tools"));
        executable(tools.resolve("env"), """
                #!/bin/bash -p
                echo "$@" >>"$0.arguments"
                exec /usr/bin/env "$@"
                """);
        UnaryOperator<String> dash = startedBy("dash");
        String script = install("coordctl", text -> dash.apply(text).replace(TOOL_FOLDERS, tools + "/"));

        run(Map.of("db.password", "secret"), script, "run");

        assertThat(environmentOfJava()).contains("db.password=secret");
        assertThat(tools.resolve("env.arguments"))
                .content()
                .contains(java.toString())
                .doesNotContain("secret");
    }

    @Test
    void theEnvOfBusyBoxRestoresTheEnvironment() throws Exception {
        Path tools = Files.createDirectory(folder.resolve("tools"));
        Files.createSymbolicLink(tools.resolve("env"), InstalledTools.require("busybox"));
        UnaryOperator<String> busybox = startedBy("busybox");
        String script = install("coordctl", text -> busybox.apply(text).replace(TOOL_FOLDERS, tools + "/"));
        Map<String, String> settings = ShellSetting.SHELL_VARIABLES.variables(folder);
        run(settings, java.toString());
        List<String> callers = environmentOfJava();

        assertThat(run(settings, script, "run").output()).endsWith(" run\n");

        assertThat(environmentOfJava()).isEqualTo(callers);
    }

    /** As on NixOS. */
    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void bashMayBeOnlyInThePath(String name) throws Exception {
        String script = install(name, text -> text.replace("/bin/bash", "/no-bin/bash"));

        assertThat(run(Map.of(), script, "run").output()).endsWith(" run\n");
    }

    @ParameterizedTest
    @EnumSource
    void containerPassesSettingsForShellsToItsProgram(ShellSetting setting) throws Exception {
        Map<String, String> settings = setting.variables(folder);
        run(settings, java.toString());
        List<String> callers = environmentOfJava();

        assertThat(run(settings, "/bin/bash", "-p", ENTRYPOINT, java.toString(), "command"))
                .isEqualTo(new Ended(0, "command\n"));

        assertThat(environmentOfJava()).isEqualTo(callers);
    }

    @Test
    void containerRunsAScriptWithoutAnInterpreterWithBash() throws Exception {
        Path script = executable(folder.resolve("script"), "[[ $BASH != */sh ]] && echo \"$1\"\n");

        assertThat(run(Map.of(), "bash", "-p", ENTRYPOINT, script.toString(), "a b"))
                .isEqualTo(new Ended(0, "a b\n"));
    }

    /** Changes a script as if {@code /bin/sh} were this shell. Bash and BusyBox behave according to that name. */
    private UnaryOperator<String> startedBy(String shell) throws IOException {
        Path sh = Files.createSymbolicLink(
                Files.createTempDirectory(folder, shell).resolve("sh"), InstalledTools.require(shell));
        return text -> {
            assertThat(text).startsWith("#!/bin/sh\n");
            return "#!" + sh + text.substring(text.indexOf('\n'));
        };
    }

    /** Returns a link to the script, as the packages create it. */
    private String install(String name, UnaryOperator<String> change) throws IOException {
        Path script = executable(bin.resolve(name), change.apply(Files.readString(Path.of("../deploy/bin", name))));
        return Files.createSymbolicLink(folder.resolve(name), script).toString();
    }

    private static Path executable(Path file, String text) throws IOException {
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
        return file;
    }

    /** The variables of the last Java. Each start can be read once, so that no test sees an earlier one. */
    private List<String> environmentOfJava() throws IOException {
        Path file = bin.resolve("environment");
        String entries = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.delete(file);
        return Stream.of(entries.split("\0")).sorted().toList();
    }

    private record Ended(int status, String output) {}

    private Ended run(Map<String, String> settings, String... command) throws Exception {
        Map<String, String> environment = new HashMap<>(Map.of("PATH", System.getenv("PATH")));
        environment.putAll(settings);
        environment.putAll(Map.of("JAVA_HOME", folder.resolve("installed").toString(), "LC_ALL", "C.UTF-8"));
        Path output = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return new Ended(process.exitValue(), Files.readString(output));
    }
}
