package dev.coordinator.client;

import dev.coordinator.client.internal.KernelFiles;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.testing.ManualTime;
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

/** The cases for state directories that all clients pass. */
final class StateFilesCasesTest {

    private static final Layout LAYOUT =
            new Layout(List.of("a@java.lock", "a@java.guard"), "a@java.state", "a@java.state.new");

    @ParameterizedTest
    @MethodSource("dev.coordinator.testing.StateDirectoryCases#all")
    void passes(List<String> steps, @TempDir Path folder) throws IOException {
        new StateDirectoryCases(folder, LAYOUT, StateFilesCasesTest::start).check(steps);
    }

    private static Optional<Started> start(Path root, Path bootId, Path mountTable, Consumer<String> warnings) {
        StateStore store = StateFiles.store(new KernelFiles(bootId, mountTable), warnings, new ManualTime());
        try {
            RecordedIncarnation process = RecordedIncarnation.begin(
                    Member.of("p", "a").stateDirectory(root), Incarnation.random(), store, Runnable::run);
            Incarnation incarnation = process.incarnation();
            return Optional.of(new Started(
                    incarnation.number(),
                    incarnation.supersedes(),
                    process::registered,
                    () -> process.end().join()));
        } catch (IllegalStateException locked) {
            return Optional.empty();
        }
    }
}
