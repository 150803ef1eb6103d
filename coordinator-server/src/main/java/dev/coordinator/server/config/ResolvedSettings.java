package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import dev.coordinator.server.config.NodeConfiguration.ApiLimits;
import dev.coordinator.server.config.NodeConfiguration.ApiSettings;
import dev.coordinator.server.config.NodeConfiguration.ApiTls;
import dev.coordinator.server.config.NodeConfiguration.ClusterSettings;
import dev.coordinator.server.config.NodeConfiguration.DnsSettings;
import dev.coordinator.server.config.NodeConfiguration.HttpSettings;
import dev.coordinator.server.config.NodeConfiguration.LogSettings;
import dev.coordinator.server.config.NodeConfiguration.MetricsSettings;
import dev.coordinator.server.config.NodeConfiguration.NodeSettings;
import dev.coordinator.server.config.NodeConfiguration.QueueSettings;
import dev.coordinator.server.config.NodeConfiguration.RaftSettings;
import dev.coordinator.server.config.NodeConfiguration.RaftTls;
import dev.coordinator.server.config.NodeConfiguration.ShutdownSettings;
import dev.coordinator.server.config.NodeConfiguration.UnixSocket;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parsed values of all settings, one for each key. */
final class ResolvedSettings {

    private final Map<ConfigKey<?>, Object> values = new HashMap<>();
    private final Set<ConfigKey<?>> invalid = new HashSet<>();

    /** @param rawSettings a later one overrides an earlier one of the same key, even if one of them is invalid */
    ResolvedSettings(List<RawSetting> rawSettings, ConfigErrors configErrors) {
        Map<ConfigKey<?>, YamlNode> last = new LinkedHashMap<>();
        rawSettings.forEach(rawSetting -> last.put(rawSetting.configKey(), rawSetting.value()));
        last.forEach((configKey, value) -> read(configKey, value, configErrors));
    }

    /**
     * The configured value, or else the default; empty if the configured value is invalid or there is no default.
     */
    <T> Optional<T> find(ConfigKey<T> configKey) {
        if (invalid.contains(configKey)) {
            return Optional.empty();
        }
        @SuppressWarnings("unchecked") // The format of the key has parsed it.
        T value = (T) values.get(configKey);
        return value == null ? configKey.defaultValue() : Optional.of(value);
    }

    private <T> T get(ConfigKey<T> configKey) {
        return find(configKey).orElseThrow(() -> new IllegalStateException(configKey.name() + " has no value"));
    }

    boolean isSet(ConfigKey<?> configKey) {
        return values.containsKey(configKey) || invalid.contains(configKey);
    }

    private <T> void read(ConfigKey<T> configKey, YamlNode value, ConfigErrors configErrors) {
        configErrors.setLocation(configKey.name(), value.location());
        Optional<T> read = Optional.empty();
        if (value instanceof YamlNode.Null) {
            configErrors.add(configKey.name(), "has no value; set one, or remove the key");
        } else {
            read = configKey.valueFormat().parse(configKey.name(), value, configErrors);
        }
        read.ifPresentOrElse(good -> values.put(configKey, good), () -> invalid.add(configKey));
    }

    /** Sets a value that needs no validation. */
    <T> void set(ConfigKey<T> configKey, T value) {
        values.put(configKey, value);
    }

    /** Call it after all errors were ruled out. */
    NodeConfiguration toConfiguration() {
        return new NodeConfiguration(
                new NodeSettings(
                        get(ConfigKeys.NODE_ID),
                        get(ConfigKeys.DATA_DIR),
                        find(ConfigKeys.NODE_SITE),
                        get(ConfigKeys.NODE_WITNESS)),
                new ClusterSettings(
                        get(ConfigKeys.CLUSTER_ID),
                        find(ConfigKeys.CLUSTER_NAME),
                        get(ConfigKeys.NODES).nodes()),
                new ApiSettings(
                        get(ConfigKeys.API_LISTEN),
                        apiTls(),
                        unix(ConfigKeys.API_UNIX_PATH, ConfigKeys.API_UNIX_MODE),
                        find(ConfigKeys.API_ACCESS),
                        get(ConfigKeys.CREATE_POOLS),
                        limits()),
                new HttpSettings(
                        get(ConfigKeys.HTTP_LISTEN),
                        unix(ConfigKeys.HTTP_UNIX_PATH, ConfigKeys.HTTP_UNIX_MODE),
                        get(ConfigKeys.HTTP_CONNECTIONS),
                        get(ConfigKeys.HTTP_CONSOLE),
                        get(ConfigKeys.HTTP_HOSTS)),
                new DnsSettings(get(ConfigKeys.DNS_LISTEN), get(ConfigKeys.DNS_ZONE)),
                new NodeConfiguration.PoolExpectations(get(ConfigKeys.REQUIRED_POOLS)),
                new MetricsSettings(get(ConfigKeys.METRICS_POOLS)),
                get(ConfigKeys.WEBHOOKS),
                raft(),
                new QueueSettings(get(ConfigKeys.QUEUE_COMMANDS), get(ConfigKeys.QUEUE_BYTES)),
                new LogSettings(get(ConfigKeys.LOG_FORMAT), get(ConfigKeys.LOG_LEVEL), find(ConfigKeys.AUDIT_FILE)),
                new ShutdownSettings(get(ConfigKeys.GRACE)),
                get(ConfigKeys.INSECURE));
    }

    private ApiLimits limits() {
        return new ApiLimits(
                Math.toIntExact(get(ConfigKeys.MAX_MESSAGE_BYTES)),
                get(ConfigKeys.MAX_CONNECTIONS),
                get(ConfigKeys.MAX_CALLS_PER_CONNECTION),
                get(ConfigKeys.MAX_INSTANCES_PER_SESSION),
                get(ConfigKeys.MAX_SESSIONS),
                get(ConfigKeys.MAX_WATCHES),
                get(ConfigKeys.WATCH_BACKLOG),
                get(ConfigKeys.MAX_REQUESTS_PER_SECOND));
    }

    private UnixSocket unix(ConfigKey<Path> path, ConfigKey<Set<PosixFilePermission>> mode) {
        return new UnixSocket(find(path), get(mode));
    }

    private ApiTls apiTls() {
        return new ApiTls(
                find(ConfigKeys.API_TLS_CERTIFICATE),
                find(ConfigKeys.API_TLS_KEY),
                find(ConfigKeys.API_TLS_CLIENT_CA),
                get(ConfigKeys.API_TLS_CLIENT_AUTH));
    }

    private RaftSettings raft() {
        return new RaftSettings(
                get(ConfigKeys.RAFT_LISTEN),
                new RaftTls(
                        find(ConfigKeys.RAFT_TLS_CERTIFICATE),
                        find(ConfigKeys.RAFT_TLS_KEY),
                        find(ConfigKeys.RAFT_TLS_CA)),
                find(ConfigKeys.ELECTION_TIMEOUT),
                get(ConfigKeys.SNAPSHOT_INTERVAL),
                get(ConfigKeys.SNAPSHOT_ENTRIES));
    }
}
