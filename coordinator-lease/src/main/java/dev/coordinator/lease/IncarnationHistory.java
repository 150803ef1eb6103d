package dev.coordinator.lease;

import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Incarnations of one instance: the current one, the superseded ones, which never become current again, and those that
 * must prove that they are alive.
 *
 * <p>Memory is bounded: only the latest {@link #MAX_SUPERSEDED} superseded incarnations are stored. An older one that
 * returned would have to prove that it is alive, and would not inherit a lease.
 */
final class IncarnationHistory {

    static final int MAX_SUPERSEDED = 1000;
    static final int MAX_CHALLENGED = 4;

    /** Number of replaced incarnations whose last sequence number is stored. */
    static final int MAX_REPLACED = 16;

    /** Current {@link IncarnationId}, stored as a number to save memory: there may be millions. */
    private long currentBits;

    private List<IncarnationId> superseded = List.of();
    private List<ChallengedIncarnation> challengedIncarnations = List.of();
    private List<ReplacedIncarnation> replaced = List.of();

    IncarnationId current() {
        return currentBits == 0 ? IncarnationId.BARE : new IncarnationId(currentBits);
    }

    List<IncarnationId> superseded() {
        return superseded;
    }

    List<ChallengedIncarnation> challenged() {
        return challengedIncarnations;
    }

    /** Oldest first. */
    List<ReplacedIncarnation> replaced() {
        return replaced;
    }

    void restore(InstanceSnapshot snapshot) {
        currentBits = snapshot.incarnation().bits();
        superseded = List.copyOf(snapshot.superseded());
        challengedIncarnations = List.copyOf(snapshot.challengedIncarnations());
        replaced = List.copyOf(snapshot.replaced());
    }

    /** Stores the last sequence number of the current incarnation. Must be called before it is replaced. */
    void archiveCurrent(long lastSeq) {
        if (currentBits != 0) {
            List<ReplacedIncarnation> next = new ArrayList<>(replaced);
            next.add(new ReplacedIncarnation(current(), lastSeq));
            replaced = List.copyOf(next.subList(Math.max(0, next.size() - MAX_REPLACED), next.size()));
        }
    }

    /**
     * Whether a check-in of a replaced incarnation was sent before its last applied one, and so does not prove that it
     * is alive.
     */
    boolean isLate(IncarnationId incarnation, long seq) {
        return replaced.stream().anyMatch(each -> each.incarnation().equals(incarnation) && seq <= each.lastSeq());
    }

    /**
     * Stores the sequence number of a replaced incarnation, if it is certainly higher than all before.
     *
     * @return whether it is; false also if the last number of that incarnation is no longer known
     */
    boolean advanceReplaced(IncarnationId incarnation, long seq) {
        if (isLate(incarnation, seq)
                || replaced.stream().noneMatch(each -> each.incarnation().equals(incarnation))) {
            return false;
        }
        replaced = replaced.stream()
                .map(each -> each.incarnation().equals(incarnation) ? new ReplacedIncarnation(incarnation, seq) : each)
                .toList();
        return true;
    }

    boolean isSuperseded(IncarnationId incarnation) {
        return superseded.contains(incarnation);
    }

    /** Whether {@code nonce} is the challenge that {@code incarnation} received. */
    boolean isProven(IncarnationId incarnation, long nonce) {
        return challengedIncarnations.contains(new ChallengedIncarnation(incarnation, nonce));
    }

    /** Returns the nonce that {@code incarnation} must echo: that of an earlier challenge, or {@code fresh}. */
    long challenge(IncarnationId incarnation, long fresh) {
        for (ChallengedIncarnation challengedIncarnation : challengedIncarnations) {
            if (challengedIncarnation.incarnation().equals(incarnation)) {
                return challengedIncarnation.nonce();
            }
        }
        List<ChallengedIncarnation> next = new ArrayList<>(challengedIncarnations);
        if (next.size() == MAX_CHALLENGED) {
            next.removeFirst();
        }
        next.add(new ChallengedIncarnation(incarnation, fresh));
        challengedIncarnations = List.copyOf(next);
        return fresh;
    }

    /**
     * Makes {@code incarnation} the current one. Those that are known to be older are superseded. One that was
     * challenged later may still prove that it is alive, because the proof of {@code incarnation} may have been a
     * delayed packet of a dead incarnation.
     */
    void replaceCurrent(IncarnationId incarnation) {
        List<IncarnationId> older = new ArrayList<>();
        List<ChallengedIncarnation> later = new ArrayList<>();
        older.add(current());
        boolean isLater = false;
        for (ChallengedIncarnation challengedIncarnation : challengedIncarnations) {
            if (challengedIncarnation.incarnation().equals(incarnation)) {
                isLater = true;
            } else if (isLater) {
                later.add(challengedIncarnation);
            } else {
                older.add(challengedIncarnation.incarnation());
            }
        }
        challengedIncarnations = List.copyOf(later);
        currentBits = incarnation.bits();
        supersede(older);
    }

    /** Number of entries that {@link #forgetAllBut} would remove. */
    int entriesBeyond(int oldestKept, int kept) {
        return Math.max(0, superseded.size() - oldestKept - kept)
                + Math.max(0, replaced.size() - kept)
                + challengedIncarnations.size();
    }

    /**
     * Forgets the challenges, and all but the latest earlier incarnations.
     *
     * @param oldestKept number of superseded incarnations, from the oldest on, that are kept too
     * @param holder is among those that are kept, because it could otherwise return and continue its lease
     */
    void forgetAllBut(int oldestKept, int kept, IncarnationId holder) {
        List<IncarnationId> remaining = new ArrayList<>(superseded.subList(0, oldestKept));
        remaining.addAll(latest(superseded.subList(oldestKept, superseded.size()), kept, holder::equals));
        superseded = List.copyOf(remaining);
        replaced = latest(replaced, kept, each -> each.incarnation().equals(holder));
        challengedIncarnations = List.of();
    }

    private static <T> List<T> latest(List<T> all, int count, Predicate<T> isHolder) {
        List<T> kept = new ArrayList<>(all.subList(Math.max(0, all.size() - count), all.size()));
        all.subList(0, all.size() - kept.size()).stream()
                .filter(isHolder)
                .findFirst()
                .ifPresent(holder -> kept.set(0, holder));
        return List.copyOf(kept);
    }

    /** Marks incarnations as superseded, because the current one reported them as dead. */
    void supersede(List<IncarnationId> dead) {
        if (dead.isEmpty()) {
            return;
        }
        List<IncarnationId> next = new ArrayList<>(superseded);
        for (IncarnationId incarnation : dead) {
            if (!incarnation.isBare() && incarnation.bits() != currentBits && !next.contains(incarnation)) {
                next.add(incarnation);
            }
        }
        int excess = next.size() - MAX_SUPERSEDED;
        superseded = List.copyOf(excess > 0 ? next.subList(excess, next.size()) : next);
    }
}
