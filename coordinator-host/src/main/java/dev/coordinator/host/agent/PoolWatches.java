package dev.coordinator.host.agent;

import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.gateway.http.LongPolls;
import dev.coordinator.gateway.http.LongPolls.PoolChange;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * Watches for the pools that clients long-poll. A watch stays open for a while after the last poll, because clients
 * usually poll again. Confined to the agent's event loop.
 */
final class PoolWatches implements LongPolls.PoolInterestListener {

    private static final Duration LINGER = Duration.ofSeconds(60);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final UpstreamConnection upstream;
    private final EventLoopTimer timer;
    private final EventLoop loop;
    private final LongPolls longPolls = new LongPolls(this);
    private final Map<String, PoolWatch> watches = new HashMap<>();

    PoolWatches(EventLoopTimer timer, UpstreamConnection upstream) {
        this.upstream = upstream;
        this.timer = timer;
        this.loop = timer.loop();
    }

    LongPolls longPolls() {
        return longPolls;
    }

    @Override
    public void firstLongPoll(String pool) {
        loop.execute(() -> watches.computeIfAbsent(pool, PoolWatch::new).keepOpen());
    }

    @Override
    public void lastLongPollEnded(String pool) {
        loop.execute(() -> {
            PoolWatch watch = watches.get(pool);
            if (watch != null) {
                watch.closeLater();
            }
        });
    }

    private final class PoolWatch extends ClientCall.Listener<WatchResponse> {

        private final String pool;
        private Optional<ClientCall<WatchRequest, WatchResponse>> call = Optional.empty();
        private Optional<Future<?>> end = Optional.empty();

        PoolWatch(String pool) {
            this.pool = pool;
            open();
        }

        void keepOpen() {
            end.ifPresent(closing -> closing.cancel(false));
            end = Optional.empty();
        }

        void closeLater() {
            end = Optional.of(timer.schedule(LINGER, () -> {
                watches.remove(pool, this);
                call.ifPresent(open -> open.cancel("no client polls this pool", null));
            }));
        }

        private void open() {
            upstream.connect(this::start, _ -> retryAfter(RETRY_PAUSE));
        }

        private void start(Channel channel) {
            if (watches.get(pool) != this) {
                return;
            }
            ClientCall<WatchRequest, WatchResponse> opened =
                    upstream.withToken(channel).newCall(PoolServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call = Optional.of(opened);
            opened.start(this, new Metadata());
            opened.request(1);
            opened.sendMessage(WatchRequest.newBuilder().setPool(pool).build());
            opened.halfClose();
        }

        /**
         * Handles a change. When the watch is synchronized, all polls return: they may have missed changes between
         * their check-in and now.
         */
        @Override
        public void onMessage(WatchResponse message) {
            if (message.hasSynced()) {
                longPolls.changesMissed(pool);
            } else if (message.hasChange()) {
                Change change = message.getChange();
                longPolls.poolChanged(new PoolChange(
                        change.getLogIndex(),
                        pool,
                        change.getKind(),
                        change.getEpoch(),
                        change.getFrom(),
                        change.getTo()));
            }
            call.ifPresent(open -> open.request(1));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            boolean isRefused = status.getCode() == Status.Code.PERMISSION_DENIED
                    || status.getCode() == Status.Code.UNAUTHENTICATED;
            loop.execute(() -> retryAfter(isRefused ? LINGER : RETRY_PAUSE));
        }

        private void retryAfter(Duration pause) {
            var _ = timer.schedule(pause, () -> {
                if (watches.get(pool) == this) {
                    open();
                }
            });
        }
    }
}
