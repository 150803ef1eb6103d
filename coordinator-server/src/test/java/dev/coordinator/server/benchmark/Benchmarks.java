package dev.coordinator.server.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Benchmarks of single steps of a node, each in its own process: prints time and allocated memory, and asserts
 * nothing. Run {@code mvn -B verify -Plong -Drun=benchmarks}; {@code benchmarks.pattern} selects some by a part of
 * their names.
 */
@Tag("benchmarks")
final class Benchmarks {

    private static final Path SCRIPT = Path.of("..", "deploy", "bin", "coordinator-server");

    @Test
    void measure() throws Exception {
        Options options = new OptionsBuilder()
                .include(System.getProperty("benchmarks.pattern", ""))
                .jvmArgs(optionsOfNodes())
                .mode(Mode.AverageTime)
                .timeUnit(TimeUnit.NANOSECONDS)
                .forks(2)
                .warmupIterations(3)
                .warmupTime(TimeValue.seconds(1))
                .measurementIterations(3)
                .measurementTime(TimeValue.seconds(1))
                .shouldFailOnError(true)
                .addProfiler(GCProfiler.class)
                .output("target/benchmarks.log")
                .build();

        new Runner(options).run().forEach(Benchmarks::print);
    }

    /** Benchmarks need the JVM options of real nodes, because others change the results. */
    private static String[] optionsOfNodes() throws IOException {
        try (Stream<String> lines = Files.lines(SCRIPT)) {
            String[] options = lines.map(String::strip)
                    .dropWhile(line -> !line.equals("options=("))
                    .takeWhile(line -> !line.equals(")"))
                    .filter(line -> line.startsWith("-"))
                    .toArray(String[]::new);
            assertThat(options).as("options in %s", SCRIPT).isNotEmpty();
            return options;
        }
    }

    private static void print(RunResult run) {
        BenchmarkParams benchmark = run.getParams();
        String name = benchmark.getBenchmark().replaceFirst(".*\\.(?=.*\\.)", "");
        String with = benchmark.getParamsKeys().stream()
                .map(key -> " " + key + "=" + benchmark.getParam(key))
                .collect(Collectors.joining());
        Result<?> time = run.getPrimaryResult();
        Result<?> memory = run.getSecondaryResults().get("gc.alloc.rate.norm");
        System.out.printf(
                "BENCHMARK %s%s: %,.0f ns ± %,.0f, %,.0f bytes%n",
                name, with, time.getScore(), time.getScoreError(), memory.getScore());
    }
}
