package dev.coordinator.lease;

import java.util.List;

/**
 * What operators request of the runs of a primary.
 *
 * @param holdForMillis how long it must start no run; 0 for no hold
 */
public record JobOrders(long holdForMillis, List<RunId> stops) {

    public static final JobOrders NONE = new JobOrders(0, List.of());

    public JobOrders {
        stops = List.copyOf(stops);
    }

    /** A run of a job, by its due time in seconds since 1970. */
    public record RunId(String job, long due) {}
}
