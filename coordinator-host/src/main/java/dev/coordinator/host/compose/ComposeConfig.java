package dev.coordinator.host.compose;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.ContainerMount;
import dev.coordinator.host.service.EngineData;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Output of {@code docker compose config}: the project with its overrides and variables, in the same terms for Compose 1 and 2. */
final class ComposeConfig {

    private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(10);

    private final EngineData root;
    private final ProjectFolder folder;

    ComposeConfig(String yaml, ProjectFolder folder) throws IOException {
        this.root = EngineData.ofYaml(yaml);
        this.folder = folder;
    }

    /** Compose 1 prints no name, no full names of volumes, and also the services of inactive profiles. */
    boolean isOfCompose1() {
        return !root.has("name");
    }

    ProjectFolder folder() {
        return folder;
    }

    /** Empty if only Compose can tell. */
    Optional<String> project() {
        return isOfCompose1() ? folder.projectName() : Optional.of(root.text("name"));
    }

    Set<String> services() {
        return root.entries("services").keySet();
    }

    /** The services for which {@code up} creates a container. */
    List<String> startedServices() {
        return services().stream().filter(name -> isStarted(service(name))).toList();
    }

    private boolean isStarted(EngineData service) {
        List<EngineData> profiles = service.items("profiles");
        boolean isActive = !isOfCompose1()
                || profiles.isEmpty()
                || profiles.stream().anyMatch(profile -> folder.profiles().contains(profile.text()));
        return isActive
                && !service.has("provider")
                && !service.text("scale").equals("0")
                && !service.text("deploy", "replicas").equals("0");
    }

    EngineData service(String name) {
        return root.at("services", name);
    }

    List<String> servicesOutside(String slice) {
        return services().stream()
                .filter(name -> !service(name).text("cgroup_parent").equals(slice))
                .toList();
    }

    /** Whether a service waits for the health or the end of another. */
    boolean hasConditions() {
        return startedServices().stream()
                .flatMap(name -> service(name).entries("depends_on").values().stream())
                .anyMatch(dependency -> !dependency.text("condition").equals("service_started"));
    }

    /** A service whose container can be created before all others. */
    Optional<String> independentService() {
        return startedServices().stream()
                .filter(name -> Stream.of("links", "volumes_from").noneMatch(service(name)::has))
                .filter(name -> Stream.of("network_mode", "pid", "ipc")
                        .noneMatch(mode -> service(name).text(mode).matches("(service|container):.*")))
                .findFirst();
    }

    /** Whether another service waits for its end. */
    boolean isAwaited(String name) {
        return isAwaited(name, "service_completed_successfully");
    }

    boolean isHealthAwaited(String name) {
        return isAwaited(name, "service_healthy");
    }

    private boolean isAwaited(String name, String condition) {
        return services().stream()
                .anyMatch(other ->
                        service(other).text("depends_on", name, "condition").equals(condition));
    }

    /** Without those that have no value, because they would come from the shell. */
    Map<String, String> variables(String name) {
        return Maps.transformValues(
                Maps.filterValues(service(name).entries("environment"), EngineData::has), EngineData::text);
    }

    List<ContainerMount> mounts(String name) {
        List<ContainerMount> mounts = new ArrayList<>();
        for (EngineData entry : service(name).items("volumes")) {
            if (!entry.text().isEmpty()) {
                mounts.add(shortMount(Splitter.on(':').splitToList(entry.text())));
            } else if (List.of("bind", "volume").contains(entry.text("type"))) {
                mounts.add(new ContainerMount(
                        sourceOf(entry.text("source")), entry.text("target"), !entry.isTrue("read_only")));
            }
        }
        return mounts;
    }

    /** The paths in its containers at which it mounts anything, including {@code tmpfs}. */
    Set<String> targets(String name) {
        EngineData tmpfs = service(name).at("tmpfs");
        return Streams.concat(
                        mounts(name).stream().map(ContainerMount::target),
                        service(name).items("volumes").stream().map(entry -> entry.text("target")),
                        Stream.concat(Stream.of(tmpfs), tmpfs.items().stream())
                                .map(entry -> entry.text().replaceFirst(":.*", "")))
                .collect(Collectors.toSet());
    }

    private ContainerMount shortMount(List<String> fields) {
        return fields.size() == 1
                ? new ContainerMount("", fields.get(0), true)
                : new ContainerMount(
                        sourceOf(fields.get(0)),
                        fields.get(1),
                        !Splitter.on(',').splitToList(fields.getLast()).contains("ro"));
    }

    private String sourceOf(String given) {
        if (!root.entries("volumes").containsKey(given)) {
            return given.isEmpty() || given.startsWith("/") ? given : folder.path() + "/" + given;
        }
        return root.has("volumes", given, "name")
                ? root.text("volumes", given, "name")
                : project().map(name -> name + "_").orElse("") + given;
    }

    /** Returns the definition of a volume, given by the name that it has in Docker. */
    Optional<EngineData> volume(String name) {
        return root.entries("volumes").entrySet().stream()
                .filter(entry -> sourceOf(entry.getKey()).equals(name))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** The files of secrets and configs, which Compose mounts too. */
    List<String> mountedFiles() {
        return Stream.of("secrets", "configs")
                .flatMap(section -> root.entries(section).values().stream())
                .map(entry -> entry.text("file"))
                .filter(file -> file.startsWith("/"))
                .toList();
    }

    Duration gracePeriod(String name) {
        return DurationText.parse(service(name).text("stop_grace_period")).orElse(DEFAULT_GRACE_PERIOD);
    }

    /** How long the services may take to stop, one after the other. Empty unless one asks for more than the default. */
    Optional<Duration> slowStopTime() {
        List<Duration> periods = services().stream().map(this::gracePeriod).toList();
        return periods.stream().anyMatch(period -> period.compareTo(DEFAULT_GRACE_PERIOD) > 0)
                ? periods.stream().reduce(Duration::plus)
                : Optional.empty();
    }

    /** The networks or volumes that Compose doesn't create. */
    List<String> external(String kind) {
        return root.entries(kind + "s").entrySet().stream()
                .filter(entry -> entry.getValue().isTrue("external"))
                .map(entry -> entry.getValue().has("name") ? entry.getValue().text("name") : entry.getKey())
                .toList();
    }
}
