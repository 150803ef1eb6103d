package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.cli.bench.CheckInClient.UnaryCheckInClient;
import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.system.harness.CpuQuota;
import dev.coordinator.testing.FreePorts;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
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
 * Benchmark of the most renewals per second, beside etcd's committed writes and its keep-alives, which it doesn't commit.
 * All use mutual TLS, on the same machine and under the same load. A gRPC echo server without TLS shows the limit of the
 * load generator. Prints the figures and asserts no time.
 *
 * <p>Run it with {@code -Plong -Drun=peers}
 */
@Tag("peers")
final class PeerFigures {

    private static final List<Integer> STREAMS_IN_FLIGHT = Stream.of(
                    System.getProperty("peers.in-flight", "64,1024").split(","))
            .map(Integer::valueOf)
            .toList();
    private static final int RUNS = Integer.getInteger("peers.runs", 3);

    @TempDir
    Path folder;

    private final ComparisonTable table = new ComparisonTable("PEERS", "etcd");
    private final PeakLoad load = new PeakLoad();
    private CpuQuota quota;
    private ComparedClusters clusters;
    private EtcdNodes etcd;
    private Process echo;
    private String echoing;

    @BeforeEach
    void start() throws Exception {
        quota = new CpuQuota(CpuQuota.HALF_A_CORE);
        clusters = new ComparedClusters(folder);
        etcd = clusters.etcd();
        int port = FreePorts.draw();
        echoing = "127.0.0.1:" + port;
        echo = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        EchoNode.class.getName(),
                        Integer.toString(port))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("echo.log").toFile())
                .start();
        etcd.grant(PeakLoad.INSTANCES);
        quota.limit(clusters.own().processes());
        quota.limit(etcd.processes());
        System.out.println("PEERS " + quota);
    }

    @AfterEach
    void stop() throws Exception {
        table.printMedians();
        clusters.close();
        echo.destroyForcibly().waitFor();
        quota.close();
    }

    @Test
    void streams() {
        for (int run = 0; run < RUNS; run++) {
            for (int inFlight : STREAMS_IN_FLIGHT) {
                double puts = load.measure("etcd's Put", inFlight, puts());
                double renewals =
                        load.measure("etcd", inFlight, etcd(MethodType.BIDI_STREAMING, List.of(etcd.leader())));
                double checkIns = load.measure(
                        "coordinator",
                        inFlight,
                        checkIns(CallStyle.session, NodeSelection.leader),
                        SimulatedInstance::hasHandle);
                table.add(inFlight + " in flight, renewals per second beside committed writes", puts, checkIns);
                table.add(inFlight + " in flight, renewals per second beside keep-alives", renewals, checkIns);
            }
        }
    }

    @Test
    void streamsThroughFollowers() {
        for (int inFlight : new int[] {64, 256}) {
            double renewals = load.measure("etcd", inFlight, etcd(MethodType.BIDI_STREAMING, etcd.followers()));
            double checkIns = load.measure(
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
            double echoes = load.measure("echo", inFlight, echo(MethodType.UNARY));
            double renewals = load.measure("etcd", inFlight, etcd(MethodType.UNARY, List.of(etcd.leader())));
            double checkIns = load.measure(
                    "coordinator",
                    inFlight,
                    checkIns(CallStyle.unary, NodeSelection.leader),
                    simulatedInstance -> simulatedInstance.lastResponse().getNonce() == 0);
            ratios("a call for each", inFlight, checkIns, renewals, echoes);
        }
    }

    private LoadGenerator.ClientFactory checkIns(CallStyle callStyle, NodeSelection nodeSelection) {
        int leader = clusters.own().awaitLeader();
        List<String> to = IntStream.range(0, 3)
                .filter(node -> (node == leader) == (nodeSelection == NodeSelection.leader))
                .mapToObj(clusters.own()::api)
                .toList();
        return (worker, loop, responseListener) -> callStyle == CallStyle.session
                ? new SessionCheckInClient(open(to, worker, loop), loop, responseListener)
                : new UnaryCheckInClient(open(to, worker, loop), loop, responseListener);
    }

    private LoadGenerator.ClientFactory etcd(MethodType type, List<String> to) {
        return foreign(
                to,
                ComparisonProtocol.keepAlive(type),
                simulatedInstance -> ComparisonProtocol.keepAlive(Long.parseLong(simulatedInstance.instance())),
                ComparisonProtocol::isKept);
    }

    private LoadGenerator.ClientFactory puts() {
        return foreign(
                List.of(etcd.leader()),
                ComparisonProtocol.put(),
                simulatedInstance -> ComparisonProtocol.put(simulatedInstance.instance()),
                answer -> true);
    }

    private ManagedChannel open(List<String> to, int worker, EventLoop loop) {
        String address = to.get(worker % to.size());
        return NettyChannelBuilder.forTarget(
                        address, address.equals(echoing) ? InsecureChannelCredentials.create() : clusters.credentials())
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .build();
    }

    private LoadGenerator.ClientFactory echo(MethodType type) {
        return foreign(
                List.of(echoing), ComparisonProtocol.echo(type), simulatedInstance -> new byte[0], answer -> true);
    }

    private LoadGenerator.ClientFactory foreign(
            List<String> to,
            MethodDescriptor<byte[], byte[]> method,
            Function<SimulatedInstance, byte[]> request,
            Predicate<byte[]> success) {
        return (worker, loop, responseListener) ->
                new ComparisonClient(open(to, worker, loop), loop, responseListener, method, request, success);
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
