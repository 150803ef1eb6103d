package dev.coordinator.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Membership of one instance in one pool: checks in with the cluster, and tells whether the instance is primary.
 *
 * <p>There are four ways to use it: ask {@link #isPrimary()} before each step of the work, run a task with {@link
 * #whilePrimary}, wrap the job of a scheduler with {@link #runIfPrimary}, or join with a {@link PrimaryListener}.
 * For writes to a database or another shared resource, send the
 * {@link #fencingToken()} along and have the resource reject lower ones.
 *
 * <p>Thread-safe. Only {@link #writeCheckpoints}, {@link #waitForRole}, {@link #runIfPrimary} and
 * {@link #close()} block.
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
     * Waits until this instance knows whether it is primary. Call it before your scheduler starts, so that its first
     * jobs run on time. It returns 10 s after the join at the latest, and at once if the thread is interrupted.
     *
     * <p>The default implementation, which the client overrides, doesn't wait.
     *
     * @return whether the role is known. If not, the instance keeps checking in, and skips its jobs meanwhile
     */
    default boolean waitForRole() {
        return isRegistered();
    }

    /**
     * Runs the job of a scheduler on the calling thread if this instance is primary, and skips it otherwise. A handover or
     * a {@link #close()} waits until the job has returned, and no further job starts meanwhile.
     *
     * <pre>{@code
     * membership.runIfPrimary(epoch -> sendInvoices(epoch.number()));
     * }</pre>
     *
     * <p><b>If the lease ends, the next primary doesn't wait for the job.</b> Its thread is interrupted then, and when
     * {@link #close()} has waited for its timeout. A long job can ask {@link #stopReason} to learn that a handover is
     * waiting. Several jobs may run at the same time.
     *
     * <p><b>The job must outlast the threads and processes that it starts</b>, also when it is interrupted. For a job that
     * returns a future, use {@link #startIfPrimary}.
     *
     * <p>Call {@link #waitForRole} before the scheduler starts. Otherwise the first calls wait for the role, and then
     * run one at a time, in their order. Calls with the same lambda expression or class queue behind them, until 20 s
     * after the join.
     *
     * <p>A call from another job, on the same thread, is part of that run. It is still admitted after a request
     * to stop, unless the lease has ended. So a loop of such calls must ask {@link #stopReason} when to end.
     *
     * <p>The default implementation, which the client overrides, doesn't delay a handover.
     *
     * @return whether the job has run
     * @throws Exception what the job has thrown. That doesn't affect the lease
     */
    default boolean runIfPrimary(PrimaryTask job) throws Exception {
        Optional<Epoch> epoch = lease().map(Lease::epoch);
        if (epoch.isPresent()) {
            job.run(epoch.get());
        }
        return epoch.isPresent();
    }

    /**
     * Like {@link #runIfPrimary}, for a job that returns a future. A handover or a {@link #close()} waits until that has
     * completed. Nothing cancels it, so a long job must ask {@link #stopReason}.
     *
     * <p>The default implementation, which the client overrides, doesn't delay a handover.
     *
     * @return the future of the job; empty if the job was skipped
     * @throws Exception what the job has thrown. That doesn't affect the lease
     */
    default <T> Optional<CompletionStage<T>> startIfPrimary(AsyncPrimaryJob<T> job) throws Exception {
        Optional<Lease> lease = lease();
        return lease.isEmpty()
                ? Optional.empty()
                : Optional.of(job.start(lease.get().epoch()));
    }

    /**
     * Wraps a job for a scheduler that takes a {@link Runnable}. Each run is like {@link #runIfPrimary}. An exception or
     * error of the job is logged and not thrown, because a {@code ScheduledExecutorService} would cancel all further runs.
     *
     * <p>If another job calls the result and that call is skipped, it receives an {@link IllegalStateException}. It also
     * receives any {@link Error}.
     *
     * <pre>{@code
     * executor.scheduleWithFixedDelay(membership.primaryOnly(epoch -> sendInvoices()), 0, 1, TimeUnit.MINUTES);
     * }</pre>
     */
    default Runnable primaryOnly(PrimaryTask job) {
        return new GuardedJob(this, () -> runIfPrimary(job), () -> false);
    }

    /**
     * Returns why the work of this epoch must stop; empty while it may continue. An interrupted task can ask this to
     * decide whether it still has time to finish its batch. Needs no network.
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
     * <p>A job of {@link #runIfPrimary} that still runs after the timeout is interrupted, and gets up to 5 s more. The
     * lease is released only if it then returns normally. After an exception, its threads or processes may still work.
     */
    @Override
    void close();
}
