package dev.coordinator.server.api.move;

import dev.coordinator.time.Time;
import dev.coordinator.v1.MovePrimariesResponse;
import dev.coordinator.v1.MoveSummary;
import dev.coordinator.v1.PoolMove;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Stream of a move. It collects what has changed, and sends it twice a second. Safe for use by any thread. */
final class MoveProgress implements AutoCloseable {

    /** A message is also sent if nothing has changed, so that the caller notices a node that hangs. */
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private static final int MAX_POOLS_OF_A_MESSAGE = 1_000;

    private final Consumer<MovePrimariesResponse> stream;
    private final Time time;
    private final Map<String, PoolMove> latest = new HashMap<>();
    private final MovePrimariesResponse.Builder next = MovePrimariesResponse.newBuilder();
    private boolean isClosed;

    private MoveProgress(Consumer<MovePrimariesResponse> stream, Time time) {
        this.stream = stream;
        this.time = time;
    }

    static MoveProgress start(Consumer<MovePrimariesResponse> stream, Time time) {
        MoveProgress progress = new MoveProgress(stream, time);
        var _ = time.schedule(INTERVAL, progress::tick);
        return progress;
    }

    private synchronized void tick() {
        if (!isClosed) {
            send();
            var _ = time.schedule(INTERVAL, this::tick);
        }
    }

    synchronized void report(PoolMove move) {
        if (!move.equals(latest.put(move.getPool(), move))) {
            if (next.getPoolsCount() == MAX_POOLS_OF_A_MESSAGE) {
                send();
            }
            next.addPools(move);
        }
    }

    /** What was last reported of each pool. */
    synchronized List<PoolMove> reported() {
        return List.copyOf(latest.values());
    }

    synchronized void endPlan(MoveSummary summary) {
        next.setSummary(summary);
        send();
    }

    private void send() {
        stream.accept(next.build());
        next.clear();
    }

    /** Returns the last message. */
    synchronized MovePrimariesResponse finish(MoveSummary summary) {
        isClosed = true;
        return next.setSummary(summary).setFinished(true).build();
    }

    /** A move that fails still reports what it has done. */
    @Override
    public synchronized void close() {
        if (!isClosed && next.getPoolsCount() > 0) {
            send();
        }
        isClosed = true;
    }
}
