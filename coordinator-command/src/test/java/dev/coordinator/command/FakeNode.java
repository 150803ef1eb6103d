package dev.coordinator.command;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.StatusRuntimeException;
import io.grpc.internal.GrpcUtil;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scripted node, at its own port on loopback or at a Unix domain socket. It records the deadlines of calls, but ignores
 * them, because gRPC would measure them in real time.
 */
public final class FakeNode implements AutoCloseable {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();
    private final List<Object> requests = new CopyOnWriteArrayList<>();
    private final List<String> shown = new CopyOnWriteArrayList<>();
    private final List<Duration> timeouts = new CopyOnWriteArrayList<>();
    private final Server server;
    private final SocketAddress socketAddress;
    private final String address;

    public FakeNode() {
        this(InsecureServerCredentials.create());
    }

    /** Node with these credentials, such as for TLS. */
    public FakeNode(ServerCredentials credentials) {
        socketAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.draw());
        server = started(NettyServerBuilder.forAddress(socketAddress, credentials));
        address = "127.0.0.1:" + server.getPort();
    }

    /** Node that listens at a Unix domain socket. */
    public FakeNode(Path socket) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("fake-node", true), NioIoHandler.newFactory());
        socketAddress = UnixDomainSocketAddress.of(socket);
        server = started(NettyServerBuilder.forAddress(socketAddress)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelType(NioServerDomainSocketChannel.class));
        address = "unix:" + socket;
    }

    private Server started(NettyServerBuilder builder) {
        HandlerRegistry registry = new HandlerRegistry() {
            @Override
            public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
                return methods.get(name);
            }
        };
        try {
            return builder.fallbackHandlerRegistry(registry)
                    .intercept(new AuthorizationRecorder())
                    .addStreamTracerFactory(new TimeoutRemover())
                    .directExecutor()
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The Authorization header of each call; empty where there was none. */
    public List<String> shown() {
        return List.copyOf(shown);
    }

    private final class AuthorizationRecorder implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String authorization = headers.get(AUTHORIZATION);
            shown.add(authorization == null ? "" : authorization);
            return next.startCall(call, headers);
        }
    }

    /** The time limit of each call that had one. */
    public List<Duration> timeouts() {
        return List.copyOf(timeouts);
    }

    private final class TimeoutRemover extends ServerStreamTracer.Factory {

        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            Iterable<Long> nanos = headers.removeAll(GrpcUtil.TIMEOUT_KEY);
            if (nanos != null) {
                nanos.forEach(each -> timeouts.add(Duration.ofNanos(each)));
            }
            return new ServerStreamTracer() {};
        }
    }

    /** An address where nothing listens. */
    public static String nowhere() {
        return "127.0.0.1:" + FreePorts.draw();
    }

    public String address() {
        return address;
    }

    public <Q, A> FakeNode answers(MethodDescriptor<Q, A> method, Function<Q, A> answer) {
        return streams(method, (question, answers) -> {
            answers.onNext(answer.apply(question));
            answers.onCompleted();
        });
    }

    public <Q, A> FakeNode refuses(MethodDescriptor<Q, A> method, StatusRuntimeException refusal) {
        return streams(method, (question, answers) -> answers.onError(refusal));
    }

    /** Receives each request, and advances the caller's clock until the request times out. */
    public <Q, A> FakeNode neverAnswers(MethodDescriptor<Q, A> method, ManualTime callersTime) {
        return streams(method, (question, answers) -> callersTime.advanceToNextTimer());
    }

    public <Q, A> FakeNode streams(MethodDescriptor<Q, A> method, BiConsumer<Q, StreamObserver<A>> handler) {
        methods.put(
                method.getFullMethodName(),
                ServerMethodDefinition.create(method, ServerCalls.asyncServerStreamingCall((question, answers) -> {
                    requests.add(question);
                    try {
                        handler.accept(question, answers);
                    } catch (StatusRuntimeException refusal) {
                        answers.onError(refusal);
                    }
                })));
        return this;
    }

    /** Handles streams in both directions. */
    public <Q, A> FakeNode talks(MethodDescriptor<Q, A> method, Function<StreamObserver<A>, StreamObserver<Q>> opened) {
        methods.put(
                method.getFullMethodName(),
                ServerMethodDefinition.create(method, ServerCalls.asyncBidiStreamingCall(opened::apply)));
        return this;
    }

    public <Q> List<Q> requests(Class<Q> kind) {
        return requests.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public static StatusRuntimeException refusal(Code code, String message, Message... details) {
        Status.Builder status = Status.newBuilder().setCode(code.getNumber()).setMessage(message);
        for (Message detail : details) {
            status.addDetails(Any.pack(detail));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }

    public static ErrorInfo reason(String reason) {
        return ErrorInfo.newBuilder()
                .setDomain("coordinator.dev")
                .setReason(reason)
                .build();
    }

    public static RetryInfo retryAfterMillis(int millis) {
        return RetryInfo.newBuilder()
                .setRetryDelay(com.google.protobuf.Duration.newBuilder().setNanos(millis * 1_000_000))
                .build();
    }

    /** Returns when no connection is served any more, and new ones are refused. */
    @Override
    public void close() {
        server.shutdownNow();
        await().dontCatchUncaughtExceptions().pollInSameThread().until(() -> server.isTerminated() && !isListening());
    }

    /** Java closes a listening socket only at the next turn of its selector, which gRPC doesn't wait for. */
    private boolean isListening() {
        try (SocketChannel probe = SocketChannel.open(socketAddress)) {
            return probe.isOpen();
        } catch (IOException refused) {
            return false;
        }
    }
}
