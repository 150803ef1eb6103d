package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.compatibility.Application.Jvm;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.InstalledTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The libraries of 2.0.0 work with the present nodes, also on Java 17, and in a pool with more records of jobs than their
 * release had room for. They come from the checkout that {@code -Dupgrade.from} names. So do the POMs of the Java client,
 * which therefore runs with the gRPC, Netty and messages of its release.
 */
@Tag("operations")
final class ReleasedLibrariesIT {

    private static final Project PLAIN = new Project(Library.CLIENT, Versions.UNMANAGED);
    private static final Project BOOT_3 = new Project(Library.CLIENT, Versions.SPRING_BOOT_3_ACTUATOR);

    @TestFactory
    Stream<DynamicTest> applicationsOnJava17KeepWorking(@TempDir Path folder) throws Exception {
        String javaHome = System.getProperty("oldest.java", "");
        InstalledTools.require(!javaHome.isEmpty(), "Java 17 (-Doldest.java=JAVA_HOME)");
        Jvm java17 = new Jvm(Path.of(javaHome), 17);
        Publication released = new Publication(Release.builtCheckout(), "2.0.0", List.of("time", "proto", "client"));
        Path resources = released.checkout().resolve(Library.STARTER.artifact).resolve("src/main/resources");

        ApplicationCases tests = new ApplicationCases(folder, released, List.of(PLAIN, BOOT_3));
        return Stream.of(tests.withReleasedClient(PLAIN, java17), tests.withReleasedStarter(BOOT_3, resources, java17))
                .onClose(tests::close);
    }

    /** Each program replaces the one before it, and continues at its checkpoint. */
    @Test
    void pythonNodeAndGoKeepTheirCheckpoints(@TempDir Path folder) throws Exception {
        Path clients = Release.builtCheckout().resolve("clients");
        Path counter = clients.resolve("examples/counter");
        List<List<String>> programs = List.of(
                List.of(
                        InstalledTools.require("python3").toString(),
                        "-B",
                        counter.resolve("counter.py").toString()),
                List.of(
                        InstalledTools.require("node").toString(),
                        counter.resolve("counter.mjs").toString()),
                List.of(GoProgram.build(counter.resolve("counter.go"), folder).toString()));
        List<Application> started = new ArrayList<>();
        try (TestNode node = ClusterSpec.embedded("released").startOne(Files.createDirectory(folder.resolve("node")))) {
            JobRecords.createPoolWithMany(node, "counter");
            Map<String, String> variables = Map.of(
                    "COORDINATOR_URLS",
                    node.url(),
                    "PYTHONPATH",
                    clients.resolve("python").toString());
            for (List<String> program : programs) {
                List<String> command = new ArrayList<>(program);
                command.addAll(List.of("counter", "a"));
                Application latest =
                        Application.start(command, variables, Files.createTempDirectory(folder, "counter"));
                started.add(latest);
                await().untilAsserted(() -> assertThat(latest.output()).contains("primary number " + started.size()));
            }
        } finally {
            started.forEach(Application::close);
        }
    }
}
