package dev.coordinator.server.config;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.config.NodeListFormat.NodeList;
import java.net.URI;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Complete and consistent configuration of a node, with defaults for all keys that are not set.
 * {@link ConfigurationLoader} creates and validates it.
 *
 * @param insecure whether other machines may reach the node without TLS or authentication
 */
public record NodeConfiguration(
        NodeSettings node,
        ClusterSettings cluster,
        ApiSettings api,
        HttpSettings http,
        DnsSettings dns,
        PoolExpectations pools,
        MetricsSettings metrics,
        List<WebhookSettings> webhooks,
        RaftSettings raft,
        QueueSettings queue,
        LogSettings log,
        ShutdownSettings shutdown,
        boolean insecure) {

    /** This node in the list of the cluster's nodes. */
    public ClusterNode self() {
        return cluster.node(node.id()).orElseThrow();
    }

    /**
     * Settings that belong to this node alone.
     *
     * @param id 1 to 64 characters of {@code [A-Za-z0-9._-]}; one of the cluster's nodes
     * @param dataDir as configured; a relative path is resolved against the working directory
     */
    public record NodeSettings(String id, Path dataDir, Optional<SiteName> site, boolean witness) {

        public NodePlacement placement() {
            return new NodePlacement(site, witness);
        }
    }

    /**
     * Settings of the gRPC API.
     *
     * @param listen address on which the node accepts clients
     * @param access file with the permissions of callers; empty: all callers may do everything
     * @param createPools whether the first check-in of a pool creates it
     */
    public record ApiSettings(
            HostPort listen,
            ApiTls tls,
            UnixSocket unix,
            Optional<Path> access,
            boolean createPools,
            ApiLimits limits) {}

    /**
     * TLS settings for clients; off without a certificate.
     *
     * @param certificate PEM, with intermediate certificates
     * @param key PEM; present if the certificate is
     * @param clientCa authority of client certificates; present if clients are asked for one
     */
    public record ApiTls(
            Optional<Path> certificate, Optional<Path> key, Optional<Path> clientCa, ClientAuth clientAuth) {}

    /** Whether clients must present a certificate. */
    public enum ClientAuth {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /**
     * Limits of what one node serves at a time. Requests beyond a limit are rejected, with the limit in the error.
     *
     * @param maxMessageBytes maximum size of a request
     * @param maxConnections maximum number of open connections
     * @param maxCallsPerConnection maximum number of concurrent calls on one connection
     * @param maxInstancesPerSession maximum number of instances that one stream checks in
     * @param maxSessions maximum number of open check-in streams
     * @param maxWatches maximum number of open watches
     * @param watchBacklog number of changes that a slow watch may lag behind before it is closed with an error
     * @param maxRequestsPerSecond limit for one caller; 0: no limit
     */
    public record ApiLimits(
            int maxMessageBytes,
            int maxConnections,
            int maxCallsPerConnection,
            int maxInstancesPerSession,
            int maxSessions,
            int maxWatches,
            int watchBacklog,
            int maxRequestsPerSecond) {}

    /**
     * Additional Unix domain socket on which the node listens; none without a path.
     *
     * @param path path of the socket's file
     * @param mode permissions of the file; users who may write to it may connect
     */
    public record UnixSocket(Optional<Path> path, Set<PosixFilePermission> mode) {

        public UnixSocket {
            mode = Set.copyOf(mode);
        }
    }

    /**
     * Settings of the HTTP and JSON API, for clients without gRPC.
     *
     * @param listen address on which the node accepts HTTP; empty: no port
     * @param maxConnections maximum number of open connections
     * @param console what the web console offers
     * @param hosts host names under which browsers reach the node, in lower case, in addition to those in other settings
     */
    public record HttpSettings(
            Optional<HostPort> listen,
            UnixSocket unix,
            int maxConnections,
            WebConsoleMode console,
            List<String> hosts) {

        public HttpSettings {
            hosts = List.copyOf(hosts);
        }
    }

    /** What the web console offers, as configured. */
    public enum WebConsoleMode {
        /**
         * {@link #ON} if access control is configured, or if only this machine can reach the listener; otherwise
         * {@link #READ_ONLY}.
         */
        AUTO,
        /** View state and run operations. */
        ON,
        /** View state. */
        READ_ONLY,
        /** The console is not served. */
        OFF
    }

    /**
     * Settings of the DNS server.
     *
     * @param listen address on which the node accepts queries; empty: none
     * @param zone domain of all names, in lower case
     */
    public record DnsSettings(Optional<HostPort> listen, String zone) {}

    /**
     * Settings of the metrics page.
     *
     * @param maxPools number of pools, the first by name, with their own series; 0: none
     */
    public record MetricsSettings(int maxPools) {}

    /** What the operator expects of the pools. */
    public record PoolExpectations(RequiredPools required) {}

    /**
     * Settings of the replicated log.
     *
     * @param listen address on which the node accepts the other nodes
     * @param electionTimeout silence of the leader after which the others elect a new one; empty: it follows the links
     * @param snapshotInterval time between two snapshots, if anything was applied
     * @param snapshotEntries number of entries since the last snapshot after which the next one is taken early
     */
    public record RaftSettings(
            HostPort listen,
            RaftTls tls,
            Optional<Duration> electionTimeout,
            Duration snapshotInterval,
            int snapshotEntries) {}

    /**
     * TLS settings between nodes, which authenticate each other by certificate; off unless all three are set.
     *
     * @param certificate PEM, with intermediate certificates
     * @param key PEM
     * @param ca authority of the nodes' certificates
     */
    public record RaftTls(Optional<Path> certificate, Optional<Path> key, Optional<Path> ca) {}

    /**
     * Limits of the queue of commands that wait for the log. A request that finds the queue full is rejected and may be
     * retried.
     *
     * @param maxCommands maximum number of commands
     * @param maxBytes maximum total size
     */
    public record QueueSettings(int maxCommands, long maxBytes) {}

    /**
     * Settings of the log.
     *
     * @param auditFile file for the audit log; empty: the main log
     */
    public record LogSettings(LogFormat format, LogLevel level, Optional<Path> auditFile) {}

    /** Format of the log: lines of text for people, or of JSON for tools. */
    public enum LogFormat {
        TEXT,
        JSON
    }

    /**
     * Minimum severity of logged events: check-ins (debug), committed changes (info), or events that need attention
     * (warn).
     */
    public enum LogLevel {
        DEBUG,
        INFO,
        WARN
    }

    /**
     * Settings for stopping the node.
     *
     * @param grace time that open calls have to finish after the node was asked to stop
     */
    public record ShutdownSettings(Duration grace) {}

    /**
     * Settings that must be the same on all nodes.
     *
     * @param id random id of the cluster: 1 to 64 characters of {@code [A-Za-z0-9_-]}
     * @param nodes 1 to 9 nodes, in the order of the file, with unique ids and addresses
     */
    public record ClusterSettings(String id, Optional<String> name, List<ClusterNode> nodes) {

        /** The node with this id, if the list contains it. */
        public Optional<ClusterNode> node(String id) {
            return new NodeList(nodes).find(id);
        }
    }

    /**
     * A node of the cluster, as configured on every node.
     *
     * @param id 1 to 64 characters of {@code [A-Za-z0-9._-]}
     * @param raft address for the other nodes
     * @param api address for clients
     */
    public record ClusterNode(String id, HostPort raft, HostPort api) {

        public ClusterNode {
            ConfigKeys.NODE_ID_FORMAT.violation(id).ifPresent(why -> {
                throw new IllegalArgumentException("cluster.nodes: id " + why);
            });
            requireReachable("raft", raft);
            requireReachable("api", api);
        }

        static Optional<String> unreachable(HostPort address) {
            return address.isWildcard()
                    ? Optional.of("must be an address that other machines can connect to, not " + address
                            + "; to listen on all addresses, set api.listen or raft.listen")
                    : Optional.empty();
        }

        private static void requireReachable(String name, HostPort address) {
            unreachable(address).ifPresent(why -> {
                throw new IllegalArgumentException("cluster.nodes: " + name + " " + why);
            });
        }
    }

    /**
     * Settings of one webhook.
     *
     * @param name 1 to 64 characters of {@code [A-Za-z0-9_-]}
     * @param url http or https, with a host; may contain a secret
     * @param pools pool names separated by commas, {@code *} for any characters
     * @param events kinds of events to send
     * @param secretFiles files with the secrets that sign, newest first
     * @param caFile authority of the receiver's certificate; empty: those that the Java runtime trusts
     * @param timeout for one request
     * @param giveUpAfter how long the delivery of one event is attempted
     * @param maxInFlight maximum number of requests at a time
     * @param insecure whether http may be used to another machine
     */
    public record WebhookSettings(
            String name,
            URI url,
            String pools,
            List<ChangeKind> events,
            List<Path> secretFiles,
            Optional<Path> caFile,
            Duration timeout,
            Duration giveUpAfter,
            int maxInFlight,
            boolean insecure,
            Optional<Path> headersFile,
            BodyFormat format) {

        /** Body of the requests. */
        public enum BodyFormat {
            /** The whole event. */
            EVENT,
            /** Only its text, for chats that reject other fields. */
            SLACK
        }

        public WebhookSettings {
            events = List.copyOf(events);
            secretFiles = List.copyOf(secretFiles);
        }

        /** Host and port of the URL only, because the rest may be secret. */
        public String host() {
            return url.getPort() < 0 ? url.getHost() : url.getHost() + ":" + url.getPort();
        }

        /** Contains only the host of the URL. */
        @Override
        public String toString() {
            return "WebhookSettings[" + name + " at " + host() + ", pools " + pools + "]";
        }
    }
}
