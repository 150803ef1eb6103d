package dev.coordinator.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class WatchEventQueueTest {

    private static final int EVENTS = 1_000;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = loops.next();
    private final WatchEventQueue queue = new WatchEventQueue(loop);
    private final WatchEventQueue.Lane lane = queue.newLane();
    private final List<Integer> sent = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void aResponseWaitsForOneTurnOfEventsAtMost() {
        CompletableFuture<Integer> sentBeforeResponse = new CompletableFuture<>();

        loop.execute(() -> {
            lane.add(() -> loop.execute(() -> sentBeforeResponse.complete(sent.size())));
            addEvents();
        });

        assertThat(sentBeforeResponse.join()).isLessThan(WatchEventQueue.TURN);
    }

    @Test
    void anEventWaitsForOneEventOfEachOtherWatch() {
        CompletableFuture<Integer> sentBeforeChange = new CompletableFuture<>();

        loop.execute(() -> {
            addEvents();
            queue.newLane().add(() -> sentBeforeChange.complete(sent.size()));
        });

        assertThat(sentBeforeChange.join()).isOne();
    }

    @Test
    void allEventsAreSentInOrderAlsoAfterOneHasFailed() {
        lane.add(() -> {
            throw new IllegalStateException("expected by the test");
        });
        addEvents();

        await("all events").until(() -> sent.size() == EVENTS);
        assertThat(sent).isSorted();
    }

    private void addEvents() {
        IntStream.range(0, EVENTS).forEach(event -> lane.add(() -> sent.add(event)));
    }
}
