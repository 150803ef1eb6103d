package dev.coordinator.lease;

/**
 * Short id that renewals use in place of the instance, its incarnation and its attributes. Never reused within a
 * cluster.
 *
 * @param number above 0; 0 for none
 */
public record RenewalHandle(long number) {

    /** No handle, as for bare clients. */
    public static final RenewalHandle NONE = new RenewalHandle(0);

    public RenewalHandle {
        if (number < 0) {
            throw new IllegalArgumentException("a handle must not be negative: " + number);
        }
    }

    public boolean isNone() {
        return number == 0;
    }
}
