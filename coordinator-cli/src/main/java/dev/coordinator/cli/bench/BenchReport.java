package dev.coordinator.cli.bench;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import dev.coordinator.cli.cluster.ClusterStatus;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.GetMetricsResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Results of a benchmark.
 *
 * @param what description of the load, as a sentence without its full stop
 * @param noun what was counted, in the singular
 * @param time duration of the measurement
 * @param nodes resource usage of each node
 * @param ownCpu processor time that coordctl used
 * @param figures further results of one kind of benchmark
 */
record BenchReport(
        String what,
        String noun,
        Duration time,
        LatencyRecorder latencyRecorder,
        List<NodeUsage> nodes,
        Duration ownCpu,
        List<Figure> figures) {

    private static final double MICROS = 1e6;

    BenchReport {
        nodes = List.copyOf(nodes);
        figures = List.copyOf(figures);
    }

    /** Result with its key and value for JSON, and its line for people. */
    record Figure(String key, double value, String line) {

        static Figure count(String key, String label, long count) {
            return new Figure(key, (double) count, label + ": " + count);
        }

        static Figure time(String key, String label, Duration time) {
            return new Figure(key, time.toMillis() / 1e3, label + ": " + LatencyFormat.of(time.toNanos()));
        }
    }

    BenchReport with(List<Figure> more) {
        return new BenchReport(what, noun, time, latencyRecorder, nodes, ownCpu, more);
    }

    double perSecond() {
        return latencyRecorder.responses() / seconds(time);
    }

    private static double seconds(Duration duration) {
        return Math.max(1, duration.toNanos()) / 1e9;
    }

    List<String> lines(TextLayout layout) {
        List<String> lines = new ArrayList<>(layout.lines(what + "."));
        lines.addAll(layout.lines(String.format(
                Locale.ROOT,
                "%.0f %ss/s: %s in %s, %s.",
                perSecond(),
                noun,
                Formats.count(latencyRecorder.responses(), noun),
                DurationText.rough(time.toMillis()),
                latencyRecorder.failed() == 0 ? "none failed" : latencyRecorder.failed() + " failed")));
        latencyRecorder.failures().entrySet().stream()
                .sorted((one, other) -> Long.compare(other.getValue(), one.getValue()))
                .forEach(failure -> lines.addAll(layout.lines("  " + failure.getValue() + " x " + failure.getKey())));
        figures.forEach(figure -> lines.addAll(layout.lines("  " + figure.line())));
        lines.add("");
        lines.addAll(latencies().lines(layout));
        if (!nodes.isEmpty()) {
            lines.add("");
            lines.addAll(nodeUsages().lines(layout));
        }
        lines.addAll(layout.lines("coordctl itself used " + cpuPercent(ownCpu.toNanos() / 1e9) + " of a processor."));
        return lines;
    }

    private Table latencies() {
        Table table = new Table("LATENCY", "P50", "P90", "P99", "P99.9", "LONGEST");
        table.add(Stream.concat(
                        Stream.of(noun),
                        Stream.of(
                                        latencyRecorder.percentile(50),
                                        latencyRecorder.percentile(90),
                                        latencyRecorder.percentile(99),
                                        latencyRecorder.percentile(99.9),
                                        latencyRecorder.longest())
                                .map(LatencyFormat::of))
                .map(Cell::of)
                .toList());
        return table;
    }

    private Table nodeUsages() {
        return new Columns<NodeUsage>()
                .add("NODE", NodeUsage::node)
                .add("ROLE", node -> node.leads() ? "leader" : "follower")
                .add("CPU", node -> cpuPercent(node.cpuSeconds()))
                .add(
                        "CPU PER " + noun.toUpperCase(Locale.ROOT),
                        node -> String.format(Locale.ROOT, "%.1fus", cpuMicros(node)))
                .add("MEMORY", node -> Formats.bytes((long) node.residentBytes()))
                .add(
                        "GROUP",
                        node -> node.groups() > 0
                                ? String.format(Locale.ROOT, "%.1f", node.commands() / node.groups())
                                : "")
                .of(nodes);
    }

    private String cpuPercent(double cpuSeconds) {
        return String.format(Locale.ROOT, "%.0f %%", 100 * cpuSeconds / seconds(time));
    }

    private double cpuMicros(NodeUsage node) {
        return latencyRecorder.responses() == 0 ? 0 : MICROS * node.cpuSeconds() / latencyRecorder.responses();
    }

    /** The report for scripts: numbers are JSON numbers, times are in milliseconds. */
    Struct json() {
        Struct.Builder json = Struct.newBuilder();
        figures.forEach(figure -> json.putFields(figure.key(), Values.of(figure.value())));
        return json.putFields("what", Values.of(what))
                .putFields("seconds", Values.of(seconds(time)))
                .putFields("perSecond", Values.of(perSecond()))
                .putFields("answered", Values.of((double) latencyRecorder.responses()))
                .putFields("failed", Values.of((double) latencyRecorder.failed()))
                .putFields(
                        "failures",
                        Values.of(latencyRecorder.failures().entrySet().stream()
                                .map(failure -> Values.of(Structs.of(
                                        "why", Values.of(failure.getKey()),
                                        "times", Values.of((double) failure.getValue()))))
                                .toList()))
                .putFields("latencyMs", Values.of(latenciesJson()))
                .putFields("nodes", Values.of(nodes.stream().map(this::json).toList()))
                .putFields("ownCpuSeconds", Values.of(ownCpu.toNanos() / 1e9))
                .build();
    }

    private Value json(NodeUsage node) {
        return Values.of(Struct.newBuilder()
                .putFields("node", Values.of(node.node()))
                .putFields("leads", Values.of(node.leads()))
                .putFields("cpuSeconds", Values.of(node.cpuSeconds()))
                .putFields("cpuMicrosEach", Values.of(cpuMicros(node)))
                .putFields("residentBytes", Values.of(node.residentBytes()))
                .putFields("groups", Values.of(node.groups()))
                .putFields("groupedCommands", Values.of(node.commands()))
                .build());
    }

    private Struct latenciesJson() {
        return Struct.newBuilder()
                .putFields("p50", Values.of(LatencyFormat.millis(latencyRecorder.percentile(50))))
                .putFields("p90", Values.of(LatencyFormat.millis(latencyRecorder.percentile(90))))
                .putFields("p99", Values.of(LatencyFormat.millis(latencyRecorder.percentile(99))))
                .putFields("p999", Values.of(LatencyFormat.millis(latencyRecorder.percentile(99.9))))
                .putFields("longest", Values.of(LatencyFormat.millis(latencyRecorder.longest())))
                .build();
    }

    /** Format for latencies: three digits, in milliseconds up to ten seconds. */
    static final class LatencyFormat {

        private static final double NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

        private LatencyFormat() {}

        static double millis(long nanos) {
            return nanos / NANOS_PER_MILLI;
        }

        static String of(long nanos) {
            double millis = millis(nanos);
            if (millis >= 10_000) {
                return String.format(Locale.ROOT, "%.1fs", millis / 1000);
            }
            return String.format(Locale.ROOT, millis < 10 ? "%.2fms" : millis < 100 ? "%.1fms" : "%.0fms", millis);
        }
    }

    /**
     * Resource usage of a node, from its metrics.
     *
     * @param cpuSeconds processor time since its start
     * @param residentBytes memory now
     * @param groups log entries that it has written as the leader
     * @param commands number of commands in them
     */
    record NodeUsage(
            String node, boolean leads, double cpuSeconds, double residentBytes, double groups, double commands) {

        /** Reads the metrics of the nodes that respond, ordered by name. */
        static List<NodeUsage> read(ClusterClient cluster) {
            ClusterStatus clusterStatus = ClusterStatus.collect(cluster);
            String leader = QuorumStatus.of(clusterStatus.nodes()).leader();
            Map<Endpoint, CallResult<GetMetricsResponse>> results = cluster.callEach(
                    clusterStatus.endpointsByNode().values(),
                    ClusterServiceGrpc.getGetMetricsMethod(),
                    GetMetricsRequest.getDefaultInstance(),
                    cluster.timeout());
            return new TreeMap<>(clusterStatus.endpointsByNode())
                    .entrySet().stream()
                            .flatMap(node -> Objects.requireNonNull(results.get(node.getValue())).response().stream()
                                    .map(metrics ->
                                            of(node.getKey(), node.getKey().equals(leader), metrics.getText())))
                            .toList();
        }

        static NodeUsage of(String node, boolean leads, String metrics) {
            return new NodeUsage(
                    node,
                    leads,
                    value(metrics, "process_cpu_seconds_total"),
                    value(metrics, "process_resident_memory_bytes"),
                    value(metrics, "coordinator_group_commands_count"),
                    value(metrics, "coordinator_group_commands_sum"));
        }

        /** Value of a metric without labels; 0 if it is missing. */
        static double value(String metrics, String name) {
            return metrics.lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                    .findFirst()
                    .orElse(0);
        }

        /** Usage since an earlier reading; memory is the current value. */
        NodeUsage since(NodeUsage earlier) {
            return new NodeUsage(
                    node,
                    leads,
                    cpuSeconds - earlier.cpuSeconds,
                    residentBytes,
                    groups - earlier.groups,
                    commands - earlier.commands);
        }

        /** Usage between two readings, of the nodes in both. */
        static List<NodeUsage> between(List<NodeUsage> before, List<NodeUsage> after) {
            return after.stream()
                    .flatMap(now -> before.stream()
                            .filter(then -> then.node.equals(now.node))
                            .map(now::since))
                    .toList();
        }
    }
}
