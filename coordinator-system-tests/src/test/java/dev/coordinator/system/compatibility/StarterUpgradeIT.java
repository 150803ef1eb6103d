package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.compatibility.Application.Source;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rolling deployment from the starter of 2.0.0 to the present one, and back, loses and repeats no {@code cron} run. */
@Tag("stress")
final class StarterUpgradeIT {

    private static final int METHODS = 15;

    @TempDir
    Path folder;

    private final List<Application> instances = new ArrayList<>();

    @AfterEach
    void stop() {
        instances.forEach(Application::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachDueTimeRunsOnce(boolean isNodeUpgraded) throws Exception {
        Path checkout = Release.builtCheckout();
        List<Path> released = new ArrayList<>(
                resolve(Library.CLIENT, new Publication(checkout, "2.0.0", List.of("time", "proto", "client"))));
        released.add(Release.latest().jar(Library.STARTER));
        released.add(checkout.resolve(Library.STARTER.artifact).resolve("src/main/resources"));
        List<Path> present = resolve(Library.STARTER, Publication.PRESENT);
        ClusterSpec spec =
                isNodeUpgraded ? ClusterSpec.nodes(1) : ClusterSpec.nodes(1).ofRelease(checkout);

        try (TestNode node = spec.startOne(Files.createDirectory(folder.resolve("node")))) {
            for (List<Path> classPath : List.of(released, present, released)) {
                deploy(classPath, node);
            }
        }

        List<Long> runs = new ArrayList<>();
        for (Application instance : instances) {
            runs.addAll(dueTimesOf(instance));
        }
        runs.sort(null);
        assertThat(runs)
                .isEqualTo(LongStream.rangeClosed(runs.getFirst(), runs.getLast())
                        .boxed()
                        .toList());
    }

    private List<Path> resolve(Library library, Publication libraries) throws IOException, InterruptedException {
        Project project = new Project(library, Versions.SPRING_BOOT_4_ACTUATOR);
        return Objects.requireNonNull(
                Project.resolve(List.of(project), libraries, Files.createTempDirectory(folder, "project"))
                        .get(project));
    }

    /** Returns when the new instance has replaced the previous one, and has run each method. */
    private void deploy(List<Path> classPath, TestNode node) throws IOException {
        List<String> arguments = List.of("--coordinator.endpoints=" + node.api(), "--coordinator.pool=billing");
        Application next = Application.start(Source.SPRING_CRON, classPath, classPath, folder, arguments);
        instances.add(next);
        await("the start").untilAsserted(() -> assertThat(next.output()).contains("Started CronApplication"));
        if (instances.size() > 1) {
            instances.get(instances.size() - 2).terminate();
        }
        await("all methods").untilAsserted(() -> assertThat(dueTimesOf(next)).hasSizeGreaterThan(METHODS));
    }

    private static List<Long> dueTimesOf(Application instance) throws IOException {
        return instance.output()
                .lines()
                .filter(line -> line.matches("due \\d{10}"))
                .map(line -> Long.valueOf(line.substring("due ".length())))
                .toList();
    }
}
