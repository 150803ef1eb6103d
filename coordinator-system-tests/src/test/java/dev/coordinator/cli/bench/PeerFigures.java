package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.BenchReport.LatencyFormat;
import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.cli.bench.CheckInClient.UnaryCheckInClient;
import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.time.Time;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark that compares check-ins with lease renewals in three etcd nodes, which commit none of them, and with a gRPC
 * echo server. All run on the same machine under the same load. Prints the figures and asserts no time.
 *
 * <p>{@code docs/operate/sizing.md} says how it is run: {@code -Plong -Drun=peers}
 */
@Tag("peers")
final class PeerFigures {

    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("peers.warm-up", 30));
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("peers.measured", 15));
    private static final List<Integer> STREAMS_IN_FLIGHT = Stream.of(
                    System.getProperty("peers.in-flight", "1,16,64,256,1024").split(","))
            .map(Integer::valueOf)
            .toList();
    private static final int POOLS = 1_000;
    private static final int INSTANCES = 3 * POOLS;
    private static final int CONNECTIONS = 4;

    @TempDir
    Path folder;

    private BenchNodes nodes;
    private EtcdNodes etcd;
    private Process echo;
    private String echoing;
    private int measurements;

    @BeforeEach
    void start() throws Exception {
        etcd = new EtcdNodes(folder, Optional.empty());
        int port = FreePorts.draw();
        echoing = "127.0.0.1:" + port;
        nodes = new BenchNodes(folder, Map.of());
        echo = nodes.launch(
                "echo.log",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                EchoNode.class.getName(),
                Integer.toString(port));
        etcd.grant(INSTANCES);
    }

    @AfterEach
    void stop() throws Exception {
        etcd.close();
        nodes.stage().killAll();
        echo.destroyForcibly().waitFor();
    }

    @Test
    void streams() {
        for (int inFlight : STREAMS_IN_FLIGHT) {
            double echoes = measure("echo", inFlight, echo(MethodType.BIDI_STREAMING));
            double renewals = measure("etcd", inFlight, etcd(MethodType.BIDI_STREAMING, List.of(etcd.leader())));
            double checkIns = measure(
                    "coordinator",
                    inFlight,
                    checkIns(CallStyle.session, NodeSelection.leader),
                    SimulatedInstance::hasHandle);
            ratios("streams", inFlight, checkIns, renewals, echoes);
        }
    }

    @Test
    void streamsThroughFollowers() {
        for (int inFlight : new int[] {64, 256}) {
            double renewals = measure("etcd", inFlight, etcd(MethodType.BIDI_STREAMING, etcd.followers()));
            double checkIns = measure(
                    "coordinator",
                    inFlight,
                    checkIns(CallStyle.session, NodeSelection.followers),
                    SimulatedInstance::hasHandle);
            ratios("streams through followers", inFlight, checkIns, renewals, 0);
        }
    }

    @Test
    void unaryCalls() {
        for (int inFlight : new int[] {64, 256}) {
            double echoes = measure("echo", inFlight, echo(MethodType.UNARY));
            double renewals = measure("etcd", inFlight, etcd(MethodType.UNARY, List.of(etcd.leader())));
            double checkIns = measure(
                    "coordinator",
                    inFlight,
                    checkIns(CallStyle.unary, NodeSelection.leader),
                    simulatedInstance -> !simulatedInstance.isChallenged());
            ratios("a call for each", inFlight, checkIns, renewals, echoes);
        }
    }

    private LoadGenerator.ClientFactory checkIns(CallStyle callStyle, NodeSelection nodeSelection) {
        List<String> to = nodes.addresses(nodeSelection);
        return (worker, loop, responseListener) -> callStyle == CallStyle.session
                ? new SessionCheckInClient(BenchNodes.open(to, worker, loop), loop, responseListener)
                : new UnaryCheckInClient(BenchNodes.open(to, worker, loop), loop, responseListener);
    }

    private static LoadGenerator.ClientFactory etcd(MethodType type, List<String> to) {
        return foreign(
                to,
                ComparisonProtocol.keepAlive(type),
                simulatedInstance -> ComparisonProtocol.keepAlive(Long.parseLong(simulatedInstance.instance())),
                ComparisonProtocol::isKept);
    }

    private LoadGenerator.ClientFactory echo(MethodType type) {
        return foreign(
                List.of(echoing), ComparisonProtocol.echo(type), simulatedInstance -> new byte[0], answer -> true);
    }

    private static LoadGenerator.ClientFactory foreign(
            List<String> to,
            MethodDescriptor<byte[], byte[]> method,
            Function<SimulatedInstance, byte[]> request,
            Predicate<byte[]> success) {
        return (worker, loop, responseListener) -> new ComparisonClient(
                BenchNodes.open(to, worker, loop), loop, responseListener, method, request, success);
    }

    private double measure(String server, int inFlight, LoadGenerator.ClientFactory clientFactory) {
        return measure(server, inFlight, clientFactory, simulatedInstance -> true);
    }

    /**
     * Each measurement has its own pools. In those of an earlier one, its instances would be new runs that must prove
     * themselves.
     *
     * @param accepted what must hold for each instance at the end, so that renewals were measured and nothing else
     */
    private double measure(
            String server,
            int inFlight,
            LoadGenerator.ClientFactory clientFactory,
            Predicate<SimulatedInstance> accepted) {
        String prefix = "pool-" + ++measurements + "-";
        List<SimulatedInstance> simulatedInstances = IntStream.rangeClosed(1, INSTANCES)
                .mapToObj(number ->
                        new SimulatedInstance(prefix + number % POOLS, Integer.toString(number), System.nanoTime()))
                .toList();
        try (LoadGenerator loadGenerator =
                new LoadGenerator(Time.system(), Math.min(CONNECTIONS, inFlight), simulatedInstances, clientFactory)) {
            loadGenerator.runPhase(LoadPhase.once(Time.system(), inFlight, BenchNodes.PATIENCE), answers -> {});
            loadGenerator.runPhase(LoadPhase.lasting(Time.system(), WARM_UP, inFlight, Duration.ZERO), answers -> {});
            LatencyRecorder latencyRecorder = loadGenerator.runPhase(
                    LoadPhase.lasting(Time.system(), MEASURED, inFlight, Duration.ZERO), answers -> {});
            assertThat(latencyRecorder.failures()).isEmpty();
            assertThat(simulatedInstances).allMatch(accepted);
            double perSecond = latencyRecorder.responses() / (double) MEASURED.toSeconds();
            System.out.printf(
                    Locale.ROOT,
                    "PEERS %-11s %4d in flight: %7.0f/s, p50 %s, p99 %s%n",
                    server,
                    inFlight,
                    perSecond,
                    LatencyFormat.of(latencyRecorder.percentile(50)),
                    LatencyFormat.of(latencyRecorder.percentile(99)));
            return perSecond;
        }
    }

    private static void ratios(String how, int inFlight, double checkIns, double renewals, double echoes) {
        System.out.printf(
                Locale.ROOT,
                "PEERS %s, %d in flight: %.2f x etcd%s%n",
                how,
                inFlight,
                checkIns / renewals,
                echoes == 0 ? "" : ", %.2f x the echo".formatted(checkIns / echoes));
    }
}
