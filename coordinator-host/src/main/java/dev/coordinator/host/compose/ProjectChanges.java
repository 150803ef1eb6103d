package dev.coordinator.host.compose;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import dev.coordinator.command.Risk;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.ContainerMount;
import dev.coordinator.host.service.EngineData;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Comparison of the containers of a project with those that its unit would create. The unit runs Compose as root, without the
 * options and variables of the operator's shell.
 */
public final class ProjectChanges {

    /** Compose adds these itself. */
    private static final Pattern ADDED_VARIABLE = Pattern.compile("(?i)(https?|ftp|no|all)_proxy|affinity:.*");

    /** What a container may lose without harm. */
    private static final Pattern SCRATCH = Pattern.compile(
            "/(tmp|run|dev|var/(tmp|run|cache|log|lock)|(usr/)?sbin/docker-init)(/.*)?|.*/(__pycache__|\\.cache)(/.*)?|.*\\.pid");

    private static final int MAX_NAMED_FILES = 3;

    private final String slice;
    private final ComposeConfig config;
    private final HostCommands commands;
    private final List<ProjectContainer> own;

    /** The containers of the folder, if they all have another project name. */
    private final List<ProjectContainer> renamed;

    /** @param isInstalled if so, stopped containers don't count: those of a standby are often older than the files */
    ProjectChanges(ComposeConfig config, String slice, boolean isInstalled, HostCommands commands) throws IOException {
        this.slice = slice;
        this.config = config;
        this.commands = commands;
        List<ProjectContainer> all = ProjectContainer.ofAllProjects(commands).stream()
                .filter(each ->
                        config.folder().isAt(each.folder()) || config.project().equals(Optional.of(each.project())))
                .filter(each -> !isInstalled || (each.isUp() && each.isIn(slice)))
                .toList();
        this.own = all.stream()
                .filter(each -> config.project().orElse(each.project()).equals(each.project()))
                .toList();
        List<ProjectContainer> inUse = all.stream().anyMatch(ProjectContainer::isUp)
                ? all.stream().filter(ProjectContainer::isUp).toList()
                : all;
        this.renamed = Collections.disjoint(inUse, own) ? inUse : List.of();
    }

    /** Returns a clause for each difference. It has no command, and no value of a variable. */
    public Set<String> differences() throws IOException {
        Set<String> differences = new LinkedHashSet<>();
        for (ProjectContainer container : renamed) {
            differences.add("its name is " + container.project() + ", and would be "
                    + config.project().orElseThrow());
        }
        for (ProjectContainer container : renamed.isEmpty() ? own : renamed) {
            if (config.startedServices().contains(container.service())) {
                container.files().stream()
                        .filter(file ->
                                !config.folder().mayRead(file) && !file.contains(ComposeProject.RUNTIME_FOLDERS))
                        .forEach(file -> differences.add("Compose would no longer read " + file));
                differences.addAll(ofMounts(container));
                ofVariables(container).ifPresent(differences::add);
                // Compose 1 prints ports and commands as they were typed, and not in Docker's terms.
                if (!config.isOfCompose1()) {
                    ofPorts(container).ifPresent(differences::add);
                    ofCommand(container).ifPresent(differences::add);
                }
            }
        }
        return differences;
    }

    /** One for each service whose container has written files outside its volumes, and must be created again to get the gate. */
    public List<Risk> risks() throws IOException {
        Map<String, Risk> risks = new TreeMap<>();
        for (ProjectContainer container : own) {
            List<String> files =
                    container.isIn(slice) || !config.startedServices().contains(container.service())
                            ? List.of()
                            : writtenFiles(container);
            if (!files.isEmpty()) {
                risks.putIfAbsent(
                        container.service(),
                        new Risk(
                                "discarded-files=" + container.service(),
                                "The container " + container.name()
                                        + " must be created again, and loses what it has written outside its volumes, such as "
                                        + String.join(", ", Iterables.limit(files, MAX_NAMED_FILES)),
                                "Move what it must keep into a volume; 'docker diff " + container.name()
                                        + "' lists all files"));
            }
        }
        return List.copyOf(risks.values());
    }

    /** Docker also lists each folder above a file, and the places of mounts. */
    private List<String> writtenFiles(ProjectContainer container) throws IOException {
        List<String> changes = commands.run(ContainerEngine.DOCKER.command("diff", container.id()))
                .lines()
                .toList();
        Set<String> noFiles = new HashSet<>(config.targets(container.service()));
        container.mounts().forEach(mount -> noFiles.add(mount.target()));
        changes.forEach(change -> noFiles.add(change.replaceFirst("^. (.*)/[^/]*$", "$1")));
        return changes.stream()
                .filter(change -> change.matches("[AC] /.*"))
                .map(change -> change.substring(2))
                .filter(path ->
                        !noFiles.contains(path) && !SCRATCH.matcher(path).matches())
                .sorted()
                .toList();
    }

    /** The commands that stop the containers with the former name for good. Otherwise two copies would use the same folders. */
    public List<List<String>> retirement() {
        if (renamed.isEmpty()) {
            return List.of();
        }
        return Stream.of(
                        ContainerEngine.DOCKER.command("update", "--restart=no"),
                        ContainerEngine.DOCKER.command("stop"))
                .map(command -> Stream.concat(command.stream(), renamed.stream().map(ProjectContainer::name))
                        .toList())
                .toList();
    }

    private List<String> ofMounts(ProjectContainer container) {
        Map<String, ContainerMount> present = byTarget(container.mounts());
        Map<String, ContainerMount> wanted = byTarget(config.mounts(container.service()));
        present.values()
                .removeIf(mount -> !wanted.containsKey(mount.target()) && isImplied(mount, container.service()));
        return Sets.union(present.keySet(), wanted.keySet()).stream()
                .filter(target -> !Objects.equals(present.get(target), wanted.get(target)))
                .map(target -> "at " + target + ", " + container.service() + " has " + describe(present.get(target))
                        + ", and would get " + describe(wanted.get(target)))
                .toList();
    }

    /** Whether a service gets it without an entry in {@code volumes:}. */
    private boolean isImplied(ContainerMount mount, String service) {
        return mount.source().isEmpty()
                || config.service(service).has("volumes_from")
                || config.mountedFiles().stream()
                        .anyMatch(file -> ContainerMount.withoutLinks(file).equals(mount.source()));
    }

    private static Map<String, ContainerMount> byTarget(List<ContainerMount> mounts) {
        Map<String, ContainerMount> byTarget = new TreeMap<>();
        mounts.forEach(mount -> byTarget.put(mount.target(), mount.withoutLinks()));
        return byTarget;
    }

    private static String describe(@Nullable ContainerMount mount) {
        return mount == null ? "no mount" : mount.describe();
    }

    /** With the network of the host or of another container, Docker ignores the ports. */
    private Optional<String> ofPorts(ProjectContainer container) {
        EngineData service = config.service(container.service());
        Set<String> present = new TreeSet<>();
        container
                .data()
                .entries("HostConfig", "PortBindings")
                .forEach((target, bindings) -> bindings.items()
                        .forEach(binding ->
                                present.add(port(binding.text("HostIp"), binding.text("HostPort"), target))));
        Set<String> wanted = new TreeSet<>();
        for (EngineData entry : service.items("ports")) {
            String protocol = entry.has("protocol") ? entry.text("protocol") : "tcp";
            wanted.add(port(entry.text("host_ip"), entry.text("published"), entry.text("target") + "/" + protocol));
        }
        return present.equals(wanted) || service.text("network_mode").matches("host|(service|container):.*")
                ? Optional.empty()
                : Optional.of("the ports of " + container.service() + " are " + present + ", and would be " + wanted);
    }

    private static String port(String address, String published, String target) {
        return (address.isEmpty() ? "0.0.0.0" : address) + ":" + published + "->" + target;
    }

    /** A service with its own entry point doesn't get the command of its image. */
    private Optional<String> ofCommand(ProjectContainer container) throws IOException {
        EngineData service = config.service(container.service());
        List<String> wanted = words(service.items("command"));
        if (wanted.isEmpty() && service.items("entrypoint").isEmpty()) {
            wanted = words(imageOf(container).items("Config", "Cmd"));
        }
        List<String> present = words(container.data().items("Config", "Cmd"));
        return present.equals(wanted)
                ? Optional.empty()
                : Optional.of("the command of " + container.service() + " would change");
    }

    private static List<String> words(List<EngineData> items) {
        return items.stream().map(EngineData::text).toList();
    }

    private Optional<String> ofVariables(ProjectContainer container) throws IOException {
        Map<String, String> present = variablesOf(container.data());
        Map<String, String> wanted = variablesOf(imageOf(container));
        Set<String> declared =
                config.service(container.service()).entries("environment").keySet();
        // A variable without a value removes that of the image.
        wanted.keySet().removeIf(name -> declared.contains(name) && !present.containsKey(name));
        wanted.putAll(config.variables(container.service()));
        Set<String> names = new TreeSet<>(Sets.union(present.keySet(), wanted.keySet()));
        names.removeIf(name -> Objects.equals(present.get(name), wanted.get(name))
                || (ADDED_VARIABLE.matcher(name).matches() && !declared.contains(name)));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "these variables of " + container.service() + " would change: " + String.join(", ", names));
    }

    /** If the image is gone, any setting of the container may have come from it. */
    private EngineData imageOf(ProjectContainer container) throws IOException {
        try {
            return ContainerEngine.DOCKER
                    .inspect("image", List.of(container.data().text("Image")), commands)
                    .getFirst();
        } catch (HostCommands.CommandFailedException failure) {
            ContainerEngine.requireMissing(failure);
            return container.data();
        }
    }

    private static Map<String, String> variablesOf(EngineData containerOrImage) {
        Map<String, String> variables = new HashMap<>();
        containerOrImage.items("Config", "Env").stream()
                .map(assignment -> Splitter.on('=').limit(2).splitToList(assignment.text()))
                .filter(parts -> parts.size() == 2)
                .forEach(parts -> variables.put(parts.get(0), parts.get(1)));
        return variables;
    }
}
