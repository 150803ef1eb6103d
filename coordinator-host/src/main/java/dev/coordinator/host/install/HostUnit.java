package dev.coordinator.host.install;

import dev.coordinator.host.service.ManagedService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * One unit of coordctl on a host, and the places of its files.
 *
 * @param name what follows the @; empty for the agent
 */
record HostUnit(UnitKind kind, String name) {

    static final String CONFIGURATION = "/etc/coordinator";

    static final HostUnit AGENT = new HostUnit(UnitKind.AGENT, "");

    /** The units in {@code deploy/systemd}. */
    enum UnitKind {
        SERVICE("service", "root", "RUN_OPTIONS", Duration.ofMinutes(12)),
        PROGRAM("run", "coordinator-run", "RUN_OPTIONS", Duration.ofSeconds(630)),
        CRONTAB("cron", "root", "CRON_OPTIONS", Duration.ofSeconds(630)),
        AGENT("agent", "coordinator-agent", "AGENT_OPTIONS", Duration.ZERO);

        private final String word;
        private final String user;
        private final String optionsVariable;
        private final Duration stopTimeout;

        UnitKind(String word, String user, String optionsVariable, Duration stopTimeout) {
            this.stopTimeout = stopTimeout;
            this.word = word;
            this.user = user;
            this.optionsVariable = optionsVariable;
        }

        /** Its {@code TimeoutStopSec=}, which fits the default options; zero if no option affects its stop. */
        Duration stopTimeout() {
            return stopTimeout;
        }

        String user() {
            return user;
        }

        String optionsVariable() {
            return optionsVariable;
        }

        /** Whether the command of this unit file uses the variables that {@code install} sets. */
        boolean isServedBy(String unitFile) {
            return unitFile.replace("\\\n", " ")
                    .lines()
                    .filter(line -> line.strip().startsWith("ExecStart"))
                    .anyMatch(line ->
                            line.contains(optionsVariable) && (this != PROGRAM || line.contains(UnitSettings.POOL)));
        }

        String folder() {
            return CONFIGURATION + "/" + word;
        }

        /** The name of the unit's file. */
        String template() {
            return "coordctl-" + word + (this == AGENT ? "" : "@") + ".service";
        }
    }

    static HostUnit of(ManagedService service) {
        return new HostUnit(UnitKind.SERVICE, service.key());
    }

    static HostUnit ofProgram(String pool) {
        return new HostUnit(UnitKind.PROGRAM, ManagedService.instanceName(pool));
    }

    static HostUnit ofCrontab(Path crontab) {
        Path name =
                Objects.requireNonNullElse(crontab.toAbsolutePath().normalize().getFileName(), Path.of("root"));
        return new HostUnit(UnitKind.CRONTAB, ManagedService.instanceName(name.toString()));
    }

    String unit() {
        return kind.template().replace("@", "@" + name);
    }

    /** Where the unit expects its crontab. The other files have this name with a suffix. */
    String base() {
        return name.isEmpty() ? kind.folder() : kind.folder() + "/" + name;
    }

    String settingsFile() {
        return base() + ".env";
    }

    /** {@code systemctl status} of each member shows this name. */
    String explanationFile() {
        return base() + ".starts-only-on-the-primary.txt";
    }

    String connectionFile() {
        return base() + ".connection";
    }

    /** Has the user of a program, if that isn't the usual one. */
    String userFile() {
        return "/etc/systemd/system/" + unit() + ".d/user.conf";
    }

    /** Has what the unit of a group needs for a crontab. */
    String jobsFile() {
        return "/etc/systemd/system/" + unit() + ".d/coordctl-jobs.conf";
    }

    /** Has a longer time to stop. Its name sorts before that of the operator's {@code override.conf}, which therefore wins. */
    String timeoutFile() {
        return "/etc/systemd/system/" + unit() + ".d/coordctl-timeout.conf";
    }
}
