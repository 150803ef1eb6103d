package dev.coordinator.cli.daemon.service;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A container of Docker or Podman. Its own cgroup has the container's id in its name, which changes when it is recreated. So
 * the container is created in a slice with a fixed name, and that slice has the gate.
 */
final class EngineContainer implements ManagedService {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final int USUAL_STOP_SECONDS = 10;

    private final String name;
    private final Optional<ContainerEngine> chosen;
    private final Path root;
    private final HostCommands commands;
    private volatile Optional<ContainerEngine> found = Optional.empty();

    /** @param chosen empty: the engine that has a container of this name */
    EngineContainer(String name, Optional<ContainerEngine> chosen, Path root, HostCommands commands) {
        this.name = name;
        this.chosen = chosen;
        this.root = root;
        this.commands = commands;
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
    public String key() {
        return name + ".container";
    }

    @Override
    public List<String> options() {
        List<String> options = new ArrayList<>(List.of("--container=" + name));
        chosen.or(() -> found).ifPresent(engine -> options.add("--engine=" + engine.program()));
        return options;
    }

    /** A further dash would put the slice inside that of another container. */
    @Override
    public ServiceGate gate() {
        return new ServiceGate("coordinator-" + name.replace('-', '_') + ".slice");
    }

    @Override
    public ServicePlan inspect() throws IOException {
        CgroupTree cgroups = CgroupTree.of(root, commands);
        ContainerEngine engine = engine();
        List<String> facts = show(
                engine,
                "{{.Name}}",
                "{{.HostConfig.CgroupParent}}",
                "{{.HostConfig.AutoRemove}}",
                "{{json .Config.StopTimeout}}");
        String actualName = facts.get(0).replaceFirst("^/", "");
        if (!actualName.equals(name)) {
            throw new UnsafeServiceException(
                    name + " is the id of a container, which changes when that is recreated",
                    "Use --container " + actualName);
        }
        requireCgroupsOfSystemd(engine);
        String slice = gate().unit();
        if (!facts.get(1).equals(slice)) {
            throw new UnsafeServiceException(
                    "The container " + name + " is outside its slice, so no gate can refuse its start",
                    "Create it again with '--cgroup-parent " + slice + "', or in Compose with 'cgroup_parent: " + slice
                            + "'");
        }
        if (facts.get(2).equals("true")) {
            throw new UnsafeServiceException(
                    "The container " + name + " is removed when it stops", "Create it again without --rm");
        }
        int seconds = Objects.requireNonNullElse(Ints.tryParse(facts.get(3)), USUAL_STOP_SECONDS);
        List<String> stop = new ArrayList<>(engine.command("stop", name));
        stop.set(0, commands.find(engine.program()).orElse(engine.program()));
        return new ServicePlan(
                gate(),
                cgroups.ofSlice(slice),
                List.of(slice),
                stop,
                Optional.of(Duration.ofSeconds(seconds)).filter(time -> !time.isNegative()),
                seconds != USUAL_STOP_SECONDS);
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
                String id = show(engine, "{{.Id}}").get(0);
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
                    "Create it as root, with '--cgroup-parent " + gate().unit() + "'");
        }
        if (owners.size() > 1) {
            throw new UnsafeServiceException(
                    "Docker and Podman both have a container " + name, "Choose one with --engine");
        }
        return owners.get(0);
    }

    /** Otherwise the engine creates the cgroup itself, and never asks systemd for the slice. */
    private void requireCgroupsOfSystemd(ContainerEngine engine) throws IOException {
        switch (engine) {
            case DOCKER -> {
                String driver = commands.run(
                                HostCommands.QUICK, engine.command("info", "--format", "{{.CgroupDriver}}"))
                        .strip();
                if (!driver.equals("systemd")) {
                    throw new UnsafeServiceException(
                            "Docker uses the cgroup driver " + driver + ", which ignores the gate",
                            "Set \"exec-opts\": [\"native.cgroupdriver=systemd\"] in /etc/docker/daemon.json");
                }
            }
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
        String shown = commands.run(
                HostCommands.QUICK,
                engine.command("container", "inspect", "--format", String.join("|", templates), name));
        List<String> values = Splitter.on('|').splitToList(shown.strip());
        if (values.size() != templates.length) {
            throw new IOException(engine.program() + " describes " + name + " in an unknown way: " + shown.strip());
        }
        return values;
    }

    /** systemd shows no assertions, only the file from which it has loaded the slice. */
    @Override
    public void requireGate() throws IOException {
        ServiceGate gate = gate();
        UnitProperties loaded = UnitProperties.of(commands, gate.unit(), "FragmentPath");
        Path file = gate.ruleFileIn(root);
        if (!loaded.is("FragmentPath", gate.ruleFile())
                || !Files.exists(file)
                || !Files.readAllLines(file).contains("AssertPathExists=" + gate.lease())) {
            throw gate.notLoaded(subject());
        }
    }

    @Override
    public void start(ServicePlan plan) throws IOException {
        commands.run("systemctl", "start", "--", gate().unit());
        commands.run(START_TIMEOUT, engine().command("start", name));
    }

    @Override
    public ServiceState state(ServicePlan plan) throws IOException {
        List<String> now = show(engine(), "{{.State.Status}}", "{{.RestartCount}}", "{{.State.ExitCode}}");
        return new ServiceState(
                !List.of("running", "restarting", "paused", "stopping").contains(now.get(0)),
                Objects.requireNonNullElse(Ints.tryParse(now.get(1)), 0),
                "status " + now.get(2));
    }
}
