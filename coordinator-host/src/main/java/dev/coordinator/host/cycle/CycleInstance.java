package dev.coordinator.host.cycle;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Client of the cluster for one program. Thread-safe; it makes one call at a time.
 *
 * <p>A program that a response <i>names</i> as primary works until it reads a response that doesn't, or for about 80 %
 * of the TTL. So:
 *
 * <ol>
 *   <li>A response names it only directly after a renewal.
 *   <li>The lease of an epoch in which it was named is released only after it has read a later response that doesn't
 *       name it and had time to stop, or one TTL after it was last named.
 *   <li>Only the program's requests renew a lease, so the lease of a dead program ends.
 *   <li>A standby also checks in between the program's requests. The cluster chooses only fresh instances, and doesn't
 *       wait long for the chosen one.
 * </ol>
 *
 * <p>Nothing is stored. A new agent is a new incarnation, which waits for the lease of the old one to end.
 */
final class CycleInstance {

    static final String HOSTNAME_LABEL = "cycle/hostname";
    static final String PRIORITY_LABEL = "cycle/priority";

    private static final long NEVER = Long.MAX_VALUE;
    private static final long MIN_TTL_MILLIS = 15_000;

    /** Assumed for a token without the permission to read it. It allows for a pace of 30 s. */
    private static final long ASSUMED_TTL_MILLIS = 60_000;

    /** A later response may arrive just when the program gives up on it, and be read but ignored. */
    private static final long PROMPT_MILLIS = 1_000;

    /** Half of the default drain timeout, after which the cluster cancels a switchover. */
    private static final long MAX_STOP_MILLIS = 30_000;

    private static final long RETRY_MILLIS = 1_000;
    private static final long SETTINGS_MILLIS = 10_000;
    private static final long DENIED_SETTINGS_MILLIS = 600_000;
    private static final long FORGET_AFTER_MILLIS = 600_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * Response for the program.
     *
     * @param primary the instance that it names
     * @param onEnd must be called once, when the connection has ended, with a test whether the program has read the
     *     response
     */
    record RoleNotice(Optional<String> primary, Consumer<BooleanSupplier> onEnd) {}

    private final Time time;
    private final long startNanos;
    private final CycleIdentity identity;
    private final CycleCluster cluster;
    private final Consumer<String> reporter;
    private final ReentrantLock lock = new ReentrantLock(true);

    private long incarnation = newIncarnation();
    private long seq;
    private long nonce;

    /** The latest report that the cluster has accepted, and when it arrived. */
    private @Nullable CycleReport accepted;

    private volatile long acceptedAt;

    /** The latest response of the cluster, and when its next check-in is due. */
    private CheckInResponse latest = CheckInResponse.getDefaultInstance();

    /** Since when this incarnation is replaced and the pool has no primary. */
    private long neededSince;

    private long nextCheckInAt;
    private long retryAt;
    private boolean isReportedSilent;

    /** 0: unknown. */
    private volatile long ttlMillis;

    private long settingsDueAt;

    private long namedEpoch;
    private long namedAt;
    private long namedValidMillis;
    private long namedTtlMillis;
    private long namings;

    /** Changes without the lock, which the next request may hold already. */
    private final AtomicInteger unreadNamings = new AtomicInteger();

    /** A response that names the program stays readable after the agent has closed its connection. */
    private final AtomicLong readableUntil = new AtomicLong(Long.MIN_VALUE);

    /** From when the program has certainly stopped, by a response that it has read. */
    private long stoppedAt = NEVER;

    private volatile long primaryUntil;
    private volatile long dueAt = NEVER;

    /** @param startNanos when the adapter started; no request has arrived earlier */
    CycleInstance(Time time, long startNanos, CycleIdentity identity, CycleCluster cluster, Consumer<String> reporter) {
        this.time = time;
        this.startNanos = startNanos;
        this.identity = identity;
        this.cluster = cluster;
        this.reporter = reporter;
        this.acceptedAt = nowMillis();
    }

    /**
     * Handles a check-in of the program. Send the response at once.
     *
     * @throws CycleException if it fails; the program then keeps its role
     */
    RoleNotice checkIn(CycleReport report, long arrivedNanos) {
        long arrivedAt = millisAt(arrivedNanos);
        if (!time.awaitUninterruptibly(CycleWaits.RETRY_FOR, lock::tryLock)) {
            throw CycleException.notReady("an earlier check-in of this instance still waits for the cluster");
        }
        try {
            CycleWaits.retry(time, arrivedNanos, () -> checkInFor(report));
            accepted = report;
            acceptedAt = arrivedAt;
            retryAt = 0;
            isReportedSilent = false;
            return latest.getRole() == Role.ROLE_PRIMARY ? name() : deny(nowMillis() - arrivedAt <= PROMPT_MILLIS);
        } finally {
            unlock();
        }
    }

    private CheckInResponse checkInFor(CycleReport report) {
        long sentAt = nowMillis();
        long sentWallMillis = time.millis();
        CheckInResponse response = send(report, true);
        if (response.getReason() == RoleReason.ROLE_REASON_PROVE_INCARNATION) {
            throw CycleException.notReady("another agent checks in as " + identity.instanceId());
        }
        if (response.getRole() == Role.ROLE_SUPERSEDED && mayJoinAgain(report, response)) {
            incarnation = newIncarnation();
            seq = 0;
            throw CycleException.notReady(
                    "the incarnation of " + identity.instanceId() + " has ended; retry to join again");
        }
        // The monotonic clock stops while the machine is suspended.
        long tookMillis = Math.max(nowMillis() - sentAt, time.millis() - sentWallMillis);
        if (response.getRole() == Role.ROLE_PRIMARY && tookMillis > tenth(response.getLeaseValidMs())) {
            throw CycleException.notReady("the cluster needed " + DurationText.rough(tookMillis)
                    + " to renew the lease; the program could work beyond its end");
        }
        return response;
    }

    /** Two agents with one id would otherwise replace each other for ever. */
    private boolean mayJoinAgain(CycleReport report, CheckInResponse response) {
        if (response.getReason() != RoleReason.ROLE_REASON_REPLACED) {
            return true;
        }
        try {
            return cluster.instances(report.token(), identity.pool()).stream()
                    .noneMatch(other -> other.getInstanceId().equals(identity.instanceId()) && other.getLive());
        } catch (CycleException unknown) {
            // Without the permission to read, it returns when a live twin would have become primary.
            return unknown.isDenial() && nowMillis() - neededSince > ASSUMED_TTL_MILLIS;
        }
    }

    private RoleNotice name() {
        namedEpoch = latest.getEpoch();
        namedAt = nowMillis();
        namedValidMillis = latest.getLeaseValidMs();
        namedTtlMillis = ttlMillis;
        primaryUntil = namedAt + namedValidMillis - tenth(namedValidMillis);
        stoppedAt = NEVER;
        namings++;
        unreadNamings.incrementAndGet();
        long sentAt = namedAt;
        long validUntil = namedAt + namedValidMillis;
        return new RoleNotice(Optional.of(identity.instanceId()), wasRead -> {
            // The test takes a moment. An early end is that of the program, which then reads no more.
            if (nowMillis() - sentAt > PROMPT_MILLIS && !wasRead.getAsBoolean()) {
                readableUntil.accumulateAndGet(validUntil, Math::max);
            }
            unreadNamings.decrementAndGet();
        });
    }

    /** The response proves a stop only if no response that names the program can be read after it. */
    private RoleNotice deny(boolean isPrompt) {
        boolean canProveStop = isPrompt && unreadNamings.get() == 0 && nowMillis() >= readableUntil.get();
        long namingsBefore = namings;
        String primary = latest.getPrimary().getInstanceId();
        Optional<String> other =
                primary.isEmpty() || primary.equals(identity.instanceId()) ? Optional.empty() : Optional.of(primary);
        return new RoleNotice(other, wasRead -> {
            if (canProveStop && wasRead.getAsBoolean()) {
                recordStop(namingsBefore);
            }
        });
    }

    private void recordStop(long namingsBefore) {
        lock.lock();
        try {
            if (namings == namingsBefore) {
                stoppedAt = Math.min(stoppedAt, nowMillis() + Math.min(MAX_STOP_MILLIS, tenth(namedValidMillis)));
            }
        } finally {
            unlock();
        }
    }

    /** Until when the program may be working under the lease that this incarnation holds. */
    private long workingUntil() {
        // A replaced incarnation keeps its lease, although its responses name no epoch.
        if (namedEpoch == 0 || (latest.getEpoch() != namedEpoch && latest.getRole() != Role.ROLE_SUPERSEDED)) {
            return 0;
        }
        return Math.min(stoppedAt, namedTtlMillis == 0 ? NEVER : namedAt + Math.max(namedTtlMillis, namedValidMillis));
    }

    /** From when the program counts as silent. Its pace is at most half the TTL. */
    private long silentAt() {
        return acceptedAt + (ttlMillis == 0 ? ASSUMED_TTL_MILLIS : ttlMillis) * 6 / 10;
    }

    private CheckInResponse send(CycleReport report, boolean isPresent) {
        long now = nowMillis();
        boolean electable = report.electable() && isPresent;
        CheckInRequest.Builder request = CheckInRequest.newBuilder()
                .setPool(identity.pool())
                .setInstanceId(identity.instanceId())
                .setIncarnation(incarnation)
                .setSeq(++seq)
                .setNonce(nonce)
                .setElectable(electable)
                .setUnelectableReason(isPresent ? "" : "the program has stopped checking in")
                .setPriority(report.clusterPriority())
                .putLabels(HOSTNAME_LABEL, identity.hostname())
                .putLabels(PRIORITY_LABEL, Integer.toString(report.priority()));
        if (now >= workingUntil() && (latest.getRole() == Role.ROLE_DRAINING || !electable)) {
            request.setHoldingEpoch(0);
        } else if (now < primaryUntil) {
            request.setHoldingEpoch(namedEpoch);
        }
        CheckInResponse response = cluster.checkIn(report.token(), request.build());
        if (response.getReason() == RoleReason.ROLE_REASON_REPLACED && latest.getReason() != response.getReason()) {
            report("another process has replaced this one. Give each instance an id of its own");
        }
        latest = response;
        if (response.getRole() != Role.ROLE_SUPERSEDED
                || !response.getPrimary().getInstanceId().isEmpty()) {
            neededSince = nowMillis();
        }
        nonce = response.getNonce();
        nextCheckInAt = nowMillis() + response.getNextCheckInMs();
        if (response.getRole() != Role.ROLE_PRIMARY || response.getEpoch() != namedEpoch) {
            primaryUntil = 0;
        }
        return response;
    }

    /** When to check in without a request of the program. */
    private long ownCheckInAt() {
        long at = switch (latest.getRole()) {
            case ROLE_DRAINING -> workingUntil();
            // A lease that the program has not learned of waits for its next request.
            case ROLE_PRIMARY -> latest.getEpoch() == namedEpoch ? NEVER : silentAt();
            case ROLE_STANDBY, ROLE_UNELECTABLE -> isReportedSilent ? NEVER : Math.min(nextCheckInAt, silentAt());
            case ROLE_SUPERSEDED, ROLE_UNSPECIFIED, UNRECOGNIZED -> NEVER;
        };
        return Math.max(at, retryAt);
    }

    private long settingsAt() {
        return settingsDueAt < silentAt() ? settingsDueAt : NEVER;
    }

    /** Whether {@link #runDue} has work. Never blocks. */
    boolean isDue() {
        return nowMillis() >= dueAt && !lock.isLocked();
    }

    /** Makes the calls that are due between the program's requests. */
    void runDue() {
        if (!lock.tryLock()) {
            return;
        }
        try {
            CycleReport report = accepted;
            if (report != null && nowMillis() >= ownCheckInAt()) {
                checkInAlone(report);
            } else if (report != null && nowMillis() >= settingsAt()) {
                readSettings(report);
            }
        } finally {
            unlock();
        }
    }

    private void checkInAlone(CycleReport report) {
        boolean isPresent = nowMillis() < silentAt();
        try {
            send(report, isPresent);
            isReportedSilent = !isPresent;
        } catch (CycleException failure) {
            retryAt = failure.isDenial() ? NEVER : nowMillis() + RETRY_MILLIS;
        }
    }

    private void readSettings(CycleReport report) {
        settingsDueAt = nowMillis() + SETTINGS_MILLIS;
        try {
            long read = cluster.pool(report.token(), identity.pool())
                    .map(pool -> pool.getSettings().getLeaseTtlMs())
                    .orElse(ttlMillis);
            if (read != ttlMillis && read < MIN_TTL_MILLIS) {
                report("the pool's lease_ttl is " + DurationText.exact(read) + ". Programs for Cycle expect at least "
                        + DurationText.exact(MIN_TTL_MILLIS) + ", and may work beyond the end of a shorter lease");
            }
            ttlMillis = read;
            namedTtlMillis = Math.max(namedTtlMillis, read);
        } catch (CycleException failure) {
            if (failure.isDenial()) {
                settingsDueAt = nowMillis() + DENIED_SETTINGS_MILLIS;
            }
        }
    }

    /** Whether the latest response has named the program, and the lease is still valid. Never blocks. */
    boolean isPrimary() {
        return nowMillis() < primaryUntil;
    }

    /** Whether the program has been silent for so long that this object can be dropped, as by a restart. */
    boolean isForgotten() {
        return nowMillis() - acceptedAt > Math.max(FORGET_AFTER_MILLIS, 2 * ttlMillis);
    }

    /** Monotonic time since the start of the adapter. It is never negative, so 0 in a field is always past. */
    private long nowMillis() {
        return millisAt(time.nanoTime());
    }

    private long millisAt(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
    }

    private void unlock() {
        dueAt = accepted == null ? NEVER : Math.min(ownCheckInAt(), settingsAt());
        lock.unlock();
    }

    private void report(String message) {
        reporter.accept(identity.instanceId() + " in " + identity.pool() + ": " + message);
    }

    /** Share of a lease that a renewal may take, and that the program gets for stopping. */
    private static long tenth(long validMillis) {
        return validMillis / 10;
    }

    private static long newIncarnation() {
        return RANDOM.nextLong() | 1;
    }
}
