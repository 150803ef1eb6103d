package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.Command.ReportedEpoch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Processor of the writes of checkpoints, by primaries and operators. Also decides when a primary receives them. */
final class CheckpointProcessor {

    /** Keeps a list of names in the history about as short as a comment. */
    private static final int MAX_LISTED_CHARACTERS = 256;

    private final ApplyContext context;
    private final Pools pools;
    private final BudgetRules budget;

    CheckpointProcessor(ApplyContext context, Pools pools) {
        this.context = context;
        this.pools = pools;
        this.budget = pools.budgetRules();
    }

    /**
     * Applies the write of a check-in, if it has one. Must be called before the check-in can end the lease.
     *
     * @param isLatest whether the check-in is certainly later than all that were applied for its incarnation
     */
    CheckInExtras write(Pool pool, Command.CheckIn checkIn, boolean isLatest) {
        if (checkIn.write().isEmpty()) {
            return CheckInExtras.NONE;
        }
        if (!context.usesRules(RulesVersion.V3)) {
            return CheckInExtras.NONE.withWrite(CheckpointResult.NOT_FINALIZED);
        }
        CheckpointWrite write = checkIn.write().get();
        PoolCheckpoints before = pool.checkpoints();
        PoolCheckpoints.Receipt receipt = new PoolCheckpoints.Receipt(
                checkIn.instance(), checkIn.incarnation(), write.epoch(), write.fingerprint());
        if (!isLatest
                || pool.epochHeldBy(checkIn.instance(), checkIn.incarnation())
                        .filter(held -> held.number() == write.epoch())
                        .isEmpty()) {
            return CheckInExtras.NONE.withWrite(
                    before.receipts().contains(receipt) ? CheckpointResult.CONFIRMED : notHolder(write));
        }
        SortedMap<String, String> after = before.valuesAfter(write.values());
        long growth = growth(pool, after, write.values().keySet());
        long moreBytes = moreBytes(pool, after, growth);
        Optional<CheckpointResult> rejection = rejection(
                pool,
                write.values(),
                after,
                () -> budget.servesWork()
                        ? budget.refusalOfWork(pool, checkIn.account(), moreBytes)
                        : budget.refusalOfMore(pool, checkIn.account(), moreBytes));
        if (rejection.isPresent()) {
            if (PoolCheckpoints.rejectionBySize(after, rules()).isPresent()
                    && JobRoom.rejectionBySize(after).isEmpty()) {
                pools.note(new LackOfJobRoom(pool.name(), context.now()));
            }
            return CheckInExtras.NONE.withWrite(rejection.get());
        }
        if (moreBytes > 0) {
            budget.charge(pool, checkIn.account());
        }
        long clusterEpoch = context.idAllocator().lastEpoch();
        store(pool, after, growth, write.epoch(), clusterEpoch, before.announcedUntil(), before.receiptsWith(receipt));
        return CheckInExtras.NONE
                .withWrite(CheckpointResult.CONFIRMED)
                .withCheckpoints(delivered(pool, checkIn.jobs()));
    }

    private static CheckpointResult notHolder(CheckpointWrite write) {
        return new CheckpointResult(
                CheckpointResult.WriteOutcome.NOT_HOLDER,
                "only the primary writes checkpoints, and this process does not hold epoch "
                        + Long.toUnsignedString(write.epoch()));
    }

    /**
     * Adds the checkpoints to the response for the holder of the lease, unless it has them already. It has them when it
     * reports its epoch, which it learns only from a response that contains them.
     *
     * <p>This changes no state, so it applies to all versions of the rules. A backup from before version 3 has no
     * checkpoints, but the lost cluster may have had some.
     */
    CheckInExtras deliver(Instance holder, ReportedEpoch reported, LeaseEpoch held, CheckInExtras extras) {
        Pool pool = holder.pool();
        boolean isAnnounced = pool.checkpoints().announcedUntil().isAfter(context.now());
        boolean knowsEpoch = reported instanceof ReportedEpoch.Claimed claimed && claimed.number() == held.number();
        if (knowsEpoch && !isAnnounced) {
            return extras;
        }
        CheckpointsView view = delivered(pool, pool.reportOf(holder));
        return isAnnounced
                        || view.mayBeOld()
                        || view.omitsRecords()
                        || !view.values().isEmpty()
                ? extras.withCheckpoints(view)
                : extras;
    }

    /** Applies the request of an operator. */
    CommandResult update(Command.UpdateCheckpoints update) {
        if (!context.usesRules(RulesVersion.V3)) {
            return CheckpointResult.NOT_FINALIZED.toRejection();
        }
        Optional<Pool> known = pools.find(update.pool());
        if (known.isEmpty()) {
            return CommandResult.Rejected.unknownPool(update.pool());
        }
        Pool pool = known.get();
        if (pool.leaseState() instanceof LeaseState.Deleted) {
            return CommandResult.Rejected.poolDeleted(pool.name());
        }
        PoolCheckpoints before = pool.checkpoints();
        SortedMap<String, String> after = (update.clear() ? PoolCheckpoints.NONE : before).valuesAfter(update.values());
        long growth = growth(pool, after);
        long bytes = moreBytes(pool, after, growth);
        // An operator must be able to pause a job in a full cluster, and that request is a checkpoint.
        Optional<CheckpointResult> rejection = rejection(
                pool,
                update.values(),
                after,
                () -> budget.servesWork()
                        ? budget.refusalOfDecision(bytes)
                                .flatMap(full -> budget.refusalOfWork(pool, PoolShare.NO_ACCOUNT, bytes))
                        : budget.refusalOfReserve(pool, PoolShare.NO_ACCOUNT, bytes));
        if (rejection.isPresent()) {
            return rejection.get().toRejection();
        }
        // Without receipts: a write that this has replaced must not be confirmed again.
        store(pool, after, growth, 0, clusterEpochAfter(pool, update), endOfAnnouncement(pool), List.of());
        recordChange(pool, update, before.values());
        CommandResult updated = new CommandResult.CheckpointsUpdated(delivered(pool, ReportedJobs.NONE));
        pools.reschedule(context, pool);
        return updated;
    }

    /**
     * An operator who corrects one checkpoint after a restore doesn't vouch for the others, so they still may be old.
     * One who replaces all of them does.
     */
    private long clusterEpochAfter(Pool pool, Command.UpdateCheckpoints update) {
        boolean staysOld = context.usesRules(RulesVersion.V4)
                && !update.clear()
                && view(pool).mayBeOld();
        return staysOld
                ? pool.checkpoints().clusterEpoch()
                : context.idAllocator().lastEpoch();
    }

    /**
     * A holder that stays primary receives a response before its present deadline. Since version 11 of the rules, each
     * announcement ends later than the one before, so that its end is the {@link JobOrders#revision}.
     */
    private ClusterTime endOfAnnouncement(Pool pool) {
        ClusterTime afterOneTtl = ClusterTime.later(
                context.now().plusMillis(pool.settings().leaseTtlMillis()),
                context.usesRules(RulesVersion.V11)
                        ? pool.checkpoints().announcedUntil().plusMillis(1)
                        : ClusterTime.ZERO);
        return pool.held()
                .map(held -> ClusterTime.later(held.deadline(), afterOneTtl))
                .orElse(ClusterTime.ZERO);
    }

    /** A write that needs no additional space is accepted in a full cluster, too. */
    private Optional<CheckpointResult> rejection(
            Pool pool,
            SortedMap<String, String> changes,
            SortedMap<String, String> after,
            Supplier<Optional<BudgetRules.Refusal>> refusalOfBudget) {
        return PoolCheckpoints.rejectionOf(changes, rules())
                .or(() -> PoolCheckpoints.rejectionBySize(after, rules()))
                .or(() -> rejectionByAllCheckpoints(pool.checkpoints(), after))
                .or(() -> refusalOfBudget
                        .get()
                        .map(refusal ->
                                new CheckpointResult(CheckpointResult.WriteOutcome.CLUSTER_FULL, refusal.message())));
    }

    /** By how many bytes the state grows with these values. Reads each of them. */
    private static long growth(Pool pool, SortedMap<String, String> after) {
        return StateSize.ofCheckpoints(after) - pool.checkpointBytes();
    }

    /** The same, if only these names have changed. For the run of a job, it reads one record and not all 1,000. */
    private static long growth(Pool pool, SortedMap<String, String> after, Set<String> changed) {
        SortedMap<String, String> oldValues = only(changed, pool.checkpoints().values());
        SortedMap<String, String> newValues = only(changed, after);
        // An empty map has a smaller fixed size, which would not cancel out.
        return oldValues.isEmpty() || newValues.isEmpty()
                ? growth(pool, after)
                : StateSize.ofCheckpoints(newValues) - StateSize.ofCheckpoints(oldValues);
    }

    private static SortedMap<String, String> only(Set<String> names, SortedMap<String, String> values) {
        SortedMap<String, String> selected = new TreeMap<>();
        for (String name : List.copyOf(names)) {
            String value = values.get(name);
            if (value != null) {
                selected.put(name, value);
            }
        }
        return selected;
    }

    /** The record of a job has the room for its largest size from the start, so a run never needs more. */
    private long moreBytes(Pool pool, SortedMap<String, String> after, long growth) {
        long room = StateSize.ofUsableRecordRoom(StateSize.ofRecordRoom(after), after, rules());
        return budget.servesWork() ? growth + room - pool.recordRoomBytes(rules()) : growth;
    }

    private Optional<CheckpointResult> rejectionByAllCheckpoints(
            PoolCheckpoints before, SortedMap<String, String> after) {
        if (budget.servesWork()) {
            return Optional.empty();
        }
        long growth = PoolCheckpoints.storedBytes(after) - PoolCheckpoints.storedBytes(before.values());
        long total = pools.checkpointBytes() + growth;
        long limit = pools.limits().checkpointBytes();
        if (growth <= 0 || total <= limit) {
            return Optional.empty();
        }
        return Optional.of(new CheckpointResult(
                CheckpointResult.WriteOutcome.CLUSTER_FULL,
                "the checkpoints of all pools have at most " + limit + " bytes, not " + total
                        + "; clear those that are no longer needed"));
    }

    private void store(
            Pool pool,
            SortedMap<String, String> values,
            long growth,
            long epoch,
            long clusterEpoch,
            ClusterTime announcedUntil,
            List<PoolCheckpoints.Receipt> receipts) {
        budget.noteCheckpoints(pool, growth);
        pools.setCheckpoints(
                pool, new PoolCheckpoints(values, epoch, context.wallMillis(), clusterEpoch, announcedUntil, receipts));
        pools.ledger().recount(pool);
        budget.notePeak(pool);
    }

    private CheckpointsView view(Pool pool) {
        return CheckpointsView.of(pool.checkpoints(), context.idAllocator());
    }

    /** The checkpoints for a response. Many records would make it slow. */
    private CheckpointsView delivered(Pool pool, ReportedJobs reportOfReceiver) {
        CheckpointsView all = view(pool);
        if (!context.usesRules(RulesVersion.V11)) {
            return all;
        }
        if (reportOfReceiver.omitsRecords()) {
            return all.reducedTo(JobRoom.withoutRecords(all.values()));
        }
        long epoch = pool.held().map(held -> held.grant().epoch().number()).orElse(0L);
        return pool.checkpointBytes() > JobRoom.MAX_DELIVERED_BYTES
                ? all.reducedTo(JobRoom.withoutRecordsBefore(epoch, all.values()))
                : all;
    }

    private RulesVersion rules() {
        return context.idAllocator().rules();
    }

    /** The comment becomes part of the replicated state: another text needs a new {@link RulesVersion}. */
    private void recordChange(Pool pool, Command.UpdateCheckpoints update, SortedMap<String, String> before) {
        SortedMap<String, String> after = pool.checkpoints().values();
        String names = Stream.of(
                        listed(
                                "set",
                                List.copyOf(update.values().keySet()).stream()
                                        .filter(name -> after.get(name) != null)
                                        .toList()),
                        listed(
                                "removed",
                                List.copyOf(before.keySet()).stream()
                                        .filter(name -> !after.containsKey(name))
                                        .toList()),
                        update.requester().comment())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        Trigger trigger = Trigger.requestedBy(new Requester(update.requester().name(), names), ChangeCause.REQUESTED);
        // The change names the primary that must act on it, so that the node of that instance can nudge it.
        boolean isForPrimary = context.usesRules(RulesVersion.V4)
                && List.copyOf(update.values().keySet()).stream().anyMatch(PoolJobs::isRequest);
        Optional<InstanceId> to =
                isForPrimary ? pool.held().map(held -> held.grant().primary()) : Optional.empty();
        pool.recordChange(context, ChangeKind.CHECKPOINTS_CHANGED, trigger, Optional.empty(), to, 0);
    }

    private static String listed(String verb, List<String> names) {
        String all = String.join(", ", names);
        if (all.length() > MAX_LISTED_CHARACTERS) {
            return verb + " " + names.getFirst() + " and " + (names.size() - 1) + " more";
        }
        return names.isEmpty() ? "" : verb + " " + all;
    }
}
