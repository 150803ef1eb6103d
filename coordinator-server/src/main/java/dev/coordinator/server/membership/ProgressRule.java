package dev.coordinator.server.membership;

import com.google.common.collect.Comparators;
import dev.coordinator.server.cluster.Pace;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Rule for a node that makes no progress. Pure: it has no clock, thread or I/O, and is used by one thread.
 *
 * <p>A node is <i>stalled</i> if slow work has held it up for the {@linkplain #limit limit}, and other nodes are known
 * to do better. A stalled node serves no clients. If it leads, it hands over; if that fails, it stops. The comparison
 * with the others keeps a cause that affects all nodes from moving the leader or stopping any node.
 *
 * <p>A leader can't always know that the others do better: they may lag, or it may not reach them. So one that hangs for
 * much longer {@linkplain #mustStopHeartbeats stops its heartbeats}, unless it knows that the others can't do better.
 *
 * <p>Time counts only while the process runs, so a paused machine is not stalled when it resumes. A rest between two
 * checks may hide a pause too. So it counts only for work that proves slow afterwards.
 *
 * <p>With the default timeout, a peer is healthy after 30 s without slow work. 2 s are enough if this node hangs
 * completely: a thread or a commit for 2.5 s, or a write for 10 s. The only node of a cluster is never stalled, and
 * loading a snapshot is no slow work.
 */
public final class ProgressRule {

    /** Interval of the calls of {@link #check}. */
    public static final Duration PERIOD = Pace.ALERT_PERIOD;

    /** The same while the node rests. It must not rest while work {@linkplain #isWaiting lasts}. */
    public static final Duration RESTING_PERIOD = Duration.ofMillis(500);

    private static final Duration MIN_LIMIT = Duration.ofSeconds(2);

    /** Both the time for which a healthy node has had no slow work, and for which a stalled one yields in elections. */
    private static final int LIMITS_REMEMBERED = 15;

    /** A write may pause for this long while the followers commit without it. */
    private static final int LIMITS_OF_A_LONG_HANG = 5;

    private static final long MAX_PROMPT_NANOS = TimeUnit.DAYS.toNanos(1);

    private final long limitNanos;
    private final Map<StallCause, StallMeter> meters = new EnumMap<>(StallCause.class);
    private Optional<StallCause> stalledBy = Optional.empty();
    private long promptNanos = MAX_PROMPT_NANOS;
    private long sinceStalledNanos = MAX_PROMPT_NANOS;
    private long handingOverNanos;
    private boolean mustStopHeartbeats;

    /**
     * How much longer this node doesn't claim to be prompt, after work whose beginning it missed. If all disks are slow,
     * a node that happened to see the first write sooner would otherwise take this one for healthy.
     */
    private long doubtNanos;

    /** What can hold a node up, in the order in which one is named: each can also cause those after it. */
    public enum StallCause {
        /** A write of log entries, or of term and vote. */
        DISK,
        /** Garbage collection in a full heap. */
        MEMORY,
        /** The apply thread. */
        APPLY,
        /** Committed entries that wait to be applied. */
        BACKLOG,
        /** Another thread that every check-in needs. */
        THREADS,
        /** The leader receives no requests of most followers, so they can't forward check-ins to it. */
        NETWORK,
        /** The leader's entries are not applied, for whatever reason. */
        COMMIT
    }

    /**
     * What a node observes at one check.
     *
     * @param elapsedNanos since the last check, by the clock
     * @param hasRested whether the node planned to wait longer than {@link #PERIOD}
     * @param collectingNanos how much of that was garbage collection in a full heap
     * @param work by cause, a number for the work in progress; the same number again means that it has not ended
     * @param leading also while a hand-over is in progress
     * @param otherVoters number of voters besides this node
     * @param peers those of them that have reported lately and have the log, or any log if {@link #isUnreachable}
     */
    public record ProgressSample(
            long elapsedNanos,
            boolean hasRested,
            long collectingNanos,
            Map<StallCause, Long> work,
            boolean leading,
            int otherVoters,
            List<NodeInfo> peers) {}

    /** What the node must do about its leadership. */
    public sealed interface ProgressVerdict {

        /** Nothing. */
        record Carry() implements ProgressVerdict {}

        /** Transfer it. */
        record HandOver(NodeInfo successor) implements ProgressVerdict {}

        /** End the process, so that the others elect a leader. */
        record Halt() implements ProgressVerdict {}
    }

    public ProgressRule(Duration electionTimeout) {
        limitNanos = limit(electionTimeout).toNanos();
        for (StallCause cause : StallCause.values()) {
            // Slow commits may be due to the network, and would be slow for any leader. They don't add up.
            meters.put(cause, new StallMeter(limitNanos / 4, cause == StallCause.COMMIT ? 0 : 2 * limitNanos));
        }
    }

    /** How long a node may be held up. The election timeout is the operator's bound for disks and round trips. */
    public static Duration limit(Duration electionTimeout) {
        return Comparators.max(MIN_LIMIT, electionTimeout.multipliedBy(3));
    }

    /** Takes the next observation, and decides. */
    public ProgressVerdict check(ProgressSample seen) {
        long rested = seen.hasRested()
                ? Math.max(0, Math.min(seen.elapsedNanos(), RESTING_PERIOD.toNanos()) - PERIOD.toNanos())
                : 0;
        long watched = Math.min(seen.elapsedNanos() - rested, 2 * PERIOD.toNanos() + seen.collectingNanos());
        long elapsed = rested + watched;
        meters.forEach((cause, meter) -> {
            Long work = seen.work().get(cause);
            meter.observe(work == null ? OptionalLong.empty() : OptionalLong.of(work), watched, rested);
        });
        List<NodeInfo> healthy = promptFor(promptNanosOfABetterNode(), seen);
        mustStopHeartbeats = seen.leading() && hangsForLong() && othersMayElect(seen);
        stalledBy =
                overLimit().filter(cause -> (stalledBy.isPresent() || isSlow()) && canContinue(cause, healthy, seen));

        boolean isPrompt = stalledBy.isEmpty() && own().noneMatch(StallMeter::isSlow);
        promptNanos = isPrompt ? Math.min(MAX_PROMPT_NANOS, promptNanos + elapsed) : 0;
        doubtNanos = own().anyMatch(StallMeter::mayBeSlow) ? limitNanos / 2 : Math.max(0, doubtNanos - elapsed);
        sinceStalledNanos = stalledBy.isEmpty() ? Math.min(MAX_PROMPT_NANOS, sinceStalledNanos + elapsed) : 0;
        if (stalledBy.isEmpty() || !seen.leading()) {
            handingOverNanos = 0;
            return new ProgressVerdict.Carry();
        }
        ProgressVerdict verdict = giveUpLeadership(healthy, seen);
        handingOverNanos += elapsed;
        return verdict;
    }

    /** Even a slow leader is better than one that its followers can't reach. */
    private long promptNanosOfABetterNode() {
        if (isUnreachable()) {
            return 0;
        }
        return stalledBy.isPresent() || hangs() ? limitNanos : LIMITS_REMEMBERED * limitNanos;
    }

    private ProgressVerdict giveUpLeadership(List<NodeInfo> healthy, ProgressSample seen) {
        long patience = limitNanos * 5 / 8; // JRaft gives each attempt one election timeout.
        boolean othersCanElect =
                isMajority(healthy.size(), seen) && !healthy.stream().allMatch(NodeInfo::draining);
        if (handingOverNanos >= patience && othersCanElect && isSlow()) {
            return new ProgressVerdict.Halt();
        }
        boolean allDrain = healthy.stream().allMatch(NodeInfo::draining);
        Comparator<NodeInfo> byRank = SuccessorOrder.of(SuccessorOrder.ANY_SITE);
        // The peers of an unreachable leader may lag, and can't fetch its snapshot.
        List<NodeInfo> successors = healthy.stream()
                .filter(peer -> allDrain || !peer.draining())
                .sorted(isUnreachable() ? SuccessorOrder.LONGEST_LOG.thenComparing(byRank) : byRank)
                .toList();
        // The second half of the time is for another successor.
        return new ProgressVerdict.HandOver(
                successors.get((int) (handingOverNanos / (patience / 2) % successors.size())));
    }

    private Optional<StallCause> overLimit() {
        return meters.entrySet().stream()
                .filter(meter -> meter.getValue().totalNanos() >= limitNanos)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private boolean isSlow() {
        return meters.values().stream().anyMatch(StallMeter::isSlow);
    }

    /**
     * Whether one piece of work has lasted beyond the limit. Then a peer that works at present is better, whatever its
     * past. A node that is short of memory still works, and its successor may soon be short too.
     */
    private boolean hangs() {
        return meters.entrySet().stream().anyMatch(meter -> meter.getValue().waitNanos() >= hangNanos(meter.getKey()));
    }

    /**
     * Whether nothing has been committed for a long time, for a cause in this node. A commit alone may wait for a follower
     * that is fetching a large snapshot, and an election would begin that transfer again.
     */
    private boolean hangsForLong() {
        long longNanos = LIMITS_OF_A_LONG_HANG * limitNanos;
        return meter(StallCause.COMMIT).waitNanos() >= longNanos
                && own().anyMatch(meter -> meter.waitNanos() >= longNanos);
    }

    /** Whether the other voters are a majority without those that report slow work. */
    private boolean othersMayElect(ProgressSample seen) {
        int slow = seen.peers().size() - promptFor(limitNanos, seen).size();
        return isMajority(seen.otherVoters() - slow, seen);
    }

    private StallMeter meter(StallCause cause) {
        return Objects.requireNonNull(meters.get(cause));
    }

    /** The followers commit through a pause of the leader's disk. When they no longer do, the commit hangs. */
    private long hangNanos(StallCause cause) {
        return switch (cause) {
            case MEMORY -> Long.MAX_VALUE;
            case DISK -> limitNanos * LIMITS_OF_A_LONG_HANG;
            case APPLY, BACKLOG, THREADS, NETWORK, COMMIT -> limitNanos * 5 / 4;
        };
    }

    private static List<NodeInfo> promptFor(long nanos, ProgressSample seen) {
        return seen.peers().stream()
                .filter(peer -> !peer.isStalled() && peer.progress().promptFor().toNanos() >= nanos)
                .toList();
    }

    /** Whether another node can be elected and commit. This node helps with that if only its threads are held up. */
    private boolean canContinue(StallCause cause, List<NodeInfo> healthy, ProgressSample seen) {
        boolean canVote = cause != StallCause.DISK && cause != StallCause.NETWORK && cause != StallCause.COMMIT;
        return !healthy.isEmpty() && isMajority(healthy.size() + (canVote ? 1 : 0), seen);
    }

    private static boolean isMajority(int voters, ProgressSample seen) {
        return 2 * voters > seen.otherVoters() + 1;
    }

    /** The meters that don't depend on other nodes. */
    private Stream<StallMeter> own() {
        return meters.entrySet().stream()
                .filter(meter -> meter.getKey() != StallCause.COMMIT)
                .map(Map.Entry::getValue);
    }

    /** Why this node is stalled; empty if it is not. */
    public Optional<StallCause> stalledBy() {
        return stalledBy;
    }

    /** Whether some work has lasted from the previous check to the last one, or was slow lately. */
    public boolean isWaiting() {
        return meters.values().stream().anyMatch(meter -> meter.waitNanos() > 0 || meter.totalNanos() > 0);
    }

    /** Whether the followers don't reach this leader. Then peers that lag count as well. */
    public boolean isUnreachable() {
        return meter(StallCause.NETWORK).isSlow();
    }

    /** Whether the next checks need reports of the peers. */
    public boolean needsPeers() {
        return meters.values().stream().anyMatch(meter -> meter.totalNanos() > 0);
    }

    /** Whether this node is or was held up, so that it should let the others stand for election first. */
    public boolean yieldsElections() {
        return sinceStalledNanos < LIMITS_REMEMBERED * limitNanos
                || own().anyMatch(meter -> meter.totalNanos() >= limitNanos / 2);
    }

    /**
     * Whether this leader must send nothing more, so that the others can elect another one. If they can't, nothing is
     * lost: it has committed nothing for a long time.
     */
    public boolean mustStopHeartbeats() {
        return mustStopHeartbeats;
    }

    /** What this node reports to the others. */
    public NodeInfo.NodeProgress progress() {
        return new NodeInfo.NodeProgress(Duration.ofNanos(doubtNanos > 0 ? 0 : promptNanos), stalledBy.isPresent());
    }
}
