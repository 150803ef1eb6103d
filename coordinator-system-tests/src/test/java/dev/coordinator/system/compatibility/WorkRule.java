package dev.coordinator.system.compatibility;

/** Row of the contract for work in {@code docs/concepts.md}. */
enum WorkRule {
    FAILED_WORK_FAILS_ITS_TERM,
    FAILING_JOB_GIVES_WAY,
    PLANNED_MOVE_WAITS,
    RUNNING_WORK_KEEPS_THE_LEASE,
    INTERRUPTED_JOB_IS_UNFINISHED,
    DUE_RUN_IS_DONE_OR_REPORTED,
    CALLER_LEARNS_OF_A_SKIP,
    ERROR_TEXT_STAYS_ON_THE_HOST,
    KNOWN_HARM_IS_REFUSED;

    int row() {
        return ordinal() + 1;
    }
}
