package dev.coordinator.server.replication;

import com.google.common.collect.Comparators;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.HandoverForecast;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.replication.CommandQueue.PendingCommand;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Commands that end a lease, and that the leader holds back until the successor checks in. So one log entry ends the old
 * lease and grants the new one.
 *
 * <p>The leader asks the expected successor to check in, which grants nothing (S3). The held command goes into the log
 * ahead of the next command of its pool, whatever that is, or alone when its wait is over. So the commands of a pool keep
 * their order, and only a check-in that is behind the held command can get the lease. The commands of other pools pass.
 *
 * <p>Guarded by its owner's lock.
 */
final class HeldHandovers {

    /** Time for a successor to receive the request and to check in, apart from the links between the nodes. */
    static final Duration RESPONSE_TIME = Duration.ofMillis(20);

    /** The other commands of a forwarded batch get their results with the held one, so it waits no longer than they may. */
    static final Duration LONGEST_WAIT = Urgency.SOON.period();

    /** A leader with larger batches is busy, and appends the next one soon in any case. */
    static final int MAX_EXAMINED_COMMANDS = 1_024;

    /** With {@link #MAX_BYTES}, bounds by how much an entry can exceed the limits of a batch. */
    static final int MAX_COMMANDS = CommandPipeline.MAX_ANNOUNCED;

    static final int MAX_BYTES = CommandQueue.MAX_BATCH_BYTES / 8;

    private final Map<PoolName, HeldCommand> held = new LinkedHashMap<>();
    private final BatchTimer timer;
    private final Time time;
    private int heldBytes;
    private volatile Duration wait = RESPONSE_TIME;

    private record HeldCommand(PendingCommand command, long dueNanos) {}

    /**
     * Batch after the handovers were taken out of it, and put back into it.
     *
     * @param commands of the next log entry, in order
     * @param expected designations whose instances must be asked to check in
     */
    record ArrangedBatch(List<PendingCommand> commands, List<Change> expected) {}

    /** @param whenDue must call {@link #restartTimer} */
    HeldHandovers(ScheduledExecutorService executor, Runnable whenDue, Time time) {
        this.timer = new BatchTimer(executor, whenDue, time);
        this.time = time;
    }

    /** Sets the round trip of the slowest link, behind which a successor may be. Needs no lock. */
    void followLinks(Duration roundTrip) {
        wait = Comparators.min(RESPONSE_TIME.plus(roundTrip), LONGEST_WAIT);
    }

    /** Holds the handovers of a batch back, and puts those in front of it that must not wait any longer. */
    ArrangedBatch arrange(List<PendingCommand> batch, HandoverForecast forecast) {
        if (batch.size() > MAX_EXAMINED_COMMANDS) {
            return releaseAllBefore(batch);
        }
        List<Optional<Change>> designations = batch.stream()
                .map(pending -> forecast.designationAfter(pending.command()))
                .toList();
        if (held.isEmpty() && designations.stream().allMatch(Optional::isEmpty)) {
            return new ArrangedBatch(batch, List.of());
        }
        Map<PoolName, Integer> commandsByPool = new HashMap<>();
        for (PendingCommand pending : batch) {
            forecast.poolOf(pending.command()).ifPresent(pool -> commandsByPool.merge(pool, 1, Integer::sum));
        }
        List<PendingCommand> commands = release(commandsByPool);
        List<Change> expected = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            PendingCommand pending = batch.get(i);
            Optional<Change> designation = designations.get(i);
            // Another command of the pool in this entry may depend on this one, or change its successor.
            if (designation.isPresent()
                    && commandsByPool.getOrDefault(designation.get().pool(), 0) == 1
                    && hasRoomFor(pending)) {
                hold(designation.get().pool(), pending);
                expected.add(designation.get());
            } else {
                commands.add(pending);
            }
        }
        restartTimer();
        return new ArrangedBatch(commands, expected);
    }

    /** Removes the commands that are due, or whose pool has another command, and counts them among those of their pools. */
    private List<PendingCommand> release(Map<PoolName, Integer> commandsByPool) {
        long now = time.nanoTime();
        List<PendingCommand> released = new ArrayList<>();
        for (Iterator<Map.Entry<PoolName, HeldCommand>> all = held.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<PoolName, HeldCommand> next = all.next();
            if (commandsByPool.containsKey(next.getKey()) || next.getValue().dueNanos() - now <= 0) {
                commandsByPool.merge(next.getKey(), 1, Integer::sum);
                released.add(next.getValue().command());
                heldBytes -= next.getValue().command().sizeBytes();
                all.remove();
            }
        }
        return released;
    }

    private boolean hasRoomFor(PendingCommand pending) {
        return held.size() < MAX_COMMANDS && heldBytes + pending.sizeBytes() <= MAX_BYTES;
    }

    private void hold(PoolName pool, PendingCommand pending) {
        held.put(pool, new HeldCommand(pending, time.nanoTime() + wait.toNanos()));
        heldBytes += pending.sizeBytes();
    }

    /** Puts all held commands in front of a batch that can't be examined. */
    ArrangedBatch releaseAllBefore(List<PendingCommand> batch) {
        if (held.isEmpty()) {
            return new ArrangedBatch(batch, List.of());
        }
        List<PendingCommand> commands = takeAll();
        commands.addAll(batch);
        return new ArrangedBatch(commands, List.of());
    }

    /** Removes all held commands. */
    List<PendingCommand> takeAll() {
        List<PendingCommand> commands = new ArrayList<>();
        held.values().forEach(each -> commands.add(each.command()));
        held.clear();
        heldBytes = 0;
        timer.cancel();
        return commands;
    }

    /** Whether the wait of a command is over. */
    boolean hasDue() {
        return !held.isEmpty() && nanosUntilDue() <= 0;
    }

    /** Sets the timer to the end of the first wait. If that has passed, the next batch takes the command along. */
    void restartTimer() {
        timer.cancel();
        long nanos = held.isEmpty() ? 0 : nanosUntilDue();
        if (nanos > 0) {
            timer.fireAfter(Duration.ofNanos(nanos));
        }
    }

    private long nanosUntilDue() {
        long now = time.nanoTime();
        long nanos = Long.MAX_VALUE;
        for (HeldCommand each : held.values()) {
            nanos = Math.min(nanos, each.dueNanos() - now);
        }
        return nanos;
    }
}
