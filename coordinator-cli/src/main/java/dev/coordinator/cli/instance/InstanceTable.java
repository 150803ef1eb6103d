package dev.coordinator.cli.instance;

import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.Eviction;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Role;
import java.util.List;

/** Table of instances. */
public final class InstanceTable {

    private InstanceTable() {}

    static Table of(List<Instance> instances, boolean wide) {
        return identity()
                .add("PRIORITY", Instance::getPriority)
                .add("CHECKED IN", InstanceTable::checkedIn)
                .add("ADDRESS", Instance::getAddress)
                .add("REASON", InstanceTable::reason)
                .addIf(
                        wide,
                        "LIVE FOR",
                        each -> each.getLiveForMs() == 0 ? "" : DurationText.rough(each.getLiveForMs()))
                .addIf(wide, "LOSSES", each -> Integer.toUnsignedLong(each.getRecentLosses()))
                .addIf(wide, "INCARNATION", each -> unlessZero(each.getIncarnation()))
                .addIf(wide, "SEQ", each -> unlessZero(each.getSeq()))
                .addIf(wide, "LABELS", each -> PoolText.labels(each.getLabelsMap()))
                .of(instances);
    }

    /**
     * With the time after which each counts as lost if it doesn't check in; for the primary this is also the end of its
     * lease.
     */
    public static Table withTimeToLoss(List<Instance> instances, long ttlMillis, boolean isWide) {
        return identity()
                .add(
                        "LOST IN",
                        each -> each.getLive() && !each.getLeft()
                                ? DurationText.rough(Math.max(0, ttlMillis - each.getLastCheckInAgoMs()))
                                : "")
                .addIf(isWide, "PRIORITY", Instance::getPriority)
                .addIf(isWide, "CHECKED IN", InstanceTable::checkedIn)
                .addIf(isWide, "ADDRESS", Instance::getAddress)
                .add("REASON", InstanceTable::reason)
                .of(instances);
    }

    private static Columns<Instance> identity() {
        return new Columns<Instance>()
                .add("INSTANCE", Instance::getInstanceId)
                .add("ROLE", each -> new Cell(Formats.fromEnum(each.getRole()), style(each.getRole())))
                .add("STATE", InstanceTable::state);
    }

    private static String checkedIn(Instance instance) {
        return DurationText.rough(instance.getLastCheckInAgoMs()) + " ago";
    }

    private static String reason(Instance instance) {
        if (instance.hasEviction()) {
            return "evicted " + evicted(instance.getEviction());
        }
        if (!instance.hasCordon()) {
            return instance.getUnelectableReason();
        }
        String own = instance.getUnelectableReason().isEmpty() ? "" : "; " + instance.getUnelectableReason();
        return "cordoned " + PoolText.suspension(instance.getCordon()) + own;
    }

    private static String evicted(Eviction eviction) {
        return "by " + eviction.getActor() + (eviction.getComment().isEmpty() ? "" : ": " + eviction.getComment());
    }

    private static Cell state(Instance instance) {
        if (instance.hasEviction()) {
            return new Cell("evicted", Style.WARNING);
        }
        if (instance.getLeft()) {
            return Cell.of("left");
        }
        if (!instance.getLive()) {
            return new Cell("lost", Style.BAD);
        }
        if (instance.hasCordon()) {
            return new Cell("cordoned", Style.WARNING);
        }
        return instance.getFresh() ? Cell.of("live") : new Cell("stale", Style.WARNING);
    }

    private static String unlessZero(long unsigned) {
        return unsigned == 0 ? "" : Long.toUnsignedString(unsigned);
    }

    static Style style(Role role) {
        return switch (role) {
            case ROLE_PRIMARY -> Style.GOOD;
            case ROLE_DRAINING, ROLE_UNELECTABLE -> Style.WARNING;
            case ROLE_SUPERSEDED -> Style.BAD;
            default -> Style.PLAIN;
        };
    }
}
