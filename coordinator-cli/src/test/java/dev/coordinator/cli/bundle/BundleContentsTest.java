package dev.coordinator.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("operations")
class BundleContentsTest {

    private final BundleContents bundleContents = new BundleContents();

    @Test
    void theReadmeListsIncludedAndOmittedFiles() throws IOException {
        bundleContents.add("a.txt", "The first.", "token=x");
        bundleContents.omit("b.txt: no answer in time");

        Map<String, String> files = files();

        assertThat(files.keySet()).containsExactly("README.txt", "a.txt");
        assertThat(files.get("README.txt"))
                .startsWith("A title.\n")
                .containsSubsequence("\na.txt\n", "The first.", "b.txt: no answer in time\n");
        assertThat(files.get("a.txt")).startsWith("token=").doesNotContain("x");
    }

    @Test
    @FullTier("needs seconds of processor time to search 36 MB for secrets")
    void theSizeIsLimitedAndTruncatedFilesAreListed() throws IOException {
        String large = "x".repeat(BundleContents.MAX_FILE_BYTES + 1);
        for (int number = 0; number < 9; number++) {
            bundleContents.add(number + ".txt", "Large.", large);
        }

        assertThat(files().values().stream().mapToInt(String::length).sum())
                .isLessThan(BundleContents.MAX_BYTES + 10_000);
        assertThat(bundleContents.omitted())
                .anyMatch(line -> line.startsWith("0.txt: ") && line.contains("4194304") && line.contains("4194305"))
                .anyMatch(line -> line.startsWith("8.txt: "));
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        byte[] zipped = bundleContents.zipped("A title.", Instant.EPOCH.plusSeconds(1_772_366_400));
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(zipped))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
