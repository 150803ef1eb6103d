package dev.coordinator.server.raft;

import dev.coordinator.server.replication.FailStop;
import java.util.concurrent.atomic.AtomicBoolean;

/** Latch for a fatal error: set once and never reset. Once it is set the node applies no more entries. */
final class FatalErrorLatch {

    private final FailStop failStop;
    private final AtomicBoolean raised = new AtomicBoolean();

    FatalErrorLatch(FailStop failStop) {
        this.failStop = failStop;
    }

    void raise(String why, Throwable cause) {
        if (raised.compareAndSet(false, true)) {
            failStop.stop(why, cause);
        }
    }

    boolean isRaised() {
        return raised.get();
    }
}
