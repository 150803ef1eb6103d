package dev.coordinator.server.api;

import dev.coordinator.common.net.EventLoops;
import dev.coordinator.common.net.FileDescriptors;
import dev.coordinator.common.net.ListenerLimits;
import dev.coordinator.common.net.ListenerLimits.HandshakeFailureListener;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.common.net.TlsHandshakes;
import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.api.access.AuthInterceptor;
import dev.coordinator.server.api.backup.BackupEndpoint;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.CommandDispatcher.RequestRateLimiter;
import dev.coordinator.server.api.call.CommandScreen;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.ReplicationErrors;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.api.checkin.CheckInProtoMapper;
import dev.coordinator.server.api.checkin.CheckInProtoMapper.CheckInJitter;
import dev.coordinator.server.api.checkin.CheckInRequestParser;
import dev.coordinator.server.api.checkin.FencingTokenIssuer;
import dev.coordinator.server.api.checkin.LeaseEndpoint;
import dev.coordinator.server.api.checkin.LeaseEndpoint.CheckInServices;
import dev.coordinator.server.api.cluster.ClusterContext;
import dev.coordinator.server.api.cluster.ClusterEndpoint;
import dev.coordinator.server.api.cluster.ClusterOperationEndpoint;
import dev.coordinator.server.api.cluster.ClusterUpgradeEndpoint;
import dev.coordinator.server.api.cluster.HealthRoutes;
import dev.coordinator.server.api.cluster.NodeDrain;
import dev.coordinator.server.api.cluster.NodeHealth;
import dev.coordinator.server.api.cluster.NodeReporter;
import dev.coordinator.server.api.event.EventEndpoint;
import dev.coordinator.server.api.job.JobEndpoint;
import dev.coordinator.server.api.listener.GrpcServer;
import dev.coordinator.server.api.listener.HttpServer;
import dev.coordinator.server.api.listener.MessageParsing;
import dev.coordinator.server.api.move.DrainPreviews;
import dev.coordinator.server.api.move.MoveEndpoint;
import dev.coordinator.server.api.operation.CheckpointEndpoint;
import dev.coordinator.server.api.operation.PolicyEndpoint;
import dev.coordinator.server.api.operation.PoolOperationEndpoint;
import dev.coordinator.server.api.query.ChangePublisher;
import dev.coordinator.server.api.query.OverviewEndpoint;
import dev.coordinator.server.api.query.PoolEndpoint;
import dev.coordinator.server.api.query.PoolScanner;
import dev.coordinator.server.api.query.WatchManager;
import dev.coordinator.server.api.setup.SetupEndpoint;
import dev.coordinator.server.auth.AccessControl.PublicResource;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.time.Time;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** API server of a node: gRPC and, if configured, HTTP. Safe for use by any thread. */
public final class ApiServer {

    private static final Duration RESTING_HEALTH_POLL = Duration.ofSeconds(1);
    private static final String METRICS = "/metrics";
    private static final int KILL_MILLIS = 1_000;
    private static final long MIN_HELD_BYTES = 32L << 20;
    private static final long HELD_MESSAGES = 4;

    private final GrpcServer grpc;
    private final Optional<HttpServer> http;
    private final EventLoops loops;
    private final EventLoops httpLoops;
    private final TlsHandshakes handshakes;
    private final LeaseEndpoint leases;
    private final ChangePublisher changes;
    private final BackupEndpoint backups;
    private final MoveEndpoint moves;
    private final BlockingCalls calls;
    private final NodeHealth nodeHealth;
    private final AuthInterceptor authInterceptor;
    private final MemoryQuota memoryQuota;
    private final NodeReporter reporter;
    private final Pace.Check healthPoll;
    private final Time time;

    /**
     * Starts to listen and serve.
     *
     * @param security access control and metrics
     * @param nodes of the cluster
     * @param changes receives every change from the replica
     * @param pages served over HTTP beside the API
     * @param pace of the check of this node's health
     * @throws IOException if it can't listen; says where and why
     */
    public static ApiServer start(
            ApiServerConfig settings,
            ApiSecurity security,
            StateAccess state,
            ClusterContext nodes,
            ChangePublisher changes,
            List<LocalRoute> pages,
            Pace pace,
            Time time)
            throws IOException {
        EventLoops loops = EventLoops.start("api");
        EventLoops httpLoops =
                EventLoops.start("http", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
        TlsHandshakes handshakes = new TlsHandshakes(time);
        try {
            return new ApiServer(
                    settings, security, state, nodes, changes, pages, loops, httpLoops, handshakes, pace, time);
        } catch (IOException | RuntimeException e) {
            handshakes.stop(KILL_MILLIS);
            loops.stop(KILL_MILLIS);
            httpLoops.stop(KILL_MILLIS);
            throw e;
        }
    }

    /** Creates the parts in order and connects them. */
    private ApiServer(
            ApiServerConfig settings,
            ApiSecurity security,
            StateAccess state,
            ClusterContext nodes,
            ChangePublisher changes,
            List<LocalRoute> pages,
            EventLoops loops,
            EventLoops httpLoops,
            TlsHandshakes handshakes,
            Pace pace,
            Time time)
            throws IOException {
        this.loops = loops;
        this.httpLoops = httpLoops;
        this.handshakes = handshakes;
        this.changes = changes;
        this.time = time;
        CallExecutors executors = new CallExecutors(loops.group(), httpLoops.group());
        LimitMeter meter = security.limits();
        RequestRateLimiter requestRateLimiter =
                new RequestRateLimiter(settings.limits().maxRequestsPerSecond(), meter, time);
        ListenerLimits listenerLimits = listenerLimits(settings, security, time);
        memoryQuota = listenerLimits.memory();
        authInterceptor = new AuthInterceptor(
                security, requestRateLimiter, executors, settings.limits().maxConnections(), time);
        ReplicationErrors errors = new ReplicationErrors(nodes.rosterHolder(), state.status());
        CommandScreen screen = new CommandScreen(state, settings.defaultLease(), security.checkpointWrites());
        QueryExecutor queries = new QueryExecutor(state.stateReader(), errors, time);
        CommandDispatcher commands = new CommandDispatcher(screen, queries, requestRateLimiter, meter);
        leases = new LeaseEndpoint(
                new CheckInServices(
                        new CheckInRequestParser(settings.createPools(), meter),
                        commands,
                        new CheckInProtoMapper(
                                settings.clusterId(), new CheckInJitter(new SplittableRandom(settings.jitterSeed()))),
                        new FencingTokenIssuer(state.signingContext().signer(), time),
                        changes.nudges(),
                        state.stateReader(),
                        authInterceptor,
                        meter,
                        time),
                settings.limits(),
                executors);
        calls = new BlockingCalls(executors, meter);
        backups = new BackupEndpoint(settings, queries, state.status(), nodes.backups(), meter, time);
        nodeHealth = new NodeHealth(state.status());
        NodeDrain nodeDrain = new NodeDrain(nodes.self(), leases, nodeHealth);
        ClusterEndpoint cluster =
                new ClusterEndpoint(settings, security, state, nodes, nodeDrain, screen.callerNames(), queries, time);
        reporter = new NodeReporter(state.stateReader(), nodes, changes.activity(), cluster::ownStatus, time);
        RequiredPools required = settings.requiredPools();
        WatchManager watches = new WatchManager(changes.hub(), queries, meter, required, time);
        PeerStatusTracker peers = nodes.peerStatusTracker();
        PoolScanner scanner = new PoolScanner(state.stateReader(), time);
        moves = new MoveEndpoint(commands, scanner, changes.handovers(), authInterceptor, peers::links, time);
        Stream<ServerServiceDefinition> forOperators = Stream.of(
                new PoolEndpoint(queries, commands, watches, required, time).bind(calls),
                new PoolOperationEndpoint(commands).bind(calls),
                moves.bind(calls),
                new CheckpointEndpoint(queries, commands).bind(calls),
                new PolicyEndpoint(queries, commands).bind(calls),
                new JobEndpoint(queries, commands, time).bind(calls),
                new OverviewEndpoint(state, queries, scanner, changes, reporter, peers::links, required, time)
                        .bind(calls, new DrainPreviews(queries, scanner, time)::preview),
                new EventEndpoint(queries, time).bind(calls),
                cluster.bind(calls),
                new ClusterOperationEndpoint(settings.self(), nodes, nodeDrain, state.signingContext(), errors)
                        .bind(calls),
                new ClusterUpgradeEndpoint(
                                settings.self(),
                                nodes.rosterHolder(),
                                peers::newestRules,
                                nodes.upgrade(),
                                state.status(),
                                queries,
                                commands)
                        .bind(calls),
                new SetupEndpoint(security.revisions()).bind(calls),
                backups.bind(calls));
        List<ServerServiceDefinition> own = Stream.concat(
                        Stream.of(authInterceptor.guardIfAccessControlled(leases)),
                        forOperators.map(authInterceptor::guard))
                .toList();
        nodeHealth.setServices(own.stream()
                .map(service -> service.getServiceDescriptor().getName())
                .toList());
        List<ServerServiceDefinition> all = Stream.concat(
                        own.stream(),
                        Stream.of(
                                authInterceptor.guard(nodeHealth.service(), PublicResource.HEALTH),
                                authInterceptor.guard(GrpcReflection.v1(), PublicResource.REFLECTION),
                                authInterceptor.guard(GrpcReflection.v1Alpha(), PublicResource.REFLECTION)))
                .map(service -> MessageParsing.wrap(service, settings.limits().maxMessageBytes(), meter))
                .toList();
        grpc = GrpcServer.start(settings, loops, handshakes, executors, listenerLimits, all, time);
        try {
            http = settings.http().isEmpty()
                    ? Optional.empty()
                    : Optional.of(HttpServer.start(
                            settings.http().get(),
                            settings.tls(),
                            httpLoops,
                            handshakes,
                            all,
                            localRoutes(pages),
                            changes.longPolls(),
                            listenerLimits,
                            time));
        } catch (IOException | RuntimeException e) {
            grpc.kill();
            throw e;
        }
        healthPoll = pace.every(
                loops.group().next(),
                RESTING_HEALTH_POLL,
                () -> pollHealth(state.status().get().stalled()));
    }

    /** A stalled node would send nothing on its streams, so it ends them. */
    private void pollHealth(boolean isStalled) {
        nodeHealth.update();
        leases.setStalled(isStalled);
        if (isStalled) {
            changes.hub().endWatches();
        }
    }

    private static ListenerLimits listenerLimits(ApiServerConfig settings, ApiSecurity security, Time time) {
        long max = Math.max(MIN_HELD_BYTES, HELD_MESSAGES * settings.limits().maxMessageBytes());
        return new ListenerLimits(
                new MemoryQuota(max),
                security.limits(),
                new HandshakeFailureAudit(security, time),
                FileDescriptors.forClients());
    }

    /**
     * Metrics may contain the name of any pool, so {@code /metrics} needs a permission for all. Other pages contain
     * none.
     */
    private List<LocalRoute> localRoutes(List<LocalRoute> pages) {
        return Stream.concat(
                        HealthRoutes.routes(nodeHealth).stream(),
                        pages.stream()
                                .map(page -> page.path().equals(METRICS)
                                        ? authInterceptor.guard(
                                                page,
                                                RequiredPermission.ofAllPools(Permission.READ),
                                                PublicResource.METRICS)
                                        : page))
                .toList();
    }

    /** Port for gRPC. */
    public int port() {
        return grpc.port();
    }

    /** Port for HTTP; empty: HTTP is off. */
    public OptionalInt httpPort() {
        return http.isPresent() ? http.get().port() : OptionalInt.empty();
    }

    /** Counts of what is open now. */
    public ApiServerLoad load() {
        return new ApiServerLoad(
                leases.sessions(),
                changes.hub().openWatches(),
                changes.longPolls().count(),
                grpc.connections(),
                http.map(HttpServer::connections).orElse(0),
                memoryQuota.reservedBytes());
    }

    /** Frees what sessions remember of dead instances. To be called every second. */
    public void tidySessions() {
        leases.tick();
    }

    /** Samples the activity of this node, and reports it to the others. To be called every second. */
    public void report() {
        ApiServerLoad load = load();
        reporter.tick(load.connections() + load.httpConnections());
    }

    /** Ends streams whose callers lost their permission. To be called when the access rules may have changed. */
    public void reauthorizeStreams() {
        authInterceptor.reauthorizeStreams();
    }

    /** Reports a change of the log's status to health watches at once, without waiting for the next poll. */
    public void updateHealth() {
        nodeHealth.update();
    }

    /**
     * Accepts no more calls and ends sessions, watches and backups, so that their clients continue at another node at
     * once.
     *
     * @param grace how long pending calls may take; after that they are cancelled
     */
    public void close(Duration grace) {
        healthPoll.cancel();
        nodeHealth.stop();
        grpc.drain();
        http.ifPresent(HttpServer::drain);
        leases.endSessions();
        changes.hub().close();
        backups.close();
        moves.close();
        try {
            long end = time.nanoTime() + grace.toNanos();
            if (http.isPresent()) {
                http.get().close(grace);
            }
            grpc.close(Duration.ofNanos(Math.max(0, end - time.nanoTime())));
        } catch (InterruptedException e) {
            grpc.kill();
            Thread.currentThread().interrupt();
        }
        calls.close();
        handshakes.stop(KILL_MILLIS);
        loops.stop(KILL_MILLIS);
        httpLoops.stop(KILL_MILLIS);
    }

    /**
     * Counts of what is open at a node's API.
     *
     * @param sessions streams of check-ins
     * @param watches over gRPC or HTTP
     * @param waitingCheckIns long polls over HTTP
     * @param connections over gRPC
     * @param httpConnections over HTTP
     * @param heldBytes of incomplete requests and of unread responses, beyond what each connection may always use
     */
    public record ApiServerLoad(
            int sessions, int watches, int waitingCheckIns, int connections, int httpConnections, long heldBytes) {}

    /** Writes failed TLS handshakes to the audit log: for each address 20 at once, then one a second. */
    static final class HandshakeFailureAudit implements HandshakeFailureListener {

        private final Audit audit;
        private final Runnable meter;
        private final RateLimiter lineLimiter;

        HandshakeFailureAudit(ApiSecurity security, Time time) {
            this.audit = security.audit();
            this.meter = security.handshakeFailures();
            this.lineLimiter = RateLimiter.ofFailures(time);
        }

        @Override
        public void handshakeFailed(String protocol, String from, String why) {
            meter.run();
            if (lineLimiter.tryAcquire(RemoteAddress.quotaKey(from))) {
                audit.record(new Audit.AuditEntry(
                        Audit.AuditKind.UNAUTHENTICATED,
                        "-",
                        "-",
                        from,
                        protocol,
                        "-",
                        "-",
                        "",
                        "",
                        "",
                        "HANDSHAKE_FAILED",
                        why));
            }
        }
    }
}
