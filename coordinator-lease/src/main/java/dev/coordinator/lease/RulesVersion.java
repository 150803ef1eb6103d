package dev.coordinator.lease;

/**
 * Version of the rules by which all nodes apply the log.
 *
 * <p>Nodes that applied the same entry by different rules would have different states. So the current version is part
 * of the replicated state: it starts at 1, is raised by {@link Command.RaiseRules}, and never falls. The rules of a
 * released version never change; a correction that changes the effect of an entry requires a new version.
 */
public enum RulesVersion {
    /** The first release. */
    V1(1),
    /**
     * A new incarnation of an instance restarts its hold-down time. A late check-in of a replaced incarnation does not
     * count as a duplicate id. Changes contain the time since the last check-in of the previous primary, and report a
     * switchover that was dropped because the primary is eligible again.
     */
    V2(2),
    /**
     * Pools have checkpoints. An application can state its lease. A replaced incarnation ends its own lease when it
     * leaves or reports that it has stopped. A reload is no duplicate id.
     */
    V3(3),
    /**
     * A process that has died is a loss of its instance, and no orderly leave. If an unelectable primary releases its
     * lease or lets it expire, the history keeps the reason that it has reported. A primary that checks in until its
     * drain reaches the deadline has missed no check-in. After a restore, checkpoints may still be old when an operator
     * has corrected one. The change for an operator's request for a job names the primary.
     */
    V4(4),
    /**
     * Operators can prefer a site and cap the TTL. Instances report their scheduled jobs: failed, interrupted and missed
     * runs are changes, and operators can hold or stop runs.
     */
    V5(5),
    /**
     * Instances report that they can't start their program, that a daemon stays, and that they have no native guard.
     * The state has a {@link StateBudget}. In a full pool, a new instance displaces the oldest departed one. The
     * history names an instance that reports a run of another one.
     */
    V6(6),

    /**
     * The reserve of the budget serves the work of existing pools, and callers share it like the budget. A job's record
     * has its room from the start. The cluster forgets the past of the caller that has the most. A job prefers a host
     * without a doubt. The state has an {@linkplain ClusterPolicy#originWallMillis origin}. Instances report work on a
     * standby. The budget replaces the limit of 64 MiB for all checkpoints.
     */
    V7(7),

    /**
     * Instances report a failed term, a start that they would refuse, and a part of their group that is down. No failback goes to
     * an instance with one of the first two. An operation without a target prefers an instance that would not refuse the
     * start, and a scheduled switchover needs one.
     */
    V8(8),

    /**
     * A pool remembers the terms that have failed since its last good one. From the second on, their instances rank
     * below the others, and a restarted process takes its lease back only if no other instance ranks higher by that.
     */
    V9(9),

    /**
     * Instances report their work as {@link WorkFacts}, and no rule reads a label for that. A failed term never
     * ends as planned. An instance that joins while terms fail ranks below those that have failed before, and no failback
     * goes to either. A primary with a part that keeps failing gives way. An operator's command can have a {@link
     * Precondition}. A planned move lets a running job finish, and a cordoned primary is renewed meanwhile. A pool
     * doesn't forget an installed host. The cap of the TTL can be raised, a new cluster can count its epochs from the
     * clock, and a pool outwaits a lease of a lost cluster by its own TTL.
     */
    V10(10),

    /**
     * The records of jobs, the requests for them and the checkpoints of a crontab's jobs have {@linkplain JobRoom room of
     * their own}, and a primary can do without the records. An instance reports up to 1,000 jobs with their schedules, and
     * needn't repeat them. A primary learns that it gives way, and that an operator has changed the checkpoints. A cordon
     * outlasts the restart of an instance with a {@linkplain DefaultIds default id}. No primary gives way to an instance
     * with a failing part. One with a doubt gives way for a job at once, to an instance without. A development cluster can
     * count its epochs from the clock. A {@link Precondition} can require that no operator has acted.
     *
     * <p>A pool outwaits a lost cluster for at least the default TTL. The lease of a {@linkplain BareDuplicates bare client}
     * belongs to its address.
     */
    V11(11);

    private final int number;

    RulesVersion(int number) {
        this.number = number;
    }

    /** Highest version that this release supports. */
    public static int latestNumber() {
        return latest().number;
    }

    static RulesVersion latest() {
        return V11;
    }

    /**
     * Returns the version with this number.
     *
     * @throws IllegalArgumentException if this release does not support it
     */
    public static RulesVersion of(int number) {
        for (RulesVersion version : values()) {
            if (version.number == number) {
                return version;
            }
        }
        throw new IllegalArgumentException(
                "this release supports versions 1 to " + latestNumber() + " of the lease rules, not version " + number);
    }

    public int number() {
        return number;
    }

    public boolean isAtLeast(RulesVersion other) {
        return number >= other.number;
    }
}
