package dev.coordinator.client.internal;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Probe of the node that a client chose first and had to leave. Clients return to it one by one, so a restarted node
 * gets its share of the connections back. The probe is a gRPC health check, so a failed one costs no check-in.
 */
public final class NodeProbe {

    /** These two messages have the encoding of the health service's, whose library the client doesn't need otherwise. */
    public static final MethodDescriptor<Empty, Int32Value> CHECK = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    private static final int SERVING = 1;
    private static final int TIMEOUT_SECONDS = 5;

    private NodeProbe() {}

    /** Returns the time until the next probe: 2 to 10 minutes. */
    public static Duration pause(RandomGenerator random) {
        return Duration.ofMillis(random.nextLong(120_000, 600_000));
    }

    /** Sends a probe. The callback receives once, on any thread, whether the node can serve check-ins. */
    public static void send(Channel channel, Consumer<Boolean> serves) {
        ClientCalls.asyncUnaryCall(
                channel.newCall(CHECK, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)),
                Empty.getDefaultInstance(),
                new StreamObserver<Int32Value>() {
                    private int status;

                    @Override
                    public void onNext(Int32Value response) {
                        status = response.getValue();
                    }

                    @Override
                    public void onError(Throwable failure) {
                        serves.accept(false);
                    }

                    @Override
                    public void onCompleted() {
                        serves.accept(status == SERVING);
                    }
                });
    }
}
