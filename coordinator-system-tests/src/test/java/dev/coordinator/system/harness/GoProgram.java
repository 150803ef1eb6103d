package dev.coordinator.system.harness;

import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Compilation of a program that uses the Go client. */
public final class GoProgram {

    /** Shared with the tests of coordinator-client, because the first compilation of Go's libraries is slow. */
    public static final Path CACHE =
            Path.of("..", "coordinator-client", "target", "go-cache").toAbsolutePath();

    private GoProgram() {}

    /** Builds a source file into a folder, and returns the program. Without Go, the test is skipped. */
    public static Path build(Path source, Path folder, String... tags) throws IOException, InterruptedException {
        String go = InstalledTools.require("go").toString();
        Path program = folder.resolve("member");
        Path log = folder.resolve("go.log");
        ProcessBuilder builder = new ProcessBuilder(
                        go,
                        "build",
                        "-tags=" + String.join(",", tags),
                        "-o",
                        program.toString(),
                        source.getFileName().toString())
                .directory(source.resolveSibling("").toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("GOCACHE", CACHE.toString());
        builder.environment().put("GOPROXY", "off");
        Process process = builder.start();
        if (!process.waitFor(3, TimeUnit.MINUTES) || process.exitValue() != 0) {
            process.destroyForcibly().waitFor();
            throw new IllegalStateException(Files.readString(log));
        }
        return program;
    }
}
