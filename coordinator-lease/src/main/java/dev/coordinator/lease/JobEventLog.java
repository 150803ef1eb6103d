package dev.coordinator.lease;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

/**
 * Rules for the changes in a pool's history that tell of runs of its jobs. They have room of their own there, so they
 * never displace a change of the lease. A job that fails often displaces only its own.
 *
 * <p>A job has at most {@link #MAX_RECENT_SIMILAR} similar events in an hour, and fewer if all events of its pool are
 * that recent. This limit fails if more than {@link #MAX_EVENTS} jobs of one pool keep failing. A run that is
 * interrupted twice within an hour has only one event.
 */
final class JobEventLog {

    static final int MAX_EVENTS = 16;
    static final int MAX_WITH_ERROR_OUTPUT = 4;

    /** More similar events within {@link #RECENT_MILLIS} are added to the latest one, and are not announced. */
    static final int MAX_RECENT_SIMILAR = 5;

    private static final long RECENT_MILLIS = 3_600_000;

    private JobEventLog() {}

    /**
     * Adds a change to the history, unless that tells of its run already.
     *
     * @return whether it is a change of its own, which watches and webhooks receive
     */
    static boolean add(Deque<Change> history, Change change) {
        JobEvent event = eventOf(change);
        List<Change> similar = events(history).stream()
                .filter(each -> eventOf(each).isSimilarTo(event))
                .filter(each -> isRecent(each, change))
                .toList();
        if (similar.stream().anyMatch(each -> eventOf(each).covers(event))) {
            return false;
        }
        boolean isOwnChange =
                similar.isEmpty() || (similar.size() < MAX_RECENT_SIMILAR && !displacesRecentEvent(history, change));
        if (isOwnChange) {
            history.addLast(change);
        } else {
            Change latest = similar.getLast();
            history.removeLastOccurrence(latest);
            history.addLast(change.withJob(event.including(eventOf(latest))));
        }
        limitEvents(history);
        limitErrorOutput(history);
        return isOwnChange;
    }

    private static boolean isRecent(Change earlier, Change now) {
        return Math.abs(now.wallMillis() - earlier.wallMillis()) < RECENT_MILLIS;
    }

    /** The limit counts the recent events in the history, so it would never be reached if they displaced each other. */
    private static boolean displacesRecentEvent(Deque<Change> history, Change change) {
        List<Change> events = new ArrayList<>(events(history));
        events.add(change);
        return events.size() > MAX_EVENTS && isRecent(leastUseful(events), change);
    }

    static List<Change> events(Collection<Change> history) {
        return history.stream().filter(change -> change.kind().isJobEvent()).toList();
    }

    private static void limitEvents(Deque<Change> history) {
        List<Change> events = events(history);
        if (events.size() > MAX_EVENTS) {
            history.removeFirstOccurrence(leastUseful(events));
        }
    }

    private static void limitErrorOutput(Deque<Change> history) {
        List<Change> withOutput = events(history).stream()
                .filter(change -> !eventOf(change).errorOutput().isEmpty())
                .toList();
        if (withOutput.size() > MAX_WITH_ERROR_OUTPUT) {
            Change loser = leastUseful(withOutput);
            List<Change> all = new ArrayList<>(history);
            all.set(all.indexOf(loser), loser.withJob(eventOf(loser).withoutErrorOutput()));
            history.clear();
            history.addAll(all);
        }
    }

    /** The oldest of those that have the most similar ones. */
    private static Change leastUseful(List<Change> events) {
        Change found = events.getFirst();
        long most = 0;
        for (Change change : events) {
            long similar = events.stream()
                    .filter(each -> eventOf(each).isSimilarTo(eventOf(change)))
                    .count();
            if (similar > most) {
                most = similar;
                found = change;
            }
        }
        return found;
    }

    private static JobEvent eventOf(Change change) {
        return change.job().orElseThrow();
    }
}
