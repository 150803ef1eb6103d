package dev.coordinator.cli.bench;

import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Client that sends check-ins over one connection. Confined to its event loop. */
interface CheckInClient {

    /** Listener for the results, called on the same event loop, but never during {@link #send}. */
    interface ResponseListener {

        void onResponse(SimulatedInstance instance);

        /**
         * The check-in was rejected, or its outcome is unknown.
         *
         * @param why short reason, the same text for the same error
         */
        void onFailure(SimulatedInstance instance, String why);

        /** A stream has ended, after the failures of its check-ins. */
        default void onDisconnected(String why) {}
    }

    /** Label for a failed call: the same text for the same error, so that they can be counted. */
    static String label(Status status) {
        String description = status.getDescription();
        return status.getCode() + (description == null ? "" : ": " + description);
    }

    void send(SimulatedInstance instance);

    void close();

    /** Client that sends all check-ins on one stream, as an agent does. Opens a new stream when one has ended. */
    final class SessionCheckInClient implements CheckInClient {

        private static final int READ_AHEAD = 1024;

        private final ManagedChannel channel;
        private final EventLoop loop;
        private final ResponseListener listener;
        private final LongObjectMap<SimulatedInstance> waiting = new LongObjectHashMap<>();
        private @Nullable ClientCall<SessionRequest, SessionResponse> stream;
        private int endedStreams;
        private long lastId;

        SessionCheckInClient(ManagedChannel channel, EventLoop loop, ResponseListener listener) {
            this.channel = channel;
            this.loop = loop;
            this.listener = listener;
        }

        @Override
        public void send(SimulatedInstance instance) {
            ClientCall<SessionRequest, SessionResponse> open = stream;
            if (open == null) {
                open = open();
                stream = open;
            }
            long id = ++lastId;
            waiting.put(id, instance);
            instance.useStream(endedStreams);
            open.sendMessage(instance.request(id));
        }

        private ClientCall<SessionRequest, SessionResponse> open() {
            ClientCall<SessionRequest, SessionResponse> call =
                    channel.newCall(LeaseServiceGrpc.getSessionMethod(), CallOptions.DEFAULT);
            call.start(new SessionResponseHandler(call), new Metadata());
            call.request(READ_AHEAD);
            return call;
        }

        private void handle(SessionResponse response) {
            SimulatedInstance instance = waiting.remove(response.getId());
            if (instance == null) {
                return; // A nudge. The instance checks in soon anyway.
            }
            if (response.hasCheckIn()) {
                instance.applyResponse(response.getCheckIn());
                listener.onResponse(instance);
            } else {
                com.google.rpc.Status error = response.getError();
                instance.forgetHandle();
                listener.onFailure(
                        instance, Status.fromCodeValue(error.getCode()).getCode() + ": " + error.getMessage());
            }
        }

        private void onStreamEnded(ClientCall<SessionRequest, SessionResponse> call, String why) {
            if (!call.equals(stream)) {
                return;
            }
            stream = null;
            endedStreams++;
            List<SimulatedInstance> unanswered = new ArrayList<>(waiting.values());
            waiting.clear();
            for (SimulatedInstance instance : unanswered) {
                listener.onFailure(instance, why);
            }
            listener.onDisconnected(why);
        }

        @Override
        public void close() {
            stream = null;
            channel.shutdownNow();
        }

        private final class SessionResponseHandler extends ClientCall.Listener<SessionResponse> {

            private final ClientCall<SessionRequest, SessionResponse> call;

            SessionResponseHandler(ClientCall<SessionRequest, SessionResponse> call) {
                this.call = call;
            }

            @Override
            public void onMessage(SessionResponse response) {
                // After close(), the instance may use another session, in which this response's handle isn't valid.
                if (call.equals(stream)) {
                    call.request(1);
                    handle(response);
                }
            }

            /** May be called on any thread, and while the stream is being opened. */
            @Override
            public void onClose(Status status, Metadata trailers) {
                loop.execute(() -> onStreamEnded(call, CheckInClient.label(status)));
            }
        }
    }

    /** Client that sends each check-in in full, as a unary call. */
    record UnaryCheckInClient(ManagedChannel channel, EventLoop loop, ResponseListener listener)
            implements CheckInClient {

        @Override
        public void send(SimulatedInstance instance) {
            ClientCalls.asyncUnaryCall(
                    channel.newCall(LeaseServiceGrpc.getCheckInMethod(), CallOptions.DEFAULT),
                    instance.checkIn(),
                    new StreamObserver<CheckInResponse>() {
                        @Override
                        public void onNext(CheckInResponse response) {
                            instance.applyResponse(response);
                        }

                        @Override
                        public void onError(Throwable failure) {
                            loop.execute(() ->
                                    listener.onFailure(instance, CheckInClient.label(Status.fromThrowable(failure))));
                        }

                        @Override
                        public void onCompleted() {
                            listener.onResponse(instance);
                        }
                    });
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
