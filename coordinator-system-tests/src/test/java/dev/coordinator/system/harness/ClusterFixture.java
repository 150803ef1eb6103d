package dev.coordinator.system.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Cluster of one node or three, with any number of {@code coordctl run} and their programs: all real processes. */
public final class ClusterFixture implements AutoCloseable {

    public static final Duration PATIENCE = Duration.ofSeconds(60);

    public static final Path BIN = InstalledRelease.scriptsOf(ServerProcess.THIS_RELEASE);

    /**
     * Program that writes the time while it runs, by a clock that all processes share. TERM ends it with 3, unless it
     * is stubborn.
     */
    private static final String PROGRAM = """
        #!/bin/bash
        [[ ${1:-} == stubborn ]] && trap '' TERM || trap 'exit 3' TERM
        trap 'echo "$COORDINATOR_INSTANCE got USR1" >>"$0.signals"' USR1
        exec 8<> <(:) # Never has input. Waiting for it is cheaper than a process of sleep.
        while :; do
          read -r now _ </proc/uptime
          echo "$now $COORDINATOR_POOL $COORDINATOR_INSTANCE $COORDINATOR_EPOCH $COORDINATOR_REASON $$" >>"$0.out"
          read -r -t 0.02 -u 8
        done
        """;

    private final Path folder;
    private final List<Process> started = new ArrayList<>();
    private final NodeCluster nodes;
    private String output = "";

    public ClusterFixture(Path folder, int nodes) throws IOException, InterruptedException {
        this(folder, nodes == 1 ? ClusterSpec.dev() : ClusterSpec.nodes(nodes).withoutHttp());
    }

    public ClusterFixture(Path folder, ClusterSpec spec) throws IOException, InterruptedException {
        this.folder = folder;
        Files.writeString(program(), PROGRAM);
        Files.setPosixFilePermissions(program(), PosixFilePermissions.fromString("rwx------"));
        Files.createFile(written());
        this.nodes = spec.start(folder);
    }

    /** Three nodes {@linkplain ClusterSpec#withSteadyLeader with a steady leader}. */
    public static ClusterFixture withSteadyLeader(Path folder) throws IOException, InterruptedException {
        return new ClusterFixture(folder, ClusterSpec.nodes(3).withoutHttp().withSteadyLeader());
    }

    /** Starts another cluster from a backup, in a folder of this name. */
    public NodeCluster restore(String name, String clusterId, Path backup) throws IOException, InterruptedException {
        return ClusterSpec.nodes(3)
                .withoutHttp()
                .withSteadyLeader()
                .restoredFrom(backup, clusterId)
                .start(Files.createDirectory(file(name)));
    }

    public NodeCluster nodes() {
        return nodes;
    }

    public Path program() {
        return folder.resolve("program");
    }

    /** File with the USR1 signals that programs received. */
    public Path signals() {
        return folder.resolve("program.signals");
    }

    public Path state() {
        return folder.resolve("state");
    }

    public Path file(String name) {
        return folder.resolve(name);
    }

    private Path written() {
        return folder.resolve("program.out");
    }

    /** Creates a pool whose instances check in every second. */
    public void pool(String pool, String leaseTtl) {
        pool(pool, "1s", leaseTtl);
    }

    /** Creates a pool, and waits until all nodes know it: {@code coordctl run} reads its settings from any of them. */
    public void pool(String pool, String interval, String leaseTtl) {
        await().atMost(PATIENCE)
                .until(() -> run("pool", "set", pool, "--check-in-interval", interval, "--lease-ttl", leaseTtl) == 0);
        nodes.awaitCaughtUp();
    }

    /** Runs a command in this process, and returns its exit status. */
    public int run(String... arguments) {
        ClusterCli.Result result = new ClusterCli(this, nodes.endpointList()).run(arguments);
        output = result.out() + result.err();
        return result.status();
    }

    /** Runs a command in a process of its own, as {@code coordctl run} needs it, and returns its exit status. */
    public int runProcess(String... arguments) throws IOException, InterruptedException {
        Path log = file("end.log");
        Files.deleteIfExists(log);
        Process process = start("end.log", arguments);
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        output = Files.readString(log);
        return process.exitValue();
    }

    /** Output of the last command that ended. */
    public String output() {
        return output;
    }

    public Process startRun(String pool, String instance, List<String> options, String... programArguments)
            throws IOException {
        return startRun(Map.of(), pool, instance, options, programArguments);
    }

    /** The same with further variables. */
    public Process startRun(
            Map<String, String> variables,
            String pool,
            String instance,
            List<String> options,
            String... programArguments)
            throws IOException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("COORDCTL_ENDPOINTS", nodes.endpointList());
        List<String> arguments = new ArrayList<>(List.of("run", "--pool", pool, "--id", instance));
        arguments.addAll(List.of("--state-dir", state().toString()));
        arguments.addAll(options);
        arguments.addAll(List.of("--", program().toString()));
        arguments.addAll(List.of(programArguments));
        return coordctl("run-" + instance + ".log", environment, arguments);
    }

    /** Starts a command that continues, and writes to a file of this name. */
    public Process start(String log, String... arguments) throws IOException {
        return coordctl(log, List.of(arguments));
    }

    /** Starts a command with the variable that the units of {@code deploy/systemd} set. */
    public Process startAsUnit(String log, List<String> arguments) throws IOException {
        return coordctl(
                log, Map.of("COORDCTL_ENDPOINTS", nodes.endpointList(), "COORDCTL_SHIPPED_UNIT", "1"), arguments);
    }

    private Process coordctl(String log, List<String> arguments) throws IOException {
        return coordctl(log, Map.of("COORDCTL_ENDPOINTS", nodes.endpointList()), arguments);
    }

    private Process coordctl(String log, Map<String, String> environment, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(BIN.resolve("coordctl").toString()));
        command.addAll(arguments);
        return launch(log, environment, command.toArray(String[]::new));
    }

    private Process launch(String log, Map<String, String> environment, String... command) throws IOException {
        return started(withCleanEnvironment(environment, command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file(log).toFile())));
    }

    /** Starts a process that is killed when this cluster is closed. */
    public Process started(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        started.add(process);
        return process;
    }

    /** Command without variables of the caller that could affect it. */
    public static ProcessBuilder withCleanEnvironment(Map<String, String> environment, String... command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("COORD"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        return builder;
    }

    /** The programs of a pool, by the time of their start. */
    public List<SupervisedProgram> programs(String pool) throws IOException {
        return SupervisedProgram.all(Files.readAllLines(written()), pool);
    }

    /** Asserts that the programs of a pool never ran at the same time; there must be some. */
    public void requireNeverTwoAtOnce(String pool) throws IOException {
        List<SupervisedProgram> programs = programs(pool);
        assertThat(programs).isNotEmpty();
        for (int i = 1; i < programs.size(); i++) {
            assertThat(programs.get(i).first())
                    .as("%s after %s", programs.get(i), programs.get(i - 1))
                    .isGreaterThan(programs.get(i - 1).last());
            assertThat(programs.get(i).epoch())
                    .isGreaterThanOrEqualTo(programs.get(i - 1).epoch());
        }
    }

    /** Waits until more programs than the known ones have started, and returns the next one. */
    public SupervisedProgram awaitProgram(String pool, int known) {
        return await("program " + known + " of " + pool)
                .atMost(PATIENCE)
                .until(() -> programs(pool), programs -> programs.size() > known)
                .get(known);
    }

    /** Waits for a program of this instance that started after another one. */
    public SupervisedProgram awaitProgramOf(String instance, String pool, SupervisedProgram other) {
        return await("a program of " + instance + " after " + other)
                .atMost(PATIENCE)
                .until(
                        () -> programs(pool).stream()
                                .filter(program ->
                                        program.instance().equals(instance) && program.first() > other.first())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    public void awaitEnd(SupervisedProgram program) {
        await("the end of " + program).atMost(PATIENCE).until(() -> !program.isAlive());
    }

    public static void signal(String name, long process) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(process)).start().waitFor();
    }

    /** The processes of the guards of this cluster's programs. */
    public List<ProcessHandle> guards() {
        return processes().stream().filter(ClusterFixture::isGuard).toList();
    }

    public static boolean isGuard(ProcessHandle process) {
        return process.info().commandLine().orElse("").strip().endsWith("primary-guard");
    }

    private List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(process -> commandLineAndEnvironment(process).contains(folder.toString()))
                .toList();
    }

    /** Command line and environment, where guards have the path of the state directory. */
    public static String commandLineAndEnvironment(ProcessHandle process) {
        String commandLine = process.info().commandLine().orElse("");
        try {
            return commandLine + Files.readString(Path.of("/proc/" + process.pid() + "/environ"), ISO_8859_1);
        } catch (IOException foreignOrGone) {
            return commandLine;
        }
    }

    /** Kills all processes, and waits until none is left. */
    @Override
    public void close() {
        started.forEach(Process::destroyForcibly);
        nodes.stop();
        await("the end of all processes").atMost(PATIENCE).until(() -> {
            List<ProcessHandle> left = processes();
            left.forEach(ProcessHandle::destroyForcibly);
            return left.isEmpty();
        });
    }

    /** Whether another instance would take over if the primary died. */
    public boolean hasSuccessor(String pool) {
        return run("explain", pool, "-o", "json") == 0
                && !JsonParser.parseString(output())
                        .getAsJsonObject()
                        .get("next")
                        .getAsString()
                        .isEmpty();
    }
}
