package dev.coordinator.cli.bench;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.tls.ClientTls;
import java.util.concurrent.CompletableFuture;

/** Instance with the Java client. */
final class OwnElectionClient implements ElectionClient {

    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Long> elected = new CompletableFuture<>();
    private final Coordinator coordinator;
    private final Membership membership;

    OwnElectionClient(String node, ClientTls tls, String pool, String id) {
        coordinator = Coordinator.to(Endpoint.parseAll(node)).tls(tls).connect();
        membership = coordinator.join(Member.of(pool, id), new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                elected.complete(System.nanoTime());
            }

            @Override
            public void onStandby(StandbyReason reason) {}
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
        return membership.isRegistered();
    }

    @Override
    public long shutDown() {
        long begin = System.nanoTime();
        coordinator.close();
        return begin;
    }
}
