package dev.coordinator.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Membership of one instance in one pool: checks in with the cluster, and tells whether the instance is primary.
 *
 * <p>The primary runs two kinds of thing. <i>Work</i> runs until it is asked to stop: a task of {@link #whilePrimary}, or
 * what a {@link PrimaryListener} starts. A <i>job</i> has a {@linkplain #schedule(String, Schedule, ScheduledJob) schedule}. For writes
 * to a database or another shared resource, send the {@link #fencingToken()} along and have the resource reject lower ones.
 *
 * <p>Thread-safe. Only {@link #writeCheckpoints}, {@link #waitForRole} and {@link #close()} block.
 */
public interface Membership extends AutoCloseable {

    /**
     * Returns whether this instance holds the lease now, by the local copy of the lease and a clock that continues
     * while the machine is suspended.
     *
     * <p>Needs no network and about a microsecond, so it may be called before each step. The result can be outdated as
     * soon as it is returned, for example when the thread is paused before it acts. Protect writes that must not happen
     * then with the {@link #fencingToken()}.
     *
     * <pre>{@code
     * for (Invoice invoice : due) {
     *     if (!membership.isPrimary()) {
     *         break;
     *     }
     *     send(invoice);
     * }
     * }</pre>
     */
    boolean isPrimary();

    /**
     * Returns the fencing token, which is the number of the current epoch; empty unless {@link #isPrimary()}.
     *
     * <p>Each new primary gets a higher number. A resource that rejects numbers below the highest it has seen is
     * protected from late writes of an earlier primary:
     *
     * <pre>{@code
     * UPDATE ledger SET balance = ?, token = ? WHERE id = ? AND token <= ?
     * }</pre>
     */
    OptionalLong fencingToken();

    /**
     * Requests signed fencing tokens for a resource that verifies them, from the next check-in on; see {@code
     * docs/guide/fencing.md}. Read them with {@link #signedFencingToken()}. A second call replaces the resource.
     *
     * @param resource the name by which the resource identifies itself: 1 to 256 characters that are allowed in a URI
     * @throws IllegalArgumentException if the name is invalid
     */
    void requestSignedTokens(String resource);

    /**
     * Returns the latest signed fencing token for the resource of {@link #requestSignedTokens}; empty unless {@link
     * #isPrimary()}.
     *
     * <p>Each check-in brings a new token, valid as long as the lease that came with it, so call this for every write.
     * It is also empty for a moment after {@link #requestSignedTokens}, and if the cluster can't sign tokens. Keep it
     * secret: until it expires, its owner can write in the name of this instance.
     */
    Optional<String> signedFencingToken();

    /** Returns the epoch and the remaining time of the lease; empty unless {@link #isPrimary()}. */
    Optional<Lease> lease();

    /**
     * Returns the checkpoints of the pool: the values that earlier primaries have left, with the confirmed writes of
     * this epoch and any changes by operators. They arrive with the lease, before the work starts. Needs no network.
     *
     * <p>The default implementation, which the client overrides, returns no checkpoints.
     *
     * @throws CheckpointException if this isn't the latest epoch that this membership has held
     */
    default Checkpoints checkpoints(Epoch epoch) {
        return Checkpoints.NONE;
    }

    /**
     * Writes checkpoints for the next primary, all or none, and returns when the cluster has committed them.
     *
     * <pre>{@code
     * membership.writeCheckpoints(epoch, Map.of("offset", "42"));
     * }</pre>
     *
     * <p>This method ignores interrupts, so a task can write while it stops. It waits no longer than the lease lasts.
     * Writes are applied in the order of their calls. A failed write affects neither later writes nor the lease.
     *
     * @param epoch the epoch that the writing work has received
     * @param values the new values by name. A name has 1 to 128 characters of {@code [A-Za-z0-9._:/-]}. An empty value
     *     removes its checkpoint, and checkpoints that aren't named keep their values. See {@link Checkpoints} for the
     *     limits
     * @throws CheckpointException if the write wasn't confirmed
     */
    default void writeCheckpoints(Epoch epoch, Map<String, String> values) {
        throw new CheckpointException(CheckpointException.Reason.REJECTED, "this membership has no checkpoints");
    }

    /**
     * Like {@link #writeCheckpoints}, but returns at once. A release of the lease, also by {@link #close()}, waits for
     * the writes that were made before the application stopped.
     *
     * @return a future that fails with a {@link CheckpointException} if the write wasn't confirmed
     */
    default CompletableFuture<Void> writeCheckpointsAsync(Epoch epoch, Map<String, String> values) {
        return CompletableFuture.runAsync(() -> writeCheckpoints(epoch, values), Runnable::run);
    }

    /** Returns the primary of the pool, as the last response showed it. It may have changed since. */
    Optional<KnownPrimary> primary();

    /**
     * Calls the listener whenever {@link #primary()} has changed, and first with the primary that is already known. The
     * calls come one at a time on the executor for callbacks; a slow listener skips changes.
     *
     * <p>The default implementation, which the client overrides, reports only the primary that is already known.
     *
     * @return a registration; close it to unregister the listener
     */
    default Registration onPrimaryChange(Consumer<Optional<KnownPrimary>> listener) {
        primary().ifPresent(known -> listener.accept(Optional.of(known)));
        return () -> {};
    }

    /** Returns the state of this membership for health pages and logs. Use {@link #isPrimary()} for decisions. */
    MemberStatus status();

    /**
     * Returns why the pool doesn't use the TTL that {@link Member#leaseTtl()} asks for, as the cluster last explained
     * it; empty if it has given no reason.
     */
    default Optional<String> leaseTtlNotice() {
        return Optional.empty();
    }

    /** Returns what this instance reports about itself. */
    Member member();

    /**
     * Returns the incarnation, a random number other than 0 that tells this process from earlier and later processes
     * with the same instance id.
     */
    long incarnation();

    /**
     * Returns whether the cluster has ever accepted this incarnation as the current one of its instance. If so, the
     * cluster has also ended the incarnations that this one supersedes, and you can forget them; see
     * {@link Incarnation}.
     */
    boolean isRegistered();

    /**
     * Runs a task on its own thread whenever this instance is primary, once per epoch.
     *
     * <pre>{@code
     * membership.whilePrimary(epoch -> {
     *     while (!Thread.interrupted()) {
     *         processNextJob(epoch.number());
     *     }
     * });
     * }</pre>
     *
     * <p>The thread is interrupted when the lease has ended or is to be released. A lease is released only after the
     * task has returned, so a task that ignores interrupts keeps the lease until it expires. In the next epoch, the
     * task starts only after its previous call has returned. If the task was interrupted for a handover that is then
     * cancelled, it runs again in the same epoch.
     *
     * <p>The lease is also held until the processes that the task's thread has started have ended. If the task throws while
     * it stops, other than because of an {@link InterruptedException}, the lease isn't released but expires.
     *
     * <p><b>If the task returns, the instance stays primary.</b> Use {@link #whilePrimaryThenHandOver} unless other work
     * of this instance needs the lease. If the task throws, the term fails, as after {@link #releaseAfterFailure}.
     *
     * @return a registration; close it to unregister the task
     */
    Registration whilePrimary(PrimaryTask task);

    /**
     * Runs a task like {@link #whilePrimary}, and releases the lease when the task returns or throws without having
     * been asked to stop. The instance stays in the pool, so the task runs again the next time that it is primary. That
     * can be at once, if there is no other candidate.
     *
     * <p>The client backs off after a task that fails, or that returns within a second: the instance is unelectable for
     * 1 s. That time doubles with each repetition, up to 15 s. The default implementation, which the client overrides,
     * only releases the lease.
     *
     * @return a registration; close it to unregister the task, which doesn't release the lease
     */
    default Registration whilePrimaryThenHandOver(PrimaryTask task) {
        return whilePrimary(epoch -> {
            try {
                task.run(epoch);
            } finally {
                release();
            }
        });
    }

    /**
     * Waits until this instance knows whether it is primary. It returns 10 s after the join at the latest, and at once if the thread is interrupted.
     *
     * <p>The default implementation, which the client overrides, doesn't wait.
     *
     * @return whether the role is known. If not, the instance keeps checking in
     */
    default boolean waitForRole() {
        return isRegistered();
    }

    /**
     * Schedules a job. The primary does each due run once, also if it is late, or reports it as missed or interrupted.
     *
     * <pre>{@code
     * membership.schedule("invoices", "0 3 * * * Europe/Berlin", () -> sendInvoices(JobRun.current().due()));
     * }</pre>
     *
     * <p><b>If the lease ends, the next primary doesn't wait for a run.</b> Its thread is interrupted then, at its time limit,
     * and when an operator stops it. A handover and {@link #close()} wait for it, and for the processes that its thread has
     * started.
     *
     * <p>Each run has a thread of its own, and the runs of one job never overlap. After three failed runs in a row, the
     * primary gives way to a standby. The process stays alive while this membership has a job.
     *
     * @param name 1 to 64 characters of {@code [A-Za-z0-9._:-]}, the same in all instances
     * @return a registration; close it to remove the job. A run in progress finishes
     * @throws IllegalArgumentException if the name is invalid or taken
     * @throws IllegalStateException if this membership has 1,000 jobs, or has ended
     */
    default Registration schedule(String name, Schedule when, ScheduledJob job) {
        return schedule(name, when, () -> {
            job.run();
            return true;
        });
    }

    /**
     * Like {@link #schedule(String, Schedule, ScheduledJob)}, for a job that returns a value. If that is a {@link
     * java.util.concurrent.CompletionStage} or a {@link java.util.concurrent.Future}, the run ends when it has completed.
     * Nothing cancels it, so it must ask {@link JobRun#isInterrupted()}.
     *
     * <p>The default implementation, which the client overrides, throws an {@link UnsupportedOperationException}.
     */
    default Registration schedule(String name, Schedule when, Callable<?> job) {
        throw new UnsupportedOperationException("this membership can't run jobs");
    }

    /** Schedules a job by {@link Schedule#cron}, as {@link #schedule(String, Schedule, ScheduledJob)} does. */
    default Registration schedule(String name, String cron, ScheduledJob job) {
        return schedule(name, Schedule.cron(cron), job);
    }

    /** Schedules a job by {@link Schedule#cron}, as {@link #schedule(String, Schedule, Callable)} does. */
    default Registration schedule(String name, String cron, Callable<?> job) {
        return schedule(name, Schedule.cron(cron), job);
    }

    /** Schedules a job by {@link Schedule#delay}, as {@link #schedule(String, Schedule, ScheduledJob)} does. */
    default Registration schedule(String name, Duration delay, ScheduledJob job) {
        return schedule(name, Schedule.delay(delay), job);
    }

    /** Schedules a job by {@link Schedule#delay}, as {@link #schedule(String, Schedule, Callable)} does. */
    default Registration schedule(String name, Duration delay, Callable<?> job) {
        return schedule(name, Schedule.delay(delay), job);
    }

    /**
     * Returns why the work of this epoch must stop; empty while it may continue. An interrupted task can ask this to
     * decide whether it still has time to finish its batch. A long run of a job can ask it too, and end early for a
     * move that waits for it. Needs no network.
     *
     * <p>The result is the first reason that arose, the one that {@link PrimaryListener#onStandby} receives. The lease
     * may have ended since then: ask {@link #isPrimary()}. The default implementation, which the client overrides,
     * knows only {@link StandbyReason#EPOCH_ENDED}.
     */
    default Optional<StandbyReason> stopReason(Epoch epoch) {
        return fencingToken().equals(OptionalLong.of(epoch.number()))
                ? Optional.empty()
                : Optional.of(StandbyReason.EPOCH_ENDED);
    }

    /**
     * Sets a deadline for progress, so that this primary is replaced if its work hangs. The application must then call
     * {@link #progress()} at least once per {@code limit}. The time counts from now, and again from the start of each
     * epoch.
     *
     * <p>If the application misses the deadline, the client stops it as for {@link #unelectable}. The instance is
     * electable again a second after the application has stopped. If it never stops, the lease expires. The default
     * implementation, which the client overrides, sets no deadline.
     *
     * @param limit from 1 ms to 365 days
     */
    default void progressDeadline(Duration limit) {}

    /** Reports that the work advances; see {@link #progressDeadline}. Needs no network. */
    default void progress() {}

    /**
     * Declares that this instance must not be primary, for example because a disk is full. It still checks in.
     *
     * <p>If the instance is primary, the client stops the application first: it calls {@link PrimaryListener#onStandby}
     * and interrupts the tasks. Then it releases the lease, and the cluster chooses another instance. In the meantime
     * the lease isn't renewed.
     *
     * @param reason shown to operators. Any text is accepted, also the message of an exception that has none: the
     *     client shortens it to one line of 256 characters
     */
    void unelectable(@Nullable String reason);

    /** Declares that this instance may be primary again, after {@link #unelectable}. */
    void electable();

    /**
     * Changes the attributes of this instance, such as its address, priority or labels:
     *
     * <pre>{@code
     * membership.update(membership.member().priority(10));
     * }</pre>
     *
     * @throws IllegalArgumentException if the pool, the instance id, {@code endsWithProcess} or the state directory
     *     differs
     */
    void update(Member member);

    /**
     * Asks the application to stop, and releases the lease when it has. The instance stays in the pool as a standby.
     * For one check-in interval, every other candidate is preferred to it. Does nothing if the instance isn't primary.
     */
    void release();

    /**
     * Releases the lease because the work of this epoch has failed, as {@link #whilePrimaryThenHandOver} does after an
     * exception: the history of the pool shows the type of the error, the log shows the rest, and the instance is
     * unelectable for 1 to 15 s. Releases nothing if that epoch has ended. The default implementation, which the client
     * overrides, only releases the lease.
     */
    default void releaseAfterFailure(Epoch epoch, Throwable failure) {
        release();
    }

    /**
     * Leaves the pool. If this instance is primary, stops the application and releases the lease, so that another
     * instance takes over at once.
     *
     * <p>This method waits for that, at most for the {@linkplain CoordinatorBuilder#closeTimeout close timeout}, except
     * when called from a callback or task of this membership. It also waits on an interrupted thread, and keeps the
     * thread's interrupt status. If the application doesn't stop in time, the lease isn't released but expires. Safe to
     * repeat.
     *
     * <p>The timeout begins when the scheduled jobs that are running have finished. No other run starts.
     */
    @Override
    void close();
}
