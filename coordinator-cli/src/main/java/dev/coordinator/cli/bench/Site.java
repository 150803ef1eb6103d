package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.time.Time;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;

/** Load of a site: instances with a connection each, three in a pool, at the pace that the cluster asks for. */
final class Site implements AutoCloseable {

    static final int INSTANCES_PER_POOL = 3;

    private static final long LOOK_MILLIS = 100;

    private final EventLoopGroup loops;
    private final Time time;
    private final SiteTally tally;
    private final ConnectTurns turns;
    private final List<SiteInstance> instances = new ArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);

    /**
     * Starts the instances.
     *
     * @param prefix of the pools
     * @param ramp time over which they start
     * @param maxInterval after which an instance checks in at the latest
     * @param maxConnecting instances that connect at the same time
     */
    Site(
            Time time,
            String prefix,
            int count,
            int nodes,
            SiteInstance.Connector connector,
            Duration ramp,
            Duration maxInterval,
            int maxConnecting) {
        this(
                time,
                new MultiThreadIoEventLoopGroup(
                        Runtime.getRuntime().availableProcessors(),
                        new DefaultThreadFactory("site", true),
                        NioIoHandler.newFactory()),
                prefix,
                count,
                nodes,
                connector,
                ramp,
                maxInterval,
                maxConnecting);
    }

    /** @param loops run the instances and their timers: one thread for the timers of all would slow the load down */
    Site(
            Time time,
            EventLoopGroup loops,
            String prefix,
            int count,
            int nodes,
            SiteInstance.Connector connector,
            Duration ramp,
            Duration maxInterval,
            int maxConnecting) {
        this.time = time;
        this.loops = loops;
        tally = new SiteTally(time.nanoTime());
        turns = new ConnectTurns(maxConnecting);
        for (int number = 0; number < count; number++) {
            SimulatedInstance identity = new SimulatedInstance(
                    prefix + number / INSTANCES_PER_POOL,
                    Integer.toString(number + 1),
                    ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
            SiteInstance instance =
                    new SiteInstance(time, number, identity, nodes, connector, loops.next(), tally, turns, maxInterval);
            instances.add(instance);
            instance.start(ramp.toNanos() / count * number);
        }
    }

    int pools() {
        return (instances.size() + INSTANCES_PER_POOL - 1) / INSTANCES_PER_POOL;
    }

    SiteTotals totals() {
        return tally.totals(time.nanoTime());
    }

    /**
     * Lets the instances run until the time is over, the condition holds or the site is stopped.
     *
     * @param progress receives the part of the time that has passed
     * @return latencies and failures since the previous call
     */
    LatencyRecorder run(Duration length, Predicate<SiteTotals> until, DoubleConsumer progress) {
        long began = time.nanoTime();
        for (long left = length.toNanos(); left > 0; left = length.toNanos() - (time.nanoTime() - began)) {
            long look = Math.min(left, TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
            if (until.test(totals()) || time.awaitUninterruptibly(Duration.ofNanos(look), stopped::await)) {
                break;
            }
            progress.accept(1 - (double) left / length.toNanos());
        }
        return tally.endPhase();
    }

    /** Ends all waiting. Thread-safe. */
    void stop() {
        stopped.countDown();
    }

    @Override
    public void close() {
        turns.clear();
        instances.forEach(SiteInstance::stop);
        // The quiet period lets the channels close.
        loops.shutdownGracefully(500, 20_000, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
