package dev.coordinator.server.api.move;

import dev.coordinator.server.api.access.AuthInterceptor;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.query.HandoverSignals;
import dev.coordinator.server.api.query.PoolScanner;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.time.Time;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.MovePrimariesResponse;
import dev.coordinator.v1.MoveServiceGrpc;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** gRPC service for moves of many primaries, with what all moves of this node share. */
public final class MoveEndpoint {

    /** A move needs far more memory than another call. With this, a node has at most 50. */
    private static final int PLACES_OF_A_MOVE = 100;

    /** All moves together leave most of the queues of reads and commands to the check-ins. */
    private static final int MAX_PENDING_REQUESTS = 1_000;

    final QueryExecutor queries;
    final CommandDispatcher commands;
    final PoolScanner scanner;
    final HandoverSignals handovers;
    final AuthInterceptor auth;
    final Supplier<LinkMatrix> links;
    final Time time;
    final Semaphore pendingRequests = new Semaphore(MAX_PENDING_REQUESTS, true);

    /** One plan is made at a time, because a rebalance has all pools in memory meanwhile. */
    final Semaphore planning = new Semaphore(1, true);

    private volatile boolean isClosed;

    public MoveEndpoint(
            CommandDispatcher commands,
            PoolScanner scanner,
            HandoverSignals handovers,
            AuthInterceptor auth,
            Supplier<LinkMatrix> links,
            Time time) {
        this.queries = commands.queries();
        this.commands = commands;
        this.scanner = scanner;
        this.handovers = handovers;
        this.auth = auth;
        this.links = links;
        this.time = time;
    }

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(MoveServiceGrpc.getServiceDescriptor())
                .addMethod(MoveServiceGrpc.getMovePrimariesMethod(), calls.streaming(PLACES_OF_A_MOVE, this::move))
                .build();
    }

    private MovePrimariesResponse move(MovePrimariesRequest request, Consumer<MovePrimariesResponse> stream) {
        MoveOrder order = MoveOrder.parse(request);
        try (MoveProgress progress = MoveProgress.start(stream, time)) {
            return new MoveRun(order, new MoveAccess(this, order), progress).run();
        }
    }

    /** Ends all moves, so that their callers continue at another node. */
    public void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }
}
