package dev.coordinator.system.faults;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.time.Time;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.StatusResponse;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Base of all stages of faults: real nodes that can be made sick, their hosts, and the faults that await a repair. */
abstract class NodeStage {

    /** The launch script compiles early, which is half of the work of a node that lives for a minute. */
    static final String SHORT_LIFE = "-XX:CompileThresholdScaling=1";

    final Path folder;
    final List<Integer> all;
    final List<SickNode> patients;

    private final Optional<Network> network;
    private final Deque<AutoCloseable> faults = new ArrayDeque<>();
    private final List<CheckInProbe> checkIns = new ArrayList<>();
    private final List<Thread> probeThreads = new ArrayList<>();

    /** @param network the hosts, of which the first are those of the nodes; empty: all use the loopback address */
    NodeStage(Path folder, int nodes, Optional<Network> network) {
        this.folder = folder;
        this.network = network;
        all = numbers(nodes);
        patients = all.stream().map(node -> new SickNode(address(node))).toList();
    }

    /** A stage starts its nodes itself, after it has prepared what they need. */
    abstract NodeCluster nodes();

    /** The CA of the API; empty without TLS. */
    Optional<Path> authority() {
        return Optional.empty();
    }

    static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    final Network network() {
        return network.orElseThrow();
    }

    private String address(int host) {
        return network.isPresent() ? Network.address(host) : "127.0.0.1";
    }

    /** The words before a command that runs on this host, with these variables, each as {@code NAME=VALUE}. */
    final List<String> on(int host, List<String> variables) {
        List<String> wrapper =
                new ArrayList<>(network.map(hosts -> hosts.on(host)).orElse(List.of()));
        if (!variables.isEmpty()) {
            wrapper.add("env");
            wrapper.addAll(variables);
        }
        return wrapper;
    }

    /**
     * How a node is started.
     *
     * @param variables each as {@code NAME=VALUE}
     * @param options of its JVM
     */
    record NodeLaunch(Path release, List<String> variables, String options) {}

    /** The nodes on their hosts. {@code launch} is asked at each start of one. */
    final ClusterSpec spec(Launcher launch) {
        return ClusterSpec.onHosts(all.stream().map(this::address).toList())
                .startedBy((node, configuration, output) -> {
                    NodeLaunch how = launch.of(node);
                    return patients.get(node)
                            .start(on(node, how.variables()), how.release(), configuration, output, how.options());
                });
    }

    @FunctionalInterface
    interface Launcher {
        NodeLaunch of(int node) throws IOException;
    }

    /** Lets an instance check in at each node, until {@link #stopProbes} or the end of the process. */
    final void startProbes(HttpClient client, IntFunction<String> poolAt, Duration pause) {
        for (int node : all) {
            CheckInProbe probe = new CheckInProbe(client, nodes().http(node));
            checkIns.add(probe);
            probeThreads.add(Threads.start("probe", () -> {
                while (!Thread.currentThread().isInterrupted()) {
                    probe.checkIn(poolAt.apply(node));
                    Threads.pause(pause);
                }
            }));
        }
    }

    public CheckInProbe probe(int node) {
        return checkIns.get(node);
    }

    final void stopProbes() {
        probeThreads.forEach(Thread::interrupt);
    }

    /** Waits until the node responds. */
    final StatusResponse status(int node) {
        return Threads.awaiting("the status of n" + node)
                .until(() -> nodes().status(node), Optional::isPresent)
                .orElseThrow();
    }

    /** The status of the one of these nodes that leads; of the one in the latest term, if several claim that. */
    final Optional<StatusResponse> leaderAmong(List<Integer> some) {
        return some.stream()
                .flatMap(node -> nodes().status(node).stream())
                .filter(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER)
                .max(Comparator.comparingLong(StatusResponse::getTerm));
    }

    static int numberOf(StatusResponse node) {
        return Integer.parseInt(node.getNodeId().substring(1));
    }

    final CliRunner coordctl() {
        CliRunner coordctl = new CliRunner().withTime(Time.system()).with("COORDCTL_ENDPOINTS", nodes().endpointList());
        return authority()
                .map(ca -> coordctl.with("COORDCTL_CA", ca.toString()))
                .orElse(coordctl);
    }

    /** See {@link Procedures#operate}. */
    final void operate(String... arguments) {
        Procedures.operate(coordctl(), arguments);
    }

    /** Impairs links until the repair. The result may be closed earlier. */
    final Network.Impaired impair(Set<Link> links, Impairment how) throws IOException, InterruptedException {
        Network.Impaired impaired = network().impair(links, how);
        faults.push(impaired::close);
        return impaired;
    }

    /** Keeps a fault until the repair. If the caller closes it earlier, closing it twice must do no harm. */
    final <T extends AutoCloseable> T untilRepair(T fault) {
        faults.push(fault);
        return fault;
    }

    /** Ends all faults, the last one first. */
    void repair() throws Exception {
        while (!faults.isEmpty()) {
            faults.pop().close();
        }
    }
}
