package dev.coordinator.lease;

import java.util.List;

/**
 * What operators request of the runs of a primary.
 *
 * @param holdForMillis how long it must start no run; 0 for no hold
 * @param noStandbyWithoutDoubt whether a handover would not help a primary that has a doubt
 */
public record JobOrders(long holdForMillis, List<RunId> stops, boolean noStandbyWithoutDoubt) {

    public static final JobOrders NONE = new JobOrders(0, List.of(), false);

    public JobOrders {
        stops = List.copyOf(stops);
    }

    JobOrders withNoStandbyWithoutDoubt(boolean value) {
        return value == noStandbyWithoutDoubt ? this : new JobOrders(holdForMillis, stops, value);
    }

    /** A run of a job, by its due time in seconds since 1970. */
    public record RunId(String job, long due) {}
}
