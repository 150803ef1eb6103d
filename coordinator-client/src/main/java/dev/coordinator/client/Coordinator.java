package dev.coordinator.client;

import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.time.Time;
import dev.coordinator.v1.WorkReport;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Connection to a Coordinator cluster. One connection serves all memberships of a process, up to 10000.
 *
 * <pre>{@code
 * Coordinator coordinator = Coordinator.connect("n1:7400", "n2:7400", "n3:7400");
 * Membership membership = coordinator.join(Member.of("billing", "billing-1"));
 * if (membership.isPrimary()) {
 *     // Only one instance of the pool "billing" gets here at a time.
 * }
 * }</pre>
 *
 * <p>The client uses one stream to one node, and switches to another node when responses stop. It retries until it is
 * closed. A shutdown hook closes it. It keeps the process alive only while it has a scheduled job, and listeners are never
 * called on a network thread. Thread-safe.
 */
public final class Coordinator implements AutoCloseable {

    private static final int MAX_MEMBERSHIPS = 10_000;
    private static final Duration MAX_LOG_WAIT = Duration.ofMillis(500);
    private static final PrimaryListener NO_LISTENER = new PrimaryListener() {
        @Override
        public void onPrimary(Epoch epoch) {}

        @Override
        public void onStandby(StandbyReason reason) {}
    };

    private final Map<String, DefaultMembership> memberships = new ConcurrentHashMap<>();
    /** Superseded memberships that are still leaving, while the application has joined again. */
    private final Set<DefaultMembership> replaced = ConcurrentHashMap.newKeySet();

    private final EventLoop eventLoop;
    private final ConnectionManager connectionManager;
    private final ExecutorService callbackThreads = newCallbackThreads();
    private final DefaultMembership.ClientContext clientContext;
    private volatile Optional<Thread> shutdownHook = Optional.empty();
    private boolean closed;

    Coordinator(CoordinatorBuilder settings, ClientSites sites, EventLoop eventLoop, Random random) {
        this.eventLoop = eventLoop;
        this.connectionManager = settings.connectionManager(eventLoop, random, new MembershipDispatcher());
        Executor callbacks = settings.callbacks().orElse(callbackThreads);
        this.clientContext = new DefaultMembership.ClientContext(
                settings.clock(),
                settings.time(),
                settings.host(),
                sites,
                eventLoop,
                connectionManager,
                settings.backoffPolicy(random),
                callbacks,
                settings.simulatedCallbacks().orElse(this::runOnOwnThread),
                settings.taskThreads(),
                settings.jobThreads(),
                settings.closeTimeout(),
                this::forget);
    }

    /**
     * Connects with the default settings: plaintext, no token. Doesn't wait for a node; the client connects in the
     * background.
     *
     * @param endpoints {@code host:port} of each node, in any form that {@link Endpoint#parseAll} accepts
     * @throws IllegalArgumentException if an endpoint is malformed
     * @throws IllegalStateException if the versions of gRPC, Netty and Protocol Buffers on the class path don't work
     *     together
     */
    public static Coordinator connect(String... endpoints) {
        return to(Endpoint.parseAll(endpoints)).connect();
    }

    /**
     * Returns a client without a cluster, for development: <b>every instance is primary</b> while it is electable.
     * Epochs begin at the wall clock in microseconds, and there are no signed tokens.
     */
    public static Coordinator standalone() {
        new BackgroundLog(Coordinator.class)
                .log(Level.WARNING, "standalone: there is no cluster, and every instance is primary");
        return ClientTime.standaloneBuilder(Time.system()).closeAtExit(true).connect();
    }

    /**
     * Returns a builder, for TLS, a token or other timeouts:
     *
     * <pre>{@code
     * Coordinator coordinator = Coordinator.to(Endpoint.parseAll("n1:7400,n2:7400,n3:7400"))
     *         .tls(ClientTls.trusting(Path.of("ca.crt")))
     *         .token(ClientToken.inFile(Path.of("token")))
     *         .connect();
     * }</pre>
     *
     * @throws IllegalArgumentException if there are no endpoints, or more than 64
     */
    public static CoordinatorBuilder to(List<Endpoint> endpoints) {
        return new CoordinatorBuilder(endpoints);
    }

    /**
     * Returns a builder that has the endpoints, the CA and the token of a connection file:
     *
     * <pre>{@code
     * Coordinator coordinator = Coordinator.to(ConnectionFile.fromEnvironment()).connect();
     * }</pre>
     *
     * @throws IllegalArgumentException if the CA's certificate in the file is damaged
     */
    public static CoordinatorBuilder to(ConnectionFile file) {
        return to(file.endpoints()).tls(file.tls()).token(file.token()).sitesFrom(file);
    }

    /**
     * Joins a pool without a listener: for applications that call {@link Membership#isPrimary()} or {@link
     * Membership#whilePrimary}.
     *
     * @throws IllegalArgumentException if this client has already joined as that instance
     * @throws IllegalStateException if this client is closed or has 10000 memberships, or if another process with this
     *     instance id has locked the member's state directory
     */
    public Membership join(Member member) {
        return join(member, NO_LISTENER);
    }

    /**
     * Joins a pool as one of its instances, and notifies the listener when the instance becomes primary and when it
     * must stop.
     *
     * <pre>{@code
     * coordinator.join(Member.of("billing", "billing-1"), new PrimaryListener() {
     *     public void onPrimary(Epoch epoch) {
     *         consumer.start(epoch.number());
     *     }
     *
     *     public void onStandby(StandbyReason reason) {
     *         consumer.stopAndWait();
     *     }
     * });
     * }</pre>
     *
     * <p>Waits only for the member's state directory, if it has one. The first check-in is sent in the background.
     *
     * @throws IllegalArgumentException if this client has already joined as that instance
     * @throws IllegalStateException if this client is closed or has 10000 memberships, or if another process with this
     *     instance id has locked the member's state directory
     */
    public Membership join(Member member, PrimaryListener listener) {
        return join(member, Incarnation.random(), listener);
    }

    /**
     * Joins a pool with a given incarnation, which can replace earlier processes of the same instance that are
     * certainly dead. Most applications don't need this; see {@link Incarnation}.
     *
     * @throws IllegalArgumentException if this client has already joined as that instance
     * @throws IllegalStateException if this client is closed or has 10000 memberships, or if another process with this
     *     instance id has locked the member's state directory
     */
    public Membership join(Member member, Incarnation incarnation, PrimaryListener listener) {
        return join(member, incarnation, listener, WorkReport.getDefaultInstance());
    }

    Membership join(Member member, Incarnation incarnation, PrimaryListener listener, WorkReport work) {
        Member labelled = clientContext.sites().labelled(member);
        InstanceIncarnation instanceIncarnation =
                new InstanceIncarnation(member.pool(), member.instanceId(), incarnation.number());
        requireRoomFor(instanceIncarnation);
        // Outside of the lock, because it waits for the disk.
        RecordedIncarnation recordedIncarnation = RecordedIncarnation.begin(
                member, incarnation, clientContext.host().stateStore(), clientContext.ownThreads());
        DefaultMembership membership = new DefaultMembership(
                instanceIncarnation,
                recordedIncarnation,
                new ReportedState(labelled, Optional.empty()).withWork(work),
                listener,
                clientContext);
        try {
            add(membership);
        } catch (RuntimeException e) {
            var _ = recordedIncarnation.end();
            throw e;
        }
        eventLoop.execute(() -> connectionManager.prefer(clientContext.sites().nodesNear(labelled)));
        membership.start();
        return membership;
    }

    private void add(DefaultMembership membership) {
        InstanceIncarnation instanceIncarnation = membership.instanceIncarnation();
        synchronized (memberships) {
            requireRoomFor(instanceIncarnation);
            DefaultMembership earlier = memberships.put(key(instanceIncarnation), membership);
            if (earlier != null) {
                replaced.add(earlier);
                var _ = earlier.termination().thenRun(() -> replaced.remove(earlier));
            }
        }
    }

    private void requireRoomFor(InstanceIncarnation instanceIncarnation) {
        synchronized (memberships) {
            if (closed || memberships.size() == MAX_MEMBERSHIPS) {
                throw new IllegalStateException(
                        closed ? "the client is closed" : "a client has at most " + MAX_MEMBERSHIPS + " memberships");
            }
            DefaultMembership earlier = memberships.get(key(instanceIncarnation));
            if (earlier != null && earlier.status().role() != MemberRole.SUPERSEDED) {
                throw new IllegalArgumentException("this client has already joined as " + instanceIncarnation);
            }
        }
    }

    /**
     * Closes all memberships at the same time, each as {@link Membership#close()} does, and then the connection. Safe
     * to repeat.
     */
    @Override
    public void close() {
        synchronized (memberships) {
            closed = true;
        }
        List<DefaultMembership> open =
                Stream.concat(memberships.values().stream(), replaced.stream()).toList();
        open.forEach(DefaultMembership::beginLeave);
        boolean fromInside = open.stream().anyMatch(DefaultMembership::isCallbackThread);
        if (fromInside) {
            CompletableFuture<?>[] ends =
                    open.stream().map(DefaultMembership::termination).toArray(CompletableFuture<?>[]::new);
            var _ = CompletableFuture.allOf(ends).thenRun(this::shutdown);
        } else {
            open.forEach(DefaultMembership::awaitTermination);
            if (!open.isEmpty() && JdkLog.isProcessExiting()) {
                awaitLog();
            }
            shutdown();
        }
    }

    /** The process doesn't wait for the thread of the log. */
    private void awaitLog() {
        try {
            eventLoop.await(BackgroundLog.flush(), MAX_LOG_WAIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | OutOfMemoryError e) {
            // The log is blocked, or has no thread. The process must exit all the same.
        }
    }

    void closeAtExit() {
        Thread hook = Thread.ofPlatform().name("coordinator-shutdown").unstarted(this::close);
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            shutdownHook = Optional.of(hook);
        } catch (IllegalStateException exiting) {
            // A hook of the application has created this client, and must close it.
        }
    }

    private void shutdown() {
        try {
            shutdownHook.ifPresent(Runtime.getRuntime()::removeShutdownHook);
        } catch (IllegalStateException exiting) {
            // The hook runs already.
        }
        eventLoop.execute(connectionManager::close);
        eventLoop.shutdown();
        callbackThreads.shutdown();
    }

    /** Not on the application's executor, whose only thread may wait for this job. */
    private void runOnOwnThread(Runnable job) {
        try {
            callbackThreads.execute(job);
        } catch (RejectedExecutionException | OutOfMemoryError e) { // The client is closed, or can't create a thread.
            job.run();
        }
    }

    private void forget(DefaultMembership membership) {
        memberships.remove(key(membership.instanceIncarnation()), membership);
    }

    private static String key(InstanceIncarnation instance) {
        return key(instance.pool(), instance.instanceId());
    }

    /** Names contain no spaces, so the key is unambiguous. */
    private static String key(String pool, String instanceId) {
        return pool + " " + instanceId;
    }

    private static ExecutorService newCallbackThreads() {
        return new ThreadPoolExecutor(
                0,
                MAX_MEMBERSHIPS,
                10,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name("coordinator-callback").daemon().factory());
    }

    private final class MembershipDispatcher implements ConnectionManager.MembershipCallbacks {

        @Override
        public void nudgeReceived(String pool, String instanceId) {
            DefaultMembership membership = memberships.get(key(pool, instanceId));
            if (membership != null) {
                membership.handleNudge();
            }
        }

        @Override
        public void connectionReplaced() {
            // Queued, not called directly: a membership may be in the middle of sending a request.
            memberships.values().forEach(membership -> eventLoop.execute(membership::handleReconnect));
        }
    }
}
