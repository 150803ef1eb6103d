package dev.coordinator.server.api;

import static dev.coordinator.server.fuzz.FuzzTarget.require;
import static dev.coordinator.testing.Timeouts.PATIENCE;

import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.ListPoolsRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Fuzz target for messages to every method of the API, through the complete gRPC server: each must be answered or
 * rejected with a reason. The first byte selects the method.
 */
public final class GrpcTarget implements FuzzTarget {

    private static final List<MethodDescriptor<byte[], byte[]>> METHODS = EveryMethod.ofBytes();

    /** Status codes that indicate a defect of the server. */
    private static final Set<Status.Code> BROKEN = EnumSet.of(Status.Code.UNKNOWN, Status.Code.INTERNAL);

    private static final TestNode NODE = start();

    private ManagedChannel channel = NODE.connect();
    private int cancelled;

    private static TestNode start() {
        try {
            return TestNode.start();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        if (input.length == 0) {
            return false;
        }
        MethodDescriptor<byte[], byte[]> method = METHODS.get(Byte.toUnsignedInt(input[0]) % METHODS.size());
        Status outcome = outcome(method, Arrays.copyOfRange(input, 1, input.length));
        require(
                !BROKEN.contains(outcome.getCode()),
                method.getFullMethodName() + " ends as if the server were broken: " + outcome);
        // The status of a valid request depends on earlier ones.
        return outcome.getCode() != Status.Code.INVALID_ARGUMENT;
    }

    /** Status of a unary call, or of the first message of a stream. */
    private Status outcome(MethodDescriptor<byte[], byte[]> method, byte[] message) throws Exception {
        CompletableFuture<Status> outcome = new CompletableFuture<>();
        boolean isOne = method.getType().serverSendsOneMessage();
        ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        if (!isOne) {
                            outcome.complete(Status.OK);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(status);
                    }
                },
                new Metadata());
        call.request(2);
        call.sendMessage(message);
        call.halfClose();
        Status found = outcome.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        if (!isOne) {
            call.cancel("the test has enough responses", null);
            renewChannel();
        }
        return found;
    }

    /** A node closes connections that cancel too many calls. */
    private void renewChannel() {
        cancelled++;
        if (cancelled % 100 == 0) {
            channel.shutdown();
            channel = NODE.connect();
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                to(
                        "LeaseService/CheckIn",
                        TestNode.checkIn("p", "i", 1, 1).build().toByteArray()),
                to(
                        "PoolService/ListPools",
                        ListPoolsRequest.newBuilder().setPageSize(3).build().toByteArray()),
                to(
                        "PoolService/GetPool",
                        GetPoolRequest.newBuilder().setPool("p").build().toByteArray()),
                to("PoolService/Watch", new byte[0]),
                to("ClusterService/Status", new byte[0]));
    }

    private static byte[] to(String name, byte[] message) {
        byte[] input = new byte[message.length + 1];
        while (!METHODS.get(input[0]).getFullMethodName().endsWith(name)) {
            input[0]++;
        }
        System.arraycopy(message, 0, input, 1, message.length);
        return input;
    }
}
