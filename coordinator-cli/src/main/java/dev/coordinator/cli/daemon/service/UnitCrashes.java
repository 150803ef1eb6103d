package dev.coordinator.cli.daemon.service;

import com.google.common.primitives.Longs;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Count of the crashes of one service. With {@code Restart=always}, systemd also counts the restart after a run that has ended with
 * success, and it forgets the result of that run. Its journal has a message for each run that has failed. If the journal has
 * nothing about the restarts, each counts as a crash.
 */
final class UnitCrashes implements UnitControl.CrashCount {

    // The ids of systemd's messages "Failed with result" and "Scheduled restart job".
    private static final String FAILED = "MESSAGE_ID=d9b373ed55a64feb8242e02dbe79a49c";
    private static final String RESTARTING = "MESSAGE_ID=5eb03494b6584870a536b337290809b3";

    private static final String TIME = "__MONOTONIC_TIMESTAMP=";
    private static final int MAX_MESSAGES = 200;

    private final String unit;
    private final HostCommands commands;

    private int restarts = Integer.MAX_VALUE;
    private int crashes;

    /** Failures up to this time, in microseconds since the boot, are counted or belong to an earlier start. */
    private long countedUntil;

    UnitCrashes(String unit, HostCommands commands) {
        this.unit = unit;
        this.commands = commands;
    }

    @Override
    public synchronized int of(UnitProperties now) {
        int newRestarts = now.count("NRestarts") - restarts;
        restarts = now.count("NRestarts");
        if (newRestarts > 0) {
            crashes += now.is("Restart", "always", "on-success") ? failuresAmong(newRestarts) : newRestarts;
        } else if (newRestarts < 0 || restarts == 0) {
            countedUntil = number(now.get("ExecMainStartTimestampMonotonic"));
        }
        return crashes;
    }

    private int failuresAmong(int newRestarts) {
        List<String> lines = messages();
        int failures = 0;
        long time = 0;
        for (String line : lines) {
            if (line.startsWith(TIME)) {
                time = number(line.substring(TIME.length()));
            } else if (line.equals(FAILED) && time > countedUntil) {
                countedUntil = time;
                failures++;
            }
        }
        return lines.isEmpty() ? newRestarts : Math.min(failures, newRestarts);
    }

    private List<String> messages() {
        try {
            return commands.run(
                            "journalctl",
                            "--quiet",
                            "--boot",
                            "--lines=" + MAX_MESSAGES,
                            "--output=export",
                            "--output-fields=MESSAGE_ID",
                            "_PID=1",
                            "UNIT=" + unit,
                            FAILED,
                            RESTARTING)
                    .lines()
                    .toList();
        } catch (IOException noJournal) {
            return List.of();
        }
    }

    private static long number(String text) {
        return Objects.requireNonNullElse(Longs.tryParse(text), 0L);
    }
}
