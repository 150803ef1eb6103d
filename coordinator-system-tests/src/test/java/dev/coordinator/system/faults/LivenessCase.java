package dev.coordinator.system.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Case of the liveness mode: a cluster is in a standing state, and then a minority of its nodes fails for good. The
 * other nodes must serve without an operator. Written as {@code 3 DRAINED KILLED LEADER SUBJECT}.
 *
 * <p>The <i>subject</i> is the node that the state is about, such as the drained one. It never leads at first.
 *
 * @param nodes 3 or 5. A subject that joins or leaves is one more
 */
record LivenessCase(int nodes, StandingState state, LastingFailure failure, Victims victims, LongestLog longestLog) {

    /** Guarantee 10. */
    private static final Duration BOUND = Duration.ofSeconds(20);

    private static final Duration BOUND_WITH_SLOW_DISKS = Duration.ofSeconds(45);

    /** The nodes that fail. Of five nodes, two fail: where only one is named, the other is a follower. */
    enum Victims {
        LEADER,
        SUBJECT,
        LEADER_AND_SUBJECT,
        /** Neither leader nor subject, so the quorum needs the subject. */
        FOLLOWER;

        boolean includeLeader() {
            return this == LEADER || this == LEADER_AND_SUBJECT;
        }

        boolean includeSubject() {
            return this == SUBJECT || this == LEADER_AND_SUBJECT;
        }
    }

    /** The only healthy node that has the leader's last entries, and therefore the only one that can be elected. */
    enum LongestLog {
        /** No such node: the leader fails while it reaches all. */
        ANY,
        SUBJECT,
        FOLLOWER
    }

    /** Each pair of a state and a failure, with each choice of the victims and of the longest log that is possible. */
    static List<LivenessCase> all() {
        List<LivenessCase> cases = new ArrayList<>();
        for (int nodes : List.of(3, 5)) {
            for (StandingState state : StandingState.values()) {
                for (LastingFailure failure : LastingFailure.values()) {
                    for (Victims victims : Victims.values()) {
                        for (LongestLog longestLog : LongestLog.values()) {
                            cases.add(new LivenessCase(nodes, state, failure, victims, longestLog));
                        }
                    }
                }
            }
        }
        return cases.stream()
                .filter(each -> each.hasVictimsOfItsOwn() && each.hasPossibleLog())
                .toList();
    }

    /**
     * Whether a run includes this case by default. Each failure hits the leader in each state. The other victims and the
     * different logs meet one failure that is silent, and the logs also one in which the leader keeps its heartbeats.
     */
    boolean isInDefaultRun() {
        boolean hasDifferentLogs = longestLog != LongestLog.ANY;
        return (victims == Victims.LEADER && !hasDifferentLogs)
                || failure == LastingFailure.FROZEN
                || (failure == LastingFailure.HUNG_DISK && hasDifferentLogs);
    }

    /** A failed subject is just a failed follower, unless the leader is busy with it. */
    private boolean hasVictimsOfItsOwn() {
        if (failure == LastingFailure.FIREWALLED) {
            // A follower behind a firewall receives nothing, like one that is cut off.
            return victims == Victims.LEADER && longestLog == LongestLog.ANY;
        }
        return switch (victims) {
            case LEADER, FOLLOWER -> true;
            case SUBJECT -> nodes == 3 && state.occupiesLeader();
            case LEADER_AND_SUBJECT -> nodes == 5 && state.occupiesLeader();
        };
    }

    /** Logs matter only in an election. Of three nodes, a subject that lags leaves the longest log to the follower. */
    private boolean hasPossibleLog() {
        return switch (longestLog) {
            case ANY -> true;
            case SUBJECT -> victims == Victims.LEADER && state.hasUpToDateSubject();
            case FOLLOWER -> victims == Victims.LEADER && (nodes == 5 || !state.hasLaggingVoter());
        };
    }

    static LivenessCase parse(String text) {
        List<String> words = List.of(text.strip().split(" +", -1));
        return new LivenessCase(
                Integer.parseInt(words.get(0)),
                StandingState.valueOf(words.get(1)),
                LastingFailure.valueOf(words.get(2)),
                Victims.valueOf(words.get(3)),
                LongestLog.valueOf(words.get(4)));
    }

    /** The longest time for which a healthy node may answer no check-in. */
    Duration bound() {
        Duration bound = state == StandingState.SLOW_DISKS ? BOUND_WITH_SLOW_DISKS : BOUND;
        // A node notices its firewall only when it leads, and the second victim may be elected next.
        return failure == LastingFailure.FIREWALLED ? bound.multipliedBy(nodes / 2) : bound;
    }

    /** Followers with slow disks are no better than a leader whose disk hangs, so it may stay for as long as it commits. */
    boolean mayKeepFailedLeader() {
        return state == StandingState.SLOW_DISKS && failure == LastingFailure.HUNG_DISK && victims.includeLeader();
    }

    /** During a change of voters, a victim may be blocked, removed or out of reach before it uses its disk. */
    boolean mayLackEffect() {
        return failure == LastingFailure.HUNG_DISK && state.changesVoters();
    }

    /** Cases with the same layout can run one after the other on the same nodes. */
    LivenessStage.Layout layout() {
        return new LivenessStage.Layout(
                nodes + (state.changesVoters() ? 1 : 0),
                state == StandingState.RECEIVING_SNAPSHOT,
                state == StandingState.ONE_NOT_UPGRADED,
                state == StandingState.ONE_UPGRADED);
    }

    @Override
    public String toString() {
        return "%d %s %s %s %s".formatted(nodes, state, failure, victims, longestLog);
    }
}
