package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * List of distinct values of one format.
 *
 * @param what plural noun for the values in messages: {@code files}
 */
public record ListFormat<T>(ValueFormat<T> item, String what, int min, int max) implements ValueFormat<List<T>> {

    @Override
    public Optional<List<T>> parse(String key, YamlNode value, ConfigErrors configErrors) {
        if (!(value instanceof YamlNode.Sequence list)) {
            configErrors.add(key, "must be a list of " + limits() + ", not " + value.description());
            return Optional.empty();
        }
        int before = configErrors.count();
        List<T> items = new ArrayList<>();
        for (int i = 0; i < list.items().size(); i++) {
            String path = key + "[" + i + "]";
            configErrors.setLocation(path, list.items().get(i).location());
            item.parse(path, list.items().get(i), configErrors).ifPresent(items::add);
        }
        if (configErrors.count() == before) {
            violation(items).ifPresent(why -> configErrors.add(key, why));
        }
        return configErrors.count() == before ? Optional.of(items) : Optional.empty();
    }

    Optional<String> violation(List<T> value) {
        if (value.size() < min || value.size() > max) {
            return Optional.of("must list " + limits() + ", not " + value.size());
        }
        return value.stream().distinct().count() < value.size()
                ? Optional.of("contains a value twice; remove one")
                : Optional.empty();
    }

    @Override
    public String limits() {
        return min + " to " + max + " " + what;
    }

    @Override
    public String write(List<T> value) {
        return value.stream().map(item::write).toList().toString();
    }
}
