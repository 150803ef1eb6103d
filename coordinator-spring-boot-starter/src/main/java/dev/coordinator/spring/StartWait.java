package dev.coordinator.spring;

import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.StartingMembership;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Time after a join in which the application's start and its first calls wait: for the role, and on the primary for its
 * beans and the listeners of the grant. Thread-safe.
 */
final class StartWait {

    private static final Log LOG = LogFactory.getLog(ApplicationMembership.class);
    /** For the beans and listeners. The client limits the wait for the role. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final Membership membership;
    private final PrimaryRuns runs;
    private final ContextRefresh refresh;
    private final Time time;
    private final long joinedNanos;
    private final CountDownLatch ended = new CountDownLatch(1);

    StartWait(Membership membership, PrimaryRuns runs, ContextRefresh refresh, Time time) {
        this.membership = membership;
        this.runs = runs;
        this.refresh = refresh;
        this.time = time;
        this.joinedNanos = time.nanoTime();
    }

    /** Delays the application's start until the role is known, unless no node can be reached. */
    void awaitRole() {
        boolean isKnown = membership instanceof StartingMembership starting
                ? starting.waitForRoleUnlessUnreachable()
                : membership.waitForRole();
        if (!isKnown) {
            LOG.warn(skips() + " until it is primary: no node has accepted its check-in yet. To run without a cluster,"
                    + " as in tests, set coordinator.enabled=false");
        }
    }

    /** Delays the rest of the application's start until the primary has started its work. */
    void awaitPrimaryWork() {
        awaitPreparation();
        if (!hasEnded() && isPrimary()) {
            LOG.warn(
                    runs.isAdmitted()
                            ? "the application starts, although a listener of LeaseGrantedEvent has not returned"
                            : skips() + " until its PrimaryLifecycle beans have started");
        }
    }

    /** Whether the role or the work of the primary is still awaited. */
    boolean isPending() {
        return (membership instanceof StartingMembership starting && starting.awaitsRole()) || isPreparing();
    }

    /** Once the beans have started, only the scheduler waits: a listener of the grant may wait for another thread's call. */
    boolean delaysCaller() {
        return isPending() && (!runs.isAdmitted() || WebRequests.isCalledByScheduler());
    }

    /** Delays a call. It also waits for nodes that can't be reached, because they may be starting too. */
    void awaitEnd() {
        if (membership.waitForRole() && isPrimary()) {
            refresh.openIfOwnThread();
            awaitPreparation();
        }
    }

    /** Delays a web request, but only if it arrives while the listeners of the refresh hold the beans back. */
    void awaitHeldBeans() {
        if (isPreparing() && !refresh.isOpen()) {
            refresh.openIfOwnThread();
            awaitPreparationWhile(() -> !runs.isAdmitted());
        }
    }

    /** Delays a runner that asks for the role. It gets the wait that the start has left out if no node could be reached. */
    void awaitAnswer() {
        if (isPending() && refresh.isOwnThread() && membership.waitForRole() && refresh.isOpen()) {
            awaitPreparation();
        }
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    /** The beans and the listeners of a grant have returned or failed. */
    void end() {
        ended.countDown();
    }

    private void awaitPreparation() {
        awaitPreparationWhile(() -> true);
    }

    private void awaitPreparationWhile(BooleanSupplier isNeeded) {
        try {
            while (isPreparing() && isNeeded.getAsBoolean()) {
                time.await(PrimaryRuns.LEASE_CHECK_INTERVAL, ended::await);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether this instance is primary, and its beans or the listeners of the grant are still awaited. */
    boolean isPreparing() {
        return !hasEnded()
                && isPrimary()
                && (refresh.openFor().compareTo(LIMIT) < 0
                        || time.since(joinedNanos).compareTo(LIMIT) < 0);
    }

    private boolean isPrimary() {
        return membership.status().role() == MemberRole.PRIMARY;
    }

    private String skips() {
        return "the application starts, but skips the @PrimaryOnly methods of the pool "
                + membership.member().pool();
    }
}
