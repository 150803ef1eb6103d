package dev.coordinator.cli.bench;

import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Instance of a site: has a connection of its own, checks in when its response says, and moves to another node after a
 * failure. Confined to its event loop.
 */
final class SiteInstance {

    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Opens connections. */
    @FunctionalInterface
    interface Connector {
        CheckInClient connect(int instance, int node, EventLoop loop, CheckInClient.ResponseListener listener);
    }

    private final Time time;
    private final int number;
    private final SimulatedInstance instance;
    private final int nodes;
    private final Connector connector;
    private final EventLoop loop;
    private final SiteTally tally;
    private final ConnectTurns turns;
    private final long maxIntervalNanos;
    private @Nullable Connection connection;
    private @Nullable Future<?> timer;
    private int node;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private boolean wasServed;
    private boolean isInterrupted;
    private long epoch;
    private long leaseEndNanos;
    private boolean hasTurn;
    private boolean isStopped;

    SiteInstance(
            Time time,
            int number,
            SimulatedInstance instance,
            Site.SitePlan plan,
            Connector connector,
            EventLoop loop,
            SiteTally tally,
            ConnectTurns turns) {
        this.time = time;
        this.number = number;
        this.instance = instance;
        this.nodes = plan.nodes();
        this.connector = connector;
        this.loop = loop;
        this.tally = tally;
        this.turns = turns;
        this.maxIntervalNanos = plan.maxInterval().toNanos();
        // Not by the number alone: the first instance of each pool, its primary, would use the same node.
        this.node = (number + number / Site.INSTANCES_PER_POOL) % nodes;
    }

    void start(long delayNanos) {
        loop.execute(() -> after(delayNanos, this::checkIn));
    }

    void stop() {
        loop.execute(() -> {
            isStopped = true;
            cancelTimer();
            disconnect();
            if (epoch != 0 && time.nanoTime() - leaseEndNanos > 0) {
                tally.leaseLost();
            }
        });
    }

    private void checkIn() {
        if (connection != null) {
            send();
            return;
        }
        turns.await(() -> loop.execute(() -> {
            hasTurn = true;
            if (!isStopped) {
                send();
            }
        }));
    }

    private void endTurn() {
        if (hasTurn) {
            hasTurn = false;
            turns.end();
        }
    }

    private void send() {
        Connection open = connection == null ? new Connection() : connection;
        connection = open;
        instance.startCheckIn(time.nanoTime());
        after(TIMEOUT_NANOS, () -> failed("no response in 5s"));
        open.client.send(instance);
    }

    private void answered(CheckInResponse response) {
        endTurn();
        long now = time.nanoTime();
        boolean isPrimary = response.getRole() == Role.ROLE_PRIMARY;
        boolean isRenewed =
                isPrimary && response.getEpoch() == epoch && response.getReason() == RoleReason.ROLE_REASON_RENEWED;
        if (epoch != 0 && (!isRenewed || now - leaseEndNanos > 0)) {
            tally.leaseLost();
        }
        if (!isPrimary && (response.getRole() != Role.ROLE_STANDBY || response.getNonce() != 0)) {
            tally.unexpected(response.getRole() + " " + response.getReason());
        }
        tally.answered(now - instance.dueNanos(), (isPrimary ? 1 : 0) - (epoch != 0 ? 1 : 0));
        if (!wasServed) {
            tally.firstServed(now);
        } else if (isInterrupted) {
            tally.servedAgain(now);
        }
        wasServed = true;
        isInterrupted = false;
        pauseNanos = FIRST_PAUSE_NANOS;
        epoch = isPrimary ? response.getEpoch() : 0;
        leaseEndNanos = instance.dueNanos() + TimeUnit.MILLISECONDS.toNanos(response.getLeaseValidMs());
        instance.finishCheckIn();
        after(Math.min(maxIntervalNanos, TimeUnit.MILLISECONDS.toNanos(response.getNextCheckInMs())), this::checkIn);
    }

    private void failed(String why) {
        endTurn();
        if (instance.isWaiting()) {
            tally.failed(why);
        }
        if (wasServed && !isInterrupted) {
            isInterrupted = true;
            tally.interrupted(time.nanoTime());
        }
        instance.finishCheckIn();
        instance.forgetHandle();
        disconnect();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        node = (node + 1 + random.nextInt(Math.max(1, nodes - 1))) % nodes;
        after(random.nextLong(pauseNanos), this::checkIn);
        pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    }

    private void disconnect() {
        Connection open = connection;
        connection = null;
        if (open != null) {
            open.client.close();
        }
    }

    private void after(long nanos, Runnable next) {
        cancelTimer();
        if (!isStopped) {
            timer = loop.schedule(next, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Connection to one node. What it reports after it was replaced doesn't count. */
    private final class Connection implements CheckInClient.ResponseListener {

        private final CheckInClient client = connector.connect(number, node, loop, this);

        @Override
        public void onResponse(SimulatedInstance same) {
            if (connection == this) {
                answered(instance.lastResponse());
            }
        }

        @Override
        public void onFailure(SimulatedInstance same, String why) {
            onDisconnected(why);
        }

        @Override
        public void onDisconnected(String why) {
            if (connection == this) {
                failed(why);
            }
        }
    }
}
