package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.BenchEnvironment.BenchException;
import dev.coordinator.cli.bench.BenchReport.Figure;
import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.cli.bench.Site.SitePlan;
import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.UnixEndpoint;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.common.text.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "site",
        description = {
            "Measure instances that have a connection each and check in at their real interval.",
            "It reports latency, failed check-ins, lost leases, and the time until all instances are served. Stop "
                    + "a node during the measurement to see the time to recover. With coordctl's TLS options, each "
                    + "instance uses TLS. Each needs a file descriptor.",
        },
        footer = {
            "",
            "  coordctl bench site --instances 9000",
            "  coordctl bench site --ramp 0",
            "  coordctl bench site --http 10.0.0.1:7402,10.0.0.2:7402",
        })
public final class SiteBenchCommand extends CliCommand {

    private static final Duration MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofHours(1);
    private static final int MAX_INSTANCES = 100_000;

    /** Time after the ramp until all instances must have been served. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Option(
            names = "--instances",
            paramLabel = "N",
            defaultValue = "3000",
            description = "Instances in total, three in each pool. Default: ${DEFAULT-VALUE}.")
    private int instances;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT,...",
            description = "Check in over HTTP, at these addresses of the nodes. Default: a gRPC session each.")
    @Nullable
    private String http;

    @Option(
            names = "--ramp",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description =
                    "Time over which the instances start; 0: as fast as they can, 128 at a time. Default: ${DEFAULT-VALUE}.")
    private Duration ramp = Duration.ZERO;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "35s",
            description = "Unmeasured time after all instances were served. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp = Duration.ZERO;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "1m",
            description = "Duration of the measurement, at most 1h. Default: ${DEFAULT-VALUE}.")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description = "Check in at least this often. Default: as the cluster asks, about every 30s.")
    private Duration interval = MAX;

    @Option(
            names = "--among-others",
            description = "Run even if the cluster has other pools. Their instances are affected by the load.")
    private boolean amongOthers;

    @Override
    public Integer call() {
        CommonOptions.requireRange("--instances", instances, 1, MAX_INSTANCES);
        CommonOptions.requireRange("--ramp", ramp, Duration.ZERO, MAX);
        CommonOptions.requireRange("--warm-up", warmUp, Duration.ZERO, MAX);
        CommonOptions.requireRange("--duration", duration, MIN, MAX);
        CommonOptions.requireRange("--interval", interval, MIN, MAX);
        List<TcpEndpoint> ports = CheckInBenchCommand.httpPorts(http);
        return BenchEnvironment.run(context, amongOthers, environment -> measure(environment, ports))
                .code();
    }

    private BenchReport measure(BenchEnvironment environment, List<TcpEndpoint> ports) {
        List<TcpEndpoint> nodes = http == null ? grpcPorts(environment) : ports;
        SiteConnections connections = SiteConnections.of(nodes, context.tls(), context.token());
        SiteInstance.Connector connector = http == null ? connections::session : connections::http;
        SitePlan plan = new SitePlan(environment.prefix(), instances, nodes.size(), ramp, interval, ConnectTurns.USUAL);
        Site site = Site.start(environment.time(), plan, connector);
        Measurement measurement = new Measurement(environment);
        LongConsumer served = measurement.countProgress(instances, "instances are served");
        BenchReport report;
        LatencyRecorder start;
        try (site) {
            environment.onStop(site::stop);
            start = site.run(
                    ramp.plus(PATIENCE),
                    totals -> totals.served() == instances,
                    _ -> served.accept(site.totals().served()));
            if (site.totals().served() < instances && !environment.isStopped()) {
                throw new BenchException(
                        "Only " + site.totals().served() + " of " + instances + " instances could check in: "
                                + String.join("; ", start.failures().keySet()));
            }
            site.run(warmUp, _ -> false, progress(environment, "warming up"));
            report = measurement.measure(
                    describe(),
                    "check-in",
                    duration,
                    () -> site.run(duration, _ -> false, progress(environment, "measuring")));
        }
        SiteTotals totals = site.totals();
        if (totals.unexpected().isPresent()) {
            throw new BenchException(
                    "An instance received " + totals.unexpected().get() + ", so these were not ordinary renewals.");
        }
        return report.with(List.of(
                Figure.time("startSeconds", "all served after", totals.start()),
                Figure.count("startFailed", "failed until then", start.failed()),
                Figure.count("primaries", "primaries of " + Formats.count(site.pools(), "pool"), totals.primaries()),
                Figure.count("lostLeases", "lost leases", totals.lostLeases()),
                Figure.count("interruptions", "interruptions", totals.interruptions()),
                Figure.time("recoverySeconds", "all served again after", totals.recovery()),
                Figure.count("notRecovered", "not served again", totals.waiting())));
    }

    private static List<TcpEndpoint> grpcPorts(BenchEnvironment environment) {
        return environment.endpoints(NodeSelection.all).stream()
                .map(endpoint -> switch (endpoint) {
                    case TcpEndpoint tcp -> tcp;
                    case UnixEndpoint _ ->
                        throw new UsageException("bench site needs endpoints with a port, not " + endpoint + ".");
                })
                .toList();
    }

    private static DoubleConsumer progress(BenchEnvironment environment, String label) {
        return part -> environment.progress().update(part, label);
    }

    private String describe() {
        return Formats.count(instances, "instance") + " with a connection each, over "
                + (http == null ? "gRPC" : "HTTP")
                + (context.tls().isPresent() ? " with TLS" : " without TLS") + ", for "
                + DurationText.exact(duration.toMillis());
    }
}
