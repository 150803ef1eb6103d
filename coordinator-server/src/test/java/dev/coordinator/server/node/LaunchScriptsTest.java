package dev.coordinator.server.node;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launch scripts on a machine without other installed tools. */
@FullTier("starts shells")
final class LaunchScriptsTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void missingJarIsReportedAsAConfigurationError(String script) throws Exception {
        Path bin = Files.createDirectories(folder.resolve("somewhere").resolve("bin"));
        Path copy = Files.copy(Path.of("..", "deploy", "bin", script), bin.resolve(script));

        Ended ended = run(Map.of(), "bash", copy.toString(), "status");

        assertThat(ended.status()).isEqualTo(ServerExitStatus.USAGE);
        assertThat(ended.output()).startsWith(script + ": ").contains(".jar");
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void withoutJava25TheMessageSaysWhatWasFoundAndWhereToGetIt(String name) throws Exception {
        String script = installWithOwnSystem(name);
        Ended none = run(Map.of("JAVA_HOME", "", "PATH", "/nonexistent"), script);
        Path first = fakeJava(folder.resolve("system/usr/lib/jvm/java-8"), "1.8.0_392");
        Path second = fakeJava(folder.resolve("system/usr/lib/jvm/java-24"), "24.0.2");

        Ended old = run(Map.of("JAVA_HOME", first.toString(), "PATH", first + "/bin"), script);

        assertThat(List.of(none, old)).allSatisfy(ended -> {
            assertThat(ended.status()).isEqualTo(ServerExitStatus.USAGE);
            assertThat(ended.output())
                    .startsWith(name + ": needs Java 25 or later")
                    .contains("openjdk-25-jre-headless", "https://adoptium.net");
        });
        assertThat(none.output()).contains("has found none.");
        assertThat(old.output())
                .contains("only:\n  %s/bin/java: 1.8.0_392\n  %s/bin/java: 24.0.2\nInstall".formatted(first, second));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            coordinator-server, usr/lib/jvm/java-25-openjdk-amd64, 25.0.1
            coordctl,           usr/lib/jvm/temurin-25-jre-amd64,  25
            coordctl,           usr/lib64/jvm/jre-26-openjdk,      26-ea
            coordctl,           usr/java/jdk-25,                   25.0.1
            coordctl,           opt/java/openjdk,                  25.0.1
            coordinator-server, opt/jdk-25.0.1+8-jre,              25.0.1
            coordctl,           usr/local/zulu25-jdk,              25.0.1
            """)
    void java25IsFoundBesideAnOldDefault(String name, String home, String version) throws Exception {
        String script = installWithOwnSystem(name);
        Path old = fakeJava(folder.resolve("system/usr/lib/jvm/java-17"), "17.0.1");
        fakeJava(folder.resolve("system").resolve(home), version);

        for (String javaHome : List.of("", old.toString(), "/removed")) {
            assertThat(run(Map.of("JAVA_HOME", javaHome, "PATH", old + "/bin"), script))
                    .isEqualTo(new Ended(0, "ran " + version + "\n"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void javaHomeComesFirstAndThenThePath(String name) throws Exception {
        String script = installWithOwnSystem(name);
        fakeJava(folder.resolve("system/usr/lib/jvm/java-25"), "25.0.1");
        String path = fakeJava(folder.resolve("old"), "21.0.1") + "/bin:" + fakeJava(folder.resolve("new"), "25.0.2")
                + "/bin";
        String home = fakeJava(folder.resolve("own home"), "25.0.3").toString();

        assertThat(run(Map.of("JAVA_HOME", home, "PATH", path), script).output())
                .isEqualTo("ran 25.0.3\n");
        assertThat(run(Map.of("JAVA_HOME", "", "PATH", path), script).output()).isEqualTo("ran 25.0.2\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void installReceivesAJavaHomeOnlyIfItsUnitsWouldFindNoJava(String name) throws Exception {
        String script = installWithOwnSystem(name);
        Path own = fakeJava(folder.resolve("own"), "25.0.1");
        Path java = own.resolve("bin/java");
        Files.writeString(java, Files.readString(java).replace("'ran 25.0.1'", "\"$JAVA_HOME\""));
        Map<String, String> environment = Map.of("JAVA_HOME", "/old", "PATH", own + "/bin");

        assertThat(run(environment, script, "install").output()).isEqualTo(own + "\n");
        assertThat(run(environment, script, "check").output()).isEqualTo("/old\n");
        Path ofSystem = fakeJava(folder.resolve("system/usr/lib/jvm/java-25"), "25.0.2");
        Files.writeString(ofSystem.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");
        assertThat(run(environment, script, "install").output()).isEqualTo("/old\n");
    }

    @Test
    void aRealJava17IsRefusedAndPassedOver() throws Exception {
        String old = System.getProperty("oldest.java", "");
        InstalledTools.require(!old.isEmpty(), "a Java 17 (-Doldest.java=JAVA_HOME)");
        String script = installWithOwnSystem("coordctl");
        Map<String, String> environment =
                Map.of("JAVA_HOME", old, "PATH", old + "/bin", "COORDCTL_JAVA_OPTS", "-version");

        Ended alone = run(environment, script);
        Files.createSymbolicLink(
                Files.createDirectories(folder.resolve("system/usr/lib/jvm")).resolve("new"),
                Path.of(System.getProperty("java.home")));
        Ended beside = run(environment, script);

        assertThat(alone.status()).isEqualTo(ServerExitStatus.USAGE);
        assertThat(alone.output()).contains(old + "/bin/java: 17.");
        assertThat(beside.status()).isZero();
        assertThat(beside.output()).contains(System.getProperty("java.version"));
    }

    @Test
    void bothScriptsHaveTheSameSearchForJava() throws Exception {
        assertThat(searchForJava("coordinator-server")).isEqualTo(searchForJava("coordctl"));
    }

    private static String searchForJava(String name) throws Exception {
        String text = Files.readString(Path.of("..", "deploy", "bin", name));
        return text.substring(text.indexOf("# --- Search for Java"), text.indexOf("# --- End of the search"));
    }

    /** Returns a copy of a script that searches for Java below the folder "system", in place of this machine's folders. */
    private String installWithOwnSystem(String name) throws Exception {
        Path bin = Files.createDirectories(folder.resolve("installed").resolve("bin"));
        Files.createFile(Files.createDirectories(bin.resolveSibling("lib").resolve("server"))
                .resolve("coordinator-server-1.jar"));
        Files.createFile(bin.resolve("coordctl.jar"));
        String text = Files.readString(Path.of("..", "deploy", "bin", name))
                .replaceAll(" (/(usr|opt|Library)/\\S*\\*)", " " + folder + "/system$1")
                .replace("PATH=/usr/local/bin:/usr/bin:/bin", "PATH=/nonexistent");
        Path script = Files.writeString(bin.resolve(name), text);
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return script.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void onAnotherSystemJavaStartsWithoutTuning(String name) throws Exception {
        Ended ended = runChanged("bin/" + name, "${BASH_VERSINFO[5]}", "arm64-apple-darwin24", "run", "--help");

        assertThat(ended.status()).isZero();
        assertThat(ended.output()).endsWith(".jar run --help\n").doesNotContain("-XX:");
    }

    @Test
    void withoutProcTheHelpOfRunReachesJava() throws Exception {
        Ended ended = runChanged("bin/coordctl", "/proc/", "/nonexistent/", "run", "--help");

        assertThat(ended.status()).isZero();
        assertThat(ended.output()).endsWith(".jar run --help\n").hasLineCount(1);
    }

    @Test
    void onAnotherSystemTheQuickstartSaysWhatToRunInstead() throws Exception {
        Ended ended = runChanged("quickstart.sh", "${BASH_VERSINFO[5]}", "arm64-apple-darwin24", "--stop");

        assertThat(ended.status()).isOne();
        assertThat(ended.output()).contains("needs Linux", "coordinator-server dev");
    }

    /** Runs a copy of a script in which a text is replaced. Its Java only prints the arguments. */
    private Ended runChanged(String script, String text, String replacement, String... arguments) throws Exception {
        Path java = fakeJava(folder, "25.0.1").resolve("bin/java");
        Files.writeString(java, Files.readString(java).replace("'ran 25.0.1'", "\"$@\""));
        Files.createFile(Files.createDirectories(folder.resolve("lib/server")).resolve("coordinator-server-1.jar"));
        Files.createFile(folder.resolve("lib/coordctl.jar"));
        Path copy = Files.writeString(
                folder.resolve(script),
                Files.readString(Path.of("..", "deploy", script)).replace(text, replacement));
        List<String> command = new ArrayList<>(List.of("sh", copy.toString()));
        command.addAll(List.of(arguments));
        return run(Map.of("JAVA_HOME", folder.toString()), command.toArray(String[]::new));
    }

    private static Path fakeJava(Path home, String version) throws Exception {
        Path java =
                Files.writeString(Files.createDirectories(home.resolve("bin")).resolve("java"), """
                #!/bin/sh
                if [ "$1" = -version ]; then echo 'openjdk version "%1$s"'; else echo 'ran %1$s'; fi
                """.formatted(version));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return home;
    }

    /** The command of the unit, as systemd passes it to the shell. */
    @Test
    void unitReadsTheHostNameAtEachStartAndRefusesLocalhost() throws Exception {
        String command = Files.readString(Path.of("../deploy/systemd/coordctl-run@.service"))
                .split("ExecStart=/bin/sh -c '", 2)[1]
                .split("'", 2)[0]
                .replace("$$", "$")
                .replaceFirst("test -x \\S+", "true")
                .replaceFirst("exec \\S+", "echo");

        Ended named = run(Map.of(), "sh", "-c", "uname() { echo web1; }; " + command, "billing");
        Ended unnamed = run(Map.of(), "sh", "-c", "uname() { echo localhost.localdomain; }; " + command, "billing");

        assertThat(named.status()).isZero();
        assertThat(named.output()).contains(" web1");
        assertThat(unnamed).isEqualTo(new Ended(1, "This host has no name of its own yet: localhost.localdomain\n"));
    }

    @Test
    void coordctlReceivesTheWidthOfTheTerminal() throws Exception {
        Path terminalRecorder = InstalledTools.require("script");
        Path script = Path.of("..", "deploy", "bin", "coordctl").toAbsolutePath();
        Path jar = Files.createFile(folder.resolve("coordctl.jar"));
        Path java = folder.resolve("java");
        Path program = Files.createDirectories(java.resolve("bin")).resolve("java");
        Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        Files.writeString(program, "#!/bin/sh\necho \"$@\"\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Map<String, String> environment = Map.of("JAVA_HOME", java.toString(), "COORDCTL_JAR", jar.toString());

        Ended terminal = run(
                environment,
                terminalRecorder.toString(),
                "-qec",
                "stty cols 57; bash " + script + " status",
                "/dev/null");
        Ended pipe = run(environment, "bash", script.toString(), "status");

        assertThat(terminal.output()).contains("-Dcoordctl.columns=57 ");
        assertThat(pipe.output()).contains("-jar").doesNotContain("coordctl.columns");
    }

    @Test
    void serverUsesOneOfTwoCompilers() throws Exception {
        Path bin = Files.createDirectories(folder.resolve("installed").resolve("bin"));
        Path script = Files.copy(Path.of("..", "deploy", "bin", "coordinator-server"), bin.resolve("server"));
        Path jars = Files.createDirectories(bin.resolveSibling("lib").resolve("server"));
        Files.createFile(jars.resolve("coordinator-server-1.jar"));
        String java = System.getProperty("java.home");

        Ended unknown = run(Map.of("JAVA_HOME", java, "COORDINATOR_COMPILER", "fast"), "bash", script.toString());
        Ended taken = run(
                Map.of(
                        "JAVA_HOME",
                        java,
                        "COORDINATOR_COMPILER",
                        "optimizing",
                        "COORDINATOR_JAVA_OPTS",
                        "-XX:+PrintFlagsFinal -version"),
                "bash",
                script.toString());

        assertThat(unknown)
                .isEqualTo(new Ended(
                        ServerExitStatus.USAGE,
                        "coordinator-server: COORDINATOR_COMPILER is fast; it must be quick or optimizing\n"));
        assertThat(taken.status()).isZero();
        assertThat(taken.output()).containsPattern("TieredStopAtLevel += 4 ");
    }

    @Test
    void configuredMemoryReplacesTheDefaults() throws Exception {
        assertThat(arguments("")).contains("-Xms192m -Xmx512m");
        assertThat(arguments("-Dx=y -Xms100m")).contains("-Xmx512m", "-Xms100m");
        assertThat(arguments("-Xms512m")).contains("-Xmx512m");
        for (String above : List.of("-Xms513m", "-Xms1g -Dx=y", "-Xms2048M")) {
            assertThat(arguments(above)).contains(above).doesNotContain("-Xmx");
        }
        for (String given :
                List.of("-Xmx32m", "-Dx=y -XX:MaxRAM=256m -XX:MaxRAMPercentage=50", "-XX:MaxHeapSize=32m")) {
            assertThat(arguments(given)).contains(given).doesNotContain("-Xms192m", "-Xmx512m");
        }
    }

    /** Java warns if the kernel has no huge pages. */
    @Test
    void hugePagesAreRequestedOnlyIfTheKernelWaitsForThat() throws Exception {
        String option = "-XX:+UseTransparentHugePages";
        Path mode = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
        boolean isOnRequest = Files.exists(mode) && Files.readString(mode).contains("[madvise]");

        assertThat(arguments("").contains(option)).isEqualTo(isOnRequest);
        assertThat(arguments("", "JAVA_TOOL_OPTIONS", "-XX:-UseTransparentHugePages"))
                .doesNotContain(option);
    }

    @Test
    void serialCollectorIsOnlyForTheDefaultHeap() throws Exception {
        assertThat(arguments("")).contains("-XX:+UseSerialGC -Xmn10m");
        assertThat(arguments("-Xmx2g")).doesNotContain("SerialGC");
        assertThat(arguments("-XX:+UseZGC")).doesNotContain("SerialGC");
        assertThat(arguments("", "JAVA_TOOL_OPTIONS", "-XX:+UseG1GC")).doesNotContain("SerialGC");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Xmn64m",
                "-Xms400m",
                "-XX:NewRatio=2",
                "-XX:MaxNewSize=64m",
                "-XX:MaxRAM=32m -XX:MinRAMPercentage=50"
            })
    void youngGenerationIsFixedOnlyIfTheUserHasNotSizedIt(String given) throws Exception {
        assertThat(arguments("", "JAVA_TOOL_OPTIONS", given)).doesNotContain("-Xmn");
    }

    /** Java would not start with one thread for two compilers. */
    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void oneCompilerThreadIsOnlyForTheQuickCompiler(String script) throws Exception {
        String both = "-XX:TieredStopAtLevel=4";

        assertThat(startOf(script, Map.of()).get(0)).contains("-XX:CICompilerCount=1");
        for (Map<String, String> given : List.of(
                Map.of("COORDINATOR_JAVA_OPTS", both, "COORDCTL_JAVA_OPTS", both), Map.of("_JAVA_OPTIONS", both))) {
            assertThat(startOf(script, given).get(0)).doesNotContain("CICompilerCount");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void optionsInTheVariablesOfJavaCountForTheNode(String variable) throws Exception {
        Path file = Files.writeString(folder.resolve("options"), "-Xmx2g\n-XX:+UseG1GC\n");

        assertThat(arguments("", variable, "-Xmx2g")).doesNotContain("-Xmx");
        assertThat(arguments("", variable, "-Dx=y\t'-Xms1g'")).doesNotContain("-Xms", "-Xmx");
        assertThat(arguments("", variable, "-XX:VMOptionsFile=" + file.getFileName()))
                .doesNotContain("-Xmx", "SerialGC");
        assertThat(arguments("", variable, "-XX:NewRatio=2 -XX:+UsePerfData -XX:+DisableExplicitGC"))
                .contains("-Xms192m -Xmx512m -XX:+UseSerialGC")
                .doesNotContain("NewRatio", "-Xmn", "UsePerfData");
        assertThat(arguments("", variable, "-XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints"))
                .containsSubsequence("-XX:+UnlockDiagnosticVMOptions", "-XX:ServiceThreadCleanupInterval");
    }

    @Test
    void containersGetTheTuningOfHosts() throws Exception {
        String tuning = "-Xms192m -XX:+UseSerialGC -Xmn10m";

        assertThat(inContainer("-XX:MaxRAM=512m")).contains(tuning, "MaxRAMPercentage=50");
        assertThat(inContainer("-XX:MaxRAM=1g")).contains(tuning).doesNotContain("-Xmx");
        assertThat(inContainer("-XX:MaxRAM=4g")).contains("-Xms192m").doesNotContain("SerialGC");
        assertThat(inContainer("-XX:MaxRAM=1g -XX:MaxRAMPercentage=75"))
                .contains(tuning)
                .doesNotContain("MaxRAMPercentage");
    }

    /** Arguments for Java of a node that the entry point of the image starts. */
    private String inContainer(String toolOptions) throws Exception {
        Path bin = Files.createDirectories(folder.resolve("image"));
        Path server = Files.writeString(bin.resolve("coordinator-server"), "#!/bin/sh\necho $COORDINATOR_JAVA_OPTS\n");
        assertThat(server.toFile().setExecutable(true)).isTrue();
        Files.writeString(bin.resolve("identity"), "");
        Map<String, String> environment = Map.of(
                "PATH",
                bin + ":" + System.getenv("PATH"),
                "COORDINATOR_NODE_DATA_DIR",
                bin.toString(),
                "JAVA_TOOL_OPTIONS",
                toolOptions);
        return arguments(
                run(environment, "bash", "../deploy/container/entrypoint.sh").output(),
                "JAVA_TOOL_OPTIONS",
                toolOptions);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void coordctlLeavesTheOptionsOfAnApplicationToIt(String variable) throws Exception {
        String trust = "-Djavax.net.ssl.trustStore=\"/my certificates\" -Dhttps.proxyHost=proxy";
        String all = "-XX:+UseG1GC -Xmx8g  " + trust + " '-XX:+UseZGC'";

        assertThat(startOf("coordctl", Map.of(variable, all), "status"))
                .contains(variable + "=-Xmx8g " + trust)
                .anyMatch(line -> line.contains("-XX:+UseSerialGC"));
        assertThat(startOf("coordctl", Map.of(variable, all), "run", "--", "true"))
                .contains(variable + "=" + trust, "COORDCTL_CALLER_" + variable + "=" + all);
        assertThat(startOf("coordctl", Map.of(variable, "-agentlib:jdwp=server=y @options"), "run", "--", "true"))
                .noneMatch(line -> line.startsWith(variable));
        assertThat(startOf("coordctl", Map.of(variable, "-XX:VMOptionsFile=options"), "status"))
                .noneMatch(line -> line.contains("SerialGC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "cron", "agent"})
    void aCommandThatWaitsStartsWithASmallHeapUnlessTheUserSizesIt(String command) throws Exception {
        assertThat(startOf("coordctl", Map.of(), "--endpoints", "n1:7400", command)
                        .get(0))
                .containsPattern("-Xms1[02]m")
                .contains("-XX:TrimNativeHeapInterval=60000");
        assertThat(startOf("coordctl", Map.of("COORDCTL_JAVA_OPTS", "-Xmx6m"), command)
                        .get(0))
                .doesNotContain("-Xms");
        assertThat(startOf("coordctl", Map.of(), "pool", command).get(0)).doesNotContain("-Xms");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void theHeapInAVariableOfJavaCountsForAnAgentButNotForRun(String variable) throws Exception {
        Map<String, String> heap = Map.of(variable, "-Xms256m -Xmn64m");

        assertThat(startOf("coordctl", heap, "agent").get(0)).doesNotContain("-Xms12m", "-Xmn2m");
        assertThat(startOf("coordctl", heap, "run").get(0)).contains("-Xms10m -Xmn1m");
    }

    @Test
    void anIntervalInAVariableOfJavaCountsForAnAgent() throws Exception {
        Map<String, String> interval = Map.of("JAVA_TOOL_OPTIONS", "-XX:ServiceThreadCleanupInterval=1000");

        assertThat(startOf("coordctl", interval, "agent").get(0))
                .doesNotContain("ServiceThreadCleanupInterval")
                .contains("-XX:AsyncDeflationInterval=60000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bootstrap", "join", "restore"})
    void aCommandThatCreatesADataDirectoryLeavesTheHomeEmpty(String command) throws Exception {
        Path home = Files.createDirectory(folder.resolve("home"));

        startOf("coordinator-server", Map.of("HOME", home.toString(), "XDG_CACHE_HOME", ""), command);

        assertThat(home).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordctl"})
    void archivesAreCreatedWithoutTheVariablesOfJava(String script) throws Exception {
        Map<String, String> environment = Map.of(
                "COORDCTL_ARCHIVE", "make",
                "COORDINATOR_ARCHIVE", "make",
                "JAVA_TOOL_OPTIONS", "-XX:+UseZGC",
                "JDK_JAVA_OPTIONS", "-javaagent:agent.jar");

        assertThat(startOf(script, environment))
                .anyMatch(line -> line.contains("-XX:+UseSerialGC"))
                .noneMatch(line -> line.contains("UseZGC") || line.contains("agent.jar"));
    }

    @Test
    void theScriptsOnlyNameAMissingArchive() throws Exception {
        Path home = Files.createDirectory(folder.resolve("home"));
        String missing = "-Dcoordinator.missingArchive=" + home;

        assertThat(startOf("coordinator-server", Map.of("COORDINATOR_ARCHIVE", home.toString()))
                        .get(0))
                .contains(missing + "/coordinator-server-1-25.0.1.jsa ")
                .endsWith("dev.coordinator.server.node.Main");
        for (String script : List.of("coordinator-server", "coordctl")) {
            assertThat(startOf(script, Map.of("HOME", home.toString())).get(0))
                    .contains(missing + "/.cache/coordinator/_");
            assertThat(startOf(script, Map.of()).get(0)).doesNotContain("missingArchive");
        }
        assertThat(home).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            bench,                         true
            --connection F bench,          true
            --timeout=5s -q --debug bench, true
            -ojson bench,                  true
            --quiet -qo json bench,        true
            --profile bench status,        false
            -q pool bench,                 false
            --profile,                     false
            """)
    void theSubcommandIsTheFirstWordAfterTheGlobalOptions(String line, boolean isBench) throws Exception {
        String options = startOf("coordctl", Map.of(), line.split(" ", -1)).get(0);

        assertThat(options.contains("-XX:TieredStopAtLevel=1")).as(options).isEqualTo(!isBench);
    }

    /** Arguments, in one line, and variables of the last Java that a script starts. */
    private List<String> startOf(String name, Map<String, String> environment, String... arguments) throws Exception {
        Path bin = Files.createDirectories(folder.resolve("installed").resolve("bin"));
        Path script = Files.copy(
                Path.of("..", "deploy", "bin", name), bin.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        Path jars = Files.createDirectories(bin.resolveSibling("lib").resolve("server"));
        Files.writeString(jars.resolve("coordinator-server-1.jar"), "");
        Files.writeString(bin.resolve("coordctl.jar"), "");
        Path java = Files.writeString(bin.resolve("java"), """
                #!/bin/sh
                if [ "$1" = -version ]; then echo 'openjdk version "25.0.1"'; exit; fi
                { echo "$@"; env; } >"$0.start"
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Map<String, String> all = new HashMap<>(environment);
        all.put("JAVA_HOME", folder.resolve("installed").toString());
        List<String> command = new ArrayList<>(List.of("bash", script.toString()));
        command.addAll(List.of(arguments));
        Files.deleteIfExists(bin.resolve("java.start"));

        run(all, command.toArray(String[]::new));

        return Files.readAllLines(bin.resolve("java.start"));
    }

    @Test
    void exportedCdpathAndHangupDoNotAffectTheServer() throws Exception {
        assertThat(arguments("", "CDPATH", ".:" + folder)).contains("dev.coordinator.server.node.Main");

        assertThat(arguments("", "HANG_UP", "yes")).contains("hung up");
    }

    /**
     * The exit status that Java uses for this is 3, which systemd would take for a rejected data directory, and leave the
     * node down.
     */
    @Test
    void nodeWithoutMemoryIsKilledSoThatItIsRestarted() throws Exception {
        assertThat(arguments("")).contains("-XX:OnOutOfMemoryError=kill -9 %p");
    }

    /** Arguments that the script passes to Java. */
    private String arguments(String options, String... environment) throws Exception {
        Path installed = folder.resolve("installed");
        Path bin = Files.createDirectories(installed.resolve("bin"));
        Files.copy(
                Path.of("..", "deploy", "bin", "coordinator-server"),
                bin.resolve("coordinator-server"),
                StandardCopyOption.REPLACE_EXISTING);
        Path jar = Files.createDirectories(installed.resolve("lib").resolve("server"))
                .resolve("coordinator-server-1.jar");
        Files.write(jar, new byte[0]);
        Path java =
                Files.createDirectories(folder.resolve("java").resolve("bin")).resolve("java");
        Files.writeString(java, """
            #!/bin/sh
            if [ "$1" = -version ]; then echo 'openjdk version "25.0.1"'; exit; fi
            case "$*" in *PrintFlagsFinal*) exec "$REAL_JAVA" "$@"; esac
            if [ "$HANG_UP" ]; then kill -HUP $$; echo "hung up"; fi
            echo "$@"
            """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Map<String, String> all =
                new HashMap<>(Map.of("JAVA_HOME", folder.resolve("java").toString(), "COORDINATOR_JAVA_OPTS", options));
        all.put("REAL_JAVA", System.getProperty("java.home") + "/bin/java");
        for (int i = 0; i < environment.length; i += 2) {
            all.put(environment[i], environment[i + 1]);
        }

        Ended ended = run(all, "bash", "-c", "cd " + folder + " && bash installed/bin/coordinator-server --config x");

        assertThat(ended.status()).as(ended.output()).isZero();
        return ended.output();
    }

    private record Ended(int status, String output) {}

    private Ended run(Map<String, String> environment, String... command) throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return new Ended(process.exitValue(), Files.readString(output));
    }
}
