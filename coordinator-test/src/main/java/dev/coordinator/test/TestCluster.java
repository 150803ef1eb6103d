package dev.coordinator.test;

import dev.coordinator.client.Coordinator;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Cluster inside a unit test, for tests of what an application does when it becomes primary and when it no longer is.
 *
 * <pre>{@code
 * try (TestCluster cluster = new TestCluster()) {
 *     Membership a = cluster.client("a").join(Member.of("billing", "a"), listener);
 *     Membership b = cluster.client("b").join(Member.of("billing", "b"), otherListener);
 *     cluster.advance(Duration.ofSeconds(1));   // a is primary
 *
 *     cluster.loseConnection("a");
 *     cluster.advance(Duration.ofMinutes(3));   // a has stopped, then b has become primary
 * }
 * }</pre>
 *
 * <p>With JUnit, use {@link TestClusterExtension}, which closes the cluster after each test.
 *
 * <p><b>Time passes only in {@link #advance} and {@link #makePrimary}</b>, and while a client is being closed or the
 * test writes checkpoints. These calls run the listeners on the thread of the test, in the same order as a real cluster
 * would, and return when all listeners have returned. So a test needs no waiting, and has the same result each time. To
 * simulate a slow listener, call {@link #advance} inside it.
 *
 * <p>Time also passes if the test calls {@code waitForRole} before the instance knows its role. On
 * another thread, that call waits up to 10 s for the test to move the time. The Spring starter doesn't wait for the role
 * in this cluster.
 *
 * <p>Tasks of {@link dev.coordinator.client.Membership#whilePrimary} have threads of their own and run in real time.
 * When {@code advance} returns, tasks that may run have been started, and those that must stop have ended. Wait for
 * anything that they do in between, for example with a {@link java.util.concurrent.BlockingQueue}.
 *
 * <p>Scheduled jobs follow the simulated clock, {@link #now}. Time stands still while a job runs, so the runs that were due
 * have ended when {@code advance} returns. To simulate a long run, let the job call {@link #sleep}.
 *
 * <p>Each name stands for one process of the application with one client. Use the cluster on one thread.
 */
public sealed class TestCluster implements AutoCloseable permits TestClusterExtension {

    /** Time in which a request and its response arrive, and what follows from them. */
    private static final Duration ROUND_TRIP = SimulatedProcess.LATENCY.multipliedBy(4);

    private static final Duration MAX_SWITCHOVER = Duration.ofMinutes(5);
    private static final Duration MAX_REAL_WAIT = Duration.ofSeconds(30);

    /** Creates a pool, and changes none of its settings. */
    private static final SettingsOverrides KEEPS_POOL = SettingsOverrides.NONE.with(PoolSetting.MIN_CANDIDATES, 1);

    /** Limits the waits for the application's threads, which the simulation doesn't control. */
    private final Time realTime = Time.system();

    private final VirtualTime time = new VirtualTime(this::awaitTasks, realTime);
    private final Random random;
    private final SimulatedNode node;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final Map<String, SimulatedProcess> processes = new LinkedHashMap<>();
    private final List<SimulatedProcess> started = new ArrayList<>();
    private final List<String> timeline = new ArrayList<>();
    private boolean closed;

    /** Creates a cluster without pools. */
    public TestCluster() {
        this(0);
    }

    /**
     * Creates a cluster with this seed for its random numbers. They vary the moments at which clients check in and
     * retry. The same seed always gives the same result.
     */
    public TestCluster(long seed) {
        this.random = new Random(seed);
        this.node = new SimulatedNode(time, random, this::record);
    }

    /**
     * Returns the client of a process. Give it to your application, which uses it like any other client. After a crash,
     * or when the application has closed its client, this is a new one, as in a restarted process.
     */
    public Coordinator client(String name) {
        checkOpen();
        SimulatedProcess process = processes.get(name);
        if (process == null || process.isClosed()) {
            process = new SimulatedProcess(name, time, node, disk, random.nextLong(), realTime);
            processes.put(name, process);
            started.add(process);
        }
        return process.client();
    }

    /**
     * Lets simulated time pass. Clients check in, leases expire and listeners are called as they would in that time.
     */
    public void advance(Duration duration) {
        checkOpen();
        if (duration.isNegative()) {
            throw new IllegalArgumentException("time can't go back: " + duration);
        }
        if (Thread.currentThread() instanceof TaskThread) {
            throw new IllegalStateException("a task or a job can't call advance(). To let it take time, call sleep()");
        }
        time.run(duration, () -> false);
    }

    /** Returns the simulated wall clock, by which jobs are due. It begins at 2000-01-01T00:00:00Z. */
    public Instant now() {
        return time.instant();
    }

    /**
     * Blocks a job or a task until the test has advanced the time by this much.
     *
     * @throws InterruptedException if the client interrupts the thread meanwhile
     * @throws IllegalStateException on any other thread
     */
    public void sleep(Duration duration) throws InterruptedException {
        if (!(Thread.currentThread() instanceof TaskThread thread)) {
            throw new IllegalStateException(
                    "only a job or a task can call sleep(). A test or a listener calls advance()");
        }
        thread.sleep(time, duration);
    }

    /**
     * Lets time pass about as fast as real time until a condition is met. Use it to wait for a task of {@code
     * whilePrimary} that writes checkpoints: its writes complete only while time passes.
     *
     * @throws IllegalStateException after 30 seconds
     */
    public void advanceUntil(BooleanSupplier condition) {
        long begin = realTime.nanoTime();
        while (!condition.getAsBoolean()) {
            if (realTime.nanoTime() - begin > MAX_REAL_WAIT.toNanos()) {
                throw new IllegalStateException(
                        "the condition isn't met after " + MAX_REAL_WAIT.toSeconds() + " s of real time");
            }
            advance(SimulatedProcess.LATENCY);
            try {
                realTime.sleep(SimulatedProcess.LATENCY);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns the checkpoints of a pool, as the cluster has stored them. */
    public Map<String, String> checkpoints(String pool) {
        return node.checkpoints(new PoolName(pool));
    }

    /**
     * Sets checkpoints as an operator does, also before any instance has joined. An empty value removes its name.
     *
     * @throws IllegalArgumentException if a real cluster would reject them
     */
    public void setCheckpoints(String pool, Map<String, String> values) {
        requireNodes();
        Command update =
                new Command.UpdateCheckpoints(new PoolName(pool), new TreeMap<>(values), false, Requester.NONE);
        CommandResult result = node.decide(update);
        if (result instanceof CommandResult.Rejected rejected && rejected.reason() == RejectionReason.UNKNOWN_POOL) {
            node.decide(new Command.SetPoolSettings(new PoolName(pool), KEEPS_POOL, Requester.NONE));
            result = node.decide(update);
        }
        if (result instanceof CommandResult.Rejected rejected) {
            throw new IllegalArgumentException("the cluster rejects these checkpoints: " + describe(rejected));
        }
    }

    /**
     * Makes a client the primary of each pool that it has joined, as an operator does with {@code coordctl switchover}:
     * the current primary stops first. Returns when the client is primary. Only as much time passes as that takes.
     *
     * @throws IllegalStateException if that is impossible; the message says why, and what to do
     */
    public void makePrimary(String client) {
        SimulatedProcess process = find(client);
        requireNodes();
        process.fault().ifPresent(why -> {
            throw new IllegalStateException("the client \"" + client + "\" can't become primary, because it " + why
                    + ": call " + why.remedy() + "(\"" + client + "\") first");
        });
        record(client + " is to be primary");
        time.run(ROUND_TRIP, () -> false);
        List<SimulatedNode.PoolInstance> instances = node.instancesOf(process);
        if (instances.isEmpty()) {
            throw new IllegalStateException("the client \"" + client + "\" has joined no pool: call client(\"" + client
                    + "\").join(Member.of(POOL, INSTANCE)) first");
        }
        instances.forEach(instance -> makePrimary(process, instance));
    }

    /**
     * Returns the name of the client that holds the lease of a pool, as the cluster sees it. The client may see it
     * differently: a primary without a connection stops before the cluster gives its lease to another one.
     */
    public Optional<String> primary(String pool) {
        return node.primary(new PoolName(pool)).map(SimulatedProcess::name);
    }

    /** Interrupts the connection of a client. The process continues to run, and no message reaches or leaves it. */
    public void loseConnection(String client) {
        find(client).setConnected(false);
        record(client + " loses its connection");
    }

    /** Ends {@link #loseConnection}. The client tries again within seconds. */
    public void restoreConnection(String client) {
        find(client).setConnected(true);
        record(client + " has a connection again");
    }

    /**
     * Freezes a process, like a suspended machine or a long garbage collection: its client does nothing, and no
     * listener is called. Threads of your application can't be frozen. A test can therefore call the application
     * meanwhile, to simulate a thread that continues before the client has noticed the pause.
     */
    public void freeze(String client) {
        find(client).freeze();
        record(client + " freezes");
    }

    /** Ends {@link #freeze}. With the next {@link #advance}, the client notices how much time has passed. */
    public void wake(String client) {
        find(client).wake();
        record(client + " wakes up");
    }

    /**
     * Ends a process without a chance to stop or to release anything. No listener is called, and tasks are interrupted.
     * {@link #client} starts the process again. A member with {@code endsWithProcess} loses its lease at once, as with
     * an agent. State directories are simulated in memory.
     */
    public void crash(String client) {
        SimulatedProcess process = find(client);
        process.crash();
        processes.remove(client);
        record(client + " crashes");
        disk.processEnded(process);
        node.processEnded(process);
    }

    /** Stops all nodes of the cluster. Leases that clients hold continue, but can't be renewed. */
    public void stopNodes() {
        checkOpen();
        node.stop();
        record("the nodes stop");
    }

    /** Starts the nodes again. */
    public void startNodes() {
        checkOpen();
        node.start();
        record("the nodes start");
    }

    /**
     * Changes the settings of a pool, as {@code coordctl pool set} does. By default, instances check in every 30
     * seconds, and a lease lasts 2 minutes.
     *
     * @throws IllegalArgumentException if a real cluster would reject these settings
     */
    public void setLease(String pool, Duration checkInInterval, Duration leaseTtl) {
        requireNodes();
        SettingsOverrides timing = SettingsOverrides.ofTiming(checkInInterval.toMillis(), leaseTtl.toMillis());
        CommandResult result = node.decide(new Command.SetPoolSettings(new PoolName(pool), timing, Requester.NONE));
        if (result instanceof CommandResult.Rejected rejected) {
            throw new IllegalArgumentException("the cluster rejects these settings: " + describe(rejected));
        }
    }

    /** Returns what has happened so far, one line for each change of a lease and each call of the test. */
    public List<String> timeline() {
        return List.copyOf(timeline);
    }

    /** Closes all clients, which stops the application, and ends the cluster. Safe to repeat. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        try {
            node.start();
            List<SimulatedProcess> running = List.copyOf(processes.values());
            running.forEach(process -> {
                process.setConnected(true);
                process.wake();
            });
            running.forEach(process -> process.client().close());
        } finally {
            closed = true;
        }
    }

    /** Applies an operator's request, and doesn't wait for its effect. */
    CommandResult operate(String pool, Operation operation) {
        return node.operate(new PoolName(pool), operation);
    }

    private void makePrimary(SimulatedProcess process, SimulatedNode.PoolInstance instance) {
        if (node.primary(instance.pool()).filter(process::equals).isPresent()) {
            return;
        }
        node.primary(instance.pool())
                .ifPresent(primary -> primary.fault().ifPresent(why -> {
                    throw new IllegalStateException(
                            "the client \"" + primary.name() + "\" is primary and can't hand over," + " because it "
                                    + why + ": let its lease end first, with advance(Duration.ofMinutes(3))");
                }));
        Optional<InstanceId> to = Optional.of(instance.instance());
        CommandResult result = node.operate(instance.pool(), new Operation.Switchover(to));
        if (result instanceof CommandResult.Rejected rejected && rejected.reason() == RejectionReason.NO_PRIMARY) {
            result = node.operate(instance.pool(), new Operation.Failover(to, false));
        }
        if (result instanceof CommandResult.Rejected rejected) {
            throw new IllegalStateException("the client \"" + process.name() + "\" can't become primary of "
                    + instance.pool().value() + ": " + describe(rejected));
        }
        time.run(
                MAX_SWITCHOVER,
                () -> node.primary(instance.pool()).filter(process::equals).isPresent());
        if (node.primary(instance.pool()).filter(process::equals).isEmpty()) {
            throw new IllegalStateException("the client \"" + process.name() + "\" has not become primary of "
                    + instance.pool().value() + ". This has happened:\n" + String.join("\n", timeline));
        }
        time.run(ROUND_TRIP, () -> false);
    }

    private static String describe(CommandResult.Rejected rejected) {
        return rejected.reason()
                + rejected.violations().stream()
                        .map(rule -> ", " + rule.field() + " must be " + rule.limit() + ", not " + rule.value())
                        .collect(Collectors.joining());
    }

    private void requireNodes() {
        checkOpen();
        if (node.isStopped()) {
            throw new IllegalStateException("the nodes are stopped: call startNodes() first");
        }
    }

    private SimulatedProcess find(String client) {
        checkOpen();
        SimulatedProcess process = processes.get(client);
        if (process == null) {
            throw new IllegalArgumentException("there is no client \"" + client + "\", only " + processes.keySet()
                    + ": call client(\"" + client + "\") first");
        }
        return process;
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("this cluster is closed. Each test needs a new one, so a field with"
                    + " @RegisterExtension must not be static");
        }
    }

    private void awaitTasks() {
        List.copyOf(started).forEach(SimulatedProcess::awaitTasks);
    }

    private void record(Change change) {
        record("%s %s cause=%s%s%s%s%s"
                .formatted(
                        change.pool().value(),
                        change.kind(),
                        change.cause(),
                        change.from().map(id -> " from=" + id.value()).orElse(""),
                        change.to().map(id -> " to=" + id.value()).orElse(""),
                        change.epoch() == 0 ? "" : " epoch=" + change.epoch(),
                        change.job()
                                .map(run -> " job=" + run.job() + " " + run.outcome())
                                .orElse("")));
    }

    private void record(String event) {
        timeline.add(String.format(Locale.ROOT, "%10.3f s  %s", time.nanos() / 1e9, event));
    }
}
