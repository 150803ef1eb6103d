package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import dev.coordinator.lease.Pools.DeadlineQueue;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pool: its instances, its settings and the state of its lease, which {@link LeaseTransitions} changes.
 *
 * <p>{@link #nextDeadline} returns the next deadline. Processing a pool before its deadline has no effect, so it does not matter
 * how often that is done (S8).
 */
final class Pool {

    /** Maximum number of stored dual claims. */
    static final int MAX_DUAL_CLAIMS = 8;

    private final PoolName name;
    private final Instances instances = new Instances();
    private final ChangeHistory changeHistory = new ChangeHistory();
    private SettingsOverrides settingsOverrides = SettingsOverrides.NONE;
    private PoolSettings settings = PoolSettings.DEFAULT;
    private LeaseState leaseState;
    private Optional<InstanceId> lastPrimary = Optional.empty();
    private ClusterTime primaryLastCheckIn = ClusterTime.ZERO;
    private Optional<Suspension> pause = Optional.empty();
    private Optional<ScheduledSwitchover> scheduledSwitchover = Optional.empty();
    private ClusterTime failbackNotBefore = ClusterTime.ZERO;
    private List<DualClaim> dualClaims = List.of();
    private PoolCheckpoints checkpoints = PoolCheckpoints.NONE;
    private StatedLease statedLease = StatedLease.NONE;
    private PoolJobState jobState = PoolJobState.NONE;
    private PoolShare share = PoolShare.NONE;
    private FailedTerms failedTerms = FailedTerms.NONE;
    private GiveWayMoves giveWayMoves = GiveWayMoves.NONE;
    private DeadlineQueue.@Nullable PoolDeadline entry;

    /** As the {@link StateLedger} has counted it last. */
    private PoolSize countedSize = PoolSize.NONE;

    private boolean hasUncountedChange;
    private int checkpointBytes;
    private int recordRoomBytes;

    /** Copy from the {@link ClusterPolicy}, which every check-in needs. It is not part of the pool's snapshot. */
    private Optional<String> preferredSite = Optional.empty();

    Pool(PoolName name, LeaseState leaseState) {
        this.name = name;
        this.leaseState = leaseState;
    }

    static Pool from(PoolSnapshot snapshot) {
        Pool pool = new Pool(snapshot.name(), snapshot.leaseState());
        pool.statedLease = snapshot.statedLease();
        pool.setSettingsOverrides(snapshot.settingsOverrides());
        pool.setCheckpoints(snapshot.checkpoints());
        pool.share = snapshot.share();
        pool.failedTerms = snapshot.failedTerms();
        pool.giveWayMoves = snapshot.giveWayMoves();
        pool.lastPrimary = snapshot.lastPrimary();
        pool.primaryLastCheckIn = snapshot.primaryLastCheckIn();
        pool.pause = snapshot.pause();
        pool.scheduledSwitchover = snapshot.scheduledSwitchover();
        pool.failbackNotBefore = snapshot.failbackNotBefore();
        pool.dualClaims = snapshot.dualClaims();
        pool.changeHistory.restore(snapshot.history());
        snapshot.instances().forEach(instance -> pool.instances.put(Instance.from(pool, instance)));
        pool.setJobState(snapshot.jobState());
        return pool;
    }

    PoolSnapshot snapshot() {
        return new PoolSnapshot(
                name,
                settingsOverrides,
                leaseState,
                lastPrimary,
                primaryLastCheckIn,
                pause,
                scheduledSwitchover,
                failbackNotBefore,
                dualClaims,
                changeHistory.toList(),
                instances.stream().map(Instance::snapshot).toList(),
                checkpoints,
                statedLease,
                jobState,
                share,
                failedTerms,
                giveWayMoves);
    }

    /** Current entry in the deadline queue, which sets it; null if there is none. */
    DeadlineQueue.@Nullable PoolDeadline deadlineEntry() {
        return entry;
    }

    void setDeadlineEntry(DeadlineQueue.@Nullable PoolDeadline newEntry) {
        entry = newEntry;
    }

    /** Next time at which time alone has an effect, as far as known at {@code now}. */
    ClusterTime nextDeadline(ClusterTime now) {
        ClusterTime due = ClusterTime.earlier(nextPoolDeadline(now), share.deadline());
        for (Instance instance : instances) {
            due = ClusterTime.earlier(due, nextDeadline(instance));
        }
        return due;
    }

    /** Next deadline of the pool itself, without those of its instances. */
    ClusterTime nextPoolDeadline(ClusterTime now) {
        ClusterTime due = ClusterTime.earlier(leaseStateDeadline(), failbackDeadline(now));
        if (leaseState instanceof LeaseState.Bootstrapping && PreferredSiteWait.isRunning(this, now)) {
            due = ClusterTime.earlier(due, PreferredSiteWait.end(this));
        }
        due = ClusterTime.earlier(due, pause.map(Suspension::until).orElse(ClusterTime.NEVER));
        return ClusterTime.earlier(
                due, scheduledSwitchover.map(ScheduledSwitchover::due).orElse(ClusterTime.NEVER));
    }

    /** Next deadline of an instance. */
    ClusterTime nextDeadline(Instance instance) {
        return instance.nextDeadline(isPrimaryOrDesignated(instance.id()));
    }

    /** Next time at which time alone changes the state of the lease. */
    ClusterTime leaseStateDeadline() {
        return switch (leaseState) {
            case LeaseState.Held held -> held.deadline();
            case LeaseState.Draining draining ->
                ClusterTime.earlier(draining.callOffAt(), draining.held().deadline());
            case LeaseState.Designated designated ->
                instances.find(designated.instance()).map(Instance::staleAt).orElse(ClusterTime.ZERO);
            case LeaseState.Bootstrapping boot
            when settings.bootstrapWaitMillis() > 0 -> boot.since().plusMillis(settings.bootstrapWaitMillis());
            case LeaseState.Bootstrapping _, LeaseState.Vacant _ -> ClusterTime.NEVER;
            case LeaseState.Quiet quiet -> quiet.until();
            case LeaseState.Deleted deleted -> deleted.until();
        };
    }

    /**
     * Next time at which an instance that is preferred to the holder has been healthy for the hold-down time. Times in the past are
     * ignored: they had no effect, and what is missing then is a check-in.
     */
    private ClusterTime failbackDeadline(ClusterTime now) {
        Optional<Instance> holder = holderSubjectToFailback();
        ClusterTime due = ClusterTime.NEVER;
        if (holder.isPresent()) {
            for (Instance instance : instances) {
                ClusterTime when = ClusterTime.later(
                        ClusterTime.later(failbackNotBefore, instance.yieldsUntil()),
                        instance.eligibleFor(settings.holdDownMillis()));
                if (instance.isPreferredTo(holder.get())
                        && when.isAfter(now)
                        && instance.staleAt().isAfter(when)) {
                    due = ClusterTime.earlier(due, when);
                }
            }
        }
        return due;
    }

    /** Holder of the lease, if failback may move it to a preferred instance. */
    Optional<Instance> holderSubjectToFailback() {
        return settings.failback() && pause.isEmpty() && leaseState instanceof LeaseState.Held
                ? holder()
                : Optional.empty();
    }

    /** The instance whose current incarnation holds the lease. */
    Optional<Instance> holder() {
        return primaryOrDesignated().filter(this::isHeldBy);
    }

    /** End of the lease; {@link ClusterTime#NEVER} without a holder. */
    ClusterTime leaseDeadline() {
        return held().map(LeaseState.Held::deadline).orElse(ClusterTime.NEVER);
    }

    void setLeaseState(LeaseState newLeaseState) {
        leaseState = newLeaseState;
    }

    void setGrantedLease(LeaseState.Held held) {
        leaseState = held;
        lastPrimary = Optional.of(held.grant().primary());
    }

    void recordPrimaryCheckIn(ClusterTime now) {
        primaryLastCheckIn = now;
    }

    /** Time since the last check-in of the previous primary while it held the lease; 0 if unknown. */
    long primarySilentForMillis(ClusterTime now) {
        return primaryLastCheckIn.equals(ClusterTime.ZERO) ? 0 : now.millisSince(primaryLastCheckIn);
    }

    void setPause(Optional<Suspension> newPause) {
        pause = newPause;
    }

    void scheduleSwitchover(Optional<ScheduledSwitchover> newScheduledSwitchover) {
        scheduledSwitchover = newScheduledSwitchover;
    }

    void setFailbackNotBefore(ClusterTime when) {
        failbackNotBefore = when;
    }

    void addDualClaim(DualClaim dualClaim) {
        List<DualClaim> next = new ArrayList<>(dualClaims);
        next.add(dualClaim);
        dualClaims = List.copyOf(next.subList(Math.max(0, next.size() - MAX_DUAL_CLAIMS), next.size()));
    }

    void setSettingsOverrides(SettingsOverrides newSet) {
        settingsOverrides = newSet;
        settings = statedLease.below(newSet).effective();
        if (settings.flapWindowMillis() == 0) {
            forgetFailedTerms();
        }
    }

    FailedTerms failedTerms() {
        return failedTerms;
    }

    void setFailedTerms(FailedTerms newFailedTerms) {
        failedTerms = newFailedTerms;
    }

    void forgetFailedTerms() {
        failedTerms = FailedTerms.NONE;
        instances.forEach(instance -> instance.setTurns(instance.turns().withoutFailures()));
    }

    GiveWayMoves giveWayMoves() {
        return giveWayMoves;
    }

    void setGiveWayMoves(GiveWayMoves moves) {
        giveWayMoves = moves;
    }

    /** For reports only: no lease rule depends on it. */
    boolean keepsFailing(ClusterTime now) {
        return failedTerms.keepsFailing(now, grant() != null);
    }

    void setStatedLease(StatedLease newLease) {
        statedLease = newLease;
        setSettingsOverrides(settingsOverrides);
    }

    void setPreferredSite(Optional<String> site) {
        preferredSite = site;
    }

    /** Only for {@link Pools}, which counts their size. */
    void setCheckpoints(PoolCheckpoints newCheckpoints) {
        checkpoints = newCheckpoints;
        checkpointBytes = (int) StateSize.of(checkpoints);
        recordRoomBytes = (int) StateSize.ofRecordRoom(checkpoints.values());
    }

    void removeForgottenInstances(ApplyContext context) {
        boolean hasRemoved = instances.removeIf(instance -> {
            boolean over = instance.isRemovable(context.now()) && !isPrimaryOrDesignated(instance.id());
            if (over) {
                unregister(context, instance);
            }
            return over;
        });
        if (hasRemoved && instances.isEmpty()) {
            // A pool ends with its retention, even if that is shorter than the time for which it keeps its room.
            share = share.withoutKeptRoom();
        }
    }

    private void unregister(ApplyContext context, Instance instance) {
        context.idAllocator().unregister(instance);
        jobState = jobState.without(instance.id());
    }

    /**
     * Whether an instance may be forgotten before its retention has passed: it has departed, and neither the lease nor a
     * decision of an operator refers to it.
     */
    boolean mayForget(Instance instance) {
        if (instance.isLive() || instance.isSubjectOfDecision()) {
            return false;
        }
        Optional<InstanceId> id = Optional.of(instance.id());
        return !isPrimaryOrDesignated(instance.id())
                && !target().equals(id)
                && !scheduledSwitchover.flatMap(ScheduledSwitchover::to).equals(id)
                && !(pause.isPresent() && lastPrimary.equals(id));
    }

    /** Of the instances that {@linkplain #mayForget may be forgotten}, the one that has been silent longest. */
    Optional<Instance> oldestDeparted() {
        return instances.stream().filter(this::mayForget).min(Comparator.comparing(Instance::lastCheckIn));
    }

    void forget(ApplyContext context, Instance departed) {
        unregister(context, departed);
        instances.remove(instances.indexOf(departed));
    }

    /**
     * Forgets a part of its {@linkplain PoolSize#pastBytes past}: that of one instance if it is larger than the history,
     * otherwise the oldest change, and the dual claims last.
     */
    void forgetSomePast() {
        Optional<Instance> largest = instances.stream()
                .filter(instance -> !mayForget(instance) && instance.pastBytes() > changeHistory.bytes())
                .max(Comparator.comparingLong(Instance::pastBytes));
        if (largest.isPresent()) {
            largest.get().forgetPast();
        } else if (changeHistory.bytes() > 0) {
            Change oldest = changeHistory.removeOldest();
            share = share.withForgotten(oldest.wallMillis());
            if (oldest.kind() == ChangeKind.GRANTED) {
                noteForgottenGrant(oldest);
            }
        } else {
            dualClaims = List.of();
        }
    }

    PoolShare share() {
        return share;
    }

    /** Only the {@link StateLedger} may change the account and what is borrowed. */
    void setShare(PoolShare newShare) {
        share = newShare;
    }

    PoolSize countedSize() {
        return countedSize;
    }

    /** Only for the {@link StateLedger}. */
    void setCountedSize(PoolSize size) {
        countedSize = size;
        hasUncountedChange = false;
    }

    /** Whether it has recorded a change since its size was counted. */
    boolean hasUncountedChange() {
        return hasUncountedChange;
    }

    long checkpointBytes() {
        return checkpointBytes;
    }

    long recordRoomBytes(RulesVersion rules) {
        return StateSize.ofUsableRecordRoom(recordRoomBytes, checkpoints.values(), rules);
    }

    long historyBytes() {
        return changeHistory.bytes();
    }

    /** Resets everything but the name, and what {@link Pools#resetDeleted} resets. */
    void clear(ApplyContext context, LeaseState newLeaseState) {
        instances.forEach(context.idAllocator()::unregister);
        instances.clear();
        changeHistory.clear();
        share = PoolShare.NONE.withAccount(share.account()).withBorrowed(share.borrowedBytes());
        jobState = PoolJobState.NONE;
        failedTerms = FailedTerms.NONE;
        giveWayMoves = GiveWayMoves.NONE;
        statedLease = StatedLease.NONE;
        setSettingsOverrides(SettingsOverrides.NONE);
        leaseState = newLeaseState;
        lastPrimary = Optional.empty();
        primaryLastCheckIn = ClusterTime.ZERO;
        pause = Optional.empty();
        scheduledSwitchover = Optional.empty();
        failbackNotBefore = ClusterTime.ZERO;
        dualClaims = List.of();
    }

    /** Records a change that does not move the lease. */
    void recordChange(
            ApplyContext context,
            ChangeKind kind,
            Trigger trigger,
            Optional<InstanceId> from,
            Optional<InstanceId> to,
            long epoch) {
        recordChange(context, new Change(name, kind, trigger, from, to, epoch, context.wallMillis(), List.of()));
    }

    void recordChange(ApplyContext context, Change change) {
        if (change.kind().isKeptInHistory()) {
            changeHistory.add(change).ifPresent(this::noteForgottenGrant);
            hasUncountedChange = true;
        }
        context.changes().accept(change);
    }

    void recordJobEvent(ApplyContext context, Change change) {
        if (changeHistory.addJobEvent(change)) {
            context.changes().accept(change);
        }
    }

    List<Change> jobEvents() {
        return changeHistory.jobEvents();
    }

    PoolJobState jobState() {
        return jobState;
    }

    /** What the instance has reported last about its jobs and its host. */
    ReportedJobs reportOf(Instance instance) {
        return jobState.reporter(instance.id())
                .map(PoolJobState.Reporter::report)
                .orElse(ReportedJobs.NONE);
    }

    void setJobState(PoolJobState newState) {
        List<PoolJobState.Reporter> before = jobState.reporters();
        jobState = newState;
        if (!newState.reporters().equals(before)) {
            countReports(before);
        }
    }

    /** Gives each instance the size of its report. Reports are long, so only the changed ones are read. */
    private void countReports(List<PoolJobState.Reporter> before) {
        Set<PoolJobState.Reporter> gone = Collections.newSetFromMap(new IdentityHashMap<>());
        gone.addAll(before);
        List<PoolJobState.Reporter> added = new ArrayList<>();
        for (PoolJobState.Reporter reporter : jobState.reporters()) {
            if (!gone.remove(reporter)) {
                added.add(reporter);
            }
        }
        before.stream()
                .filter(gone::contains)
                .forEach(reporter -> instance(reporter.instance()).ifPresent(instance -> instance.setReportBytes(0)));
        added.forEach(reporter -> instance(reporter.instance())
                .ifPresent(instance -> instance.setReportBytes(StateSize.of(reporter.report()))));
    }

    private void noteForgottenGrant(Change grant) {
        grant.to().flatMap(this::instance).ifPresent(instance -> instance.setForgottenEpoch(grant.epoch()));
    }

    /**
     * Adds an instance. An earlier instance with this id may have had any epoch until now, here or in a deleted pool of
     * this name.
     */
    Instance addInstance(ApplyContext context, InstanceId id) {
        Instance instance = new Instance(this, id);
        instance.setForgottenEpoch(context.idAllocator().lastEpoch());
        FailedTermRules.instanceJoins(context, instance);
        GiveWayRules.instanceJoins(context, instance);
        instances.put(instance);
        context.idAllocator().register(instance);
        return instance;
    }

    /** Whether the current incarnation of this instance holds the lease. */
    boolean isHeldBy(Instance instance) {
        LeaseGrant leaseGrant = grant();
        return leaseGrant != null
                && leaseGrant.incarnation().equals(instance.incarnation())
                && leaseGrant.primary().equals(instance.id());
    }

    /** Epoch that this incarnation holds, even if another one has replaced it. */
    Optional<LeaseEpoch> epochHeldBy(InstanceId id, IncarnationId incarnation) {
        return Optional.ofNullable(grant())
                .filter(held -> held.primary().equals(id) && held.incarnation().equals(incarnation))
                .map(LeaseGrant::epoch);
    }

    /** Whether any incarnation of this instance holds the lease. */
    boolean isPrimary(InstanceId id) {
        LeaseGrant leaseGrant = grant();
        return leaseGrant != null && leaseGrant.primary().equals(id);
    }

    /** Current grant, or null. Called several times for every check-in, so it must not allocate. */
    private @Nullable LeaseGrant grant() {
        if (leaseState instanceof LeaseState.Held held) {
            return held.grant();
        }
        return leaseState instanceof LeaseState.Draining draining
                ? draining.held().grant()
                : null;
    }

    /** Held lease, including one that is draining. */
    Optional<LeaseState.Held> held() {
        if (leaseState instanceof LeaseState.Held held) {
            return Optional.of(held);
        }
        return leaseState instanceof LeaseState.Draining draining ? Optional.of(draining.held()) : Optional.empty();
    }

    /** Next primary as selected by an operator or by an automatic move. */
    Optional<InstanceId> target() {
        return switch (leaseState) {
            case LeaseState.Draining draining -> draining.successor();
            case LeaseState.Designated designated -> designated.vacancy().target();
            case LeaseState.Vacant vacant -> vacant.target();
            case LeaseState.Held _, LeaseState.Bootstrapping _, LeaseState.Quiet _, LeaseState.Deleted _ ->
                Optional.empty();
        };
    }

    /** Whether an operator selected the next primary, which is valid in a paused pool too. */
    boolean isTargetChosenByOperator() {
        return switch (leaseState) {
            case LeaseState.Draining draining -> !draining.trigger().cause().isAutomaticMove();
            case LeaseState.Designated designated ->
                !designated.vacancy().trigger().cause().isAutomaticMove();
            case LeaseState.Vacant vacant -> !vacant.trigger().cause().isAutomaticMove();
            case LeaseState.Held _, LeaseState.Bootstrapping _, LeaseState.Quiet _, LeaseState.Deleted _ -> false;
        };
    }

    /** Whether this instance holds the lease or is designated. */
    boolean isPrimaryOrDesignated(InstanceId id) {
        return leaseState instanceof LeaseState.Designated designated
                ? designated.instance().equals(id)
                : isPrimary(id);
    }

    /** The instance that holds the lease, or gets it with its next check-in. */
    Optional<Instance> primaryOrDesignated() {
        if (leaseState instanceof LeaseState.Designated designated) {
            return instance(designated.instance());
        }
        LeaseGrant leaseGrant = grant();
        return leaseGrant == null ? Optional.empty() : instance(leaseGrant.primary());
    }

    /** Whether this instance was the last to hold the lease. */
    boolean wasLastPrimary(InstanceId id) {
        return lastPrimary.isPresent() && lastPrimary.get().equals(id);
    }

    boolean isRemovable() {
        return instances.isEmpty() && endsWithItsInstances();
    }

    /** Whether the pool is removed once it has no instances, because it has nothing else that must be kept. */
    boolean endsWithItsInstances() {
        return !hasSettingsOrCheckpoints()
                && !share.keepsRoom()
                && pause.isEmpty()
                && scheduledSwitchover.isEmpty()
                && !(leaseState instanceof LeaseState.Deleted);
    }

    /** Whether it has instances, settings of an operator or checkpoints. */
    boolean isInUse() {
        return !instances.isEmpty() || hasSettingsOrCheckpoints();
    }

    private boolean hasSettingsOrCheckpoints() {
        return !settingsOverrides.equals(SettingsOverrides.NONE)
                || !checkpoints.values().isEmpty();
    }

    Optional<Instance> instance(InstanceId id) {
        return instances.find(id);
    }

    List<Instance> instances() {
        return instances;
    }

    List<Instance> instancesAfter(Optional<InstanceId> last) {
        return last.map(instances::after).orElse(instances);
    }

    PoolName name() {
        return name;
    }

    LeaseState leaseState() {
        return leaseState;
    }

    Optional<InstanceId> lastPrimary() {
        return lastPrimary;
    }

    Optional<Suspension> pause() {
        return pause;
    }

    Optional<ScheduledSwitchover> scheduledSwitchover() {
        return scheduledSwitchover;
    }

    ClusterTime failbackNotBefore() {
        return failbackNotBefore;
    }

    List<DualClaim> dualClaims() {
        return dualClaims;
    }

    Optional<String> preferredSite() {
        return preferredSite;
    }

    PoolSettings settings() {
        return settings;
    }

    SettingsOverrides settingsOverrides() {
        return settingsOverrides;
    }

    PoolCheckpoints checkpoints() {
        return checkpoints;
    }

    StatedLease statedLease() {
        return statedLease;
    }

    List<Change> history() {
        return changeHistory.toList();
    }

    /** See {@link ChangeHistory#lastAction}. */
    long lastAction() {
        return changeHistory.lastAction();
    }

    List<Change> actionsAfter(long stamp) {
        return changeHistory.actionsAfter(stamp);
    }

    long historyCompleteSinceWallMillis() {
        long forgotten = share.forgottenWallMillis();
        return Math.max(changeHistory.completeSinceWallMillis(), forgotten == 0 ? 0 : forgotten + 1);
    }

    long crashLoopSinceWallMillis() {
        return changeHistory.crashLoopSinceWallMillis();
    }

    long crashLoopBeganWallMillis() {
        return crashLoopSinceWallMillis() == 0
                ? 0
                : changeHistory.rowOfRestartsBeganWallMillis(settings().flapWindowMillis());
    }

    /** Instance that was granted the epoch, if the history contains the grant. */
    Optional<InstanceId> primaryOf(long epoch) {
        return changeHistory.primaryOf(epoch);
    }

    /** Whether the history contains all grants since that epoch. */
    boolean hasAllGrantsSince(long epoch) {
        return changeHistory.hasAllGrantsSince(epoch);
    }

    Optional<Change> lastLeaseChange() {
        return changeHistory.latestLeaseChange();
    }

    /**
     * Whether no instance wants the lease: all have left in order, and none was lost or evicted, nor has its work
     * crashed. Once they are forgotten, the end of the last lease decides. For reports only: no lease rule depends on it.
     */
    boolean isIdle() {
        if (instances().isEmpty()) {
            return leaseState() instanceof LeaseState.Vacant vacant
                    && (vacant.trigger().cause() == Change.ChangeCause.LEFT
                            || vacant.trigger().cause() == Change.ChangeCause.RELEASED);
        }
        return ((leaseState() instanceof LeaseState.Vacant vacant
                                && vacant.trigger().cause() != ChangeCause.WORK_FAILED)
                        || leaseState() instanceof LeaseState.Bootstrapping)
                && instances().stream().allMatch(instance -> instance.hasLeft() && !instance.isEvicted());
    }

    /**
     * Instances of one pool, in order of id.
     *
     * <p>Stored in an array without spare capacity to save memory: there may be hundreds of thousands of pools, most have
     * few instances, and new ones are rare.
     */
    static final class Instances extends AbstractList<Instance> implements RandomAccess {

        private static final Instance[] NONE = {};

        /** Up to this size, a scan reads hardly more instances than a binary search. */
        private static final int MAX_SCANNED = 8;

        private Instance[] byId = NONE;

        @Override
        public Instance get(int index) {
            return byId[index];
        }

        @Override
        public int size() {
            return byId.length;
        }

        /**
         * Every check-in looks up the primary, whose grant usually has the very object that is the id of its instance.
         * Finding that object is quicker than comparing texts, which are rarely in the processor's cache.
         */
        @SuppressWarnings("ReferenceEquality")
        Optional<Instance> find(InstanceId id) {
            if (byId.length <= MAX_SCANNED) {
                for (Instance instance : byId) {
                    if (instance.id() == id) {
                        return Optional.of(instance);
                    }
                }
            }
            int index = search(id);
            return index < 0 ? Optional.empty() : Optional.of(byId[index]);
        }

        /** Instances that sort after {@code last}. */
        List<Instance> after(InstanceId last) {
            int index = search(last);
            return subList(index < 0 ? -index - 1 : index + 1, byId.length);
        }

        /** As {@link Arrays#binarySearch}: the index, or {@code -(insertion point) - 1}. */
        private int search(InstanceId id) {
            int from = 0;
            int to = byId.length - 1;
            while (from <= to) {
                int middle = (from + to) / 2;
                int by = byId[middle].id().compareTo(id);
                if (by == 0) {
                    return middle;
                }
                if (by < 0) {
                    from = middle + 1;
                } else {
                    to = middle - 1;
                }
            }
            return -from - 1;
        }

        /** Adds an instance, or replaces the one with the same id. */
        void put(Instance instance) {
            int index = search(instance.id());
            if (index >= 0) {
                byId[index] = instance;
                return;
            }
            int free = -index - 1;
            Instance[] next = Arrays.copyOf(byId, byId.length + 1);
            System.arraycopy(byId, free, next, free + 1, byId.length - free);
            next[free] = instance;
            byId = next;
        }

        @Override
        public Instance remove(int index) {
            Instance removed = byId[index];
            Instance[] next = Arrays.copyOf(byId, byId.length - 1);
            System.arraycopy(byId, index + 1, next, index, next.length - index);
            byId = next;
            return removed;
        }
    }
}
