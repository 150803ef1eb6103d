package dev.coordinator.system.harness;

import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.v1.CapLeaseTtlRequest;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One real node of a {@link NodeCluster}, through all its starts, and the ways to reach it. */
public final class TestNode implements AutoCloseable {

    private final ClusterSpec spec;
    private final ClusterFiles files;
    private final int number;
    private Path release;
    private volatile Optional<NodeIncarnation> incarnation = Optional.empty();
    private volatile Optional<ManagedChannel> channel = Optional.empty();

    TestNode(ClusterSpec spec, ClusterFiles files, int number) {
        this.spec = spec;
        this.files = files;
        this.number = number;
        this.release = spec.release;
    }

    /** Writes its files, and creates its data directory with a command such as {@code bootstrap}. */
    void prepare(String command, String... arguments) throws IOException, InterruptedException {
        files.writeCertificate(number);
        files.writeConfiguration(number);
        List<String> all =
                new ArrayList<>(List.of(command, "--config", configuration().toString()));
        all.addAll(List.of(arguments));
        String[] words = all.toArray(String[]::new);
        int status = release.equals(ServerProcess.THIS_RELEASE)
                ? CommandRun.logged(log(), words)
                : ServerProcess.run(release, log(), words);
        if (status != ServerExitStatus.OK) {
            throw new IllegalStateException(all + " ended with " + status + ": " + output());
        }
    }

    /** Starts it while it doesn't run, and doesn't wait for it. */
    public void start() throws IOException {
        incarnation = Optional.of(newIncarnation());
        if (channel.filter(open -> !open.isShutdown()).isEmpty()) {
            channel = Optional.of(Grpc.newChannelBuilder(
                            api(),
                            spec.hasApiTls ? files.clientTls().credentials() : InsecureChannelCredentials.create())
                    .build());
        }
    }

    private NodeIncarnation newIncarnation() throws IOException {
        if (spec.starter.isPresent()) {
            return spec.starter.get().start(number, configuration(), log());
        }
        return switch (spec.kind) {
            case CONFIGURED -> startProcess("--config", configuration().toString());
            case DEV ->
                startProcess(
                        "dev",
                        "--small-epochs",
                        "--data=" + data(),
                        "--api-port=" + addresses().apiPort(),
                        "--http-port=" + addresses().httpPort(),
                        "--raft-port=" + addresses().raftPort());
            case EMBEDDED -> new EmbeddedNode(data(), addresses(), files.clusterId());
        };
    }

    private ServerProcess startProcess(String... arguments) throws IOException {
        return ServerProcess.start(release, spec.javaOptions, spec.environment, log(), arguments);
    }

    /** Like {@link #start}, with another release. */
    public void startWith(Path nextRelease) throws IOException {
        release = nextRelease;
        start();
    }

    /** Stops it gracefully, and starts it with its data at other addresses, which the others don't know yet. */
    public void moveElsewhere() throws IOException, InterruptedException {
        process().stop();
        channel.ifPresent(ManagedChannel::shutdownNow);
        files.drawOtherAddresses(number);
        files.writeConfiguration(number);
        start();
    }

    public void kill() throws InterruptedException {
        if (incarnation.isPresent()) {
            incarnation.get().kill();
        }
    }

    /** Kills it and closes its channel. It can be started again. */
    @Override
    public void close() {
        channel.ifPresent(ManagedChannel::shutdownNow);
        try {
            kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public boolean isAlive() {
        return incarnation.filter(NodeIncarnation::isAlive).isPresent();
    }

    /** Its current or last process. An embedded node has none. */
    public ServerProcess process() {
        return (ServerProcess) incarnation.orElseThrow();
    }

    public Path configuration() {
        return files.file(number, "yaml");
    }

    public Path data() {
        return files.data(number);
    }

    public Path log() {
        return files.file(number, "log");
    }

    /** Output of all its processes. */
    public String output() throws IOException {
        return Files.readString(log());
    }

    public NodeAddresses addresses() {
        return files.addresses(number);
    }

    public String api() {
        return addresses().api();
    }

    /** Of a node without TLS. */
    public String url() {
        return "http://" + addresses().http();
    }

    /** Permits leases of up to three hours in this node's cluster, which begins with a cap of ten minutes. */
    public void removeTtlCap() {
        PolicyServiceGrpc.newBlockingStub(channel())
                .capLeaseTtl(CapLeaseTtlRequest.newBuilder()
                        .setMaxLeaseTtlMs(Duration.ofHours(3).toMillis())
                        .build());
    }

    /** HTTP client of a node without TLS. */
    public NodeHttp rest() {
        return new NodeHttp(url());
    }

    /** Channel that {@linkplain RetryingCalls repeats} calls after retriable errors. */
    public Channel channel() {
        return RetryingCalls.on(rawChannel());
    }

    /** For tests of the errors themselves, for streams, and for measurements. */
    public ManagedChannel rawChannel() {
        return channel.orElseThrow();
    }

    /** Empty if it doesn't respond promptly. */
    public Optional<StatusResponse> status() {
        try {
            return Optional.of(ClusterServiceGrpc.newBlockingStub(rawChannel())
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException unreachable) {
            rawChannel().resetConnectBackoff(); // It may have started again.
            return Optional.empty();
        }
    }

    /** Waits until it serves a linearizable read, and returns the last log entry that this reflects. */
    long awaitLogIndex() {
        return PoolServiceGrpc.newBlockingStub(channel())
                .listPools(ListPoolsRequest.newBuilder().setPageSize(1).build())
                .getLogIndex();
    }

    /** Waits until it responds. */
    public StatusResponse awaitStatus() {
        return ClusterServiceGrpc.newBlockingStub(channel()).status(StatusRequest.getDefaultInstance());
    }
}
