package dev.coordinator.client.fencing;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Checks that the tests of a class leave no thread of a server, an executor, a database or the client alive. */
final class NothingLeftRunning implements BeforeAllCallback, AfterAllCallback {

    private static final List<String> OURS = List.of("HTTP-Dispatcher", "fencing-", "coordinator-", "MVStore", "H2 ");

    /** Threads of the whole process, which end only after they were idle for some time. */
    private static final List<String> SHARED = List.of("coordinator-log", "coordinator-delays");

    private Set<Thread> earlier = Set.of();

    @Override
    public void beforeAll(ExtensionContext context) {
        earlier = Thread.getAllStackTraces().keySet();
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        List<Thread> started = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !earlier.contains(thread) && !SHARED.contains(thread.getName()))
                .filter(thread -> OURS.stream().anyMatch(thread.getName()::startsWith))
                .toList();
        for (Thread thread : started) {
            thread.join(PATIENCE.toMillis());
        }
        assertThat(started.stream().filter(Thread::isAlive)).isEmpty();
    }
}
