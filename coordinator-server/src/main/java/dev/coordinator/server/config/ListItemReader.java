package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the keys of one item of a list, such as {@code cluster.nodes[0]}. */
public final class ListItemReader {

    private final String key;
    private final String has;
    private final Map<String, YamlNode> fields = new HashMap<>();
    private final ConfigErrors configErrors;

    private ListItemReader(String key, String has, ConfigErrors configErrors) {
        this.key = key;
        this.has = has;
        this.configErrors = configErrors;
    }

    /**
     * Reads the item {@code value}; empty if it is not a section. Reports that, and each unknown key.
     *
     * @param what name of an item in messages: {@code a node}
     * @param shown notation of an item: {@code {id, raft, api}}
     */
    static Optional<ListItemReader> of(
            String key, YamlNode value, String what, String shown, List<String> names, ConfigErrors configErrors) {
        configErrors.setLocation(key, value.location());
        if (!(value instanceof YamlNode.Mapping mapping)) {
            configErrors.add(key, "must be " + shown + ", not " + value.description());
            return Optional.empty();
        }
        ListItemReader read = new ListItemReader(key, what + " has " + String.join(", ", names), configErrors);
        for (YamlNode.MappingEntry entry : mapping.entries()) {
            if (names.contains(entry.name())) {
                read.fields.put(entry.name(), entry.value());
            } else {
                configErrors.addAt(entry.location(), key + "." + entry.name() + ": unknown key; " + read.has);
            }
        }
        return Optional.of(read);
    }

    /** Empty if the key is missing or its value is not allowed, which is reported. */
    <T> Optional<T> required(String name, ValueFormat<T> valueFormat) {
        if (!fields.containsKey(name)) {
            configErrors.add(key, "has no " + name + "; " + has);
        }
        return optional(name, valueFormat);
    }

    /** Empty if the key is missing, or if its value is not allowed, which is reported. */
    <T> Optional<T> optional(String name, ValueFormat<T> valueFormat) {
        YamlNode value = fields.get(name);
        if (value == null) {
            return Optional.empty();
        }
        String path = key + "." + name;
        configErrors.setLocation(path, value.location());
        return valueFormat.parse(path, value, configErrors);
    }

    /** Reports an error in a key that was read. */
    void refuse(String name, String why) {
        configErrors.add(key + "." + name, why);
    }
}
