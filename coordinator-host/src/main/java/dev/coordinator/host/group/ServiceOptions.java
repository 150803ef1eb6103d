package dev.coordinator.host.group;

import dev.coordinator.command.Risk;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.EngineContainer;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.GroupMember;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name the members of a group. */
public final class ServiceOptions {

    /** That of a group with the option {@code --on-standby}. */
    public static final Risk RISK_OF_STANDBY_HOOK = new Risk(
            "on-standby",
            "--on-standby doesn't run if coordctl is killed, so what it should undo can stay on two hosts",
            "Use it only for messages. For an address, use --floating-ip, and for other work a member");

    public static final List<String> NAMES = List.of("--unit", "--floating-ip", "--compose", "--container", "--engine");

    /** With this length, the names of the gate and of coordctl's own unit stay within systemd's limit of 255. */
    private static final int MAX_NAME = 200;

    private static final int MAX_MEMBERS = 64;
    private static final Pattern FOLDER = Pattern.compile("/[^\\p{Cc}%\"\\\\]*[^\\p{Cc}%\"\\\\ ]");

    private static final Pattern UNIT = Pattern.compile("\\w[\\w:.@\\\\-]*");
    private static final Pattern CONTAINER = Pattern.compile("\\p{Alnum}[\\w.-]*");

    private static final Pattern UNIT_TYPE =
            Pattern.compile(".*\\.(service|socket|target|timer|path|mount|automount|swap|slice|scope|device)");

    @Option(
            names = "--unit",
            order = 2,
            paramLabel = "UNIT",
            description = "A service, timer or socket of systemd. Repeat it for a group, in the order of the start.")
    private List<String> units = new ArrayList<>();

    @Option(
            names = "--floating-ip",
            order = 2,
            paramLabel = "ADDRESS",
            description =
                    "An address that moves with the group, such as 192.0.2.10/24 or 2001:db8::10/64. Repeatable. To choose the network device, append it: @eth1.")
    private List<String> addresses = new ArrayList<>();

    private Optional<Path> project = Optional.empty();
    private int unitsBeforeProject;

    @Option(names = "--container", order = 2, paramLabel = "NAME", description = "A container of Docker or Podman.")
    @Nullable
    private String container;

    @Option(
            names = "--engine",
            order = 2,
            paramLabel = "docker|podman",
            description = "The engine of the container. Default: the one that has it.")
    @Nullable
    private String engine;

    @Option(
            names = "--compose",
            order = 2,
            paramLabel = "FOLDER",
            description = "The folder of a project of Docker Compose.")
    void setProject(@Nullable Path folder) {
        project =
                Optional.ofNullable(folder).map(given -> given.toAbsolutePath().normalize());
        unitsBeforeProject = units.size();
    }

    /**
     * Returns the group that the options name, without a {@linkplain ManagedService#inPool pool}. It doesn't look at the host yet.
     *
     * @param root of the file system
     */
    public Optional<ManagedService> service(Path root, HostCommands commands) {
        if (container != null && (!units.isEmpty() || project.isPresent())) {
            throw new UsageException(
                    "--container can't be used with --unit or --compose. To put a container into a group, use --compose.");
        }
        if (engine != null && container == null) {
            throw new UsageException("--engine needs --container.");
        }
        List<GroupMember> members = new ArrayList<>();
        addresses.forEach(address -> members.add(new FloatingAddress(address, root, commands)));
        for (String unit : units) {
            requireName("--unit", unit, UNIT, "letters, digits and _:.@\\-");
            members.add(GroupMember.ofUnit(UNIT_TYPE.matcher(unit).matches() ? unit : unit + ".service", commands));
        }
        project.ifPresent(
                folder -> members.add(addresses.size() + unitsBeforeProject, projectIn(folder, root, commands)));
        if (container != null) {
            requireName("--container", container, CONTAINER, "letters, digits and _.-");
            members.add(new EngineContainer(
                    container, Optional.ofNullable(engine).map(ServiceOptions::engineNamed), root, commands));
        }
        requireFewAndDistinct(members);
        return members.isEmpty() ? Optional.empty() : Optional.of(new ManagedService("", members, root, commands));
    }

    private static ComposeProject projectIn(Path folder, Path root, HostCommands commands) {
        if (folder.toString().length() > MAX_NAME
                || !FOLDER.matcher(folder.toString()).matches()) {
            throw new UsageException("--compose must be a folder below /, with a path of at most " + MAX_NAME
                    + " characters and without %, \" and \\, not '" + SanitizedText.of(folder.toString()) + "'.");
        }
        return new ComposeProject(folder, root, commands);
    }

    private static void requireFewAndDistinct(List<GroupMember> members) {
        if (members.size() > MAX_MEMBERS) {
            throw new UsageException(
                    "A group can have at most " + MAX_MEMBERS + " members, not " + members.size() + ".");
        }
        Set<String> seen = new HashSet<>();
        for (GroupMember member : members) {
            if (!seen.add(member.subject())) {
                throw new UsageException(member.subject() + " is given twice.");
            }
        }
    }

    private static void requireName(String option, String name, Pattern form, String characters) {
        if (name.length() > MAX_NAME || !form.matcher(name).matches()) {
            throw new UsageException(option + " must be a name of at most " + MAX_NAME + " " + characters
                    + " that begins with a letter or digit, not '" + SanitizedText.of(name) + "'.");
        }
    }

    private static ContainerEngine engineNamed(String name) {
        return Arrays.stream(ContainerEngine.values())
                .filter(each -> each.program().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new UsageException("--engine must be docker or podman, not '" + SanitizedText.of(name) + "'."));
    }
}
