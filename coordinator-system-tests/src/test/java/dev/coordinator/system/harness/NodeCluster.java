package dev.coordinator.system.harness;

import static org.awaitility.Awaitility.await;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/** Real nodes, as a {@link ClusterSpec} describes them, and those that join. They are numbered from 0. */
public final class NodeCluster {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The start of three JVMs needs tens of seconds of processor time, and a busy machine gives it a small share. */
    private static final Duration STARTUP_PATIENCE = Duration.ofMinutes(5);

    private final ClusterSpec spec;
    private final ClusterFiles files;
    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

    private NodeCluster(ClusterSpec spec, ClusterFiles files) {
        this.spec = spec;
        this.files = files;
    }

    static NodeCluster launch(ClusterSpec spec, Path folder) throws IOException, InterruptedException {
        NodeCluster cluster = new NodeCluster(spec, new ClusterFiles(spec, folder));
        try {
            for (int node = 0; node < spec.hosts.size(); node++) {
                cluster.addFirstNode(node);
            }
            for (TestNode node : cluster.nodes) {
                node.start();
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            cluster.stop();
            throw failed;
        }
    }

    private void addFirstNode(int number) throws IOException, InterruptedException {
        TestNode node = new TestNode(spec, files, number);
        if (spec.backup.isPresent()) {
            node.prepare("restore", spec.backup.get().toString());
        } else if (spec.kind == ClusterSpec.Kind.CONFIGURED) {
            node.prepare("bootstrap");
        }
        nodes.add(node);
    }

    /** Starts the next node with an empty data directory, so that it can be added, and returns its number. */
    public int startJoining() throws IOException, InterruptedException {
        int number = nodes.size();
        nodes.add(new TestNode(spec, files, number));
        prepareToJoin(number);
        startAgain(number);
        return number;
    }

    /** Prepares the emptied data directory of a stopped node, so that the node can be added again. */
    public void prepareToJoin(int node) throws IOException, InterruptedException {
        node(node).prepare("join");
    }

    public TestNode node(int node) {
        return nodes.get(node);
    }

    public ServerProcess process(int node) {
        return node(node).process();
    }

    /** The processes of the running nodes. */
    public List<ProcessHandle> processes() {
        return alive().stream().map(node -> process(node).handle()).toList();
    }

    public String clusterId() {
        return files.clusterId();
    }

    /** API address of a node, started or not. */
    public String api(int node) {
        return files.addresses(node).api();
    }

    /** HTTP address of a node, started or not. */
    public String http(int node) {
        return files.addresses(node).http();
    }

    /** Raft address of a node, started or not. */
    public String raft(int node) {
        return files.addresses(node).raft();
    }

    /** API addresses of the first nodes. */
    public String[] endpoints() {
        return IntStream.range(0, spec.hosts.size()).mapToObj(this::api).toArray(String[]::new);
    }

    /** The same as one argument. */
    public String endpointList() {
        return String.join(",", endpoints());
    }

    /** For clients of a cluster with TLS. */
    public ClientTls tls() {
        return files.clientTls();
    }

    /** See {@link TestNode#channel}. */
    public Channel channel(int node) {
        return node(node).channel();
    }

    /** See {@link TestNode#rawChannel}. */
    public ManagedChannel rawChannel(int node) {
        return node(node).rawChannel();
    }

    /** See {@link TestNode#status}. */
    public Optional<StatusResponse> status(int node) {
        return node(node).status();
    }

    /** Replaces the access file of all nodes. */
    public void rules(String... rules) throws IOException {
        files.writeRules(List.of(rules));
    }

    /** Replaces a node's certificate, if it has one. */
    public void renew(int node) {
        files.writeCertificate(node);
    }

    /** The node that leads according to all running nodes. */
    public int awaitLeader() {
        try {
            return await("a leader")
                    .atMost(STARTUP_PATIENCE)
                    .until(this::leader, Optional::isPresent)
                    .orElseThrow();
        } catch (ConditionTimeoutException timeout) {
            throw new ConditionTimeoutException("The nodes agree on no leader." + outputOfNodes(), timeout);
        }
    }

    private String outputOfNodes() {
        StringBuilder text = new StringBuilder();
        for (TestNode node : nodes) {
            text.append("\n").append(node.log()).append(node.isAlive() ? ", running:\n" : ", ended:\n");
            try {
                text.append(node.output());
            } catch (IOException unreadable) {
                text.append(unreadable);
            }
        }
        return text.toString();
    }

    private Optional<Integer> leader() {
        List<Integer> up = alive();
        List<StatusResponse> reported =
                up.stream().flatMap(node -> status(node).stream()).toList();
        boolean agreed = reported.size() == up.size()
                && reported.stream().map(StatusResponse::getLeaderId).distinct().count() == 1
                && !reported.get(0).getLeaderId().isEmpty();
        return IntStream.range(0, agreed ? up.size() : 0)
                .filter(at -> reported.get(at).getRole() == NodeRole.NODE_ROLE_LEADER)
                .mapToObj(up::get)
                .findFirst();
    }

    private List<Integer> alive() {
        return IntStream.range(0, nodes.size())
                .filter(node -> node(node).isAlive())
                .boxed()
                .toList();
    }

    /** The first node that runs. */
    public TestNode anyAlive() {
        return node(alive().get(0));
    }

    /**
     * Waits until each running node has applied all writes that were answered so far. Stale reads, metrics and the
     * files of a node show a write only then. Needs a quorum.
     */
    public void awaitCaughtUp() {
        awaitApplied(anyAlive().awaitLogIndex());
    }

    /** Waits until each running node has applied this log entry. */
    public void awaitApplied(long index) {
        for (int node : alive()) {
            await("entry " + index + " at node " + node)
                    .atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .until(() -> node(node).awaitStatus().getAppliedIndex() >= index);
        }
    }

    /** Creates a pool, or changes it, with this check-in interval and TTL. */
    public void settings(String pool, long intervalMillis, long ttlMillis) {
        settings(anyAlive().channel(), pool, intervalMillis, ttlMillis);
    }

    /** Like {@link #settings}, with that token. */
    public void settingsAs(String token, String pool, long intervalMillis, long ttlMillis) {
        Channel channel = ClientInterceptors.intercept(
                anyAlive().channel(), ClientToken.from(() -> token).interceptor());
        settings(channel, pool, intervalMillis, ttlMillis);
    }

    private static void settings(Channel channel, String pool, long intervalMillis, long ttlMillis) {
        PoolServiceGrpc.newBlockingStub(channel)
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool(pool)
                        .setSettings(PoolSettings.newBuilder()
                                .setCheckInIntervalMs(intervalMillis)
                                .setLeaseTtlMs(ttlMillis))
                        .build());
    }

    public void kill(int node) throws InterruptedException {
        node(node).kill();
    }

    /** Kills all processes at once, as in a power failure. */
    public void killAll() throws InterruptedException {
        List<Integer> up = alive();
        up.forEach(node -> process(node).handle().destroyForcibly());
        for (int node : up) {
            kill(node);
        }
    }

    /** Starts a stopped node, and doesn't wait for it. */
    public void startAgain(int node) throws IOException {
        node(node).start();
    }

    /** Starts those of the first nodes that don't run, and doesn't wait for them. */
    public void launchMissing() throws IOException {
        for (int node = 0; node < spec.hosts.size(); node++) {
            if (!node(node).isAlive()) {
                startAgain(node);
            }
        }
    }

    /** Like {@link #launchMissing}, and waits for a leader. */
    public void startMissing() throws IOException {
        launchMissing();
        awaitLeader();
    }

    /** Kills all nodes, and closes their channels. */
    public void stop() {
        nodes.forEach(TestNode::close);
    }
}
