package dev.coordinator.server.config;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.config.NodeConfiguration.LogFormat;
import dev.coordinator.server.config.NodeConfiguration.LogLevel;
import dev.coordinator.server.config.NodeConfiguration.WebConsoleMode;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.config.NodeListFormat.NodeList;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** All configuration keys, in the order of the documentation, with their limits and defaults. */
final class ConfigKeys {

    private static final long KIB = 1024;
    private static final long MIB = 1024 * KIB;
    private static final int MILLION = 1_000_000;
    private static final Set<PosixFilePermission> OWNER_AND_GROUP = PosixFilePermissions.fromString("rw-rw----");

    /** Filled by {@link ConfigKey#declare}. */
    private static final List<ConfigKey<?>> DECLARED = new ArrayList<>();

    static final ScalarFormat<String> NODE_ID_FORMAT = ValueFormats.id("A-Za-z0-9._-");

    static final ConfigKey<String> NODE_ID = ConfigKey.required("node.id", NODE_ID_FORMAT)
            .declare("Which node of the cluster this is. Never reuse an id with an empty data directory.");
    static final ConfigKey<Path> DATA_DIR = ConfigKey.required("node.data_dir", ValueFormats.directory())
            .declare(
                    "Folder for the log, snapshots, identity and signing keys. On a local disk, never shared or copied.");
    static final ConfigKey<SiteName> NODE_SITE = ConfigKey.derived("node.site", ValueFormats.site(), "none")
            .declare(
                    "Data centre or zone of this node, such as `fra`. `coordctl doctor` checks the loss of each site.");
    static final ConfigKey<Boolean> NODE_WITNESS = ConfigKey.of("node.witness", ValueFormats.flag(), false)
            .declare("Whether this node leads only until another one can. It votes and stores the log like any other.");

    static final ConfigKey<String> CLUSTER_ID = ConfigKey.required(
                    "cluster.id", new ClusterIdFormat(ValueFormats.id("A-Za-z0-9_-")))
            .declare("Random id from `coordinator-server new-cluster-id`, the same on every node.");
    static final ConfigKey<String> CLUSTER_NAME = ConfigKey.derived("cluster.name", ValueFormats.title(), "none")
            .declare("Name for people, such as `production`, the same on every node. The web console shows it.");
    static final ConfigKey<NodeList> NODES = ConfigKey.required("cluster.nodes", new NodeListFormat())
            .declare(
                    "Nodes of a new cluster, the same on every node. An odd number is best. Later changes are replicated: see operate/cluster.md.");

    static final ConfigKey<HostPort> API_LISTEN = ConfigKey.derived(
                    "api.listen", ValueFormats.address(), "the `api` address of this node")
            .declare("Where clients connect by gRPC.");
    static final ConfigKey<Path> API_TLS_CERTIFICATE = ConfigKey.derived(
                    "api.tls.certificate", ValueFormats.file(), "none: no TLS")
            .declare(
                    "Certificate chain of this node, PEM, for gRPC and HTTP. It must name the hosts that clients use.");
    static final ConfigKey<Path> API_TLS_KEY = ConfigKey.derived("api.tls.key", ValueFormats.file(), "none")
            .declare("Private key of that certificate, PEM, not encrypted.");
    static final ConfigKey<Path> API_TLS_CLIENT_CA = ConfigKey.derived("api.tls.client_ca", ValueFormats.file(), "none")
            .declare("Authorities of client certificates, PEM.");
    static final ConfigKey<ClientAuth> API_TLS_CLIENT_AUTH = ConfigKey.of(
                    "api.tls.client_auth", ValueFormats.choice(ClientAuth.class), ClientAuth.NONE)
            .declare(
                    "Whether clients show a certificate: `optional` rejects a wrong one, `required` also a missing one.");
    static final ConfigKey<Path> API_UNIX_PATH = ConfigKey.derived("api.unix.path", ValueFormats.file(), "none")
            .declare("Unix domain socket for gRPC, without TLS. Its directory must exist; at most about 90 bytes.");
    static final ConfigKey<Set<PosixFilePermission>> API_UNIX_MODE = ConfigKey.of(
                    "api.unix.mode", ValueFormats.fileMode(), OWNER_AND_GROUP)
            .declare(
                    "Permissions of the socket: a user who may write to it may connect. Quote the digits if a tool writes the file.");
    static final ConfigKey<Path> API_ACCESS = ConfigKey.derived(
                    "api.access", ValueFormats.file(), "none: all callers may do everything")
            .declare("Access file: who may do what. Read again when it changes; the same on every node.");
    static final ConfigKey<Boolean> CREATE_POOLS = ConfigKey.of("api.create_pools", ValueFormats.flag(), true)
            .declare("Whether the first check-in creates a pool.");
    static final ConfigKey<Long> MAX_MESSAGE_BYTES = ConfigKey.of(
                    "api.limits.max_message_bytes", ValueFormats.size(64 * KIB, 16 * MIB), MIB)
            .declare("Size of one request, also over HTTP.");
    static final ConfigKey<Integer> MAX_CONNECTIONS = ConfigKey.of(
                    "api.limits.max_connections", ValueFormats.count(1, MILLION), 20_000)
            .declare("Open gRPC connections. Each needs a file descriptor.");
    static final ConfigKey<Integer> MAX_CALLS_PER_CONNECTION = ConfigKey.of(
                    "api.limits.max_calls_per_connection", ValueFormats.count(1, MILLION), 10_000)
            .declare("Concurrent calls of one connection.");
    static final ConfigKey<Integer> MAX_INSTANCES_PER_SESSION = ConfigKey.of(
                    "api.limits.max_instances_per_session", ValueFormats.count(1, MILLION), 100_000)
            .declare("Instances that one stream of check-ins may serve.");
    static final ConfigKey<Integer> MAX_SESSIONS = ConfigKey.of(
                    "api.limits.max_sessions", ValueFormats.count(1, MILLION), 20_000)
            .declare("Open streams of check-ins.");
    static final ConfigKey<Integer> MAX_WATCHES = ConfigKey.of(
                    "api.limits.max_watches", ValueFormats.count(1, MILLION), 1_000)
            .declare("Open watches.");
    static final ConfigKey<Integer> WATCH_BACKLOG = ConfigKey.of(
                    "api.limits.watch_backlog", ValueFormats.count(16, MILLION), 8_192)
            .declare("Changes that a slow watch may lag behind before it is closed.");
    static final ConfigKey<Integer> MAX_REQUESTS_PER_SECOND = ConfigKey.of(
                    "api.limits.max_requests_per_second", ValueFormats.count(0, MILLION), 0)
            .declare("Requests of one caller per second. 0: no limit.");

    static final ConfigKey<Optional<HostPort>> HTTP_LISTEN = ConfigKey.of(
                    "http.listen", ValueFormats.addressOrOff(), Optional.empty())
            .declare("Where HTTP requests are accepted, also for the web console and metrics.");
    static final ConfigKey<Path> HTTP_UNIX_PATH =
            ConfigKey.derived("http.unix.path", ValueFormats.file(), "none").declare("Unix domain socket for HTTP.");
    static final ConfigKey<Set<PosixFilePermission>> HTTP_UNIX_MODE = ConfigKey.of(
                    "http.unix.mode", ValueFormats.fileMode(), OWNER_AND_GROUP)
            .declare("Permissions of that socket.");
    static final ConfigKey<Integer> HTTP_CONNECTIONS = ConfigKey.of(
                    "http.max_connections", ValueFormats.count(1, MILLION), 20_000)
            .declare("Open HTTP connections.");
    static final ConfigKey<WebConsoleMode> HTTP_CONSOLE = ConfigKey.of(
                    "http.console", ValueFormats.choice(WebConsoleMode.class), WebConsoleMode.AUTO)
            .declare(
                    "Web console: with operations, without them, or off. `auto` is `on` with `api.access` or on loopback, else `read_only`.");
    static final ConfigKey<List<String>> HTTP_HOSTS = ConfigKey.of("http.hosts", ValueFormats.hosts(), List.of())
            .declare(
                    "Further host names under which clients and browsers reach this node, such as that of a proxy. Only needed without TLS.");

    static final ConfigKey<Optional<HostPort>> DNS_LISTEN = ConfigKey.of(
                    "dns.listen", ValueFormats.addressOrOff(), Optional.empty())
            .declare(
                    "Where DNS queries are accepted, over UDP and TCP. Clients need no credentials: see guide/dns.md.");
    static final ConfigKey<String> DNS_ZONE = ConfigKey.of("dns.zone", ValueFormats.domain(), "coordinator.internal")
            .declare("Domain that the node answers for. The same on every node.");

    static final ConfigKey<RequiredPools> REQUIRED_POOLS = ConfigKey.of(
                    "pools.required", ValueFormats.requiredPools(), RequiredPools.NONE)
            .declare(
                    "Pools that should always have a primary; `*` matches any characters. They are reported also when idle or missing. The same on every node.");

    static final ConfigKey<Integer> METRICS_POOLS = ConfigKey.of("metrics.max_pools", ValueFormats.count(0, 10_000), 0)
            .declare("Pools with their own metrics, the first by name.");

    static final ConfigKey<List<WebhookSettings>> WEBHOOKS = ConfigKey.of(
                    "webhooks", new WebhookListFormat(), List.of())
            .declare("Receivers of changes, the same on every node.");

    static final ConfigKey<HostPort> RAFT_LISTEN = ConfigKey.derived(
                    "raft.listen", ValueFormats.address(), "the `raft` address of this node")
            .declare("Where other nodes connect.");
    static final ConfigKey<Path> RAFT_TLS_CERTIFICATE = ConfigKey.derived(
                    "raft.tls.certificate", ValueFormats.file(), "none: no TLS")
            .declare("Certificate chain of this node with the role of a node, PEM. All nodes use TLS, or none.");
    static final ConfigKey<Path> RAFT_TLS_KEY = ConfigKey.derived("raft.tls.key", ValueFormats.file(), "none")
            .declare("Private key of that certificate, PEM, not encrypted.");
    static final ConfigKey<Path> RAFT_TLS_CA = ConfigKey.derived("raft.tls.ca", ValueFormats.file(), "none")
            .declare("Authorities of the nodes' certificates, PEM.");
    static final ConfigKey<Duration> ELECTION_TIMEOUT = ConfigKey.derived(
                    "raft.election_timeout",
                    ValueFormats.duration(Duration.ofMillis(200), Duration.ofSeconds(30)),
                    "600ms, more over slow links")
            .declare(
                    "Silence of the leader after which another node takes over. If you set it, it doesn't follow the links: then use the same on every node, well above the slowest disk and round trip. See links.md.");
    static final ConfigKey<Duration> SNAPSHOT_INTERVAL = ConfigKey.of(
                    "raft.snapshot_interval",
                    ValueFormats.duration(Duration.ofSeconds(10), Duration.ofHours(24)),
                    Duration.ofMinutes(10))
            .declare("Time between snapshots, in whole seconds.");
    static final ConfigKey<Integer> SNAPSHOT_ENTRIES = ConfigKey.of(
                    "raft.snapshot_entries", ValueFormats.count(1_000, 10 * MILLION), MILLION)
            .declare("Log entries after which a snapshot is taken earlier.");

    static final ConfigKey<Integer> QUEUE_COMMANDS = ConfigKey.of(
                    "queue.max_commands", ValueFormats.count(1_000, 10 * MILLION), 200_000)
            .declare("Commands that may wait for the log. More are rejected as overload.");

    /** At least as large as the largest allowed message, so that every allowed request fits into the queue. */
    static final ConfigKey<Long> QUEUE_BYTES = ConfigKey.of(
                    "queue.max_bytes", ValueFormats.size(16 * MIB, 1024 * MIB), 64 * MIB)
            .declare("Size of the waiting commands.");

    static final ConfigKey<LogFormat> LOG_FORMAT = ConfigKey.of(
                    "log.format", ValueFormats.choice(LogFormat.class), LogFormat.TEXT)
            .declare("Format of log lines on standard output.");
    static final ConfigKey<LogLevel> LOG_LEVEL = ConfigKey.of(
                    "log.level", ValueFormats.choice(LogLevel.class), LogLevel.INFO)
            .declare("`info` logs every change of a pool, `debug` also every check-in.");

    static final ConfigKey<Path> AUDIT_FILE = ConfigKey.derived(
                    "log.audit_file", ValueFormats.file(), "none: the main log")
            .declare("File for the audit trail. It rotates at 64 MB and keeps nine old files.");

    static final ConfigKey<Duration> GRACE = ConfigKey.of(
                    "shutdown.grace",
                    ValueFormats.duration(Duration.ZERO, Duration.ofMinutes(5)),
                    Duration.ofSeconds(10))
            .declare(
                    "Time for open calls to finish when the node stops. Keep `TimeoutStopSec` of systemd 20 s above it.");

    static final ConfigKey<Boolean> INSECURE = ConfigKey.of("insecure", ValueFormats.flag(), false)
            .declare(
                    "Allow other machines to connect without TLS, or without credentials. Only in a protected network.");

    /** Must stay below the last key. */
    static final List<ConfigKey<?>> ALL = List.copyOf(DECLARED);

    private static final Map<String, ConfigKey<?>> BY_NAME =
            ALL.stream().collect(Collectors.toUnmodifiableMap(ConfigKey::name, configKey -> configKey));
    private static final List<String> NAMES =
            ALL.stream().<String>map(ConfigKey::name).toList();
    private static final Set<String> SECTIONS = sections();

    private ConfigKeys() {}

    private static Set<String> sections() {
        Set<String> sections = new HashSet<>();
        for (String name : NAMES) {
            for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
                sections.add(name.substring(0, dot));
            }
        }
        return Set.copyOf(sections);
    }

    static Optional<ConfigKey<?>> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Whether {@code name} is a section of keys: {@code api}, {@code api.limits}. */
    static boolean isSection(String name) {
        return SECTIONS.contains(name);
    }

    static List<String> names() {
        return NAMES;
    }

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

        /** Adds the sentence for the reference, and appends the key to {@link #ALL}. */
        private ConfigKey<T> declare(String sentence) {
            ConfigKey<T> key = new ConfigKey<>(name, valueFormat, defaultText, defaultValue, required, sentence);
            DECLARED.add(key);
            return key;
        }

        /** Environment variable that sets the key: {@code COORDINATOR_RAFT_ELECTION_TIMEOUT}. */
        String variable() {
            return EnvironmentSource.PREFIX + name.toUpperCase(Locale.ROOT).replace('.', '_');
        }
    }
}
