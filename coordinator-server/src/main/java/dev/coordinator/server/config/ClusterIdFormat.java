package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import java.util.Optional;

/**
 * Any id except the placeholder of the example. Two clusters that both kept it could mistake each other's nodes for
 * their own.
 */
record ClusterIdFormat(ValueFormat<String> id) implements ValueFormat<String> {

    static final String PLACEHOLDER = "REPLACE-ME";

    @Override
    public Optional<String> parse(String key, YamlNode value, ConfigErrors configErrors) {
        Optional<String> read = id.parse(key, value, configErrors);
        Optional<String> refusal = read.flatMap(this::violation);
        refusal.ifPresent(why -> configErrors.add(key, why));
        return refusal.isPresent() ? Optional.empty() : read;
    }

    Optional<String> violation(String value) {
        return value.equals(PLACEHOLDER)
                ? Optional.of("is still the placeholder of the example; run `coordinator-server new-cluster-id` once,"
                        + " and set the id that it prints on every node")
                : Optional.empty();
    }

    @Override
    public String limits() {
        return id.limits();
    }

    @Override
    public String write(String value) {
        return id.write(value);
    }
}
