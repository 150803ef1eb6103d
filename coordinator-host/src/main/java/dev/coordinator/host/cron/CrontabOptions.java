package dev.coordinator.host.cron;

import dev.coordinator.command.CommonOptions;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that say how a crontab is read, and what the cluster learns about its jobs. */
public final class CrontabOptions {

    private static final int MAX_ERROR_LINES = 20;

    @Option(
            names = "--user-column",
            order = 40,
            description =
                    "Each line of the crontab names a user before its command, as in /etc/crontab. Jobs of other users need root.")
    private boolean hasUserColumn;

    @Option(
            names = "--seconds",
            order = 40,
            description = "Each schedule of the crontab has six fields, of which the first is the second.")
    private boolean hasSeconds;

    @Option(
            names = "--error-lines",
            order = 40,
            paramLabel = "NUMBER",
            description = "Send up to 20 last lines of a failed job's standard error to the cluster, where all readers "
                    + "of its pool and webhooks see them. Default: 0.")
    private int errorLines;

    @Option(
            names = "--show-commands",
            order = 40,
            description =
                    "Show each job in the cluster with the beginning of its command, which may contain passwords. "
                            + "Default: only with its program and task.")
    private boolean showsCommands;

    @Option(
            names = "--tool-names",
            order = 40,
            arity = "0..1",
            paramLabel = "true|false",
            description = "Whether the comments of Ansible, Puppet and Chef name jobs. Default: true, unless a job "
                    + "already runs under another name.")
    @Nullable
    private Boolean usesToolNames;

    public boolean isGiven() {
        return hasUserColumn || hasSeconds || errorLines != 0 || showsCommands || usesToolNames != null;
    }

    Dialect dialect(ZoneId zone) {
        return new Dialect(hasSeconds, hasUserColumn, zone, Objects.requireNonNullElse(usesToolNames, true));
    }

    boolean choosesToolNames() {
        return usesToolNames != null;
    }

    /** Returns the number, after it has checked its range. */
    int errorLines() {
        CommonOptions.requireRange("--error-lines", errorLines, 0, MAX_ERROR_LINES);
        return errorLines;
    }

    boolean showsCommands() {
        return showsCommands;
    }
}
