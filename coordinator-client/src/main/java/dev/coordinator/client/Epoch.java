package dev.coordinator.client;

/**
 * Period in which one instance is primary without interruption. Its number is the fencing token.
 *
 * <p>Each new epoch of a cluster has a higher number than all before it. A resource that rejects numbers below the
 * highest it has seen is therefore protected from late writes of an earlier primary.
 *
 * @param number from 1 to 2^53 - 1
 */
public record Epoch(long number) implements Comparable<Epoch> {

    private static final long LIMIT = 1L << 53;

    public Epoch {
        if (number < 1 || number >= LIMIT) {
            throw new IllegalArgumentException("epoch must be from 1 to 2^53 - 1, was " + number);
        }
    }

    /** Whether a received number is a valid epoch. */
    static boolean isValid(long number) {
        return number >= 1 && number < LIMIT;
    }

    @Override
    public int compareTo(Epoch other) {
        return Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Long.toString(number);
    }
}
