package dev.coordinator.host.compose;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.EngineData;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The images with which a project would start on this host.
 *
 * @param present by service
 * @param built the services whose image Compose builds
 */
record ProjectImages(Map<String, EngineData> present, Set<String> built, Set<String> toPull, Set<String> toBuild) {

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
        Map<String, EngineData> found = find(names.values().stream().distinct().toList(), commands);
        Map<String, EngineData> present = new TreeMap<>();
        names.forEach((service, name) -> {
            if (found.containsKey(name)) {
                present.put(service, found.get(name));
            }
        });
        Set<String> missing = Sets.difference(new TreeSet<>(names.values()), found.keySet());
        return new ProjectImages(
                present,
                Maps.filterValues(names, built::contains).keySet(),
                Sets.difference(missing, built),
                Sets.intersection(missing, built));
    }

    /** The short ids, by service. */
    Map<String, String> ids() {
        return describe(image -> ContainerEngine.shortId(image.text("Id")));
    }

    Map<String, String> contents() {
        return describe(ContainerEngine::contentId);
    }

    /** Images that Compose builds are left out, because they differ between any two hosts. */
    private Map<String, String> describe(Function<EngineData, String> description) {
        return new TreeMap<>(Maps.transformValues(
                Maps.filterKeys(present, service -> !built.contains(service)), description::apply));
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
    private static Map<String, EngineData> find(List<String> names, HostCommands commands) throws IOException {
        Map<String, EngineData> found = new HashMap<>();
        try {
            Streams.forEachPair(
                    names.stream(), ContainerEngine.DOCKER.inspect("image", names, commands).stream(), found::put);
        } catch (HostCommands.CommandFailedException failure) {
            ContainerEngine.requireMissing(failure);
            if (names.size() > 1) {
                for (String name : names) {
                    found.putAll(find(List.of(name), commands));
                }
            }
        }
        return found;
    }
}
