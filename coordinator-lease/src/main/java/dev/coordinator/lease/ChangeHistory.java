package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * History of a pool, oldest change first: the last {@link #MAX_GRANTS} grants and the other changes around them,
 * {@link #MAX} changes in total. A grant is only ever removed to make room for a later grant, or for the
 * {@link StateBudget}. The events of jobs come on top: see {@link JobEventLog}.
 */
final class ChangeHistory {

    static final int MAX_GRANTS = 64;
    static final int MAX = 2 * MAX_GRANTS;

    private static final int FAILURES_OF_A_CRASH_LOOP = 5;

    /** A program that crashes may still leave in order, but so does each instance in a deployment. */
    private static final int RESTARTS_PER_FAILURE = 3;

    private Deque<Change> changes = new ArrayDeque<>(2);
    private int grants;
    private int jobEvents;
    private long bytes;
    private long lastAction;

    /** Adds a change; returns the grant that was removed to make room for it, if any. */
    Optional<Change> add(Change change) {
        changes.addLast(change);
        bytes += StateSize.of(change);
        grants += isGrant(change) ? 1 : 0;
        jobEvents += change.kind().isJobEvent() ? 1 : 0;
        lastAction = stampAfter(lastAction, change);
        if (grants > MAX_GRANTS) {
            grants--;
            return removeFirst(true);
        }
        if (changes.size() - jobEvents > MAX) {
            removeFirst(false);
        }
        return Optional.empty();
    }

    /** Returns whether the event is a change of its own. */
    boolean addJobEvent(Change change) {
        boolean isOwnChange = JobEventLog.add(changes, change);
        jobEvents = JobEventLog.events(changes).size();
        bytes = changes.stream().mapToLong(StateSize::of).sum();
        return isOwnChange;
    }

    /** Removes the oldest change of any kind, and returns it. */
    Change removeOldest() {
        Change oldest = changes.removeFirst();
        changes = new ArrayDeque<>(changes); // A deque never gives up its capacity.
        grants -= isGrant(oldest) ? 1 : 0;
        jobEvents -= oldest.kind().isJobEvent() ? 1 : 0;
        noteRemoval(oldest);
        return oldest;
    }

    private void noteRemoval(Change removed) {
        bytes -= StateSize.of(removed);
        if (removed.isAction()) {
            lastAction = 0;
            changes.forEach(change -> lastAction = stampAfter(lastAction, change));
        }
    }

    /** Stamp of the latest action of an operator; 0: none. It follows from the changes, so it isn't stored. */
    long lastAction() {
        return lastAction;
    }

    /** The actions after the one with this stamp, oldest first. */
    List<Change> actionsAfter(long seen) {
        List<Change> later = new ArrayList<>();
        long stamp = 0;
        for (Change change : changes) {
            stamp = stampAfter(stamp, change);
            if (change.isAction() && stamp > seen) {
                later.add(change);
            }
        }
        return later;
    }

    /** The time of an action, but higher than the stamp before it, even if the wall clock hasn't advanced. */
    private static long stampAfter(long stamp, Change change) {
        return change.isAction() ? Math.max(stamp + 1, change.wallMillis()) : stamp;
    }

    /** Size of all changes. */
    long bytes() {
        return bytes;
    }

    List<Change> jobEvents() {
        return jobEvents == 0 ? List.of() : JobEventLog.events(changes);
    }

    private Optional<Change> removeFirst(boolean grant) {
        Iterator<Change> each = changes.iterator();
        while (each.hasNext()) {
            Change change = each.next();
            if (isGrant(change) == grant && !change.kind().isJobEvent()) {
                each.remove();
                noteRemoval(change);
                return Optional.of(change);
            }
        }
        return Optional.empty();
    }

    private static boolean isGrant(Change change) {
        return change.kind() == ChangeKind.GRANTED;
    }

    void restore(Collection<Change> older) {
        older.forEach(this::add);
    }

    void clear() {
        changes = new ArrayDeque<>(2);
        bytes = 0;
        lastAction = 0;
        grants = 0;
        jobEvents = 0;
    }

    /** Latest change of the current or next primary. */
    Optional<Change> latestLeaseChange() {
        Iterator<Change> each = changes.descendingIterator();
        while (each.hasNext()) {
            Change change = each.next();
            if (change.kind().changesLease()) {
                return Optional.of(change);
            }
        }
        return Optional.empty();
    }

    /** The instance that was granted the epoch, if the grant is still in the history. */
    Optional<InstanceId> primaryOf(long epoch) {
        Iterator<Change> each = changes.descendingIterator();
        while (each.hasNext()) {
            Change change = each.next();
            if (isGrant(change) && change.epoch() == epoch) {
                return change.to();
            }
        }
        return Optional.empty();
    }

    /** Whether the history contains all grants since that epoch. Epochs only rise, so the oldest are removed first. */
    boolean hasAllGrantsSince(long epoch) {
        for (Change change : changes) {
            if (isGrant(change)) {
                return change.epoch() <= epoch;
            }
        }
        return false;
    }

    /**
     * Time by the wall clock since which the pool has changed its primary often enough for a crash loop, if that time
     * is recent: 5 times after a failure, or 15 times after a restart. 0 if it never has.
     */
    long crashLoopSinceWallMillis() {
        if (grants < FAILURES_OF_A_CRASH_LOOP) {
            return 0;
        }
        int restarts = 0;
        for (Iterator<Change> each = changes.descendingIterator(); each.hasNext(); ) {
            Change change = each.next();
            restarts += restartsOf(change);
            if (restarts >= FAILURES_OF_A_CRASH_LOOP * RESTARTS_PER_FAILURE) {
                return change.wallMillis();
            }
        }
        return 0;
    }

    /**
     * Time by the wall clock of the first failure or restart in the latest row of them. 0 if there is none, or if the
     * history no longer reaches back to it.
     *
     * @param gapMillis a time without any that separates two rows
     */
    long rowOfRestartsBeganWallMillis(long gapMillis) {
        long began = 0;
        for (Iterator<Change> each = changes.descendingIterator(); each.hasNext(); ) {
            Change change = each.next();
            if (isGrant(change) && began - change.wallMillis() >= gapMillis) {
                return began;
            }
            began = restartsOf(change) > 0 ? change.wallMillis() : began;
        }
        return grants == MAX_GRANTS && first(true).cause() != Change.ChangeCause.FIRST ? 0 : began;
    }

    /** How much a change counts towards a crash loop. */
    private static int restartsOf(Change change) {
        if (!isGrant(change)) {
            return 0;
        }
        return switch (change.cause()) {
            case EXPIRED, PROCESS_DIED, WORK_FAILED, SUPERSEDED, UNELECTABLE -> RESTARTS_PER_FAILURE;
            case LEFT, RELEASED -> 1;
            default -> 0;
        };
    }

    /** Time by the wall clock since which no change was removed; 0 if none can have been. */
    long completeSinceWallMillis() {
        long since = 0;
        if (grants == MAX_GRANTS && first(true).cause() != Change.ChangeCause.FIRST) {
            since = first(true).wallMillis();
        }
        return changes.size() - jobEvents == MAX ? Math.max(since, first(false).wallMillis()) : since;
    }

    private Change first(boolean grant) {
        return changes.stream()
                .filter(change -> isGrant(change) == grant && !change.kind().isJobEvent())
                .findFirst()
                .orElseThrow();
    }

    List<Change> toList() {
        return List.copyOf(changes);
    }
}
