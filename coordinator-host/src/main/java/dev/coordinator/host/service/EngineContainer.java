package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import dev.coordinator.command.Risk;
import dev.coordinator.common.text.DurationText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A container of Docker or Podman. Its own cgroup has the container's id in its name, which changes when it is recreated. So
 * the container is created in a slice with a fixed name, and that slice has the gate.
 */
public final class EngineContainer implements GroupMember {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final int USUAL_STOP_SECONDS = 10;

    private final String name;
    private final Optional<ContainerEngine> chosen;
    private final Path root;
    private final HostCommands commands;
    private final SliceDropIns dropIns;
    private volatile Optional<ContainerEngine> found = Optional.empty();
    private volatile Optional<Integer> stopSeconds = Optional.empty();
    private volatile boolean isChecked;
    private volatile Map<String, String> images = Map.of();
    private volatile Map<String, String> contents = Map.of();
    private volatile Optional<ContainerRuns> runs = Optional.empty();

    /** The folder in {@code /proc} of its process, if the latest look has found that outside the slice. */
    private volatile Optional<Path> ungatedProcess = Optional.empty();

    private volatile boolean isOutsideSlice;

    /** @param chosen empty: the engine that has a container of this name */
    public EngineContainer(String name, Optional<ContainerEngine> chosen, Path root, HostCommands commands) {
        this.name = name;
        this.chosen = chosen;
        this.root = root;
        this.commands = commands;
        this.dropIns = new SliceDropIns(root, commands);
    }

    @Override
    public String subject() {
        return "the container " + name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> options() {
        List<String> options = new ArrayList<>(List.of("--container=" + name));
        chosen.or(() -> found).ifPresent(engine -> options.add("--engine=" + engine.program()));
        return options;
    }

    @Override
    public Optional<String> slice() {
        return Optional.of(ContainerEngine.sliceOf(name));
    }

    @Override
    public MemberPlan inspect(ManagedService group, CgroupTree cgroups) throws IOException {
        ContainerEngine engine = engine();
        boolean mayAsk = stopSeconds.isEmpty() || !engine.isStopped(commands);
        try {
            if (mayAsk) {
                check(engine);
            }
        } catch (HostCommands.CommandFailedException failure) {
            ContainerEngine.requireMissing(failure);
            throw new UnsafeServiceException("This host has no container " + name, failure);
        }
        isChecked = mayAsk;
        int seconds = stopSeconds.orElseThrow();
        List<String> stop = new ArrayList<>(engine.command("stop", name));
        stop.set(0, commands.find(engine.program()).orElse(engine.program()));
        return new MemberPlan(
                this,
                List.of(GatedUnit.slice(ContainerEngine.sliceOf(name), subject(), cgroups)),
                List.of(),
                stop,
                START_TIMEOUT,
                seconds < 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds)),
                seconds != USUAL_STOP_SECONDS);
    }

    private void check(ContainerEngine engine) throws IOException {
        List<String> facts = show(
                engine,
                "{{.Name}}",
                "{{.HostConfig.CgroupParent}}",
                "{{.HostConfig.AutoRemove}}",
                "{{json .Config.StopTimeout}}",
                "{{.Image}}");
        String actualName = facts.get(0).replaceFirst("^/", "");
        if (!actualName.equals(name)) {
            throw new UnsafeServiceException(
                    name + " is the id of a container, which changes when that is recreated",
                    "Use --container " + actualName);
        }
        String slice = ContainerEngine.sliceOf(name);
        isOutsideSlice = !facts.get(1).equals(slice);
        requireCgroupsOfSystemd(engine);
        if (isOutsideSlice) {
            throw new UnsafeServiceException(
                    "The container " + name + " is outside its slice, so no gate can refuse its start",
                    "Create it again with '--cgroup-parent " + slice + "', or in Compose with 'cgroup_parent: " + slice
                            + "'");
        }
        if (facts.get(2).equals("true")) {
            throw new UnsafeServiceException(
                    "The container " + name + " is removed when it stops", "Create it again without --rm");
        }
        stopSeconds = Optional.of(Objects.requireNonNullElse(Ints.tryParse(facts.get(3)), USUAL_STOP_SECONDS));
        noteImage(engine, facts.get(4));
    }

    private void noteImage(ContainerEngine engine, String id) throws IOException {
        Map<String, String> latest = Map.of(name, ContainerEngine.shortId(id));
        if (!latest.equals(images)) {
            try {
                contents = engine.inspect("image", List.of(id), commands).stream()
                        .collect(Collectors.toMap(_ -> name, ContainerEngine::contentId));
            } catch (HostCommands.CommandFailedException removed) {
                contents = Map.of();
            }
            images = latest;
        }
    }

    @Override
    public Map<String, String> imageContents() {
        return contents;
    }

    @Override
    public void lookOutsideGate() throws IOException {
        ungatedProcess = isOutsideSlice && !engine().isStopped(commands)
                ? Optional.of(
                        root.resolve("proc/" + show(engine(), "{{.State.Pid}}").getFirst()))
                : Optional.empty();
    }

    @Override
    public boolean runsOutsideGate() {
        return ungatedProcess.filter(process -> process.toFile().exists()).isPresent();
    }

    @Override
    public boolean stopUninspected() throws IOException {
        boolean runs = !engine().isStopped(commands)
                && List.of("running", "restarting")
                        .contains(show(engine(), "{{.State.Status}}").getFirst());
        if (runs) {
            commands.run(engine().command("stop", name));
        }
        return runs;
    }

    @Override
    public Map<String, String> images() {
        return images;
    }

    private ContainerEngine engine() throws IOException {
        Optional<ContainerEngine> known = chosen.or(() -> found);
        if (known.isPresent()) {
            return known.get();
        }
        found = Optional.of(findEngine());
        return found.get();
    }

    private ContainerEngine findEngine() throws IOException {
        List<ContainerEngine> owners = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        // Podman comes first, because its command may also be installed under the name docker.
        for (ContainerEngine engine : List.of(ContainerEngine.PODMAN, ContainerEngine.DOCKER)) {
            try {
                String id = show(engine, "{{.Id}}").getFirst();
                if (!ids.contains(id)) {
                    ids.add(id);
                    owners.add(engine);
                }
            } catch (IOException e) {
                failures.add(e.getMessage());
            }
        }
        if (owners.isEmpty()) {
            throw new UnsafeServiceException(
                    "This host has no container " + name + " (" + String.join("; ", failures) + ")",
                    "Create it as root, with '--cgroup-parent " + ContainerEngine.sliceOf(name) + "'");
        }
        if (owners.size() > 1) {
            throw new UnsafeServiceException(
                    "Docker and Podman both have a container " + name, "Choose one with --engine");
        }
        return owners.getFirst();
    }

    /** Otherwise the engine creates the cgroup itself, and never asks systemd for the slice. */
    private void requireCgroupsOfSystemd(ContainerEngine engine) throws IOException {
        switch (engine) {
            case DOCKER -> ContainerEngine.requireSystemdDriverOfDocker(commands);
            case PODMAN -> {
                List<String> modes = show(engine, "{{.HostConfig.CgroupManager}}", "{{.HostConfig.Cgroups}}");
                if (!modes.equals(List.of("systemd", "default"))) {
                    throw new UnsafeServiceException(
                            "The container " + name + " gets no cgroup from systemd, so it ignores the gate",
                            "Create it again with 'podman --cgroup-manager systemd', and without --cgroups");
                }
            }
        }
    }

    private List<String> show(ContainerEngine engine, String... templates) throws IOException {
        String shown =
                commands.run(engine.command("container", "inspect", "--format", String.join("|", templates), name));
        List<String> values = Splitter.on('|').splitToList(shown.strip());
        if (values.size() != templates.length) {
            throw new IOException(engine.program() + " describes " + name + " in an unknown way");
        }
        return values;
    }

    @Override
    public void prepare() throws IOException {
        dropIns.provide();
    }

    @Override
    public void start(MemberPlan plan, boolean isLast) throws IOException {
        if (!isChecked) {
            check(engine());
        }
        runs = Optional.empty();
        commands.run("systemctl", "start", "--", ContainerEngine.sliceOf(name));
        commands.run(START_TIMEOUT, engine().startCommand(name));
    }

    @Override
    public ServiceState state() throws IOException {
        if (engine().isStopped(commands)) {
            throw new IOException(ContainerEngine.STOPPED); // With live-restore, the container still runs.
        }
        EngineData now = engine().inspect("container", List.of(name), commands).getFirst();
        String status = now.text("State", "Status");
        ContainerRuns.ContainerLook look = ContainerRuns.ContainerLook.of(now);
        Optional<ContainerFault> fault = ContainerFault.of(now);
        ContainerRuns history = runs.orElse(new ContainerRuns(engine(), commands));
        runs = Optional.of(history);
        // After short runs, Docker waits up to a minute before the next one.
        boolean awaitsRestart = status.equals("restarting") && look.exitStatus() == 0;
        // While Compose replaces a container, it is "removing" and then "created".
        return new ServiceState(
                !List.of("running", "restarting", "paused", "stopping", "removing", "created")
                        .contains(status),
                look.isRunning() || awaitsRestart,
                awaitsRestart,
                "status " + look.exitStatus(),
                fault.stream().map(each -> subject() + " " + each.text()).toList(),
                List.of(new PartRuns(
                        name,
                        subject(),
                        PartRuns.PartRole.WHOLE,
                        history.observe(look),
                        look.uptime(commands.time().instant()),
                        PartRuns.Restarts.EAGERLY,
                        fault.flatMap(ContainerFault::outage))));
    }

    @Override
    public List<String> killedAtOwnLimit(MemberPlan plan, Duration stopTime) throws IOException {
        Optional<Duration> reached = plan.stopTimeout().filter(limit -> stopTime.compareTo(limit) >= 0);
        boolean wasKilled = reached.isPresent()
                && !engine().isStopped(commands)
                && show(engine(), "{{.State.ExitCode}}", "{{.State.OOMKilled}}")
                        .equals(List.of(Integer.toString(ContainerEngine.STATUS_OF_KILL), "false"));
        return wasKilled
                ? List.of(subject() + ", by its engine at its stop timeout of " + DurationText.write(reached.get()))
                : List.of();
    }

    /** Docker takes the networks of a stopped container for unused, so {@code prune} removes them. Podman doesn't. */
    @Override
    public Optional<String> doubt() throws IOException {
        if (engine() != ContainerEngine.DOCKER) {
            return Optional.empty();
        }
        if (engine().isStopped(commands)) {
            return Optional.of(ContainerEngine.STOPPED);
        }
        String networks = show(engine(), "{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}")
                .getFirst();
        for (String network : Splitter.on(' ').omitEmptyStrings().split(networks)) {
            if (!engine().has("network", network, commands)) {
                return Optional.of(subject() + " lacks its network " + network + ". Create both again");
            }
        }
        return Optional.empty();
    }

    @Override
    public List<Risk> risks() throws IOException {
        if (engine().isStopped(commands)) {
            throw new IOException(ContainerEngine.STOPPED);
        }
        HostStorage storage = new HostStorage(engine(), commands);
        List<Risk> risks = new ArrayList<>();
        for (EngineData container : engine().inspect("container", List.of(name), commands)) {
            for (ContainerMount mount : ContainerMount.allOf(container)) {
                if (storage.keepsDataHere(mount, storage.driverOf(mount))) {
                    risks.add(HostStorage.riskOf(mount, name));
                }
                if (mount.reachesDocker()) {
                    risks.add(ContainerEngine.riskOfSocketIn(name));
                }
            }
            risks.addAll(risksOfCompanions(container));
        }
        return risks;
    }

    /** The containers that Compose has created with this one, unless they have a gate too. */
    private List<Risk> risksOfCompanions(EngineData own) throws IOException {
        String folder = composeLabel(own, "project.working_dir");
        if (folder.isEmpty()) {
            return List.of();
        }
        String filter = "--filter=label=com.docker.compose.project=" + composeLabel(own, "project");
        List<String> ids = commands.run(engine().command("ps", "--all", "--quiet", filter))
                .lines()
                .toList();
        return engine().inspect("container", ids, commands).stream()
                .filter(other -> composeLabel(other, "project.working_dir").equals(folder)
                        && !composeLabel(other, "oneoff").equals("True")
                        && !other.text("HostConfig", "CgroupParent").startsWith("coordinator-"))
                .map(other -> other.text("Name").replaceFirst("^/", ""))
                .map(other -> new Risk(
                        "outside-lease=" + other,
                        "The container " + other + " belongs with " + name
                                + ", but is outside the lease. It can run on a standby",
                        "Use --compose " + folder + " in place of --container " + name))
                .toList();
    }

    private static String composeLabel(EngineData container, String label) {
        return container.text("Config", "Labels", "com.docker.compose." + label);
    }

    @Override
    public List<String> warnings() throws IOException {
        List<ListedContainer> all = ListedContainer.of(engine(), commands);
        return all.stream()
                .filter(own -> own.name().equals(name))
                .flatMap(own -> all.stream().filter(own::belongsWith).map(other -> warningAbout(other, own.folder())))
                .toList();
    }

    private String warningAbout(ListedContainer other, String folder) {
        return "The container " + other.name() + " belongs with " + name + ", but doesn't move with it. To include it, "
                + (folder.isEmpty()
                        ? "put both into a project of Compose, and use --compose."
                        : "use --compose " + folder + " in place of --container " + name + ".");
    }
}
