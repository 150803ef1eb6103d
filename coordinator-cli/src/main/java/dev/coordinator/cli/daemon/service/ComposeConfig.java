package dev.coordinator.cli.daemon.service;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Output of {@code docker compose config}: the project with its overrides and variables, without inactive profiles. */
final class ComposeConfig {

    private final Map<?, ?> root;

    ComposeConfig(String yaml) throws IOException {
        try {
            root = mapping(new Load(LoadSettings.builder().build()).loadFromString(yaml));
        } catch (YamlEngineException e) {
            // Its message would quote the text, which may have passwords.
            throw new IOException("Compose describes the project in an unknown way", e);
        }
    }

    /** Empty with Compose 1. */
    Optional<String> project() {
        return text(root, "name");
    }

    Set<String> services() {
        return section("services").keySet();
    }

    Optional<String> setting(String service, String key) {
        return text(mapping(section("services").get(service)), key);
    }

    /** The networks or volumes that Compose doesn't create. */
    List<String> external(String kind) {
        return section(kind + "s").entrySet().stream()
                .filter(entry -> text(entry.getValue(), "external").equals(Optional.of("true")))
                .map(entry -> text(entry.getValue(), "name").orElse(entry.getKey()))
                .toList();
    }

    private Map<String, Map<?, ?>> section(String name) {
        Map<String, Map<?, ?>> entries = new TreeMap<>();
        mapping(root.get(name)).forEach((key, value) -> entries.put(String.valueOf(key), mapping(value)));
        return entries;
    }

    private static Map<?, ?> mapping(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    private static Optional<String> text(Map<?, ?> mapping, String key) {
        return Optional.ofNullable(mapping.get(key)).map(String::valueOf);
    }
}
