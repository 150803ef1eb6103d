package dev.coordinator.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.ProcessIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProcFilesTest {

    @TempDir
    private Path proc;

    /** Process 4200 has the id 7 in its container, and started at tick 5000. */
    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "7,    5000, true,  the process itself",
        "7,    4999, false, an earlier process whose id was reused",
        "7,    5001, false, a later process with the same id",
        "4200, 5000, false, another process that started in the same tick"
    })
    void aProcessIsIdentifiedByItsOwnIdAndItsStart(int pid, long startTicks, boolean matches, String stated)
            throws IOException {
        Path process = Files.createDirectory(proc.resolve("4200"));
        Files.writeString(process.resolve("status"), "Name:\tworker\nNSpid:\t4200\t7\n");
        Files.writeString(process.resolve("stat"), "4200 (a) b (c) S" + " 0".repeat(18) + " 5000 0 0\n");
        ProcessIdentity identity = ProcessIdentity.newBuilder()
                .setPid(pid)
                .setStartTicks(startTicks)
                .build();

        assertThat(new ProcFiles(proc).hasIdentity(4200, identity)).as(stated).isEqualTo(matches);
    }
}
