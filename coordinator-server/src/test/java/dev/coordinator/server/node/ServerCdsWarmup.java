package dev.coordinator.server.node;

import dev.coordinator.server.api.checkin.HandoverRehearsal;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a cluster of three nodes in one process until each has responded and leases have moved, so that {@code -XX:DumpLoadedClassList} lists
 * the classes that a node needs. {@code ClassArchiveIT} keeps that list in {@code classes.txt}, from which a class
 * archive is written.
 */
final class ServerCdsWarmup {

    private static final String HOST = "127.0.0.1";
    private static final int NODES = 3;

    /** The node whose clients use mutual TLS. */
    private static final int SECURED_NODE = 0;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private static final Time TIME = Time.system();

    private ServerCdsWarmup() {}

    /** Expects an empty folder, which the caller deletes. */
    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        List<Integer> ports = freePorts(3 * NODES);
        List<Integer> api = ports.subList(0, NODES);
        List<Integer> http = ports.subList(NODES, 2 * NODES);
        List<Integer> raft = ports.subList(2 * NODES, 3 * NODES);
        StringBuilder members = new StringBuilder();
        for (int node = 0; node < NODES; node++) {
            members.append("    - {id: n%d, api: \"%s:%d\", raft: \"%s:%d\"}%n"
                    .formatted(node, HOST, api.get(node), HOST, raft.get(node)));
        }
        WarmupCertificates.write(folder, HOST);
        String apiTls = """
            api: {tls: {certificate: "%1$s/node.crt", key: "%1$s/node.key", client_ca: "%1$s/ca.crt", client_auth: required}}\
            """.formatted(folder);
        List<String> configurations = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            Path configuration = Files.writeString(folder.resolve("n" + node + ".yaml"), """
                        node: {id: n%1$d, data_dir: "%2$s/n%1$d"}
                        http: {listen: "%3$s:%4$d"}
                        raft: {tls: {certificate: "%2$s/node.crt", key: "%2$s/node.key", ca: "%2$s/ca.crt"}}
                        %6$s
                        cluster:
                          id: training
                          nodes:
                        %5$s\
                        """.formatted(
                            node, folder, HOST, http.get(node), members, node == SECURED_NODE ? apiTls : ""));
            int status = Main.run("bootstrap", "--config", configuration.toString());
            if (status != ServerExitStatus.OK) {
                System.exit(status);
            }
            configurations.add(configuration.toString());
        }
        configurations.forEach(ServerCdsWarmup::start);
        long end = TIME.nanoTime() + TIMEOUT.toNanos();
        for (int node = 0; node < NODES; node++) {
            while (!(node == SECURED_NODE
                    ? answersWithTls(api.get(node), folder)
                    : answers(http.get(node), api.get(node)))) {
                if (TIME.nanoTime() - end > 0) {
                    throw new IOException("no answer from node " + node + " within " + TIMEOUT);
                }
                TIME.sleep(RETRY_DELAY);
            }
        }
        var _ = HandoverRehearsal.run();
        // At least one of these is a follower.
        for (int node = SECURED_NODE + 1; node < NODES; node++) {
            WarmupHandovers.inSession(HOST, api.get(node));
            WarmupHandovers.byLongPolls(HOST, http.get(node));
        }
        System.exit(ServerExitStatus.OK);
    }

    /** A node that stops ends the process with its status. */
    private static void start(String configuration) {
        Thread running = new Thread(() -> System.exit(Main.run("--config", configuration)), "training");
        running.setDaemon(true);
        running.start();
    }

    /** Opened together, so that no port is returned twice. */
    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int port = 0; port < count; port++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private static boolean answersWithTls(int api, Path folder) throws IOException, InterruptedException {
        return WarmupCall.checkIn(
                HOST,
                api,
                folder.resolve("ca.crt"),
                folder.resolve("node.crt"),
                folder.resolve("node.key"),
                ATTEMPT_TIMEOUT,
                TIME);
    }

    private static boolean answers(int http, int api) throws InterruptedException {
        try {
            URL url = URI.create("http://" + HOST + ":" + http + "/v1/pools/training/instances/a:checkIn")
                    .toURL();
            HttpURLConnection request = (HttpURLConnection) url.openConnection();
            request.setConnectTimeout(Math.toIntExact(ATTEMPT_TIMEOUT.toMillis()));
            request.setReadTimeout(Math.toIntExact(ATTEMPT_TIMEOUT.toMillis()));
            request.setRequestMethod("POST");
            return request.getResponseCode() == HttpURLConnection.HTTP_OK
                    && WarmupCall.checkIn(HOST, api, ATTEMPT_TIMEOUT, TIME);
        } catch (IOException notYet) {
            return false;
        }
    }
}
