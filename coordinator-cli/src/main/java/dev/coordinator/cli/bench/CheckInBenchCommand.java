package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.BenchEnvironment.BenchException;
import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.common.text.DurationText;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "check-ins",
        description = {
            "Measure check-ins of many instances, as fast as possible or at a fixed rate.",
            "Without --rate, each response is followed by the next check-in, which shows the maximum "
                    + "throughput. With --rate, latencies count from when a check-in was due, which shows what "
                    + "instances experience.",
        },
        footer = {
            "",
            "  coordctl bench check-ins --in-flight 256",
            "  coordctl bench check-ins --rate 10000 --duration 1m",
            "  coordctl bench check-ins --by unary --through followers",
            "  coordctl bench check-ins --by http --http 10.0.0.1:7402,10.0.0.2:7402",
        })
public final class CheckInBenchCommand extends CliCommand {

    private static final Duration MIN = Duration.ofMillis(1);
    private static final Duration MAX = Duration.ofHours(1);
    private static final int MAX_RATE = 1_000_000;

    @Option(
            names = "--by",
            paramLabel = "WAY",
            defaultValue = "session",
            description = "How to send check-ins. session: one stream per connection, as an agent does. unary: one "
                    + "gRPC call each. http: one HTTP request each, one at a time per connection. Default: "
                    + "${DEFAULT-VALUE}.")
    private CallStyle callStyle = CallStyle.session;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT,...",
            description = "HTTP addresses of the nodes, in plaintext; required for --by http, which ignores --through.")
    @Nullable
    private String http;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "0",
            description = "Check-ins per second, limited by --in-flight. Default: as fast as possible.")
    private int rate;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Duration of the measurement, at most 1h. Default: ${DEFAULT-VALUE}.")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Duration of the unmeasured load before it, at most 1h. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp = Duration.ZERO;

    @Mixin
    private final LoadOptions load = new LoadOptions();

    @Override
    public Integer call() {
        load.check();
        CommonOptions.requireRange("--rate", rate, 0, MAX_RATE);
        CommonOptions.requireRange("--duration", duration, MIN, MAX);
        if (!warmUp.isZero()) {
            CommonOptions.requireRange("--warm-up", warmUp, MIN, MAX);
        }
        List<TcpEndpoint> ports = httpPorts();
        return BenchEnvironment.run(context, load.amongOthers, environment -> measure(environment, ports))
                .code();
    }

    private List<TcpEndpoint> httpPorts() {
        if ((callStyle == CallStyle.http) != (http != null)) {
            throw new UsageException("--by http and --http must be used together.");
        }
        return httpPorts(http);
    }

    /** Reads the value of --http. */
    static List<TcpEndpoint> httpPorts(@Nullable String http) {
        if (http == null) {
            return List.of();
        }
        try {
            return Endpoint.parseAll(http).stream().map(TcpEndpoint.class::cast).toList();
        } catch (IllegalArgumentException | ClassCastException _) {
            throw new UsageException("--http must be a list of HOST:PORT,..., not " + http + ".");
        }
    }

    private BenchReport measure(BenchEnvironment environment, List<TcpEndpoint> ports) {
        int connections = callStyle == CallStyle.http ? load.inFlight : load.usedConnections();
        LoadGenerator.ClientFactory clientFactory = callStyle.clientFactory(environment, ports, load.nodes);
        try (LoadGenerator generator = new LoadGenerator(
                environment.time(), connections, load.simulatedInstances(environment.prefix()), clientFactory)) {
            environment.onStop(generator::stop);
            Measurement measurement = new Measurement(environment);
            Duration period = rate == 0 ? Duration.ZERO : Duration.ofSeconds(1).dividedBy(rate);
            LatencyRecorder registration = generator.runPhase(
                    LoadPhase.once(environment.time(), load.inFlight, load.registrationTimeout()),
                    measurement.countProgress(load.instanceCount(), "instances have checked in"));
            if (!environment.isStopped()) {
                requireRegistered(registration);
            }
            generator.runPhase(
                    LoadPhase.lasting(environment.time(), warmUp, load.inFlight, period),
                    measurement.rateProgress(warmUp, "check-ins/s, warming up"));
            return measurement.measure(
                    describe(connections),
                    "check-in",
                    duration,
                    () -> generator.runPhase(
                            LoadPhase.lasting(environment.time(), duration, load.inFlight, period),
                            measurement.rateProgress(duration, "check-ins/s")));
        }
    }

    private static void requireRegistered(LatencyRecorder registration) {
        if (registration.responses() == 0 && registration.failed() > 0) {
            throw new BenchException("No instance could check in: "
                    + String.join("; ", registration.failures().keySet()));
        }
    }

    private String describe(int connections) {
        return "Check-ins by " + callStyle + " over " + Formats.count(connections, "connection") + ", "
                + (rate == 0
                        ? load.inFlight + " in flight"
                        : rate + " per second, at most " + load.inFlight + " in flight")
                + ", " + Formats.count(load.pools, "pool") + " of " + Formats.count(load.instances, "instance")
                + ", for "
                + DurationText.exact(duration.toMillis());
    }
}
