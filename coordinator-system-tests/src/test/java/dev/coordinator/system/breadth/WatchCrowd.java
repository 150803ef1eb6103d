package dev.coordinator.system.breadth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.system.breadth.ApiConnection.WatchMessages;
import dev.coordinator.v1.WatchResponse.MessageCase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/** Many watches that begin together, as after the loss of a node. Each has a connection, and a thread that reads it. */
final class WatchCrowd implements AutoCloseable {

    private final List<ApiConnection> connections = new ArrayList<>();
    private final List<Thread> readers = new ArrayList<>();
    private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();
    private final LongAdder pools = new LongAdder();

    void begin(ApiInterface via, int watches, String prefix) throws Exception {
        for (int watch = 0; watch < watches; watch++) {
            ApiConnection connection = via.connect();
            connections.add(connection);
            readers.add(new Thread(() -> readFirstState(connection, prefix), "watcher"));
        }
        readers.forEach(Thread::start);
    }

    private void readFirstState(ApiConnection connection, String prefix) {
        try {
            WatchMessages messages = connection.watch(prefix);
            while (messages.next() == MessageCase.POOL) {
                pools.increment();
            }
        } catch (IOException failure) {
            failures.add(failure);
        }
    }

    /** Asserts that no watch has failed so far, and that pools have arrived. */
    void requireServed() {
        assertThat(failures).isEmpty();
        assertThat(pools.sum()).isPositive();
        System.out.println("BREADTH " + readers.size() + " watches have received " + pools + " pools");
    }

    @Override
    public void close() throws IOException {
        for (ApiConnection connection : connections) {
            connection.close();
        }
        readers.forEach(Uninterruptibles::joinUninterruptibly);
    }
}
