package dev.coordinator.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.gateway.http.GatewaySettings;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.call.DefaultLease;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.api.query.ChangePublisher;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.config.NodeConfiguration.ApiLimits;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** API of one node on a free port of this machine, with a log that decides at once. */
public final class TestNode implements AutoCloseable {

    /** No access control. */
    static final ApiSecurity UNRESTRICTED =
            new ApiSecurity(Optional.empty(), Audit.NONE, LimitMeter.NONE, () -> {}, outcome -> {});

    public static final ApiLimits LIMITS = new ApiLimits(65_536, 100, 100, 3, 3, 2, 16, 0);

    private static final Optional<GatewaySettings> HTTP = http(ConsoleMode.ON);

    private static Optional<GatewaySettings> http(ConsoleMode console) {
        return Optional.of(new GatewaySettings(
                Optional.of(new TcpListenAddress("127.0.0.1", 0)),
                Optional.empty(),
                8,
                16_384,
                console,
                Set.of("console.example")));
    }

    public final ManualTime time;
    public final ImmediateLog log;
    public final ChangePublisher changes;
    public final ApiServer server;
    public final TestNodes nodes = new TestNodes();
    public final TestSigning signing;

    /** Every limit that was reached, in order; only of a node without a server of its own. */
    public final List<LimitKind> reached;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final ManagedChannel channel;

    /** The server forgets its port when it stops listening. */
    private final int port;

    private TestNode(ImmediateLog log, ApiServerConfig settings) throws IOException {
        this(log, settings, new CopyOnWriteArrayList<>());
    }

    private TestNode(ImmediateLog log, ApiServerConfig settings, List<LimitKind> reached) throws IOException {
        this(
                log,
                settings,
                new ApiSecurity(Optional.empty(), Audit.NONE, reached::add, () -> {}, outcome -> {}),
                reached);
    }

    private TestNode(ImmediateLog log, ApiServerConfig settings, ApiSecurity apiSecurity) throws IOException {
        this(log, settings, apiSecurity, List.of());
    }

    private TestNode(ImmediateLog log, ApiServerConfig settings, ApiSecurity apiSecurity, List<LimitKind> reached)
            throws IOException {
        this(log, settings, apiSecurity, new TestSigning(Path.of("nowhere")), reached);
    }

    private TestNode(
            ImmediateLog log,
            ApiServerConfig settings,
            ApiSecurity apiSecurity,
            TestSigning signing,
            List<LimitKind> reached)
            throws IOException {
        this.reached = reached;
        this.signing = signing;
        this.log = log;
        this.time = log.time;
        this.changes = ChangePublisher.open(settings, time);
        log.addListener(changes);
        this.server = ApiServer.start(
                settings,
                apiSecurity,
                new StateAccess(log, log, log::status, signing.signing()),
                nodes.nodes(log),
                changes,
                List.of(new LocalRoute(
                        "/metrics",
                        (accept, callback) -> callback.accept(new LocalRoute.Page(200, "text/plain", "up 1\n")))),
                new Pace(time),
                time);
        this.port = server.port();
        this.channel = connect();
    }

    public static TestNode start() throws IOException {
        return with(new ImmediateLog(), LIMITS, true);
    }

    /** Also listens on Unix domain sockets. */
    public static TestNode with(UnixListenAddress grpc, UnixListenAddress http) throws IOException {
        return with(grpc, http, UNRESTRICTED);
    }

    public static TestNode with(UnixListenAddress grpc, UnixListenAddress http, ApiSecurity apiSecurity)
            throws IOException {
        return new TestNode(
                new ImmediateLog(),
                new ApiServerConfig(
                        new TcpListenAddress("127.0.0.1", 0),
                        Optional.of(grpc),
                        Optional.empty(),
                        LIMITS,
                        Optional.of(new GatewaySettings(
                                Optional.empty(), Optional.of(http), 8, 16_384, ConsoleMode.ON, Set.of())),
                        true,
                        RequiredPools.NONE,
                        "cluster-a",
                        new NodeId("n1"),
                        "1.2.3",
                        42,
                        DefaultLease.NONE),
                apiSecurity);
    }

    /** Serves the web console in this mode. */
    public static TestNode showing(ConsoleMode console) throws IOException {
        return new TestNode(
                new ImmediateLog(),
                new ApiServerConfig(
                        new TcpListenAddress("127.0.0.1", 0),
                        Optional.empty(),
                        Optional.empty(),
                        LIMITS,
                        http(console),
                        true,
                        RequiredPools.NONE,
                        "cluster-a",
                        new NodeId("n1"),
                        "1.2.3",
                        42,
                        DefaultLease.NONE));
    }

    /** Signs fencing tokens with a key in that folder. */
    static TestNode signing(Path folder, ApiSecurity apiSecurity) throws IOException {
        TestSigning signing = new TestSigning(folder);
        signing.publish();
        return new TestNode(new ImmediateLog(), settings(0, LIMITS, true), apiSecurity, signing, List.of());
    }

    public static TestNode withTls(ListenerTls tls) throws IOException {
        return withTls(tls, UNRESTRICTED);
    }

    static TestNode withTls(ListenerTls tls, ApiSecurity apiSecurity) throws IOException {
        return new TestNode(
                new ImmediateLog(),
                new ApiServerConfig(
                        new TcpListenAddress("127.0.0.1", 0),
                        Optional.empty(),
                        Optional.of(tls),
                        LIMITS,
                        HTTP,
                        true,
                        RequiredPools.NONE,
                        "cluster-a",
                        new NodeId("n1"),
                        "1.2.3",
                        42,
                        DefaultLease.NONE),
                apiSecurity);
    }

    public static TestNode with(ImmediateLog log, ApiLimits limits, boolean createPools) throws IOException {
        return new TestNode(log, settings(0, limits, createPools));
    }

    static TestNode with(ImmediateLog log, ApiLimits limits, ApiSecurity apiSecurity) throws IOException {
        return new TestNode(log, settings(0, limits, true), apiSecurity);
    }

    /** Node on which these pools should have a primary. */
    public static TestNode requiring(String pools) throws IOException {
        return new TestNode(
                new ImmediateLog(),
                settings(0, LIMITS, true, RequiredPools.parse(pools).orElseThrow()));
    }

    static ApiServerConfig settings(int port, ApiLimits limits, boolean createPools) {
        return settings(port, limits, createPools, RequiredPools.NONE);
    }

    private static ApiServerConfig settings(int port, ApiLimits limits, boolean createPools, RequiredPools required) {
        return new ApiServerConfig(
                new TcpListenAddress("127.0.0.1", port),
                Optional.empty(),
                Optional.empty(),
                limits,
                HTTP,
                createPools,
                required,
                "cluster-a",
                new NodeId("n1"),
                "1.2.3",
                42,
                DefaultLease.NONE);
    }

    public ManagedChannel connect() {
        ManagedChannel opened = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(65_535)
                .build();
        channels.add(opened);
        return opened;
    }

    public Channel channel() {
        return channel;
    }

    public LeaseServiceGrpc.LeaseServiceBlockingStub leases() {
        return LeaseServiceGrpc.newBlockingStub(channel);
    }

    public PoolServiceGrpc.PoolServiceBlockingStub pools() {
        return PoolServiceGrpc.newBlockingStub(channel);
    }

    public PoolOperationsServiceGrpc.PoolOperationsServiceBlockingStub operations() {
        return PoolOperationsServiceGrpc.newBlockingStub(channel);
    }

    public ClusterServiceGrpc.ClusterServiceBlockingStub cluster() {
        return ClusterServiceGrpc.newBlockingStub(channel);
    }

    public static CheckInRequest.Builder checkIn(String pool, String instance, long incarnation, long seq) {
        return CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .setIncarnation(incarnation)
                .setSeq(seq);
    }

    /** Status that a call fails with. */
    public static Status statusOf(Callable<?> call) {
        try {
            Object response = call.call();
            throw new AssertionError("the call succeeded: " + response);
        } catch (StatusRuntimeException e) {
            return statusOf(e);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    public static Status statusOf(Throwable error) {
        return Optional.ofNullable(StatusProto.fromThrowable(error)).orElseThrow();
    }

    public static ErrorInfo info(Status status) {
        return detail(status, ErrorInfo.class).orElseThrow();
    }

    public static List<BadRequest.FieldViolation> violations(Status status) {
        return detail(status, BadRequest.class).orElseThrow().getFieldViolationsList();
    }

    public static long retryMillis(Status status) {
        var delay = detail(status, RetryInfo.class).orElseThrow().getRetryDelay();
        return delay.getSeconds() * 1000 + delay.getNanos() / 1_000_000;
    }

    private static <T extends com.google.protobuf.Message> Optional<T> detail(Status status, Class<T> type) {
        return status.getDetailsList().stream()
                .filter(any -> any.is(type))
                .map(any -> {
                    try {
                        return any.unpack(type);
                    } catch (InvalidProtocolBufferException e) {
                        throw new AssertionError(e);
                    }
                })
                .findFirst();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        server.close(Duration.ZERO);
        signing.close();
    }
}
