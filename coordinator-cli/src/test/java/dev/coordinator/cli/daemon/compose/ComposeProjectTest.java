package dev.coordinator.cli.daemon.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.cli.daemon.service.FakeHost;
import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.cli.daemon.service.ManagedService;
import dev.coordinator.cli.daemon.service.ServicePlan;
import dev.coordinator.cli.daemon.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gate of a project, and what its inspection finds. */
final class ComposeProjectTest {

    private final FakeHost host;
    private final FakeDocker docker;
    private final Path override;

    ComposeProjectTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root);
        this.docker = new FakeDocker(host, root);
        this.override = docker.folder().resolve("compose.override.yaml");
        docker.define("{name: shop, services: {web: {}}}");
    }

    @ParameterizedTest
    @CsvSource({"sha256:id-shop, false", "sha256:older, true"})
    void aNewerImageOfTheSameNameIsAWarning(String image, boolean warns) throws IOException {
        docker.define("{name: shop, services: {web: {image: shop}}}");
        docker.container("web", "Image: '" + image + "', Config: {Image: shop}");

        assertThat(docker.inspected().warnings())
                .filteredOn(warning -> warning.contains("gets another version of it"))
                .hasSize(warns ? 1 : 0);
    }

    @Test
    void aStartGatesAddedServicesAndForgetsRemovedOnes() throws IOException {
        docker.started();
        docker.define("{name: shop, services: {web: {}, mailer: {}, tool: {profiles: [x]}}}");
        assertThat(docker.inspected().state().partsDown()).anyMatch(part -> part.contains("outside its gate: mailer."));
        assertThat(override).content().doesNotContain("mailer");

        assertThat(docker.started().doubt()).isEmpty();
        assertThat(override).content().contains("web", "mailer", "tool");

        docker.define("{name: shop, services: {mailer: {}}}");
        assertThat(docker.inspected().doubt().orElseThrow()).contains("no longer fits");
        assertThat(docker.started().outdatedOverride()).isEmpty();
        assertThat(override).content().doesNotContain("web");
    }

    @Test
    void aProjectWithItsOwnLinesGetsNoFile() throws IOException {
        docker.define("{services: {web: {cgroup_parent: coordinator-shop.slice}}}");

        assertThat(docker.started().outdatedOverride()).isEmpty();
        assertThat(override).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"compose.override.yaml, # mine", "docker-compose.override.yml, # mine", ".env, COMPOSE_FILE=a.yml"})
    void theOperatorsOwnFilesAreLeftAlone(String file, String line) throws IOException {
        docker.started();
        Files.writeString(docker.folder().resolve(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        docker.define("{services: {web: {}, db: {}, cache: {cgroup_parent: other.slice}}}");

        assertThatThrownBy(docker::inspected)
                .isInstanceOf(UnsafeServiceException.class)
                .hasMessageEndingWith("'cgroup_parent: coordinator-shop.slice' to each of these services: cache, db");
    }

    @Test
    void nothingStartsIfComposeIgnoresTheFile() {
        host.respond(" config", command -> "services: {web: {}}");

        assertThatThrownBy(docker::started).hasMessageContaining("outside its slice");
        assertThat(override).doesNotExist();
    }

    @Test
    void aContainerOutsideTheGateIsFoundAndCanBeStopped() throws IOException {
        ComposeProject project = docker.started();
        docker.container("web", "HostConfig: {CgroupParent: ''}");
        assertThat(project.doubt().orElseThrow()).contains("shop-web-1 is outside the gate");
        assertThat(project.runsOutsideGate()).isFalse();

        host.populate("system.slice/docker-web.scope");
        project.stopOutsideGate();

        assertThat(project.runsOutsideGate()).isTrue();
        assertThat(host.changes()).endsWith("docker --context default stop web");
    }

    @Test
    void onlyWhatComposeCannotCreateAtOnceIsMissed() throws IOException {
        docker.define("""
                {name: shop, networks: {own: {}, front: {external: true, name: proxy}},
                 services: {web: {build: .}, job: {build: ., image: job}, cache: {image: redis}, db: {image: pg}}}""");
        List.of("shop-web", "redis", "own", "proxy").forEach(host::prune);
        host.respond("list-units", command -> "nas.mount loaded failed failed /nas\n");
        host.set(FakeDocker.UNIT, "Wants=nas.mount nas-shop.mount")
                .set("nas.mount", "ActiveState=failed", "Where=/nas");
        ComposeProject project = docker.inspected();

        assertThat(project.doubt().orElseThrow())
                .endsWith("lacks the image redis, the image shop-web, the network proxy, the mount /nas");
        assertThat(project.imagesToPull()).containsExactly("redis");
        assertThat(project.images()).isEqualTo(Map.of("db", "id-pg"));
    }

    @Test
    void aDockerThatFailsOrIsStoppedSaysNothingAboutImages() throws IOException {
        ComposeProject project = docker.started();
        host.respond("image inspect -- ", command -> {
            throw new HostCommands.CommandFailedException("Cannot connect");
        });
        assertThatThrownBy(project::doubt).hasMessage("Cannot connect");

        host.set("docker.service", "ActiveState=inactive", "InactiveExitTimestampMonotonic=5");

        assertThat(project.doubt()).contains("Docker is stopped");
        assertThat(project.state().partsDown()).containsExactly("Docker is stopped");
    }

    @Test
    void whileDockerIsStoppedOnlyAStartRunsCompose() throws IOException {
        ManagedService group = host.service("--compose=" + docker.folder());
        group.inspect().start();
        host.set("docker.service", "ActiveState=inactive", "InactiveExitTimestampMonotonic=5");
        docker.define("{services: {web: {}, db: {cgroup_parent: other.slice}}}");

        ServicePlan plan = group.inspect();

        assertThatThrownBy(plan::start).hasMessageContaining("outside its slice");
    }

    @Test
    void oneWarningNamesTheWritableDataOfThisHost() throws IOException {
        Path shared = Files.createDirectory(docker.folder().resolve("nas"));
        host.answer(shared.toString(), "autofs\nnfs4\n");
        docker.define("""
                {volumes: {pg: {}, far: {driver_opts: {type: nfs}}}, services: {web: {volumes: ['pg:/a:rw', 'far:/b:rw',
                 '/local:/c:rw', '/conf:/d:ro,z', '%s/new:/e:rw', '/var/run/docker.sock:/f:rw']}}}""".formatted(shared));
        docker.container("web", "Mounts: [{Type: volume, RW: true, Destination: '/g', Name: " + "a".repeat(64) + "}]");

        assertThat(docker.inspected().warnings())
                .satisfiesExactly(
                        data -> assertThat(data)
                                .contains(": /local, an anonymous volume of web at /g, the volume shop_pg. "),
                        variables -> assertThat(variables).contains("your shell: TAG."),
                        socket -> assertThat(socket).contains("socket of Docker: web."));
    }

    @Test
    void theOutputOfCompose1IsCompletedFromTheFolder() throws IOException {
        Files.writeString(
                docker.folder().resolve(".env"),
                "export COMPOSE_PROJECT_NAME='My.Shop' # x\r\nCOMPOSE_PROFILES=a,b\r\n");
        ComposeConfig config = config(
                "services: {web: {profiles: [b], environment: {A: 1e3, B: a$$b, C: null}}, tool: {profiles: [c]}}");

        assertThat(config.project()).contains("myshop");
        assertThat(config.startedServices()).containsExactly("web");
        assertThat(config.variables("web")).isEqualTo(Map.of("A", "1e3", "B", "a$b"));
    }

    @Test
    void compose1CreatesContainersWithoutWaitingForTheirHealth() throws IOException {
        docker.define("{services: {app: {links: [db], depends_on: {db: {condition: service_healthy}}}, db: {}}}");
        ComposeProject project = docker.inspected();

        assertThat(project.creation())
                .containsExactly(project.command("up", "--no-start", "--no-deps", "db"), project.command("create"));
    }

    @Test
    void aLongGracePeriodIsTheProjectsOwnTimeToStop() throws IOException {
        assertThat(config("services: {web: {}, db: {stop_grace_period: 2m0s}}").slowStopTime())
                .contains(Duration.ofSeconds(130));
        assertThat(config("services: {web: {}, db: {stop_grace_period: 1s}}").slowStopTime())
                .isEmpty();
    }

    private ComposeConfig config(String yaml) throws IOException {
        return new ComposeConfig(yaml, ProjectFolder.read(docker.folder()));
    }
}
