package dev.coordinator.host.agent;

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

    /** Process 4200 has the id 7 in its container, whose first mount is 812. It started at tick 5000. */
    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "7,    5000, 812, true,  the process itself",
        "7,    4999, 812, false, an earlier process whose id was reused",
        "7,    5001, 812, false, a later process with the same id",
        "4200, 5000, 812, false, another process that started in the same tick",
        "7,    5000, 790, false, a process in another container with the same id and start",
        "7,    5000, 0,   false, a process that doesn't state its container"
    })
    void aProcessIsIdentifiedByItsOwnIdItsStartAndItsContainer(
            int pid, long startTicks, int firstMountId, boolean matches, String stated) throws IOException {
        Path process = Files.createDirectory(proc.resolve("4200"));
        Files.writeString(process.resolve("status"), "Name:\tworker\nNSpid:\t4200\t7\n");
        Files.writeString(process.resolve("stat"), "4200 (a) b (c) S" + " 0".repeat(18) + " 5000 0 0\n");
        Files.writeString(
                process.resolve("mountinfo"), "812 640 0:52 / / rw - overlay overlay rw\n813 812 0:55 / /proc\n");
        ProcessIdentity identity = ProcessIdentity.newBuilder()
                .setPid(pid)
                .setStartTicks(startTicks)
                .setFirstMountId(firstMountId)
                .build();

        assertThat(new ProcFiles(proc).hasIdentity(4200, identity)).as(stated).isEqualTo(matches);
    }
}
