package dev.coordinator.cli.daemon.service;

import com.google.common.collect.ImmutableList;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The engines whose containers can be managed. Both must run as root, on this host. */
enum ContainerEngine {
    /** Its context could name a daemon on another machine. */
    DOCKER(List.of("--context", "default")),
    PODMAN(List.of());

    private final ImmutableList<String> localOptions;

    ContainerEngine(List<String> localOptions) {
        this.localOptions = ImmutableList.copyOf(localOptions);
    }

    String program() {
        return name().toLowerCase(Locale.ROOT);
    }

    List<String> command(String... arguments) {
        return Stream.of(List.of(program()), localOptions, List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Podman's monitor, conmon, must outlive both the container and coordctl: only it records that a container has ended, and
     * without that record Podman 4 never starts the container again. Podman moves it into the container's slice, which the
     * guard kills, unless it is called from a unit. So it is called from a scope of its own.
     */
    List<String> startCommand(String container) {
        List<String> unit = switch (this) {
            case DOCKER -> List.of();
            case PODMAN ->
                List.of("systemd-run", "--scope", "--quiet", "--collect", "--description=Monitor of " + container);
        };
        return Stream.concat(unit.stream(), command("start", container).stream())
                .toList();
    }

    /** The slice of a container or project. A further dash would put it inside that of another one. */
    static String sliceOf(String name) {
        return "coordinator-" + name.replaceAll("[^\\w.]", "_") + ".slice";
    }

    /** @param kind "image", "network" or "volume" */
    boolean has(String kind, String name, HostCommands commands) throws IOException {
        try {
            commands.run(HostCommands.QUICK, command(kind, "inspect", "--", name));
            return true;
        } catch (HostCommands.CommandFailedException missing) {
            return false;
        }
    }

    static void requireSystemdDriverOfDocker(HostCommands commands) throws IOException {
        String driver = commands.run(HostCommands.QUICK, DOCKER.command("info", "--format", "{{.CgroupDriver}}"))
                .strip();
        if (!driver.equals("systemd")) {
            throw new UnsafeServiceException(
                    "Docker uses the cgroup driver " + driver + ", which ignores the gate",
                    "Set \"exec-opts\": [\"native.cgroupdriver=systemd\"] in /etc/docker/daemon.json");
        }
    }
}
