package dev.coordinator.server.config;

import dev.coordinator.common.text.QuotedText;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads settings from {@code --set key=value} options. */
final class SetOptionSource {

    private static final String LOCATION = "--set";

    private SetOptionSource() {}

    /** @param sets values of the options, in the order given */
    static List<RawSetting> read(List<String> sets, ConfigErrors configErrors) {
        List<RawSetting> rawSettings = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (String set : sets) {
            int equals = set.indexOf('=');
            String name = equals < 0 ? set : set.substring(0, equals);
            if (equals < 0) {
                configErrors.addAt(LOCATION, "must be key=value, not " + QuotedText.of(set));
            } else if (!seen.add(name)) {
                configErrors.addAt(LOCATION, name + ": is set twice; remove one");
            } else {
                setting(name, set.substring(equals + 1), configErrors).ifPresent(rawSettings::add);
            }
        }
        return rawSettings;
    }

    private static Optional<RawSetting> setting(String name, String text, ConfigErrors configErrors) {
        Optional<ConfigKey<?>> configKey = ConfigKeys.find(name);
        if (configKey.isEmpty()) {
            configErrors.addUnknown(LOCATION, name + ": ", name, ConfigKeys.names());
        }
        return configKey.map(known -> RawSetting.ofText(known, text, LOCATION, configErrors));
    }
}
