package dev.coordinator.job.internal;

/** Runs that the planner has found undone, and that operators must learn of. */
public sealed interface LostRuns {

    /** A run that has started, and whose end no primary has recorded. */
    record InterruptedRun(long due) implements LostRuns {}

    /** Due times that have passed without a run. */
    record MissedRuns(long firstDue, long lastDue, int count) implements LostRuns {}
}
