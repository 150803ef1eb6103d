package dev.coordinator.server.config;

import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads settings from environment variables: {@code COORDINATOR_NODE_DATA_DIR} sets {@code node.data_dir}. */
final class EnvironmentSource {

    static final String PREFIX = "COORDINATOR_";

    /**
     * Variables of the launch script, of programs that {@code coordctl run} starts, and of clients.
     */
    private static final Set<String> FOREIGN_VARIABLES = Stream.of(
                    "JAVA_OPTS",
                    "COMPILER",
                    "ARCHIVE",
                    "POOL",
                    "INSTANCE",
                    "EPOCH",
                    "REASON",
                    "TOKEN_FILE",
                    "SITE",
                    "URLS",
                    "DUE",
                    "JOB",
                    "CHECKPOINT",
                    "CHECKPOINT_SCOPE",
                    "CONNECTION_FILE")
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
                                configKey -> rawSettings.add(RawSetting.ofText(configKey, text, name, configErrors)),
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
