package dev.coordinator.lease;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Change of a pool. Kept in the pool's history and sent to all watches.
 *
 * @param from the previous primary or designated instance
 * @param to the new primary or designated instance
 * @param epoch the epoch that was granted, ended or claimed; 0 if none
 * @param wallMillis time by the leader's wall clock, for display
 * @param vacantForMillis with GRANTED: how long the pool had no primary, in cluster time
 * @param previousSilentForMillis with VACATED and GRANTED: time since the last check-in of the previous primary while
 *     it held the lease, in cluster time; 0 if unknown
 * @param scheduledWallMillis with SWITCHOVER_SCHEDULED, _BEGUN and _DROPPED: scheduled start, by the leader's wall
 *     clock at the time of the request; otherwise 0
 * @param rankedCandidates with DESIGNATED and GRANTED: the ranking, the chosen instance first; with VACATED: the instances
 *     that could not be chosen; {@link #MAX_CANDIDATES} at most
 * @param job with the kinds JOB_…: the job and its runs
 */
public record Change(
        PoolName pool,
        ChangeKind kind,
        Trigger trigger,
        Optional<InstanceId> from,
        Optional<InstanceId> to,
        long epoch,
        long wallMillis,
        long vacantForMillis,
        long previousSilentForMillis,
        long scheduledWallMillis,
        List<RankedCandidate> rankedCandidates,
        Optional<JobEvent> job) {

    /** Maximum number of candidates in a change. */
    public static final int MAX_CANDIDATES = 8;

    /** From this length on, the time between two primaries is an outage even if the handover was planned. */
    public static final long LONG_HANDOVER_MILLIS = 60_000;

    public Change {
        rankedCandidates = CandidateList.copyOf(rankedCandidates);
    }

    /** Change that measures no outage, and concerns neither a job nor a scheduled switchover. */
    public Change(
            PoolName pool,
            ChangeKind kind,
            Trigger trigger,
            Optional<InstanceId> from,
            Optional<InstanceId> to,
            long epoch,
            long wallMillis,
            List<RankedCandidate> rankedCandidates) {
        this(pool, kind, trigger, from, to, epoch, wallMillis, 0, 0, 0, rankedCandidates, Optional.empty());
    }

    public Change withJob(JobEvent event) {
        return new Change(
                pool,
                kind,
                trigger,
                from,
                to,
                epoch,
                wallMillis,
                vacantForMillis,
                previousSilentForMillis,
                scheduledWallMillis,
                rankedCandidates,
                Optional.of(event));
    }

    public ChangeCause cause() {
        return trigger.cause();
    }

    /** Whether it is an operator's action, and not only a later result of one. */
    public boolean isAction() {
        return switch (cause()) {
            case REQUESTED, DELETED -> true;
            case SWITCHOVER -> kind == ChangeKind.DRAINING;
            case FAILOVER, UNSAFE_NOW -> kind == ChangeKind.DRAINING || kind == ChangeKind.DESIGNATED;
            default -> false;
        };
    }

    /** Whether it is a step of a planned handover: the primary was working, and stops in order. */
    public boolean isPlanned() {
        boolean isStep = kind.changesLease() && kind != ChangeKind.DRAIN_CALLED_OFF;
        return isStep && trigger.missedCheckIns() == 0 && cause().isPlanned();
    }

    /**
     * With GRANTED and VACATED: how long the application has had no working primary, in cluster time. A silent primary
     * keeps its lease, so this counts from its last check-in. A crash is reported at once, so that outage counts
     * from the report. A planned handover is no outage unless it takes long. After the primary has left it never is,
     * because the pool may have been idle.
     */
    public long outageMillis() {
        if (isPlanned()) {
            return vacantForMillis >= LONG_HANDOVER_MILLIS && cause() != ChangeCause.LEFT ? vacantForMillis : 0;
        }
        return switch (cause()) {
            case FIRST -> 0;
            case PROCESS_DIED, WORK_FAILED -> vacantForMillis;
            default -> Math.max(vacantForMillis, previousSilentForMillis);
        };
    }

    /**
     * Whether an instance should be notified immediately: either the next step needs its check-in, or its lease ended
     * before the time that it was given.
     */
    public boolean needsImmediateCheckIn() {
        return switch (kind) {
            case DESIGNATED, DRAINING, DRAIN_CALLED_OFF -> true;
            case VACATED -> cause() == ChangeCause.UNSAFE_NOW;
            default -> false;
        };
    }

    /** Returns the changes of one log entry, without the designations that a grant in that entry has settled. */
    public static List<Change> withoutSettledDesignations(List<Change> ofEntry) {
        Set<PoolName> grantedLater = new HashSet<>();
        List<Change> open = new ArrayList<>(ofEntry.size());
        for (Change change : ofEntry.reversed()) {
            if (change.kind == ChangeKind.GRANTED) {
                grantedLater.add(change.pool);
            }
            if (change.kind != ChangeKind.DESIGNATED || !grantedLater.contains(change.pool)) {
                open.add(change);
            }
        }
        return open.reversed();
    }

    /** Kind of a change. The order is part of the log format: append only. */
    public enum ChangeKind {
        /** The lease ended. */
        VACATED,
        /** An instance was chosen and gets the lease with its next check-in. */
        DESIGNATED,
        /** An instance became primary with a new epoch. */
        GRANTED,
        /** The primary was asked to stop. */
        DRAINING,
        /** The primary is no longer asked to stop. */
        DRAIN_CALLED_OFF,
        /** An instance claims an epoch that was not granted to it. */
        DUAL_CLAIM,
        /** The pool was created. */
        POOL_CREATED,
        /** The pool was removed because it had no instances left. */
        POOL_REMOVED,
        /** The pool's settings were changed. */
        SETTINGS_CHANGED,
        /** Another incarnation replaced the current one of an instance. */
        SEAT_TAKEN,
        /** Two incarnations check in with the same instance id. */
        DUPLICATE_ID,
        /** Automatic moves are suspended. */
        PAUSED,
        /** Automatic moves are allowed again. */
        RESUMED,
        /** An operator cordoned an instance: it must not be primary. */
        CORDONED,
        /** A cordon was removed or has expired. */
        UNCORDONED,
        /** An operator deleted the pool. */
        POOL_DELETED,
        /** No lease is granted for some time after a recovery. */
        QUIETED,
        /** An operator evicted the current incarnation of an instance. */
        EVICTED,
        /** A switchover was scheduled. */
        SWITCHOVER_SCHEDULED,
        /** A scheduled switchover starts, as if it were requested now. */
        SWITCHOVER_BEGUN,
        /** A scheduled switchover was cancelled or could not start. */
        SWITCHOVER_DROPPED,
        /** An operator set or removed checkpoints. */
        CHECKPOINTS_CHANGED,
        /** A run of a job has failed, has reached its time limit, or was stopped by an operator. */
        JOB_FAILED,
        /** A run of a job, or its work in the background, was cut off because its primary stopped. */
        JOB_INTERRUPTED,
        /** Due runs of a job have not started. */
        JOB_MISSED,
        /** An operator has asked the primary to stop a run. */
        JOB_STOP_REQUESTED;

        /** Whether it tells of runs that have gone wrong. */
        public boolean isJobEvent() {
            return this == JOB_FAILED || this == JOB_INTERRUPTED || this == JOB_MISSED;
        }

        /** Whether it changes the current or next primary. */
        boolean changesLease() {
            return switch (this) {
                case VACATED, DESIGNATED, GRANTED, DRAINING, DRAIN_CALLED_OFF -> true;
                default -> false;
            };
        }

        /** Whether the pool's history keeps it: everything that helps to explain which instance is primary. */
        boolean isKeptInHistory() {
            return switch (this) {
                case POOL_CREATED, POOL_REMOVED, SEAT_TAKEN -> false;
                default -> true;
            };
        }
    }

    /** Cause of a change. The order is part of the log format: append only. */
    public enum ChangeCause {
        /** No cause given. */
        NONE,
        /** The pool had never had a primary. */
        FIRST,
        /** The lease passed its deadline. */
        EXPIRED,
        /** The holder released the lease. */
        RELEASED,
        /** The holder or the designated instance left. */
        LEFT,
        /** The holder or the designated instance reported that it must not be primary. */
        UNELECTABLE,
        /** A newer incarnation of the holder reported the previous one as dead. */
        SUPERSEDED,
        /** The designated instance did not check in. */
        NO_SHOW,
        /** The holder reported that it holds no epoch, because the response was lost, and got a new grant. */
        ANSWER_LOST,
        /** An operator hands the lease over. */
        SWITCHOVER,
        /** An instance of higher priority, or in the preferred site, had been healthy for the hold-down time. */
        FAILBACK,
        /** An operator cordoned the holder or the designated instance. */
        CORDONED,
        /** An operator forced the lease to move after it had ended. */
        FAILOVER,
        /** An operator moved the lease before it had ended: the old holder may still act as primary. */
        UNSAFE_NOW,
        /** Automatic moves are suspended. */
        PAUSED,
        /** The primary did not stop in time. */
        TIMED_OUT,
        /** The selected successor is no longer eligible. */
        TARGET_LOST,
        /** The holder is eligible again. */
        ELECTABLE_AGAIN,
        /** An operator requested it. */
        REQUESTED,
        /** Its time limit passed. */
        LAPSED,
        /** The pool was deleted. */
        DELETED,
        /** The cluster was restored from a backup, or recovered after the loss of its quorum. */
        RECOVERED,
        /** An operator evicted the holder or the designated instance. */
        EVICTED,
        /** The scheduled time was reached. */
        SCHEDULED,
        /** The scheduled time had passed too long ago. */
        TOO_LATE,
        /** The pool had no primary. */
        NO_PRIMARY,
        /** No other instance was eligible. */
        NO_SUCCESSOR,
        /** The selected instance was already primary. */
        PRIMARY_ALREADY,
        /** The process of the holder or the designated instance exited without leaving. */
        PROCESS_DIED,
        /** The holder reported that its work has failed. */
        WORK_FAILED,
        /** The holder reported a part that keeps failing, and another instance could take over. */
        GAVE_WAY;

        /** Whether a working primary stops in order. */
        boolean isPlanned() {
            return switch (this) {
                case SWITCHOVER, SCHEDULED, FAILBACK, GAVE_WAY, CORDONED, RELEASED, LEFT -> true;
                default -> false;
            };
        }

        /** Whether the rules have selected the successor, and no operator. */
        boolean isAutomaticMove() {
            return this == FAILBACK || this == GAVE_WAY;
        }
    }

    /**
     * What triggered a change.
     *
     * @param requester the operator that requested it, if any; the comment may also be an instance's reason why it must not be
     *     primary
     * @param missedCheckIns number of check-ins that the previous holder had missed
     */
    public record Trigger(ChangeCause cause, Requester requester, int missedCheckIns) {

        /** By cause. Most changes in the histories share these. */
        private static final Map<ChangeCause, Trigger> PLAIN = new EnumMap<>(ChangeCause.class);

        static {
            for (ChangeCause cause : ChangeCause.values()) {
                PLAIN.put(cause, new Trigger(cause, Requester.NONE, 0));
            }
        }

        public static final Trigger NONE = of(ChangeCause.NONE);

        static Trigger of(ChangeCause cause) {
            return Objects.requireNonNull(PLAIN.get(cause));
        }

        static Trigger requestedBy(Requester requester, ChangeCause cause) {
            return new Trigger(cause, requester, 0);
        }

        /** Trigger with a comment that no operator wrote. */
        static Trigger withComment(ChangeCause cause, String comment) {
            return new Trigger(cause, new Requester("", comment), 0);
        }

        /** Trigger for an instance that must not be primary, with the reason that it has reported. */
        static Trigger unelectable(InstanceAttributes reported) {
            return withComment(ChangeCause.UNELECTABLE, reported.unelectableReason());
        }

        static Trigger failed(WorkFacts.TermFailure failure) {
            return withComment(ChangeCause.WORK_FAILED, failure.reason());
        }

        Trigger withMissedCheckIns(int checkIns) {
            return new Trigger(cause, requester, checkIns);
        }
    }

    /** Candidate for a lease, and the criterion that decided its rank. */
    public record RankedCandidate(InstanceId instance, Verdict verdict) {

        /** Criterion that decided a candidate's rank. The order is part of the log format: append only. */
        public enum Verdict {
            /** It was chosen. */
            CHOSEN,
            /** It has not checked in for the lease TTL. */
            LOST,
            /** It reported that it must not be primary. */
            UNELECTABLE,
            /** It has left. */
            LEFT,
            /** It released the lease less than one check-in interval ago. */
            YIELDED,
            /** Its check-in is overdue; instances that are on time rank first. */
            STALE,
            /** Its priority is lower. */
            LOWER_PRIORITY,
            /** It was lost more often recently. */
            MORE_LOSSES,
            /** It has been live for a shorter time. */
            LIVE_SHORTER,
            /** All else is equal, and its id sorts later. */
            LATER_ID,
            /** An operator cordoned it. */
            CORDONED,
            /** The pool is paused, and this instance was not the last primary. */
            PAUSED,
            /** An operator or failback selected another instance. */
            NOT_THE_TARGET,
            /** It ranks higher, but another instance was chosen earlier or keeps the lease. */
            NOT_ITS_TURN,
            /** An operator evicted its incarnation. */
            EVICTED,
            /** It is not in the preferred site, and the chosen instance is. */
            OTHER_SITE,
            /** One of its terms has failed. The chosen instance has had no such term, or only an earlier one. */
            TERM_FAILED,
            /** It has joined while terms failed, and the chosen instance has waited longer. */
            QUEUED,
            /** It has given way for a part that kept failing, and the chosen instance has not. */
            GAVE_WAY
        }
    }
}
