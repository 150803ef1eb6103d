package dev.coordinator.system.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Process of an application. Those of {@link Source} print {@code primary} when they have become that. */
public final class Application implements AutoCloseable {

    /** Source of an application. */
    public enum Source {
        CLIENT("coordinator-system-tests/src/test/applications/ClientApplication.java", "ClientApplication"),
        KIT("coordinator-system-tests/src/test/applications/KitApplication.java", "KitApplication"),
        SPRING(".ci/applications/spring/Application.java", "application.Application"),
        SPRING_CRON(
                "coordinator-system-tests/src/test/programs/cron/CronApplication.java", "application.CronApplication");

        private final String file;
        private final String mainClass;

        Source(String file, String mainClass) {
            this.file = file;
            this.mainClass = mainClass;
        }
    }

    /** Java for which an application is compiled, and on which it runs. */
    record Jvm(Path home, int release) {

        static final Jvm PRESENT = new Jvm(
                Path.of(System.getProperty("java.home")), Runtime.version().feature());
    }

    private static final int MAX_IDLE_CHECKS = 240;
    private static final int IDLE_MILLIS = 20;

    private final Process process;
    private final Path output;

    private Application(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    /** Compiles the source with one class path, and starts it with another. Its files go into a new folder in {@code parent}. */
    public static Application start(
            Source source, List<Path> compiledWith, List<Path> runWith, Path parent, List<String> arguments)
            throws IOException {
        return start(Jvm.PRESENT, source, compiledWith, runWith, parent, arguments);
    }

    static Application start(
            Jvm jvm, Source source, List<Path> compiledWith, List<Path> runWith, Path parent, List<String> arguments)
            throws IOException {
        Path folder = Files.createTempDirectory(parent, "application");
        compile(jvm, List.of(BuildFiles.ROOT.resolve(source.file)), compiledWith, folder);
        List<String> command = new ArrayList<>(javaCommand(
                jvm, Stream.concat(Stream.of(folder), runWith.stream()).toList(), source.mainClass));
        command.addAll(arguments);
        return start(command, Map.of(), folder);
    }

    static Application start(List<String> command, Map<String, String> variables, Path folder) throws IOException {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(variables);
        return new Application(builder.start(), output);
    }

    static void compile(Jvm jvm, List<Path> sources, List<Path> classPath, Path folder) {
        String[] arguments = Stream.concat(
                        Stream.of(
                                "-proc:none",
                                "--release=" + jvm.release(),
                                "-classpath",
                                text(classPath.stream()),
                                "-d",
                                folder.toString()),
                        sources.stream().map(Path::toString))
                .toArray(String[]::new);
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments);
        assertThat(status)
                .as("status of the compiler: %s", messages.toString(UTF_8))
                .isZero();
    }

    static List<String> javaCommand(Jvm jvm, List<Path> classPath, String mainClass) {
        return List.of(
                jvm.home().resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-classpath",
                text(classPath.stream()),
                mainClass);
    }

    private static String text(Stream<Path> classPath) {
        return classPath.map(Path::toString).collect(joining(File.pathSeparator));
    }

    /** Also fails if a class couldn't be linked on the way. */
    public void awaitPrimary() throws IOException {
        await("a primary, or a failure").until(() -> !process.isAlive() || isPrimary() || output().contains("Error"));
        assertThat(output()).containsPattern("(?m)^primary").doesNotContain("Error");
    }

    private boolean isPrimary() throws IOException {
        return output().lines().anyMatch(line -> line.startsWith("primary"));
    }

    CompletableFuture<Process> onExit() {
        return process.onExit();
    }

    /** Returns when the process has ended, or hardly uses the processors any more. */
    void awaitIdle() throws InterruptedException {
        Duration before = Duration.ZERO;
        for (int i = 0; i < MAX_IDLE_CHECKS && !process.waitFor(500, TimeUnit.MILLISECONDS); i++) {
            Duration used = process.info().totalCpuDuration().orElse(before);
            if (used.minus(before).toMillis() <= IDLE_MILLIS) {
                return;
            }
            before = used;
        }
    }

    /** Asks the process to shut down. */
    void terminate() {
        process.destroy();
    }

    int awaitExitStatus() {
        await("the end of the application").until(() -> !process.isAlive());
        return process.exitValue();
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(output), UTF_8);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
