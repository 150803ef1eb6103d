package dev.coordinator.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Session that registers instances, with at most 512 requests in flight. */
public final class Registrar implements StreamObserver<SessionResponse> {

    private final StreamObserver<SessionRequest> up;
    private final CountDownLatch done;
    private final AtomicInteger failed;
    private final Semaphore window = new Semaphore(512);
    private long id;

    /**
     * Gives each pool the instances {@code a} and {@code b}, which don't check in again.
     *
     * @param leaseTtl zero: the default
     */
    public static void registerPairs(TestNode node, List<String> pools, Duration leaseTtl) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(2 * pools.size());
        AtomicInteger failed = new AtomicInteger();
        // A session serves at most 100,000 instances.
        Registrar first = new Registrar(node.rawChannel(), done, failed);
        Registrar second = new Registrar(node.rawChannel(), done, failed);
        for (String pool : pools) {
            first.register(pool, "a", leaseTtl);
            second.register(pool, "b", leaseTtl);
        }
        assertThat(done.await(2, TimeUnit.MINUTES)).isTrue();
        assertThat(failed).hasValue(0);
        first.up.onCompleted();
        second.up.onCompleted();
    }

    private Registrar(ManagedChannel channel, CountDownLatch done, AtomicInteger failed) {
        this.done = done;
        this.failed = failed;
        this.up = LeaseServiceGrpc.newStub(channel).session(this);
    }

    private void register(String pool, String instance, Duration leaseTtl) {
        window.acquireUninterruptibly();
        id++;
        up.onNext(SessionRequest.newBuilder()
                .setId(id)
                .setCheckIn(CheckInRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(id)
                        .setLeaseTtlMs(leaseTtl.toMillis())
                        .setSeq(1))
                .build());
    }

    @Override
    public void onNext(SessionResponse response) {
        if (response.hasNudge()) {
            return;
        }
        if (!response.hasCheckIn()) {
            failed.incrementAndGet();
        }
        window.release();
        done.countDown();
    }

    @Override
    public void onError(Throwable thrown) {
        System.out.println("FIGURE session ended: " + thrown);
    }

    @Override
    public void onCompleted() {}
}
