package dev.coordinator.server.dns;

import dev.coordinator.common.net.ConnectionAcceptLimiter;
import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.FileDescriptors;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult.Authenticated;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.dns.DnsAnswer.Result;
import dev.coordinator.server.dns.PoolQuestion.MatchingInstance;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.LastKnownState;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.time.Time;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * DNS server of a node, over UDP and TCP.
 *
 * <p>Each answer about a pool comes from a linearizable read, or during an election from the {@link LastKnownState}. One
 * thread reads all queries, so a flood takes no more than that.
 */
public final class DnsServer implements AutoCloseable {

    private static final int MAX_QUERY_BYTES = 4 * 1024;
    private static final int MAX_CONNECTIONS = 256;
    private static final int IDLE_SECONDS = 10;
    private static final long STOP_MILLIS = 1_000;

    /** A small part of the reads that may wait, so that a flood of queries leaves room for the API. */
    private static final int MAX_PENDING = 1_000;

    /**
     * An election is usually over by then. A node with an older state may be cut off from a majority that has replaced the
     * primary, and only SERVFAIL makes a resolver ask another node.
     */
    static final long MAX_STATE_AGE_MILLIS = 5_000;

    /** CoreDNS passes SERVFAIL on to its client. It leaves only a node that hasn't responded within 2 s. */
    static final Duration FAILURE_DELAY = Duration.ofMillis(2_250);

    private final DnsZone zone;
    private final Optional<AccessControl> access;
    private final StateReader stateReader;
    private final Consumer<Enum<?>> meter;
    private final Time time;
    private final QueryLimiter queryLimiter;
    private final AtomicInteger pending = new AtomicInteger();
    private final EventLoops loops = EventLoops.start("coordinator-dns", 1);

    DnsServer(
            DnsZone zone, Optional<AccessControl> access, StateReader stateReader, Consumer<Enum<?>> meter, Time time) {
        this.zone = zone;
        this.access = access;
        this.stateReader = stateReader;
        this.meter = meter;
        this.time = time;
        this.queryLimiter = new QueryLimiter(time);
    }

    /**
     * Starts to listen.
     *
     * @param access empty: everybody may read all pools
     * @param nodes hosts of all nodes
     * @param meter receives the result of each query
     * @throws IOException if the address can't be used
     */
    public static DnsServer start(
            HostPort listen,
            String zone,
            Optional<AccessControl> access,
            StateReader stateReader,
            Supplier<List<String>> nodes,
            Consumer<Enum<?>> meter,
            LimitMeter limits,
            Time time)
            throws IOException {
        DnsServer server = new DnsServer(new DnsZone(zone, nodes), access, stateReader, meter, time);
        try {
            InetSocketAddress address = new InetSocketAddress(listen.host(), listen.port());
            requireBound(new DatagramListener(
                            server.loops, address, server::serveDatagram, () -> meter.accept(Result.MALFORMED))
                    .bind());
            requireBound(server.connections(limits).bind(address));
            return server;
        } catch (IOException e) {
            server.close();
            throw new IOException("dns.listen: can't listen on " + listen + ": " + e.getMessage(), e);
        }
    }

    private static void requireBound(ChannelFuture bound) throws IOException {
        if (!bound.awaitUninterruptibly().isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
    }

    private void serveDatagram(DatagramPacket query, Consumer<ByteBuf> send) {
        serve(query.content(), RemoteAddress.of(query.sender()), true, send);
    }

    private ServerBootstrap connections(LimitMeter limits) {
        ConnectionAcceptLimiter acceptLimiter = new ConnectionAcceptLimiter(
                "dns",
                MAX_CONNECTIONS,
                new ListenerLimits(
                        new MemoryQuota(0),
                        limits,
                        ListenerLimits.HandshakeFailureListener.NONE,
                        FileDescriptors.forClients()),
                time);
        return new ServerBootstrap()
                .group(loops.group())
                .channelFactory(loops.tcpServerChannels(acceptLimiter))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new ReadTimeoutHandler(IDLE_SECONDS),
                                        new LengthFieldBasedFrameDecoder(MAX_QUERY_BYTES, 0, 2, 0, 2),
                                        new LengthFieldPrepender(2),
                                        new ConnectionHandler());
                    }
                });
    }

    @Override
    public void close() {
        loops.stop(STOP_MILLIS);
    }

    /** @param send receives the response, on any thread */
    void serve(ByteBuf message, String client, boolean isDatagram, Consumer<ByteBuf> send) {
        Optional<DnsQuery> parsed = DnsQuery.parse(message);
        if (parsed.isEmpty()) {
            return;
        }
        DnsQuery query = parsed.get();
        Consumer<DnsAnswer> reply = answer -> {
            meter.accept(answer.result());
            send.accept(query.respond(answer, zone.negativeSoa(), isDatagram));
        };
        Optional<PoolQuestion> question = zone.poolQuestion(query);
        if (!queryLimiter.tryAcquire(RemoteAddress.quotaKey(client))) {
            reply.accept(DnsAnswer.without(Result.LIMITED));
        } else if (query.error().isPresent()) {
            reply.accept(DnsAnswer.without(query.error().get()));
        } else if (query.isHealthCheck()) {
            answerIfHealthy(() -> reply.accept(zone.answer(query)));
        } else if (question.isEmpty()) {
            reply.accept(zone.answer(query));
        } else if (!mayRead(client, question.get().pool().value())) {
            reply.accept(DnsAnswer.without(Result.DENIED));
        } else if (pending.incrementAndGet() > MAX_PENDING) {
            pending.decrementAndGet();
            reply.accept(DnsAnswer.without(Result.FAILED));
        } else {
            var _ = answer(question.get()).thenAccept(answer -> {
                pending.decrementAndGet();
                reply.accept(answer);
            });
        }
    }

    /** The own state is never used at once, so that a resolver that asks several nodes hears one with a quorum first. */
    private CompletableFuture<DnsAnswer> answer(PoolQuestion question) {
        CompletableFuture<DnsAnswer> answer = new CompletableFuture<>();
        Future<?> patience = time.schedule(
                LastKnownState.PATIENCE,
                () -> LastKnownState.read(stateReader, question.pool(), question::read, found -> {
                    if (found.isPresent() && found.get().ageMillis() <= MAX_STATE_AGE_MILLIS) {
                        answer.complete(answer(
                                question, found.get().result(), found.get().ageMillis()));
                    }
                }));
        Runnable fail = () -> answer.complete(DnsAnswer.without(Result.FAILED));
        long beganNanos = time.nanoTime();
        stateReader.readLinearizable(
                question::read,
                ReadCallback.of(
                        (_, found) -> answer.complete(
                                answer(question, found, time.since(beganNanos).toMillis() + 1)),
                        failure -> {
                            if (failure == CommandFailure.NO_LEADER) {
                                var _ = time.schedule(FAILURE_DELAY, fail);
                            } else {
                                fail.run();
                            }
                        }));
        return answer.whenComplete((_, _) -> patience.cancel(false));
    }

    private DnsAnswer answer(PoolQuestion question, Optional<List<MatchingInstance>> found, long ageMillis) {
        return found.map(instances -> question.answer(instances, ageMillis, zone))
                .orElseGet(() -> DnsAnswer.without(Result.UNKNOWN_NAME));
    }

    /** CoreDNS takes any response for health, also SERVFAIL. So a node without a majority doesn't respond. */
    private void answerIfHealthy(Runnable answer) {
        if (pending.incrementAndGet() > MAX_PENDING) {
            pending.decrementAndGet();
            return;
        }
        stateReader.readLinearizable(
                LeaseStateMachine::pools,
                ReadCallback.of(
                        (_, _) -> {
                            pending.decrementAndGet();
                            answer.run();
                        },
                        _ -> pending.decrementAndGet()));
    }

    private boolean mayRead(String client, String pool) {
        if (access.isEmpty()) {
            return true;
        }
        CallerCredentials none = new CallerCredentials(Optional.empty(), PresentedCertificate.NONE, false, client);
        return access.get().authenticate(none) instanceof Authenticated(var anonymous)
                && anonymous.isPermitted(RequiredPermission.ofPool(Permission.READ, pool));
    }

    /** Queries over one TCP connection, which may overlap (RFC 7766). */
    private final class ConnectionHandler extends SimpleChannelInboundHandler<ByteBuf> {

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf message) {
            serve(message, RemoteAddress.of(ctx.channel().remoteAddress()), false, response -> {
                // A client that doesn't read its responses would fill the memory.
                var _ = ctx.channel().isWritable() ? ctx.writeAndFlush(response) : ctx.close();
            });
        }

        /** Also called when the connection is idle, or a message is too long. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }
    }

    /**
     * Limiter of the queries of each source per second. Used by one thread. Sources of UDP can be forged, so it rejects
     * new ones when it is full; the API's rate limiter would forget old ones.
     */
    static final class QueryLimiter {

        static final int MAX_PER_SECOND = 1_000;
        static final int MAX_SOURCES = 10_000;

        private final Time time;
        private final Map<String, Integer> queries = new HashMap<>();
        private long beganNanos;

        QueryLimiter(Time time) {
            this.time = time;
            this.beganNanos = time.nanoTime();
        }

        boolean tryAcquire(String source) {
            long now = time.nanoTime();
            if (now - beganNanos >= TimeUnit.SECONDS.toNanos(1)) {
                beganNanos = now;
                queries.clear();
            }
            return (queries.size() < MAX_SOURCES || queries.containsKey(source))
                    && queries.merge(source, 1, Integer::sum) <= MAX_PER_SECOND;
        }
    }
}
