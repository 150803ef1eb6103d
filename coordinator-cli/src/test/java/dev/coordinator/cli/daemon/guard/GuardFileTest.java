package dev.coordinator.cli.daemon.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.cli.daemon.startcheck.ProcessNeed;
import dev.coordinator.cli.daemon.state.StateRoots;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullTier("starts the guard")
final class GuardFileTest {

    @TempDir
    private Path state;

    @TempDir
    private Path temporary;

    @BeforeEach
    void requireGuard() {
        InstalledTools.require("cc");
    }

    @Test
    void aGuardThatWasRemovedOrChangedIsUnpackedAgain() throws IOException {
        GuardFile guard = GuardFile.install(state, new StateRoots(List.of()), Time.system());
        Path file = guard.file();
        byte[] original = Files.readAllBytes(file);

        Files.delete(file);
        assertThat(guard.file()).hasBinaryContent(original);

        Files.delete(file);
        Files.write(file, new byte[original.length]);
        assertThat(file.toFile().setExecutable(true)).isTrue();
        assertThat(guard.file()).hasBinaryContent(original);
    }

    @Test
    void theStartCheckFindsAGuardThatCanNoLongerBeUnpacked() throws IOException {
        ProgramGuard guard = ProgramGuard.of(GuardFile.install(state, new StateRoots(List.of()), Time.system()));
        ProcessNeed need = new ProcessNeed(() -> guard);
        assertThat(need.obstacle()).isEmpty();

        Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(need.obstacle().orElseThrow()).contains("the guard runs in no private folder");
    }

    @Test
    void noGuardRunsFromAFolderThatOtherUsersCanChange() throws IOException {
        Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path root = Files.createDirectory(state.resolve("private"));

        assertThat(GuardFile.install(root, new StateRoots(List.of(temporary)), Time.system())
                        .file())
                .startsWith(temporary);
        assertThatThrownBy(() -> GuardFile.install(root, new StateRoots(List.of()), Time.system()))
                .hasMessageEndingWith("other users can change " + state.toRealPath());
    }
}
