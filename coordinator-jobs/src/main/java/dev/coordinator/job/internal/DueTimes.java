package dev.coordinator.job.internal;

/** The times at which a job is due. */
public interface DueTimes {

    /** Returns the first due time after this one. */
    long after(long seconds);
}
