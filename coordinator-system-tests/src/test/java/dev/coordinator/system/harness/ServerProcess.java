package dev.coordinator.system.harness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One node as operators run it: the launch script and the built jars, in a process of its own. */
public final class ServerProcess implements NodeIncarnation {

    /** Checkout of the release that is tested. */
    public static final Path THIS_RELEASE = Path.of("..").toAbsolutePath().normalize();

    private final Path output;
    private final Process process;

    private ServerProcess(Path output, Process process) {
        this.output = output;
        this.process = process;
    }

    public static ServerProcess start(Path configuration, Path output) throws IOException {
        return start(THIS_RELEASE, "", Map.of(), output, "--config", configuration.toString());
    }

    /** @param release checkout with a build of the release */
    static ServerProcess start(
            Path release, String options, Map<String, String> environment, Path output, String... arguments)
            throws IOException {
        ProcessBuilder builder = command(List.of(), release, options, arguments)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().putAll(environment);
        return new ServerProcess(output, builder.start());
    }

    /**
     * Starts a node whose {@link #pipe} the caller must copy to {@code output}.
     *
     * @param wrapper beginning of the command line, such as {@code nsenter …}; it must replace itself with the node
     */
    public static ServerProcess startPiped(
            List<String> wrapper, Path release, Path configuration, Path output, String options) throws IOException {
        return new ServerProcess(
                output,
                command(wrapper, release, options, "--config", configuration.toString())
                        .start());
    }

    /** Standard output and error. */
    public InputStream pipe() {
        return process.getInputStream();
    }

    /** Exit status of a process that has ended. */
    public int exitStatus() {
        return process.exitValue();
    }

    /** Runs a command of a release until it ends, and returns its exit status. {@link CommandRun} is quicker. */
    public static int run(Path release, Path output, String... arguments) throws IOException, InterruptedException {
        return start(release, "", Map.of(), output, arguments).process.waitFor();
    }

    private static ProcessBuilder command(List<String> wrapper, Path release, String options, String... arguments) {
        List<String> command = new ArrayList<>(wrapper);
        command.add(InstalledRelease.scriptsOf(release)
                .resolve("coordinator-server")
                .toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("COORDINATOR_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("COORDINATOR_JAVA_OPTS", options);
        return builder;
    }

    /** Ends it like {@code kill -9}. */
    @Override
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor();
    }

    /** Stops it like {@code kill}; returns its exit status. */
    public int stop() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
            kill();
        }
        return process.exitValue();
    }

    /** Sends a signal such as {@code STOP}. */
    public void signal(String name) throws IOException, InterruptedException {
        ClusterFixture.signal(name, process.pid());
    }

    public Instant startedAt() {
        return process.info().startInstant().orElseThrow();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    public String output() throws IOException {
        return Files.readString(output);
    }
}
