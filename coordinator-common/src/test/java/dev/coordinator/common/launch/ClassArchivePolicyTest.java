package dev.coordinator.common.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.launch.ClassArchivePolicy.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClassArchivePolicyTest {

    private static final Path ARCHIVE = Path.of("/volume/classes/server.jsa");

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # variable,       file,              pid, writes
            '',               other,             7,   true
            '',               .dockerenv,        7,   false
            '',               run/.containerenv, 7,   false
            '',               other,             1,   false
            manual,           other,             7,   false
            automatic,        .dockerenv,        7,   true
            automatic,        .dockerenv,        1,   false
            /volume/classes/, .dockerenv,        1,   true
            /elsewhere,       .dockerenv,        7,   false
            """)
    void aContainerGetsAnArchiveOnlyOnRequest(String variable, String file, String pid, boolean writes)
            throws IOException {
        write(file, "");
        Files.createSymbolicLink(Files.createDirectory(root.resolve("proc")).resolve("self"), Path.of(pid));

        assertThat(ClassArchivePolicy.of(variable, ARCHIVE).writesIn(new Surroundings(root, Map.of())))
                .isEqualTo(writes);
    }

    @Test
    void aPodIsAContainer() {
        assertThat(new Surroundings(root, Map.of("KUBERNETES_SERVICE_HOST", "api")).isContainer())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"50000, false", "100000, true", "max, true", "-1, true"})
    void aNamedFolderGetsNoArchiveWithLessThanOneProcessor(String quota, boolean writes) throws IOException {
        write("v2/sys/fs/cgroup/cpu.max", quota + " 100000\n");
        write("v1/sys/fs/cgroup/cpu/cpu.cfs_quota_us", quota + "\n");
        write("v1/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");

        for (String version : new String[] {"v1", "v2"}) {
            assertThat(ClassArchivePolicy.NAMED_FOLDER.writesIn(new Surroundings(root.resolve(version), Map.of())))
                    .as(version)
                    .isEqualTo(writes);
        }
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
    }
}
