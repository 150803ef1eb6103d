package dev.coordinator.cli.bench;

import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;

/**
 * Simulated instance of a benchmark pool, with the state from its last response.
 *
 * <p>Only one of its check-ins is pending at a time, so that responses arrive in order. Confined to its load worker.
 */
final class SimulatedInstance {

    /** That of the Java client, so that the node treats the renewals as it treats an application's. */
    private static final int TIMEOUT_MILLIS = 5_000;

    private final String pool;
    private final String instance;
    private final long incarnation;
    private long seq;
    private long handle;
    private int streamOfHandle;
    private long epoch;
    private CheckInResponse lastResponse = CheckInResponse.getDefaultInstance();
    private boolean waiting;
    private volatile long dueNanos;

    /** @param incarnation not 0 */
    SimulatedInstance(String pool, String instance, long incarnation) {
        this.pool = pool;
        this.instance = instance;
        this.incarnation = incarnation;
    }

    String pool() {
        return pool;
    }

    String instance() {
        return instance;
    }

    /** When the pending check-in was due, by {@link Time#nanoTime}. Thread-safe. */
    long dueNanos() {
        return dueNanos;
    }

    void startCheckIn(long nanos) {
        dueNanos = nanos;
        waiting = true;
    }

    /** Marks the end of the check-in, with or without a response. */
    void finishCheckIn() {
        waiting = false;
    }

    boolean isWaiting() {
        return waiting;
    }

    /** Creates a full check-in. */
    CheckInRequest checkIn() {
        return CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .setIncarnation(incarnation)
                .setSeq(++seq)
                .setHoldingEpoch(epoch)
                .setNonce(lastResponse.getNonce())
                .build();
    }

    /** Creates a request for a session: a short renewal once there is a handle. */
    SessionRequest request(long id) {
        SessionRequest.Builder request = SessionRequest.newBuilder().setId(id).setTimeoutMs(TIMEOUT_MILLIS);
        return !hasHandle()
                ? request.setCheckIn(checkIn()).build()
                : request.setRenewal(Renewal.newBuilder()
                                .setHandle(handle)
                                .setSeq(++seq)
                                .setHoldingEpoch(epoch))
                        .build();
    }

    CheckInResponse lastResponse() {
        return lastResponse;
    }

    void applyResponse(CheckInResponse response) {
        lastResponse = response;
        handle = response.getHandle();
        epoch = holds(response.getRole()) ? response.getEpoch() : 0;
    }

    /** Whether the cluster has accepted this incarnation, and assigned a handle for renewals. */
    boolean hasHandle() {
        return handle != 0;
    }

    private static boolean holds(Role role) {
        return role == Role.ROLE_PRIMARY || role == Role.ROLE_DRAINING;
    }

    /** Names the stream of the next check-in. A handle is valid only in the stream that has received it. */
    void useStream(int number) {
        if (number != streamOfHandle) {
            streamOfHandle = number;
            forgetHandle();
        }
    }

    /** Makes the next check-in a full one. */
    void forgetHandle() {
        handle = 0;
    }
}
