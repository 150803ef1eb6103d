package dev.coordinator.system.harness;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import dev.coordinator.v1.CancelSwitchOverRequest;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.ScheduleSwitchOverRequest;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Load of instances and operators that use every kind of request, until {@link #end}. The leases are so long that none
 * expires during a test.
 */
public final class MixedLoad {

    private static final int POOLS = 12;
    private static final String REQUESTER = "alice@laptop";
    private static final Set<Status.Code> TEMPORARY = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

    private final ManagedChannel channel;
    private final AtomicLong answered = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean ended;

    public MixedLoad(ManagedChannel channel) {
        this.channel = channel;
        thread = new Thread(this::run, "mixed-load");
        thread.start();
    }

    /** Number of answered requests so far. */
    public long answered() {
        if (failure.get() != null) {
            throw new AssertionError("the load failed", failure.get());
        }
        return answered.get();
    }

    public void end() throws InterruptedException {
        ended = true;
        thread.join();
    }

    private void run() {
        try {
            for (long turn = 1; !ended; turn++) {
                boolean isAnswered = tries(turn);
                while (!isAnswered && turn < POOLS && !ended) { // Later turns need the settings.
                    isAnswered = tries(turn);
                }
            }
        } catch (RuntimeException | Error e) {
            failure.set(e);
        }
    }

    private boolean tries(long turn) {
        try {
            acts(turn);
            answered.incrementAndGet();
            return true;
        } catch (StatusRuntimeException failed) {
            if (!TEMPORARY.contains(failed.getStatus().getCode())) {
                throw failed;
            }
            Uninterruptibles.sleepUninterruptibly(RetryingCalls.PAUSE);
            return false;
        }
    }

    private void acts(long turn) {
        String pool = "mixed-" + turn % POOLS;
        long round = turn / POOLS;
        String instance = String.valueOf((char) ('a' + round % 5));
        if (round == 0) {
            sets(pool, turn);
            return;
        }
        checksIn(pool, instance, turn);
        try {
            operates(pool, instance, turn);
        } catch (StatusRuntimeException refused) {
            requireRefusal(refused);
        }
    }

    /** Operations that are invalid in the current state change nothing, and are part of the load. */
    private static void requireRefusal(StatusRuntimeException failure) {
        Status.Code code = failure.getStatus().getCode();
        if (code != Status.Code.FAILED_PRECONDITION && code != Status.Code.NOT_FOUND) {
            throw failure;
        }
    }

    private void sets(String pool, long turn) {
        PoolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool(pool)
                        .setSettings(PoolSettings.newBuilder()
                                .setCheckInIntervalMs(Duration.ofMinutes(3).toMillis())
                                .setLeaseTtlMs(Duration.ofMinutes(10).toMillis())
                                .setDrainTimeoutMs(Duration.ofMinutes(30).toMillis() + turn))
                        .build());
    }

    private void checksIn(String pool, String instance, long turn) {
        CheckInResponse answer = checkIn(checkInRequest(pool, instance, turn).build());
        if (answer.getNonce() != 0) {
            checkIn(checkInRequest(pool, instance, turn)
                    .setSeq(turn + 1)
                    .setNonce(answer.getNonce())
                    .build());
        }
    }

    /**
     * Sometimes a later process, which must check in twice to replace the old one, or one that claims an epoch it never
     * had.
     */
    private static CheckInRequest.Builder checkInRequest(String pool, String instance, long turn) {
        CheckInRequest.Builder checkInRequest = CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .setIncarnation(1 + turn / 400)
                .setSeq(turn)
                .setElectable(!instance.equals("e"))
                .setUnelectableReason(instance.equals("e") ? "still loading" : "")
                .setPriority((int) (turn % 3))
                .setAddress(instance + ":" + turn)
                .putLabels("zone", "z" + turn % 2)
                .setInfo(Struct.newBuilder()
                        .putFields(
                                "turn",
                                Value.newBuilder().setNumberValue((double) turn).build()));
        if (turn % 37 == 0) {
            checkInRequest.setHoldingEpoch(1L << 52);
        } else if (turn % 5 == 0) {
            checkInRequest.setRelease(true);
        }
        return checkInRequest;
    }

    private CheckInResponse checkIn(CheckInRequest request) {
        return lease().checkIn(request);
    }

    private void operates(String pool, String instance, long turn) {
        switch ((int) (turn % 29)) {
            case 2 -> schedules(pool, instance);
            case 3 ->
                operations()
                        .pause(PauseRequest.newBuilder()
                                .setPool(pool)
                                .setForMs(Duration.ofHours(2).toMillis())
                                .setRequestedBy(REQUESTER)
                                .build());
            case 5 ->
                operations()
                        .cancelSwitchOver(CancelSwitchOverRequest.newBuilder()
                                .setPool(pool)
                                .setRequestedBy(REQUESTER)
                                .build());
            case 7 ->
                operations()
                        .cordon(CordonRequest.newBuilder()
                                .setPool(pool)
                                .setInstanceId(instance)
                                .setComment("disk swap " + turn)
                                .build());
            case 11 ->
                operations()
                        .switchOver(SwitchOverRequest.newBuilder().setPool(pool).build());
            case 13 ->
                operations()
                        .failOver(FailOverRequest.newBuilder()
                                .setPool(pool)
                                .setUnsafeNow(true)
                                .build());
            case 17 ->
                lease().leave(LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(1 + turn / 400)
                        .setSeq(turn + 2)
                        .build());
            case 19 -> deletesOneOfItsOwn(turn);
            case 23 ->
                operations()
                        .evict(EvictRequest.newBuilder()
                                .setPool(pool)
                                .setInstanceId(instance)
                                .setRequestedBy(REQUESTER)
                                .setComment("writes nonsense " + turn)
                                .build());
            default -> {}
        }
    }

    /** Schedules a switchover for long after the test. */
    private void schedules(String pool, String instance) {
        operations()
                .scheduleSwitchOver(ScheduleSwitchOverRequest.newBuilder()
                        .setPool(pool)
                        .setTo(instance)
                        .setAt(Timestamp.newBuilder()
                                .setSeconds(
                                        Instant.now().plus(Duration.ofDays(7)).getEpochSecond()))
                        .setRequestedBy(REQUESTER)
                        .build());
    }

    /** The name of a deleted pool is kept until its lease ends. */
    private void deletesOneOfItsOwn(long turn) {
        String pool = "deleted-" + turn % 7;
        checkIn(CheckInRequest.newBuilder().setPool(pool).setInstanceId("a").build());
        operations().deletePool(DeletePoolRequest.newBuilder().setPool(pool).build());
    }

    private LeaseServiceGrpc.LeaseServiceBlockingStub lease() {
        return LeaseServiceGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    private PoolOperationsServiceGrpc.PoolOperationsServiceBlockingStub operations() {
        return PoolOperationsServiceGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    }
}
