package dev.coordinator.server.api.listener;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.gateway.http.GatewaySettings;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.gateway.http.HttpGateway;
import dev.coordinator.gateway.http.LongPolls;
import dev.coordinator.gateway.http.TlsFrontend;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.Timeouts;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

/** A watch sends a comment every 15 s. The kernel closes its connection if the client's host doesn't acknowledge that. */
final class VanishedHttpClientsTest {

    @Test
    @FullTier("needs epoll, which not every machine can load")
    void theKernelGivesUpOnAHostThatAcknowledgesNothingForSeventySeconds() throws IOException {
        assertThat(socketOptions(EventLoops.start("test", 1)))
                .containsEntry(EpollChannelOption.TCP_USER_TIMEOUT, 70_000);
    }

    @Test
    void withoutEpollTheOptionIsLeftOut() throws IOException {
        EventLoops loops = new EventLoops(new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()), false);

        assertThat(socketOptions(loops)).isNotEmpty().doesNotContainKey(EpollChannelOption.TCP_USER_TIMEOUT);
    }

    /** Starts a gateway, and returns the options that its connections get. */
    private static Map<Object, Object> socketOptions(EventLoops loops) throws IOException {
        List<ServerBootstrap> servers = new ArrayList<>();
        TlsFrontend recorder = new TlsFrontend() {
            @Override
            public ServerBootstrap secure(ServerBootstrap server, EventLoopGroup connections) {
                servers.add(server);
                return TlsFrontend.NONE.secure(server, connections);
            }

            @Override
            public PresentedCertificate certificate(SSLSession session) {
                return TlsFrontend.NONE.certificate(session);
            }
        };
        ManagedChannel calls = InProcessChannelBuilder.forName("unused").build();
        try {
            HttpGateway.start(
                    new GatewaySettings(
                            Optional.of(new TcpListenAddress("127.0.0.1", 0)),
                            Optional.empty(),
                            10,
                            1_000,
                            ConsoleMode.OFF,
                            Set.of()),
                    loops,
                    calls,
                    List.of(),
                    new LongPolls(),
                    recorder,
                    new ListenerLimits(new MemoryQuota(Long.MAX_VALUE), limitKind -> {}),
                    new ManualTime());
            return Map.copyOf(servers.get(0).config().childOptions());
        } finally {
            calls.shutdownNow();
            loops.stop(Timeouts.PATIENCE.toMillis());
        }
    }
}
