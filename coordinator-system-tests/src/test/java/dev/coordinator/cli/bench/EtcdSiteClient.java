package dev.coordinator.cli.bench;

import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Instance of a site on etcd: a lease, a stream that keeps it alive, and a campaign, which stays open on a standby. */
final class EtcdSiteClient implements CheckInClient {

    private static final long TTL_SECONDS = 120;

    private final ManagedChannel channel;
    private final EventLoop loop;
    private final ResponseListener listener;
    private @Nullable ClientCall<byte[], byte[]> keepAlives;
    private @Nullable ClientCall<byte[], byte[]> campaign;

    EtcdSiteClient(ManagedChannel channel, EventLoop loop, ResponseListener listener) {
        this.channel = channel;
        this.loop = loop;
        this.listener = listener;
    }

    /** The id of the lease is kept in place of a handle. */
    @Override
    public void send(SimulatedInstance instance) {
        long lease = instance.lastResponse().getHandle();
        if (lease == 0) {
            callOnce(ComparisonProtocol.grant(), ComparisonProtocol.grant(0, TTL_SECONDS), granted -> {
                instance.applyResponse(response(ComparisonProtocol.number(granted, 2)));
                send(instance);
            });
            return;
        }
        if (keepAlives == null) {
            keepAlives = call(
                    ComparisonProtocol.keepAlive(MethodType.BIDI_STREAMING), answer -> kept(instance, lease, answer));
        }
        keepAlives.sendMessage(ComparisonProtocol.keepAlive(lease));
    }

    private void kept(SimulatedInstance instance, long lease, byte[] answer) {
        CheckInResponse renewed = response(lease);
        instance.applyResponse(
                ComparisonProtocol.isKept(answer)
                        ? renewed
                        : renewed.toBuilder().setRole(Role.ROLE_SUPERSEDED).build());
        if (campaign == null) {
            campaign = callOnce(
                    ComparisonProtocol.campaign(), ComparisonProtocol.campaign(instance.pool(), lease), elected -> {});
        }
        listener.onResponse(instance);
    }

    private static CheckInResponse response(long lease) {
        return CheckInResponse.newBuilder()
                .setRole(Role.ROLE_STANDBY)
                .setHandle(lease)
                .setNextCheckInMs(ThreadLocalRandom.current().nextInt(27_000, 33_000))
                .build();
    }

    private ClientCall<byte[], byte[]> callOnce(
            MethodDescriptor<byte[], byte[]> method, byte[] request, Consumer<byte[]> answers) {
        ClientCall<byte[], byte[]> call = call(method, answers);
        call.sendMessage(request);
        call.halfClose();
        return call;
    }

    private ClientCall<byte[], byte[]> call(MethodDescriptor<byte[], byte[]> method, Consumer<byte[]> answers) {
        ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] answer) {
                        answers.accept(answer);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (!status.isOk()) {
                            loop.execute(() -> failed(call, status));
                        }
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        return call;
    }

    /** If this client is used again, it repeats the call. */
    private void failed(ClientCall<byte[], byte[]> call, Status status) {
        if (call.equals(keepAlives)) {
            keepAlives = null;
        } else if (call.equals(campaign)) {
            campaign = null;
        }
        listener.onDisconnected(CheckInClient.label(status));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
