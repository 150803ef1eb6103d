package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.host.startcheck.ProcessNeed;
import dev.coordinator.host.state.StateRoots;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullTier("starts the guard")
final class GuardFileTest {

    @TempDir
    private Path state;

    @TempDir
    private Path lib;

    private Path installed;

    @BeforeEach
    void install() throws IOException {
        InstalledTools.require("cc");
        Files.createFile(lib.resolve("coordctl.jar"));
        Path folder = Files.createDirectory(lib.resolve("guard-" + RunResources.MACHINE));
        setMode(folder, "rwxr-xr-x");
        installed = Files.write(folder.resolve("primary-guard"), RunResources.GUARD.orElseThrow());
        setMode(installed, "rwxr-xr-x");
    }

    @Test
    void theInstalledGuardNeedsNoWritableFolder() throws IOException {
        assertThat(find(state).file()).isEqualTo(installed.toRealPath());
        assertThat(state).isEmptyDirectory();
    }

    @Test
    void anUpgradeLeavesTheGuardAndTheBackstopOfARunningCoordctlAlone() throws Exception {
        GuardFile guard = find(state);
        Path backstop = guard.lastingFile();

        replace(installed);

        assertRunsPrograms(guard);
        assertThat(backstop).hasBinaryContent(RunResources.GUARD.orElseThrow());
    }

    @Test
    void inAFolderThatOthersCanChangeTheCheckedFileRunsWhateverTakesItsName() throws Exception {
        Files.delete(installed);
        GuardFile guard = find(state);
        Path unpacked = guard.file();

        setMode(state, "rwxrwxrwx");
        assertThat(guard.file()).startsWithRaw(Path.of("/proc"));
        replace(unpacked);

        assertRunsPrograms(guard);
        assertRunsPrograms(find(state));
        assertThatThrownBy(guard::lastingFile).hasMessageContaining("is not private");
    }

    @Test
    void aGuardThatOthersCanWriteIsNotUsed() throws IOException {
        GuardFile guard = find(state);
        setMode(installed, "rwxrwxr-x");

        assertThat(guard.file()).startsWith(state);
    }

    @Test
    void aGuardOfAnotherBuildIsNotUsed() throws IOException {
        replace(installed);

        assertThat(find(state).file()).startsWith(state);
    }

    @Test
    void theStartCheckFindsAGuardThatRunsNowhere() throws IOException {
        ProgramGuard guard = ProgramGuard.of(find(Path.of("/dev/null")));
        ProcessNeed need = new ProcessNeed(() -> guard);
        assertThat(need.obstacle()).isEmpty();

        setMode(installed, "rw-r--r--");

        assertThat(need.obstacle().orElseThrow()).contains("the guard runs nowhere", "may not be executed");
    }

    private GuardFile find(Path root) throws IOException {
        return GuardFile.find(lib.resolve("coordctl.jar"), root, new StateRoots(List.of()), Time.system());
    }

    private static void assertRunsPrograms(GuardFile guard) throws Exception {
        ProcessSpec program = ProcessSpec.shellCommand("grep -qx primary-guard /proc/$PPID/comm", Map.of())
                .detachedBy(Detachment.silent());
        assertThat(TestGuards.awaitStatus(TestGuards.start(ProgramGuard.of(guard), program)))
                .isZero();
    }

    private static void replace(Path guard) throws IOException {
        Files.delete(guard);
        setMode(Files.writeString(guard, "#!/bin/sh\n"), "rwxr-xr-x");
    }

    private static void setMode(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }
}
