package dev.coordinator.cli.bench;

import static org.awaitility.Awaitility.await;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.testing.FreePorts;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes of etcd, by the program of that name in PATH, with its own defaults and the snapshots of etcd 3.6. */
final class EtcdNodes implements AutoCloseable {

    private static final int COUNT = 3;
    private static final String HTTP_PORT_OPTION = "--listen-client-http-urls";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final MethodDescriptor<byte[], byte[]> STATUS =
            ComparisonProtocol.method(MethodType.UNARY, "etcdserverpb.Maintenance/Status");

    private final List<Integer> ports = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    private final Optional<ClientTls> tls;

    /**
     * Starts the nodes, and waits for a leader.
     *
     * @param tls files for mutual TLS, of the nodes and their clients; empty: plain text
     * @param environment additional environment variables of the nodes
     */
    EtcdNodes(Path folder, Optional<ClientTls> tls, Map<String, String> environment) throws IOException {
        this.tls = tls;
        List<Integer> peers =
                IntStream.range(0, COUNT).mapToObj(node -> FreePorts.draw()).toList();
        String cluster = IntStream.range(0, COUNT)
                .mapToObj(node -> "e" + node + "=" + url(peers.get(node)))
                .collect(Collectors.joining(","));
        for (int node = 0; node < COUNT; node++) {
            ports.add(FreePorts.draw());
            List<String> command = new ArrayList<>(List.of(
                    "etcd",
                    "--name=e" + node,
                    "--data-dir=" + folder.resolve("etcd-" + node),
                    "--listen-client-urls=" + url(ports.get(node)),
                    "--advertise-client-urls=" + url(ports.get(node)),
                    "--listen-peer-urls=" + url(peers.get(node)),
                    "--initial-advertise-peer-urls=" + url(peers.get(node)),
                    "--initial-cluster=" + cluster,
                    "--snapshot-count=10000"));
            tls.ifPresent(files -> command.addAll(tlsOptions(files)));
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("etcd-" + node + ".log").toFile());
            builder.environment().putAll(environment);
            processes.add(builder.start());
        }
        try {
            await("a leader of etcd")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> addresses().stream().anyMatch(this::leads));
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
    }

    private String url(int port) {
        return (tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + port;
    }

    /** Returns the first line of {@code etcd --version}. */
    static String version() {
        return outputOf("--version").lines().findFirst().orElseThrow();
    }

    private static String outputOf(String option) {
        try {
            Process process =
                    new ProcessBuilder("etcd", option).redirectErrorStream(true).start();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** With a port of its own for HTTP, etcd serves gRPC directly, which costs less. Debian 12 has a version without it. */
    private List<String> tlsOptions(ClientTls files) {
        List<String> options = new ArrayList<>(List.of("--log-level=warn"));
        if (outputOf("--help").contains(HTTP_PORT_OPTION)) {
            options.add(HTTP_PORT_OPTION + "=" + url(FreePorts.draw()));
        }
        for (String prefix : List.of("--", "--peer-")) {
            options.add(prefix + "cert-file=" + files.own().orElseThrow().certificate());
            options.add(prefix + "key-file=" + files.own().orElseThrow().key());
            options.add(prefix + "trusted-ca-file=" + files.authorities().orElseThrow());
            options.add(prefix + "client-cert-auth");
        }
        return options;
    }

    List<ProcessHandle> processes() {
        return processes.stream().map(Process::toHandle).toList();
    }

    List<String> addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    String leader() {
        return addresses().stream().filter(this::leads).findFirst().orElseThrow();
    }

    List<String> followers() {
        return addresses().stream().filter(address -> !leads(address)).toList();
    }

    private boolean leads(String address) {
        byte[] status = ask(address, STATUS, List.of(new byte[0])).get(0);
        return ComparisonProtocol.number(status, 4) == ComparisonProtocol.number(status, 1, 2);
    }

    /** Grants leases with these ids, which outlast the benchmark. */
    void grant(int count) {
        ask(
                leader(),
                ComparisonProtocol.grant(),
                IntStream.rangeClosed(1, count)
                        .mapToObj(lease -> ComparisonProtocol.grant(
                                lease, Duration.ofHours(10).toSeconds()))
                        .toList());
    }

    private List<byte[]> ask(String address, MethodDescriptor<byte[], byte[]> method, List<byte[]> questions) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(
                        address, tls.map(ClientTls::credentials).orElseGet(InsecureChannelCredentials::create))
                .build();
        try {
            return questions.stream()
                    .map(question -> ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, question))
                    .toList();
        } finally {
            channel.shutdownNow();
        }
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
