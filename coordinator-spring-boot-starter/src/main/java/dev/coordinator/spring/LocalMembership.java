package dev.coordinator.spring;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.PrimaryTask;
import dev.coordinator.client.Registration;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Membership without a cluster, for local development: primary from {@link #grant} to {@link #close}. Its epoch is 1, so
 * resources that have seen a real epoch reject its writes. Work that misses its progress deadline is stopped, and starts
 * again in the same epoch.
 */
final class LocalMembership implements Membership {

    private static final Log LOG = LogFactory.getLog(LocalMembership.class);
    private static final Epoch EPOCH = new Epoch(1);
    private static final Duration LONG = Duration.ofDays(1);
    private static final Duration REST = Duration.ofSeconds(1);
    private static final Duration MAX_PROGRESS_DEADLINE = Duration.ofDays(365);

    private final PrimaryListener listener;
    /** Registered tasks that have not ended on their own, with their latest threads. */
    private final Map<Task, Thread> tasks = new ConcurrentHashMap<>();

    /** Not this object, which is locked while the application stops. */
    private final Object writeLock = new Object();

    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final Time time;
    private final Instant since;
    private volatile Member member;
    private volatile boolean primary;
    private volatile Checkpoints checkpoints = Checkpoints.NONE;
    private volatile boolean stalled;
    private volatile Duration progressLimit = MAX_PROGRESS_DEADLINE;
    private volatile long progressNanos;

    LocalMembership(Member member, PrimaryListener listener, Time time) {
        this.member = member;
        this.listener = listener;
        this.time = time;
        this.since = time.instant();
    }

    synchronized void grant() {
        LOG.warn(
                "coordinator.enabled=false: this instance always acts as primary. Use this for local development only");
        primary = true;
        listener.onPrimary(EPOCH);
    }

    @Override
    public synchronized void close() {
        if (primary) {
            tasks.values().forEach(Thread::interrupt);
            if (!stalled) {
                listener.onStandby(StandbyReason.CLOSED);
            }
            primary = false;
        }
    }

    @Override
    public boolean isPrimary() {
        return primary;
    }

    @Override
    public OptionalLong fencingToken() {
        return primary ? OptionalLong.of(EPOCH.number()) : OptionalLong.empty();
    }

    @Override
    public Optional<Lease> lease() {
        return primary ? Optional.of(new Lease(EPOCH, LONG)) : Optional.empty();
    }

    @Override
    public Optional<KnownPrimary> primary() {
        return primary
                ? Optional.of(
                        new KnownPrimary(member.instanceId(), EPOCH, since, member.address(), member.labels(), true))
                : Optional.empty();
    }

    @Override
    public MemberStatus status() {
        return new MemberStatus(
                primary ? MemberRole.PRIMARY : MemberRole.CLOSED, "", primary(), List.of(), false, Optional.empty());
    }

    @Override
    public Registration whilePrimary(PrimaryTask task) {
        Task registered = new Task(task);
        tasks.compute(registered, (key, none) -> registered.start());
        return registered;
    }

    @Override
    public Checkpoints checkpoints(Epoch epoch) {
        return checkpoints;
    }

    @Override
    public void writeCheckpoints(Epoch epoch, Map<String, String> values) {
        if (!primary || !epoch.equals(EPOCH)) {
            throw new CheckpointException(
                    CheckpointException.Reason.NOT_PRIMARY, "this instance doesn't hold epoch " + epoch);
        }
        synchronized (writeLock) {
            checkpoints = checkpoints.with(values);
        }
    }

    @Override
    public void progressDeadline(Duration limit) {
        if (limit.compareTo(Duration.ofMillis(1)) < 0 || limit.compareTo(MAX_PROGRESS_DEADLINE) > 0) {
            throw new IllegalArgumentException("the progress deadline must be from 1 ms to 365 days, was " + limit);
        }
        progress();
        progressLimit = limit;
        if (!isWatched.getAndSet(true)) {
            daemon("coordinator-progress", this::watchProgress).start();
        }
    }

    @Override
    public void progress() {
        progressNanos = time.nanoTime();
    }

    private void watchProgress() {
        try {
            while (primary) {
                long left = progressLimit.toNanos() - (time.nanoTime() - progressNanos);
                if (left > 0) {
                    // The limit may change, or the membership end.
                    time.sleep(Duration.ofNanos(Math.min(left, REST.toNanos())));
                } else {
                    restartWork();
                }
            }
        } catch (InterruptedException e) {
            LOG.warn("the progress deadline is no longer watched, because its thread was interrupted");
        }
    }

    private void restartWork() throws InterruptedException {
        List<Thread> stopping;
        synchronized (this) {
            if (!primary) {
                return;
            }
            LOG.warn("the work has made no progress for " + progressLimit.toMillis() + " ms, and must stop");
            stalled = true;
            stopping = List.copyOf(tasks.values());
            stopping.forEach(Thread::interrupt);
            listener.onStandby(StandbyReason.UNELECTABLE);
        }
        for (Thread thread : stopping) {
            thread.join();
        }
        time.sleep(REST);
        synchronized (this) {
            if (primary) {
                stalled = false;
                for (Task task : tasks.keySet()) {
                    tasks.computeIfPresent(task, (key, thread) -> thread.isAlive() ? thread : task.start());
                }
                listener.onPrimary(EPOCH);
                progress();
            }
        }
    }

    private static Thread daemon(String name, Runnable job) {
        Thread thread = new Thread(job, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public Member member() {
        return member;
    }

    @Override
    public void update(Member changed) {
        member = changed;
    }

    @Override
    public long incarnation() {
        return 1;
    }

    @Override
    public boolean isSeated() {
        return true;
    }

    /** No cluster signs tokens. */
    @Override
    public void signFor(String resource) {}

    @Override
    public Optional<String> signedFencingToken() {
        return Optional.empty();
    }

    /** No other instance could take over. */
    @Override
    public void release() {}

    @Override
    public void unelectable(@Nullable String reason) {}

    @Override
    public void electable() {}

    private final class Task implements Registration {

        private final PrimaryTask work;
        private volatile boolean closed;

        Task(PrimaryTask work) {
            this.work = work;
        }

        Thread start() {
            Thread thread = daemon("coordinator-primary-" + EPOCH, this::run);
            thread.start();
            return thread;
        }

        private void run() {
            try {
                if (!closed) {
                    work.run(EPOCH);
                }
            } catch (InterruptedException e) {
                LOG.debug("the task for the primary was interrupted");
            } catch (Exception e) {
                LOG.error("the task for the primary failed", e);
            } finally {
                if (closed || !stalled) {
                    tasks.compute(this, (key, thread) -> null);
                }
            }
        }

        @Override
        public void close() {
            closed = true;
            Optional.ofNullable(tasks.get(this)).ifPresent(Thread::interrupt);
        }
    }
}
