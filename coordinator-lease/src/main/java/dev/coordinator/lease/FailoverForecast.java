package dev.coordinator.lease;

import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.LeaseStateMachine.RenewalListener;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Forecast of a failover: simulates the failure of the primary on a copy of the pool. The pool itself does not change.
 *
 * @param wallMillis wall clock at {@code now}, which is assumed to advance like cluster time
 * @param rules rules currently in use
 */
record FailoverForecast(Pool pool, ClusterTime now, long wallMillis, RulesVersion rules) {

    /** Maximum time between ticks while a deadline is pending. The next instances in line check in at the deadline. */
    private static final long TICK_MILLIS = 1000;

    Explanation explain() {
        FailoverSimulation failoverSimulation = simulate();
        Optional<InstanceId> next = failoverSimulation.next();
        return new Explanation(
                PoolView.of(pool, now, rules),
                next,
                next.map(id -> worstCaseMillis(
                                failoverSimulation, pool.instance(id).orElseThrow()))
                        .orElseGet(OptionalLong::empty),
                next.isPresent() ? Explanation.Obstacle.NONE : failoverSimulation.obstacle(),
                failoverSimulation.delayMillis(),
                failoverSimulation.delayedBy(),
                handoverTo(),
                failoverSimulation.candidates(),
                failoverSimulation.predictedChanges());
    }

    /** Overdue instances may have failed. They count only if no other instance could ever become primary. */
    private FailoverSimulation simulate() {
        FailoverSimulation failoverSimulation =
                new FailoverSimulation(pool, now, wallMillis, rules, instance -> instance.isFresh(now));
        return failoverSimulation.next().isPresent()
                ? failoverSimulation
                : new FailoverSimulation(pool, now, wallMillis, rules, Instance::isLive);
    }

    /** During a drain, its successor; otherwise the instance that ranks best. */
    private Optional<InstanceId> handoverTo() {
        Optional<InstanceId> settled =
                pool.leaseState() instanceof LeaseState.Draining draining ? draining.successor() : Optional.empty();
        return pool.held().isEmpty()
                ? Optional.empty()
                : settled.or(() -> new Ranking(pool, now).bestOther().map(Instance::id));
    }

    /** Time until the instance is chosen, plus the time until its next check-in. */
    private OptionalLong worstCaseMillis(FailoverSimulation failoverSimulation, Instance next) {
        long interval = pool.settings().checkInIntervalMillis();
        ClusterTime chosen = failoverSimulation.end();
        ClusterTime latest = failoverSimulation.isScheduledAtDeadline(next.id()) && checksInBefore(next, chosen)
                ? chosen.plusMillis(Math.min(TICK_MILLIS, interval))
                : ClusterTime.later(chosen.plusMillis(CheckInScheduler.maxGapMillis(interval)), latestCheckIn(next));
        return OptionalLong.of(latest.millisSince(now));
    }

    /**
     * Whether it checks in before {@code end}, and is then scheduled for {@code end} if it is in line, or is scheduled
     * already.
     */
    private boolean checksInBefore(Instance instance, ClusterTime end) {
        return instance.isFresh(now)
                && (!latestCheckIn(instance).isAfter(end)
                        || instance.nextCheckIn().equals(end));
    }

    /** Clients may add 10 % jitter to the scheduled time. */
    private static ClusterTime latestCheckIn(Instance instance) {
        return instance.nextCheckIn().plusMillis(instance.nextCheckIn().millisSince(instance.lastCheckIn()) / 10);
    }

    /**
     * Simulation of a failover: applies the effects of time to a copy of the pool, by the same rules as for the pool
     * itself. It assumes that the primary has failed, and that the other instances continue to check in on time without
     * changes. It ends when one of these instances is chosen, or when time alone can no longer lead to that.
     *
     * <p>The effort is bounded: each step to the next deadline iterates over all instances. After {@link #MAX_EXACT_STEPS} steps
     * the deadlines of single instances are processed in groups, with growing delay and never early. There are at most
     * {@link #MAX_STEPS} steps.
     */
    static final class FailoverSimulation {

        static final int MAX_EXACT_STEPS = 64;
        static final int MAX_STEPS = 128;

        private static final long FIRST_GAP_MILLIS = 1000;

        private final Pool pool;
        private final Pools pools = new Pools(ClusterLimits.FIXED, ClusterTime.ZERO);
        private final IdAllocator idAllocator;
        private final ClusterTime start;
        private final long wallMillis;
        private final Optional<InstanceId> lostPrimary;
        private final Set<InstanceId> timely = new HashSet<>();
        private final List<Explanation.PredictedChange> predictedChanges = new ArrayList<>();
        private ClusterTime now;
        private long gapMillis = FIRST_GAP_MILLIS;
        private Optional<ClusterTime> scheduledSince = Optional.empty();
        private List<InstanceId> scheduled = List.of();
        private Optional<ClusterTime> leaseEnded = Optional.empty();
        private Optional<ClusterTime> leaseFreeSince = Optional.empty();
        private Explanation.Obstacle firstObstacle = Explanation.Obstacle.NONE;
        private List<RankedCandidate> rankedCandidates = List.of();

        /**
         * Runs the simulation.
         *
         * @param inForce rules that the cluster uses
         * @param checksIn the instances that continue to check in on time; the primary never does
         */
        FailoverSimulation(
                Pool original, ClusterTime now, long wallMillis, RulesVersion inForce, Predicate<Instance> checksIn) {
            this.idAllocator = new IdAllocator(inForce);
            this.pool = Pool.from(original.snapshot());
            pool.setPreferredSite(original.preferredSite());
            this.start = now;
            this.now = now;
            this.wallMillis = wallMillis;
            this.lostPrimary = original.held().map(held -> held.grant().primary());
            original.instances().stream()
                    .filter(checksIn)
                    .map(Instance::id)
                    .filter(id -> !original.isPrimary(id))
                    .forEach(timely::add);
            pool.instances().stream()
                    .filter(instance -> timely.contains(instance.id()))
                    .forEach(Instance::assumeTimelyCheckIns);
            run();
        }

        private void run() {
            advanceTo(now);
            for (int i = 0; i < MAX_STEPS && next().isEmpty(); i++) {
                ClusterTime due = nextDeadline(i >= MAX_EXACT_STEPS);
                if (due.millis() >= EntryTimestamp.LIMIT_MILLIS) {
                    return;
                }
                advanceTo(ClusterTime.later(due, now.plusMillis(1)));
            }
        }

        private void advanceTo(ClusterTime when) {
            now = when;
            boolean wasHeld = pool.held().isPresent();
            pools.applyDue(
                    new ApplyContext(
                            now,
                            wallMillis + now.millisSince(start),
                            idAllocator,
                            this::recordPredictedChange,
                            RenewalListener.UNMEASURED),
                    pool);
            if (wasHeld && pool.held().isEmpty()) {
                leaseEnded = Optional.of(now);
            }
            updateScheduledInstances();
            updateCandidates();
        }

        private void recordPredictedChange(Change change) {
            if (predictedChanges.size() < Explanation.MAX_PREDICTED_CHANGES) {
                predictedChanges.add(new Explanation.PredictedChange(now.millisSince(start), change));
            }
        }

        /** Next deadline. Once the lease has ended, only deadlines that may lead to a new primary count. */
        private ClusterTime nextDeadline(boolean together) {
            boolean isHeld = pool.held().isPresent();
            ClusterTime ofInstances = ClusterTime.NEVER;
            for (Instance instance : pool.instances()) {
                if (isHeld || timely.contains(instance.id())) {
                    ofInstances = ClusterTime.earlier(ofInstances, pool.nextDeadline(instance));
                }
            }
            if (together) {
                ofInstances = ClusterTime.later(ofInstances, now.plusMillis(gapMillis));
                gapMillis = Math.min(2 * gapMillis, EntryTimestamp.LIMIT_MILLIS);
            }
            ClusterTime due = ClusterTime.earlier(pool.nextPoolDeadline(now), ofInstances);
            return isHeld && lastCheckInsBegin().isAfter(now) ? ClusterTime.earlier(due, lastCheckInsBegin()) : due;
        }

        /** Start of the last regular check-ins before the deadline of the lease. */
        private ClusterTime lastCheckInsBegin() {
            long before = CheckInScheduler.maxGapMillis(pool.settings().checkInIntervalMillis());
            return new ClusterTime(Math.max(0, pool.leaseDeadline().millis() - before));
        }

        /**
         * Keeps only the instances that are next in line during the whole time, because they may check in at any moment
         * of it.
         */
        private void updateScheduledInstances() {
            if (pool.held().isEmpty() || lastCheckInsBegin().isAfter(now)) {
                return;
            }
            List<InstanceId> line = CheckInScheduler.scheduledAtDeadline(pool, now);
            scheduled = scheduledSince.isEmpty()
                    ? line
                    : scheduled.stream().filter(line::contains).toList();
            scheduledSince = scheduledSince.or(() -> Optional.of(now));
        }

        private void updateCandidates() {
            boolean isFree = !(pool.leaseState() instanceof LeaseState.Quiet)
                    && !(pool.leaseState() instanceof LeaseState.Deleted)
                    && pool.held().isEmpty();
            if (isFree && leaseFreeSince.isEmpty()) {
                leaseFreeSince = Optional.of(now);
                firstObstacle = next().isPresent() ? Explanation.Obstacle.NONE : obstacle();
                rank();
            } else if (next().isPresent()) {
                rank();
            }
        }

        private void rank() {
            rankedCandidates = new Ranking(pool, now)
                    .explainFailover(lostPrimary, next().flatMap(pool::instance), Explanation.MAX_CANDIDATES);
        }

        /** Designated instance, if it checks in on time. */
        Optional<InstanceId> next() {
            return pool.leaseState() instanceof LeaseState.Designated designated
                            && timely.contains(designated.instance())
                    ? Optional.of(designated.instance())
                    : Optional.empty();
        }

        /** Reason why no instance is chosen. */
        Explanation.Obstacle obstacle() {
            if (pool.leaseState() instanceof LeaseState.Bootstrapping) {
                return Explanation.Obstacle.BOOTSTRAPPING;
            }
            return pool.pause().isPresent() ? Explanation.Obstacle.PAUSED : Explanation.Obstacle.NO_CANDIDATE;
        }

        /** Time at which an instance was chosen, or at which the simulation ended without one. */
        ClusterTime end() {
            return now;
        }

        /** Whether the simulation ended with the lease, and {@code id} was scheduled to check in exactly then. */
        boolean isScheduledAtDeadline(InstanceId id) {
            return leaseEnded.filter(now::equals).isPresent()
                    && scheduled.contains(id)
                    && pool.instances().stream()
                            .filter(Instance::isEligible)
                            .allMatch(instance -> instance.ranksEqually(scheduledSince.orElse(now), now));
        }

        /** Time from the end of the lease until an instance was chosen. */
        long delayMillis() {
            return next().isEmpty() ? 0 : now.millisSince(leaseFreeSince.orElse(now));
        }

        Explanation.Obstacle delayedBy() {
            return delayMillis() == 0 ? Explanation.Obstacle.NONE : firstObstacle;
        }

        List<RankedCandidate> candidates() {
            return rankedCandidates;
        }

        List<Explanation.PredictedChange> predictedChanges() {
            return predictedChanges;
        }
    }
}
