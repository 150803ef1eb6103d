package dev.coordinator.cli.bench;

import dev.coordinator.client.tls.ClientTls;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Instance that uses etcd's service {@code Election}: a lease and a campaign, and at its end {@code Resign}. */
final class EtcdElectionClient implements ElectionClient {

    /** Longer than a run, because this client doesn't renew it. */
    private static final long TTL_SECONDS = 3_600;

    private final long startNanos = System.nanoTime();
    private final ManagedChannel channel;
    private final String election;
    private final int candidates;
    private final CompletableFuture<byte[]> campaign = new CompletableFuture<>();
    private final CompletableFuture<Long> elected = campaign.thenApply(response -> System.nanoTime());

    /** @param candidates how many the election has with this one */
    EtcdElectionClient(String node, ClientTls tls, String election, int candidates) {
        this.channel = NettyChannelBuilder.forTarget(node, tls.credentials()).build();
        this.election = election;
        this.candidates = candidates;
        byte[] granted = ask(ComparisonProtocol.grant(), ComparisonProtocol.grant(0, TTL_SECONDS));
        ClientCalls.asyncUnaryCall(
                channel.newCall(ComparisonProtocol.campaign(), CallOptions.DEFAULT),
                ComparisonProtocol.campaign(election, ComparisonProtocol.number(granted, 2)),
                new StreamObserver<>() {
                    @Override
                    public void onNext(byte[] response) {
                        campaign.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        campaign.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    @Override
    public long startNanos() {
        return startNanos;
    }

    @Override
    public CompletableFuture<Long> elected() {
        return elected;
    }

    @Override
    public boolean hasJoined() {
        return ComparisonProtocol.keyCount(ask(ComparisonProtocol.range(), ComparisonProtocol.candidatesOf(election)))
                >= candidates;
    }

    @Override
    public long shutDown() {
        long begin = System.nanoTime();
        try {
            if (campaign.isDone()) {
                var _ = ask(ComparisonProtocol.resign(), ComparisonProtocol.resign(campaign.join()));
            }
        } finally {
            channel.shutdownNow();
        }
        return begin;
    }

    private byte[] ask(MethodDescriptor<byte[], byte[]> method, byte[] request) {
        return ClientCalls.blockingUnaryCall(
                channel, method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), request);
    }
}
