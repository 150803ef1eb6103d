package dev.coordinator.host.install;

import static dev.coordinator.host.install.InstallPlannerTest.carryOut;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.compose.FakeDocker;
import dev.coordinator.host.compose.ProjectMounts;
import dev.coordinator.host.install.Installation.InspectedService;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The installation of a project of Compose. */
final class ProjectStepsTest {

    private final FakeHost host;
    private final FakeDocker docker;
    private final Path root;

    ProjectStepsTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root);
        this.docker = new FakeDocker(host, root);
        this.root = root;
        docker.define("{name: shop, services: {web: {environment: {KEY: new}, volumes: ['/no/my 100%:/data']}}}");
    }

    @Test
    void aChangeIsRefusedWithoutItsValuesUntilItIsAccepted() throws IOException {
        docker.container("web", """
                Config: {Env: ['PATH=/bin', 'KEY=secret', 'GONE=secret'], Labels: {com.docker.compose.project: old}},
                Mounts: [{Type: bind, RW: true, Source: '/no/owner', Destination: '/data'}]""");

        assertThatThrownBy(() -> install())
                .hasMessageContainingAll(
                        "its name is old, and would be shop",
                        "at /data, web has /no/owner, and would get /no/my 100%",
                        "would change: GONE, KEY.")
                .hasMessageNotContaining("secret");
        assertThat(root.resolve("etc")).doesNotExist();

        install("--accept-changes");

        assertThat(host.changes())
                .containsSubsequence(
                        "docker --context default update --restart=no shop-web-1",
                        "docker --context default stop shop-web-1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        HostIp: '127.0.0.1', HostPort: '8080' | serve  | ports of web are [127.0.0.1:8080->80/tcp], and would be [0.0.0.0:8080
        HostIp: '', HostPort: '8080'          | secret | the command of web would change.
        """)
    void otherPortsOrAnotherCommandNeedConsent(String binding, String command, String difference) throws IOException {
        docker.define("{name: shop, services: {web: {command: [serve], ports: [{target: 80, published: '8080'}]}}}");
        String fields = "HostConfig: {PortBindings: {'80/tcp': [{%s}]}}, Config: {Cmd: [%s]}";
        docker.container("web", fields.formatted(binding, command));
        assertThatThrownBy(() -> install()).hasMessageContaining(difference).hasMessageNotContaining("secret");

        docker.container("web", fields.formatted("HostIp: '0.0.0.0', HostPort: '8080'", "serve"));

        assertThat(install()).isNotEmpty();
    }

    @Test
    void aFileThatComposeWouldNoLongerReadNeedsConsent() throws IOException {
        docker.define("{name: shop, services: {web: {}}}");
        docker.container(
                "web", "Config: {Labels: {com.docker.compose.project.config_files: '/a/compose.yaml,/a/prod.yaml'}}");
        assertThatThrownBy(() -> install()).hasMessageContaining(": Compose would no longer read /a/prod.yaml.");

        docker.define("{name: shop, services: {web: {cgroup_parent: coordinator-shop.slice}}}");
        Files.writeString(docker.folder().resolve(".env"), "COMPOSE_FILE=compose.yaml:./prod.yaml");

        assertThat(install()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/no", "/no/", "/no/my 100%"})
    void anOptionalMountOnlyComesFirst(String folder) throws IOException {
        install("--optional-mount=" + folder);

        assertThat(dropIn()).content().contains("After=no.mount\n", "Wants=").doesNotContain("Wants=no");
    }

    @Test
    void anOptionalMountMayBeALinkButNoTypo() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("backup"), Files.createDirectory(root.resolve("usb")));
        docker.define("{name: shop, services: {web: {volumes: ['" + link + ":/data']}}}");
        assertThatThrownBy(() -> install("--optional-mount=" + root + "/back"))
                .hasMessageContaining("mounts nothing in");

        install("--optional-mount=" + link);

        assertThat(dropIn()).content().containsPattern("After=.*-usb").doesNotContainPattern("Wants=.*-(usb|backup)");
    }

    @Test
    void equalContainersAndThoseOfAStandbyNeedNoConsent() throws IOException {
        docker.container("web", """
                Config: {Env: ['PATH=/bin', 'KEY=new', 'http_proxy=x']},
                Mounts: [{Type: bind, RW: true, Source: '/no/my 100%/', Destination: '/data'}]""");
        assertThat(install()).startsWith("Write " + docker.folder().resolve("compose.override.yaml"));

        docker.container("web", "State: {Status: exited}");

        assertThat(install()).endsWith("Start coordctl-service@orders.shop.service");
    }

    @Test
    void theUnitWaitsForItsMountsUntilItIsUninstalled() throws IOException {
        install("--start-timeout=1h");
        assertThat(dropIn())
                .content()
                .contains(
                        "Wants=no.mount\n", "Wants=no-my\\x20100\\x25.mount\n", "-shop.mount", "TimeoutStartSec=3600\n")
                .as("the end of an automount must not stop the project")
                .doesNotContain("Requires");

        carryOut(new InstallPlanner(root, host).uninstall(HostUnit.of(group()), Optional.of(group())));

        assertThat(dropIn()).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"ext4, '', false", "nfs4, '', true", "ext4, # mine, true"})
    void uninstallEmptiesItsOwnOverrideUnlessOtherHostsMayNeedIt(String type, String edit, boolean stays)
            throws IOException {
        install();
        Path override = docker.folder().resolve("compose.override.yaml");
        Files.writeString(override, edit, StandardOpenOption.APPEND);
        host.answer(docker.folder().toString(), type);

        carryOut(new InstallPlanner(root, host).uninstall(HostUnit.of(group()), Optional.of(group())));

        assertThat(Files.readString(override).contains("cgroup_parent")).isEqualTo(stays);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {"false | services: {}", "true | version: '3'"})
    void anEmptiedOverrideIsWrittenAgain(boolean isCompose1, String lastLine) throws IOException {
        if (isCompose1) {
            host.respond("compose version", command -> {
                throw new HostCommands.CommandFailedException("unknown command");
            });
        }
        install();
        host.answer(docker.folder().toString(), "ext4");
        carryOut(new InstallPlanner(root, host).uninstall(HostUnit.of(group()), Optional.of(group())));
        Path override = docker.folder().resolve("compose.override.yaml");
        assertThat(override).content().endsWith(lastLine + "\n");

        install();

        assertThat(override).content().contains("cgroup_parent");
    }

    @Test
    void compose1WithANewDockerIsRefusedBeforeAnyChange() throws IOException {
        docker.define("{services: {web: {}}}");
        host.addContainer("docker", ".ServerVersion=26.1.5+dfsg1");
        assertThatThrownBy(() -> install()).hasMessageContainingAll("Docker 26", "docker-compose-v2");
        assertThat(root.resolve("etc")).doesNotExist();
        assertThat(docker.folder().resolve("compose.override.yaml")).doesNotExist();

        host.addContainer("docker", ".ServerVersion=25.0.5");

        assertThat(install()).isNotEmpty();
    }

    @Test
    void anOverrideOfTheOperatorNeedsTheLines() throws IOException {
        Files.writeString(docker.folder().resolve("compose.override.yaml"), "services: {web: {}}");

        assertThatThrownBy(() -> install()).hasMessageEndingWith("to each of these services: web");
    }

    @Test
    void aRunningStandbyCreatesOnlyContainersOutsideTheGateAgain() throws IOException {
        install();
        host.set("coordctl-service@orders.shop.service", "ActiveState=active");
        docker.container("web", "State: {Status: exited}");
        assertThat(install()).noneMatch(step -> step.startsWith("Create"));

        docker.container("web", "State: {Status: exited}, HostConfig: {CgroupParent: ''}");

        assertThat(install()).contains("Create the containers of the project " + docker.folder());
    }

    @Test
    void aNeededMountIsNamedUnlessItIsMountedOrAutomatic() throws IOException {
        host.set("a.mount", "LoadState=loaded", "ActiveState=inactive", "Where=/a")
                .set("b.mount", "LoadState=loaded", "ActiveState=active", "Where=/b")
                .set("c.mount", "LoadState=loaded", "ActiveState=inactive", "TriggeredBy=c.automount", "Where=/c");

        assertThat(ProjectMounts.unmounted(List.of("/a/x", "/b/x", "/c/x", "/d"), host))
                .containsExactly("/a");
    }

    @ParameterizedTest
    @CsvSource({
        "--start-timeout=0s, true, between",
        "--start-timeout=25h, true, between",
        "--optional-mount=backup, true, full path",
        "--optional-mount=/, true, below /",
        "--accept-changes, false, needs --compose"
    })
    void badOptionsAreRefused(String option, boolean hasProject, String message) {
        assertThatThrownBy(() -> CommandLine.populateCommand(new ProjectOptions(), option)
                        .validate(hasProject))
                .hasMessageContaining(message);
    }

    @Test
    void aFolderWithTheSameLastNameIsRefusedWithTheReason() throws IOException {
        install();
        ComposeProject other =
                host.service("--compose=/b/shop").members(ComposeProject.class).get(0);

        assertThatThrownBy(() -> new InstalledGroups(root, host).requireOwnSlice(other))
                .hasMessageContaining("last part of the folder");
    }

    @Test
    void theOperatorsOwnUnitForTheProjectMustNotBypassTheGate() throws IOException {
        Path links = Files.createDirectories(root.resolve("etc/systemd/system/multi-user.target.wants"));
        for (String unit : List.of("a.service", "b.service", "c.service")) {
            Files.writeString(links.resolve(unit), "ExecStart=docker compose up");
        }
        for (String disabled : List.of("d.service", "e.service")) {
            Files.writeString(links.resolveSibling(disabled), "ExecStart=docker compose up");
            host.set(disabled, "WorkingDirectory=" + docker.folder());
        }
        host.set("a.service", "WorkingDirectory=" + docker.folder())
                .set("d.service", "ActiveState=active")
                .set("b.service", "ExecStart=docker compose -f " + docker.folder() + "/compose.yaml up")
                .set("c.service", "WorkingDirectory=" + docker.folder() + "-test");

        assertThat(starters()).extracting(ProjectStarter::unit).containsExactly("a.service", "b.service", "d.service");
        assertThatThrownBy(() -> install()).hasMessageContaining("disable --now b.service'");

        docker.define("{name: shop, services: {web: {cgroup_parent: coordinator-shop.slice}}}");

        assertThat(install()).as("with the gate in the Compose file").isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        docker compose -f a.yml up -d                    | refuses
        docker-compose --file=a.yml run backup           | refuses
        env COMPOSE_FILE=a.yml docker compose up         | refuses
        docker compose run backup tar -f a.tar           | warns
        sh -c docker compose rm -f; docker compose up    | warns
        docker compose -f a.yml exec db backup           | warns
        env COMPOSE_FILE=a.yml docker compose exec db ls | warns
        docker compose -f a.yml logs -f                  | nothing
        """)
    void onlyAStartFromOtherFilesPreventsTheInstallation(String command, String result) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("etc/systemd/system")).resolve("a.service"), command);
        host.set("a.service", "WorkingDirectory=" + docker.folder(), "ExecStart=" + command, "TriggeredBy=a.timer");

        assertThat(starters().stream()
                        .findFirst()
                        .map(each -> each.choosesFiles() ? "refuses" : "warns")
                        .orElse("nothing"))
                .isEqualTo(result);
        assertThat(starters()).allMatch(each -> each.remedy().endsWith("disable --now a.timer"));
    }

    private List<ProjectStarter> starters() throws IOException {
        return ProjectStarter.of(group().members(ComposeProject.class).get(0), new HostPlan(root, host), host);
    }

    private Path dropIn() {
        return root.resolve(ProjectSteps.dropInOf(FakeDocker.UNIT).substring(1));
    }

    private ManagedService group() {
        return host.service("--compose=" + docker.folder());
    }

    private List<String> install(String... options) throws IOException {
        ManagedService group = group();
        InspectedService inspected = new InspectedService(
                group,
                group.inspect(),
                CommandLine.populateCommand(new ProjectOptions(), options),
                Duration.ZERO,
                false,
                List.of());
        return carryOut(new InstallPlanner(root, host)
                .install(InstallPlannerTest.installation(inspected, "token"), InstallPlannerTest.SHIPPED));
    }
}
