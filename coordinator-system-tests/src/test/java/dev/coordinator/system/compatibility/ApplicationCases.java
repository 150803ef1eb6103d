package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.compatibility.Application.Jvm;
import dev.coordinator.system.compatibility.Application.Source;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Factory of the tests that run applications against two real nodes: with TCP, TLS and a Unix domain socket. */
final class ApplicationCases implements AutoCloseable {

    private final Release release = Release.latest();
    private final Path folder;
    private final Map<Project, List<Path>> classPaths;
    private final List<TestNode> nodes = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();
    private int pools;

    /** @param projects all that the tests will use */
    ApplicationCases(Path folder, Publication libraries, Collection<Project> projects)
            throws IOException, InterruptedException {
        this.folder = folder;
        classPaths = Project.resolve(projects, libraries, Files.createDirectory(folder.resolve("projects")));
        try {
            startNodes();
        } catch (IOException | InterruptedException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    private void startNodes() throws IOException, InterruptedException {
        Path socket = folder.resolve("api.sock");
        Path secured = Files.createDirectory(folder.resolve("tls"));
        nodes.add(ClusterSpec.nodes(1)
                .with("api: {unix: {path: " + socket + "}}\n")
                .startOne(Files.createDirectory(folder.resolve("plain"))));
        nodes.add(
                ClusterSpec.nodes(1).withTls(new TestAuthority("An authority")).startOne(secured));
        // TLS comes first, because its settings use Netty before the client has checked it.
        endpoints.addAll(List.of(
                nodes.getLast().api() + "=" + secured.resolve("ca.crt"),
                nodes.getFirst().api(),
                "unix:" + socket));
    }

    /** Only the version of our library was raised. */
    DynamicTest withPresentLibrary(Project project) {
        return dynamicTest("compiled for " + release + ", runs on the present " + project, () -> {
            try (Application application = start(project, classPath(project))) {
                application.awaitPrimary();
                if (project.library() != Library.CLIENT) {
                    assertThat(application.output())
                            .as("warnings of the JVM")
                            .doesNotContainPattern("(?m)^WARNING: (A |sun\\.|java\\.)");
                }
            }
        });
    }

    /** The starter lacks nothing else there. */
    DynamicTest warnsOfMissingHealth(Project project) {
        return dynamicTest(project + " warns that it has no health indicator", () -> {
            try (Application application = start(project, classPath(project))) {
                application.awaitPrimary();
                assertThat(application.output()).contains("the health indicator 'coordinator' is missing");
            }
        });
    }

    /** Only the nodes were upgraded. */
    DynamicTest withReleasedClient(Project project, Jvm jvm) {
        return dynamicTest(project + " of " + release + " works on Java " + jvm.release(), () -> {
            List<Path> classPath = classPath(project);
            List<String> arguments = clientArguments();
            // The application uses this pool at the endpoint without TLS.
            JobRecords.createPoolWithMany(nodes.getFirst(), arguments.getFirst() + "-3");
            try (Application application =
                    Application.start(jvm, Source.CLIENT, classPath, classPath, folder, arguments)) {
                application.awaitPrimary();
            }
        });
    }

    /**
     * Only the nodes were upgraded. The project supplies the release's client and Spring Boot.
     *
     * @param resources those of the starter, which the release's jar in this repository lacks
     */
    DynamicTest withReleasedStarter(Project project, Path resources, Jvm jvm) {
        return dynamicTest(
                "the starter of " + release + " hands over on Java " + jvm.release() + " with " + project.versions(),
                () -> {
                    List<Path> classPath = new ArrayList<>(classPath(project));
                    classPath.addAll(List.of(release.jar(Library.STARTER), resources));
                    List<String> arguments = starterArguments();
                    JobRecords.createPoolWithMany(nodes.getFirst(), "pool" + pools);
                    try (Application first =
                            Application.start(jvm, Source.SPRING, classPath, classPath, folder, arguments)) {
                        first.awaitPrimary();
                        try (Application second =
                                Application.start(jvm, Source.SPRING, classPath, classPath, folder, arguments)) {
                            await("a standby").until(() -> second.output().contains("has joined as a standby"));
                            assertThat(second.output()).doesNotContain("primary epoch=");
                            first.terminate();
                            second.awaitPrimary();
                        }
                    }
                });
    }

    DynamicTest failsWhenBuilt(Project project) {
        return dynamicTest(
                project + " fails when the client is built", () -> assertFailsWhenBuilt(project, classPath(project)));
    }

    /** That happens when libraries are combined into one jar, and their service files overwrite each other. */
    DynamicTest failsWhenBuiltWithout(String service, Project project) {
        return dynamicTest("the client fails when it is built without " + service, () -> {
            List<Path> classPath = new ArrayList<>(classPath(project));
            Path core = classPath.stream()
                    .filter(jar -> jar.getFileName().toString().startsWith("grpc-core-"))
                    .findFirst()
                    .orElseThrow();
            Path damaged = Files.copy(core, folder.resolve(service + ".jar"));
            try (FileSystem jar = FileSystems.newFileSystem(damaged)) {
                Files.delete(jar.getPath("META-INF/services", service));
            }
            classPath.set(classPath.indexOf(core), damaged);
            assertFailsWhenBuilt(project, classPath);
        });
    }

    private void assertFailsWhenBuilt(Project project, List<Path> runWith) throws IOException {
        try (Application application = start(project, runWith)) {
            assertThat(application.awaitExitStatus()).isEqualTo(1);
            assertThat(application.output())
                    .contains("Exception in thread \"main\" java.lang.IllegalStateException")
                    .contains("can't load its transport", "coordinator-client-shaded", "CoordinatorBuilder.connect");
        }
    }

    private Application start(Project project, List<Path> runWith) throws IOException {
        List<Path> compiledWith = release.replaceIn(classPath(project));
        return switch (project.library()) {
            case CLIENT, SHADED_CLIENT ->
                Application.start(Source.CLIENT, compiledWith, runWith, folder, clientArguments());
            case STARTER -> Application.start(Source.SPRING, compiledWith, runWith, folder, starterArguments());
            case TEST_KIT -> Application.start(Source.KIT, compiledWith, runWith, folder, List.of());
        };
    }

    private List<String> clientArguments() {
        return Stream.concat(Stream.of("pool" + ++pools, "PT5S"), endpoints.stream())
                .toList();
    }

    private List<String> starterArguments() {
        return List.of("--coordinator.endpoints=" + nodes.getFirst().api(), "--coordinator.pool=pool" + ++pools);
    }

    private List<Path> classPath(Project project) {
        return Objects.requireNonNull(classPaths.get(project), project + " wasn't resolved");
    }

    @Override
    public void close() {
        nodes.forEach(TestNode::close);
    }
}
