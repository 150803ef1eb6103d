package dev.coordinator.lease.model;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tlc2.TLC;

/**
 * TLC process that never outlives its caller: it stops after its time limit, and is killed when the caller is
 * interrupted.
 *
 * @param isShort whether the run takes seconds rather than minutes
 * @param memory heap size
 * @param workers number of search threads; with one, the search is the same every time
 * @param limit time limit of the search
 */
record Tlc(boolean isShort, String memory, int workers, Duration limit) {

    private static final Duration START_AND_STOP_TIME = Duration.ofMinutes(2);

    ModelResult run(ModelCheck modelCheck, Path folder) throws IOException, InterruptedException {
        try (Stream<Path> files = Files.list(Model.FOLDER)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".tla")).toList()) {
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
        Files.writeString(
                folder.resolve("check.cfg"),
                modelCheck.configuration(Files.readString(Model.config(modelCheck.config()))));
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command(folder))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor(limit.plus(START_AND_STOP_TIME).toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            process.destroyForcibly().onExit().join();
        }
        return ModelResult.of(Files.readString(output));
    }

    private List<String> command(Path folder) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + memory,
                "-XX:+UseSerialGC",
                // The second compiler costs more than a short run gains from it.
                "-XX:TieredStopAtLevel=" + (isShort ? 1 : 4),
                // TLC unpacks its standard modules there, and two processes must not share the directory.
                "-Djava.io.tmpdir=" + folder,
                "-Dtlc2.TLC.stopAfter=" + limit.toSeconds(),
                "-cp",
                Path.of(jar()).toString(),
                "tlc2.TLC",
                "-workers",
                Integer.toString(workers),
                "-metadir",
                folder.resolve("states").toString(),
                "-config",
                "check.cfg",
                "-difftrace",
                "-nowarning",
                "Guarantees");
    }

    private static URI jar() {
        return URI.create(
                TLC.class.getProtectionDomain().getCodeSource().getLocation().toString());
    }
}
