package dev.coordinator.lease;

import java.util.List;
import java.util.Optional;

/**
 * What operators request of the runs of a primary.
 *
 * @param holdForMillis how long it must start no run; 0 for no hold
 * @param noStandbyWithoutDoubt whether a handover would not help a primary that has a doubt
 * @param runsMayFinish whether a running job may delay the stop; empty unless the primary is asked to stop
 * @param givesWay whether it is asked to stop only because a part of its work keeps failing
 * @param revision differs after each of an operator's changes of the checkpoints; 0 if there was none of late
 */
public record JobOrders(
        long holdForMillis,
        List<RunId> stops,
        boolean noStandbyWithoutDoubt,
        Optional<Boolean> runsMayFinish,
        boolean givesWay,
        long revision) {

    public static final JobOrders NONE = new JobOrders(0, List.of(), false, Optional.empty(), false, 0);

    public JobOrders {
        stops = List.copyOf(stops);
    }

    JobOrders withNoStandbyWithoutDoubt(boolean value) {
        return value == noStandbyWithoutDoubt
                ? this
                : new JobOrders(holdForMillis, stops, value, runsMayFinish, givesWay, revision);
    }

    JobOrders withStop(boolean mayFinish, boolean isGivingWay) {
        return new JobOrders(
                holdForMillis, stops, noStandbyWithoutDoubt, Optional.of(mayFinish), isGivingWay, revision);
    }

    JobOrders withRevision(long value) {
        return new JobOrders(holdForMillis, stops, noStandbyWithoutDoubt, runsMayFinish, givesWay, value);
    }

    /** A run of a job, by its due time in seconds since 1970. */
    public record RunId(String job, long due) {}
}
