package dev.coordinator.host.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Start and state of one unit of systemd. */
public record UnitControl(String unit, HostCommands commands) {

    /** systemd has its own limit for each unit, and the end of the lease interrupts the wait. */
    static final Duration START_LIMIT = Duration.ofDays(1);

    /** systemd continues a stop that takes longer. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    private static final Pattern FAILED_COMMAND =
            Pattern.compile("path=(.+?) ; .* ; ignore_errors=no ; .* ; status=([1-9][\\w/]*)");

    /** Returns the {@code TimeoutStartUSec} among these properties, or else our own limit. */
    public static Duration startTimeout(UnitProperties unit) {
        return unit.time("TimeoutStartUSec").orElse(START_LIMIT);
    }

    void start() throws IOException {
        start(START_LIMIT);
    }

    public void start(Duration limit) throws IOException {
        resetFailed();
        try {
            commands.run(limit, List.of("systemctl", "start", "--", unit));
        } catch (HostCommands.CommandFailedException failure) {
            // systemctl only refers to the journal.
            UnitProperties now = properties();
            if (!now.is("Result", "", "success")) {
                throw new HostCommands.CommandFailedException(unit + " has failed: " + endOf(now));
            }
            List<String> mounts =
                    lateAmong(UnitProperties.of(commands, unit, "Requires").words("Requires"), commands);
            throw mounts.isEmpty()
                    ? failure
                    : new HostCommands.CommandFailedException(unit + " lacks the mount " + String.join(", ", mounts));
        }
    }

    /** The mount points among these units that have failed or are still awaited. */
    public static List<String> lateAmong(List<String> units, HostCommands commands) throws IOException {
        List<String> late = new ArrayList<>();
        for (String required : units) {
            if (required.endsWith(".mount") && !required.equals("-.mount")) {
                UnitProperties mount = UnitProperties.of(commands, required, "ActiveState,Job,Where");
                if (mount.is("ActiveState", "failed") || !mount.is("Job", "", "0")) {
                    late.add(mount.get("Where"));
                }
            }
        }
        return late;
    }

    void queueStart() throws IOException {
        resetFailed();
        commands.run("systemctl", "start", "--no-block", "--", unit);
    }

    /** Returns whether it was active. */
    boolean stopIfActive() throws IOException {
        boolean isActive = !UnitProperties.of(commands, unit, "ActiveState").is("ActiveState", "inactive", "failed");
        if (isActive) {
            commands.run(STOP_LIMIT, List.of("systemctl", "stop", "--", unit));
        }
        return isActive;
    }

    /** Starts that the gate has refused may have used up the unit's limit of starts. */
    private void resetFailed() throws IOException {
        try {
            commands.run("systemctl", "reset-failed", "--", unit);
        } catch (HostCommands.CommandFailedException notInMemory) {
            // systemd forgets a unit that is inactive, and with it the count.
        }
    }

    /** Without its runs. */
    public ServiceState state() throws IOException {
        return stateBy(properties());
    }

    static ServiceState stateBy(UnitProperties now) {
        boolean isBetweenRuns = now.get("SubState").contains("auto-restart")
                && (now.is("Result", "success")
                        || (now.is("Result", "exit-code")
                                && restartRequests(now).contains(now.get("ExecMainStatus"))));
        return new ServiceState(
                now.is("ActiveState", "inactive", "failed") && now.is("Job", "", "0") && !isBetweenRuns,
                now.is("ActiveState", "active") || isBetweenRuns,
                isBetweenRuns,
                now.is("Result", "success") ? "it is inactive" : endOf(now),
                List.of(),
                List.of());
    }

    /** The exit statuses by which a service asks for its restart. A signal in that setting is still a crash. */
    static List<String> restartRequests(UnitProperties service) {
        return service.words("RestartForceExitStatus").stream()
                .filter(word -> word.matches("[0-9]+"))
                .toList();
    }

    UnitProperties properties() throws IOException {
        return UnitProperties.of(
                commands,
                unit,
                "ActiveState,SubState,Job,RestartUSec,NRestarts,Result,ExecMainStatus,ActiveEnterTimestampMonotonic",
                "ExecStartPre,ExecStart,ExecStartPost,RestartForceExitStatus");
    }

    /** The status of the main process says nothing if another command has failed, such as the parent of a daemon. */
    private static String endOf(UnitProperties now) {
        String result = "result " + now.get("Result");
        boolean hasMainFailed = !now.is("ExecMainStatus", "", "0");
        for (String setting : List.of("ExecStartPre", "ExecStartPost", "ExecStart")) {
            Matcher failed = FAILED_COMMAND.matcher(now.get(setting));
            if (failed.find() && !(hasMainFailed && setting.equals("ExecStart"))) {
                return result + ", status " + failed.group(2) + " of " + setting + "=" + failed.group(1);
            }
        }
        return hasMainFailed ? result + ", status " + now.get("ExecMainStatus") : result;
    }
}
