package dev.coordinator.server.config;

import dev.coordinator.server.config.RawSetting.EnvironmentSource;
import java.util.Locale;
import java.util.Optional;

/**
 * Configuration key, with its format and default.
 *
 * @param name full name with dots: {@code raft.election_timeout}
 * @param defaultText description of the default for the documentation
 * @param defaultValue the default; empty if the key is required or its default depends on other keys
 * @param meaning sentence for the reference
 */
record ConfigKey<T>(
        String name,
        ValueFormat<T> valueFormat,
        String defaultText,
        Optional<T> defaultValue,
        boolean required,
        String meaning) {

    static <T> ConfigKey<T> required(String name, ValueFormat<T> valueFormat) {
        return new ConfigKey<>(name, valueFormat, "required", Optional.empty(), true, "");
    }

    static <T> ConfigKey<T> derived(String name, ValueFormat<T> valueFormat, String from) {
        return new ConfigKey<>(name, valueFormat, from, Optional.empty(), false, "");
    }

    static <T> ConfigKey<T> of(String name, ValueFormat<T> valueFormat, T defaultValue) {
        return new ConfigKey<>(
                name, valueFormat, valueFormat.write(defaultValue), Optional.of(defaultValue), false, "");
    }

    /** Adds the sentence for the reference. */
    ConfigKey<T> meaning(String sentence) {
        return new ConfigKey<>(name, valueFormat, defaultText, defaultValue, required, sentence);
    }

    /** Environment variable that sets the key: {@code COORDINATOR_RAFT_ELECTION_TIMEOUT}. */
    String variable() {
        return EnvironmentSource.PREFIX + name.toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
