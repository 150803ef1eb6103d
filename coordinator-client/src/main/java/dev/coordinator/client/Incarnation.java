package dev.coordinator.client;

import static com.google.common.base.Preconditions.checkArgument;

import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Identity of one process of an instance, with the earlier processes that it replaces. The instance id stays the same
 * after a restart; the incarnation changes.
 *
 * <p>Most applications need only {@link Coordinator#join(Member)}, which draws a random incarnation. A process that
 * remembers its incarnations across restarts can replace its dead predecessor at once, instead of waiting until that
 * one's lease expires. {@link Member#stateDirectory(java.nio.file.Path)} does that for you. To do it yourself:
 *
 * <ol>
 * <li>Draw a number with {@link #random()} and write it to a file.
 * <li>Join, {@link #superseding} all earlier numbers in the file.
 * <li>After {@link Membership#isRegistered()}, remove the earlier numbers from the file.
 * </ol>
 *
 * @param number a random number other than 0 that identifies this process
 * @param supersedes the numbers of earlier processes of the same instance, at most {@link #MAX_SUPERSEDED}. They must
 *     differ from 0, from {@code number} and from each other. <b>This declares those processes dead:</b> a lease that
 *     one of them holds counts as released. Declare it only while you hold the exclusive lock under which the numbers
 *     were written, and only if nothing that those processes started still acts as primary. A false declaration allows
 *     two primaries at the same time.
 */
public record Incarnation(long number, List<Long> supersedes) {

    /** Maximum number of superseded incarnations that one check-in may name. */
    public static final int MAX_SUPERSEDED = 16;

    private static final SecureRandom RANDOM = new SecureRandom();

    public Incarnation {
        supersedes = List.copyOf(supersedes);
        checkArgument(number != 0, "an incarnation must not be 0");
        checkArgument(
                supersedes.size() <= MAX_SUPERSEDED,
                "supersedes must be at most %s, was %s",
                MAX_SUPERSEDED,
                supersedes.size());
        Set<Long> seen = new HashSet<>(Set.of(0L, number));
        for (long each : supersedes) {
            checkArgument(
                    seen.add(each),
                    "supersedes must be earlier incarnations, each named once, was %s",
                    Long.toUnsignedString(each));
        }
    }

    /** Returns a new incarnation with a random number, which replaces no earlier one. */
    public static Incarnation random() {
        long drawn = RANDOM.nextLong();
        return drawn == 0 ? random() : new Incarnation(drawn, List.of());
    }

    /**
     * Returns a copy that replaces these earlier incarnations. <b>That declares their processes dead</b>; see
     * {@link Incarnation}.
     */
    public Incarnation superseding(List<Long> dead) {
        return new Incarnation(number, dead);
    }
}
