package dev.coordinator.host.compose;

import dev.coordinator.host.service.ContainerMount;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnitControl;
import dev.coordinator.host.service.UnitProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The mount units that a project needs for its start. Its unit only wants them, and coordctl demands them. With {@code
 * RequiresMountsFor=}, systemd would stop the project whenever an automount expires, although the containers keep their mounts.
 */
public record ProjectMounts(String unit, HostCommands commands) {

    private static final int MAX_UNIT_NAME = 255;

    /** The paths in this folder, also if a link leads to either. */
    public static List<String> below(Path folder, List<String> paths) {
        String real = ContainerMount.withoutLinks(folder.toString());
        return paths.stream()
                .filter(path -> (path + "/").startsWith(folder + "/")
                        || (ContainerMount.withoutLinks(path) + "/").startsWith(real + "/"))
                .toList();
    }

    /** The names that a mount at this path or above it would have. Most of these units don't exist. */
    public static Stream<String> unitsOf(String path) {
        List<String> units = new ArrayList<>();
        StringBuilder name = new StringBuilder();
        for (String part : path.split("/", -1)) {
            if (!part.isEmpty() && !part.equals(".")) {
                name.append(name.isEmpty() ? "" : "-").append(escaped(part));
                units.add(name.toString().replaceFirst("^\\.", "\\\\x2e") + ".mount");
            }
        }
        return units.stream().filter(each -> each.length() <= MAX_UNIT_NAME);
    }

    /** As {@code systemd-escape} does. */
    private static String escaped(String part) {
        StringBuilder text = new StringBuilder();
        for (byte each : part.getBytes(StandardCharsets.UTF_8)) {
            String character = Character.toString(Byte.toUnsignedInt(each));
            text.append(character.matches("[\\w:.]") ? character : "\\x%02x".formatted(each));
        }
        return text.toString();
    }

    /** The mount points above these paths that have a unit, and are neither mounted nor mounted on demand. */
    public static List<String> unmounted(List<String> paths, HostCommands commands) throws IOException {
        List<String> unmounted = new ArrayList<>();
        for (String name :
                paths.stream().flatMap(ProjectMounts::unitsOf).distinct().toList()) {
            UnitProperties mount = UnitProperties.of(commands, name, "LoadState,ActiveState,TriggeredBy,Where");
            if (mount.is("LoadState", "loaded") && !mount.is("ActiveState", "active") && mount.is("TriggeredBy", "")) {
                unmounted.add(mount.get("Where"));
            }
        }
        return unmounted;
    }

    void start(Duration limit) throws IOException {
        for (String mount : needed()) {
            try {
                commands.run(limit, List.of("systemctl", "start", "--", mount));
            } catch (HostCommands.CommandFailedException failure) {
                String where = UnitProperties.of(commands, mount, "Where").get("Where");
                throw new HostCommands.CommandFailedException(unit + " lacks the mount " + where);
            }
        }
    }

    List<String> late() throws IOException {
        return UnitControl.lateAmong(needed(), commands);
    }

    private List<String> needed() throws IOException {
        Set<String> existing = commands.run(
                        "systemctl",
                        "list-units",
                        "--type=mount",
                        "--state=loaded",
                        "--all",
                        "--full",
                        "--plain",
                        "--no-legend")
                .lines()
                .map(line -> line.strip().replaceFirst("\\s.*", ""))
                .collect(Collectors.toSet());
        return UnitProperties.of(commands, unit, "Wants").words("Wants").stream()
                .filter(existing::contains)
                .sorted()
                .toList();
    }
}
