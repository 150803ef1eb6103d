package dev.coordinator.server.node.runtime;

import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.gateway.http.GatewaySettings;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.call.DefaultLease;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.UnixSocket;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.raft.RaftNodeConfig;
import dev.coordinator.server.replication.AdmissionPolicy;
import dev.coordinator.server.tls.ListenerTls;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Maps the configuration to the settings of each part. */
public final class ConfigurationMapper {

    private ConfigurationMapper() {}

    static AdmissionPolicy admission(NodeConfiguration configuration) {
        return new AdmissionPolicy(
                configuration.queue().maxCommands(), configuration.queue().maxBytes());
    }

    /** Without TLS, for commands that exchange no messages with other nodes. */
    public static RaftNodeConfig raft(NodeConfiguration configuration) {
        return raft(configuration, Optional.empty());
    }

    public static RaftNodeConfig raft(NodeConfiguration configuration, Optional<ListenerTls> tls) {
        Map<NodeId, HostPort> members = new TreeMap<>();
        configuration.cluster().nodes().forEach(node -> members.put(new NodeId(node.id()), node.raft()));
        NodeConfiguration.RaftSettings raft = configuration.raft();
        return new RaftNodeConfig(
                configuration.cluster().id(),
                new NodeId(configuration.node().id()),
                configuration.node().dataDir(),
                raft.listen(),
                members,
                tls,
                raft.electionTimeout().orElse(ElectionTimeout.DEFAULT),
                raft.snapshotInterval(),
                raft.snapshotEntries(),
                configuration.node().placement(),
                raft.electionTimeout().isEmpty());
    }

    /** The first list of nodes of a new cluster. */
    public static Roster roster(NodeConfiguration configuration) {
        return new Roster(
                1,
                configuration.cluster().nodes().stream()
                        .map(node -> new ClusterMember(
                                new NodeId(node.id()), StorageId.FIRST, node.api(), node.raft(), MemberState.MEMBER))
                        .toList());
    }

    static ApiServerConfig apiServerConfig(
            NodeConfiguration configuration, Optional<ListenerTls> tls, DefaultLease defaultLease) {
        HostPort listen = configuration.api().listen();
        return new ApiServerConfig(
                listenAddress(listen),
                listenAddress(configuration.api().unix()),
                tls,
                configuration.api().limits(),
                http(configuration),
                configuration.api().createPools(),
                configuration.pools().required(),
                configuration.cluster().id(),
                new NodeId(configuration.node().id()),
                ServerVersion.current(),
                new SecureRandom().nextLong(),
                defaultLease);
    }

    private static Optional<GatewaySettings> http(NodeConfiguration configuration) {
        GatewaySettings settings = new GatewaySettings(
                configuration.http().listen().map(ConfigurationMapper::listenAddress),
                listenAddress(configuration.http().unix()),
                configuration.http().maxConnections(),
                configuration.api().limits().maxMessageBytes(),
                console(configuration),
                hosts(configuration));
        return settings.tcp().isPresent() || settings.unix().isPresent() ? Optional.of(settings) : Optional.empty();
    }

    /** By default, operations are offered with access rules, or if only this machine can reach the port. */
    private static ConsoleMode console(NodeConfiguration configuration) {
        dev.coordinator.server.config.NodeConfiguration.HttpSettings http = configuration.http();
        boolean guarded = configuration.api().access().isPresent()
                || http.listen().map(HostPort::isLoopback).orElse(true);
        return switch (http.console()) {
            case AUTO -> guarded ? ConsoleMode.ON : ConsoleMode.READ_ONLY;
            case ON -> ConsoleMode.ON;
            case READ_ONLY -> ConsoleMode.READ_ONLY;
            case OFF -> ConsoleMode.OFF;
        };
    }

    /** Host names under which browsers may reach this node. */
    private static Set<String> hosts(NodeConfiguration configuration) {
        Set<String> hosts = new TreeSet<>(configuration.http().hosts());
        hosts.add(HostPort.withoutLastDot(configuration.self().api().host()));
        configuration.http().listen().ifPresent(listen -> hosts.add(HostPort.withoutLastDot(listen.host())));
        return hosts;
    }

    private static TcpListenAddress listenAddress(HostPort address) {
        return new TcpListenAddress(address.host(), address.port());
    }

    static Optional<UnixListenAddress> listenAddress(UnixSocket socket) {
        return socket.path().map(path -> new UnixListenAddress(path, socket.mode()));
    }
}
