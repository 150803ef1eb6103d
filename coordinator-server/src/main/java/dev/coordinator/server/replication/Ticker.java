package dev.coordinator.server.replication;

import dev.coordinator.lease.ClusterTime;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Timer of the leader: appends a tick to the log at the next deadline of any pool, and after a second without an entry
 * while a deadline is pending. So cluster time advances even without check-ins.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class Ticker implements ReplicaListener {

    private static final long MAX_MILLIS = 1_000;

    private final CommandPipeline commandPipeline;
    private final ScheduledExecutorService timer;
    private @Nullable ScheduledFuture<?> scheduled;
    private ClusterTime due = ClusterTime.NEVER;
    private ClusterTime firesAt = ClusterTime.NEVER;
    private ClusterTime lastEntry = ClusterTime.ZERO;
    private boolean isLeader;
    private long round;

    /**
     * Creates the ticker.
     *
     * @param timer one thread is enough
     */
    public Ticker(CommandPipeline commandPipeline, ScheduledExecutorService timer) {
        this.commandPipeline = commandPipeline;
        this.timer = timer;
    }

    @Override
    public synchronized void applied(AppliedEntry entry) {
        lastEntry = entry.time();
        if (isLeader) {
            setNextDue(entry.nextDue());
        }
    }

    @Override
    public synchronized void leadershipGained(Leadership leadership) {
        isLeader = true;
        lastEntry = leadership.time();
        setNextDue(leadership.nextDue());
    }

    @Override
    public synchronized void leadershipLost() {
        isLeader = false;
        firesAt = ClusterTime.NEVER;
        setNextDue(Optional.empty());
    }

    synchronized void setNextDue(Optional<ClusterTime> next) {
        due = next.orElse(ClusterTime.NEVER);
        if (next.isPresent() && due.millis() < firesAt.millis()) {
            ClusterTime now = commandPipeline.estimatedTime();
            schedule(now, Math.clamp(due.millisSince(now), 1, MAX_MILLIS));
        }
    }

    private void schedule(ClusterTime now, long delay) {
        if (scheduled != null) {
            scheduled.cancel(false);
        }
        firesAt = now.plusMillis(delay);
        long current = ++round;
        scheduled = timer.schedule(() -> proposeTick(current), delay, TimeUnit.MILLISECONDS);
    }

    /**
     * A task that was already running when it was replaced must do nothing; otherwise there would be two timers for
     * ever.
     */
    private synchronized void proposeTick(long ofRound) {
        if (ofRound != round) {
            return;
        }
        scheduled = null;
        firesAt = ClusterTime.NEVER;
        if (due.equals(ClusterTime.NEVER)) {
            return;
        }
        ClusterTime now = commandPipeline.estimatedTime();
        long untilNeeded = Math.min(due.millisSince(now), MAX_MILLIS - now.millisSince(lastEntry));
        if (untilNeeded > 0) { // Another entry has advanced the time, or moved the deadline.
            schedule(now, Math.min(MAX_MILLIS, untilNeeded));
            return;
        }
        // The next deadline is known when the tick has been applied; until then once a second is enough.
        schedule(now, MAX_MILLIS);
        commandPipeline.appendTick();
    }
}
