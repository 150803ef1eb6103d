package dev.coordinator.host.agent;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.command.connection.EventLoopTimer;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.Channel;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Check-in stream that all instances of this host share. Requests are sent in the order in which they arrive. At most
 * {@link #MAX_WAITING} requests wait for a response; further ones are rejected. Confined to the agent's event loop.
 *
 * <p>A check-in that was sent fails with {@code OUTCOME_UNKNOWN} if the node fails or ends the stream, for example
 * because the agent's token was replaced. The client then repeats it with a higher {@code seq}.
 */
final class SharedSession {

    static final int MAX_WAITING = 4096;

    /** How often a silent node is looked for in the time that the agent waits for it. */
    private static final int TICKS_PER_WAIT = 3;

    private final UpstreamConnection upstream;
    private final EventLoopTimer timer;
    private final EventLoop loop;
    private final Consumer<Nudge> onNudge;
    private final Runnable onEnded;
    private final Deque<PendingRequest> unsent = new ArrayDeque<>();
    private Optional<NodeStream> stream = Optional.empty();
    private int unanswered;
    private long lastId;

    /** @param onEnded runs when the stream has ended: the node no longer knows which connection serves which instance */
    SharedSession(EventLoopTimer timer, UpstreamConnection upstream, Consumer<Nudge> onNudge, Runnable onEnded) {
        this.upstream = upstream;
        this.timer = timer;
        this.loop = timer.loop();
        this.onNudge = onNudge;
        this.onEnded = onEnded;
        scheduleTick();
    }

    private void scheduleTick() {
        var _ = timer.schedule(upstream.patience().withoutResponse().dividedBy(TICKS_PER_WAIT), () -> {
            stream.ifPresent(NodeStream::tick);
            scheduleTick();
        });
    }

    void send(PendingRequest pending) {
        stream.ifPresent(NodeStream::tick);
        if (unanswered + unsent.size() >= MAX_WAITING) {
            pending.fail(AgentErrors.overloaded(MAX_WAITING));
        } else if (stream.isPresent()) {
            stream.get().send(pending);
        } else {
            unsent.add(pending);
            if (unsent.size() == 1) {
                open();
            }
        }
    }

    private void open() {
        upstream.connect(
                channel -> {
                    NodeStream opened = new NodeStream(channel);
                    stream = Optional.of(opened);
                    drainUnsent().forEach(opened::send);
                },
                why -> drainUnsent().forEach(pending -> pending.fail(why)));
    }

    private List<PendingRequest> drainUnsent() {
        List<PendingRequest> all = List.copyOf(unsent);
        unsent.clear();
        return all;
    }

    void close() {
        stream.ifPresent(NodeStream::abandon);
    }

    /** Stream to one node. After it was abandoned, it still delivers pending responses. */
    private final class NodeStream implements StreamObserver<SessionResponse> {

        private final Channel channel;
        private final StreamObserver<SessionRequest> requests;
        private final Map<Long, PendingRequest> sent = new HashMap<>();
        private boolean hasResponded;
        private boolean ended;
        private long silentSinceNanos;

        NodeStream(Channel channel) {
            this.channel = channel;
            this.requests =
                    LeaseServiceGrpc.newStub(upstream.withToken(channel)).session(this);
        }

        void send(PendingRequest pending) {
            if (pending.isCancelled()) {
                return;
            }
            if (sent.isEmpty()) {
                silentSinceNanos = timer.time().nanoTime();
            }
            long id = ++lastId;
            sent.put(id, pending);
            unanswered++;
            requests.onNext(pending.request(id));
        }

        /** Abandons an unresponsive node, and follows when the agent connects to another node. */
        void tick() {
            boolean isSilent = !sent.isEmpty()
                    && timer.time()
                                    .since(silentSinceNanos)
                                    .compareTo(upstream.patience().withoutResponse())
                            > 0;
            boolean mayFinish = !sent.isEmpty() && upstream.wasLeftForFirstNode(channel);
            if (isSilent || (!upstream.isCurrent(channel) && !mayFinish)) {
                abandon();
            }
        }

        void abandon() {
            if (stream.filter(this::equals).isPresent()) {
                stream = Optional.empty();
                requests.onCompleted();
                upstream.disconnect(channel);
                onEnded.run();
            }
        }

        @Override
        public void onNext(SessionResponse response) {
            loop.execute(() -> handle(response));
        }

        private void handle(SessionResponse response) {
            if (response.hasNudge()) {
                onNudge.accept(response.getNudge());
                return;
            }
            PendingRequest pending = sent.remove(response.getId());
            if (pending == null) {
                return;
            }
            unanswered--;
            hasResponded = true;
            silentSinceNanos = timer.time().nanoTime();
            upstream.recordResponse(channel, response);
            pending.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            Status status = StatusProto.fromThrowable(failure);
            Status reason = status == null || status.getCode() == Code.UNAVAILABLE_VALUE
                    ? AgentErrors.outcomeUnknown()
                    : status;
            loop.execute(() -> end(reason));
        }

        @Override
        public void onCompleted() {
            loop.execute(() -> end(AgentErrors.outcomeUnknown()));
        }

        private void end(Status why) {
            if (ended) {
                return;
            }
            ended = true;
            if (stream.filter(this::equals).isPresent()) {
                stream = Optional.empty();
                if (!isAgentNotPermitted(why)) {
                    upstream.disconnect(channel);
                }
                onEnded.run();
            }
            unanswered -= sent.size();
            List<PendingRequest> lost = List.copyOf(sent.values());
            sent.clear();
            lost.forEach(pending -> pending.fail(errorOf(pending, why)));
        }

        /**
         * The status of a stream doesn't tell whether a request was applied before the stream ended. It is passed on only
         * while the node may have rejected the stream itself, so that callers see a wrong token, and never for a write of
         * checkpoints.
         */
        private Status errorOf(PendingRequest pending, Status why) {
            boolean mayBeApplied = hasResponded || pending.request.getCheckIn().hasCheckpointWrite();
            return mayBeApplied && why.getCode() != Code.UNAVAILABLE_VALUE ? AgentErrors.outcomeUnknown(why) : why;
        }

        /**
         * Whether the agent itself is not permitted: another node would reject it too. An unauthenticated agent is
         * different: a renewed certificate is only used for a new connection.
         */
        private boolean isAgentNotPermitted(Status why) {
            return why.getCode() == Code.PERMISSION_DENIED_VALUE;
        }
    }

    /** Request to the cluster whose response is pending, for a caller that may cancel it. */
    static final class PendingRequest {

        private final SessionRequest request;
        private final Consumer<SessionResponse> complete;
        private volatile boolean cancelled;

        /**
         * Creates a pending request.
         *
         * @param request its id is replaced
         * @param onResponse called at most once, on the agent's event loop
         */
        PendingRequest(SessionRequest request, Consumer<SessionResponse> onResponse) {
            this.request = request;
            this.complete = onResponse;
        }

        SessionRequest request(long id) {
            return request.toBuilder().setId(id).build();
        }

        /** Cancels the request: it is not sent any more, and its response is ignored. Thread-safe. */
        void cancel() {
            cancelled = true;
        }

        boolean isCancelled() {
            return cancelled;
        }

        void complete(SessionResponse response) {
            if (!cancelled) {
                complete.accept(response);
            }
        }

        void fail(Status why) {
            complete(SessionResponse.newBuilder().setError(why).build());
        }
    }
}
