package dev.coordinator.lease;

import dev.coordinator.lease.LeaseState.LeaseGrant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Read-only view of a pool.
 *
 * @param leaseRemainingMillis in cluster time; 0 without a primary
 * @param grantsNothingForMillis remaining time without grants after a recovery or a deletion, in cluster time;
 *     otherwise 0
 * @param callOffInMillis time until a planned drain is called off, in cluster time; 0 if the holder was not asked to
 *     stop
 * @param target next primary as selected by an operator or by an automatic move
 * @param scheduledSwitchover the scheduled switchover
 * @param displaceable number of departed instances that would make way for new ones in a full pool
 * @param live number of instances that have checked in within the TTL
 * @param successors number of instances that could take over: live, electable, not cordoned, not primary
 * @param recentLosses number of losses of all instances within the flap window
 * @param maxInstanceLosses number of losses of the instance that was lost most often
 * @param notableInstances instances that may need attention, at most {@link #MAX_NOTABLE} and a primary that is late
 * @param dualClaims the latest dual claims, oldest first
 * @param lastAction see {@link Precondition#lastAction}
 * @param idle whether all instances have left in order, so that none wants the lease
 * @param crashLoopSinceWallMillis since then, the primary has failed 5 times or restarted 15 times; 0 if it never has
 * @param crashLoopBeganWallMillis the first failure or restart of that crash loop; 0 if the history has lost it
 * @param ownSettings the settings that an operator has set
 * @param jobInstances all instances if the pool has scheduled jobs; otherwise none
 * @param preferredSite the site whose instances rank first
 * @param account see {@link PoolShare#account}
 * @param hosts live instances, for what their hosts report: the first {@link #MAX_HOSTS}, and the primary
 * @param failing present while its terms keep failing
 */
public record PoolView(
        PoolName name,
        LeaseState leaseState,
        Optional<PrimaryView> primary,
        long leaseRemainingMillis,
        long grantsNothingForMillis,
        long callOffInMillis,
        Optional<InstanceId> target,
        Optional<SuspensionView> pause,
        Optional<ScheduledSwitchoverView> scheduledSwitchover,
        PoolSettings settings,
        int instances,
        int displaceable,
        int live,
        int successors,
        int recentLosses,
        int maxInstanceLosses,
        List<InstanceId> nextInLine,
        List<InstanceView> notableInstances,
        List<DualClaim> dualClaims,
        Optional<Change> lastChange,
        long lastAction,
        boolean idle,
        long crashLoopSinceWallMillis,
        long crashLoopBeganWallMillis,
        SettingsOverrides ownSettings,
        TimingSource timingSource,
        PoolCheckpoints checkpoints,
        List<PoolJobs.LabelledInstance> jobInstances,
        Optional<String> preferredSite,
        JobsView jobs,
        int account,
        List<InstanceView> hosts,
        Optional<FailingView> failing,
        GiveWayView givingWay,
        Optional<FailbackWait> failbackWait,
        Optional<MissingHosts> missingHosts) {

    /** Maximum number of notable instances in a view. */
    public static final int MAX_NOTABLE = 10;

    /** Number of hosts in a view. */
    public static final int MAX_HOSTS = 32;

    static PoolView of(Pool pool, ClusterTime now, RulesVersion rules) {
        int displaceable = 0;
        int live = 0;
        int successors = 0;
        int losses = 0;
        int maxInstanceLosses = 0;
        List<InstanceView> notable = new ArrayList<>();
        List<InstanceView> hosts = new ArrayList<>();
        for (Instance instance : pool.instances()) {
            displaceable += rules.isAtLeast(RulesVersion.V6) && pool.mayForget(instance) ? 1 : 0;
            live += instance.isLive() ? 1 : 0;
            successors += instance.isEligible() && !pool.isPrimary(instance.id()) ? 1 : 0;
            int ofOne = instance.recentLosses(now);
            losses += ofOne;
            maxInstanceLosses = Math.max(maxInstanceLosses, ofOne);
            if (instance.isLive() && (hosts.size() < MAX_HOSTS || pool.isHeldBy(instance))) {
                hosts.add(InstanceView.of(instance, now));
            }
            boolean isLatePrimary = pool.isHeldBy(instance) && !instance.isFresh(now);
            if (isLatePrimary || (notable.size() < MAX_NOTABLE && InstanceView.isNotable(instance, ofOne))) {
                notable.add(InstanceView.of(instance, now));
            }
        }
        return new PoolView(
                pool.name(),
                pool.leaseState(),
                PrimaryView.of(pool),
                pool.held().map(held -> held.deadline().millisSince(now)).orElse(0L),
                grantsNothingFor(pool, now),
                callOffIn(pool, now),
                pool.target(),
                pool.pause().map(pause -> SuspensionView.of(pause, now)),
                pool.scheduledSwitchover()
                        .map(scheduledSwitchover -> ScheduledSwitchoverView.of(scheduledSwitchover, now)),
                pool.settings(),
                pool.instances().size(),
                displaceable,
                live,
                successors,
                losses,
                maxInstanceLosses,
                new Ranking(pool, now).nextInLine(),
                notable,
                pool.dualClaims(),
                pool.lastLeaseChange(),
                pool.lastAction(),
                pool.isIdle(),
                pool.crashLoopSinceWallMillis(),
                pool.crashLoopBeganWallMillis(),
                pool.settingsOverrides(),
                TimingSource.of(pool),
                pool.checkpoints(),
                PoolJobs.instances(pool),
                pool.preferredSite(),
                JobsView.of(pool, now),
                pool.share().account(),
                hosts,
                FailingView.of(pool, now),
                GiveWayView.of(pool, now),
                FailbackWait.of(pool, rules),
                live == pool.instances().size() ? Optional.empty() : MissingHosts.of(pool, now));
    }

    /** Whether a new pool has enough candidates, but none of them is in its preferred site. */
    public boolean waitsOnlyForPreferredSite() {
        return leaseState instanceof LeaseState.Bootstrapping
                && preferredSite.isPresent()
                && successors >= settings.minCandidates();
    }

    /** Origin of the interval, the TTL and the safety margin of a pool. */
    public enum TimingSource {
        /** The defaults. */
        DEFAULT,
        /** An operator has set at least one of them. */
        OPERATOR,
        /** Instances state the lease. */
        APPLICATION,
        /** The default of a development node, or of a cluster whose TTL is capped below the usual default. */
        NODE;

        static TimingSource of(Pool pool) {
            if (pool.settingsOverrides().hasTiming()) {
                return OPERATOR;
            }
            if (pool.statedLease().ttlMillis() == 0) {
                return DEFAULT;
            }
            return pool.statedLease().isNodeDefault() ? NODE : APPLICATION;
        }
    }

    private static long grantsNothingFor(Pool pool, ClusterTime now) {
        boolean grantsNothing =
                pool.leaseState() instanceof LeaseState.Quiet || pool.leaseState() instanceof LeaseState.Deleted;
        return grantsNothing ? pool.leaseStateDeadline().millisSince(now) : 0;
    }

    /** The lease may end earlier, if the drain timeout is longer than the TTL. */
    private static long callOffIn(Pool pool, ClusterTime now) {
        return pool.leaseState() instanceof LeaseState.Draining draining
                        && !draining.callOffAt().equals(ClusterTime.NEVER)
                ? draining.callOffAt().millisSince(now)
                : 0;
    }

    /** Read-only view of a primary, which is part of every check-in response. */
    public record PrimaryView(
            InstanceId instance,
            LeaseEpoch epoch,
            long sinceWallMillis,
            String address,
            SortedMap<String, String> labels,
            boolean confirmed) {

        static Optional<PrimaryView> of(Pool pool) {
            Optional<LeaseState.Held> held = pool.held();
            return held.isEmpty() ? Optional.empty() : Optional.of(of(pool, held.get()));
        }

        private static PrimaryView of(Pool pool, LeaseState.Held held) {
            LeaseGrant leaseGrant = held.grant();
            Optional<Instance> instance = pool.instance(leaseGrant.primary());
            boolean isThere =
                    instance.isPresent() && instance.get().incarnation().equals(leaseGrant.incarnation());
            InstanceAttributes instanceAttributes = isThere ? instance.get().attributes() : InstanceAttributes.DEFAULT;
            return new PrimaryView(
                    leaseGrant.primary(),
                    leaseGrant.epoch(),
                    leaseGrant.sinceWallMillis(),
                    instanceAttributes.address(),
                    instanceAttributes.labels(),
                    held.confirmed());
        }
    }

    /**
     * Read-only view of a pause or a cordon.
     *
     * @param remainingMillis in cluster time; empty: until an operator ends it
     */
    public record SuspensionView(Requester requester, long sinceWallMillis, OptionalLong remainingMillis) {

        static SuspensionView of(Suspension suspension, ClusterTime now) {
            ClusterTime until = suspension.until();
            return new SuspensionView(
                    suspension.requester(),
                    suspension.sinceWallMillis(),
                    until.equals(ClusterTime.NEVER) ? OptionalLong.empty() : OptionalLong.of(until.millisSince(now)));
        }
    }

    /**
     * Read-only view of a scheduled switchover.
     *
     * @param to the next primary; empty: the instance that ranks best at that time
     * @param atWallMillis start by the leader's wall clock, as read when the switchover was requested
     * @param remainingMillis time until the start, in cluster time
     */
    public record ScheduledSwitchoverView(
            Optional<InstanceId> to,
            long atWallMillis,
            long sinceWallMillis,
            long remainingMillis,
            Requester requester) {

        static ScheduledSwitchoverView of(ScheduledSwitchover scheduledSwitchover, ClusterTime now) {
            return new ScheduledSwitchoverView(
                    scheduledSwitchover.to(),
                    scheduledSwitchover.atWallMillis(),
                    scheduledSwitchover.sinceWallMillis(),
                    scheduledSwitchover.due().millisSince(now),
                    scheduledSwitchover.requester());
        }
    }

    /**
     * Read-only view of an instance.
     *
     * @param lastCheckInAgoMillis in cluster time
     * @param liveForMillis 0 if it is lost
     * @param left whether its incarnation has left or was evicted
     * @param died whether it is lost because its process was reported as dead, and not by silence
     * @param eviction the eviction of its current incarnation, if any
     * @param problems what it reports about its host; none unless it is live
     */
    public record InstanceView(
            InstanceId id,
            Role role,
            boolean live,
            boolean fresh,
            boolean left,
            boolean died,
            InstanceAttributes attributes,
            IncarnationId incarnation,
            long seq,
            long lastCheckInAgoMillis,
            long liveForMillis,
            int recentLosses,
            Optional<SuspensionView> cordon,
            Optional<DuplicateId> duplicateId,
            Optional<Eviction> eviction,
            List<ReportedJobs.ReportedProblem> problems) {

        /** Number of losses within the flap window from which an instance counts as flapping. */
        public static final int MIN_FLAPPING_LOSSES = 3;

        public boolean isFlapping() {
            return recentLosses >= MIN_FLAPPING_LOSSES;
        }

        private static boolean isNotable(Instance instance, int losses) {
            return losses >= MIN_FLAPPING_LOSSES
                    || instance.duplicateId().isPresent()
                    || instance.cordon().isPresent();
        }

        static InstanceView of(Instance instance, ClusterTime now) {
            return new InstanceView(
                    instance.id(),
                    role(instance),
                    instance.isLive(),
                    instance.isFresh(now),
                    instance.hasLeft(),
                    instance.hasDied(),
                    withHost(instance),
                    instance.incarnation(),
                    instance.seq(),
                    now.millisSince(instance.lastCheckIn()),
                    instance.isLive() ? now.millisSince(instance.liveSince()) : 0,
                    instance.recentLosses(now),
                    instance.cordon().map(cordon -> SuspensionView.of(cordon, now)),
                    instance.duplicateId(),
                    instance.eviction(),
                    instance.isLive() ? instance.pool().reportOf(instance).problems() : List.of());
        }

        /** A host with more than ten labels of its own may lack this one. A drain must not leave its work behind. */
        private static InstanceAttributes withHost(Instance instance) {
            InstanceAttributes reported = instance.attributes();
            if (!reported.work().installed() && !reported.labels().containsKey(HostLabels.STARTED_EPOCH)) {
                return reported;
            }
            SortedMap<String, String> labels = new TreeMap<>(reported.labels());
            labels.putIfAbsent("host", instance.id().value());
            return reported.withLabels(labels);
        }

        private static Role role(Instance instance) {
            Pool pool = instance.pool();
            if (pool.isHeldBy(instance)) {
                return pool.leaseState() instanceof LeaseState.Draining ? Role.DRAINING : Role.PRIMARY;
            }
            return instance.attributes().electable() && instance.cordon().isEmpty() ? Role.STANDBY : Role.UNELECTABLE;
        }
    }
}
