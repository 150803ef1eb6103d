package dev.coordinator.cli.fleet;

import com.google.common.collect.Comparators;
import dev.coordinator.command.StartVerdict;
import dev.coordinator.common.move.MovePlanner;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.SwitchOverRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;

/**
 * Switchovers in one pool, each followed to its end.
 *
 * <p>It polls the pool. Unlike a watch, that also shows the end of a handover that an earlier run has started.
 */
final class Handovers {

    /** An idle primary hands over within a few commits. */
    private static final Duration FIRST_POLL = Duration.ofMillis(5);

    private static final Duration SLOWEST_POLL = Duration.ofSeconds(1);

    private final PatientClient client;
    private final String pool;
    private final boolean interruptsJobs;
    private Optional<String> kill = Optional.empty();

    Handovers(PatientClient client, String pool, boolean interruptsJobs) {
        this.interruptsJobs = interruptsJobs;
        this.client = client;
        this.pool = pool;
    }

    /**
     * Waits until no handover is running, and returns the pool; empty if it no longer exists.
     *
     * @throws PoolLeftException if that takes longer than the pool's settings allow
     */
    Optional<PoolMembers> awaitEnd() {
        return awaitEnd(client.findMembers(pool));
    }

    /** As above, for a pool that was just read. */
    Optional<PoolMembers> awaitEnd(Optional<PoolMembers> justRead) {
        Duration waited = Duration.ZERO;
        Duration pause = FIRST_POLL;
        Optional<PoolMembers> current = justRead;
        while (current.map(PoolMembers::pool).filter(MovePlanner::isMoving).isPresent()) {
            // The primary stops or its lease ends; then two chosen instances may fail to check in.
            PoolSettings settings = current.get().pool().getSettings();
            if (waited.toMillis() > settings.getDrainTimeoutMs() + 3 * settings.getLeaseTtlMs()) {
                throw new PoolLeftException("its handover has not ended. To see why: coordctl explain " + pool);
            }
            client.sleep(pause);
            waited = waited.plus(pause);
            pause = Comparators.min(pause.multipliedBy(2), SLOWEST_POLL);
            current = client.findMembers(pool);
        }
        return current;
    }

    /**
     * Hands the lease over, and returns the pool afterwards. If the pool has changed since it was read, the primary may
     * be any instance.
     *
     * @throws PoolLeftException if the handover is cancelled, no instance takes over, or its group isn't seen to run
     */
    Optional<PoolMembers> switchOver(PoolMembers before, String to, String requestedBy, String comment) {
        Optional<PoolMembers> after = moveLease(before, to, requestedBy, comment);
        Primary old = before.pool().getPrimary();
        after.flatMap(members -> members.instance(old.getInstanceId()))
                .flatMap(instance -> new ReportedWork(instance).killIn(old.getEpoch()))
                .ifPresent(text -> kill = Optional.of(text));
        Optional<Pool> starting = after.map(PoolMembers::pool)
                .filter(now -> now.getPrimary().getEpoch()
                        != before.pool().getPrimary().getEpoch())
                .filter(now -> after.flatMap(
                                members -> members.instance(now.getPrimary().getInstanceId()))
                        .filter(primary -> new ReportedWork(primary).isGroup())
                        .isPresent());
        if (starting.isEmpty()) {
            return after;
        }
        StartVerdict verdict = client.awaitStart(starting.get());
        if (!verdict.isSuccess()) {
            throw new PoolLeftException("its lease was handed over"
                    + kill.map(text -> ", and " + text).orElse("") + ". " + verdict.text());
        }
        return awaitEnd();
    }

    /** Adds to the note of a step what an old primary has had to kill in these switchovers. */
    PoolStep withKill(PoolStep step) {
        return kill.map(text -> step.with(step.result(), step.note().isEmpty() ? text : step.note() + "; " + text))
                .orElse(step);
    }

    private Optional<PoolMembers> moveLease(PoolMembers before, String to, String requestedBy, String comment) {
        try {
            boolean isConfirmed = client.writeOnce(
                    PoolOperationsServiceGrpc.getSwitchOverMethod(),
                    SwitchOverRequest.newBuilder()
                            .setPool(pool)
                            .setTo(to)
                            .setInterruptJobs(interruptsJobs)
                            .setEpoch(before.pool().getPrimary().getEpoch())
                            .setRequestedBy(requestedBy)
                            .setComment(comment)
                            .build());
            if (!isConfirmed) {
                return awaitEnd(); // The caller decides again: a job may have started during the outage.
            }
        } catch (StatusRuntimeException rejection) {
            if (rejection.getStatus().getCode() != Status.Code.FAILED_PRECONDITION) {
                throw rejection;
            }
            return awaitEnd(); // The pool has changed, perhaps by an unconfirmed attempt of this request.
        }
        Optional<PoolMembers> after = awaitEnd();
        after.ifPresent(members -> requireNewEpoch(before.pool(), members.pool()));
        return after;
    }

    private void requireNewEpoch(Pool before, Pool after) {
        if (!after.hasPrimary()) {
            throw new PoolLeftException("no instance has taken over. To see why: coordctl explain " + pool);
        }
        if (after.getPrimary().getEpoch() == before.getPrimary().getEpoch()) {
            GetHistoryRequest history = GetHistoryRequest.newBuilder()
                    .setPool(pool)
                    .setNewestFirst(true)
                    .build();
            throw new PoolLeftException(
                    client.read(PoolServiceGrpc.getGetHistoryMethod(), history).getChangesList().stream()
                                    .filter(change -> change.getKind() == ChangeKind.CHANGE_KIND_DRAIN_CALLED_OFF)
                                    .map(Change::getText)
                                    .findFirst()
                                    .orElse("the handover was cancelled")
                            + ". To force it: coordctl failover " + pool);
        }
    }
}
