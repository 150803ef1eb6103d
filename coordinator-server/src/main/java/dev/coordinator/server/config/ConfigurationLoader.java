package dev.coordinator.server.config;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.config.NodeConfiguration.WebConsoleMode;
import dev.coordinator.server.config.NodeListFormat.NodeList;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Loads the configuration of a node. */
public final class ConfigurationLoader {

    /** Default port for clients. */
    public static final int DEFAULT_API_PORT = 7400;

    /** Default port for other nodes. */
    public static final int DEFAULT_RAFT_PORT = 7401;

    /** Default port for HTTP. */
    public static final int DEFAULT_HTTP_PORT = 7402;

    private static final String DEV_NODE = "dev";
    private static final String DEV_HOST = "127.0.0.1";
    private static final int CLUSTER_ID_BYTES = 16;

    private ConfigurationLoader() {}

    /**
     * Reads {@code file}. Variables of {@code environment} that begin with {@code COORDINATOR_} override the file, and
     * {@code sets} override both.
     *
     * @param sets options of the form {@code key=value}
     * @throws ConfigurationException with all errors, in the order in which they were found
     */
    public static NodeConfiguration load(Path file, Map<String, String> environment, List<String> sets)
            throws ConfigurationException {
        ConfigErrors errors = new ConfigErrors(file.toString());
        Optional<List<RawSetting>> fromFile = ConfigFileSource.read(file, errors);
        List<RawSetting> all = new ArrayList<>(fromFile.orElseGet(List::of));
        all.addAll(EnvironmentSource.read(environment, errors));
        all.addAll(SetOptionSource.read(sets, errors));
        ResolvedSettings settings = new ResolvedSettings(all, errors);
        for (ConfigKey<?> key : ConfigKeys.ALL) {
            // A file that can't be read may well contain the key.
            if (fromFile.isPresent() && key.required() && !settings.isSet(key)) {
                errors.add(key.name(), "is required; set it in the file, or set " + key.variable());
            }
        }
        return validate(settings, errors);
    }

    /**
     * Configuration for development: a cluster of one node, with all defaults.
     *
     * @param httpPort 0: no HTTP
     * @param dnsPort 0: no DNS
     * @param onAllInterfaces whether other machines can reach the API, HTTP and DNS. Raft stays on loopback
     * @throws IllegalArgumentException if a port is invalid or used twice
     */
    public static NodeConfiguration development(
            Path dataDir,
            int apiPort,
            int httpPort,
            int raftPort,
            int dnsPort,
            String clusterId,
            boolean onAllInterfaces) {
        HostPort api = new HostPort(DEV_HOST, apiPort);
        HostPort raft = new HostPort(DEV_HOST, raftPort);
        ConfigErrors errors = new ConfigErrors(DEV_NODE);
        ResolvedSettings settings = new ResolvedSettings(List.of(), errors);
        settings.set(ConfigKeys.NODE_ID, DEV_NODE);
        settings.set(ConfigKeys.DATA_DIR, dataDir);
        settings.set(ConfigKeys.CLUSTER_ID, clusterId);
        settings.set(ConfigKeys.NODES, new NodeList(List.of(new ClusterNode(DEV_NODE, raft, api))));
        String host = onAllInterfaces ? "0.0.0.0" : DEV_HOST;
        settings.set(ConfigKeys.HTTP_LISTEN, unlessOff(host, httpPort));
        settings.set(ConfigKeys.DNS_LISTEN, unlessOff(host, dnsPort));
        if (onAllInterfaces) {
            settings.set(ConfigKeys.API_LISTEN, new HostPort(host, apiPort));
            settings.set(ConfigKeys.INSECURE, true);
            settings.set(ConfigKeys.HTTP_CONSOLE, WebConsoleMode.ON);
        }
        try {
            return validate(settings, errors);
        } catch (ConfigurationException e) {
            throw new IllegalArgumentException(e.errors().getFirst().what(), e);
        }
    }

    private static Optional<HostPort> unlessOff(String host, int port) {
        return port == 0 ? Optional.empty() : Optional.of(new HostPort(host, port));
    }

    /** Creates a cluster id: 128 random bits as 32 hexadecimal digits. */
    public static String newClusterId(RandomGenerator random) {
        byte[] bytes = new byte[CLUSTER_ID_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static NodeConfiguration validate(ResolvedSettings settings, ConfigErrors errors)
            throws ConfigurationException {
        listenOnOwnAddress(ConfigKeys.API_LISTEN, "api", ClusterNode::api, settings, errors);
        listenOnOwnAddress(ConfigKeys.RAFT_LISTEN, "raft", ClusterNode::raft, settings, errors);
        new CrossFieldChecks(settings, errors).run();
        errors.throwIfAny();
        return settings.toConfiguration();
    }

    /** By default, a node listens on its address in {@code cluster.nodes}. Errors then point to that line. */
    private static void listenOnOwnAddress(
            ConfigKey<HostPort> key,
            String field,
            Function<ClusterNode, HostPort> address,
            ResolvedSettings settings,
            ConfigErrors errors) {
        NodeList nodes = settings.find(ConfigKeys.NODES).orElse(new NodeList(List.of()));
        Optional<ClusterNode> self = settings.find(ConfigKeys.NODE_ID).flatMap(nodes::find);
        if (!settings.isSet(key) && self.isPresent()) {
            settings.set(key, address.apply(self.get()));
            errors.copyLocation(key.name(), NodeList.field(nodes.nodes().indexOf(self.get()), field));
        }
    }
}
