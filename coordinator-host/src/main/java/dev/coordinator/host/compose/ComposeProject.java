package dev.coordinator.host.compose;

import com.google.common.collect.Sets;
import dev.coordinator.command.Risk;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.CgroupTree;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.GroupMember;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.HostStorage;
import dev.coordinator.host.service.ListedContainer;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.ServiceState;
import dev.coordinator.host.service.SliceDropIns;
import dev.coordinator.host.service.UnitControl;
import dev.coordinator.host.service.UnitProperties;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Project of Docker Compose: the containers with its label. Its slice has the gate, and a unit runs {@code up} and {@code stop}.
 */
public final class ComposeProject implements GroupMember {

    static final String RUNTIME_FOLDERS = "/run/coordctl-compose/";

    private static final String UNGATED_IDS = "outside-gate";
    private static final ContainerEngine DOCKER = ContainerEngine.DOCKER;

    /** Compose has a limit for each container, and systemd must not cut that short. It is also the default for a start. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(10);

    /** From this release on, Docker omits a field of images without which Compose 1 can't replace a container. */
    private static final int FIRST_DOCKER_WITHOUT_COMPOSE_1 = 26;

    private final Path folder;
    private final Path root;
    private final HostCommands commands;
    private final SliceDropIns dropIns;
    private final String slice;
    private final ComposeProgram compose;
    private final UngatedContainers ungated;
    private volatile Optional<ComposeOverride> inspected = Optional.empty();
    private volatile int dockerVersion;
    private volatile Map<String, String> images = Map.of();
    private volatile Map<String, String> imageContents = Map.of();
    private volatile ProjectHealth health;
    private volatile boolean isChecked;
    private volatile Optional<CgroupTree> cgroupTree = Optional.empty();

    /**
     * @param folder absolute, and without characters that systemd would interpret
     * @param root of the file system, for the files of coordctl and of the kernel
     */
    public ComposeProject(Path folder, Path root, HostCommands commands) {
        this.folder = folder;
        this.root = root;
        this.commands = commands;
        this.dropIns = new SliceDropIns(root, commands);
        this.slice = ContainerEngine.sliceOf(String.valueOf(folder.getFileName()));
        this.compose = new ComposeProgram(folder, commands);
        this.ungated = new UngatedContainers(slice, runtimeFolder().resolve(UNGATED_IDS), root);
        this.health = new ProjectHealth(this.commands);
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

    private Path runtimeFolder() {
        return root.resolve(RUNTIME_FOLDERS.substring(1) + slice);
    }

    private String runtimeDropIn() {
        return "/run/systemd/system/" + unit() + ".d/coordctl-files.conf";
    }

    /** The files in {@code /run} that its starts and looks may have left. */
    public List<String> runtimeFiles() {
        return List.of(runtimeDropIn(), RUNTIME_FOLDERS + slice + "/" + UNGATED_IDS);
    }

    /** Returns the override file of coordctl, unless other hosts may share the folder. It needs no inspection. */
    public Optional<Path> unsharedOverride() throws IOException {
        Optional<Path> file = ComposeOverride.ownFile(folder, slice);
        return file.isEmpty() || HostStorage.isShared(folder.toString(), commands) ? Optional.empty() : file;
    }

    public void emptyOverride(Path file) throws IOException {
        ComposeOverride.empty(file, compose);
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
        dockerVersion = ContainerEngine.requireSystemdDriverOfDocker(commands);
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

    /** Refuses the project unless its files can put the operator's own {@code up} behind the gate too. */
    public void requireGateInFiles() throws UnsafeServiceException {
        inspected.orElseThrow().requireGate();
    }

    /** Refuses the project if Compose could stop its containers, but not create them again. */
    public void requireFittingCompose() throws UnsafeServiceException {
        if (hasOutdatedCompose()) {
            throw new UnsafeServiceException(
                    "Compose 1 can't replace containers with Docker " + dockerVersion,
                    "Nothing was changed. Install Compose 2: the package docker-compose-v2 of Ubuntu, or"
                            + " docker-compose-plugin of Docker");
        }
    }

    /** An operator may have set an earlier version of the API, which still has the field. */
    private boolean hasOutdatedCompose() {
        return config().isOfCompose1()
                && dockerVersion >= FIRST_DOCKER_WITHOUT_COMPOSE_1
                && !config().folder().settings().containsKey("COMPOSE_API_VERSION");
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

    /** Whether a service has a container that no gate can refuse. */
    public boolean hasUngatedContainer() throws IOException {
        return ProjectContainer.of(config(), commands).stream()
                .anyMatch(
                        each -> !each.isIn(slice) && config().startedServices().contains(each.service()));
    }

    /** Creates its containers from the images that the host has, and starts none. */
    public void createContainers(Duration limit) throws IOException {
        new LeftoverContainers(inspected.orElseThrow(), slice, commands).clear();
        try (StartOverride files = new StartOverride(
                runtimeFolder().resolve("install"), slice, config(), new ImageUpdates(config(), commands).services())) {
            for (List<String> command : creation()) {
                commands.run(limit, files.applyTo(command));
            }
        }
        restoreRestartPolicies();
    }

    /** {@code uninstall} has turned them off, and Compose doesn't notice that. */
    private void restoreRestartPolicies() throws IOException {
        for (ProjectContainer container : ProjectContainer.of(config(), commands)) {
            String wanted = config().service(container.service()).text("restart");
            if (container.isIn(slice)
                    && container.restartPolicy().equals("no")
                    && wanted.matches("always|unless-stopped|on-failure.*")) {
                commands.run(DOCKER.command("update", "--restart=" + wanted, container.id()));
            }
        }
    }

    /**
     * The commands that create its containers, and start none. Even with {@code --no-start}, Compose 1 waits for the conditions of
     * dependencies, for ever. Its command {@code create} doesn't, but needs an {@code up} for the networks and volumes.
     */
    List<List<String>> creation() throws IOException {
        if (!config().isOfCompose1() || !config().hasConditions()) {
            return List.of(command("up", "--no-start"));
        }
        String first =
                config().independentService().orElse(config().startedServices().getFirst());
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
        if (!isChecked) {
            return Optional.of(ContainerEngine.STOPPED);
        }
        return doubtAfterInstallation().or(inspected.orElseThrow()::fault);
    }

    @Override
    public Optional<String> doubtAfterInstallation() throws IOException {
        Optional<String> lack = lack();
        if (lack.isEmpty() && hasOutdatedCompose()) {
            return Optional.of(subject() + " has Compose 1, which can't replace containers with Docker " + dockerVersion
                    + ". Install Compose 2, run 'coordctl install' again, and restart coordctl");
        }
        return lack;
    }

    /** {@code prune} takes all of a standby for unused. Compose creates the rest again. */
    private Optional<String> lack() throws IOException {
        ProjectImages found = ProjectImages.of(config(), commands);
        images = found.ids();
        imageContents = found.contents();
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
        return lacking.isEmpty() ? Optional.empty() : Optional.of(subject() + " lacks " + String.join(", ", lacking));
    }

    @Override
    public void lookOutsideGate() throws IOException {
        if (!DOCKER.isStopped(commands)) {
            ungated.observe(
                    ProjectContainer.withOneOffs(config(), commands),
                    inspected.orElseThrow(),
                    cgroupTree.orElseThrow());
        }
    }

    /** Whether a container has started outside the slice since the last call. Only a look tells whether it is the project's. */
    public boolean takeNewContainer() {
        return cgroupTree.filter(ungated::takeNewContainer).isPresent();
    }

    @Override
    public boolean runsOutsideGate() {
        return ungated.hasProcess();
    }

    @Override
    public Optional<String> gapInGate() {
        return inspected.flatMap(ComposeOverride::gap).or(ungated::fault);
    }

    /** Containers outside the slice may count, because {@link #lastStop} stops them. */
    @Override
    public boolean livesOutsideGate() {
        return ungated.hasProcess();
    }

    @Override
    public List<String> lastStop(List<String> command) {
        return ungated.stopCommand(config(), cgroupTree.orElseThrow(), command);
    }

    /**
     * Its name and services are unknown while Compose can't read it, so it takes the containers of its slice. If that has none, it
     * takes those of its folder. Otherwise these may be meant for all hosts.
     */
    @Override
    public boolean stopUninspected() throws IOException {
        List<ProjectContainer> all = DOCKER.isStopped(commands) ? List.of() : ProjectContainer.ofAllProjects(commands);
        boolean isGated = all.stream().anyMatch(each -> each.isIn(slice));
        List<String> ids = all.stream()
                .filter(each -> each.isUp() && (isGated ? each.isIn(slice) : isFromFolder(each)))
                .map(ProjectContainer::id)
                .toList();
        if (!ids.isEmpty()) {
            commands.run(
                    Stream.concat(DOCKER.command("stop").stream(), ids.stream()).toList());
        }
        return !ids.isEmpty();
    }

    private boolean isFromFolder(ProjectContainer container) {
        try {
            return container.isFrom(ProjectFolder.read(folder));
        } catch (IOException filesAreGone) {
            return container.folder().equals(folder.toString());
        }
    }

    @Override
    public Map<String, String> images() {
        return images;
    }

    @Override
    public Map<String, String> imageContents() {
        return imageContents;
    }

    @Override
    public List<String> warnings() throws IOException {
        return new ProjectWarnings(config(), slice, commands).collect(compose);
    }

    @Override
    public List<Risk> risks() throws IOException {
        if (DOCKER.isStopped(commands)) {
            throw new IOException(ContainerEngine.STOPPED);
        }
        return ProjectRisks.of(inspected.orElseThrow(), slice, commands);
    }

    @Override
    public void prepare() throws IOException {
        dropIns.provide();
    }

    @Override
    public void start(MemberPlan plan, boolean isLast) throws IOException {
        long startNanos = commands.time().nanoTime();
        if (!isChecked) {
            check();
        }
        ComposeOverride files = repairedOverride();
        ComposeConfig config = files.config();
        new LeftoverContainers(files, slice, commands).clear();
        ImageUpdates updates = new ImageUpdates(config, commands);
        updates.attempt(compose, plan.startTimeout().dividedBy(2));
        try (StartOverride own = new StartOverride(runtimeFolder(), slice, config, updates.services())) {
            own.applyTo(root.resolve(runtimeDropIn().substring(1)), commands);
            new ProjectStart(unit(), compose, config, commands).run(plan.startTimeout(), startNanos);
        }
        health = new ProjectHealth(commands);
    }

    /** The start needs the override file only to be readable. The operator's commands also need its lines. */
    private ComposeOverride repairedOverride() throws IOException {
        ComposeOverride found = inspected.orElseThrow();
        if (found.fault().isEmpty()) {
            return found;
        }
        try {
            ComposeOverride updated = found.update();
            inspected = Optional.of(updated);
            return updated;
        } catch (IOException notWritten) {
            if (!found.fits() || notWritten instanceof InterruptedIOException) {
                throw notWritten;
            }
            return found;
        }
    }

    @Override
    public ServiceState state() throws IOException {
        ServiceState ofUnit = new UnitControl(unit(), commands).state();
        if (!ofUnit.isReady()) {
            return ofUnit;
        }
        Optional<String> docker = ContainerEngine.invocationOfDocker(commands);
        if (docker.isEmpty()) {
            return new ServiceState(false, false, false, ofUnit.detail(), List.of(ContainerEngine.STOPPED), List.of());
        }
        ProjectHealth.ProjectLook look = health.look(config(), docker.get());
        ungated.observe(look.containers(), inspected.orElseThrow(), cgroupTree.orElseThrow());
        boolean isBetweenRuns = look.containers().stream().anyMatch(ProjectContainer::awaitsNextRun);
        return new ServiceState(false, look.isReady(), isBetweenRuns, ofUnit.detail(), look.faults(), look.runs());
    }

    @Override
    public List<String> killedAtOwnLimit(MemberPlan plan, Duration stopTime) throws IOException {
        ComposeConfig config = config();
        Instant begin = commands.time().instant().minus(stopTime);
        List<String> services = config.startedServices().stream()
                .filter(service -> stopTime.compareTo(config.gracePeriod(service)) >= 0)
                .toList();
        if (services.isEmpty() || DOCKER.isStopped(commands)) {
            return List.of();
        }
        return ProjectContainer.of(config, commands).stream()
                .filter(each -> services.contains(each.service()) && each.wasKilledSince(begin))
                .map(each -> "the container " + each.name() + ", by Docker at its stop_grace_period of "
                        + DurationText.write(config.gracePeriod(each.service())))
                .toList();
    }
}
