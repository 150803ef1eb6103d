package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.BenchReport.LatencyFormat;
import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.time.Time;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of a site beside etcd: three nodes with default settings and mutual TLS, and instances with a connection
 * each. It fails if an answer is no renewal, a lease is lost, or instances stay without service.
 *
 * <p>{@code docs/operate/sizing.md} says how it is run: {@code -Plong -Drun=site}
 */
@Tag("site")
final class SiteFigures {

    private static final Duration RAMP = Duration.ofSeconds(30);
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("site.warm-up", 35));
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("site.measured", 60));
    private static final Duration PATIENCE = Duration.ofSeconds(100);
    private static final Duration AS_ASKED = Duration.ofHours(1);
    private static final List<Integer> SIZES = Stream.of(
                    System.getProperty("site.instances", "3000,9000").split(","))
            .map(Integer::valueOf)
            .toList();

    /** Instances that connect at the same time in a storm: more than the nodes let begin, so that their queues decide. */
    private static final int STORM = Integer.getInteger("site.connecting", 1_024);

    private static final int CONNECTED = 300;

    @TempDir
    Path folder;

    private final TestAuthority authority = new TestAuthority("An authority");

    private record Usage(double processors, long residentMib, Duration recovery) {}

    @Test
    void steadyLoadAndTheDeathOfAFollower() throws Exception {
        for (int instances : SIZES) {
            NodeCluster nodes = startNodes();
            Usage own;
            try (Site site = start(instances, sessions(nodes), RAMP)) {
                List<ProcessHandle> processes = IntStream.range(0, 3)
                        .mapToObj(node -> nodes.process(node).handle())
                        .toList();
                own = measure("coordinator", instances, site, processes, (nodes.awaitLeader() + 1) % 3);
                assertThat(site.totals().primaries()).isEqualTo(site.pools());
            } finally {
                nodes.stop();
            }
            Usage peer = measureEtcd(instances, nodes.tls());
            System.out.printf(
                    Locale.ROOT,
                    "SITE %d instances, x etcd: processor %.2f, memory %.2f, recovery %.2f%n",
                    instances,
                    own.processors() / peer.processors(),
                    (double) own.residentMib() / peer.residentMib(),
                    (double) own.recovery().toMillis() / peer.recovery().toMillis());
        }
    }

    private Usage measureEtcd(int instances, ClientTls tls) throws Exception {
        try (EtcdNodes etcd = new EtcdNodes(Files.createTempDirectory(folder, "etcd"), Optional.of(tls))) {
            SiteConnections connections = connections(etcd.addresses(), tls);
            int follower = etcd.addresses().indexOf(etcd.followers().get(0));
            try (Site site = start(
                    instances,
                    (instance, node, loop, listener) ->
                            new EtcdSiteClient(connections.channel(instance, node, loop), loop, listener),
                    RAMP)) {
                return measure("etcd", instances, site, etcd.processes(), follower);
            }
        }
    }

    @Test
    void allConnectAtOnceToNodesThatHaveJustStarted() throws Exception {
        int instances = SIZES.get(SIZES.size() - 1);
        for (int run = 0; run < Integer.getInteger("site.starts", 10); run++) {
            NodeCluster nodes = startNodes();
            try (Site site = storm(instances, nodes)) {
                long failed = site.run(PATIENCE, totals -> totals.served() == instances, part -> {})
                        .failed();
                System.out.printf(
                        "SITE %d instances at once: %d served after %d ms, %d failed attempts%n",
                        instances, site.totals().served(), site.totals().start().toMillis(), failed);
                assertServed(site, instances);
            } finally {
                nodes.stop();
            }
        }
    }

    @Test
    void connectedInstancesAreServedWhileThousandsConnect() throws Exception {
        int instances = SIZES.get(SIZES.size() - 1) - CONNECTED;
        NodeCluster nodes = startNodes();
        try (Site connected = new Site(
                Time.system(),
                "site-",
                CONNECTED,
                3,
                sessions(nodes),
                Duration.ZERO,
                Duration.ofSeconds(2),
                ConnectTurns.USUAL)) {
            connected.run(PATIENCE, totals -> totals.served() == CONNECTED, part -> {});
            connected.run(WARM_UP, totals -> false, part -> {});
            LatencyRecorder before = connected.run(WARM_UP, totals -> false, part -> {});
            try (Site site = storm(instances, nodes)) {
                LatencyRecorder during =
                        connected.run(PATIENCE, totals -> site.totals().served() == instances, part -> {});
                System.out.printf(
                        "SITE %d connected instances while %d connect: p99 %s, before %s%n",
                        CONNECTED,
                        instances,
                        LatencyFormat.of(during.percentile(99)),
                        LatencyFormat.of(before.percentile(99)));
                assertThat(during.failed()).isZero();
                assertServed(site, instances);
                assertServed(connected, CONNECTED);
            }
        } finally {
            nodes.stop();
        }
    }

    private static void assertServed(Site site, int instances) {
        SiteTotals totals = site.totals();
        assertThat(totals.unexpected()).isEmpty();
        assertThat(totals.served()).isEqualTo(instances);
        assertThat(totals.lostLeases()).isZero();
    }

    /** With BoringSSL, and without a check of the nodes' certificates. Otherwise this process would be the slowest part of every reconnection. The work of the nodes is the same. */
    private static SiteConnections connections(List<String> addresses, ClientTls tls) throws SSLException {
        List<TcpEndpoint> nodes = Endpoint.parseAll(String.join(",", addresses)).stream()
                .map(TcpEndpoint.class::cast)
                .toList();
        ClientTls.Own own = tls.own().orElseThrow();
        SslContext context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.OPENSSL)
                .protocols("TLSv1.3")
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .keyManager(own.certificate().toFile(), own.key().toFile())
                .build();
        return new SiteConnections(
                nodes, NettySslContextChannelCredentials.create(context), Optional.empty(), Optional.empty());
    }

    private static Site start(int instances, SiteInstance.Connector connector, Duration ramp) {
        return new Site(Time.system(), "site-", instances, 3, connector, ramp, AS_ASKED, ConnectTurns.USUAL);
    }

    private static Site storm(int instances, NodeCluster nodes) throws SSLException {
        return new Site(Time.system(), "storm-", instances, 3, sessions(nodes), Duration.ZERO, AS_ASKED, STORM);
    }

    private static SiteInstance.Connector sessions(NodeCluster nodes) throws SSLException {
        return connections(List.of(nodes.endpoints()), nodes.tls())::session;
    }

    private NodeCluster startNodes() throws Exception {
        return ClusterSpec.nodes(3)
                .withTls(authority)
                .requiringClientCertificates()
                .start(Files.createTempDirectory(folder, "nodes"));
    }

    private static Usage measure(String server, int instances, Site site, List<ProcessHandle> nodes, int victim)
            throws IOException {
        site.run(RAMP.plus(PATIENCE), totals -> totals.served() == instances, part -> {});
        site.run(WARM_UP, totals -> false, part -> {});
        long before = processorMillis(nodes);
        LatencyRecorder steady = site.run(MEASURED, totals -> false, part -> {});
        double processors = (double) (processorMillis(nodes) - before) / MEASURED.toMillis();
        long resident = 0;
        for (ProcessHandle node : nodes) {
            resident += residentMib(node);
        }
        int earlier = site.totals().interruptions();

        long killed = System.nanoTime();
        nodes.get(victim).destroyForcibly();
        site.run(
                PATIENCE,
                totals -> totals.interruptions() - earlier >= instances / 4 && totals.waiting() == 0,
                part -> {});
        Usage usage = new Usage(processors, resident / nodes.size(), Duration.ofNanos(System.nanoTime() - killed));

        SiteTotals totals = site.totals();
        System.out.printf(
                Locale.ROOT,
                "SITE %-11s %d instances: processor %.1f %%, %d MiB per node, p99 %s, %d failed; %d served again after %.1f s%n",
                server,
                instances,
                100 * processors,
                usage.residentMib(),
                LatencyFormat.of(steady.percentile(99)),
                steady.failed(),
                totals.interruptions() - earlier,
                usage.recovery().toMillis() / 1e3);
        assertServed(site, instances);
        assertThat(totals.waiting()).isZero();
        assertThat(steady.responses() * 30.0 / MEASURED.toSeconds() / instances)
                .as("renewals per interval")
                .isBetween(0.8, 1.2);
        return usage;
    }

    private static long processorMillis(List<ProcessHandle> nodes) {
        return nodes.stream()
                .mapToLong(node -> node.info().totalCpuDuration().orElseThrow().toMillis())
                .sum();
    }

    private static long residentMib(ProcessHandle node) throws IOException {
        String status = Files.readString(Path.of("/proc", Long.toString(node.pid()), "status"));
        return Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1")) / 1_024;
    }
}
