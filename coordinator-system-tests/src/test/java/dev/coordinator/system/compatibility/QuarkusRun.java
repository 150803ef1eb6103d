package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application with a scheduled job, built by Quarkus and run as two instances. */
@Tag("applications")
final class QuarkusRun {

    private static final String QUARKUS = "3.27.0";
    private static final Path SOURCES = Path.of("src/test/applications/quarkus");

    @TempDir
    private Path folder;

    @Test
    void aSwitchoverAndAShutdownWaitForTheJob() throws Exception {
        Path jar = build(Files.createDirectory(folder.resolve("project")));
        Files.createFile(folder.resolve("work"));
        try (ClusterFixture cluster = new ClusterFixture(Files.createDirectory(folder.resolve("cluster")), 1)) {
            cluster.pool("billing", "5m");
            Process first = start(cluster, jar, "a");
            await().until(() -> work().contains("begin 1"));
            Process second = start(cluster, jar, "b");
            await().until(() -> cluster.hasSuccessor("billing"));

            assertThat(cluster.run("switchover", "billing", "--no-wait")).isZero();
            endJobWhileHandoverWaits(cluster, first, "a");
            await().until(() -> work().contains("begin 2"));
            second.toHandle().destroy(); // Process.destroy would close its standard input.
            await().until(() -> Files.readString(folder.resolve("b.log")).contains("stopping"));
            endJobWhileHandoverWaits(cluster, second, "b");
            await().until(() -> work().contains("begin 3"));
        }

        assertThat(work()).containsExactly("begin 1", "end 1", "begin 2", "end 2", "begin 3");
    }

    private void endJobWhileHandoverWaits(ClusterFixture cluster, Process application, String instance)
            throws Exception {
        assertThat(cluster.runProcess("history", "billing")).isZero();
        assertThat(cluster.output())
                .contains(instance + " is primary")
                .doesNotContain(instance + " is no longer primary");
        application.getOutputStream().write('\n');
        application.getOutputStream().flush();
    }

    private List<String> work() throws IOException {
        return Files.readAllLines(folder.resolve("work"));
    }

    private static Path build(Path project) throws IOException, InterruptedException {
        Path sources = Files.createDirectories(project.resolve("src/main/java/billing"));
        for (String name : List.of("InvoiceJob.java", "Invoices.java")) {
            Files.copy(SOURCES.resolve(name), sources.resolve(name));
        }
        String content = """
                <properties><maven.compiler.source>25</maven.compiler.source>
                  <maven.compiler.target>25</maven.compiler.target></properties>
                <dependencyManagement><dependencies><dependency>
                  <groupId>io.quarkus</groupId><artifactId>quarkus-bom</artifactId><version>%s</version>
                  <type>pom</type><scope>import</scope>
                </dependency></dependencies></dependencyManagement>
                <dependencies>%s%s</dependencies>
                """.formatted(
                        QUARKUS,
                        Versions.dependency("io.quarkus:quarkus-arc", ""),
                        Versions.dependency("dev.coordinator:coordinator-client-shaded:" + BuildFiles.VERSION, ""));
        Files.writeString(project.resolve("pom.xml"), Project.pom("billing", content));
        Project.runMaven(
                project, Publication.PRESENT, "compile", "io.quarkus:quarkus-maven-plugin:" + QUARKUS + ":build");
        return project.resolve("target/quarkus-app/quarkus-run.jar");
    }

    private Process start(ClusterFixture cluster, Path jar, String instance) throws IOException {
        return cluster.started(ClusterFixture.withCleanEnvironment(
                        Map.of(),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dbilling.nodes=" + cluster.nodes().endpointList(),
                        "-Dbilling.instance=" + instance,
                        "-jar",
                        jar.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(instance + ".log").toFile()));
    }
}
