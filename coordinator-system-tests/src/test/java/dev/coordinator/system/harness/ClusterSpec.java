package dev.coordinator.system.harness;

import dev.coordinator.server.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Description of the real nodes that a test needs: {@code ClusterSpec.nodes(3).withTls(authority).start(folder)}. */
public final class ClusterSpec {

    static final String LOOPBACK = "127.0.0.1";

    enum Kind {
        /** Processes with a configuration file each. */
        CONFIGURED,
        /** A process of {@code coordinator-server dev}. */
        DEV,
        /** The same node in this process. */
        EMBEDDED
    }

    /** Starts each process of a node, in place of the harness. */
    public interface Starter {
        ServerProcess start(int node, Path configuration, Path output) throws IOException;
    }

    final Kind kind;
    final List<String> hosts;
    final List<String> raftSettings = new ArrayList<>();
    final StringBuilder moreLines = new StringBuilder();
    Optional<String> clusterId = Optional.empty();
    Optional<Path> backup = Optional.empty();
    Optional<TestAuthority> authority = Optional.empty();
    Optional<List<String>> accessRules = Optional.empty();
    Optional<Starter> starter = Optional.empty();
    boolean hasApiTls;
    boolean requiresClientCertificates;
    boolean hasHttp = true;
    boolean hasDns;
    Path release = ServerProcess.THIS_RELEASE;
    String javaOptions = "";
    Map<String, String> environment = Map.of();

    private ClusterSpec(Kind kind, List<String> hosts) {
        this.kind = kind;
        this.hosts = hosts;
    }

    /** Processes on loopback. */
    public static ClusterSpec nodes(int count) {
        return new ClusterSpec(Kind.CONFIGURED, Collections.nCopies(count, LOOPBACK));
    }

    /** A process at each of these addresses. */
    public static ClusterSpec onHosts(List<String> hosts) {
        return new ClusterSpec(Kind.CONFIGURED, hosts).with("insecure: true\n");
    }

    /** One process of {@code coordinator-server dev}, which has no configuration file. */
    public static ClusterSpec dev() {
        return new ClusterSpec(Kind.DEV, List.of(LOOPBACK));
    }

    /**
     * One node like that of {@link #dev}, with DNS, in this process: the cheapest kind. Nodes that run at the same
     * time need different cluster ids.
     */
    public static ClusterSpec embedded(String clusterId) {
        ClusterSpec spec = new ClusterSpec(Kind.EMBEDDED, List.of(LOOPBACK));
        spec.clusterId = Optional.of(clusterId);
        return spec;
    }

    /** TLS between nodes and for clients, with certificates of this authority. */
    public ClusterSpec withTls(TestAuthority issuer) {
        hasApiTls = true;
        return withRaftTls(issuer);
    }

    /** TLS only between nodes. */
    public ClusterSpec withRaftTls(TestAuthority issuer) {
        authority = Optional.of(issuer);
        return this;
    }

    /** Needs {@link #withTls}. */
    public ClusterSpec requiringClientCertificates() {
        requiresClientCertificates = true;
        return this;
    }

    /** Access control and an audit file. Anonymous callers are {@code anyone}, who must be allowed to read. */
    public ClusterSpec withAccessRules(String... rules) {
        accessRules = Optional.of(List.of(rules));
        return this;
    }

    /**
     * For tests that depend on which node leads: a pause of three seconds causes no election and stalls no node. In
     * return, each election needs some seconds more.
     */
    public ClusterSpec withSteadyLeader() {
        return withRaft("election_timeout: 4s");
    }

    /** A setting of the section {@code raft}, such as {@code snapshot_interval: 10s} */
    public ClusterSpec withRaft(String setting) {
        raftSettings.add(setting);
        return this;
    }

    /** More lines at the end of each configuration file. */
    public ClusterSpec with(String lines) {
        moreLines.append(lines);
        return this;
    }

    public ClusterSpec withoutHttp() {
        hasHttp = false;
        return this;
    }

    public ClusterSpec withDns() {
        hasDns = true;
        return this;
    }

    /** Options in addition to those of the launch script. */
    public ClusterSpec withJavaOptions(String options) {
        javaOptions = options;
        return this;
    }

    public ClusterSpec withEnvironment(Map<String, String> variables) {
        environment = variables;
        return this;
    }

    /** The release in this checkout, with its build, creates the data directories and runs the nodes */
    public ClusterSpec ofRelease(Path checkout) {
        release = checkout;
        return this;
    }

    public ClusterSpec restoredFrom(Path file, String newClusterId) {
        backup = Optional.of(file);
        clusterId = Optional.of(newClusterId);
        return this;
    }

    public ClusterSpec startedBy(Starter own) {
        starter = Optional.of(own);
        return this;
    }

    /** Starts the nodes with all their files in this folder, and waits until they follow one leader. */
    public NodeCluster start(Path folder) throws IOException, InterruptedException {
        NodeCluster cluster = launch(folder);
        try {
            cluster.awaitLeader();
            return cluster;
        } catch (RuntimeException failed) {
            cluster.stop();
            throw failed;
        }
    }

    /** Like {@link #start}, for a cluster of one node. Also waits until that serves requests. */
    public TestNode startOne(Path folder) throws IOException, InterruptedException {
        if (hosts.size() != 1) {
            throw new IllegalStateException("the cluster has " + hosts.size() + " nodes");
        }
        TestNode node = start(folder).node(0);
        node.awaitLogIndex();
        return node;
    }

    /** Like {@link #start}, but doesn't wait for a leader or send any request. */
    public NodeCluster launch(Path folder) throws IOException, InterruptedException {
        return NodeCluster.launch(this, folder);
    }
}
