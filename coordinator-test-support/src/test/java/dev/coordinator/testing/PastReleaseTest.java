package dev.coordinator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An edit of the manual's table can't take a release out of the tests unnoticed. */
final class PastReleaseTest {

    @Test
    void onlyTheApiOfTheLatestReleaseIsKept() throws IOException {
        assertThat(foldersIn("api")).containsExactly(PastRelease.latest().version());
    }

    @Test
    void theTableHasEveryVersionOfTheRulesWhoseDataIsKept() throws IOException {
        assertThat(PastRelease.rulesVersions().mapToObj(Integer::toString))
                .containsExactlyInAnyOrderElementsOf(foldersIn("resources/formats"));
    }

    private static List<String> foldersIn(String folder) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../coordinator-system-tests/src/test", folder))) {
            return files.filter(Files::isDirectory)
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }
}
