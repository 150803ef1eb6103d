package dev.coordinator.cli.daemon.service;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collections;
import java.util.List;

/** Counter of the crashes of one container. Its engine counts all restarts, also those after a run that has succeeded. */
final class ContainerRestarts {

    @FunctionalInterface
    interface ExitSource {
        /** Returns the statuses of at most this many of the latest runs. */
        List<Integer> last(int count) throws IOException;
    }

    private int restarts;
    private int crashes;

    /** Takes the count of the engine, and returns the crashes so far. A run whose status is unknown has crashed. */
    synchronized int crashes(int restartsNow, ExitSource exits) throws InterruptedIOException {
        int added = restartsNow - restarts;
        if (added > 0) {
            try {
                crashes += added - Collections.frequency(exits.last(added), 0);
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException noEvents) {
                crashes += added;
            }
        }
        restarts = restartsNow;
        return crashes;
    }
}
