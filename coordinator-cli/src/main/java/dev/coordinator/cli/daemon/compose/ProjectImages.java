package dev.coordinator.cli.daemon.compose;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.coordinator.cli.daemon.service.ContainerEngine;
import dev.coordinator.cli.daemon.service.HostCommands;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The images with which a project would start on this host.
 *
 * @param ids by service. Images that Compose builds are left out, because they differ between any two hosts
 */
record ProjectImages(Map<String, String> ids, Set<String> toPull, Set<String> toBuild) {

    static ProjectImages of(ComposeConfig config, HostCommands commands) throws IOException {
        Map<String, String> names = new TreeMap<>();
        Set<String> built = new TreeSet<>();
        for (String service : config.startedServices()) {
            nameOf(service, config).ifPresent(name -> {
                names.put(service, name);
                if (config.service(service).has("build")) {
                    built.add(name);
                }
            });
        }
        Map<String, String> found = idsOf(names.values().stream().distinct().toList(), commands);
        Map<String, String> ids = new TreeMap<>();
        Set<String> toPull = new TreeSet<>();
        names.values().removeAll(built);
        names.forEach((service, name) -> Optional.ofNullable(found.get(name))
                .ifPresentOrElse(id -> ids.put(service, id), () -> toPull.add(name)));
        return new ProjectImages(ids, toPull, Sets.difference(built, found.keySet()));
    }

    private static Optional<String> nameOf(String service, ComposeConfig config) {
        if (config.service(service).has("image")) {
            return Optional.of(config.service(service).text("image"));
        }
        boolean hasOldNames = config.isOfCompose1()
                || config.folder()
                        .settings()
                        .getOrDefault("COMPOSE_COMPATIBILITY", "")
                        .matches("(?i)1|true");
        return config.project().map(project -> project + (hasOldNames ? "_" : "-") + service);
    }

    /** One process is enough, unless an image is missing. */
    private static Map<String, String> idsOf(List<String> names, HostCommands commands) throws IOException {
        Map<String, String> ids = new HashMap<>();
        try {
            Streams.forEachPair(
                    names.stream(),
                    ContainerEngine.DOCKER.inspect("image", names, commands).stream(),
                    (name, image) -> ids.put(name, ContainerEngine.shortId(image.text("Id"))));
        } catch (HostCommands.CommandFailedException failure) {
            ContainerEngine.requireMissing(failure);
            if (names.size() > 1) {
                for (String name : names) {
                    ids.putAll(idsOf(List.of(name), commands));
                }
            }
        }
        return ids;
    }
}
