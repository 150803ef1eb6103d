package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads settings from the YAML file. */
final class ConfigFileSource {

    private final ConfigErrors configErrors;
    private final List<RawSetting> rawSettings = new ArrayList<>();
    private final Map<ConfigKey<?>, String> locations = new HashMap<>();

    private ConfigFileSource(ConfigErrors configErrors) {
        this.configErrors = configErrors;
    }

    /** Returns the settings in the order of the file; empty if the file cannot be read, which is reported. */
    static Optional<List<RawSetting>> read(Path file, ConfigErrors configErrors) {
        return YamlFile.read(file, new FileReader(), configErrors)
                .map(root -> new ConfigFileSource(configErrors).settings(root));
    }

    private List<RawSetting> settings(YamlNode root) {
        collectSection("", root);
        return rawSettings;
    }

    private void collect(String prefix, YamlNode.Mapping mapping) {
        for (YamlNode.MappingEntry entry : mapping.entries()) {
            String name = prefix + entry.name();
            ConfigKeys.find(name).ifPresentOrElse(configKey -> add(configKey, entry), () -> descend(name, entry));
        }
    }

    /** A key may be in its section or be written with dots, but not both. */
    private void add(ConfigKey<?> configKey, YamlNode.MappingEntry entry) {
        String first = locations.putIfAbsent(configKey, entry.location());
        if (first == null) {
            rawSettings.add(new RawSetting(configKey, entry.value()));
        } else {
            configErrors.addAt(
                    entry.location(), configKey.name() + ": is set twice, first at " + first + "; remove one");
        }
    }

    private void descend(String name, YamlNode.MappingEntry entry) {
        if (ConfigKeys.isSection(name)) {
            collectSection(name, entry.value());
        } else {
            configErrors.addUnknown(entry.location(), name + ": ", name, ConfigKeys.names());
        }
    }

    /** @param name empty for the whole file */
    private void collectSection(String name, YamlNode value) {
        switch (value) {
            case YamlNode.Mapping mapping -> collect(name.isEmpty() ? "" : name + ".", mapping);
            case YamlNode.Null _ -> {}
            case YamlNode.Scalar _, YamlNode.Sequence _ ->
                configErrors.addAt(
                        value.location(),
                        (name.isEmpty() ? "" : name + ": ") + "must be a section of keys, not " + value.description());
        }
    }
}
