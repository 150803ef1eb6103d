package dev.coordinator.host.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Incarnation;
import dev.coordinator.client.internal.KernelFiles;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.testing.StateDirectoryCases;
import dev.coordinator.testing.StateDirectoryCases.Layout;
import dev.coordinator.testing.StateDirectoryCases.Started;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The cases for state directories that {@code coordctl run} shares with the clients. */
final class StateDirectoryCasesTest {

    private static final Layout LAYOUT = new Layout(List.of("a.lock"), "a.state", "a.state.tmp");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @MethodSource("dev.coordinator.testing.StateDirectoryCases#all")
    void passes(List<String> steps) throws IOException {
        new StateDirectoryCases(folder, LAYOUT, this::start).check(steps);
    }

    private Optional<Started> start(Path root, Path bootId, Path mountTable, Consumer<String> warnings) {
        Path usable = new StateRoots(List.of(folder)).usable(root, "p", "a", warnings);
        try {
            StateDirectory directory =
                    StateDirectory.open(usable, "p", "a", new KernelFiles(bootId, mountTable), warnings);
            Incarnation incarnation = directory.recordNewIncarnation();
            return Optional.of(new Started(
                    incarnation.number(),
                    incarnation.supersedes(),
                    () -> directory.recordRegistration(incarnation),
                    directory::close));
        } catch (RunRejectedException rejected) {
            assertThat(rejected.status()).as(rejected.getMessage()).isEqualTo(ExitStatus.PRECONDITION.code());
            return Optional.empty();
        }
    }
}
