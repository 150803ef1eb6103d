package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Client in {@link CrashFigures}, with its program in {@code src/test/crash}.
 *
 * <p>A program has five arguments: pool, instance, nodes, the CA's file, and a state directory. Without a state
 * directory, it ends with its process. It prints "ready" before it creates its client, and continues after one newline
 * of input. Its work prints "working NOW JOINING EPOCH", and "stopped" at its end. The times are nanoseconds of
 * CLOCK_MONOTONIC; JOINING is read just before the call that joins. At the end of its input, the program exits.
 */
enum CrashClient {
    JAVA,
    SPRING,
    PYTHON,
    NODE,
    GO;

    private static final Path SOURCES = Path.of("src/test/crash").toAbsolutePath();

    /** The libraries of an application without a web server and Actuator. */
    private static final String SPRING_JARS = "(spring-(boot|boot-autoconfigure|context|aop|beans|core|expression)"
            + "|commons-logging|micrometer-(observation|commons))-[0-9].*";

    boolean isJvm() {
        return this == JAVA || this == SPRING;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Builds the program in this folder, and returns its command. */
    List<String> build(Path folder) throws IOException, InterruptedException {
        return switch (this) {
            case JAVA -> compile("TimedJavaMember", List.of(jarOf("coordinator-client-shaded")), folder);
            case SPRING -> compile("TimedSpringMember", springLibraries(), folder);
            case PYTHON -> List.of(python(), SOURCES.resolve("timed_member.py").toString());
            case NODE ->
                List.of(
                        InstalledTools.require("node").toString(),
                        SOURCES.resolve("timed-member.mjs").toString());
            case GO ->
                List.of(GoProgram.build(SOURCES.resolve("timed_member.go"), folder)
                        .toString());
        };
    }

    /** The interpreter itself: the one in PATH may be a slow script that chooses a version. */
    private static String python() throws IOException, InterruptedException {
        try (TimedProcess.Group processes = new TimedProcess.Group()) {
            String inPath = InstalledTools.require("python3").toString();
            return processes
                    .start(List.of(inPath, "-c", "import sys; print(sys.executable)"))
                    .awaitLine("/")
                    .text();
        }
    }

    private static List<String> springLibraries() throws IOException {
        List<String> jars =
                new ArrayList<>(List.of(jarOf("coordinator-client-shaded"), jarOf("coordinator-spring-boot-starter")));
        Path all = target("coordinator-spring-boot-starter").resolve("application.classpath");
        Stream.of(Files.readString(all).strip().split(":"))
                .filter(jar -> Path.of(jar).getFileName().toString().matches(SPRING_JARS))
                .forEach(jars::add);
        return jars;
    }

    private static String jarOf(String module) throws IOException {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(target(module), module + "-*{[0-9],SNAPSHOT}.jar")) {
            return jars.iterator().next().toString();
        }
    }

    private static Path target(String module) {
        return ServerProcess.THIS_RELEASE.resolve(module).resolve("target");
    }

    /** Makes a jar, because a CDS archive takes no classes from a folder. */
    private static List<String> compile(String mainClass, List<String> libraries, Path folder) {
        String classPath = String.join(":", libraries);
        String classes = folder.resolve("classes").toString();
        String jar = folder.resolve("member.jar").toString();
        String source = SOURCES.resolve(mainClass + ".java").toString();
        runTool("javac", "-proc:none", "-cp", classPath, "-d", classes, source);
        runTool("jar", "--create", "--file", jar, "-C", classes, ".");
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-cp",
                jar + ":" + classPath,
                mainClass);
    }

    private static void runTool(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .as("exit status of %s", tool)
                .isZero();
    }
}
