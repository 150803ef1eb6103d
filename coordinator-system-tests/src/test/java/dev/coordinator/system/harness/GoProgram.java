package dev.coordinator.system.harness;

import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Compilation of a program that uses the Go client. */
public final class GoProgram {

    /** Shared with the tests of coordinator-client, because the first compilation of Go's libraries is slow. */
    public static final Path CACHE =
            Path.of("..", "coordinator-client", "target", "go-cache").toAbsolutePath();

    private GoProgram() {}

    /** Builds a source file into a folder, and returns the program. Without Go, the test is skipped. */
    public static Path build(Path source, Path folder, String... tags) throws IOException, InterruptedException {
        return build(
                source.resolveSibling(""),
                List.of("-tags=" + String.join(",", tags), source.getFileName().toString()),
                Map.of(),
                folder);
    }

    /** The same with these arguments of {@code go build}, which runs in {@code sources} with additional variables. */
    public static Path build(Path sources, List<String> arguments, Map<String, String> environment, Path folder)
            throws IOException, InterruptedException {
        String go = InstalledTools.require("go").toString();
        Path program = folder.resolve("member");
        Path log = folder.resolve("go.log");
        List<String> command = new ArrayList<>(List.of(go, "build", "-o", program.toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(sources.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("GOCACHE", CACHE.toString());
        builder.environment().put("GOPROXY", "off");
        builder.environment().putAll(environment);
        Process process = builder.start();
        if (!process.waitFor(3, TimeUnit.MINUTES) || process.exitValue() != 0) {
            process.destroyForcibly().waitFor();
            throw new IllegalStateException(Files.readString(log));
        }
        return program;
    }
}
