package dev.coordinator.cli.daemon.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Project of Docker Compose. Its containers share one slice, which has the gate, and a unit runs {@code up} and {@code stop}. */
public final class ComposeProject implements GroupMember {

    private static final List<String> FILES =
            List.of("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml", ".env");
    private static final ContainerEngine DOCKER = ContainerEngine.DOCKER;

    /** Compose has a limit for each container. This only keeps systemd from cutting that short. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(10);

    private final Path folder;
    private final HostCommands commands;
    private volatile List<String> program = List.of();
    private volatile Optional<ComposeConfig> inspected = Optional.empty();

    /** @param folder absolute, and without characters that systemd would interpret */
    ComposeProject(Path folder, HostCommands commands) {
        this.folder = folder;
        this.commands = commands;
    }

    @Override
    public String subject() {
        return "the project " + folder;
    }

    @Override
    public String name() {
        return String.valueOf(folder.getFileName());
    }

    @Override
    public List<String> options() {
        return List.of("--compose=" + folder);
    }

    @Override
    public Optional<String> slice() {
        return Optional.of(ContainerEngine.sliceOf(name()));
    }

    private String unit() {
        return "coordinator-compose-" + name().replaceAll("[^\\w.]", "_") + ".service";
    }

    /** Returns a command of Compose for this project. */
    public List<String> command(String... arguments) throws IOException {
        return Stream.of(List.of("env", "--chdir=" + folder, "PWD=" + folder), program(), List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    /** Debian 12 has only Compose 1, which is a program of its own. */
    private List<String> program() throws IOException {
        if (program.isEmpty()) {
            try {
                commands.run(HostCommands.QUICK, DOCKER.command("compose", "version"));
                program = DOCKER.command("compose");
            } catch (HostCommands.CommandFailedException noPlugin) {
                program = List.of(
                        "env",
                        "DOCKER_HOST=unix:///run/docker.sock",
                        commands.find("docker-compose")
                                .orElseThrow(() ->
                                        new UnsafeServiceException("This host has no Docker Compose", "Install it")));
            }
        }
        return program;
    }

    @Override
    public MemberPlan inspect(ManagedService group, CgroupTree cgroups) throws IOException {
        // Otherwise Compose would take the project of a folder above.
        if (FILES.stream().map(folder::resolve).noneMatch(Files::exists)) {
            throw new UnsafeServiceException(
                    folder + " is no folder with a compose.yaml or docker-compose.yml",
                    "Give the folder of the project");
        }
        ContainerEngine.requireSystemdDriverOfDocker(commands);
        ComposeConfig config = new ComposeConfig(commands.run(HostCommands.QUICK, command("config")));
        requireSlice(config);
        inspected = Optional.of(config);
        Optional<Duration> slowStop = config.slowStopTime();
        return new MemberPlan(
                this,
                List.of(
                        GatedUnit.slice(slice().orElseThrow(), subject(), cgroups),
                        GatedUnit.provided(unit(), subject(), definition(), cgroups)),
                List.of(),
                List.of(),
                Optional.of(slowStop.orElse(STOP_TIMEOUT)),
                slowStop.isPresent());
    }

    private void requireSlice(ComposeConfig config) throws UnsafeServiceException {
        if (config.services().isEmpty()) {
            throw new UnsafeServiceException(
                    "The project " + folder + " has no active service", "Set COMPOSE_PROFILES in its file .env");
        }
        List<String> outside = config.services().stream()
                .filter(service -> !config.setting(service, "cgroup_parent").equals(slice()))
                .toList();
        if (!outside.isEmpty()) {
            throw new UnsafeServiceException(
                    "The project " + folder + " has services outside its slice, so no gate can refuse their start",
                    "In its Compose file, add the line 'cgroup_parent: " + slice().orElseThrow()
                            + "' to each of these services: " + String.join(", ", outside));
        }
    }

    private String definition() throws IOException {
        return """
                [Unit]
                Description=Compose project %1$s
                Requires=%2$s
                After=%2$s docker.service

                [Service]
                Type=oneshot
                RemainAfterExit=yes
                WorkingDirectory=%1$s
                Environment=HOME=/root "PWD=%1$s"
                # After "docker network prune", the stopped containers refer to a network that is gone.
                ExecStart=/bin/sh -c "%3$s up -d || (%3$s up -d 2>&1 | grep 'network .* not found' && %3$s up -d --force-recreate)"
                ExecStop=/bin/sh -c "%3$s stop"
                TimeoutSec=%4$d

                """.formatted(folder, slice().orElseThrow(), String.join(" ", program()), STOP_TIMEOUT.toSeconds());
    }

    /** The missing images that Compose doesn't build. Call it after an inspection. */
    public List<String> imagesToPull() throws IOException {
        ComposeConfig config = inspected.orElseThrow();
        Set<String> images = new TreeSet<>(config.images());
        config.services().stream()
                .filter(service -> config.setting(service, "build").isPresent())
                .forEach(service -> config.setting(service, "image").ifPresent(images::remove));
        List<String> missing = new ArrayList<>();
        for (String image : images) {
            if (!DOCKER.has("image", image, commands)) {
                missing.add(image);
            }
        }
        return missing;
    }

    public static List<String> pullCommand(String image) {
        return DOCKER.command("pull", "--quiet", "--", image);
    }

    /** The names of the containers that it has now. */
    public List<String> containers() throws IOException {
        return ListedContainer.of(DOCKER, commands).stream()
                .filter(container -> container.folder().equals(folder.toString()))
                .map(ListedContainer::name)
                .toList();
    }

    /** {@code prune} takes all of a standby for unused. Compose creates the rest again. */
    @Override
    public Optional<String> doubt() throws IOException {
        ComposeConfig config = inspected.orElseThrow();

        List<String> lacking = new ArrayList<>();
        for (String kind : List.of("image", "network", "volume")) {
            for (String name : kind.equals("image") ? config.images() : config.external(kind)) {
                if (!DOCKER.has(kind, name, commands)) {
                    lacking.add("the " + kind + " " + name);
                }
            }
        }
        return Optional.of(subject() + " lacks " + String.join(", ", lacking)).filter(text -> !lacking.isEmpty());
    }

    @Override
    public List<String> warnings() throws IOException {
        ComposeConfig config = inspected.orElseThrow();
        return ListedContainer.of(DOCKER, commands).stream()
                .filter(container ->
                        container.folder().equals(folder.toString()) || slice().equals(Optional.of(container.slice())))
                .filter(container -> !config.services().contains(container.service())
                        || !config.project().orElse(container.project()).equals(container.project()))
                .map(container -> "The container " + container.name() + " doesn't move with " + subject()
                        + ". To include it, add it to the Compose file. If you start the project with options, set"
                        + " COMPOSE_PROFILES, COMPOSE_FILE or COMPOSE_PROJECT_NAME in its file .env.")
                .toList();
    }

    @Override
    public void start(MemberPlan plan, boolean isLast) throws IOException {
        new UnitControl(unit(), commands).start();
    }

    /** Single containers are left to their restart policy, and may be replaced at any time. */
    @Override
    public ServiceState state() throws IOException {
        return new UnitControl(unit(), commands).state();
    }
}
