package dev.coordinator.system.faults;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.InternalConfigurator;
import io.grpc.InternalConfiguratorRegistry;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Prints the check-ins of a {@link RecordingMember}, each before the client library sees its response. */
final class CheckInRecorder implements ClientInterceptor {

    /** Stands for the id of a request outside a session. */
    private static final long ONLY_REQUEST = -1;

    private final PrintStream out;

    /** Of all streams: a late response on the previous one can supply the handle of a renewal on the next. */
    private final Map<Long, String> poolOfHandle = new ConcurrentHashMap<>();

    private record Sent(long at, String pool) {}

    private CheckInRecorder(PrintStream out) {
        this.out = out;
    }

    /** Applies to all channels of this process. Call it before the first one is built. */
    static void install(PrintStream out) {
        CheckInRecorder recorder = new CheckInRecorder(out);
        InternalConfiguratorRegistry.setConfigurators(List.of(new InternalConfigurator() {
            @Override
            public void configureChannelBuilder(ManagedChannelBuilder<?> builder) {
                builder.intercept(recorder);
            }
        }));
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new RecordedCall<>(next.newCall(method, options));
    }

    private final class RecordedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {

        private final Map<Long, Sent> pending = new ConcurrentHashMap<>();

        RecordedCall(ClientCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendMessage(Q message) {
            if (message instanceof CheckInRequest request) {
                begin(ONLY_REQUEST, request.getPool());
            } else if (message instanceof SessionRequest request && request.hasCheckIn()) {
                begin(request.getId(), request.getCheckIn().getPool());
            } else if (message instanceof SessionRequest request && request.hasRenewal()) {
                begin(
                        request.getId(),
                        poolOfHandle.getOrDefault(request.getRenewal().getHandle(), "unknown"));
            }
            super.sendMessage(message);
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(R message) {
                            if (message instanceof CheckInResponse response) {
                                end(ONLY_REQUEST, response);
                            } else if (message instanceof SessionResponse response && !response.hasNudge()) {
                                end(response.getId(), response.getCheckIn());
                            }
                            super.onMessage(message);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            pending.keySet().forEach(id -> end(id, CheckInResponse.getDefaultInstance()));
                            super.onClose(status, trailers);
                        }
                    },
                    headers);
        }

        private void begin(long id, String pool) {
            pending.put(id, new Sent(System.nanoTime(), pool));
        }

        /** @param response empty if the check-in has failed */
        private void end(long id, CheckInResponse response) {
            Sent sent = pending.remove(id);
            if (sent != null) {
                poolOfHandle.put(response.getHandle(), sent.pool());
                out.print(System.nanoTime() + " " + sent.pool() + " " + response.getEpoch() + " checked-in " + sent.at()
                        + " " + response.getLogIndex() + " " + response.getLeaseValidMs() + "\n");
            }
        }
    }
}
