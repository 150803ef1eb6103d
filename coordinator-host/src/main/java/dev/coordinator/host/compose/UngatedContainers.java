package dev.coordinator.host.compose;

import com.google.common.io.Resources;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.host.service.CgroupTree;
import dev.coordinator.host.service.ServiceGate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The containers of a project that are outside its slice, by the latest look. Compose creates them whenever it runs without the
 * line {@code cgroup_parent}. They are the project too, but no gate refuses their start. Safe for use by any thread.
 */
final class UngatedContainers {

    /** It is read at once, because an upgrade may replace the jar. */
    private static final String STOP_SCRIPT = script();

    private final String slice;
    private final Path idFile;
    private final Path root;
    private final AtomicReference<Set<String>> scopes = new AtomicReference<>(Set.of());

    private volatile List<ProjectContainer> containers = List.of();
    private volatile List<Path> cgroups = List.of();

    /** @param idFile gets the ids for the script, which also runs if coordctl is frozen or dead */
    UngatedContainers(String slice, Path idFile, Path root) {
        this.slice = slice;
        this.idFile = idFile;
        this.root = root;
    }

    private static String script() {
        try {
            return Resources.toString(
                    Resources.getResource(
                            UngatedContainers.class, "/dev/coordinator/host/compose/stop-outside-gate.sh"),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes all containers that have the label of the project. */
    synchronized void observe(List<ProjectContainer> labelled, ComposeOverride files, CgroupTree tree)
            throws IOException {
        List<ProjectContainer> found = new ArrayList<>();
        for (ProjectContainer each : labelled) {
            if (!each.isIn(slice) && each.belongsTo(files.config()) && !files.isLeftOutsideByChoice(each)) {
                found.add(each);
            }
        }
        containers = List.copyOf(found);
        List<ProjectContainer> up =
                containers.stream().filter(ProjectContainer::isUp).toList();
        cgroups = up.stream().map(each -> cgroupOf(each, tree)).toList();
        String ids = up.stream().map(ProjectContainer::id).collect(Collectors.joining(" "));
        if (!ids.equals(idFile.toFile().exists() ? Files.readString(idFile) : "")) {
            Files.createDirectories(idFile.resolveSibling(""));
            DurableFiles.writeAtomically(idFile, ids.getBytes(StandardCharsets.UTF_8), "rw-------");
        }
    }

    /** Docker may have another default than {@code system.slice}, which only a process shows. */
    private Path cgroupOf(ProjectContainer container, CgroupTree tree) {
        String scope = "docker-" + container.id() + ".scope";
        String parent = container.data().text("HostConfig", "CgroupParent");
        Path process = root.resolve("proc/" + container.data().number("State", "Pid"));
        return tree.ofProcess(process)
                .filter(cgroup -> cgroup.endsWith(scope))
                .orElse(tree.ofService(parent.isEmpty() ? "system.slice" : parent, scope));
    }

    /** Whether any container has appeared in Docker's default slice since the last call. It never hangs. */
    boolean takeNewContainer(CgroupTree tree) {
        Set<String> now = tree.scopesOfDocker();
        return !scopes.getAndSet(now).containsAll(now);
    }

    /** It reads only files of the kernel. */
    boolean hasProcess() {
        return cgroups.stream().anyMatch(CgroupTree::hasProcess);
    }

    /** Names one that runs, or that Docker would start. */
    Optional<String> fault() {
        return containers.stream()
                .filter(each -> each.isUp() || each.startsWithDocker())
                .map(each -> "the container " + each.name() + " is outside the gate, so it can run on a standby")
                .findFirst();
    }

    /** Returns the command that stops them, and runs another command beside that. */
    List<String> stopCommand(ComposeConfig config, CgroupTree tree, List<String> beside) {
        Stream<String> own = Stream.of(
                "/bin/sh",
                "-c",
                STOP_SCRIPT,
                "stop-outside-gate",
                tree.top().toString(),
                idFile.toString(),
                new ServiceGate(slice).killTime(),
                config.folder().path().toString(),
                config.project().orElse(""),
                String.join(" ", config.startedServices()));
        return Stream.concat(own, beside.stream()).toList();
    }
}
