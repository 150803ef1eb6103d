package dev.coordinator.system.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Load of 1,000 check-ins a second at fixed times, whether or not earlier ones were answered. */
public final class SteadyLoad {

    private static final int CHECK_INS_A_SECOND = 1_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Latencies from the scheduled time of each check-in, sorted. */
    private final long[] took;

    private SteadyLoad(long[] took) {
        this.took = took;
    }

    /** Sends check-ins for this time; each must be answered. */
    public static SteadyLoad run(ManagedChannel channel, int seconds) {
        LeaseServiceGrpc.LeaseServiceStub stub = LeaseServiceGrpc.newStub(channel);
        long[] took = new long[CHECK_INS_A_SECOND * seconds];
        AtomicInteger left = new AtomicInteger(took.length);
        Map<String, Integer> failures = new ConcurrentHashMap<>();
        long begin = System.nanoTime();
        for (int i = 0; i < took.length; i++) {
            long due = begin + i * TimeUnit.SECONDS.toNanos(1) / CHECK_INS_A_SECOND;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            int number = i;
            stub.checkIn(
                    CheckInRequest.newBuilder()
                            .setPool("load-" + i % 250)
                            .setInstanceId("i" + i % 1_000)
                            .build(),
                    new StreamObserver<CheckInResponse>() {
                        @Override
                        public void onNext(CheckInResponse answer) {
                            took[number] = System.nanoTime() - due;
                        }

                        @Override
                        public void onError(Throwable failure) {
                            failures.merge(failure.toString(), 1, Integer::sum);
                            left.decrementAndGet();
                        }

                        @Override
                        public void onCompleted() {
                            left.decrementAndGet();
                        }
                    });
        }
        await().atMost(PATIENCE).until(() -> left.get() == 0);
        assertThat(failures).isEmpty();
        assertThat(took).doesNotContain(0);
        Arrays.sort(took);
        return new SteadyLoad(took);
    }

    /** Latency in milliseconds. */
    public double percentile(int percent) {
        return took[Math.min(took.length - 1, took.length / 100 * percent)] / 1e6;
    }

    @Override
    public String toString() {
        return "check-ins p50 %.2f ms, p99 %.2f ms, max %.1f ms"
                .formatted(percentile(50), percentile(99), percentile(100));
    }
}
