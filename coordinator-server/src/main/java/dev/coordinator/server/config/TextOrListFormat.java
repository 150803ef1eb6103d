package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Format of several values in one text, separated by commas, or in a list. */
public record TextOrListFormat<T>(ValueFormat<T> text) implements ValueFormat<T> {

    @Override
    public Optional<T> parse(String key, YamlNode value, ConfigErrors configErrors) {
        if (value instanceof YamlNode.Sequence list
                && list.items().stream().allMatch(YamlNode.Scalar.class::isInstance)
                && !list.items().isEmpty()) {
            return text.parse(key, new YamlNode.Scalar(joined(list.items()), list.location()), configErrors);
        }
        return text.parse(key, value, configErrors);
    }

    private static String joined(List<YamlNode> items) {
        return items.stream().map(item -> ((YamlNode.Scalar) item).text()).collect(Collectors.joining(", "));
    }

    @Override
    public String limits() {
        return text.limits();
    }

    @Override
    public String write(T value) {
        return text.write(value);
    }
}
