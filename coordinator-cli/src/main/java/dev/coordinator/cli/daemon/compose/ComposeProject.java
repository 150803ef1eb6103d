package dev.coordinator.cli.daemon.compose;

import com.google.common.collect.Sets;
import dev.coordinator.cli.daemon.service.CgroupTree;
import dev.coordinator.cli.daemon.service.ContainerEngine;
import dev.coordinator.cli.daemon.service.GatedUnit;
import dev.coordinator.cli.daemon.service.GroupMember;
import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.cli.daemon.service.ListedContainer;
import dev.coordinator.cli.daemon.service.ManagedService;
import dev.coordinator.cli.daemon.service.MemberPlan;
import dev.coordinator.cli.daemon.service.ServiceState;
import dev.coordinator.cli.daemon.service.UnitControl;
import dev.coordinator.cli.daemon.service.UnitProperties;
import dev.coordinator.cli.daemon.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Project of Docker Compose. Its containers share one slice, which has the gate, and a unit runs {@code up} and {@code stop}. */
public final class ComposeProject implements GroupMember {

    private static final ContainerEngine DOCKER = ContainerEngine.DOCKER;

    /** Compose has a limit for each container, and systemd must not cut that short. It is also the default for a start. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(10);

    private final Path folder;
    private final HostCommands commands;
    private final String slice;
    private final ComposeProgram compose;
    private volatile Optional<ComposeOverride> inspected = Optional.empty();
    private volatile Map<String, String> images = Map.of();
    private volatile ProjectHealth health;
    private volatile boolean isChecked;
    private volatile Optional<CgroupTree> cgroupTree = Optional.empty();

    /** {@code up} by hand creates such a container if it runs before the override file knows the service. */
    private volatile List<ProjectContainer> ungated = List.of();

    /** @param folder absolute, and without characters that systemd would interpret */
    public ComposeProject(Path folder, HostCommands commands) {
        this.folder = folder;
        this.commands = commands;
        this.slice = ContainerEngine.sliceOf(String.valueOf(folder.getFileName()));
        this.compose = new ComposeProgram(folder, commands);
        this.health = new ProjectHealth(slice, commands);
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
        return Optional.of(slice);
    }

    @Override
    public boolean isProject() {
        return true;
    }

    public Path folder() {
        return folder;
    }

    public String unit() {
        return "coordinator-compose-" + name().replaceAll("[^\\w.]", "_") + ".service";
    }

    /** Returns a command of Compose for this project. */
    public List<String> command(String... arguments) throws IOException {
        return compose.command(arguments);
    }

    /** Most other methods need an inspection first. */
    @Override
    public MemberPlan inspect(ManagedService group, CgroupTree cgroups) throws IOException {
        // Compose 2 connects to Docker even to read the files.
        boolean mayAsk = inspected.isEmpty() || !DOCKER.isStopped(commands);
        if (mayAsk) {
            check();
        }
        isChecked = mayAsk;
        cgroupTree = Optional.of(cgroups);
        Optional<Duration> slowStop = config().slowStopTime();
        return new MemberPlan(
                this,
                List.of(
                        GatedUnit.slice(slice, subject(), cgroups),
                        GatedUnit.provided(unit(), subject(), definition(), cgroups)),
                List.of(),
                List.of(),
                UnitControl.startTimeout(UnitProperties.of(commands, unit(), "TimeoutStartUSec")),
                Optional.of(slowStop.orElse(STOP_TIMEOUT)),
                slowStop.isPresent());
    }

    private synchronized void check() throws IOException {
        ProjectFolder files = ProjectFolder.read(folder);
        ContainerEngine.requireSystemdDriverOfDocker(commands);
        ComposeOverride override = new ComposeOverride(compose, files, slice);
        ComposeConfig config = override.config();
        if (config.services().isEmpty()) {
            throw new UnsafeServiceException(
                    "The project " + folder + " has no active service", "Set COMPOSE_PROFILES in its file .env");
        }
        inspected = Optional.of(override);
    }

    private ComposeConfig config() {
        return inspected.orElseThrow().config();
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
                # systemd skips ExecStop= if it has ended the start.
                ExecStopPost=/bin/sh -c "test x$$EXIT_CODE != xkilled || %3$s stop"
                TimeoutSec=%4$d

                """.formatted(folder, slice, String.join(" ", compose.words()), STOP_TIMEOUT.toSeconds());
    }

    /** Returns the override file of coordctl if that lacks a service, or has one too many. */
    public Optional<Path> outdatedOverride() throws IOException {
        return inspected.orElseThrow().outdatedFile();
    }

    /** Whether a service gets its gate only from the override file of coordctl. */
    public boolean needsOverride() {
        return inspected.orElseThrow().isNeeded();
    }

    public synchronized void updateOverride() throws IOException {
        inspected = Optional.of(inspected.orElseThrow().update());
    }

    public ProjectStorage storage() {
        return new ProjectStorage(config(), commands);
    }

    public ProjectChanges changes(boolean isInstalled) throws IOException {
        return new ProjectChanges(config(), slice, isInstalled, commands);
    }

    /** The missing images that Compose doesn't build. */
    public Set<String> imagesToPull() throws IOException {
        return ProjectImages.of(config(), commands).toPull();
    }

    /**
     * The commands that create its containers, and start none. Even with {@code --no-start}, Compose 1 waits for the conditions of
     * dependencies, for ever. Its command {@code create} doesn't, but needs an {@code up} for the networks and volumes.
     */
    public List<List<String>> creation() throws IOException {
        if (!config().isOfCompose1() || !config().hasConditions()) {
            return List.of(command("up", "--no-start"));
        }
        String first =
                config().independentService().orElse(config().startedServices().get(0));
        return List.of(command("up", "--no-start", "--no-deps", first), command("create"));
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

    @Override
    public Optional<String> doubt() throws IOException {
        if (DOCKER.isStopped(commands)) {
            return Optional.of(ContainerEngine.STOPPED);
        }
        ComposeConfig config = config();
        List<String> services = config.startedServices();
        ungated = ProjectContainer.of(config, commands).stream()
                .filter(each -> !each.isIn(slice)
                        && services.contains(each.service())
                        && config.folder().isAt(each.folder()))
                .toList();
        return lack().or(inspected.orElseThrow()::fault).or(this::ungatedContainer);
    }

    @Override
    public Optional<String> doubtAfterInstallation() throws IOException {
        return lack();
    }

    /** {@code prune} takes all of a standby for unused. Compose creates the rest again. */
    private Optional<String> lack() throws IOException {
        ProjectImages found = ProjectImages.of(config(), commands);
        images = found.ids();
        List<String> lacking = new ArrayList<>();
        Sets.union(found.toPull(), found.toBuild()).forEach(image -> lacking.add("the image " + image));
        for (String kind : List.of("network", "volume")) {
            for (String name : config().external(kind)) {
                if (!DOCKER.has(kind, name, commands)) {
                    lacking.add("the " + kind + " " + name);
                }
            }
        }
        new ProjectMounts(unit(), commands).late().forEach(mount -> lacking.add("the mount " + mount));
        return Optional.of(subject() + " lacks " + String.join(", ", lacking)).filter(text -> !lacking.isEmpty());
    }

    private Optional<String> ungatedContainer() {
        return ungated.stream()
                .filter(each -> each.isUp() || each.startsWithDocker())
                .map(each -> "the container " + each.name()
                        + " is outside the gate, so it can run on a standby. Create it again with Compose")
                .findFirst();
    }

    @Override
    public boolean runsOutsideGate() {
        return ungated.stream().anyMatch(this::hasProcess);
    }

    private boolean hasProcess(ProjectContainer container) {
        return CgroupTree.hasProcess(
                cgroupTree.orElseThrow().ofService("system.slice", "docker-" + container.id() + ".scope"));
    }

    @Override
    public void stopOutsideGate() throws IOException {
        for (ProjectContainer container : ungated) {
            if (hasProcess(container)) {
                commands.run(HostCommands.QUICK, DOCKER.command("stop", container.id()));
            }
        }
    }

    @Override
    public Map<String, String> images() {
        return images;
    }

    @Override
    public List<String> warnings() throws IOException {
        return new ProjectWarnings(config(), slice, commands).collect(compose, inspected.orElseThrow());
    }

    @Override
    public void start(MemberPlan plan, boolean isLast) throws IOException {
        if (!isChecked) {
            check();
        }
        if (inspected.orElseThrow().fault().isPresent()) {
            updateOverride();
        }
        new ProjectStart(unit(), compose, config(), commands).run(plan.startTimeout());
        health = new ProjectHealth(slice, commands);
    }

    /** A container that fails is only reported, because it may be unimportant. It is left to its restart policy. */
    @Override
    public ServiceState state() throws IOException {
        ServiceState ofUnit = new UnitControl(unit(), commands).state();
        if (!ofUnit.isReady()) {
            return ofUnit;
        }
        ProjectHealth.ProjectLook look = DOCKER.isStopped(commands)
                ? new ProjectHealth.ProjectLook(false, List.of(ContainerEngine.STOPPED))
                : health.look(config());
        return new ServiceState(
                false,
                look.isReady(),
                ofUnit.restarts(),
                ofUnit.detail(),
                Stream.concat(inspected.orElseThrow().fault().stream(), look.faults().stream())
                        .toList());
    }
}
