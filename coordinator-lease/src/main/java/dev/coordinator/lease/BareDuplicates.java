package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import java.util.Optional;

/**
 * Rules for several clients without an incarnation that use one id, such as copies of a shell loop.
 *
 * <p>Only their addresses tell them apart. So the lease belongs to the address that its holder has reported, and no other
 * client can renew or end it. A holder whose address changes looks like another client, unless it reports its epoch.
 */
final class BareDuplicates {

    private BareDuplicates() {}

    /** Whether this check-in may come from another client than the one that holds the lease. */
    static boolean mayBeFromOther(ApplyContext context, Instance instance, Command.CheckIn checkIn) {
        return mayBeFromOther(context, instance, checkIn.attributes().address())
                && !(checkIn.reportedEpoch() instanceof Command.ReportedEpoch.Claimed(long epoch)
                        && epoch
                                == instance.pool()
                                        .held()
                                        .orElseThrow()
                                        .grant()
                                        .epoch()
                                        .number());
    }

    /**
     * The same for any request. One without an address is trusted until a duplicate is known.
     *
     * @param address empty if the request has none
     */
    static boolean mayBeFromOther(ApplyContext context, Instance instance, String address) {
        String ofHolder = instance.attributes().address();
        return instance.incarnation().isBare()
                && context.usesRules(RulesVersion.V11)
                && instance.pool().isHeldBy(instance)
                && !ofHolder.isEmpty()
                && (address.isEmpty() ? isKnown(instance) : !address.equals(ofHolder));
    }

    /** Records a check-in from another address. Only the first one is a change, however many clients there are. */
    static void record(ApplyContext context, Instance instance, String address) {
        if (address.isEmpty()) {
            return;
        }
        IncarnationInfo other = new IncarnationInfo(IncarnationId.BARE, address);
        if (!isKnown(instance)) {
            Trigger trigger = Trigger.withComment(
                    ChangeCause.NONE,
                    address + " checks in beside " + instance.attributes().address());
            Optional<InstanceId> id = Optional.of(instance.id());
            instance.pool().recordChange(context, ChangeKind.DUPLICATE_ID, trigger, id, id, 0);
        }
        instance.clearDuplicateId();
        instance.recordDuplicateId(other, context.wallMillis());
    }

    /** Forgets a duplicate when the lease has ended, or when the other client has been silent for one TTL. */
    static void forgetIfOver(ApplyContext context, Instance instance) {
        if (isKnown(instance)) {
            long silentMillis = Math.abs(
                    context.wallMillis() - instance.duplicateId().orElseThrow().wallMillis());
            if (!instance.pool().isHeldBy(instance)
                    || silentMillis > instance.pool().settings().leaseTtlMillis()) {
                instance.clearDuplicateId();
            }
        }
    }

    private static boolean isKnown(Instance instance) {
        return instance.duplicateId()
                .filter(each -> each.other().incarnation().isBare())
                .isPresent();
    }
}
