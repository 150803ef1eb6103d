package dev.coordinator.lease;

import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Instance of a pool.
 *
 * <p>Times and ids are stored as plain numbers to save memory: there may be millions of instances, and a renewal
 * changes nothing else.
 */
final class Instance {

    /** Value of {@code eligibleSinceMillis} while it is not eligible. */
    static final long NOT_ELIGIBLE = -1;

    /** The one that was replaced last, and one that still holds the lease. */
    private static final int INCARNATIONS_KEPT = 2;

    private final Pool pool;
    private final InstanceId id;
    private final IncarnationHistory incarnationHistory = new IncarnationHistory();
    private LossHistory lossHistory = LossHistory.NONE;
    private InstanceAttributes attributes = InstanceAttributes.DEFAULT;
    private int attributeBytes;
    private int reportBytes;
    private long handle;
    private long seq;
    private long lastCheckInMillis;
    private long nextCheckInMillis;
    private long liveSinceMillis;
    private long eligibleSinceMillis = NOT_ELIGIBLE;
    private long yieldsUntilMillis;
    private long claimedForeignEpoch;
    private long forgottenEpoch;
    private InstanceTurns turns = InstanceTurns.NONE;
    private Liveness liveness = Liveness.LOST;
    private Optional<Suspension> cordon = Optional.empty();
    private Optional<DuplicateId> duplicateId = Optional.empty();
    private Optional<Eviction> eviction = Optional.empty();

    Instance(Pool pool, InstanceId id) {
        this.pool = pool;
        this.id = id;
    }

    static Instance from(Pool pool, InstanceSnapshot snapshot) {
        Instance instance = new Instance(pool, snapshot.id());
        instance.incarnationHistory.restore(snapshot);
        instance.lossHistory = LossHistory.of(snapshot.lossesMillis());
        instance.setAttributes(snapshot.attributes());
        instance.handle = snapshot.renewalHandle().number();
        instance.seq = snapshot.seq();
        instance.lastCheckInMillis = snapshot.lastCheckInMillis();
        instance.nextCheckInMillis = snapshot.nextCheckInMillis();
        instance.liveSinceMillis = snapshot.liveSinceMillis();
        instance.eligibleSinceMillis = snapshot.eligibleSinceMillis();
        instance.yieldsUntilMillis = snapshot.yieldsUntilMillis();
        instance.claimedForeignEpoch = snapshot.claimedForeignEpoch();
        instance.forgottenEpoch = snapshot.forgottenEpoch();
        instance.turns = snapshot.turns();
        instance.liveness = snapshot.liveness();
        instance.cordon = snapshot.cordon();
        instance.duplicateId = snapshot.duplicateId();
        instance.eviction = snapshot.eviction();
        return instance;
    }

    InstanceSnapshot snapshot() {
        return new InstanceSnapshot(
                id,
                incarnationHistory.current(),
                incarnationHistory.superseded(),
                incarnationHistory.challenged(),
                incarnationHistory.replaced(),
                lossHistory.timesMillis(),
                attributes,
                handle(),
                seq,
                lastCheckInMillis,
                nextCheckInMillis,
                liveSinceMillis,
                eligibleSinceMillis,
                yieldsUntilMillis,
                claimedForeignEpoch,
                forgottenEpoch,
                turns,
                liveness,
                cordon,
                duplicateId,
                eviction);
    }

    /** Snapshot for a recovery: the handle is no longer valid, and without a lease an evicted incarnation has ended. */
    InstanceSnapshot recover() {
        handle = 0;
        liveness = isEvicted() ? Liveness.LEFT : liveness;
        return snapshot();
    }

    /** Records a check-in: the instance is live and no longer overdue. */
    void recordCheckIn(ClusterTime now) {
        if (hasEnded()) {
            eviction = eviction.filter(ended -> !ended.incarnation().isBare());
        }
        lastCheckInMillis = now.millis();
        nextCheckInMillis = Math.max(nextCheckInMillis, now.millis());
        if (liveness != Liveness.LIVE) {
            liveness = Liveness.LIVE;
            liveSinceMillis = now.millis();
        }
        updateEligibility(now);
    }

    /** Restarts the hold-down time for a new incarnation, which may be a repair. Must be called before the current one is replaced. */
    void startIncarnation(ClusterTime now) {
        incarnationHistory.archiveCurrent(seq);
        liveSinceMillis = now.millis();
        eligibleSinceMillis = NOT_ELIGIBLE;
        turns = turns.withGivenWay(false);
    }

    /** Must be called after every change that affects {@link #isEligible}. */
    private void updateEligibility(ClusterTime now) {
        if (!isEligible()) {
            eligibleSinceMillis = NOT_ELIGIBLE;
        } else if (eligibleSinceMillis == NOT_ELIGIBLE) {
            eligibleSinceMillis = now.millis();
        }
    }

    /** Changes from live to lost once the TTL has passed without a check-in. */
    void markLostIfDue(ClusterTime now) {
        if (liveness == Liveness.LIVE && !lostAt().isAfter(now)) {
            liveness = Liveness.LOST;
            recordLoss(lostAt());
            updateEligibility(now);
        }
    }

    /** Next deadline: it is lost, its cordon ends, or it can be removed, unless it is {@code needed}. */
    ClusterTime nextDeadline(boolean needed) {
        ClusterTime cordonEnds = cordon.map(Suspension::until).orElse(ClusterTime.NEVER);
        if (liveness == Liveness.LIVE) {
            return ClusterTime.earlier(lostAt(), cordonEnds);
        }
        return needed || cordon.isPresent() ? cordonEnds : removableAt();
    }

    /** Whether it can be removed: the retention time has passed, and it is not cordoned. */
    boolean isRemovable(ClusterTime now) {
        return liveness != Liveness.LIVE && cordon.isEmpty() && !removableAt().isAfter(now);
    }

    /** Sets or removes the cordon. */
    void setCordon(ClusterTime now, Optional<Suspension> newCordon) {
        cordon = newCordon;
        updateEligibility(now);
    }

    /** Records a check-in of a replaced incarnation; returns whether this duplicate is new. */
    boolean recordDuplicateId(IncarnationInfo other, long wallMillis) {
        boolean isNew =
                duplicateId.map(DuplicateId::other).filter(other::equals).isEmpty();
        if (isNew) {
            duplicateId = Optional.of(new DuplicateId(incarnationInfo(), other, wallMillis));
        }
        return isNew;
    }

    /** Whether {@code incarnation} is reported as a duplicate, and no address shows that it runs in another place. */
    boolean mayBeReloadOf(IncarnationId incarnation) {
        return duplicateId
                .filter(each -> each.other().incarnation().equals(incarnation)
                        && each.other().address().equals(each.owner().address()))
                .isPresent();
    }

    void clearDuplicateId() {
        duplicateId = Optional.empty();
    }

    private ClusterTime lostAt() {
        long ttl = pool.settings().leaseTtlMillis();
        return new ClusterTime(lastCheckInMillis)
                .plusMillis(isToldLongerInterval() ? Math.max(ttl, StatedLease.INTERVALS_PER_TTL * toldMillis()) : ttl);
    }

    /**
     * Whether its last response named a longer delay than a stated lease allows by now. Until it checks in again, that
     * delay decides when it is stale or lost.
     */
    boolean isToldLongerInterval() {
        return toldMillis() > CheckInScheduler.maxGapMillis(pool.settings().checkInIntervalMillis())
                && !pool.statedLease().equals(StatedLease.NONE);
    }

    private long toldMillis() {
        return nextCheckInMillis - lastCheckInMillis;
    }

    /** A cordon that ends after the retention time says that an installed host is gone for good. */
    void forgetInstallationIfOverdue(ClusterTime cordonEnd) {
        if (attributes.work().installed()
                && liveness != Liveness.LIVE
                && !retentionEnd().isAfter(cordonEnd)) {
            setAttributes(attributes.withWork(attributes.work().withInstalled(false)));
        }
    }

    /** An installed host stays, because the report that it is missing would end with it. */
    private ClusterTime removableAt() {
        return attributes.work().installed() && eviction.isEmpty() ? ClusterTime.NEVER : retentionEnd();
    }

    private ClusterTime retentionEnd() {
        ClusterTime evictedAt = eviction.map(Eviction::at).orElse(ClusterTime.ZERO);
        return ClusterTime.later(new ClusterTime(lastCheckInMillis), evictedAt)
                .plusMillis(pool.settings().retentionMillis());
    }

    /** Its incarnation has reported that it leaves. */
    void leave(ClusterTime now) {
        lastCheckInMillis = now.millis();
        markLeft(now);
    }

    /** The process of its incarnation has died. That is a loss, unless the instance was lost already. */
    void die(ClusterTime now) {
        if (isLive()) {
            recordLoss(now);
        }
        leave(now);
        liveness = Liveness.DIED;
    }

    /** Records a loss, which lowers its rank during the flap window. */
    void recordLoss(ClusterTime when) {
        lossHistory = lossHistory.withLoss(when, pool.settings().flapWindowMillis());
    }

    /** Its incarnation has ended. */
    void markLeft(ClusterTime now) {
        liveness = Liveness.LEFT;
        handle = 0;
        updateEligibility(now);
    }

    /** Evicts the current incarnation: it must not be primary, and ends once it holds no lease. */
    void evict(ClusterTime now, Eviction newEviction) {
        eviction = Optional.of(newEviction);
        updateEligibility(now);
    }

    void setNextCheckIn(ClusterTime now, NextCheckIn next) {
        nextCheckInMillis = now.millis() + next.millis();
    }

    /** For simulations: assumes that it always checks in on time from now on. */
    void assumeTimelyCheckIns() {
        lastCheckInMillis = EntryTimestamp.LIMIT_MILLIS;
        nextCheckInMillis = EntryTimestamp.LIMIT_MILLIS;
    }

    void setYieldsUntil(ClusterTime until) {
        yieldsUntilMillis = until.millis();
    }

    void setSeq(long newSeq) {
        seq = newSeq;
    }

    void setAttributes(InstanceAttributes newInstanceAttributes) {
        if (!newInstanceAttributes.equals(attributes)) {
            attributes = newInstanceAttributes;
            attributeBytes = (int) StateSize.of(attributes);
        }
    }

    /** Records the size of its report about jobs, which its pool stores. */
    void setReportBytes(long bytes) {
        reportBytes = (int) bytes;
    }

    /** Size of its attributes and of its report about jobs. */
    long reportedBytes() {
        return (long) attributeBytes + reportBytes;
    }

    /** Size of what {@link #forgetPast} removes. */
    long pastBytes() {
        int entries = incarnationHistory.entriesBeyond(possiblyEvictedIncarnations(), INCARNATIONS_KEPT)
                + lossHistory.timesMillis().size();
        return (long) entries * StateSize.REMEMBERED_ENTRY
                + (duplicateId.isPresent() ? StateSize.of(duplicateId.get()) : 0);
    }

    /**
     * Forgets its losses, its duplicate and its older incarnations, except one that holds the lease and those that may have
     * been evicted. A forgotten one that returned would have to prove that it is alive, like a new process.
     */
    void forgetPast() {
        IncarnationId holder = pool.held()
                .map(LeaseState.Held::grant)
                .filter(grant -> grant.primary().equals(id))
                .map(grant -> grant.incarnation())
                .orElse(IncarnationId.BARE);
        incarnationHistory.forgetAllBut(possiblyEvictedIncarnations(), INCARNATIONS_KEPT, holder);
        lossHistory = LossHistory.NONE;
        duplicateId = Optional.empty();
    }

    /**
     * Number of its superseded incarnations, from the oldest on, that may have been evicted. Only the last eviction is
     * stored, so that is true of all up to that one.
     */
    int possiblyEvictedIncarnations() {
        if (eviction.isEmpty()) {
            return 0;
        }
        List<IncarnationId> superseded = incarnationHistory.superseded();
        return isEvicted()
                ? superseded.size()
                : superseded.indexOf(eviction.get().incarnation()) + 1;
    }

    /** Whether an operator has cordoned it, or has evicted any of its incarnations. */
    boolean isSubjectOfDecision() {
        return cordon.isPresent() || eviction.isPresent();
    }

    void setHandle(RenewalHandle newRenewalHandle) {
        handle = newRenewalHandle.number();
    }

    /** Records the claim of a foreign epoch; returns whether it is new. */
    boolean recordForeignClaim(long claimed) {
        boolean isNew = claimedForeignEpoch != claimed;
        claimedForeignEpoch = claimed;
        return isNew;
    }

    /** Epochs up to this one may have been granted to it, even if they are missing in the history of the pool. */
    void setForgottenEpoch(long epoch) {
        forgottenEpoch = Math.max(forgottenEpoch, epoch);
    }

    boolean mayHaveForgotten(long epoch) {
        return epoch <= forgottenEpoch;
    }

    InstanceTurns turns() {
        return turns;
    }

    void setTurns(InstanceTurns newTurns) {
        turns = newTurns;
    }

    boolean isLive() {
        return liveness == Liveness.LIVE;
    }

    boolean hasLeft() {
        return liveness == Liveness.LEFT;
    }

    boolean hasDied() {
        return liveness == Liveness.DIED;
    }

    /** Whether its current incarnation never returns. */
    boolean hasEnded() {
        return hasLeft() || hasDied();
    }

    /** Whether it is live, and its scheduled check-in is at most half an interval late. */
    boolean isFresh(ClusterTime now) {
        return isLive() && now.millis() < staleAtMillis();
    }

    /** Time from which it is no longer fresh, unless it checks in. */
    ClusterTime staleAt() {
        return new ClusterTime(staleAtMillis());
    }

    private long staleAtMillis() {
        return nextCheckInMillis
                + (isToldLongerInterval() ? toldMillis() / 2 : pool.settings().freshnessMillis())
                + 1;
    }

    /** Scheduled time of the next check-in. */
    ClusterTime nextCheckIn() {
        return new ClusterTime(nextCheckInMillis);
    }

    ClusterTime yieldsUntil() {
        return new ClusterTime(yieldsUntilMillis);
    }

    boolean isYielding(ClusterTime now) {
        return now.millis() < yieldsUntilMillis;
    }

    /** Reason why it is not eligible, as a phrase that follows its name. */
    String whyNotEligible() {
        if (isEvicted()) {
            return "was evicted";
        }
        if (hasLeft()) {
            return "has left";
        }
        if (!isLive()) {
            return "is lost";
        }
        return cordon().isPresent() ? "is cordoned" : "is unelectable";
    }

    boolean hasSite() {
        return attributes.labels().containsKey(SitePreference.LABEL);
    }

    /** False for all instances of a pool that has no preferred site. */
    boolean isInPreferredSite() {
        Optional<String> preferred = pool.preferredSite();
        return preferred.isPresent()
                && preferred.get().equals(attributes.labels().get(SitePreference.LABEL));
    }

    /** Whether operators would rather have it as primary than the other: by its site, and then by its priority. */
    boolean isPreferredTo(Instance other) {
        boolean isInPreferredSite = isInPreferredSite();
        return isInPreferredSite == other.isInPreferredSite()
                ? attributes.priority() > other.attributes.priority()
                : isInPreferredSite;
    }

    /** Whether it is live, electable, not cordoned and not evicted. */
    boolean isEligible() {
        return isLive() && attributes.electable() && cordon.isEmpty() && !isEvicted();
    }

    /** Time at which it has been eligible for {@code millis}; {@link ClusterTime#NEVER} if it is not eligible. */
    ClusterTime eligibleFor(long millis) {
        return eligibleSinceMillis == NOT_ELIGIBLE
                ? ClusterTime.NEVER
                : new ClusterTime(eligibleSinceMillis).plusMillis(millis);
    }

    /** Number of scheduled check-ins that it has missed. */
    int missedCheckIns(ClusterTime now) {
        long late = now.millis() - nextCheckInMillis;
        long missed = late < 0 ? 0 : 1 + late / pool.settings().checkInIntervalMillis();
        return (int) Math.min(Integer.MAX_VALUE, missed);
    }

    IncarnationInfo incarnationInfo() {
        return new IncarnationInfo(incarnationHistory.current(), attributes.address());
    }

    Optional<Suspension> cordon() {
        return cordon;
    }

    /** Whether its current incarnation was evicted. */
    boolean isEvicted() {
        return eviction.isPresent() && wasEvicted(incarnation());
    }

    /** Whether {@code incarnation} is the one that was evicted last. */
    boolean wasEvicted(IncarnationId incarnation) {
        return eviction.isPresent() && eviction.get().incarnation().equals(incarnation);
    }

    /** Whether {@code incarnation} was evicted or replaced, and so is never accepted again. */
    boolean isEnded(IncarnationId incarnation) {
        return wasEvicted(incarnation) || incarnationHistory.isSuperseded(incarnation);
    }

    /** Latest eviction of any of its incarnations. */
    Optional<Eviction> lastEviction() {
        return eviction;
    }

    /** Eviction of its current incarnation, if any. */
    Optional<Eviction> eviction() {
        return isEvicted() ? eviction : Optional.empty();
    }

    Optional<DuplicateId> duplicateId() {
        return duplicateId;
    }

    ClusterTime lastCheckIn() {
        return new ClusterTime(lastCheckInMillis);
    }

    ClusterTime liveSince() {
        return new ClusterTime(liveSinceMillis);
    }

    int recentLosses(ClusterTime now) {
        return lossHistory.countWithin(now, pool.settings().flapWindowMillis());
    }

    /** Whether its rank is the same at both times, if only time passes. */
    boolean ranksEqually(ClusterTime one, ClusterTime other) {
        return recentLosses(one) == recentLosses(other) && isYielding(one) == isYielding(other);
    }

    Pool pool() {
        return pool;
    }

    InstanceId id() {
        return id;
    }

    IncarnationHistory incarnationHistory() {
        return incarnationHistory;
    }

    IncarnationId incarnation() {
        return incarnationHistory.current();
    }

    InstanceAttributes attributes() {
        return attributes;
    }

    RenewalHandle handle() {
        return handle == 0 ? RenewalHandle.NONE : new RenewalHandle(handle);
    }

    /** Number of its handle; 0 if it has none. */
    long handleNumber() {
        return handle;
    }

    long seq() {
        return seq;
    }

    /**
     * Recent times at which an instance was lost. Most instances never are, and share {@link #NONE}.
     *
     * @param timesMillis oldest first, {@link #MAX} at most
     */
    record LossHistory(List<Long> timesMillis) {

        static final int MAX = 16;

        static final LossHistory NONE = new LossHistory(List.of());

        static LossHistory of(List<Long> timesMillis) {
            return timesMillis.isEmpty() ? NONE : new LossHistory(List.copyOf(timesMillis));
        }

        LossHistory withLoss(ClusterTime when, long windowMillis) {
            List<Long> next = new ArrayList<>(timesMillis);
            next.removeIf(time -> time + windowMillis <= when.millis());
            next.add(when.millis());
            if (next.size() > MAX) {
                next.removeFirst();
            }
            return of(next);
        }

        int countWithin(ClusterTime now, long windowMillis) {
            int count = 0;
            for (int i = 0; i < timesMillis.size(); i++) {
                if (timesMillis.get(i) + windowMillis > now.millis()) {
                    count++;
                }
            }
            return count;
        }
    }
}
