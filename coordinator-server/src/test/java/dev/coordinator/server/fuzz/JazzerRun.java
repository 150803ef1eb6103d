package dev.coordinator.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fuzzing with Jazzer for a given time: {@code mvn -B verify -Plong -Drun=fuzz -Dfuzz.minutes=60}. Each target has its
 * own process, as many at once as there are cores; {@code fuzz.targets} selects some.
 */
@Tag("fuzz")
final class JazzerRun {

    private static final Path FOLDER = Path.of("target/fuzz");
    private static final Pattern EXECUTED = Pattern.compile("stat::number_of_executed_units: (\\d+)");

    @Test
    void nothingIsFound() throws Exception {
        List<String> names = names();
        int cores = Runtime.getRuntime().availableProcessors();
        long seconds = Math.max(10, 60 * Long.getLong("fuzz.minutes", 15) * cores / names.size());
        ExecutorService atOnce = Executors.newFixedThreadPool(cores);
        try {
            List<Future<Long>> runs = new ArrayList<>();
            for (String name : names) {
                runs.add(atOnce.submit(() -> run(name, seconds)));
            }
            long all = 0;
            for (Future<Long> run : runs) {
                all += run.get();
            }
            System.out.printf("FUZZ all: %,d executions%n", all);
        } finally {
            atOnce.shutdownNow();
        }
    }

    private static List<String> names() {
        String named = System.getProperty("fuzz.targets", "");
        return named.isEmpty() ? List.copyOf(FuzzTargets.ALL.keySet()) : List.of(named.split(",", -1));
    }

    /** Returns how many inputs were tried. Inputs that reached new paths remain in {@code target/fuzz/NAME}. */
    private static long run(String name, long seconds) throws IOException, InterruptedException {
        Path grown = Files.createDirectories(FOLDER.resolve(name));
        Path log = FOLDER.resolve(name + ".log");
        Process process = new ProcessBuilder(command(name, seconds, grown))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertThat(status)
                    .as("a finding is in %s, and its input beside it", log)
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
        Matcher executed = EXECUTED.matcher(Files.readString(log));
        assertThat(executed.find()).as("%s says how many", log).isTrue();
        long count = Long.parseLong(executed.group(1));
        System.out.printf("FUZZ %s: %,d executions in %d s%n", name, count, seconds);
        return count;
    }

    private static List<String> command(String name, long seconds, Path grown) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-Dcom.google.protobuf.use_unsafe_pre22_gencode",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + FuzzEntry.class.getName(),
                "--target_args=" + name,
                "--instrumentation_includes=dev.coordinator.**",
                "--custom_hook_includes=dev.coordinator.**",
                "--reproducer_path=" + FOLDER,
                "-artifact_prefix=" + FOLDER + "/" + name + "-",
                "-max_total_time=" + seconds,
                "-max_len=4096",
                "-timeout=60",
                "-print_final_stats=1",
                grown.toString(),
                FuzzCorpus.ROOT.resolve(name).toString());
    }
}
