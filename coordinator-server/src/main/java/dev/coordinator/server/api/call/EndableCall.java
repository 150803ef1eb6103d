package dev.coordinator.server.api.call;

import com.google.rpc.Status;
import dev.coordinator.gateway.errors.ErrorStatuses;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

/**
 * Call that this node can end at any time. The service is notified before the client, so that it writes no more; what
 * the client still sends is dropped. Belongs to the event loop of the call.
 */
public abstract class EndableCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {

    private final ServerCall<Q, R> call;
    private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
    private boolean ended;
    private boolean closed;

    public EndableCall(ServerCall<Q, R> call) {
        super(call);
        this.call = call;
    }

    /** Starts the service, and returns the listener for the library. */
    public final ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> next) {
        service = next.startCall(this, headers);
        return new CheckingListener();
    }

    /** Whether the service was notified of an early end. */
    public final boolean hasEnded() {
        return ended;
    }

    /** Ends the call with an error, unless it is over. */
    public final void end(Status why) {
        if (!ended && !closed) {
            ended = true;
            closing(io.grpc.Status.fromCodeValue(why.getCode()).withDescription(why.getMessage()));
            service.onCancel();
            ErrorStatuses.close(call, why);
        }
    }

    /** Checks a message of the client. Call this method to pass it to the service. */
    protected void messageReceived(Q message) {
        service.onMessage(message);
    }

    /** The client has sent everything. Call this method to notify the service, which then starts to work. */
    protected void requestComplete() {
        service.onHalfClose();
    }

    /** The service or this node ends the call with this status. */
    protected void closing(io.grpc.Status status) {}

    /**
     * The call is over, and its response sent. Called once.
     *
     * @param cancelled whether the client ended it, or lost its connection
     */
    protected void onEnd(boolean cancelled) {}

    @Override
    public void close(io.grpc.Status status, Metadata trailers) {
        if (!ended) {
            closed = true;
            closing(status);
            super.close(status, trailers);
        }
    }

    private final class CheckingListener extends ServerCall.Listener<Q> {

        @Override
        public void onMessage(Q message) {
            if (!ended) {
                messageReceived(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!ended) {
                requestComplete();
            }
        }

        @Override
        public void onReady() {
            if (!ended) {
                service.onReady();
            }
        }

        @Override
        public void onCancel() {
            onEnd(!ended);
            if (!ended) {
                ended = true;
                service.onCancel();
            }
        }

        @Override
        public void onComplete() {
            onEnd(false);
            if (!ended) {
                service.onComplete();
            }
        }
    }
}
