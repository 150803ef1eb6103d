package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.bench.BenchReport.LatencyFormat;
import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.testing.ManualTime;
import io.netty.channel.DefaultEventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoadWorkerTest {

    private static final Duration LONG = Duration.ofHours(1);

    private final ManualTime time = new ManualTime();
    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final List<SimulatedInstance> sent = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** Scripted reaction of the nodes to a check-in. */
    private interface Nodes {
        void handle(CheckInClient.ResponseListener listener, SimulatedInstance simulatedInstance);
    }

    private LoadWorker listener(int instances, Nodes nodes) {
        return new LoadWorker(
                time,
                loop,
                listener -> new CheckInClient() {
                    @Override
                    public void send(SimulatedInstance simulatedInstance) {
                        // In this order: what a test submits when it sees the check-in runs after the nodes.
                        loop.execute(() -> nodes.handle(listener, simulatedInstance));
                        sent.add(simulatedInstance);
                    }

                    @Override
                    public void close() {
                        // Nothing is open.
                    }
                },
                IntStream.range(0, instances)
                        .mapToObj(number -> new SimulatedInstance("orders", "i" + number, 1))
                        .toList());
    }

    @Test
    void everyInstanceChecksInOnceAndRejectionsAreRetried() {
        SimulatedInstance[] refused = new SimulatedInstance[1];
        LoadWorker loadWorker = listener(10, (responseListener, simulatedInstance) -> {
            if (refused[0] == null) {
                refused[0] = simulatedInstance;
                responseListener.onFailure(simulatedInstance, "not now");
            } else {
                responseListener.onResponse(simulatedInstance);
            }
        });

        CompletableFuture<LatencyRecorder> end = loadWorker.run(LoadPhase.once(time, 3, LONG));
        await().until(() -> loadWorker.responses() == 9);
        time.advance(Duration.ofMillis(100));
        LatencyRecorder latencyRecorder = end.join();

        assertThat(latencyRecorder.responses()).isEqualTo(10);
        assertThat(latencyRecorder.failures()).containsExactly(java.util.Map.entry("not now", 1L));
        assertThat(sent).hasSize(11).last().isEqualTo(refused[0]);
        assertThat(loadWorker.responses()).isEqualTo(10);
    }

    @Test
    void requestsInFlightAreLimited() {
        List<Integer> waiting = new ArrayList<>();
        List<SimulatedInstance> unanswered = new ArrayList<>();
        LoadWorker loadWorker = listener(10, (responseListener, simulatedInstance) -> {
            unanswered.add(simulatedInstance);
            waiting.add(unanswered.size());
            if (unanswered.size() == 3) {
                List<SimulatedInstance> answered = List.copyOf(unanswered);
                unanswered.clear();
                answered.forEach(responseListener::onResponse);
            }
        });

        CompletableFuture<LatencyRecorder> end = loadWorker.run(LoadPhase.lasting(time, LONG, 3, Duration.ZERO));
        await().until(() -> loadWorker.responses() > 100);
        loadWorker.stop();

        assertThat(end.join().responses()).isGreaterThan(100);
        // Responses to requests from before the end are still received.
        assertThat(loop.submit(() -> List.copyOf(waiting))
                        .awaitUninterruptibly()
                        .getNow())
                .containsOnly(1, 2, 3);
    }

    /** Avoids coordinated omission: a slow cluster would otherwise get fewer samples. */
    @Test
    void latencyCountsFromWhenARequestWasDue() {
        LoadWorker loadWorker = listener(10, (responseListener, simulatedInstance) -> {});
        long now = time.nanoTime();
        long second = TimeUnit.SECONDS.toNanos(1);

        CompletableFuture<LatencyRecorder> end =
                loadWorker.run(new LoadPhase(4, now - 2 * second, now - second, Duration.ofMillis(10), false));
        loadWorker.stop();

        LatencyRecorder latencyRecorder = end.join();
        assertThat(sent).isEmpty();
        assertThat(latencyRecorder.responses()).isZero();
        assertThat(latencyRecorder.failures()).containsValue(100L);
        assertThat(LatencyFormat.millis(latencyRecorder.longest())).isBetween(999.0, 1001.0);
        assertThat(LatencyFormat.millis(latencyRecorder.percentile(50))).isBetween(499.0, 511.0);
    }

    @Test
    void unansweredRequestsHaveFailed() {
        LoadWorker loadWorker = listener(10, (responseListener, simulatedInstance) -> {});

        CompletableFuture<LatencyRecorder> end = loadWorker.run(LoadPhase.lasting(time, LONG, 4, Duration.ZERO));
        await().until(() -> sent.size() == 4);
        time.advance(Duration.ofSeconds(1));
        loadWorker.stop();

        LatencyRecorder latencyRecorder = end.join();
        assertThat(latencyRecorder.failures()).containsValue(4L);
        // Unanswered requests count with their wait until the end, so that a frozen cluster doesn't look fast.
        assertThat(LatencyFormat.millis(latencyRecorder.percentile(0))).isCloseTo(1000.0, withinPercentage(0.1));
        assertThat(loadWorker
                        .run(LoadPhase.lasting(time, LONG, 4, Duration.ZERO))
                        .join()
                        .responses())
                .isZero();
    }

    @Test
    void aLateResponseCountsInNoOtherPhase() {
        List<SimulatedInstance> late = new ArrayList<>();
        CheckInClient.ResponseListener[] listeners = new CheckInClient.ResponseListener[1];
        LoadWorker loadWorker = listener(1, (responseListener, simulatedInstance) -> {
            listeners[0] = responseListener;
            late.add(simulatedInstance);
        });
        CompletableFuture<LatencyRecorder> first = loadWorker.run(LoadPhase.lasting(time, LONG, 1, Duration.ZERO));
        await().until(() -> sent.size() == 1);
        time.advance(Duration.ofMillis(1));
        CompletableFuture<LatencyRecorder> second = loadWorker.run(LoadPhase.lasting(time, LONG, 1, Duration.ZERO));
        assertThat(first).isNotDone();

        loop.submit(() -> listeners[0].onResponse(late.remove(0))).awaitUninterruptibly();
        await().until(() -> sent.size() == 2);
        loadWorker.stop();

        assertThat(second.join().responses()).isZero();
    }
}
