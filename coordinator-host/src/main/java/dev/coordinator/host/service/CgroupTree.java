package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The cgroups of systemd's units. systemd shows no cgroup for a unit that doesn't run, and an empty path would name the whole
 * machine. So the path is derived from the names of the unit and its slice, as systemd derives it.
 *
 * @param top the cgroup that has all slices
 */
public record CgroupTree(Path mount, Path top) {

    private static final String ROOT_SLICE = "-.slice";

    /** systemd puts an underscore before a name that could be taken for a file of the kernel. */
    private static final Pattern RESERVED = Pattern.compile(
            "[_.].*|(cgroup|cpu|cpuacct|cpuset|io|blkio|memory|devices|pids|bpf-[a-z-]+)\\.[^.]*|cgroup\\..*");

    /** @throws UnsafeServiceException if this host can't kill a cgroup */
    static CgroupTree of(Path root, HostCommands commands) throws IOException {
        if (!Files.isDirectory(root.resolve("run/systemd/system"))) {
            throw new UnsafeServiceException(
                    "This host doesn't run systemd", "Start the program itself with 'coordctl run -- COMMAND'");
        }
        Path mount = root.resolve("sys/fs/cgroup");
        Path top = below(
                mount, UnitProperties.of(commands, ROOT_SLICE, "ControlGroup").get("ControlGroup"));
        if (!Files.exists(top.resolve("init.scope/cgroup.kill"))) {
            throw new UnsafeServiceException(
                    "This host has no cgroup.kill, so a service that doesn't stop could outlive its lease",
                    "It needs Linux 5.14 or later, and cgroup v2: boot with systemd.unified_cgroup_hierarchy=1");
        }
        return new CgroupTree(mount, top);
    }

    private static Path below(Path mount, String controlGroup) {
        return mount.resolve(controlGroup.replaceFirst("^/+", ""));
    }

    /** Returns the cgroup of a process, given by its folder in {@code /proc}. */
    public Optional<Path> ofProcess(Path process) {
        return read(process, "cgroup")
                .lines()
                .filter(line -> line.startsWith("0::"))
                .map(line -> below(mount, line.substring("0::".length())))
                .findFirst();
    }

    /** A slice {@code a-b.slice} lies in {@code a.slice}. */
    Path ofSlice(String slice) {
        Path path = top;
        String stem = "";
        for (String part : Splitter.on('-').omitEmptyStrings().split(slice.replaceFirst("\\.slice$", ""))) {
            stem = stem.isEmpty() ? part : stem + "-" + part;
            path = path.resolve(escaped(stem + ".slice"));
        }
        return path;
    }

    public Path ofService(String slice, String unit) {
        return ofSlice(slice).resolve(escaped(unit));
    }

    /** The containers that Docker runs without {@code --cgroup-parent}, unless it has another default. */
    public Set<String> scopesOfDocker() {
        String[] names = ofSlice("system.slice").toFile().list((_, name) -> name.startsWith("docker-"));
        return names == null ? Set.of() : Set.copyOf(List.of(names));
    }

    /** Returns the cgroup that systemd shows for a unit, if it has one. */
    Optional<Path> shownIn(UnitProperties unit) {
        String shown = unit.get("ControlGroup");
        return shown.isEmpty() ? Optional.empty() : Optional.of(below(mount, shown));
    }

    private static String escaped(String name) {
        return RESERVED.matcher(name).matches() ? "_" + name : name;
    }

    public static boolean hasProcess(Path cgroup) {
        return read(cgroup, "cgroup.events").contains("populated 1");
    }

    static Optional<String> processIds(Path cgroup) {
        String ids = read(cgroup, "cgroup.procs");
        return ids.isEmpty() ? Optional.empty() : Optional.of(ids);
    }

    /** A standby reads missing cgroups all the time, and an exception costs more than the look. */
    private static String read(Path cgroup, String file) {
        try {
            return cgroup.toFile().exists() ? Files.readString(cgroup.resolve(file)) : "";
        } catch (IOException gone) {
            return "";
        }
    }
}
