package dev.coordinator.cli.daemon.install;

import static dev.coordinator.cli.daemon.install.InstallPlannerTest.carryOut;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.cli.daemon.install.Installation.InspectedService;
import dev.coordinator.cli.daemon.service.ComposeProject;
import dev.coordinator.cli.daemon.service.FakeDocker;
import dev.coordinator.cli.daemon.service.FakeHost;
import dev.coordinator.cli.daemon.service.ManagedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
        Path dropIn = root.resolve(ProjectSteps.dropInOf(FakeDocker.UNIT).substring(1));
        assertThat(dropIn)
                .content()
                .contains("RequiresMountsFor=\"/no/my 100%%\"\n", "=\"" + docker.folder(), "TimeoutStartSec=3600\n");

        carryOut(new InstallPlanner(root, host).uninstall(HostUnit.of(group()), Optional.of(group())));

        assertThat(dropIn).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "--start-timeout=0s, true, between",
        "--start-timeout=25h, true, between",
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
    void theOperatorsOwnUnitForTheProjectIsFound() throws IOException {
        Path links = Files.createDirectories(root.resolve("etc/systemd/system/multi-user.target.wants"));
        for (String unit : List.of("a.service", "b.service", "c.service")) {
            Files.writeString(links.resolve(unit), "ExecStart=docker compose up");
        }
        host.set("a.service", "WorkingDirectory=" + docker.folder())
                .set("b.service", "ExecStart=docker compose -f " + docker.folder() + "/compose.yaml up")
                .set("c.service", "WorkingDirectory=" + docker.folder() + "-test");

        assertThat(TiedUnits.startersOf(group().members(ComposeProject.class).get(0), new HostPlan(root, host), host))
                .containsExactly("a.service", "b.service");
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
                false);
        return carryOut(new InstallPlanner(root, host)
                .install(InstallPlannerTest.installation(inspected, "token"), InstallPlannerTest.SHIPPED));
    }
}
