package dev.coordinator.system.harness;

import static org.awaitility.Awaitility.await;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.ServerExitStatus;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * Cluster of three server processes on loopback, with all files in one folder, and addresses for two more nodes that
 * may join; or of three or five on {@linkplain #onHosts hosts of their own}. Nodes are numbered from 0.
 */
public final class ThreeNodes {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final int MAX_NODES = 5;

    private static final String LOOPBACK = "127.0.0.1";

    private final Path folder;
    private final String clusterId;
    private final List<Integer> ports;
    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    private final Optional<TestAuthority> authority;
    private Path release = ServerProcess.THIS_RELEASE;
    private List<String> hosts = List.of(LOOPBACK, LOOPBACK, LOOPBACK);
    private boolean observed;
    private String more = "";
    private boolean guarded;
    private boolean isMutual;
    private Starter starter = (node, configuration, output) -> ServerProcess.start(configuration, output, release);

    /** Starts the first process of a node, and those of {@link #restart}. */
    public interface Starter {
        ServerProcess start(int node, Path configuration, Path output) throws IOException;
    }

    private ThreeNodes(Path folder, String clusterId, List<Integer> ports, Optional<TestAuthority> authority) {
        this.folder = folder;
        this.clusterId = clusterId;
        this.ports = ports;
        this.authority = authority;
    }

    public static ThreeNodes start(Path folder) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        return start(folder, ports, "three-nodes-" + ports.get(0), Optional.empty(), "bootstrap");
    }

    /** Cluster whose processes the caller starts. */
    public static ThreeNodes startedBy(Path folder, Starter starter) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        ThreeNodes cluster = new ThreeNodes(folder, "three-nodes-" + ports.get(0), ports, Optional.empty());
        cluster.starter = starter;
        return cluster.start("bootstrap");
    }

    /**
     * Cluster with a node at each of these addresses, whose processes the caller starts. Doesn't wait for a leader.
     *
     * @param release that creates the data directories
     */
    public static ThreeNodes onHosts(
            Path folder, List<String> hosts, Path release, Optional<TestAuthority> authority, Starter starter)
            throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        authority.ifPresent(each -> each.writeTo(folder, "ca.crt"));
        ThreeNodes cluster = new ThreeNodes(folder, "hosts-" + ports.get(0), ports, authority);
        cluster.hosts = hosts;
        cluster.release = release;
        cluster.starter = starter;
        cluster.more = "insecure: true\n";
        cluster.launch("bootstrap");
        return cluster;
    }

    /** Cluster of another release, of which this folder is a checkout with a build. */
    public static ThreeNodes ofRelease(Path release, Path folder) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        ThreeNodes cluster = new ThreeNodes(folder, "three-nodes-" + ports.get(0), ports, Optional.empty());
        cluster.release = release;
        return cluster.start("bootstrap");
    }

    /** Cluster with TLS between nodes and for clients, with certificates of this authority. */
    public static ThreeNodes withTls(Path folder, TestAuthority authority) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        authority.writeTo(folder, "ca.crt");
        return start(folder, ports, "three-nodes-" + ports.get(0), Optional.of(authority), "bootstrap");
    }

    /** Cluster as a site runs it: clients need a certificate, and Java has the options of the launch script. */
    public static ThreeNodes ofSite(Path folder, TestAuthority authority) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        authority.writeTo(folder, "ca.crt");
        authority.node("client").writeTo(folder, "client");
        ThreeNodes cluster = new ThreeNodes(folder, "site-" + ports.get(0), ports, Optional.of(authority));
        cluster.isMutual = true;
        cluster.starter = (node, configuration, output) -> ServerProcess.start(configuration, output, "");
        return cluster.start("bootstrap");
    }

    /** Cluster with TLS that takes snapshots as often as possible and exports metrics of single pools. */
    public static ThreeNodes observed(Path folder, TestAuthority authority) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        authority.writeTo(folder, "ca.crt");
        ThreeNodes cluster = new ThreeNodes(folder, "observed-" + ports.get(0), ports, Optional.of(authority));
        cluster.observed = true;
        return cluster.start("bootstrap");
    }

    /** Cluster with more lines at the end of its configurations. */
    public static ThreeNodes with(Path folder, String more) throws IOException, InterruptedException {
        return launched(folder, more).withLeader();
    }

    /** Like {@link #with}, but doesn't wait for a leader or send any request. */
    public static ThreeNodes launched(Path folder, String more) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        ThreeNodes cluster = new ThreeNodes(folder, "three-nodes-" + ports.get(0), ports, Optional.empty());
        cluster.more = more;
        cluster.launch("bootstrap");
        return cluster;
    }

    /** Cluster with TLS and access control. Anonymous callers may read, as the test itself does. */
    public static ThreeNodes guarded(Path folder, TestAuthority authority, String... rules)
            throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.draw(3 * MAX_NODES);
        authority.writeTo(folder, "ca.crt");
        ThreeNodes cluster = new ThreeNodes(folder, "guarded-" + ports.get(0), ports, Optional.of(authority));
        cluster.guarded = true;
        cluster.rules(rules);
        return cluster.start("bootstrap");
    }

    /** Replaces the access file of all nodes. */
    public void rules(String... rules) throws IOException {
        List<String> lines = new ArrayList<>(List.of(rules));
        lines.add("anonymous: anyone");
        Path whole = Files.write(folder.resolve("access.new"), lines);
        Files.move(whole, folder.resolve("access.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Cluster that begins with a backup. */
    public static ThreeNodes restored(Path folder, String clusterId, Path backup)
            throws IOException, InterruptedException {
        return start(folder, FreePorts.draw(3 * MAX_NODES), clusterId, Optional.empty(), "restore", backup.toString());
    }

    private static ThreeNodes start(
            Path folder, List<Integer> ports, String clusterId, Optional<TestAuthority> authority, String... beginning)
            throws IOException, InterruptedException {
        return new ThreeNodes(folder, clusterId, ports, authority).start(beginning);
    }

    private ThreeNodes start(String... beginning) throws IOException, InterruptedException {
        launch(beginning);
        return withLeader();
    }

    private ThreeNodes withLeader() throws InterruptedException {
        try {
            awaitLeader();
            return this;
        } catch (RuntimeException failed) {
            stop();
            throw failed;
        }
    }

    private void launch(String... beginning) throws IOException, InterruptedException {
        try {
            for (int i = 0; i < hosts.size(); i++) {
                makeFolder(i, beginning);
            }
            for (int i = 0; i < hosts.size(); i++) {
                launch(i);
            }
        } catch (IOException | InterruptedException | RuntimeException failed) {
            stop();
            throw failed;
        }
    }

    /** Starts the next node with an empty folder, so that it can be added. */
    public int startJoining() throws IOException, InterruptedException {
        int node = processes.size();
        makeFolder(node, "join");
        launch(node);
        return node;
    }

    /** Prepares the emptied data directory of a stopped node, so that the node can be added again. */
    public void prepareToJoin(int node) throws IOException, InterruptedException {
        makeFolder(node, "join");
    }

    private void makeFolder(int node, String... beginning) throws IOException, InterruptedException {
        renew(node);
        Files.writeString(file(node, "yaml"), configuration(node));
        List<String> command = new ArrayList<>(List.of(beginning));
        command.addAll(1, List.of("--config", file(node, "yaml").toString()));
        String[] words = command.toArray(String[]::new);
        int status = release.equals(ServerProcess.THIS_RELEASE)
                ? CommandRun.logged(file(node, "log"), words)
                : ServerProcess.run(release, file(node, "log"), words);
        if (status != ServerExitStatus.OK) {
            throw new IllegalStateException(
                    command + " ended with " + status + ": " + Files.readString(file(node, "log")));
        }
    }

    private void launch(int node) throws IOException {
        processes.add(starter.start(node, file(node, "yaml"), file(node, "log")));
        ChannelCredentials credentials =
                authority.isPresent() ? tls().credentials() : InsecureChannelCredentials.create();
        channels.add(Grpc.newChannelBuilder(api(node), credentials).build());
    }

    /** Replaces a node's certificate, if it has one. */
    public void renew(int node) {
        authority.ifPresent(each ->
                each.node("n" + node).names(GeneralName.iPAddress, host(node)).writeTo(folder, "n" + node));
    }

    /** For clients of a cluster with TLS. */
    public ClientTls tls() {
        ClientTls trusting = ClientTls.trusting(folder.resolve("ca.crt"));
        return isMutual ? trusting.showing(folder.resolve("client.crt"), folder.resolve("client.key")) : trusting;
    }

    private Path file(int node, String kind) {
        return folder.resolve("n" + node + "." + kind);
    }

    private String host(int node) {
        return node < hosts.size() ? hosts.get(node) : LOOPBACK;
    }

    /** API address of a node, started or not. */
    public String api(int node) {
        return host(node) + ":" + ports.get(node);
    }

    /** HTTP address of a node, started or not. */
    public String http(int node) {
        return host(node) + ":" + ports.get(2 * MAX_NODES + node);
    }

    /** Raft address of a node, started or not. */
    public String raft(int node) {
        return host(node) + ":" + ports.get(MAX_NODES + node);
    }

    /** A joining node's configuration lists only itself. */
    private String configuration(int node) {
        StringBuilder yaml = new StringBuilder();
        yaml.append("node:\n  id: n").append(node).append('\n');
        yaml.append("  data_dir: ").append(folder.resolve("n" + node)).append('\n');
        yaml.append("cluster:\n  id: ").append(clusterId).append("\n  nodes:\n");
        for (int i = 0; i < MAX_NODES; i++) {
            if (node < hosts.size() ? i < hosts.size() : i == node) {
                yaml.append("    - {id: n%d, raft: \"%s\", api: \"%s\"}%n".formatted(i, raft(i), api(i)));
            }
        }
        if (observed) {
            yaml.append("metrics: {max_pools: 5}\n");
        }
        yaml.append("http:\n  listen: ").append(http(node)).append('\n');
        if (authority.isPresent()) {
            String pair = "certificate: %s, key: %s".formatted(file(node, "crt"), file(node, "key"));
            yaml.append("api: {tls: {").append(pair);
            yaml.append(isMutual ? ", client_auth: required, client_ca: " + folder.resolve("ca.crt") : "")
                    .append("}");
            yaml.append(guarded ? ", access: " + folder.resolve("access.yaml") : "")
                    .append("}\n");
            yaml.append(guarded ? "log: {audit_file: " + file(node, "audit") + "}\n" : "");
            yaml.append("raft: {tls: {").append(pair).append(", ca: ").append(folder.resolve("ca.crt"));
            yaml.append("}").append(observed ? ", snapshot_interval: 10s" : "").append("}\n");
        }
        return yaml.append(more).toString();
    }

    public String[] endpoints() {
        return IntStream.range(0, hosts.size()).mapToObj(this::api).toArray(String[]::new);
    }

    public ManagedChannel channel(int node) {
        return channels.get(node);
    }

    public ServerProcess process(int node) {
        return processes.get(node);
    }

    /** The node that leads according to all running nodes. */
    public int awaitLeader() {
        return await().atMost(PATIENCE).until(this::leader, Optional::isPresent).orElseThrow();
    }

    private Optional<Integer> leader() {
        List<Integer> up = alive();
        List<StatusResponse> reported = new ArrayList<>();
        up.forEach(node -> status(node).ifPresent(reported::add));
        boolean agreed = reported.size() == up.size()
                && reported.stream().map(StatusResponse::getLeaderId).distinct().count() == 1
                && !reported.get(0).getLeaderId().isEmpty();
        return agreed
                ? up.stream()
                        .filter(node -> status(node)
                                .filter(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER)
                                .isPresent())
                        .findFirst()
                : Optional.empty();
    }

    private List<Integer> alive() {
        return IntStream.range(0, processes.size())
                .filter(node -> processes.get(node).isAlive())
                .boxed()
                .toList();
    }

    public Optional<StatusResponse> status(int node) {
        try {
            return Optional.of(ClusterServiceGrpc.newBlockingStub(channels.get(node))
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException unreachable) {
            channels.get(node).resetConnectBackoff(); // It may have started again.
            return Optional.empty();
        }
    }

    /** Creates a pool, or changes it, with this check-in interval and TTL. */
    public void settings(String pool, long intervalMillis, long ttlMillis) {
        settings(channels.get(0), pool, intervalMillis, ttlMillis);
    }

    /** Like {@link #settings}, with that token. */
    public void settingsAs(String token, String pool, long intervalMillis, long ttlMillis) {
        Channel channel = ClientInterceptors.intercept(
                channels.get(0), ClientToken.from(() -> token).interceptor());
        settings(channel, pool, intervalMillis, ttlMillis);
    }

    private static void settings(Channel channel, String pool, long intervalMillis, long ttlMillis) {
        PoolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool(pool)
                        .setSettings(PoolSettings.newBuilder()
                                .setCheckInIntervalMs(intervalMillis)
                                .setLeaseTtlMs(ttlMillis))
                        .build());
    }

    public void kill(int node) throws InterruptedException {
        processes.get(node).kill();
    }

    public void startAgain(int node) throws IOException {
        processes.set(node, processes.get(node).startAgain());
    }

    /** Starts a stopped node in the same way as the first time. */
    public void restart(int node) throws IOException {
        processes.set(node, starter.start(node, file(node, "yaml"), file(node, "log")));
    }

    /** Stops a node gracefully, and starts it with another release. */
    public void change(int node, Path nextRelease) throws IOException, InterruptedException {
        processes.get(node).stop();
        processes.set(node, processes.get(node).startAgain(nextRelease));
    }

    /** Starts the nodes that don't run, and waits for a leader. */
    public void startMissing() throws IOException {
        for (int node = 0; node < processes.size(); node++) {
            if (!processes.get(node).isAlive()) {
                startAgain(node);
            }
        }
        awaitLeader();
    }

    /** Kills all running processes. */
    public void stop() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        for (ServerProcess process : processes) {
            process.kill();
        }
    }
}
