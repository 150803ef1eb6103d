package dev.coordinator.system.harness;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.v1.CheckInRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Channel for blocking stubs that repeats a call as the API's errors advise, for up to a minute. On a busy machine,
 * any call can meet an election, a stalled node or a node that is still starting.
 *
 * <p>Calls need no deadline. The {@code seq} of a check-in is multiplied, so that each attempt has a higher one.
 */
public final class RetryingCalls extends Channel {

    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final Duration PAUSE = Duration.ofMillis(100);

    /** Reasons of errors after which nothing was executed. */
    static final Set<String> NOT_EXECUTED = Set.of("NO_LEADER", "OVERLOADED", "NODE_STALLED");

    /** Methods that are not repeated if their outcome is unknown. */
    private static final Set<String> AT_MOST_ONCE =
            Set.of("SwitchOver", "FailOver", "Evict", "DeletePool", "UpdateCheckpoints", "Leave");

    private static final int ATTEMPT_SECONDS = 20;

    /** More than fit into a minute. */
    private static final int MAX_ATTEMPTS = 1_000;

    private final ManagedChannel channel;

    private RetryingCalls(ManagedChannel channel) {
        this.channel = channel;
    }

    public static Channel on(ManagedChannel channel) {
        return new RetryingCalls(channel);
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        if (!method.getType().clientSendsOneMessage()) {
            throw new IllegalArgumentException(method.getFullMethodName() + " can't be repeated: use the raw channel");
        }
        return new Call<>(method, options);
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    private static boolean isRetriable(MethodDescriptor<?, ?> method, Status status, Metadata trailers) {
        String reason = ErrorDetails.of(status.asRuntimeException(trailers)).reason();
        Throwable cause = status.getCause();
        if (NOT_EXECUTED.contains(reason)
                || (cause != null && Throwables.getRootCause(cause) instanceof ConnectException)) {
            return true;
        }
        boolean isOutcomeUnknown = switch (status.getCode()) {
            case UNAVAILABLE -> reason.isEmpty() || reason.equals("OUTCOME_UNKNOWN");
            case DEADLINE_EXCEEDED -> true;
            default -> false;
        };
        return isOutcomeUnknown && !AT_MOST_ONCE.contains(method.getBareMethodName());
    }

    /** All attempts of one call. A blocking stub runs the callbacks in its own thread, so they may pause. */
    private final class Call<Q, A> extends ClientCall<Q, A> {

        private final MethodDescriptor<Q, A> method;
        private final CallOptions options;
        private final long endNanos = System.nanoTime() + PATIENCE.toNanos();
        private final Metadata headers = new Metadata();
        private Listener<A> caller = new Listener<>() {};
        private Optional<Q> request = Optional.empty();
        private Optional<ClientCall<Q, A>> current = Optional.empty();
        private int requested;
        private int attempts;
        private boolean hasResponse;

        Call(MethodDescriptor<Q, A> method, CallOptions options) {
            this.method = method;
            this.options = options;
        }

        @Override
        public void start(Listener<A> listener, Metadata ofCaller) {
            caller = listener;
            headers.merge(ofCaller);
        }

        @Override
        public void request(int messages) {
            requested += messages;
            current.ifPresent(call -> call.request(messages));
        }

        @Override
        public void sendMessage(Q message) {
            request = Optional.of(message);
        }

        @Override
        public void halfClose() {
            attempt();
        }

        @Override
        public void cancel(String message, Throwable cause) {
            current.ifPresent(call -> call.cancel(message, cause));
        }

        private void attempt() {
            ClientCall<Q, A> call =
                    channel.newCall(method, options.withDeadlineAfter(ATTEMPT_SECONDS, TimeUnit.SECONDS));
            current = Optional.of(call);
            Metadata copy = new Metadata();
            copy.merge(headers);
            call.start(new Attempt(), copy);
            call.request(requested);
            call.sendMessage(numbered(request.orElseThrow(), attempts++));
            call.halfClose();
        }

        @SuppressWarnings("unchecked") // Q is CheckInRequest.
        private Q numbered(Q message, int attempt) {
            return message instanceof CheckInRequest checkIn && checkIn.getSeq() != 0
                    ? (Q) checkIn.toBuilder()
                            .setSeq(checkIn.getSeq() * MAX_ATTEMPTS + attempt)
                            .build()
                    : message;
        }

        private final class Attempt extends Listener<A> {

            @Override
            public void onMessage(A response) {
                hasResponse = true;
                caller.onMessage(response);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.isOk()
                        || hasResponse
                        || channel.isShutdown()
                        || System.nanoTime() - endNanos > 0
                        || !isRetriable(method, status, trailers)) {
                    caller.onClose(status, trailers);
                    return;
                }
                channel.resetConnectBackoff();
                Uninterruptibles.sleepUninterruptibly(PAUSE);
                attempt();
            }
        }
    }
}
