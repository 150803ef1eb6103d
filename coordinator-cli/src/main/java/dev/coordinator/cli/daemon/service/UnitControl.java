package dev.coordinator.cli.daemon.service;

import com.google.common.primitives.Ints;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Start and state of one unit of systemd. */
final class UnitControl {

    /** systemd has its own limit for each unit, and the end of the lease interrupts the wait. */
    private static final Duration START_LIMIT = Duration.ofDays(1);

    private final String unit;
    private final HostCommands commands;

    UnitControl(String unit, HostCommands commands) {
        this.unit = unit;
        this.commands = commands;
    }

    void start() throws IOException {
        resetFailed();
        commands.run(START_LIMIT, List.of("systemctl", "start", "--", unit));
    }

    void queueStart() throws IOException {
        resetFailed();
        commands.run("systemctl", "start", "--no-block", "--", unit);
    }

    /** Starts that the gate has refused may have used up the unit's limit of starts. */
    private void resetFailed() throws IOException {
        try {
            commands.run("systemctl", "reset-failed", "--", unit);
        } catch (HostCommands.CommandFailedException notInMemory) {
            // systemd forgets a unit that is inactive, and with it the count.
        }
    }

    ServiceState state() throws IOException {
        UnitProperties now = UnitProperties.of(commands, unit, "ActiveState,Job,NRestarts,Result,ExecMainStatus");
        return new ServiceState(
                now.is("ActiveState", "inactive", "failed") && now.is("Job", "", "0"),
                now.is("ActiveState", "active"),
                Objects.requireNonNullElse(Ints.tryParse(now.get("NRestarts")), 0),
                now.is("Result", "success")
                        ? "it is inactive"
                        : "result " + now.get("Result") + ", status " + now.get("ExecMainStatus"));
    }
}
