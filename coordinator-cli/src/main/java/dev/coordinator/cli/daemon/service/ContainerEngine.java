package dev.coordinator.cli.daemon.service;

import com.google.common.collect.ImmutableList;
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
}
