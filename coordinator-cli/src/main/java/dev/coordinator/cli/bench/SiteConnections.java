package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.cli.bench.HttpCheckInClient.Imitated;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Connections of the instances of a site, over gRPC or HTTP.
 *
 * @param credentials for gRPC
 * @param context for HTTP
 */
record SiteConnections(
        List<TcpEndpoint> nodes,
        ChannelCredentials credentials,
        Optional<SSLContext> context,
        Optional<ClientToken> token) {

    private static final int PORTS = 65_535;

    static SiteConnections of(List<TcpEndpoint> nodes, Optional<ClientTls> tls, Optional<ClientToken> token) {
        ChannelCredentials credentials = tls.map(ClientTls::credentials).orElseGet(InsecureChannelCredentials::create);
        return new SiteConnections(nodes, credentials, tls.map(ClientTls::context), token);
    }

    CheckInClient session(int instance, int node, EventLoop loop, CheckInClient.ResponseListener listener) {
        return new SessionCheckInClient(channel(instance, node, loop), loop, listener);
    }

    /** No pings: the Java client sends none between check-ins at the default interval. */
    ManagedChannel channel(int instance, int node, EventLoop loop) {
        String address = nodes.get(node).toString();
        return GrpcChannels.builder(nodes.get(node), () -> credentials, token.map(ClientToken::interceptor))
                .overrideAuthority(address.replaceFirst("\\.?:\\d+$", ":" + sessionKey(instance, node)))
                .keepAliveTime(Long.MAX_VALUE, TimeUnit.NANOSECONDS)
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(loop)
                .offloadExecutor(loop)
                .build();
    }

    CheckInClient http(int instance, int node, EventLoop loop, CheckInClient.ResponseListener listener) {
        return new HttpCheckInClient(
                Imitated.LIBRARY,
                nodes.get(node),
                token,
                loop,
                listener,
                () -> context.map(tls -> {
                    SSLEngine engine = tls.createSSLEngine(nodes.get(node).host(), sessionKey(instance, node));
                    engine.setUseClientMode(true);
                    SSLParameters parameters = engine.getSSLParameters();
                    parameters.setEndpointIdentificationAlgorithm("HTTPS");
                    engine.setSSLParameters(parameters);
                    return engine;
                }));
    }

    /**
     * Java finds a TLS session to resume by host and port. With the real port, all instances would resume each other's
     * sessions, and the nodes would have less work than at a real site.
     */
    private int sessionKey(int instance, int node) {
        return 1 + (instance * nodes.size() + node) % PORTS;
    }
}
