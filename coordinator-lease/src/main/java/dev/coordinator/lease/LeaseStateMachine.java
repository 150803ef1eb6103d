package dev.coordinator.lease;

import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * State machine of all pools: applies the entries of the log.
 *
 * <p>Deterministic: equal states and equal entries give equal states, results and changes, in the same order (S8). Not
 * thread-safe.
 */
public final class LeaseStateMachine {

    private final Pools pools;
    private final IdAllocator idAllocator;
    private ClusterTime time = ClusterTime.ZERO;
    private long newestWallMillis;

    /** Of the last entry, or the highest one if none has followed the snapshot. Not part of the replicated state. */
    private long lastWallMillis;

    private long checkIns;

    /** Creates the empty state of a new cluster. */
    public LeaseStateMachine() {
        this(ClusterLimits.FIXED, RulesVersion.V1);
    }

    /** Creates a state with other limits or rules, for tests. Snapshots do not contain the limits. */
    LeaseStateMachine(ClusterLimits clusterLimits, RulesVersion rules) {
        this.pools = new Pools(clusterLimits, ClusterTime.ZERO);
        this.idAllocator = new IdAllocator(rules);
        pools.ledger().setRules(rules, pools.all());
    }

    private LeaseStateMachine(StateSnapshot snapshot) {
        pools = new Pools(ClusterLimits.FIXED, snapshot.quietUntil());
        pools.setPolicy(snapshot.policy());
        pools.ledger().setRules(snapshot.rules(), pools.all());
        idAllocator = IdAllocator.from(snapshot);
        time = snapshot.time();
        newestWallMillis = snapshot.newestWallMillis();
        lastWallMillis = newestWallMillis;
        snapshot.pools().forEach(this::restore);
    }

    /** Restores the state from a snapshot. */
    public static LeaseStateMachine from(StateSnapshot snapshot) {
        return new LeaseStateMachine(snapshot);
    }

    /** Adds the next pool of a snapshot, in order of name, after the state was restored without pools. */
    public void restore(PoolSnapshot snapshot) {
        Pool pool = Pool.from(snapshot);
        pool.instances().forEach(idAllocator::register);
        pools.restore(pool, time);
    }

    /** Creates a complete snapshot immediately. */
    public StateSnapshot snapshot() {
        return snapshot(pools.all().stream().map(Pool::snapshot).toList());
    }

    /** Creates a snapshot of one pool. {@link #from} turns it into a state that can be read while this one changes. */
    public Optional<StateSnapshot> snapshotOf(PoolName name) {
        return pools.find(name).map(pool -> snapshot(List.of(pool.snapshot())));
    }

    private StateSnapshot snapshot(List<PoolSnapshot> snapshots) {
        return new StateSnapshot(
                time,
                newestWallMillis,
                pools.quietUntil(),
                idAllocator.rules(),
                idAllocator.lastEpoch(),
                idAllocator.lastHandle(),
                idAllocator.lastNonce(),
                idAllocator.possiblyGrantedEpochs(),
                pools.policy(),
                snapshots);
    }

    /**
     * Starts a snapshot that is created while the state continues to change. The caller must end it.
     *
     * @param encoder encoder of the pools
     */
    public IncrementalSnapshot beginSnapshot(Function<PoolSnapshot, byte[]> encoder) {
        return pools.beginSnapshot(snapshot(List.of()), encoder);
    }

    /**
     * Applies one log entry: first all deadlines that have passed by its time, then its commands in order.
     *
     * @param entryTimestamp time of the entry; if it is before that of an earlier entry, the earlier entry's time is used
     * @param changes receives every change, in order
     * @return one result for each command, in order
     */
    public List<CommandResult> apply(EntryTimestamp entryTimestamp, List<Command> commands, Consumer<Change> changes) {
        return apply(entryTimestamp, commands, changes, RenewalListener.UNMEASURED);
    }

    /** Applies one log entry, and reports each renewal to {@code renewalListener}. */
    public List<CommandResult> apply(
            EntryTimestamp entryTimestamp,
            List<Command> commands,
            Consumer<Change> changes,
            RenewalListener renewalListener) {
        time = ClusterTime.later(time, entryTimestamp.time());
        newestWallMillis = Math.max(newestWallMillis, entryTimestamp.wallMillis());
        lastWallMillis = entryTimestamp.wallMillis();
        ApplyContext context =
                new ApplyContext(time, entryTimestamp.wallMillis(), idAllocator, changes, renewalListener);
        pools.applyDue(context);
        pools.budgetRules().enforceCeiling(context);
        CommandProcessor processor = new CommandProcessor(context, pools);
        List<CommandResult> commandResults = new ArrayList<>(commands.size());
        for (Command command : commands) {
            checkIns += command instanceof Command.Renewal || command instanceof Command.CheckIn ? 1 : 0;
            commandResults.add(processor.process(command));
            pools.budgetRules().enforceCeiling(context);
        }
        pools.postponeEarlyEntries(time);
        return commandResults;
    }

    /** Time of the last applied entry. */
    public ClusterTime time() {
        return time;
    }

    /** The leader's wall clock at the last applied entry. Unlike that of a snapshot, it follows a clock that was set back. */
    public long lastWallMillis() {
        return lastWallMillis;
    }

    public RulesVersion rules() {
        return idAllocator.rules();
    }

    /** A pool whose jobs can't be recorded until the rules are raised. Not part of the replicated state. */
    public Optional<PoolName> poolWithoutJobRoom() {
        return pools.lackOfJobRoom().filter(lack -> lack.lastsAt(time)).map(LackOfJobRoom::pool);
    }

    public ClusterPolicy policy() {
        return pools.policy();
    }

    /**
     * Returns the command that the first leader of a new cluster must append, so that the cluster starts with the
     * newest rules. Empty once any entry was applied, because an existing cluster may have nodes that do not support
     * these rules.
     */
    public Optional<Command> initialCommand() {
        boolean isNew = newestWallMillis == 0 && time.equals(ClusterTime.ZERO) && pools.size() == 0;
        return isNew ? Optional.of(new Command.RaiseRules(RulesVersion.latest())) : Optional.empty();
    }

    /** Time of the next deadline, or earlier; empty if there is no deadline. */
    public Optional<ClusterTime> nextDue() {
        ClusterTime next =
                ClusterTime.earlier(pools.nextDeadline(), PredecessorRules.endOfAllWaits(pools.policy(), time));
        return next.equals(ClusterTime.NEVER) ? Optional.empty() : Optional.of(next);
    }

    public int pools() {
        return pools.size();
    }

    /** Number of instances in all pools. */
    public int instances() {
        return idAllocator.instances();
    }

    /**
     * Number of check-ins applied by this node, including rejected ones. Not part of the replicated state or of
     * snapshots.
     */
    public long checkIns() {
        return checkIns;
    }

    public Optional<PoolView> view(PoolName name) {
        return pools.find(name).map(pool -> PoolView.of(pool, time, rules()));
    }

    /** The precondition that a command meets now; empty if its pool doesn't exist. */
    public Optional<Precondition> preconditionMetBy(Command.Conditional command) {
        return pools.find(command.pool()).map(pool -> Precondition.metBy(command, pool, time));
    }

    /** The rejection of a command whose precondition doesn't hold now. */
    public Optional<CommandResult.Rejected> rejectionOf(Command.Conditional command) {
        return Precondition.rejectionOf(command, pools, time);
    }

    /** What operators have done to a pool since it had this {@link Precondition#lastAction}, oldest first. */
    public List<Change> actionsAfter(PoolName name, long lastAction) {
        return pools.find(name).map(pool -> pool.actionsAfter(lastAction)).orElse(List.of());
    }

    /** All checkpoints of the pool of a check-in; empty unless its sender holds this epoch. */
    public Optional<CheckpointsView> checkpointsForHolder(Command.CheckIn checkIn, long epoch) {
        boolean holdsEpoch = pools.find(checkIn.pool())
                .flatMap(pool -> pool.epochHeldBy(checkIn.instance(), checkIn.incarnation()))
                .filter(held -> held.number() == epoch)
                .isPresent();
        return holdsEpoch ? checkpoints(checkIn.pool()) : Optional.empty();
    }

    /** Checkpoints of a pool, as a primary would receive them. */
    public Optional<CheckpointsView> checkpoints(PoolName name) {
        return pools.find(name).map(pool -> CheckpointsView.of(pool.checkpoints(), idAllocator));
    }

    /** Lists pools that have scheduled jobs, in order of name, starting after {@code after}. Stops at either limit. */
    public PoolJobs.JobPoolsPage listWithJobs(String prefix, Optional<PoolName> after, int maxExamined, int maxFound) {
        List<PoolView> views = new ArrayList<>();
        int examined = 0;
        for (Pool pool : pools.from(prefix, after).values()) {
            if (!pool.name().value().startsWith(prefix)) {
                break;
            }
            if (PoolJobs.hasJobs(pool)) {
                views.add(PoolView.of(pool, time, rules()));
            }
            if (++examined == maxExamined || views.size() == maxFound) {
                return new PoolJobs.JobPoolsPage(views, Optional.of(pool.name()));
            }
        }
        return new PoolJobs.JobPoolsPage(views, Optional.empty());
    }

    /** Size of all checkpoints, as it counts towards {@link ClusterLimits#checkpointBytes}. */
    public long checkpointBytes() {
        return pools.checkpointBytes();
    }

    /** Size of the state, with its budget. */
    public StateUsage usage() {
        return pools.ledger().usage();
    }

    /** Whether the name of a pool ends with a dot and {@code parent}, as {@code eu.shop} does for {@code shop}. */
    public boolean hasPoolBelow(PoolName parent) {
        return pools.hasPoolBelow(parent);
    }

    /** Time of the latest change that the history of a pool has lost to the budget; 0: none. */
    public long forgottenWallMillis(PoolName name) {
        return pools.find(name).map(pool -> pool.share().forgottenWallMillis()).orElse(0L);
    }

    /** History of a pool, oldest change first, with at least its last 64 grants. */
    public Optional<List<Change>> history(PoolName name) {
        return pools.find(name).map(Pool::history);
    }

    /**
     * Lists the histories of pools in order of name.
     *
     * @param after returns only pools after this name
     * @param max approximate number of changes and instances in the result; each pool counts as one more
     */
    public List<HistoryView> histories(Optional<PoolName> after, int max) {
        List<HistoryView> views = new ArrayList<>();
        int room = max;
        for (Iterator<Pool> rest = pools.from("", after).values().iterator(); rest.hasNext() && room > 0; ) {
            Pool pool = rest.next();
            HistoryView view = HistoryView.of(pool);
            views.add(view);
            room -= 1 + view.changes().size() + pool.instances().size();
        }
        return views;
    }

    /**
     * Forecasts what would happen if the primary of a pool failed now. Simulated on a copy; does not change the state.
     */
    public Optional<Explanation> explain(PoolName name) {
        return pools.find(name)
                .map(pool -> new FailoverForecast(pool, time, lastWallMillis, idAllocator.rules()).explain());
    }

    /**
     * Forecasts the handovers that commands would cause. Valid until the state changes.
     *
     * @param appliedBy latest time at which the commands would be applied
     */
    public HandoverForecast forecastHandovers(ClusterTime appliedBy) {
        return new HandoverForecast(pools, idAllocator, appliedBy);
    }

    /** Dry run of a change of settings: returns the rejection or the resulting settings, and changes nothing. */
    public CommandResult previewSettings(PoolName name, SettingsOverrides change) {
        return SettingsProcessor.preview(pools, name, change);
    }

    /**
     * Lists pools in order of name.
     *
     * @param prefix of the names; may be empty
     * @param after returns only pools after this name
     * @param max maximum number of pools
     */
    public List<PoolView> list(String prefix, Optional<PoolName> after, int max) {
        List<PoolView> views = new ArrayList<>();
        for (Pool pool : pools.from(prefix, after).values()) {
            if (views.size() == max || !pool.name().value().startsWith(prefix)) {
                break;
            }
            views.add(PoolView.of(pool, time, rules()));
        }
        return views;
    }

    /** Whether a pool exists whose name begins with {@code prefix} and passes the filter. */
    public boolean hasPool(String prefix, Predicate<String> filter) {
        return pools.from(prefix, Optional.empty()).values().stream()
                .map(pool -> pool.name().value())
                .takeWhile(name -> name.startsWith(prefix))
                .anyMatch(filter);
    }

    public Optional<InstanceView> instance(PoolName name, InstanceId id) {
        return pools.find(name).flatMap(pool -> pool.instance(id)).map(instance -> InstanceView.of(instance, time));
    }

    /** Whether the instance exists, and has neither left nor died nor been lost. */
    public boolean isLive(PoolName name, InstanceId id) {
        return pools.find(name)
                .flatMap(pool -> pool.instance(id))
                .filter(Instance::isLive)
                .isPresent();
    }

    /**
     * Adds pools to the statistics, in order of name.
     *
     * @param after adds only pools after this name
     * @param max maximum number of pools
     * @return the last pool added, if there may be more; otherwise empty
     */
    public Optional<PoolName> addStatistics(Optional<PoolName> after, int max, StateStatistics stateStatistics) {
        int counted = 0;
        for (Pool pool : pools.from("", after).values()) {
            stateStatistics.add(pool, time);
            counted++;
            if (counted == max) {
                return Optional.of(pool.name());
            }
        }
        return Optional.empty();
    }

    /** Lists up to {@code max} instances of a pool in order of id, starting after {@code after}. */
    public Optional<List<InstanceView>> instances(PoolName name, Optional<InstanceId> after, int max) {
        return pools.find(name).map(pool -> {
            List<Instance> rest = pool.instancesAfter(after);
            return rest.stream()
                    .limit(max)
                    .map(instance -> InstanceView.of(instance, time))
                    .toList();
        });
    }

    /** Listener for renewals, for metrics. Must not block or throw. */
    @FunctionalInterface
    public interface RenewalListener {

        /** Ignores all renewals. */
        RenewalListener UNMEASURED = (leftMillis, ttlMillis) -> {};

        /**
         * Called when a check-in has renewed a lease.
         *
         * @param leftMillis remaining time before the renewal, in cluster time
         * @param ttlMillis remaining time after the renewal
         */
        void renewed(long leftMillis, long ttlMillis);
    }

    /**
     * Limits of the whole cluster. They are constants and not settings of a node, because results depend on them and
     * must be the same on every node (S8). Decision record 0017 explains this, and how to change them.
     *
     * @param pools maximum number of pools
     * @param instancesPerPool maximum number of instances that a pool remembers
     * @param checkpointBytes maximum size of all checkpoints, each with {@link PoolCheckpoints#OVERHEAD_BYTES}. Since
     *     version 7 of the rules, the {@link StateBudget} takes its place
     */
    public record ClusterLimits(int pools, int instancesPerPool, long checkpointBytes) {

        /**
         * Maximum TTL of a lease, for all settings: three times the maximum check-in interval. After a recovery no
         * lease is granted for this time, unless the cluster has a {@link TtlCap}.
         */
        public static final long MAX_LEASE_MILLIS = 3 * 3_600_000L;

        public static final ClusterLimits FIXED = new ClusterLimits(1_000_000, 1_000, 64L << 20);
    }

    /**
     * Timestamp of a log entry, taken from the leader's clocks when the entry was completed.
     *
     * @param time cluster time, below {@link #LIMIT_MILLIS}; used by all rules
     * @param wallMillis wall clock in milliseconds since 1970; for display, and to convert the time of a scheduled
     *     switchover
     */
    public record EntryTimestamp(ClusterTime time, long wallMillis) {

        /** Exclusive. Low enough that no deadline overflows. */
        public static final long LIMIT_MILLIS = 1L << 53;

        public EntryTimestamp {
            if (time.millis() >= LIMIT_MILLIS) {
                throw new IllegalArgumentException("a timestamp must be below 2^53 ms, not " + time);
            }
        }
    }

    /** Processor of the commands of one log entry: passes each to the processor of its kind. */
    static final class CommandProcessor {

        private final IdAllocator idAllocator;
        private final CheckInProcessor checkIns;
        private final LeaveProcessor leaves;
        private final SettingsProcessor settings;
        private final CheckpointProcessor checkpoints;
        private final ApplyContext context;
        private final Pools pools;

        CommandProcessor(ApplyContext context, Pools pools) {
            this.context = context;
            this.pools = pools;
            this.idAllocator = context.idAllocator();
            this.checkpoints = new CheckpointProcessor(context, pools);
            this.checkIns = new CheckInProcessor(context, pools, checkpoints);
            this.leaves = new LeaveProcessor(context, pools);
            this.settings = new SettingsProcessor(context, pools);
        }

        CommandResult process(Command command) {
            return switch (command) {
                case Command.Renewal renewal -> checkIns.renew(renewal);
                case Command.CheckIn checkIn -> checkIns.checkIn(checkIn);
                case Command.Leave leave -> leaves.leave(leave);
                case Command.SetPoolSettings change -> settings.apply(change);
                case Command.Operate operate -> ifPreconditionHolds(operate, () -> operate(operate));
                case Command.UpdateCheckpoints update -> ifPreconditionHolds(update, () -> checkpoints.update(update));
                case Command.ChangePolicy(var change, var requester) ->
                    new PolicyProcessor(context, pools, requester).process(change);
                case Command.RaiseRules(var to) -> {
                    raiseRules(to);
                    yield CommandResult.BARRIER_PASSED;
                }
                case Command.Barrier _ -> CommandResult.BARRIER_PASSED;
            };
        }

        private CommandResult ifPreconditionHolds(Command.Conditional command, Supplier<CommandResult> processor) {
            Optional<CommandResult.Rejected> unmet = Precondition.rejectionOf(command, pools, context.now());
            return unmet.isPresent() ? unmet.get() : processor.get();
        }

        private void raiseRules(RulesVersion to) {
            if (to.isAtLeast(RulesVersion.V7) && !context.usesRules(RulesVersion.V7)) {
                pools.setPolicy(pools.policy().withOrigin(context.wallMillis()));
            }
            if (to.isAtLeast(RulesVersion.V10) && !context.usesRules(RulesVersion.V10)) {
                pools.all().forEach(this::revokeHandles);
            }
            idAllocator.raiseRules(to);
            pools.budgetRules().setRules(idAllocator.rules());
        }

        /** Earlier rules have not stored what the instances report about their work, so all must send it again. */
        private void revokeHandles(Pool pool) {
            pools.beforeChange(pool);
            pool.instances().forEach(idAllocator::revokeHandle);
        }

        private CommandResult operate(Command.Operate operate) {
            Optional<Pool> known = pools.find(operate.pool());
            if (known.isEmpty()) {
                return CommandResult.Rejected.unknownPool(operate.pool());
            }
            Optional<BudgetRules.Refusal> refusal =
                    pools.budgetRules().refusalOfOperation(known.get(), operate.operation());
            if (refusal.isPresent()) {
                return refusal.get().toRejection();
            }
            CommandResult commandResult = new OperationProcessor(context, known.get(), recordedRequester(operate))
                    .process(operate.operation());
            if (operate.operation() instanceof Operation.Delete) {
                pools.resetDeleted(known.get());
            }
            pools.reschedule(context, known.get());
            return commandResult;
        }

        /** If the room for decisions is used up, the requester isn't stored. */
        private Requester recordedRequester(Command.Operate operate) {
            boolean fits = operate.operation() instanceof Operation.Delete
                    || pools.budgetRules().hasRoomFor(operate.requester());
            return fits ? operate.requester() : Requester.NONE;
        }
    }

    /**
     * Snapshot of the state at one moment, created while the state continues to change. Pools are copied one after the
     * other, and a pool that is about to change is copied first (copy on write). So no command waits until a million
     * instances are copied. Copies are kept encoded to save memory, because most pools may change before their turn.
     *
     * <p>Belongs to the {@link LeaseStateMachine} that created it, and must be protected by the same lock.
     */
    public static final class IncrementalSnapshot {

        private static final Comparator<Pool> BY_NAME = Comparator.comparing(Pool::name);

        private final StateSnapshot header;
        private final Pool[] pools;
        private final Function<PoolSnapshot, byte[]> encoder;
        private final byte[] @Nullable [] encodedEarly;
        private final Collection<IncrementalSnapshot> open;
        private int next;

        /**
         * Creates the snapshot and adds it to {@code open}, until it ends.
         *
         * @param pools in order of name
         */
        IncrementalSnapshot(
                StateSnapshot header,
                Collection<Pool> pools,
                Function<PoolSnapshot, byte[]> encoder,
                Collection<IncrementalSnapshot> open) {
            this.header = header;
            this.pools = pools.toArray(Pool[]::new);
            this.encoder = encoder;
            this.encodedEarly = new byte[this.pools.length][];
            this.open = open;
            open.add(this);
        }

        /** The snapshot without its pools. */
        public StateSnapshot header() {
            return header;
        }

        public int pools() {
            return pools.length;
        }

        /**
         * Returns the next pools, in order of name; empty after the last one.
         *
         * @param instances approximate number of instances in the returned pools; each pool counts as one more
         */
        public List<byte[]> next(int instances) {
            List<byte[]> snapshots = new ArrayList<>();
            for (int room = instances; room > 0 && next < pools.length; next++) {
                byte[] snapshot = encodedEarly[next];
                encodedEarly[next] = null;
                snapshots.add(snapshot == null ? encoder.apply(pools[next].snapshot()) : snapshot);
                room -= 1 + pools[next].instances().size();
            }
            return snapshots;
        }

        /**
         * Ends the snapshot. Must be called when it is complete or no longer needed: until then every change needs memory.
         */
        public void close() {
            open.remove(this);
        }

        /** Must be called before a pool changes. Pools created after the start of the snapshot are not part of it. */
        void beforeChange(Pool pool) {
            int index = Arrays.binarySearch(pools, pool, BY_NAME);
            if (index >= next && encodedEarly[index] == null && pools[index] == pool) {
                encodedEarly[index] = encoder.apply(pool.snapshot());
            }
        }
    }
}
