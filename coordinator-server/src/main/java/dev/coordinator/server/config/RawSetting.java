package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser;
import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;

/** Value of a known key in one source, not parsed yet. */
record RawSetting(ConfigKey<?> configKey, YamlNode value) {

    /** Setting from a source where every value is text. A list is then written as YAML: {@code [{id: a, raft: …}]}. */
    static RawSetting ofText(ConfigKey<?> configKey, String written, String location, ConfigErrors configErrors) {
        String text = unquoted(written.strip());
        boolean list = configKey.equals(ConfigKeys.NODES) || configKey.equals(ConfigKeys.WEBHOOKS);
        return new RawSetting(
                configKey,
                list
                        ? YamlParser.parse(location, text, configErrors).orElseGet(() -> new YamlNode.Null(location))
                        : new YamlNode.Scalar(text, location));
    }

    /** Removes quotes around the value. Docker, unlike a shell, keeps the quotes in files of environment variables. */
    private static String unquoted(String text) {
        boolean isQuoted = text.length() > 1
                && (text.charAt(0) == '"' || text.charAt(0) == '\'')
                && text.charAt(0) == text.charAt(text.length() - 1);
        return isQuoted ? text.substring(1, text.length() - 1) : text;
    }
}
