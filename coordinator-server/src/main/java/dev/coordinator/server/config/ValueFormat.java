package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import java.util.Optional;

/** Format of a key's values: how they are written, and which are allowed. */
interface ValueFormat<T> {

    /** Parses the value; empty if it is invalid, which is reported. */
    Optional<T> parse(String key, YamlNode value, ConfigErrors configErrors);

    /** Description of the allowed values for the documentation: {@code 200ms to 30s}. */
    String limits();

    /** Formats the value as in the file. */
    String write(T value);
}
