package dev.coordinator.lease;

/**
 * Number of one grant of a lease, which is also the fencing token.
 *
 * <p>Epochs only rise, cluster-wide (S2). They stay below 2^53, so that JSON can represent them.
 *
 * @param number above 0
 */
public record LeaseEpoch(long number) implements Comparable<LeaseEpoch> {

    /** Exclusive. */
    public static final long LIMIT = 1L << 53;

    public LeaseEpoch {
        if (number <= 0 || number >= LIMIT) {
            throw new IllegalArgumentException("an epoch must be above 0 and below 2^53, not " + number);
        }
    }

    @Override
    public int compareTo(LeaseEpoch other) {
        return Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Long.toString(number);
    }
}
