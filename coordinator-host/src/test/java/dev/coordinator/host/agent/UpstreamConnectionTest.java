package dev.coordinator.host.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Int32Value;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.NodeProbe;
import dev.coordinator.command.FakeNode;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.Timeouts;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.netty.channel.DefaultEventLoop;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The agent's choice of a node. */
final class UpstreamConnectionTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Test
    void connectionIsKeptUntilTheFirstNodeServesAgain() throws Exception {
        AtomicBoolean healthy = new AtomicBoolean();
        AtomicInteger probes = new AtomicInteger();
        ManualTime time = new ManualTime();
        DefaultEventLoop loop = new DefaultEventLoop();
        try (FakeNode first = new FakeNode();
                FakeNode other = new FakeNode()) {
            first.answers(NodeProbe.CHECK, request -> {
                probes.incrementAndGet();
                return Int32Value.of(healthy.get() ? 1 : 2);
            });
            List<Endpoint> endpoints = Endpoint.parseAll(first.address(), other.address());
            try (ClusterClient cluster = new ClusterClient(time, endpoints, TIMEOUT)) {
                var config =
                        new Agent.UpstreamConfig(endpoints, cluster::openAnonymousChannel, Optional.empty(), TIMEOUT);
                UpstreamConnection upstream = new UpstreamConnection(
                        new EventLoopTimer(time, loop), config, message -> {}, () -> Duration.ZERO);
                Channel left = served(upstream);
                loop.execute(() -> upstream.disconnect(left));
                Channel kept = served(upstream);
                assertThat(kept.authority()).isEqualTo(other.address());

                await().until(() -> served(upstream).equals(kept) && probes.get() >= 2);

                healthy.set(true);
                await().until(() -> served(upstream).authority().equals(first.address()));
                loop.submit(upstream::close).get().forEach(ManagedChannel::shutdownNow);
            }
        } finally {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void silentNodeDelaysTheNextOneOnlyByItsHeadStart() throws Exception {
        ManualTime time = new ManualTime();
        DefaultEventLoop loop = new DefaultEventLoop();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                FakeNode other = new FakeNode()) {
            List<Endpoint> endpoints = Endpoint.parseAll("127.0.0.1:" + silent.getLocalPort(), other.address());
            try (ClusterClient cluster = new ClusterClient(time, endpoints, TIMEOUT)) {
                var config =
                        new Agent.UpstreamConfig(endpoints, cluster::openAnonymousChannel, Optional.empty(), TIMEOUT);
                UpstreamConnection upstream =
                        new UpstreamConnection(new EventLoopTimer(time, loop), config, message -> {});
                CompletableFuture<Channel> connected = new CompletableFuture<>();
                upstream.connect(connected::complete, why -> connected.completeExceptionally(new AssertionError(why)));
                loop.submit(() -> {}).get();

                time.advance(Duration.ofSeconds(1));

                Channel channel = connected.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);
                assertThat(channel.authority()).isEqualTo(other.address());

                upstream.expectResponse(channel);
                loop.submit(() -> {}).get();
                time.advance(NodePatience.LONGEST);

                await("the agent leaves a node that ignores a forwarded check-in")
                        .until(() ->
                                !loop.submit(() -> upstream.isCurrent(channel)).get());
                loop.submit(upstream::close).get().forEach(ManagedChannel::shutdownNow);
            }
        } finally {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Returns the channel of a request that succeeds. */
    private static Channel served(UpstreamConnection upstream) throws Exception {
        CompletableFuture<Channel> connected = new CompletableFuture<>();
        upstream.connect(connected::complete, why -> connected.completeExceptionally(new AssertionError(why)));
        Channel channel = connected.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        upstream.recordResponse(channel, true);
        return channel;
    }
}
