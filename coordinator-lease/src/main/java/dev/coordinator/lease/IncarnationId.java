package dev.coordinator.lease;

/**
 * Random id of an incarnation: one process of an instance, from its start to its end.
 *
 * @param bits any value; 0 stands for a bare client, which has no incarnation and no sequence numbers
 */
public record IncarnationId(long bits) {

    /** Stands for clients that do not send an incarnation. */
    public static final IncarnationId BARE = new IncarnationId(0);

    public boolean isBare() {
        return bits == 0;
    }

    /**
     * Replaces the generated method, which is slow until the JIT has compiled it; every check-in compares incarnations.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof IncarnationId that && bits == that.bits;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(bits);
    }

    @Override
    public String toString() {
        return isBare() ? "bare" : Long.toUnsignedString(bits);
    }
}
