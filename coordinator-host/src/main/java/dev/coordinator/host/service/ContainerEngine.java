package dev.coordinator.host.service;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import dev.coordinator.command.Risk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The engines whose containers can be managed. Both must run as root, on this host. */
public enum ContainerEngine {
    /** Its context could name a daemon on another machine. */
    DOCKER(List.of("--context", "default")),
    PODMAN(List.of());

    public static final String STOPPED = "Docker is stopped";

    /** The exit status of a container after KILL. */
    public static final int STATUS_OF_KILL = 137;

    private static final int SHORT_ID_LENGTH = 12;

    /** By default, Podman keeps its events in the journal, which may drop them. A container keeps this option of its start. */
    private static final String PODMAN_EVENTS = "--events-backend=file";

    /** HUP, USR1, USR2 and WINCH, with which an operator asks for a reload. */
    private static final List<String> RELOADS = List.of("kill 1", "kill 10", "kill 12", "kill 28");

    private final ImmutableList<String> localOptions;

    ContainerEngine(List<String> localOptions) {
        this.localOptions = ImmutableList.copyOf(localOptions);
    }

    public String program() {
        return name().toLowerCase(Locale.ROOT);
    }

    public List<String> command(String... arguments) {
        return Stream.of(List.of(program()), localOptions, List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Podman's monitor, conmon, must outlive both the container and coordctl: only it records that a container has ended, and
     * without that record Podman 4 never starts the container again. Podman moves it into the container's slice, which the
     * guard kills, unless it is called from a unit. So it is called from a scope of its own. Newer versions also
     * pass the OOM score of coordctl on to the container, which the kernel must kill first. A shutdown must not stop that
     * scope, because conmon passes TERM on.
     */
    List<String> startCommand(String container) {
        return switch (this) {
            case DOCKER -> command("start", container);
            case PODMAN ->
                Stream.concat(
                                Stream.of(
                                        "systemd-run",
                                        "--scope",
                                        "--quiet",
                                        "--collect",
                                        "--property=DefaultDependencies=no",
                                        "--description=Monitor of " + container,
                                        "choom",
                                        "--adjust=0",
                                        "--"),
                                command(PODMAN_EVENTS, "start", container).stream())
                        .toList();
        };
    }

    /** The slice of a container or project. A further dash would put it inside that of another one. */
    public static String sliceOf(String name) {
        return "coordinator-" + name.replaceAll("[^\\w.]", "_") + ".slice";
    }

    /** Whether it has this "image", "network" or "volume". */
    public boolean has(String kind, String name, HostCommands commands) throws IOException {
        try {
            commands.run(command(kind, "inspect", "--", name));
            return true;
        } catch (HostCommands.CommandFailedException failure) {
            requireMissing(failure);
            return false;
        }
    }

    /** Throws the failure of an {@code inspect}, unless it says that the object doesn't exist. */
    public static void requireMissing(HostCommands.CommandFailedException failure) throws IOException {
        if (!failure.errors().matches("(?is).*(no such (image|network|volume|container|object)|not found).*")) {
            throw failure;
        }
    }

    /** Describes several objects of one kind, in the given order. */
    public List<EngineData> inspect(String kind, List<String> names, HostCommands commands) throws IOException {
        List<String> command = Stream.concat(command(kind, "inspect", "--").stream(), names.stream())
                .toList();
        return names.isEmpty()
                ? List.of()
                : EngineData.ofJson(commands.run(command)).items();
    }

    /** The risk of a container or service that can use the socket of Docker or Podman. */
    public static Risk riskOfSocketIn(String owner) {
        return new Risk(
                "docker-socket=" + owner,
                owner
                        + " mounts the socket of an engine. A container that it creates has no gate, and continues after a move",
                "Remove that mount");
    }

    public static String shortId(String id) {
        return Ascii.truncate(id.replaceFirst("^sha256:", ""), SHORT_ID_LENGTH, "");
    }

    /**
     * Returns a short hash of what an image has and runs. Its id won't do: that of one image differs between Docker's classic store
     * and the store of containerd.
     */
    public static String contentId(EngineData image) {
        String content = Stream.of(
                        image.items("RootFS", "Layers"),
                        List.of(image.at("Created")),
                        image.items("Config", "Entrypoint"),
                        image.items("Config", "Cmd"),
                        image.items("Config", "Env"))
                .map(part -> part.stream().map(EngineData::text).toList())
                .toList()
                .toString();
        return shortId(
                Hashing.sha256().hashString(content, StandardCharsets.UTF_8).toString());
    }

    /**
     * Returns the exit statuses of the latest runs of a container that have ended. The engine may have forgotten some.
     *
     * @param id of the container. A name would also match each container whose name begins with it
     */
    List<Integer> lastExits(String id, int count, HostCommands commands) throws IOException {
        List<String> events = switch (this) {
            case DOCKER ->
                command(
                        "events",
                        "--since=5m",
                        untilNow(commands),
                        "--format={{.Actor.Attributes.exitCode}}",
                        "--filter=container=" + id,
                        "--filter=event=die");
            case PODMAN ->
                command(
                        PODMAN_EVENTS,
                        "events",
                        "--since=5m",
                        "--stream=false",
                        "--format={{.ContainerExitCode}}",
                        "--filter=container=" + id,
                        "--filter=event=died");
        };
        List<Integer> all = commands.run(events)
                .lines()
                .flatMap(line -> Stream.ofNullable(Ints.tryParse(line)))
                .toList();
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    /**
     * Returns what Docker remembers of the end of a run and its causes, in order: "kill SIGNAL", "die STATUS" and "stop". A request
     * to reload is left out. Podman records no signals.
     */
    public static List<String> endEventsOfDocker(String id, Instant start, HostCommands commands) throws IOException {
        List<String> events = DOCKER.command(
                "events",
                "--since=" + start,
                untilNow(commands),
                "--format={{.Action}} {{or .Actor.Attributes.signal .Actor.Attributes.exitCode}}",
                "--filter=container=" + id,
                "--filter=event=die",
                "--filter=event=kill",
                "--filter=event=stop");
        return commands.run(events)
                .lines()
                .filter(event -> !RELOADS.contains(event))
                .toList();
    }

    /** The option that ends a list of events. Docker rounds a relative time down, which would leave the latest ones out. */
    private static String untilNow(HostCommands commands) {
        return "--until=" + commands.time().instant();
    }

    /** Any question to a Docker that the operator has stopped would start it again, through its socket. */
    public boolean isStopped(HostCommands commands) throws IOException {
        return this == DOCKER && invocationOfDocker(commands).isEmpty();
    }

    /** Returns a text that changes whenever Docker starts; empty if it {@link #isStopped}. */
    public static Optional<String> invocationOfDocker(HostCommands commands) throws IOException {
        UnitProperties daemon = UnitProperties.of(
                commands, "docker.service", "ActiveState,InactiveExitTimestampMonotonic,InvocationID");
        boolean hasRun = !daemon.is("InactiveExitTimestampMonotonic", "", "0");
        return hasRun && daemon.is("ActiveState", "inactive", "deactivating")
                ? Optional.empty()
                : Optional.of(daemon.get("InvocationID"));
    }

    /** Returns the major version of Docker, or 0 if it names none. */
    public static int requireSystemdDriverOfDocker(HostCommands commands) throws IOException {
        List<String> facts = Splitter.on(CharMatcher.anyOf("|."))
                .splitToList(commands.run(DOCKER.command("info", "--format", "{{.CgroupDriver}}|{{.ServerVersion}}"))
                        .strip());
        String driver = facts.get(0);
        if (!driver.equals("systemd")) {
            throw new UnsafeServiceException(
                    "Docker uses the cgroup driver " + driver + ", which ignores the gate",
                    "Set \"exec-opts\": [\"native.cgroupdriver=systemd\"] in /etc/docker/daemon.json");
        }
        return facts.size() < 2 ? 0 : Objects.requireNonNullElse(Ints.tryParse(facts.get(1)), 0);
    }
}
