package dev.coordinator.lease;

import java.util.List;
import java.util.Optional;

/**
 * What operators request of the runs of a primary.
 *
 * @param holdForMillis how long it must start no run; 0 for no hold
 * @param noStandbyWithoutDoubt whether a handover would not help a primary that has a doubt
 * @param runsMayFinish whether a running job may delay the stop; empty unless the primary is asked to stop
 */
public record JobOrders(
        long holdForMillis, List<RunId> stops, boolean noStandbyWithoutDoubt, Optional<Boolean> runsMayFinish) {

    public static final JobOrders NONE = new JobOrders(0, List.of(), false, Optional.empty());

    public JobOrders {
        stops = List.copyOf(stops);
    }

    JobOrders withNoStandbyWithoutDoubt(boolean value) {
        return value == noStandbyWithoutDoubt ? this : new JobOrders(holdForMillis, stops, value, runsMayFinish);
    }

    JobOrders withRunsMayFinish(boolean value) {
        return new JobOrders(holdForMillis, stops, noStandbyWithoutDoubt, Optional.of(value));
    }

    /** A run of a job, by its due time in seconds since 1970. */
    public record RunId(String job, long due) {}
}
