package dev.coordinator.cli.daemon.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What systemd and its journal say about the runs of a service. */
final class UnitStateTest {

    private static final String UNIT = "worker.service";

    private final FakeHost host;
    private final GroupMember worker;
    private final StringBuilder journal = new StringBuilder();
    private long micros = 1_000;
    private int restarts;

    UnitStateTest(@TempDir Path root) throws IOException {
        host = new FakeHost(root)
                .addService(UNIT, "ActiveState=active", "Result=success", "Restart=always", "NRestarts=0")
                .respond("journalctl", command -> journal.toString());
        worker = host.service("--unit=worker").members().get(0);
    }

    @Test
    void onlyARunThatFailsIsACrash() throws IOException {
        endRun(false); // In an earlier term.
        restarts = 0;
        host.set(UNIT, "NRestarts=0", "ExecMainStartTimestampMonotonic=" + micros);
        assertThat(worker.state().restarts()).isZero();

        endRun(true);
        endRun(true);
        assertThat(worker.state().restarts()).isZero();

        endRun(false);
        endRun(true);
        endRun(false);
        assertThat(worker.state().restarts()).isEqualTo(2);

        endRun(true);
        assertThat(worker.state().restarts()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"always, false", "on-failure, true"})
    void withoutWordOfASuccessEachRestartIsACrash(String policy, boolean hasJournal) throws IOException {
        host.set(UNIT, "Restart=" + policy);
        assertThat(worker.state().restarts()).isZero();

        endRun(true);
        journal.setLength(hasJournal ? journal.length() : 0);

        assertThat(worker.state().restarts()).isOne();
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

    private void endRun(boolean succeeds) {
        if (!succeeds) {
            log("d9b373ed55a64feb8242e02dbe79a49c");
        }
        log("5eb03494b6584870a536b337290809b3");
        host.set(UNIT, "NRestarts=" + ++restarts);
    }

    private void log(String id) {
        journal.append("__CURSOR=s=1\n__MONOTONIC_TIMESTAMP=%d\nMESSAGE_ID=%s\n\n".formatted(++micros, id));
    }
}
