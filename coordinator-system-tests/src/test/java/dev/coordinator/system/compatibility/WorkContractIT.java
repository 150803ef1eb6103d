package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Each way to run work keeps the contract in {@code docs/concepts.md}. {@code -Dwork.columns=Python} selects by title. */
@Tag("alone")
final class WorkContractIT {

    private static final List<WorkColumn> COLUMNS = Stream.of(LibraryColumns.ALL, SpringColumns.ALL, CommandColumns.ALL)
            .flatMap(List::stream)
            .filter(column -> column.title().contains(System.getProperty("work.columns", "")))
            .toList();

    /** The programs mostly wait. */
    private static final int PARALLEL_TRIALS = 4;

    @Test
    void eachCellHasEitherATrialOrAReason() {
        assertThat(COLUMNS)
                .isNotEmpty()
                .allSatisfy(column -> assertThat(WorkRule.values())
                        .as(column.title())
                        .allMatch(rule ->
                                column.tests(rule) != column.exemptions().containsKey(rule)));
    }

    @TestFactory
    Stream<DynamicTest> quickCellsHold(@TempDir Path folder) throws Exception {
        return cells(folder, false);
    }

    @Tag("integration")
    @TestFactory
    Stream<DynamicTest> slowCellsHold(@TempDir Path folder) throws Exception {
        return cells(folder, true);
    }

    /** Starts the trials. Closing the stream ends them, and the node. */
    private static Stream<DynamicTest> cells(Path folder, boolean slow) throws Exception {
        Map<WorkColumn.Program, Launcher> launchers = new HashMap<>();
        for (WorkColumn column : COLUMNS) {
            if (!launchers.containsKey(column.program())) {
                launchers.put(column.program(), column.program().build(Files.createTempDirectory(folder, "build")));
            }
        }
        TestNode node = ClusterSpec.nodes(1).startOne(Files.createDirectory(folder.resolve("node")));
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_TRIALS);
        List<DynamicTest> tests = new ArrayList<>();
        for (WorkColumn column : COLUMNS) {
            Launcher launcher = Objects.requireNonNull(launchers.get(column.program()));
            for (WorkTrial trial : column.trials().stream()
                    .filter(each -> each.isSlow() == slow)
                    .toList()) {
                Path pool = folder.resolve(column.way() + "-" + tests.size());
                String name = "%s, rows %s: %s"
                        .formatted(
                                column.title(),
                                trial.rules().stream().map(WorkRule::row).toList(),
                                trial.expectation());
                Future<?> result = threads.submit(() -> {
                    run(name, trial, new WorkStage(node, column, launcher, Files.createDirectory(pool)));
                    return trial;
                });
                tests.add(dynamicTest(name, result::get));
            }
        }
        return tests.stream().onClose(() -> {
            threads.shutdownNow();
            await("the end of the programs").until(threads::isTerminated);
            node.close();
        });
    }

    private static void run(String name, WorkTrial trial, WorkStage stage) throws Exception {
        try (stage) {
            trial.script().run(stage);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(name + "\n" + e.getMessage() + "\n" + stage.output(), e);
        }
    }
}
