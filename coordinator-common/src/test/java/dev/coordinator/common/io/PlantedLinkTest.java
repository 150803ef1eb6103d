package dev.coordinator.common.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links in a folder where everyone may write. */
final class PlantedLinkTest {

    @Test
    void ownLinkIsFollowed(@TempDir Path folder) throws IOException {
        assertThat(DurableFiles.regularTarget(linkInSharedFolder(folder))).isEqualTo(folder.resolve("target"));
    }

    @Test
    @FullTier("needs root")
    void linkOfAnotherUserIsNotFollowed(@TempDir Path folder) throws IOException {
        Path link = linkInSharedFolder(folder);
        assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "only root can give a link away");

        Files.setAttribute(link, "unix:uid", 64_999, LinkOption.NOFOLLOW_LINKS);

        assertThatThrownBy(() -> DurableFiles.regularTarget(link)).hasMessageContaining("link of another user");
    }

    private static Path linkInSharedFolder(Path folder) throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        return Files.createSymbolicLink(folder.resolve("link"), folder.resolve("target"));
    }
}
