package dev.coordinator.host.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.command.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which services and containers can be made safe. {@code host-tests/run} asks the real systemd and engines. */
final class ServiceInspectionTest {

    private final Path root;
    private final FakeHost host;

    ServiceInspectionTest(@TempDir Path root) throws IOException {
        this.root = root;
        this.host = new FakeHost(root);
    }

    @ParameterizedTest
    @CsvSource({
        "web.service, system.slice, system.slice/web.service",
        "postgresql@15-main.service, system-postgresql.slice, system.slice/system-postgresql.slice/postgresql@15-main.service",
        "a@b.service, system-x\\x2dy.slice, system.slice/system-x\\x2dy.slice/a@b.service",
        "memory.service, system.slice, system.slice/_memory.service",
        "web.service, -.slice, web.service",
    })
    void aServiceThatDoesNotRunHasItsOwnCgroupAndNeverTheRoot(String unit, String slice, String cgroup)
            throws IOException {
        host.addService(unit, "Slice=" + slice, "ControlGroup=");

        assertThat(host.service("--unit", unit).inspect().cgroups())
                .containsExactly(root.resolve("sys/fs/cgroup/" + cgroup));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "LoadState=not-found | has no unit web.service. Install",
                "LoadState=masked | its state is masked",
                "Id=nginx.service | is an alias. Use --unit nginx.service",
                "RefuseManualStop=yes | refuses to be started or stopped",
                "Type=oneshot | Name the service that does the work: web@main.service",
                "PAMName=login | outside its cgroup",
                "ControlGroup=/other.slice/web.service | is not that of its slice",
                "ExecStart={ path=/usr/bin/docker ; argv[]=/usr/bin/docker compose up ; } | only starts a container",
                "ExecStart={ path=/bin/sh ; argv[]=/bin/sh -c podman start -a web ; } | only starts a container",
            })
    void aServiceThatCouldEscapeIsRefused(String property, String message) {
        host.addService("web.service", "ConsistsOf=web@main.service", property);

        assertRefused(host.service("--unit", "web"), message);
    }

    @ParameterizedTest
    @CsvSource({
        "srv.mount, outlive the lease",
        "web.target, is no service",
        "web@, is a template",
        "coordctl-agent, part of Coordinator"
    })
    void onlyAServiceOfTheUserIsAccepted(String unit, String message) {
        assertRefused(host.service("--unit", unit), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-.slice", "../web", "a b", "web*", "web\n", "%i"})
    void aNameThatSystemdOrAPathWouldInterpretIsRejected(String name) {
        assertThatThrownBy(() -> host.service("--unit=" + name)).isInstanceOf(UsageException.class);
        assertThatThrownBy(() -> host.service("--container=" + name)).isInstanceOf(UsageException.class);
    }

    @Test
    void aHostWithoutCgroupKillIsRefused() throws IOException {
        host.addService("web.service").addContainer("docker");
        Files.delete(root.resolve("sys/fs/cgroup/init.scope/cgroup.kill"));

        assertRefused(host.service("--unit", "web"), "Linux 5.14");
        assertRefused(host.service("--container", "web"), "Linux 5.14");
    }

    @Test
    void aContainerThatPodmanKeepsInItsUnitIsAService() throws IOException {
        host.addService("web.service", "ExecStart={ argv[]=/usr/bin/podman run --cgroups=split web ; }");

        assertThat(host.service("--unit", "web").inspect().gate().name()).isEqualTo("web.service");
    }

    @Test
    void enabledSocketsStartBeforeTheirService() throws IOException {
        host.addService("web.service", "TriggeredBy=web.timer web.socket old.socket")
                .set("web.socket", "UnitFileState=enabled")
                .set("old.socket", "UnitFileState=disabled");
        ManagedService web = host.service("--unit", "web");

        web.inspect().start();

        assertThat(host.changes())
                .filteredOn(command -> command.contains("start"))
                .containsExactly(
                        "systemctl start --no-block -- web.socket", "systemctl start --no-block -- web.service");
    }

    @Test
    void onlyAStopTimeoutOfItsOwnSaysWhatAServiceNeeds() throws IOException {
        host.addService("usual.service").addService("slow.service", "TimeoutStopUSec=1h 500ms");
        host.addService("endless.service", "TimeoutStopUSec=infinity");

        assertThat(host.service("--unit", "usual").inspect().members().get(0).hasOwnStopTimeout())
                .isFalse();
        assertThat(host.service("--unit", "slow").inspect().members().get(0).hasOwnStopTimeout())
                .isTrue();
        assertThat(host.service("--unit", "slow").inspect().stopTimeout()).hasValue(Duration.ofMillis(3_600_500));
        assertThat(host.service("--unit", "endless").inspect().stopTimeout()).isEmpty();
    }

    @Test
    void aGateCountsOnlyIfSystemdHasLoadedIt() throws IOException {
        host.addService("web.service", "ExecCondition={ argv[]=/bin/true ; }");
        ManagedService web = host.service("--unit", "web");
        assertThatThrownBy(() -> web.requireGate(web.inspect()))
                .hasMessageContaining("has not loaded the gate of web.service");

        host.set("web.service", "ExecCondition={ argv[]=/bin/sh -c test -e /run/coordctl/web.service/lease ; }");
        web.requireGate(web.inspect());
    }

    @ParameterizedTest
    @CsvSource({
        "docker, .HostConfig.CgroupParent=, --cgroup-parent coordinator-web.slice",
        "podman, .HostConfig.CgroupParent=machine.slice, --cgroup-parent coordinator-web.slice",
        "docker, .CgroupDriver=cgroupfs, native.cgroupdriver=systemd",
        "podman, .HostConfig.CgroupManager=cgroupfs, --cgroup-manager systemd",
        "podman, .HostConfig.Cgroups=disabled, without --cgroups",
        "docker, .HostConfig.AutoRemove=true, without --rm",
        "docker, .Name=/other, Use --container other",
    })
    void aContainerThatCouldEscapeIsRefused(String engine, String field, String message) {
        host.addContainer(engine, field);

        assertRefused(host.service("--container", "web"), message);
    }

    @Test
    void theEngineIsTheOneThatHasTheContainer() throws IOException {
        assertRefused(host.service("--container", "web"), "has no container web");

        host.addContainer("docker");
        ManagedService web = host.service("--container", "web");
        assertThat(web.inspect().cgroups())
                .containsExactly(root.resolve("sys/fs/cgroup/coordinator.slice/coordinator-web.slice"));
        assertThat(web.options()).containsExactly("--container=web", "--engine=docker");

        host.addContainer("podman");
        assertRefused(host.service("--container", "web"), "Choose one with --engine");
    }

    @Test
    void theMonitorOfPodmanIsOutsideTheSliceThatTheGuardKills() throws IOException {
        ManagedService web = host.addContainer("podman").service("--container", "web");

        web.inspect().start();

        assertThat(host.changes())
                .last()
                .asString()
                .startsWith("systemd-run --scope")
                .contains("--property=DefaultDependencies=no", "choom --adjust=0 --")
                .endsWith("podman --events-backend=file start web");
    }

    @ParameterizedTest
    @CsvSource({
        "docker, die, always, 0 0 0, 0",
        "docker, die, always, 1 0 2 0, 1",
        "docker, die, always, '', 0",
        "docker, die, on-failure, '', 3",
        "podman, died, always, 0 3 0, 1"
    })
    void onlyARunThatHasFailedIsACrash(String engine, String event, String policy, String statuses, int crashes)
            throws IOException {
        host.addContainer(
                        engine,
                        ".State.Status=running",
                        ".RestartCount=3",
                        ".HostConfig.RestartPolicy.Name=" + policy,
                        ".Id=4f1e")
                .respond("--filter=container=4f1e --filter=event=" + event, command -> statuses.replace(' ', '\n'));

        assertThat(host.service("--container", "web")
                        .members()
                        .get(0)
                        .state()
                        .runs()
                        .get(0)
                        .ended())
                .hasSize(3)
                .filteredOn(run -> run.crash().isPresent())
                .hasSize(crashes);
    }

    @ParameterizedTest
    @CsvSource({"die 3, 1", "kill 1;die 3, 1", "kill 15;die 143, 0", "die 0, 0"})
    void aCrashCountsAlsoIfACommandStartsTheContainerAgain(String events, int crashes) throws IOException {
        host.addContainer("docker", ".State.Status=running", ".State.StartedAt=2026-01-01T00:00:00Z")
                .answer("--filter=event=stop", events.replace(';', '\n'));
        GroupMember web = host.service("--container", "web").members().get(0);
        assertThat(web.state().runs().get(0).ended()).isEmpty();

        host.addContainer("docker", ".State.Status=running", ".State.StartedAt=2026-01-01T00:01:00Z");

        assertThat(web.state().runs().get(0).ended()).hasSize(crashes);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void aContainerThatWaitsForItsRestartIsAliveAfterASuccess(String status, boolean isAlive) throws IOException {
        host.addContainer("docker", ".State.Status=restarting", ".State.ExitCode=" + status);
        MemberPlan plan = host.service("--container", "web").inspect().members().get(0);

        assertThat(plan.member().state().isReady()).isEqualTo(isAlive);
        assertThat(plan.member().state().isBetweenRuns()).isEqualTo(isAlive);
    }

    @ParameterizedTest
    @CsvSource({"healthy, 0, 0, false", "unhealthy, 3, 1, false", "unhealthy, 4, 1, true"})
    void aContainerThatStaysUnhealthyHasAnOutage(String health, int failures, int faults, boolean isOutage)
            throws IOException {
        host.addContainer(
                "docker",
                ".State.Status=running",
                ".State.Health.Status=" + health,
                ".State.Health.FailingStreak=" + failures);

        ServiceState state =
                host.service("--container", "web").members().getFirst().state();

        assertThat(state.partsDown()).hasSize(faults);
        assertThat(state.runs().getFirst().outage().isPresent()).isEqualTo(isOutage);
    }

    @ParameterizedTest
    @CsvSource({"yes, 1", "no, 0"})
    void aHostWithoutThePackageKeepsItsSlicesAtAShutdown(String loaded, int reloads) throws IOException {
        host.addContainer("docker").set("coordinator.slice", "DefaultDependencies=" + loaded);
        GroupMember web = host.service("--container", "web").members().getFirst();

        web.prepare();
        web.prepare();

        assertThat(host.changes()).hasSize(reloads).allMatch("systemctl daemon-reload"::equals);
        assertThat(root.resolve("run/systemd/system").toFile().list()).hasSize(2 * reloads);
    }

    @ParameterizedTest
    @CsvSource({"10, 137, 1", "9, 137, 0", "10, 0, 0"})
    void aKillByTheEngineIsReported(int seconds, String status, int kills) throws IOException {
        host.addContainer("docker", ".State.OOMKilled=false", ".State.ExitCode=" + status);
        MemberPlan plan = host.service("--container", "web").inspect().members().get(0);

        assertThat(plan.member().killedAtOwnLimit(plan, Duration.ofSeconds(seconds)))
                .hasSize(kills);
    }

    @Test
    void aContainerThatWasCreatedAgainOutsideItsSliceIsSeenToRun() throws IOException {
        host.addContainer("docker", ".HostConfig.CgroupParent=", ".State.Pid=7", ".State.Status=running");
        ManagedService web = host.service("--container", "web");
        GroupMember container = web.members().get(0);
        assertRefused(web, "outside its slice");
        container.lookOutsideGate();
        assertThat(container.runsOutsideGate()).isFalse();

        Files.createDirectories(root.resolve("proc/7"));

        assertThat(container.runsOutsideGate()).isTrue();
        assertThat(web.stopUninspected()).hasSize(1);
        assertThat(host.changes()).endsWith("docker --context default stop web");
    }

    @Test
    void noContainerLiesInTheSliceOfAnother() {
        assertThat(host.service("--container", "web-1").gate().name()).isEqualTo("coordinator-web_1.slice");
    }

    private static void assertRefused(ManagedService service, String message) {
        assertThatThrownBy(service::inspect)
                .isInstanceOf(UnsafeServiceException.class)
                .hasMessageContaining(message);
    }
}
