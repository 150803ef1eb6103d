package dev.coordinator.host.agent;

import dev.coordinator.v1.ProcessIdentity;
import io.netty.channel.Channel;

/** The kernel's knowledge of processes: which one has connected, and when it exits. Thread-safe. */
interface ProcessMonitor extends AutoCloseable {

    /** Result of {@link #peerOf} if the kernel can't be asked. */
    int UNKNOWN_PEER = -1;

    /** Returns the id of the process that has connected to a Unix domain socket; 0 if the agent can't see it. */
    int peerOf(Channel connection);

    /**
     * Watches a process, if it is the one that the caller has stated.
     *
     * @param pid a result of {@link #peerOf}
     * @param onExit runs at most once, on another thread, after all threads of the process have exited
     */
    ExitSubscription watch(int pid, ProcessIdentity stated, Runnable onExit) throws UnwatchableException;

    /** Ends all subscriptions. */
    @Override
    void close();

    /** Watch of one process. */
    interface ExitSubscription {

        /** Frees its resources. Idempotent. An exit that was just noticed may still be delivered. */
        void cancel();
    }

    /** A process can't be watched. The message tells the application's developer why, and what would change that. */
    final class UnwatchableException extends Exception {

        private final boolean isPeerGone;

        UnwatchableException(String problem) {
            this(problem, false);
        }

        private UnwatchableException(String problem, boolean isPeerGone) {
            super(problem, null, false, false);
            this.isPeerGone = isPeerGone;
        }

        /** The process that has connected no longer exists. That proves nothing: it may not be the sender. */
        static UnwatchableException peerGone() {
            return new UnwatchableException(
                    "the process that opened this connection has exited. After a fork, open a new connection", true);
        }

        boolean isPeerGone() {
            return isPeerGone;
        }

        String problem() {
            return String.valueOf(getMessage());
        }
    }

    /** Monitor of an agent that can't watch any process. */
    record Unavailable(String problem) implements ProcessMonitor {

        @Override
        public int peerOf(Channel connection) {
            return 0;
        }

        @Override
        public ExitSubscription watch(int pid, ProcessIdentity stated, Runnable onExit) throws UnwatchableException {
            throw new UnwatchableException(problem);
        }

        @Override
        public void close() {}
    }
}
