package dev.coordinator.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The layout of a release's Maven repository. {@code .ci/clients} builds applications with the real one. */
final class MavenRepositoryIT {

    @Test
    void eachLibraryHasItsOwnFilesAndTheirChecksums(@TempDir Path folder) throws Exception {
        for (String name : List.of("parent-2.0.pom", "a-2.0.pom", "a-2.0.jar", "a-b-2.0.pom", "a-b-2.0-sources.jar")) {
            Files.createFile(folder.resolve(name));
        }
        String command = "../deploy/package/maven-repository \"$0\" 2.0 | tar -xz -C \"$0\"";

        assertThat(new ProcessBuilder("bash", "-o", "pipefail", "-c", command, folder.toString())
                        .start()
                        .waitFor())
                .isZero();

        Path group = folder.resolve("repository/dev/coordinator");
        assertThat(group.resolve("a/2.0").toFile().list())
                .containsExactlyInAnyOrder("a-2.0.pom", "a-2.0.pom.sha1", "a-2.0.jar", "a-2.0.jar.sha1");
        assertThat(group.resolve("a-b/2.0/a-b-2.0-sources.jar")).exists();
        assertThat(group.resolve("parent/2.0/parent-2.0.pom.sha1"))
                .hasContent("da39a3ee5e6b4b0d3255bfef95601890afd80709");
    }
}
