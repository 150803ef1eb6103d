package dev.coordinator.system.compatibility;

/** Row of the contract for work in {@code docs/concepts.md}. */
enum WorkRule {
    FAILED_WORK_FAILS_ITS_TERM(1),
    FAILING_JOB_GIVES_WAY(2),
    PLANNED_MOVE_WAITS(3),
    RUNNING_WORK_KEEPS_THE_LEASE(4),
    INTERRUPTED_JOB_IS_UNFINISHED(5),
    DUE_RUN_IS_DONE_OR_REPORTED(6),
    CALLER_LEARNS_OF_A_SKIP(7),
    ERROR_TEXT_STAYS_ON_THE_HOST(8),
    KNOWN_HARM_IS_REFUSED(9);

    private final int row;

    WorkRule(int row) {
        this.row = row;
    }

    int row() {
        return row;
    }
}
