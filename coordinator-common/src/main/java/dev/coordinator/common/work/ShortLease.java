package dev.coordinator.common.work;

/** The limit below which a lease might not outlast an election. Nodes and hosts then leave as much of it as they can. */
public final class ShortLease {

    /** What a TTL of 5 s leaves to its primary. */
    private static final long USUAL_VALID_MILLIS = 4_500;

    private ShortLease() {}

    /** Takes the TTL less the safety margin. */
    public static boolean isShort(long validMillis) {
        return validMillis < USUAL_VALID_MILLIS;
    }
}
