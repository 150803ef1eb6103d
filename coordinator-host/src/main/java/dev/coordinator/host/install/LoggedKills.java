package dev.coordinator.host.install;

import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.host.run.TermNotices;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.util.List;

/** The kills that a unit has logged since a command began to change it. An instance that leaves its pool reports them nowhere else. */
final class LoggedKills {

    private final HostCommands commands;
    private final HostUnit unit;
    private final long sinceSeconds;

    LoggedKills(HostCommands commands, HostUnit unit) {
        this.commands = commands;
        this.unit = unit;
        this.sinceSeconds = commands.time().instant().getEpochSecond();
    }

    /** Returns sentences. */
    List<String> read() {
        // A change of the members can rename the unit of a group.
        String units = unit.kind() == UnitKind.SERVICE ? "coordctl-service@*" : unit.unit();
        try {
            return commands.run("journalctl", "--quiet", "--output=cat", "--since=@" + sinceSeconds, "--unit=" + units)
                    .lines()
                    .filter(line -> line.matches("(coordctl|primary-guard): " + TermNotices.KILL_PREFIX + ".*"))
                    .map(line -> line.substring(line.indexOf(TermNotices.KILL_PREFIX)))
                    .toList();
        } catch (IOException noJournal) {
            return List.of();
        }
    }
}
