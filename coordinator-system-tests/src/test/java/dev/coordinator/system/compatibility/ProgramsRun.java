package dev.coordinator.system.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.compatibility.ProgramLanguage.Clients;
import dev.coordinator.system.compatibility.Programs.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the programs with the clients of each release since 1.3.0, and with the present ones. Writes the table for their
 * README into {@code target/programs.md}, and the cause of each failure into {@code target/programs.log}.
 */
@Tag("applications")
final class ProgramsRun {

    private static final Release OLDEST = new Release("1.3.0");

    private final Map<Row, List<String>> results = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    @Test
    @Timeout(3600)
    void presentClientsPassAllButTheConflicts(@TempDir Path folder) throws Exception {
        List<Release> releases = Release.all().stream()
                .dropWhile(release -> !release.equals(OLDEST))
                .toList();
        try (Programs programs = new Programs(folder, EnumSet.allOf(ProgramLanguage.class), 2)) {
            for (Release release : releases) {
                record(programs, clientsOf(release, Files.createDirectory(folder.resolve(release.version()))));
            }
            record(programs, Clients.PRESENT);
        }
        List<String> table = new ArrayList<>();
        table.add("| program | expectation | client | "
                + String.join(" | ", releases.stream().map(Release::version).toList()) + " | present |");
        table.add("|---".repeat(releases.size() + 4) + "|");
        results.forEach((row, cells) -> table.add(row + " " + String.join(" | ", cells) + " |"));
        Files.write(Path.of("target", "programs.md"), table);
        Files.write(Path.of("target", "programs.log"), failures);

        assertThat(results)
                .allSatisfy((row, cells) ->
                        assertThat(cells).as("%s", row).endsWith(row.situation().isConflict() ? "**no**" : "yes"));
    }

    private void record(Programs programs, Clients clients) throws Exception {
        for (Map.Entry<Row, Future<ProgramOutput>> run :
                programs.start(clients, programs.rows().toList()).entrySet()) {
            List<String> cells = results.computeIfAbsent(run.getKey(), row -> new ArrayList<>());
            try {
                run.getKey().check(run.getValue().get());
                cells.add("yes");
            } catch (AssertionError e) {
                cells.add("**no**");
                failures.add("== %s %s %s"
                        .formatted(
                                clients.release().map(Release::version).orElse("present"),
                                run.getKey(),
                                e.getMessage()));
            }
        }
    }

    /** Takes the clients from Git's history. */
    private static Clients clientsOf(Release release, Path folder) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "git archive \"$(.ci/releases | awk -v v=\"$0\" '$1 == v { print $2 }')\" clients | tar -x -C \"$1\"",
                        release.version(),
                        folder.toString())
                .directory(BuildFiles.ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return new Clients(Optional.of(release), folder.resolve("clients"));
    }
}
