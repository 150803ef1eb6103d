package dev.coordinator.server.api.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.Role;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** API on Unix domain sockets. */
final class UnixSocketTest {

    private static final Set<PosixFilePermission> MODE = PosixFilePermissions.fromString("rw-rw----");

    @TempDir
    Path folder;

    private final EventLoopGroup clientLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private TestNode node;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.with(place("api.sock"), place("http.sock"));
        channel = connect();
    }

    private ManagedChannel connect() {
        return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(folder.resolve("api.sock")))
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                .eventLoopGroup(clientLoop)
                .overrideAuthority("localhost")
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        node.close();
        clientLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void grpcIsServed() {
        var response = LeaseServiceGrpc.newBlockingStub(channel)
                .checkIn(TestNode.checkIn("orders", "a", 1, 1).build());

        assertThat(response.getRole()).isEqualTo(Role.ROLE_PRIMARY);
    }

    @Test
    @FullTier("the client library runs on the machine's clock")
    void javaClientConnectsThroughTheSocket() {
        try (Coordinator coordinator = Coordinator.connect("unix:" + folder.resolve("api.sock"));
                Membership membership = coordinator.join(Member.of("orders", "a"))) {
            await().until(membership::isPrimary);
        }
    }

    @Test
    void httpIsServed() throws IOException {
        assertThat(http("POST /v1/pools/orders/instances/a:checkIn"))
                .startsWith("HTTP/1.1 200")
                .contains("ROLE_PRIMARY");
    }

    @Test
    void requesterIsRecordedAsAUnixSocket() throws IOException {
        node.leases().checkIn(TestNode.checkIn("orders", "a", 1, 1).build());
        PoolOperationsServiceGrpc.newBlockingStub(channel)
                .pause(PauseRequest.newBuilder().setPool("orders").build());

        assertThat(pausedBy()).isEqualTo("someone from a unix socket");

        assertThat(http("POST /v1/pools/orders:resume")).startsWith("HTTP/1.1 200");
        assertThat(http("POST /v1/pools/orders:pause")).startsWith("HTTP/1.1 200");
        assertThat(pausedBy()).isEqualTo("someone from a unix socket");
    }

    @Test
    void accessFileNamesThePrincipalOfTheSocket() throws IOException {
        channel.shutdownNow();
        node.close();
        Path rules = Files.writeString(
                folder.resolve("access.yaml"),
                "{unix_socket: host, grants: [{to: [host], may: [check_in], pools: [orders], instances: [a]}]}");
        AccessControl access = AccessControl.open(rules, new AccessControlledNode.Silence(), new ManualTime());
        Files.delete(rules);
        node = TestNode.with(
                place("api.sock"),
                place("http.sock"),
                new ApiSecurity(Optional.of(access), Audit.NONE, LimitMeter.NONE, () -> {}, outcome -> {}));
        channel = connect();

        var leases = LeaseServiceGrpc.newBlockingStub(channel);
        assertThat(leases.checkIn(TestNode.checkIn("orders", "a", 0, 0).build()).getRole())
                .isEqualTo(Role.ROLE_PRIMARY);
        assertThat(TestNode.statusOf(() -> leases.checkIn(
                                TestNode.checkIn("orders", "b", 1, 1).build()))
                        .getMessage())
                .isEqualTo("host may not check_in as \"b\" in pool \"orders\"");
        assertThat(http("POST /v1/pools/orders/instances/a:checkIn")).startsWith("HTTP/1.1 200");
        assertThat(http("POST /v1/pools/orders/instances/b:checkIn")).startsWith("HTTP/1.1 403");
        assertThat(TestNode.statusOf(() -> node.leases()
                                .checkIn(TestNode.checkIn("orders", "a", 1, 1).build()))
                        .getCode())
                .as("unauthenticated over TCP")
                .isEqualTo(Code.UNAUTHENTICATED_VALUE);
    }

    @Test
    void socketHasTheConfiguredPermissions() throws IOException {
        assertThat(Files.getPosixFilePermissions(folder.resolve("api.sock"))).isEqualTo(MODE);
        assertThat(Files.getPosixFilePermissions(folder.resolve("http.sock"))).isEqualTo(MODE);
    }

    private String pausedBy() {
        return node.pools()
                .getPool(GetPoolRequest.newBuilder().setPool("orders").build())
                .getPool()
                .getPause()
                .getActor();
    }

    private String http(String request) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve("http.sock")))) {
            byte[] bytes = (request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII);
            socket.write(ByteBuffer.wrap(bytes));
            return new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private UnixListenAddress place(String name) {
        return new UnixListenAddress(folder.resolve(name), MODE);
    }
}
