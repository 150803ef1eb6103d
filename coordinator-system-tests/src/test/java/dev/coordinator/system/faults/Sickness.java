package dev.coordinator.system.faults;

/** Ways in which a node can run and yet not work. */
public enum Sickness {
    /** No write of entries, term or vote ends. */
    HUNG_DISK,
    /** Each such write needs a second. */
    SLOW_DISK,
    /** The apply thread stops while it holds the lock of the state. */
    BLOCKED_APPLY_THREAD,
    /** A thread stops while it holds the lock of the Raft library, which a hand-over needs. */
    BLOCKED_RAFT_LOCK,
    /** Nothing reads standard output, and its pipe is full. */
    BLOCKED_OUTPUT,
    /** The heap is almost full, and the collector runs all the time. */
    LACK_OF_MEMORY
}
