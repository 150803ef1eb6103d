package dev.coordinator.host.install;

import dev.coordinator.command.Risk;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnitProperties;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Search for members of the primary that would run on this host without the lease. Other differences are no risk of this
 * installation: each change of the members has to begin on some host.
 */
final class OmittedMembers {

    private static final Pattern MEMBER = Pattern.compile(
            "(?<unit>\\p{Graph}+\\.(?:service|timer|socket))|the container (?<container>[\\w.-]+)|the project (?<folder>/\\p{Graph}+)");

    private OmittedMembers() {}

    /**
     * @param onPrimary the members of its group
     * @param gated the members and units that have a gate on this host, or will get one
     */
    static List<Risk> risks(List<String> onPrimary, Collection<String> gated, HostCommands commands)
            throws IOException {
        List<Risk> risks = new ArrayList<>();
        for (String subject : onPrimary) {
            Matcher member = MEMBER.matcher(subject);
            if (member.matches() && !gated.contains(subject) && runsHere(member, commands)) {
                risks.add(new Risk(
                        "outside-lease=" + subject.substring(subject.lastIndexOf(' ') + 1),
                        "The primary has " + subject + " as a member, but this host would run it without the lease",
                        "Give all hosts the same members, or stop and disable it here"));
            }
        }
        return risks;
    }

    private static boolean runsHere(Matcher member, HostCommands commands) throws IOException {
        if (member.group("unit") != null) {
            UnitProperties unit = UnitProperties.of(commands, member.group("unit"), "ActiveState,UnitFileState");
            return unit.is("ActiveState", "active", "activating") || unit.is("UnitFileState", "enabled");
        }
        String filter = member.group("container") != null
                ? "name=^" + member.group("container") + "$"
                : "label=com.docker.compose.project.working_dir=" + member.group("folder");
        for (ContainerEngine engine : ContainerEngine.values()) {
            if (hasRunningContainer(engine, filter, commands)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasRunningContainer(ContainerEngine engine, String filter, HostCommands commands)
            throws IOException {
        try {
            return commands.find(engine.program()).isPresent()
                    && !engine.isStopped(commands)
                    && !commands.run(engine.command("ps", "--quiet", "--filter=" + filter))
                            .isBlank();
        } catch (HostCommands.CommandFailedException hasNoDaemon) {
            return false;
        }
    }
}
