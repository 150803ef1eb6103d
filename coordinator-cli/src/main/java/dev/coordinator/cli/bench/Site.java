package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.time.Time;
import io.netty.channel.EventLoopGroup;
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
     * The instances of a site.
     *
     * @param prefix of the pools
     * @param nodes number of nodes to which they connect
     * @param ramp time over which they start
     * @param maxInterval after which an instance checks in at the latest
     * @param maxConnecting instances that connect at the same time
     */
    record SitePlan(String prefix, int count, int nodes, Duration ramp, Duration maxInterval, int maxConnecting) {}

    static Site start(Time time, SitePlan plan, SiteInstance.Connector connector) {
        return new Site(
                time, GrpcChannels.newEventLoops("site", Runtime.getRuntime().availableProcessors()), plan, connector);
    }

    /** @param loops run the instances and their timers: one thread for the timers of all would slow the load down */
    Site(Time time, EventLoopGroup loops, SitePlan plan, SiteInstance.Connector connector) {
        this.time = time;
        this.loops = loops;
        tally = new SiteTally(time.nanoTime());
        turns = new ConnectTurns(plan.maxConnecting());
        for (int number = 0; number < plan.count(); number++) {
            SimulatedInstance identity = new SimulatedInstance(
                    plan.prefix() + number / INSTANCES_PER_POOL,
                    Integer.toString(number + 1),
                    ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
            SiteInstance instance =
                    new SiteInstance(time, number, identity, plan, connector, loops.next(), tally, turns);
            instances.add(instance);
            instance.start(plan.ramp().toNanos() / plan.count() * number);
        }
    }

    int pools() {
        return Math.ceilDiv(instances.size(), INSTANCES_PER_POOL);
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
