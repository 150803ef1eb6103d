package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.coordinator.server.tls.TestAuthority;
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
    ApplicationCases(Path folder, Collection<Project> projects) throws IOException, InterruptedException {
        this.folder = folder;
        classPaths = Project.resolve(projects, Files.createDirectory(folder.resolve("projects")));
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
        endpoints.addAll(
                List.of(nodes.get(0).api(), "unix:" + socket, nodes.get(1).api() + "=" + secured.resolve("ca.crt")));
    }

    /** Only the version of our library was raised. */
    DynamicTest withPresentLibrary(Project project) {
        return dynamicTest("compiled for " + release + ", runs on the present " + project, () -> {
            try (Application application = start(project, classPath(project))) {
                application.awaitPrimary();
            }
        });
    }

    /** Only the nodes were upgraded. */
    DynamicTest withReleasedClient(Project project) {
        return dynamicTest(project + " of " + release + " works with the present nodes", () -> {
            try (Application application = start(project, release.replaceIn(classPath(project)))) {
                application.awaitPrimary();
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
                    .contains("can't load its transport", "CoordinatorBuilder.connect");
        }
    }

    private Application start(Project project, List<Path> runWith) throws IOException {
        List<Path> compiledWith = release.replaceIn(classPath(project));
        String pool = "pool" + ++pools;
        List<String> arguments = new ArrayList<>();
        Source source = switch (project.library()) {
            case CLIENT, SHADED_CLIENT -> {
                arguments.addAll(List.of(pool, "PT5S"));
                arguments.addAll(endpoints);
                yield Source.CLIENT;
            }
            case STARTER -> {
                arguments.addAll(List.of("--coordinator.endpoints=" + endpoints.get(0), "--coordinator.pool=" + pool));
                yield Source.SPRING;
            }
            case TEST_KIT -> Source.KIT;
        };
        return Application.start(source, compiledWith, runWith, folder, arguments);
    }

    private List<Path> classPath(Project project) {
        return Objects.requireNonNull(classPaths.get(project), project + " wasn't resolved");
    }

    @Override
    public void close() {
        nodes.forEach(TestNode::close);
    }
}
