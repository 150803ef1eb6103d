package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Debugger that holds up each thread of a node that enters certain methods. The node's other threads continue. */
final class ThreadHolder implements AutoCloseable {

    private final VirtualMachine node;
    private final AtomicInteger calls = new AtomicInteger();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

    /** JVM option of a node that accepts this debugger. */
    static String option(String host, int port) {
        return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=" + host + ":" + port;
    }

    /**
     * @param delay of each call; until {@link #close} at most
     * @param methods each as {@code class#method}
     */
    ThreadHolder(String host, int port, Duration delay, String... methods) throws IOException {
        node = attach(host, port);
        threads.execute(() -> resumeEachAfter(delay));
        for (String method : methods) {
            List<String> parts = List.of(method.split("#", 2));
            List<Method> found = node.classesByName(parts.get(0)).get(0).methodsByName(parts.get(1));
            assertThat(found).as(method).isNotEmpty();
            for (Method each : found) {
                BreakpointRequest request = node.eventRequestManager().createBreakpointRequest(each.location());
                request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
                request.enable();
            }
        }
    }

    private static VirtualMachine attach(String host, int port) throws IOException {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        Map.of("hostname", host, "port", Integer.toString(port), "timeout", "30000")
                .forEach((name, value) ->
                        Objects.requireNonNull(arguments.get(name)).setValue(value));
        try {
            return connector.attach(arguments);
        } catch (IllegalConnectorArgumentsException wrong) {
            throw new IllegalStateException(wrong);
        }
    }

    private void resumeEachAfter(Duration delay) {
        try {
            while (!threads.isShutdown()) {
                EventSet held = node.eventQueue().remove();
                if (held.stream().anyMatch(BreakpointEvent.class::isInstance)) {
                    calls.incrementAndGet();
                }
                Future<?> unused = threads.schedule(held::resume, delay.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException | VMDisconnectedException | RejectedExecutionException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /** Number of calls that were held up. */
    int calls() {
        return calls.get();
    }

    /** Releases all threads. */
    @Override
    public void close() {
        threads.shutdownNow();
        try {
            node.dispose();
        } catch (VMDisconnectedException stopped) {
            return; // The node has stopped itself.
        }
    }
}
