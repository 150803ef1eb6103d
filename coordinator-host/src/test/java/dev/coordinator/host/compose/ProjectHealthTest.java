package dev.coordinator.host.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Strings;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.PartRuns;
import dev.coordinator.host.service.ServiceState;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the state of a project says about its containers. */
final class ProjectHealthTest {

    private final FakeHost host;
    private final FakeDocker docker;
    private ComposeProject project;

    ProjectHealthTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root);
        this.docker = new FakeDocker(host, root);
        docker.define("{name: shop, services: {web: {}, db: {}}}");
        docker.container("web", "");
        docker.container("db", "");
        this.project = docker.started();
    }

    @Test
    void aProjectIsReadyWhenItsContainersHaveRunForAMoment() throws IOException {
        assertThat(after(2).isReady()).isFalse();
        assertThat(after(1).isReady()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        State: {Status: exited, ExitCode: 137, OOMKilled: true} | has exited with status 137: out of memory
        State: {Status: exited}, HostConfig: {RestartPolicy: {Name: always}} | has exited with status 0
        State: {Status: exited}, HostConfig: {PortBindings: {80: []}} | has exited with status 0
        State: {Status: created, Error: "hunter2: address already in use"} | has not started (address already in use)
        State: {Status: paused} | is paused
        State: {Health: {Status: unhealthy, Log: [{ExitCode: 7}]}} | is unhealthy: its health check exits with 7
        State: {Health: {Status: unhealthy, Log: [{ExitCode: -1}]}} | is unhealthy: its health check doesn't complete
        State: {Health: {Status: unhealthy, Log: [{ExitCode: -1, Output: "exec failed: executable file not found"}]}} | is unhealthy: its health check can't be run (executable file not found)
        """)
    void aContainerThatDoesNotWorkIsNamedButEndsNothing(String fields, String fault) throws IOException {
        docker.container("web", fields);

        ServiceState state = after(5);

        assertThat(state.partsDown()).singleElement().asString().startsWith("the container shop-web-1 " + fault);
        assertThat(state.isReady()).isFalse();
        assertThat(state.hasEnded()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "0, 0", "'', 0"})
    void aCrashIsFoundAlthoughEachLookFindsTheContainerRunning(String status, int crashes) throws IOException {
        host.answer("--filter=event=die", status);
        after(40);
        docker.container("web", "RestartCount: 1");

        ServiceState state = after(5);

        assertThat(state.runs())
                .flatMap(PartRuns::ended)
                .hasSize(1)
                .allMatch(run -> run.length().toSeconds() == 40)
                .filteredOn(run -> run.crash().isPresent())
                .hasSize(crashes);
        assertThat(state.isReady()).isEqualTo(crashes == 0);
        assertThat(after(5).isReady()).isTrue();
        assertThat(after(5).runs()).flatMap(PartRuns::ended).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        3   | die 3   | has exited with status 3 | has exited with status 3
        3   |         | has exited with status 3 | has exited with status 3
        143 | kill 15 |                          | has exited with status 143
        0   | kill 15 |                          | was stopped
        0   | die 0   |                          |
        """)
    void aCrashIsAnOutageAtOnceAStopWhenItLastsAndAFinishedTaskNever(
            int status, @Nullable String events, @Nullable String atOnce, @Nullable String later) throws IOException {
        assertThat(after(5).isReady()).isTrue();
        host.answer("--filter=event=stop", Strings.nullToEmpty(events));
        docker.container("web", "State: {Status: exited, ExitCode: " + status + "}");

        assertThat(outagesAfter(1)).isEqualTo(Strings.nullToEmpty(atOnce));
        assertThat(outagesAfter(19)).isEqualTo(Strings.nullToEmpty(atOnce));
        assertThat(outagesAfter(1)).isEqualTo(Strings.nullToEmpty(later));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0 | 4 | ExitCode: 1                         | true
        0 | 4 | ExitCode: -1                        | true
        1 | 2 | ExitCode: 1                         | true
        0 | 3 | ExitCode: 1                         | false
        5 | 5 | ExitCode: 1                         | false
        0 | 9 | ExitCode: 127                       | false
        0 | 9 | ExitCode: -1, Output: 'exec failed' | false
        """)
    void anUnhealthyContainerIsAnOutageWhenAWorkingCheckHasFailedAgain(
            int retries, int failures, String probe, boolean isOutage) throws IOException {
        docker.container(
                "web",
                "Config: {Healthcheck: {Retries: %d}}, State: {Health: {Status: unhealthy, FailingStreak: %d, Log: [{%s}]}}"
                        .formatted(retries, failures, probe));

        assertThat(after(5).partsDown()).hasSize(1);
        assertThat(outagesAfter(5).startsWith("is unhealthy")).isEqualTo(isOutage);
    }

    @ParameterizedTest
    @CsvSource({"service_healthy, ''", "service_started, was stopped"})
    void aContainerThatIsRestartedByHandMayWaitForItsDatabase(String condition, String outage) throws IOException {
        docker.define("{name: shop, services: {web: {depends_on: {db: {condition: " + condition + "}}}, db: {}}}");
        project = docker.started();
        assertThat(after(5).isReady()).isTrue();
        host.answer("--filter=event=stop", "kill 15");
        docker.container("db", "State: {Health: {Status: starting}}");
        docker.container("web", "State: {Status: exited}");
        after(5);

        assertThat(outagesAfter(600)).isEqualTo(outage);
    }

    @ParameterizedTest
    @CsvSource({"running, CONTAINER", "created, CONTAINER", "exited, WHOLE"})
    void theOnlyLastingContainerIsTheWholeProjectOnceThatWasReady(String statusOfOther, PartRuns.PartRole role)
            throws IOException {
        docker.container("db", "State: {Status: " + statusOfOther + "}");
        assertThat(after(1).runs()).allMatch(part -> part.role() == PartRuns.PartRole.CONTAINER);

        assertThat(after(5).runs()).isNotEmpty().allMatch(part -> part.role() == role);
    }

    @Test
    void aContainerIsNotTheWholeProjectWhileAnotherIsReplaced() throws IOException {
        assertThat(after(5).isReady()).isTrue();

        docker.remove("db");

        assertThat(after(1).runs()).map(PartRuns::role).containsExactly(PartRuns.PartRole.CONTAINER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"name: shop,", ""})
    void servicesThatNeedNoContainerAreFine(String name) throws IOException {
        docker.define("{" + name
                + "services: {web: {}, db: {}, a: {scale: 0}, b: {deploy: {replicas: 0}}, c: {profiles: [x]}}}");
        docker.container("db", "State: {Status: exited}");
        project = docker.started();
        assertThat(after(5).isReady()).isTrue();

        docker.remove("db");

        assertThat(after(5).isReady()).as("after a prune").isTrue();
    }

    @Test
    void aWorkerThatWaitsForItsNextRunIsReadyAndAlive() throws IOException {
        host.answer("--filter=event=die", "0\n0\n0\n0\n");
        docker.container("web", "RestartCount: 4, State: {Status: restarting, ExitCode: 0}");
        assertThat(after(5).isReady()).isTrue();
        assertThat(after(1).isBetweenRuns()).isTrue();

        docker.container("web", "RestartCount: 5, State: {Status: restarting, ExitCode: 1}");

        assertThat(after(5).isReady()).isFalse();
        assertThat(after(1).isBetweenRuns()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"'', '', 0", "'', kill 1, 0", "'', kill 15, 1", "next, '', 1"})
    void aContainerThatWasStoppedHasNotFinished(String invocation, String events, int faults) throws IOException {
        assertThat(after(5).isReady()).isTrue();
        host.set("docker.service", "InvocationID=" + invocation).answer("--filter=event=stop", events);
        docker.container("web", "State: {Status: exited, StartedAt: '" + ManualTime.START + "'}");
        after(5);

        assertThat(after(20).partsDown()).hasSize(faults).allMatch("the container shop-web-1 was stopped"::equals);
    }

    @Test
    void aStopIsFoundAlthoughDockerRecordsItAfterTheEnd() throws IOException {
        docker.container("web", "State: {Status: exited}");
        assertThat(after(5).isReady()).isTrue();

        host.answer("--filter=event=stop", "stop <no value>");

        assertThat(after(5).isReady()).isFalse();
    }

    @Test
    void anUpdateIsNoFaultButALastingAbsenceIs() throws IOException {
        docker.define("{name: shop, services: {web: {depends_on: {db: {condition: service_healthy}}}, db: {}}}");
        project = docker.started();
        assertThat(after(5).isReady()).isTrue();
        docker.container("db", "State: {Health: {Status: starting}}");
        docker.container("web", "State: {Status: created}");
        assertThat(after(5).partsDown()).isEmpty();
        assertThat(after(60).partsDown()).isEmpty();

        docker.remove("web");

        assertThat(after(19).partsDown()).isEmpty();
        assertThat(after(1).partsDown()).containsExactly("the service web has no container");
        assertThat(outagesAfter(1)).isEqualTo("has no container");
    }

    @Test
    void anAddedServiceIsMissingOnlyAfterItHasHadAContainer() throws IOException {
        assertThat(after(5).isReady()).isTrue();
        docker.define("{name: shop, services: {web: {}, db: {}, added: {cgroup_parent: coordinator-shop.slice}}}");
        docker.inspectAgain();
        after(30);
        assertThat(after(30).partsDown()).isEmpty();

        docker.container("added", "");
        after(30);
        docker.remove("added");
        after(1);

        assertThat(after(30).partsDown()).containsExactly("the service added has no container");
    }

    @ParameterizedTest
    @CsvSource({"[], true", "[{ExitCode: 1}], false"})
    void aHealthCheckIsAwaitedUnlessItsFirstRunIsLate(String probes, boolean isReady) throws IOException {
        docker.container("web", "State: {Health: {Status: starting, Log: " + probes + "}}");

        assertThat(after(30).isReady()).isFalse();
        assertThat(after(30).isReady()).isEqualTo(isReady);
    }

    private String outagesAfter(int seconds) throws IOException {
        return after(seconds).runs().stream()
                .flatMap(part -> part.outage().stream())
                .collect(Collectors.joining("; "));
    }

    private ServiceState after(int seconds) throws IOException {
        host.time().advance(Duration.ofSeconds(seconds));
        return project.state();
    }
}
