package dev.coordinator.server.metrics;

import dev.coordinator.server.metrics.MetricFactory.Point;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All metrics of a node, those of the JVM included.
 *
 * <p>Thread-safe.
 */
public final class MetricsRegistry {

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final ExpositionFormats formats = ExpositionFormats.init();
    private final MetricFactory metrics = new MetricFactory(registry);
    private final CheckInMetrics checkIns = new CheckInMetrics(metrics);
    private final CommandBatchMetrics batches = new CommandBatchMetrics(metrics);
    private final LeaseMetrics leases = new LeaseMetrics(metrics);
    private final StateMetrics state = new StateMetrics(metrics);
    private final StorageMetrics storage = new StorageMetrics(metrics);
    private final AccessMetrics access = new AccessMetrics(metrics);
    private final WebhookMetrics webhooks = new WebhookMetrics(metrics);
    private final LinkMetrics links = new LinkMetrics(metrics);
    private final Counter fencingTokens = metrics.counter(
            "coordinator_fencing_tokens_total",
            "Signed fencing tokens that primaries requested, by outcome.",
            "outcome");
    private final Counter dnsQueries =
            metrics.counter("coordinator_dns_queries_total", "DNS queries, by result.", "result");

    /** @param version the release that this node runs */
    public MetricsRegistry(String version) {
        Info.builder()
                .name("coordinator_build_info")
                .help("The release that this node runs.")
                .labelNames("version")
                .register(registry)
                .setLabelValues(version);
        JvmMetrics.builder().register(registry);
    }

    public CheckInMetrics checkIns() {
        return checkIns;
    }

    public CommandBatchMetrics batches() {
        return batches;
    }

    public LeaseMetrics leases() {
        return leases;
    }

    public StateMetrics state() {
        return state;
    }

    public LinkMetrics links() {
        return links;
    }

    public WebhookMetrics webhooks() {
        return webhooks;
    }

    public StorageMetrics storage() {
        return storage;
    }

    public AccessMetrics access() {
        return access;
    }

    /** Counts a request for a signed fencing token. */
    public void recordTokenRequest(Enum<?> outcome) {
        fencingTokens.labelValues(CheckInMetrics.label(outcome)).inc();
    }

    /** Counts a DNS query. */
    public void recordDnsQuery(Enum<?> result) {
        dnsQueries.labelValues(CheckInMetrics.label(result)).inc();
    }

    /**
     * Registers the gauges of the log position and the node's status. Both suppliers are called at every scrape and
     * must not block.
     */
    public void registerGauges(Supplier<LogPosition> position, Supplier<NodeStatus> status) {
        metrics.gauge(
                "coordinator_raft_leading",
                "1 on the leader, else 0.",
                () -> position.get().leading() ? 1 : 0);
        metrics.gauge(
                "coordinator_raft_has_leader",
                "1 while this node knows the leader, else 0.",
                () -> position.get().hasLeader() ? 1 : 0);
        metrics.gauge(
                "coordinator_raft_term",
                "The highest Raft term that this node knows.",
                () -> position.get().term());
        metrics.gauge(
                "coordinator_raft_last_log_index",
                "The last log entry stored on this node.",
                () -> position.get().stored());
        metrics.gauge(
                "coordinator_raft_committed_index",
                "The last log entry that this node knows to be committed.",
                () -> position.get().committed());
        metrics.gauge(
                "coordinator_raft_applied_index",
                "The last log entry applied on this node.",
                () -> position.get().applied());
        registerStatusGauges(status);
    }

    /** Registers the comparison of the nodes' access rules. The supplier must not block. */
    public void registerDifferingAccessRules(LongSupplier nodes) {
        metrics.gauge(
                "coordinator_access_differing_nodes",
                "Other nodes that respond, and whose access rules differ from those of this node.",
                nodes::getAsLong);
    }

    /** Registers the metrics of the last backup. Both suppliers must not block. */
    public void registerLastBackup(LongSupplier savedSeconds, LongSupplier maxAgeSeconds, BooleanSupplier isExpected) {
        metrics.gauge(
                "coordinator_backup_expected",
                "1 if the access rules have a caller for backups.",
                () -> isExpected.getAsBoolean() ? 1 : 0);
        metrics.gauge(
                "coordinator_backup_last_timestamp_seconds",
                "When coordctl last told this node that it has stored a backup, in seconds since 1970; 0: never.",
                savedSeconds::getAsLong);
        metrics.gauge(
                "coordinator_backup_max_age_seconds",
                "Age at which that backup is overdue; 0: never.",
                maxAgeSeconds::getAsLong);
    }

    /** Registers the metrics of the rules and their upgrade. The supplier must not block. */
    public void registerUpgrade(Supplier<UpgradeFigures> upgrade) {
        metrics.gauge(
                "coordinator_rules_version",
                "The active version of the lease rules; 0 while this node can't tell.",
                () -> upgrade.get().activeRules());
        metrics.gauge(
                "coordinator_rules_newest_version",
                "The newest version of the lease rules that this node supports.",
                () -> upgrade.get().newestRules());
        metrics.gauge(
                "coordinator_upgrade_finalization_timestamp_seconds",
                "When the leader will finalize the upgrade, in seconds since 1970; 0: there is no upgrade, or no date yet.",
                () -> upgrade.get().finalizationSeconds());
        metrics.gauge(
                "coordinator_upgrade_held",
                "1 while an operator holds the upgrade, else 0.",
                () -> upgrade.get().isHeld() ? 1 : 0);
        metrics.gauge(
                "coordinator_upgrade_blocked",
                "1 while the upgrade is overdue because of a node that is older or is not reached, else 0.",
                () -> upgrade.get().isBlocked() ? 1 : 0);
    }

    /** Registers the metrics of a node that is held up. Both suppliers must not block. */
    public void registerStalls(BooleanSupplier stalled, LongSupplier droppedLogLines) {
        metrics.gauge(
                "coordinator_node_stalled",
                "1 while this node makes no progress and leaves its clients to the other nodes, else 0.",
                () -> stalled.getAsBoolean() ? 1 : 0);
        CounterWithCallback.builder()
                .name("coordinator_log_lines_dropped_total")
                .help("Log lines that were dropped because standard output was not read in time.")
                .callback(out -> out.call((double) droppedLogLines.getAsLong()))
                .register(registry);
    }

    private void registerStatusGauges(Supplier<NodeStatus> status) {
        metrics.gauge(
                "coordinator_disk_free_bytes",
                "Free bytes of the file system with the data directory.",
                () -> status.get().diskFreeBytes());
        metrics.gauge(
                "coordinator_disk_bytes",
                "Size of the file system with the data directory.",
                () -> status.get().diskTotalBytes());
        metrics.gauge(
                "coordinator_log_write_longest_seconds",
                "The longest log write of the last minute; a write in progress counts with its duration so far.",
                () -> status.get().longestWriteSeconds());
        metrics.labeledGauge(
                "coordinator_raft_voter_heard",
                "On the leader: 1 if that voter has responded within the last election timeout, else 0.",
                "node",
                () -> flags(status.get().voterReachable()));
        metrics.labeledGauge(
                "coordinator_certificate_end_timestamp_seconds",
                "Earliest expiry among the certificates that a listener uses and trusts.",
                "listener",
                () -> numbers(status.get().certificateEnds()));
        metrics.labeledGauge(
                "coordinator_certificate_warning_timestamp_seconds",
                "When the first of these certificates needs attention: 30 days before its end, or in the last quarter of a short lifetime.",
                "listener",
                () -> numbers(status.get().certificateWarnings()));
        metrics.labeledGauge(
                "coordinator_certificate_failing",
                "1 while a listener's certificate files can't be used and it continues with the previous ones, else 0.",
                "listener",
                () -> flags(status.get().certificateFailures()));
        metrics.gauge(
                "coordinator_sessions",
                "Open sessions (streams of check-ins) on this node.",
                () -> status.get().sessions());
        metrics.gauge(
                "coordinator_watches",
                "Open watches on this node, over gRPC and HTTP.",
                () -> status.get().watches());
        metrics.gauge(
                "coordinator_waiting_check_ins",
                "Long-polling check-ins over HTTP that wait for a change on this node.",
                () -> status.get().waitingCheckIns());
        metrics.labeledGauge(
                "coordinator_connections",
                "Open client connections on this node.",
                "edge",
                () -> numbers(status.get().connections()));
        metrics.gauge(
                "coordinator_held_bytes",
                "Memory held by incomplete requests and unread responses, beyond the allowance of each connection.",
                () -> status.get().heldBytes());
    }

    private static Stream<Point> flags(Map<String, Boolean> byLabel) {
        return byLabel.entrySet().stream().map(each -> Point.of(each.getKey(), each.getValue()));
    }

    private static Stream<Point> numbers(Map<String, ? extends Number> byLabel) {
        return byLabel.entrySet().stream().map(each -> Point.of(each.getKey(), each.getValue()));
    }

    /**
     * Renders the present values of all metrics.
     *
     * @param accept the value of HTTP's {@code Accept} header: selects OpenMetrics, or else Prometheus' text format
     */
    public MetricsPage render(String accept) {
        // A Prometheus server that prefers protobuf also accepts text. Protobuf is not offered, because its writer
        // needs another library.
        OpenMetricsTextFormatWriter openMetrics = formats.getOpenMetricsTextFormatWriter();
        ExpositionFormatWriter writer =
                openMetrics.accepts(accept) ? openMetrics : formats.getPrometheusTextFormatWriter();
        ByteArrayOutputStream out = new ByteArrayOutputStream(16 << 10);
        try {
            writer.write(out, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new MetricsPage(writer.getContentType(), out.toString(StandardCharsets.UTF_8));
    }

    /**
     * The rendered metrics.
     *
     * @param type the HTTP content type
     */
    public record MetricsPage(String type, String text) {}

    /**
     * Versions of the lease rules, and the upgrade from one to the other.
     *
     * @param finalizationSeconds in Unix time; 0 if there is no date
     */
    public record UpgradeFigures(
            int activeRules, int newestRules, long finalizationSeconds, boolean isHeld, boolean isBlocked) {}

    /**
     * Position of a node in the log.
     *
     * @param leading whether this node is the leader
     * @param hasLeader whether this node knows the leader, which may be itself
     * @param stored the last entry stored on this node
     * @param committed the last entry that this node knows to be committed
     * @param applied the last entry applied on this node
     */
    public record LogPosition(
            boolean leading, boolean hasLeader, long term, long stored, long committed, long applied) {}

    /**
     * Status of a node at one moment.
     *
     * @param diskFreeBytes of the file system with the data directory
     * @param diskTotalBytes 0 if unknown
     * @param longestWriteSeconds the longest log write of the last minute; a write in progress counts with its duration so
     *     far
     * @param voterReachable by voter, whether it has responded to the leader lately; empty on a node that does not lead
     * @param certificateEnds by listener, the earliest expiry among the certificates that it uses and trusts, in seconds
     *     of Unix time
     * @param certificateWarnings by listener, from when one of these certificates needs attention, in the same unit
     * @param certificateFailures by listener, whether the present content of its files can't be used
     * @param sessions open streams of check-ins
     * @param watches open watches, over gRPC and HTTP
     * @param waitingCheckIns long-polling check-ins over HTTP
     * @param connections open connections, by {@code grpc} and {@code http}
     * @param heldBytes memory held by incomplete requests and unread responses
     */
    public record NodeStatus(
            long diskFreeBytes,
            long diskTotalBytes,
            double longestWriteSeconds,
            Map<String, Boolean> voterReachable,
            Map<String, Long> certificateEnds,
            Map<String, Long> certificateWarnings,
            Map<String, Boolean> certificateFailures,
            int sessions,
            int watches,
            int waitingCheckIns,
            Map<String, Integer> connections,
            long heldBytes) {

        public NodeStatus {
            voterReachable = Map.copyOf(voterReachable);
            certificateEnds = Map.copyOf(certificateEnds);
            certificateWarnings = Map.copyOf(certificateWarnings);
            certificateFailures = Map.copyOf(certificateFailures);
            connections = Map.copyOf(connections);
        }
    }
}
