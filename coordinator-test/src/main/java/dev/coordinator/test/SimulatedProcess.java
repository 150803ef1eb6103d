package dev.coordinator.test;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.client.internal.SimulatedClient;
import dev.coordinator.client.internal.SimulatedClient.Network;
import dev.coordinator.client.internal.SimulatedClient.SimulationContext;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Process of the application with its client: its event loop, clock, threads and connection. */
final class SimulatedProcess implements EventLoop, Network {

    /** Time that a message needs. */
    static final Duration LATENCY = Duration.ofMillis(1);

    private final String name;
    private final VirtualTime time;
    private final Time realTime;
    private final SimulatedNode node;
    private final Coordinator client;
    private final Thread testThread = Thread.currentThread();
    private final List<TaskThread> taskThreads = new CopyOnWriteArrayList<>();
    private List<ProcessJob> postponed = new ArrayList<>();
    private boolean connected = true;
    private boolean frozen;
    private volatile boolean crashed;
    private volatile boolean closed;
    private boolean shutdown;

    SimulatedProcess(String name, VirtualTime time, SimulatedNode node, SimulatedDisk disk, long seed, Time realTime) {
        this.realTime = realTime;
        this.name = name;
        this.time = time;
        this.node = node;
        this.client = SimulatedClient.connect(new SimulationContext(
                new ProcessTime(),
                this,
                job -> add(Duration.ZERO, new ProcessJob(job)),
                task -> register(new TaskThread(task, realTime)),
                job -> register(TaskThread.ofJob(job, realTime)),
                this,
                (directory, pool, instanceId) -> disk.lock(this, directory, pool, instanceId),
                seed));
    }

    /** Job of this process, which can be cancelled. */
    private static final class ProcessJob extends CompletableFuture<Void> {

        private final Runnable action;

        ProcessJob(Runnable action) {
            this.action = action;
        }
    }

    String name() {
        return name;
    }

    /** Reason why a process can't react to the cluster, and the call that ends it. */
    enum InjectedFault {
        CRASHED("has crashed", "client"),
        FROZEN("is frozen", "wake"),
        DISCONNECTED("has no connection", "restoreConnection");

        private final String description;
        private final String remedy;

        InjectedFault(String description, String remedy) {
            this.description = description;
            this.remedy = remedy;
        }

        String remedy() {
            return remedy;
        }

        @Override
        public String toString() {
            return description;
        }
    }

    Coordinator client() {
        return client;
    }

    void setConnected(boolean connected) {
        this.connected = connected;
    }

    void freeze() {
        frozen = true;
    }

    void wake() {
        frozen = false;
        List<ProcessJob> late = postponed;
        postponed = new ArrayList<>();
        late.forEach(job -> add(Duration.ZERO, job));
    }

    /** Ends the process. Threads can't be ended, so tasks are interrupted. */
    void crash() {
        crashed = true;
        taskThreads.forEach(TaskThread::interrupt);
    }

    /** Why the process can't react to the cluster at the moment; empty: it can. */
    Optional<InjectedFault> fault() {
        if (crashed) {
            return Optional.of(InjectedFault.CRASHED);
        }
        if (frozen) {
            return Optional.of(InjectedFault.FROZEN);
        }
        return connected ? Optional.empty() : Optional.of(InjectedFault.DISCONNECTED);
    }

    /** Whether the application has closed the client. */
    boolean isClosed() {
        return closed;
    }

    /** Waits for threads whose next step follows at once. */
    void awaitTasks() {
        taskThreads.forEach(thread -> {
            if (thread.awaitNextStep()) {
                taskThreads.remove(thread);
            }
        });
    }

    @Override
    public void execute(Runnable job) {
        var _ = schedule(Duration.ZERO, job);
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable job) {
        ProcessJob scheduled = new ProcessJob(() -> {
            if (!shutdown) {
                job.run();
            }
        });
        add(delay, scheduled);
        return scheduled;
    }

    @Override
    public void shutdown() {
        closed = true;
        execute(() -> shutdown = true);
    }

    @Override
    public void await(CompletableFuture<?> completed, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (crashed) {
            return;
        }
        if (Thread.currentThread() instanceof TaskThread thread && taskThreads.contains(thread)) {
            thread.await(completed);
            return;
        }
        if (frozen) {
            throw new IllegalStateException("the client \"" + name
                    + "\" can't be closed, and can't write checkpoints, while it is frozen: call wake(\"" + name
                    + "\") first");
        }
        time.run(timeout, completed::isDone);
        if (!completed.isDone()) {
            throw new TimeoutException();
        }
    }

    @Override
    public void awaitInJob(CompletableFuture<?> completed, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!testThread.equals(Thread.currentThread())) {
            realTime.get(completed, timeout);
        } else if (!frozen) {
            await(completed, timeout);
        }
    }

    @Override
    public boolean isSimulated() {
        return true;
    }

    private void add(Duration delay, ProcessJob job) {
        time.add(delay, () -> run(job));
    }

    private void run(ProcessJob job) {
        if (frozen && !crashed) {
            postponed.add(job);
        } else if (!crashed && !job.isCancelled()) {
            job.action.run();
        }
    }

    private Thread register(TaskThread thread) {
        taskThreads.add(thread);
        return thread;
    }

    @Override
    public Call open(String method, Responses responses) {
        SimulatedConnection connection = new SimulatedConnection(responses);
        Consumer<byte[]> requests = node.open(method, this, connection);
        return new Call() {
            @Override
            public void send(byte[] request) {
                transmit(() -> requests.accept(request));
            }

            @Override
            public void cancel() {
                connection.cancelled = true;
            }
        };
    }

    private void transmit(Runnable arrival) {
        if (connected) {
            time.add(LATENCY, () -> {
                if (connected) {
                    arrival.run();
                }
            });
        }
    }

    /** The simulated time as the client sees it. The client only reads the clocks, and waits on its event loop. */
    private final class ProcessTime implements Time {

        @Override
        public long nanoTime() {
            if (Thread.currentThread() instanceof TaskThread thread) {
                // The client reads the clock to decide whether a task may start.
                thread.setStarted();
            }
            if (crashed) {
                throw new UncheckedIOException(new IOException("the process " + name + " has crashed"));
            }
            return time.nanos();
        }

        @Override
        public Instant instant() {
            return time.instant();
        }

        @Override
        public void sleep(Duration duration) {
            throw notSimulated();
        }

        @Override
        public boolean await(Duration timeout, TimedWait wait) {
            throw notSimulated();
        }

        @Override
        public void waitOn(Object monitor, Duration timeout) {
            throw notSimulated();
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable task) {
            throw notSimulated();
        }

        @Override
        public ScheduledExecutorService newScheduler(ThreadFactory threads) {
            throw notSimulated();
        }

        private UnsupportedOperationException notSimulated() {
            return new UnsupportedOperationException("only the clocks are simulated");
        }
    }

    /** Connection that delivers the responses to a call. */
    private final class SimulatedConnection implements Responses {

        private final Responses responses;
        private boolean cancelled;

        SimulatedConnection(Responses responses) {
            this.responses = responses;
        }

        @Override
        public void received(byte[] response) {
            deliver(() -> responses.received(response));
        }

        @Override
        public void ended(byte[] status) {
            deliver(() -> responses.ended(status));
        }

        private void deliver(Runnable response) {
            transmit(() -> run(new ProcessJob(() -> {
                if (!cancelled) {
                    response.run();
                }
            })));
        }
    }
}
