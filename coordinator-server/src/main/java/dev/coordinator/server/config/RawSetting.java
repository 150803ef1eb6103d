package dev.coordinator.server.config;

import dev.coordinator.server.config.ConfigErrors.QuotedText;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.config.YamlParser.YamlNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** Reads settings from the YAML file. */
    static final class ConfigFileSource {

        private final ConfigErrors configErrors;
        private final List<RawSetting> rawSettings = new ArrayList<>();
        private final Map<ConfigKey<?>, String> locations = new HashMap<>();

        private ConfigFileSource(ConfigErrors configErrors) {
            this.configErrors = configErrors;
        }

        /** Returns the settings in the order of the file; empty if the file cannot be read, which is reported. */
        static Optional<List<RawSetting>> read(Path file, ConfigErrors configErrors) {
            return YamlParser.read(file, new FileReader(), configErrors)
                    .map(root -> new ConfigFileSource(configErrors).settings(root));
        }

        private List<RawSetting> settings(YamlNode root) {
            if (root instanceof YamlNode.Mapping mapping) {
                collect("", mapping);
            } else if (!(root instanceof YamlNode.Null)) {
                configErrors.addAt(root.location(), "must be a section of keys, not " + root.description());
            }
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
            if (!ConfigKeys.isSection(name)) {
                configErrors.addUnknown(entry.location(), name + ": ", name, ConfigKeys.names());
            } else if (entry.value() instanceof YamlNode.Mapping mapping) {
                collect(name + ".", mapping);
            } else if (!(entry.value() instanceof YamlNode.Null)) {
                configErrors.addAt(
                        entry.value().location(),
                        name + ": must be a section of keys, not "
                                + entry.value().description());
            }
        }
    }

    /** Reads settings from environment variables: {@code COORDINATOR_NODE_DATA_DIR} sets {@code node.data_dir}. */
    static final class EnvironmentSource {

        static final String PREFIX = "COORDINATOR_";

        /**
         * Variables of the launch script, of programs that {@code coordctl run} starts, and of the example clients in
         * docs/clients.
         */
        private static final Set<String> FOREIGN_VARIABLES = Stream.of(
                        "JAVA_OPTS", "COMPILER", "ARCHIVE", "POOL", "INSTANCE", "EPOCH", "REASON", "TOKEN_FILE", "URLS")
                .map(PREFIX::concat)
                .collect(Collectors.toUnmodifiableSet());

        /**
         * Variables that Kubernetes sets in every pod for a service whose name begins with "coordinator". A variable
         * that ends with {@code _PORT} holds a URL then. With a number, an operator has set it and means an address to
         * listen on, so it is an error.
         */
        private static final Pattern SERVICE_LINK = Pattern.compile("[^=]*_(SERVICE_HOST|SERVICE_PORT(_.*)?"
                + "|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)=.*|[^=]*_PORT=(tcp|udp|sctp)://.*");

        private EnvironmentSource() {}

        /** Returns the settings in the order of the variables' names. */
        static List<RawSetting> read(Map<String, String> environment, ConfigErrors configErrors) {
            List<RawSetting> rawSettings = new ArrayList<>();
            new TreeMap<>(environment).forEach((name, text) -> {
                if (name.startsWith(PREFIX) && !isForeign(name, text)) {
                    find(name)
                            .ifPresentOrElse(
                                    configKey ->
                                            rawSettings.add(RawSetting.ofText(configKey, text, name, configErrors)),
                                    () -> refuse(name, configErrors));
                }
            });
            return rawSettings;
        }

        /** Whether a variable with our prefix is not meant as a configuration key. */
        static boolean isForeign(String variable, String value) {
            return FOREIGN_VARIABLES.contains(variable)
                    || SERVICE_LINK.matcher(variable + "=" + value).matches();
        }

        private static Optional<ConfigKey<?>> find(String variable) {
            return ConfigKeys.ALL.stream()
                    .<ConfigKey<?>>map(configKey -> configKey)
                    .filter(configKey -> configKey.variable().equals(variable))
                    .findFirst();
        }

        private static void refuse(String variable, ConfigErrors configErrors) {
            List<String> variables =
                    ConfigKeys.ALL.stream().<String>map(ConfigKey::variable).toList();
            configErrors.addUnknown(variable, "", variable, variables);
        }
    }

    /** Reads settings from {@code --set key=value} options. */
    static final class SetOptionSource {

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
}
