package dev.coordinator.lease;

/**
 * Id of a change, the same on every node. Webhook events and the cursors of watches contain it.
 *
 * @param index index of the log entry that caused the change
 * @param ordinal position among the changes of that entry, from 0
 */
public record ChangeId(long index, int ordinal) implements Comparable<ChangeId> {

    /** Lower than every other id. */
    public static final ChangeId NONE = new ChangeId(0, 0);

    public ChangeId {
        if (index < 0 || ordinal < 0) {
            throw new IllegalArgumentException("a change id must not have negative parts: " + index + " " + ordinal);
        }
    }

    /** First id after all changes of a log entry. */
    public static ChangeId after(long index) {
        return new ChangeId(index + 1, 0);
    }

    /** First id after this change. */
    public ChangeId next() {
        return new ChangeId(index, ordinal + 1);
    }

    public boolean isBefore(ChangeId other) {
        return compareTo(other) < 0;
    }

    public ChangeId later(ChangeId other) {
        return compareTo(other) >= 0 ? this : other;
    }

    @Override
    public int compareTo(ChangeId other) {
        int byIndex = Long.compare(index, other.index);
        return byIndex != 0 ? byIndex : Integer.compare(ordinal, other.ordinal);
    }

    @Override
    public String toString() {
        return index + "-" + ordinal;
    }
}
