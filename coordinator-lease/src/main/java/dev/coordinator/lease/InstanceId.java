package dev.coordinator.lease;

import dev.coordinator.lease.PoolName.NameRules;
import org.jspecify.annotations.Nullable;

/**
 * Stable id of an instance in its pool.
 *
 * @param value 1 to 128 characters of {@code [A-Za-z0-9._:/-]}, no {@code /} at either end
 */
public record InstanceId(String value) implements Comparable<InstanceId> {

    /** Maximum length. */
    public static final int MAX_CHARACTERS = 128;

    /**
     * Cache shared by all threads without synchronization: a lost update costs one more object, never a wrong result.
     */
    private static final @Nullable InstanceId[] RECENT = new InstanceId[1 << 14];

    /**
     * Returns the id, usually the same object for equal ids. This saves memory: many pools have instances with the same
     * ids, such as host names or numbers, and each id is stored in several places.
     *
     * @throws IllegalArgumentException with the violated rule
     */
    public static InstanceId of(String value) {
        int hash = value.hashCode();
        int place = (hash ^ (hash >>> 16)) & (RECENT.length - 1);
        InstanceId recent = RECENT[place];
        if (recent != null && recent.value.equals(value)) {
            return recent;
        }
        InstanceId made = new InstanceId(value);
        RECENT[place] = made;
        return made;
    }

    /** @throws IllegalArgumentException with the violated rule */
    public InstanceId {
        NameRules.require("an instance id", value, MAX_CHARACTERS);
    }

    @Override
    public int compareTo(InstanceId other) {
        return value.compareTo(other.value);
    }

    /** Replaces the generated method, which is slow until the JIT has compiled it; every check-in compares ids. */
    @Override
    public boolean equals(Object other) {
        return other == this || (other instanceof InstanceId that && value.equals(that.value));
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return value;
    }
}
