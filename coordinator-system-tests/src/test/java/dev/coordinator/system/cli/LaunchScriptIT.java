package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code deploy/bin/coordctl} in the environments of shells, containers and full disks. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("operations")
class LaunchScriptIT {

    private static final String FAILED = "coordctl: ";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "export CDPATH=.:$HOME; cd ../deploy; bin/coordctl version",
                "env -i PATH=\"$PATH\" JAVA_HOME=\"$JAVA_HOME\" $COORDCTL version",
                "COORDCTL_JAVA_OPTS='-XX:MaxRAMPercentage=10 -Xmx32m' $COORDCTL version",
                "COORDCTL_JAVA_OPTS=-XX:+UseG1GC $COORDCTL version",
                "$COORDCTL version | cat",
            })
    void theScriptRunsWithAnyEnvironment(String line) throws Exception {
        assertThat(ends(line)).isZero();
        assertThat(printed()).startsWith("coordctl ").hasLineCount(1);
    }

    @Test
    void anUnwritableOutputIsAnErrorButAClosedPipeIsNot() throws Exception {
        assertThat(ends("$COORDCTL version >/dev/full")).isEqualTo(1);
        assertThat(printed()).startsWith(FAILED).hasLineCount(1);
        assertThat(ends("$COORDCTL version >&-")).isEqualTo(1);
        assertThat(printed()).startsWith(FAILED).hasLineCount(1);

        assertThat(ends("exec 3> >(true); wait $!; $COORDCTL --help >&3")).isZero();
        assertThat(printed()).isEmpty();
    }

    private int ends(String line) throws Exception {
        return ClusterFixture.withCleanEnvironment(
                        Map.of(
                                "COORDCTL",
                                ClusterFixture.BIN.resolve("coordctl").toString()),
                        "bash",
                        "-c",
                        line)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("said").toFile())
                .start()
                .waitFor();
    }

    private String printed() throws Exception {
        return Files.readString(folder.resolve("said"));
    }
}
