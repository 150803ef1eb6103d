package dev.coordinator.host.service;

import static org.assertj.core.api.Assertions.assertThat;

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

/** What systemd and the record of a unit say about the runs of a service. */
final class UnitStateTest {

    private static final String UNIT = "worker.service";

    private final FakeHost host;
    private final GroupMember worker;
    private final Path root;

    UnitStateTest(@TempDir Path root) throws IOException {
        this.root = root;
        host = new FakeHost(root).addService(UNIT, "ActiveState=active", "Result=success", "RestartUSec=100ms");
        Files.writeString(Files.createDirectories(root.resolve("proc")).resolve("uptime"), "100.00 7.00\n");
        worker = started("worker");
    }

    @Test
    void eachEndOfARunIsReportedOnceAndARequestedStopIsNone() throws IOException {
        record(
                "worker",
                "10.00 started\n18.50 success 0\n19.00 started\n20.00 exit-code 3\n21.00 started\n22.00 stopped 143\n23.00 exec-condition\n97.00 started\n99.");

        PartRuns runs = worker.state().runs().get(0);

        assertThat(runs.ended())
                .containsExactly(
                        new PartRuns.PartRunEnd(Duration.ofMillis(8_500), Optional.empty()),
                        new PartRuns.PartRunEnd(Duration.ofSeconds(1), Optional.of("status 3")));
        assertThat(runs.uptime()).hasSeconds(3);
        record("worker", "00 signal KILL\n");
        assertThat(worker.state().runs().get(0).ended())
                .containsExactly(new PartRuns.PartRunEnd(Duration.ofSeconds(2), Optional.of("status KILL")));
        assertThat(host.changes()).noneMatch(command -> command.contains("journalctl"));
    }

    @Test
    void anExitThatAsksForARestartIsNoCrash() throws IOException {
        host.set(UNIT, "RestartForceExitStatus=75 ABRT", "ActiveState=activating", "SubState=auto-restart");
        host.set(UNIT, "Result=exit-code", "ExecMainStatus=75");
        record("worker", "10.00 exit-code 3\n20.00 core-dump ABRT\n30.00 exit-code 75\n");

        ServiceState state = worker.state();

        assertThat(state.runs().getFirst().ended())
                .map(run -> run.crash().orElse("none"))
                .containsExactly("status 3", "status ABRT", "none");
        assertThat(state.isBetweenRuns()).isTrue();
    }

    /** Another text would let an upgrade reload systemd. */
    @Test
    void theDropInEscapesItsScriptsForSystemd() {
        assertThat(root.resolve(InvocationLog.dropInOf(UNIT).substring(1))).hasContent("""
                # Tells coordctl how each run has ended. Remove it with coordctl uninstall.
                [Service]
                ExecStartPre=-+/bin/sh -c 'test -e %1$s || exit 0; read now rest </proc/uptime; echo "$$now started" >>%1$s'
                ExecStopPost=-+/bin/sh -c 'test -e %1$s -a -e %2$s || exit 0; read now rest </proc/uptime; result=$$SERVICE_RESULT; \\
                  test "$$result" = success || case $$(%3$s list-jobs --no-legend -- "$$0") in *" stop "*|*" restart "*) result=stopped;; esac; \\
                  echo "$$now $$result $$EXIT_STATUS" >>%1$s' %%n
                """.formatted(
                        "/run/coordctl-service/worker/worker.service.runs",
                        "/run/coordctl/worker.service/lease",
                        host.find("systemctl").orElseThrow()));
    }

    @ParameterizedTest
    @CsvSource({"StandardOutput=truncate, false", "StandardError=truncate, false", "StandardOutput=append, true"})
    void aUnitThatTruncatesItsOutputGetsNoCommandAfterItsRun(String setting, boolean hasDropIn) throws IOException {
        host.set(UNIT, setting);

        host.service("--unit=worker").inspect().members().get(0).member().prepare();

        assertThat(Files.exists(root.resolve(InvocationLog.dropInOf(UNIT).substring(1))))
                .isEqualTo(hasDropIn);
    }

    @Test
    void withoutARecordEachEndThatALookFindsIsReportedOnce() throws IOException {
        host.set(UNIT, "StandardOutput=truncate", "InvocationID=earlier", "ActiveState=failed", "Result=exit-code");
        GroupMember dump = started("worker");
        assertThat(dump.state().runs().get(0).ended()).isEmpty();

        host.set(
                UNIT,
                "InvocationID=next",
                "ExecMainStatus=3",
                "ExecMainStartTimestampMonotonic=90000000",
                "ExecMainExitTimestampMonotonic=92000000");

        assertThat(dump.state().runs().get(0).ended())
                .containsExactly(new PartRuns.PartRunEnd(Duration.ofSeconds(2), Optional.of("status 3")));
        assertThat(dump.state().runs().get(0).ended()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"on-failure, 2, 2", "always, 2, 0", "on-failure, 0, 0"})
    void withoutARecordARestartIsACrashOnlyIfNoSuccessCausesOne(String policy, int restarts, int crashes)
            throws IOException {
        host.set(
                UNIT,
                "StandardOutput=truncate",
                "Restart=" + policy,
                "InvocationID=1",
                "ExecMainStartTimestampMonotonic=85000000");
        GroupMember dump = started("worker");

        host.set(UNIT, "InvocationID=2", "NRestarts=" + restarts, "ExecMainStartTimestampMonotonic=97000000");

        PartRuns runs = dump.state().runs().get(0);
        assertThat(runs.uptime()).hasSeconds(3);
        assertThat(runs.ended())
                .hasSize(restarts)
                .allMatch(run -> run.length().toSeconds() == 6)
                .filteredOn(run -> run.crash().isPresent())
                .hasSize(crashes);
    }

    @Test
    void theRecordDoesNotGrowForEver() throws IOException {
        for (int look = 0; look < 10; look++) {
            record("worker", "10.00 started\n10.01 success 0\n".repeat(1_000));
            assertThat(worker.state().runs().get(0).ended()).hasSize(1_000);
        }
        assertThat(Files.size(recordOf("worker"))).isLessThan(64 * 1024);
    }

    @ParameterizedTest
    @CsvSource({
        "9s, '', EAGERLY",
        "10s, '', PACED",
        "100ms, short-runs=worker.service, PACED",
        "100ms, short-runs=other.service, EAGERLY"
    })
    void onlyAPollerNeedsNoDeclaration(String pause, String accepted, PartRuns.Restarts restarts) throws IOException {
        host.set(UNIT, "RestartUSec=" + pause);

        assertThat(worker.state().declaredBy(List.of(accepted)).runs().get(0).restarts())
                .isEqualTo(restarts);
    }

    @ParameterizedTest
    @CsvSource({"98.02, EAGERLY", "99.50, PACED"})
    void theServiceOfASocketIsIdleIfNoConnectionStartsItAgain(String nextStart, PartRuns.Restarts restarts)
            throws IOException {
        host.set("worker.socket", "Id=worker.socket", "LoadState=loaded", "Triggers=" + UNIT);
        GroupMember socket = started("worker.socket");

        record("orders.shop", "97.00 started\n98.00 success 0\n" + nextStart + " started\n");

        assertThat(socket.state().runs())
                .singleElement()
                .extracting(PartRuns::name, PartRuns::role, PartRuns::restarts)
                .containsExactly(UNIT, PartRuns.PartRole.WHOLE, restarts);
    }

    @ParameterizedTest
    @CsvSource({"waiting, 0, 0", "elapsed, 40, 1", "elapsed, 60, 0"})
    void aTimerThatElapsesWithoutARunIsDown(String state, int lastRun, int partsDown) throws IOException {
        host.set(
                        "worker.timer",
                        "Id=worker.timer",
                        "LoadState=loaded",
                        "Triggers=" + UNIT,
                        "SubState=" + state,
                        "ActiveEnterTimestampMonotonic=50")
                .set(UNIT, "InactiveExitTimestampMonotonic=" + lastRun);

        assertThat(started("worker.timer").state().partsDown()).hasSize(partsDown);
    }

    @ParameterizedTest
    @CsvSource({"worker.timer, true", "worker.socket, false", "worker.service, false"})
    void onlyTheServiceOfATimerIsARunningJob(String member, boolean isJob) throws IOException {
        host.set(member, "Id=" + member, "LoadState=loaded", "Triggers=" + UNIT);
        MemberPlan plan = host.service("--unit=" + member).inspect().members().get(0);
        assertThat(plan.runningJob()).isEmpty();

        host.populate("system.slice/" + UNIT);

        assertThat(plan.runningJob()).isEqualTo(isJob ? Optional.of(UNIT) : Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"auto-restart, success, true", "auto-restart, exit-code, false", "start-pre, success, false"})
    void aUnitThatWaitsAfterASuccessIsReady(String subState, String result, boolean isBetweenRuns) throws IOException {
        host.set(UNIT, "ActiveState=activating", "SubState=" + subState, "Result=" + result);

        assertThat(worker.state())
                .extracting(ServiceState::isBetweenRuns, ServiceState::isReady, ServiceState::hasEnded)
                .containsExactly(isBetweenRuns, isBetweenRuns, false);
    }

    @Test
    void aKillBySystemdIsNamedOnlyIfTheStopHasReachedItsLimit() throws IOException {
        MemberPlan plan = host.set(UNIT, "Result=timeout")
                .service("--unit=worker")
                .inspect()
                .members()
                .get(0);

        assertThat(worker.killedAtOwnLimit(plan, Duration.ofSeconds(89))).isEmpty();
        assertThat(worker.killedAtOwnLimit(plan, Duration.ofSeconds(90)))
                .isEqualTo(List.of("worker.service, by systemd at its TimeoutStopSec= of 90s"));
    }

    private GroupMember started(String unit) throws IOException {
        ServicePlan plan = host.service("--unit=" + unit).inspect();
        plan.start();
        return plan.members().get(0).member();
    }

    private void record(String group, String lines) throws IOException {
        Files.writeString(recordOf(group), lines, StandardOpenOption.APPEND);
    }

    private Path recordOf(String group) {
        return root.resolve("run/coordctl-service/" + group + "/worker.service.runs");
    }
}
