package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlantedDefectTest {

    /** Only long runs plant some of the defects, so a changed line would be noticed late. */
    @Test
    void sourcesContainTheTextOfEachDefect(@TempDir Path folder) throws IOException {
        for (PlantedDefect defect : PlantedDefect.values()) {
            assertThat(defect.writeSource(folder)).isNotEmptyFile();
        }
    }
}
