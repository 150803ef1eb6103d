package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Configuration file to be written. Keeps the settings of an earlier file that are not changed, but not its comments. */
public final class ConfigurationText {

    private static final String LOCATION = "configure";

    private final Map<ConfigKey<?>, YamlNode> settings = new HashMap<>();

    /** Begins without settings. */
    public ConfigurationText() {}

    /**
     * Begins with the settings of an existing file. Their values are not checked.
     *
     * @throws ConfigurationException if the file can't be read or has unknown keys
     */
    public static ConfigurationText of(Path file) throws ConfigurationException {
        ConfigErrors configErrors = new ConfigErrors(file.toString());
        ConfigurationText text = new ConfigurationText();
        ConfigFileSource.read(file, configErrors)
                .ifPresent(all -> all.forEach(each -> text.settings.put(each.configKey(), each.value())));
        configErrors.throwIfAny();
        return text;
    }

    public ConfigurationText copy() {
        ConfigurationText copy = new ConfigurationText();
        copy.settings.putAll(settings);
        return copy;
    }

    /** The value of a key, if it is set and not a list. */
    public Optional<String> find(String key) {
        return settings.get(known(key)) instanceof YamlNode.Scalar scalar
                ? Optional.of(scalar.text())
                : Optional.empty();
    }

    /** The raft address of the node that has this id and this API address in {@code cluster.nodes}. */
    public Optional<HostPort> raftAddress(String id, HostPort api) {
        return Optional.ofNullable(settings.get(ConfigKeys.NODES))
                .flatMap(
                        value -> new NodeListFormat().parse(ConfigKeys.NODES.name(), value, new ConfigErrors(LOCATION)))
                .stream()
                .flatMap(list -> list.nodes().stream())
                .filter(node -> node.id().equals(id) && node.api().equals(api))
                .map(ClusterNode::raft)
                .findFirst();
    }

    public void set(String key, Object value) {
        settings.put(known(key), scalar(value));
    }

    public void remove(String key) {
        settings.remove(known(key));
    }

    /** Sets {@code cluster.nodes}. */
    public void setNodes(List<ClusterNode> nodes) {
        List<YamlNode> items = nodes.stream()
                .<YamlNode>map(node -> new YamlNode.Mapping(
                        List.of(entry("id", node.id()), entry("raft", node.raft()), entry("api", node.api())),
                        LOCATION))
                .toList();
        settings.put(ConfigKeys.NODES, new YamlNode.Sequence(items, LOCATION));
    }

    private static YamlNode.MappingEntry entry(String name, Object value) {
        return new YamlNode.MappingEntry(name, LOCATION, scalar(value));
    }

    private static YamlNode scalar(Object value) {
        return new YamlNode.Scalar(value.toString(), LOCATION);
    }

    private static ConfigKey<?> known(String key) {
        return ConfigKeys.find(key).orElseThrow(() -> new IllegalArgumentException("unknown key " + key));
    }

    /** The file, with the keys in the order of the documentation. */
    public String yaml() {
        StringBuilder text = new StringBuilder("# All keys: docs/reference/configuration.md\n");
        List<String> previous = List.of();
        for (ConfigKey<?> configKey : ConfigKeys.ALL) {
            YamlNode value = settings.get(configKey);
            if (value != null) {
                List<String> path = List.of(configKey.name().split("\\.", -1));
                int last = path.size() - 1;
                for (int depth = 0; depth < last; depth++) {
                    List<String> section = path.subList(0, depth + 1);
                    if (previous.size() <= depth + 1
                            || !previous.subList(0, depth + 1).equals(section)) {
                        text.append("  ".repeat(depth)).append(path.get(depth)).append(":\n");
                    }
                }
                text.append("  ".repeat(last)).append(path.get(last)).append(':');
                text.append(block(value, "\n" + "  ".repeat(last + 1) + "- ")).append('\n');
                previous = path;
            }
        }
        return text.toString();
    }

    /** @param bullet precedes each item of a list */
    private static String block(YamlNode value, String bullet) {
        return value instanceof YamlNode.Sequence list && !list.items().isEmpty()
                ? list.items().stream().map(item -> bullet + inline(item)).collect(Collectors.joining())
                : " " + inline(value);
    }

    private static String inline(YamlNode value) {
        return switch (value) {
            case YamlNode.Scalar(String text, var _) -> text.matches("true|false") ? text : quote(text);
            case YamlNode.Sequence list ->
                list.items().stream().map(ConfigurationText::inline).collect(Collectors.joining(", ", "[", "]"));
            case YamlNode.Mapping mapping ->
                mapping.entries().stream()
                        .map(each -> (each.name().matches("\\w+") ? each.name() : quote(each.name())) + ": "
                                + inline(each.value()))
                        .collect(Collectors.joining(", ", "{", "}"));
            case YamlNode.Null _ -> "null";
        };
    }

    /** Quoted, because an id may look like a number. */
    private static String quote(String text) {
        return text.codePoints()
                .mapToObj(c -> Character.isISOControl(c)
                        ? "\\u%04x".formatted(c)
                        : (c == '"' || c == '\\' ? "\\" : "") + Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}
