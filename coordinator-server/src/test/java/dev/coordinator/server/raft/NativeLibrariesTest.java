package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullTier("needs root")
final class NativeLibrariesTest {

    private static final int OTHER_USER = 65_534;

    @TempDir
    private Path folder;

    @Test
    void rootLoadsNothingThatAnotherUserCanReplace() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        Path own = Files.createDirectory(folder.resolve("own"));
        Path foreign = Files.setAttribute(Files.createDirectory(folder.resolve("foreign")), "unix:uid", OTHER_USER);
        Path open = Files.setPosixFilePermissions(
                Files.createDirectory(folder.resolve("open")), PosixFilePermissions.fromString("rwxrwxrwx"));

        NativeLibraries.requireSafeForRoot(own.resolve("native"));
        assertRefused(foreign.resolve("native"));
        assertRefused(Files.createDirectory(foreign.resolve("of-root")));
        assertRefused(open.resolve("native"));
        assertRefused(Files.createSymbolicLink(own.resolve("link"), foreign.resolve("of-root")));
        assertRefused(Files.createSymbolicLink(foreign.resolve("link"), own));
    }

    private static void assertRefused(Path library) {
        assertThatThrownBy(() -> NativeLibraries.requireSafeForRoot(library))
                .hasMessageContaining("which another user can write");
    }
}
