package dev.coordinator.system.breadth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.breadth.BreadthTable.Row;
import dev.coordinator.system.harness.ClusterFixture;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Commands as a user runs them. A time includes the start of the process. */
record TimedCommands(Path folder, Map<String, String> environment) {

    static TimedCommands of(ClusterFixture cluster) {
        return new TimedCommands(
                cluster.file(""), Map.of("COORDCTL_ENDPOINTS", cluster.nodes().endpointList()));
    }

    /** Runs {@code coordctl}, which must succeed, and returns its standard output. */
    String coordctl(Row row, String... arguments) throws Exception {
        return run(row, "coordctl", List.of(arguments));
    }

    /** Runs one of the launch scripts, which must succeed, and returns its standard output. */
    String run(Row row, String script, List<String> arguments) throws Exception {
        File out = folder.resolve("command.out").toFile();
        File err = folder.resolve("command.err").toFile();
        ProcessBuilder builder = ClusterFixture.withCleanEnvironment(
                        environment,
                        Stream.concat(
                                        Stream.of(ClusterFixture.BIN
                                                .resolve(script)
                                                .toString()),
                                        arguments.stream())
                                .toArray(String[]::new))
                .redirectOutput(out)
                .redirectError(err);
        int status = row.time(() -> {
            Process process = builder.start();
            try {
                assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
                return process.exitValue();
            } finally {
                process.destroyForcibly();
            }
        });
        String output = Files.readString(out.toPath());
        assertThat(status)
                .as("%s: %s%s", arguments, output, Files.readString(err.toPath()))
                .isZero();
        return output;
    }
}
