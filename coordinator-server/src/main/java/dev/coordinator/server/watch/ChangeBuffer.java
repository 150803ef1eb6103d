package dev.coordinator.server.watch;

import dev.coordinator.server.lease.Change;
import dev.coordinator.server.watch.WatchCursor.StreamPosition;
import java.util.List;
import java.util.Optional;

/**
 * Ring buffer of the latest changes, in log order. The oldest are overwritten first.
 *
 * <p>Each change has a consecutive number, which is local to this node. Written by one thread and read by another; the
 * lock is only held for a few instructions.
 */
final class ChangeBuffer {

    /** Change with its position in the log. */
    record BufferedChange(StreamPosition streamPosition, Change change) {}

    private final BufferedChange[] slots;
    private long first;
    private long end;
    private StreamPosition known = StreamPosition.after(0);
    private long replacedAt;

    ChangeBuffer(int capacity) {
        slots = new BufferedChange[capacity];
    }

    synchronized void append(long logIndex, List<Change> changes) {
        int ordinal = 0;
        for (Change change : changes) {
            if (end - first == slots.length) {
                known = slots[slot(first)].streamPosition().next();
                first++;
            }
            slots[slot(end)] = new BufferedChange(new StreamPosition(logIndex, ordinal++), change);
            end++;
        }
    }

    /** Clears the buffer, because a snapshot has replaced all changes up to {@code logIndex}. */
    synchronized void clear(long logIndex) {
        first = end;
        known = StreamPosition.after(logIndex);
        replacedAt = logIndex;
    }

    /** Returns the change with this number; empty if it was overwritten or does not exist yet. */
    synchronized Optional<BufferedChange> get(long number) {
        return number >= first && number < end ? Optional.of(slots[slot(number)]) : Optional.empty();
    }

    /** Number of the next change. */
    synchronized long end() {
        return end;
    }

    /** Whether the buffer contains all changes from {@code place} on. */
    synchronized boolean hasAllFrom(StreamPosition streamPosition) {
        return !streamPosition.isBefore(known);
    }

    /** Whether {@code place} is part of the log that a snapshot has replaced. */
    synchronized boolean isReplacedBySnapshot(StreamPosition streamPosition) {
        return streamPosition.index() <= replacedAt;
    }

    /** Number of the first change from {@code place} on. */
    synchronized long firstNumberFrom(StreamPosition streamPosition) {
        long low = first;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (slots[slot(middle)].streamPosition().isBefore(streamPosition)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int slot(long number) {
        return (int) (number % slots.length);
    }
}
