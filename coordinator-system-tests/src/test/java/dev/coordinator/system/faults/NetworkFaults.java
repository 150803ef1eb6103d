package dev.coordinator.system.faults;

import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.system.faults.check.Availability;
import dev.coordinator.system.faults.check.Event.ClientFault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.io.IOUtils;

/** Faults of the network. */
final class NetworkFaults {

    /** Above the size of a heartbeat, below that of most batches. */
    private static final int SMALL_PACKET_BYTES = 300;

    private static final int CONNECTIONS_PER_WAVE = 500;

    private static final Duration SEVERAL_ELECTIONS = Duration.ofSeconds(3);

    private NetworkFaults() {}

    /** Returns when packets have been dropped or delayed. */
    static AutoCloseable impair(Stage stage, Set<Link> links, Impairment how) throws IOException, InterruptedException {
        Network.Impaired impaired = stage.network().impair(links, how);
        Threads.waitFor("packets under " + how + " on " + links, () -> impaired.packets() > 0);
        return impaired::close;
    }

    static AutoCloseable delay(Stage stage) throws IOException, InterruptedException {
        Impairment delay = Impairment.delay(
                Duration.ofMillis(10 + stage.random.nextInt(60)), Duration.ofMillis(stage.random.nextInt(30)));
        return impair(stage, Link.between(stage.all, stage.all), delay);
    }

    static AutoCloseable isolateLeader(Stage stage) throws IOException, InterruptedException {
        return cut(stage, Link.between(impairLeader(stage), stage.all));
    }

    static AutoCloseable deafenLeader(Stage stage) throws IOException, InterruptedException {
        return cut(stage, Link.from(stage.all, impairLeader(stage)));
    }

    static AutoCloseable muteLeader(Stage stage) throws IOException, InterruptedException {
        return cut(stage, Link.from(impairLeader(stage), stage.all));
    }

    static AutoCloseable loseLargePackets(Stage stage) throws IOException, InterruptedException {
        return impair(stage, Link.from(impairLeader(stage), stage.all), Impairment.lossAbove(SMALL_PACKET_BYTES));
    }

    static AutoCloseable losePackets(Stage stage) throws IOException, InterruptedException {
        Impairment loss = Impairment.loss(10 + stage.random.nextInt(31));
        return impair(stage, Link.between(impairLeader(stage), stage.all), loss);
    }

    static AutoCloseable isolateAll(Stage stage) throws IOException, InterruptedException {
        stage.impair(stage.all);
        return cut(stage, Link.between(stage.all, stage.all));
    }

    static AutoCloseable silenceMinority(Stage stage) throws IOException, InterruptedException {
        List<Integer> minority = impairMinority(stage);
        Set<Link> links = Link.between(minority, stage.all);
        links.addAll(Link.between(
                minority, stage.clients.stream().map(client -> client.host).toList()));
        return cut(stage, links);
    }

    static AutoCloseable split(Stage stage) throws IOException, InterruptedException {
        RecordingClient primary = stage.primaryOf(Probes.MOVING);
        long from = System.nanoTime();
        List<Integer> minority = impairMinority(stage);
        Set<Link> links = Link.between(minority, stage.others(minority));
        links.addAll(Link.between(Set.of(primary.host), stage.others(minority)));
        AutoCloseable cut = cut(stage, links);
        return () -> {
            cut.close();
            stage.history.add(new ClientFault(from, System.nanoTime(), primary.instance));
        };
    }

    /** Either half is a majority with the bridge. So the bridge must serve, whichever half leads. */
    static AutoCloseable bridge(Stage stage) throws IOException, InterruptedException {
        List<Integer> order = stage.leaderFirst();
        int half = order.size() / 2;
        stage.impairWithoutOutage(order.subList(0, 2 * half));
        return cut(stage, Link.between(order.subList(0, half), order.subList(half, 2 * half)));
    }

    /** Any node may lead, and then only it and its neighbours serve. Returns when one has served. */
    static AutoCloseable ring(Stage stage) throws IOException, InterruptedException {
        List<Integer> order = stage.leaderFirst();
        Set<Link> links = new HashSet<>();
        for (int i = 0; i < order.size(); i++) {
            links.addAll(Link.between(Set.of(order.get(i)), Set.of(order.get((i + 2) % order.size()))));
        }
        stage.impair(stage.all);
        AutoCloseable cut = cut(stage, links);
        long settled = System.nanoTime() + SEVERAL_ELECTIONS.toNanos();
        Threads.awaiting("a check-in at any node of the ring")
                .atMost(Availability.BOUND)
                .until(() -> stage.all.stream().anyMatch(node -> stage.probes.hasServed(node, settled)));
        return cut;
    }

    private static AutoCloseable cut(Stage stage, Set<Link> links) throws IOException, InterruptedException {
        return impair(stage, links, Impairment.CUT);
    }

    private static List<Integer> impairLeader(Stage stage) {
        List<Integer> leader = List.of(stage.leader());
        stage.impair(leader);
        return leader;
    }

    private static List<Integer> impairMinority(Stage stage) {
        List<Integer> minority = stage.leaderFirst().subList(0, stage.all.size() / 2);
        stage.impair(minority);
        return minority;
    }

    /** Waves of connections to the leader's two ports, which send nothing and are reset after half a second. */
    static AutoCloseable storm(Stage stage) {
        int leader = stage.leader();
        List<URI> ports =
                List.of(URI.create("//" + stage.nodes.api(leader)), URI.create("//" + stage.nodes.http(leader)));
        AtomicInteger connected = new AtomicInteger();
        Thread storm = Threads.start("storm", () -> {
            while (!Thread.currentThread().isInterrupted()) {
                wave(ports, connected);
            }
        });
        Threads.waitFor("a wave of connections", () -> connected.get() >= CONNECTIONS_PER_WAVE);
        return () -> {
            storm.interrupt();
            storm.join();
        };
    }

    private static void wave(List<URI> ports, AtomicInteger connected) {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < CONNECTIONS_PER_WAVE; i++) {
                URI port = ports.get(i % ports.size());
                Socket socket = new Socket();
                sockets.add(socket);
                socket.setSoLinger(true, 0);
                socket.connect(new InetSocketAddress(port.getHost(), port.getPort()), 1_000);
                connected.incrementAndGet();
            }
        } catch (IOException downOrFull) {
            FaultDriver.log("a wave ends after " + sockets.size() + " connections: " + downOrFull);
        }
        Threads.pause(Duration.ofMillis(500));
        sockets.forEach(IOUtils::closeQuietly);
    }
}
