package dev.coordinator.client;

import com.google.common.base.Throwables;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Check that the versions of gRPC, Netty and Protocol Buffers on the class path work together.
 *
 * <p>An application chooses these versions, and Java links a class only when it is first used. Without this check, a
 * wrong version would fail on a background thread, and the application would run without ever becoming primary. So the
 * check begins a real call, to an address that can't be connected to. It sends nothing and looks up no name.
 */
final class TransportCheck {

    private static final int TIMEOUT_SECONDS = 10;

    /** Combinations of classes of endpoints and credentials that have passed. The class path doesn't change. */
    private static final Set<Set<Class<?>>> PASSED = ConcurrentHashMap.newKeySet();

    private TransportCheck() {}

    /** @throws IllegalStateException if the libraries don't work together */
    static void require(List<Endpoint> endpoints, ChannelCredentials credentials) {
        Set<Class<?>> kinds = new HashSet<>();
        kinds.add(credentials.getClass());
        endpoints.forEach(endpoint -> kinds.add(endpoint.getClass()));
        if (PASSED.contains(kinds)) {
            return;
        }
        try {
            // One of each kind, because TCP and Unix domain sockets use different classes. Neither connects yet.
            for (Class<? extends Endpoint> kind : List.of(TcpEndpoint.class, UnixEndpoint.class)) {
                endpoints.stream()
                        .filter(kind::isInstance)
                        .findFirst()
                        .ifPresent(endpoint -> GrpcChannels.openForCheckIns(endpoint, credentials, Optional.empty())
                                .shutdownNow());
            }
            beginCall(credentials);
        } catch (LinkageError | ServiceConfigurationError | RuntimeException failed) {
            if (isCausedByLibraries(failed)) {
                throw unusable(failed);
            }
            // The call always fails. Another problem, such as a lack of file descriptors, may pass.
            if (failed instanceof StatusRuntimeException) {
                PASSED.add(kinds);
            }
        }
    }

    private static void beginCall(ChannelCredentials credentials) {
        EventLoopGroup thread = GrpcChannels.newEventLoops("coordinator-check", 1);
        try {
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            InetSocketAddress.createUnresolved("localhost", 1), credentials)
                    .channelType(NioSocketChannel.class, InetSocketAddress.class)
                    .eventLoopGroup(thread)
                    .directExecutor()
                    .disableRetry()
                    .build();
            try {
                var _ = LeaseServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .checkIn(CheckInRequest.getDefaultInstance());
            } finally {
                channel.shutdownNow();
            }
        } finally {
            var _ = thread.shutdownGracefully(100, 1_000, TimeUnit.MILLISECONDS);
        }
    }

    /** Without one of its service files, gRPC rejects the endpoint, or fails the call with an internal error. */
    private static boolean isCausedByLibraries(Throwable failure) {
        if (Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof LinkageError || cause instanceof ServiceConfigurationError)) {
            return true;
        }
        return failure instanceof IllegalArgumentException
                || (failure.getCause() == null && Status.fromThrowable(failure).getCode() == Status.Code.INTERNAL);
    }

    private static IllegalStateException unusable(Throwable failure) {
        return new IllegalStateException(
                "the Coordinator client can't load its transport: " + Throwables.getRootCause(failure) + ". Depend"
                        + " on coordinator-client-shaded instead, which contains its libraries. The plain client needs Netty"
                        + " 4.2, and at least the version of Protocol Buffers that its POM names. Import io.grpc:grpc-bom to"
                        + " give all modules of gRPC one version. If you combine libraries into one jar, merge their files in"
                        + " META-INF/services",
                failure);
    }
}
