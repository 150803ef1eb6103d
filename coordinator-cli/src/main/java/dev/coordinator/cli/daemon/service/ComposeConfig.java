package dev.coordinator.cli.daemon.service;

import dev.coordinator.common.text.DurationText;
import java.io.IOException;
import java.time.Duration;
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

    private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(10);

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

    List<String> images() {
        return services().stream()
                .flatMap(service -> setting(service, "image").stream())
                .distinct()
                .toList();
    }

    /** How long the services may take to stop, one after the other. Empty unless one asks for more than the default. */
    Optional<Duration> slowStopTime() {
        List<Duration> periods = services().stream()
                .map(service -> setting(service, "stop_grace_period")
                        .flatMap(DurationText::parse)
                        .orElse(DEFAULT_GRACE_PERIOD))
                .toList();
        return periods.stream().anyMatch(period -> period.compareTo(DEFAULT_GRACE_PERIOD) > 0)
                ? periods.stream().reduce(Duration::plus)
                : Optional.empty();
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
