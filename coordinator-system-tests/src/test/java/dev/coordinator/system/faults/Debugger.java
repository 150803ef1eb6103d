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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Debugger of a node, which stops the threads that enter certain methods. A JVM accepts one debugger at a time, so all
 * {@link ThreadHolder}s of a node share this one. It is attached only while there is a holder.
 */
final class Debugger {

    private final String host;
    private final int port;
    private final Map<ThreadHolder, List<BreakpointRequest>> breakpoints = new HashMap<>();
    private Optional<VirtualMachine> attached = Optional.empty();

    Debugger(String host, int port) {
        this.host = host;
        this.port = port;
    }

    /** JVM option of a node that accepts this debugger. */
    String option() {
        return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=" + host + ":" + port;
    }

    /** @param methods each as {@code class#method}, of a class that the node has loaded */
    synchronized void add(ThreadHolder holder, List<String> methods) throws IOException {
        if (attached.isEmpty()) {
            VirtualMachine node = attach();
            attached = Optional.of(node);
            Threads.start("debugger", () -> passThreadsToHolders(node));
        }
        VirtualMachine node = attached.get();
        List<BreakpointRequest> requests = new ArrayList<>();
        breakpoints.put(holder, requests);
        for (String method : methods) {
            List<String> parts = List.of(method.split("#", 2));
            List<Method> found = node.classesByName(parts.get(0)).get(0).methodsByName(parts.get(1));
            assertThat(found).as(method).isNotEmpty();
            for (Method each : found) {
                BreakpointRequest request = node.eventRequestManager().createBreakpointRequest(each.location());
                request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
                request.putProperty(ThreadHolder.class, holder);
                request.enable();
                requests.add(request);
            }
        }
    }

    /** Blocks while the node is frozen. */
    synchronized void remove(ThreadHolder holder) {
        List<BreakpointRequest> requests = breakpoints.remove(holder);
        if (requests == null) {
            return;
        }
        VirtualMachine node = attached.orElseThrow();
        if (breakpoints.isEmpty()) {
            attached = Optional.empty();
            unlessEnded(node::dispose);
        } else {
            unlessEnded(() -> node.eventRequestManager().deleteEventRequests(requests));
        }
    }

    private VirtualMachine attach() throws IOException {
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

    /** A thread continues when each holder of its method has released it. Ends when the debugger is detached. */
    private static void passThreadsToHolders(VirtualMachine node) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                EventSet stopped = node.eventQueue().remove();
                CompletableFuture<?>[] releases = stopped.stream()
                        .filter(event -> event instanceof BreakpointEvent && event.request() != null)
                        .map(event -> ((ThreadHolder) event.request().getProperty(ThreadHolder.class)).hold())
                        .toArray(CompletableFuture<?>[]::new);
                var _ = CompletableFuture.allOf(releases).thenRun(() -> unlessEnded(stopped::resume));
            }
        } catch (InterruptedException | VMDisconnectedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private static void unlessEnded(Runnable command) {
        try {
            command.run();
        } catch (VMDisconnectedException ended) {
            return; // The node was killed, or has stopped itself.
        }
    }
}
