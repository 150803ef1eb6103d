package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.Command.ReportedEpoch;
import java.util.List;
import java.util.Optional;

/**
 * Forecast of the successor that a primary's command will designate, before that command is applied.
 *
 * <p>It is no lease rule: it changes nothing and may be wrong. Use it only to ask an instance to check in.
 */
public final class HandoverForecast {

    private final Pools pools;
    private final IdAllocator idAllocator;
    private final ClusterTime appliedBy;

    HandoverForecast(Pools pools, IdAllocator idAllocator, ClusterTime appliedBy) {
        this.pools = pools;
        this.idAllocator = idAllocator;
        this.appliedBy = appliedBy;
    }

    /**
     * Returns the designation that follows if the command ends the lease of its sender. It has no ranking, unlike one
     * that has happened.
     *
     * <p>Empty also if the lease or its switchover may reach its deadline first, because then every moment counts.
     */
    public Optional<Change> designationAfter(Command command) {
        Instance holder = holderThatStops(command).orElse(null);
        if (holder == null || !holder.pool().leaseStateDeadline().isAfter(appliedBy)) {
            return Optional.empty();
        }
        return new Ranking(holder.pool(), appliedBy)
                .chooseOther(holder)
                .map(successor -> designation(holder, successor));
    }

    /** Returns the pool that a command concerns; empty if it concerns the whole cluster, or its handle is unknown. */
    public Optional<PoolName> poolOf(Command command) {
        return switch (command) {
            case Command.Renewal renewal ->
                idAllocator
                        .instance(renewal.renewalHandle())
                        .map(instance -> instance.pool().name());
            case Command.CheckIn checkIn -> Optional.of(checkIn.pool());
            case Command.Leave leave -> Optional.of(leave.pool());
            case Command.SetPoolSettings settings -> Optional.of(settings.pool());
            case Command.Conditional conditional -> Optional.of(conditional.pool());
            case Command.ChangePolicy _, Command.RaiseRules _, Command.Barrier _ -> Optional.empty();
        };
    }

    private Optional<Instance> holderThatStops(Command command) {
        return switch (command) {
            case Command.Leave leave -> holder(leave.pool(), leave.instance(), leave.incarnation(), leave.seq());
            case Command.CheckIn checkIn ->
                holder(checkIn.pool(), checkIn.instance(), checkIn.incarnation(), checkIn.seq())
                        .filter(holder -> releases(holder, checkIn)
                                || hasStopped(holder, checkIn.reportedEpoch(), checkIn.attributes()));
            case Command.Renewal(var handle, long seq, ReportedEpoch.None none) -> {
                Instance sender = idAllocator.instance(handle).orElse(null);
                if (sender == null || !sender.pool().isHeldBy(sender) || seq <= sender.seq()) {
                    yield Optional.empty();
                }
                yield hasStopped(sender, none, sender.attributes()) ? Optional.of(sender) : Optional.empty();
            }
            case Command.Renewal _,
                    Command.SetPoolSettings _,
                    Command.Conditional _,
                    Command.ChangePolicy _,
                    Command.RaiseRules _,
                    Command.Barrier _ -> Optional.empty();
        };
    }

    /** Returns the holder of the lease if it is the sender, and the request is not late. */
    private Optional<Instance> holder(PoolName pool, InstanceId sender, IncarnationId incarnation, long seq) {
        return pools.find(pool)
                .flatMap(Pool::holder)
                .filter(holder ->
                        holder.id().equals(sender) && holder.incarnation().equals(incarnation))
                .filter(holder -> incarnation.isBare() || seq > holder.seq());
    }

    private static boolean releases(Instance holder, Command.CheckIn checkIn) {
        long epoch = holder.pool().held().orElseThrow().grant().epoch().number();
        return checkIn.release()
                && !(checkIn.reportedEpoch() instanceof ReportedEpoch.Claimed claimed && claimed.number() != epoch);
    }

    /** Any other holder that reports no epoch has lost a response, and gets the lease again. */
    private static boolean hasStopped(Instance holder, ReportedEpoch reported, InstanceAttributes attributes) {
        return reported instanceof ReportedEpoch.None
                && (holder.pool().leaseState() instanceof LeaseState.Draining || !attributes.electable());
    }

    private static Change designation(Instance holder, Instance successor) {
        return new Change(
                holder.pool().name(),
                ChangeKind.DESIGNATED,
                Trigger.NONE,
                Optional.of(holder.id()),
                Optional.of(successor.id()),
                0,
                0,
                List.of());
    }
}
