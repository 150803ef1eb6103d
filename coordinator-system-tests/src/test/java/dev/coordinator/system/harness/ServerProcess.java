package dev.coordinator.system.harness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One node as operators run it: the launch script and the built jars, in a process of its own. */
public final class ServerProcess {

    /** Checkout of the release that is tested. */
    public static final Path THIS_RELEASE = Path.of("..").toAbsolutePath().normalize();

    private final Path release;
    private final Path configuration;
    private final Path output;
    private final Process process;

    private ServerProcess(Path release, Path configuration, Path output, Process process) {
        this.release = release;
        this.configuration = configuration;
        this.output = output;
        this.process = process;
    }

    public static ServerProcess start(Path configuration, Path output) throws IOException {
        return start(THIS_RELEASE, configuration, output, "-Xmx256m");
    }

    /** @param release checkout with a build of the release */
    static ServerProcess start(Path configuration, Path output, Path release) throws IOException {
        return start(release, configuration, output, "-Xmx256m");
    }

    /** Starts a node with JVM options that replace the default ones. */
    static ServerProcess start(Path configuration, Path output, String options) throws IOException {
        return start(THIS_RELEASE, configuration, output, options);
    }

    private static ServerProcess start(Path release, Path configuration, Path output, String options)
            throws IOException {
        Process process = launch(release, options, output, "--config", configuration.toString());
        return new ServerProcess(release, configuration, output, process);
    }

    /**
     * Starts a node whose {@link #pipe} the caller must copy to {@code output}.
     *
     * @param wrapper beginning of the command line, such as {@code nsenter …}; it must replace itself with the node
     */
    public static ServerProcess startPiped(
            List<String> wrapper, Path release, Path configuration, Path output, String options) throws IOException {
        Process process =
                launch(wrapper, release, options, ProcessBuilder.Redirect.PIPE, "--config", configuration.toString());
        return new ServerProcess(release, configuration, output, process);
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
        return launch(release, "", output, arguments).waitFor();
    }

    private static Process launch(Path release, String options, Path output, String... arguments) throws IOException {
        return launch(List.of(), release, options, ProcessBuilder.Redirect.appendTo(output.toFile()), arguments);
    }

    private static Process launch(
            List<String> wrapper, Path release, String options, ProcessBuilder.Redirect output, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.add(release.resolve("deploy/bin/coordinator-server").toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output);
        builder.environment().keySet().removeIf(name -> name.startsWith("COORDINATOR_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("COORDINATOR_JAVA_OPTS", options);
        return builder.start();
    }

    ServerProcess startAgain() throws IOException {
        return startAgain(release);
    }

    ServerProcess startAgain(Path nextRelease) throws IOException {
        return start(nextRelease, configuration, output, "-Xmx256m");
    }

    /** Ends it like {@code kill -9}. */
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

    public Instant startedAt() {
        return process.info().startInstant().orElseThrow();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String output() throws IOException {
        return Files.readString(output);
    }
}
