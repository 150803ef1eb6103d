package dev.coordinator.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Membership of one instance in one pool: checks in with the cluster, and tells whether the instance is primary.
 *
 * <p>There are three ways to use it: ask {@link #isPrimary()} before each step of the work, run a task with {@link
 * #whilePrimary}, or join with a {@link PrimaryListener}. For writes to a database or another shared resource, send the
 * {@link #fencingToken()} along and have the resource reject lower ones.
 *
 * <p>Thread-safe. Only {@link #writeCheckpoints} and {@link #close()} block.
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
     * Older name of {@link #requestSignedTokens}, which does the same.
     *
     * @param resource as there
     */
    void signFor(String resource);

    /**
     * Requests signed fencing tokens for a resource that verifies them, from the next check-in on; see {@code
     * docs/guide/fencing.md}. Read them with {@link #signedFencingToken()}. A second call replaces the resource.
     *
     * @param resource the name by which the resource identifies itself: 1 to 256 characters that are allowed in a URI
     * @throws IllegalArgumentException if the name is invalid
     */
    default void requestSignedTokens(String resource) {
        signFor(resource);
    }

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
     * Returns the checkpoints of the pool: those that came with the grant of this epoch, changed by its confirmed writes
     * and by operators. They are known before the work of the epoch starts. Needs no network.
     *
     * <p>The default, for other implementations than the client's, has none.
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
     * <p>Waits until the lease ends at most, and ignores interrupts, so a task can write while it stops. Writes are applied
     * in the order of their calls. A failed write affects neither later writes nor the lease.
     *
     * @param epoch of the work that writes
     * @param values by names of 1 to 128 characters of {@code [A-Za-z0-9._:/-]}. An empty value removes its name; other
     *     names keep their values. See {@link Checkpoints} for the limits
     * @throws CheckpointException if the write wasn't confirmed
     */
    default void writeCheckpoints(Epoch epoch, Map<String, String> values) {
        throw new CheckpointException(CheckpointException.Reason.REJECTED, "this membership has no checkpoints");
    }

    /**
     * Like {@link #writeCheckpoints}, but returns at once. A release of the lease, also by {@link #close()}, waits for the
     * writes that were made before the application stopped.
     *
     * @return fails with a {@link CheckpointException} if the write wasn't confirmed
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
     * <p>The default, for other implementations than the client's, reports only the primary that is already known.
     *
     * @return a registration; close it to unregister the listener
     */
    default Registration onPrimaryChange(Consumer<Optional<KnownPrimary>> listener) {
        primary().ifPresent(known -> listener.accept(Optional.of(known)));
        return () -> {};
    }

    /** Returns the state of this membership for health pages and logs. Use {@link #isPrimary()} for decisions. */
    MemberStatus status();

    /** Returns the latest new reason that the cluster gave for not using {@link Member#leaseTtl()}; empty if it gave none. */
    default Optional<String> leaseTtlNotice() {
        return Optional.empty();
    }

    /** Returns what this instance reports about itself. */
    Member member();

    /** Returns the incarnation, a random number other than 0 that identifies this run of the instance. */
    long incarnation();

    /** Older name of {@link #isRegistered()}, which returns the same. */
    boolean isSeated();

    /**
     * Returns whether the cluster has accepted this run as the current run of its instance, now or at an earlier time.
     * The runs that it supersedes have then ended for the cluster too, and need not be remembered any more; see {@link
     * Incarnation}.
     */
    default boolean isRegistered() {
        return isSeated();
    }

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
     * task has returned, so a task that ignores interrupts keeps the lease until it expires. In the next epoch the task
     * starts only after its previous run has returned. If the task was interrupted for a step-down that is then
     * cancelled, it runs again in the same epoch.
     *
     * <p><b>If the task returns or throws, the instance stays primary without working.</b> Use {@link
     * #whilePrimaryThenHandOver} unless other work of this instance needs the lease.
     *
     * @return a registration; close it to unregister the task
     */
    Registration whilePrimary(PrimaryTask task);

    /**
     * Runs a task like {@link #whilePrimary}, and releases the lease when the task returns or throws without having been
     * asked to stop. The task runs again when this instance is primary again.
     *
     * <p>After a task that fails, or returns within a second, the instance is unelectable for 1 s. That doubles each
     * time, up to 15 s. The default, for other implementations than the client's, only releases the lease.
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
     * Returns why the work of this epoch must stop; empty while it may continue. An interrupted task can ask this to decide
     * whether it still has time to finish its batch. Needs no network.
     *
     * <p>It is the first reason, as {@link PrimaryListener#onStandby} receives it. The lease may have ended since: {@link
     * #isPrimary()} tells that. The default, for other implementations than the client's, knows only {@link
     * StandbyReason#EPOCH_ENDED}.
     */
    default Optional<StandbyReason> stopReason(Epoch epoch) {
        return fencingToken().equals(OptionalLong.of(epoch.number()))
                ? Optional.empty()
                : Optional.of(StandbyReason.EPOCH_ENDED);
    }

    /**
     * Replaces this primary if its work hangs: from now on, and from the start of each epoch, the application must call
     * {@link #progress()} at least once per {@code limit}.
     *
     * <p>Otherwise the client stops the application as for {@link #unelectable}. The instance is electable again a second
     * after the application has stopped. If it never stops, the lease expires. The default, for other implementations
     * than the client's, sets no deadline.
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
     * @param reason shown to operators. Any text is accepted, also the message of an exception that has none: the client
     *     shortens it to one line of 256 characters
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
     * Releases the lease after the application has stopped. The instance stays a standby, and ranks last for one
     * check-in interval. Does nothing if it isn't primary.
     */
    void release();

    /**
     * Releases the lease because the work of this epoch has failed, as {@link #whilePrimaryThenHandOver} does after an
     * exception: the history of the pool shows the error, and the instance is unelectable for 1 to 15 s. Does nothing if
     * that epoch has ended. The default, for other implementations than the client's, only releases the lease.
     */
    default void releaseAfterFailure(Epoch epoch, Throwable failure) {
        release();
    }

    /**
     * Leaves the pool. If this instance is primary, stops the application and releases the lease, so that another
     * instance takes over at once.
     *
     * <p>Waits for that up to the client's close timeout, except when called from a callback or task of this
     * membership. It also waits on an interrupted thread, and keeps the thread's interrupt status. If the application
     * doesn't stop in time, the lease isn't released but expires. Safe to repeat.
     */
    @Override
    void close();
}
