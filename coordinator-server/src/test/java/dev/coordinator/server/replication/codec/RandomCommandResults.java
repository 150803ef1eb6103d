package dev.coordinator.server.replication.codec;

import com.google.common.primitives.ImmutableLongArray;
import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.LeaseValidity;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import java.util.List;

/** Random command results of every kind; the same seed gives the same ones. */
final class RandomCommandResults {

    private final RandomValues any;

    RandomCommandResults(long seed) {
        any = new RandomValues(seed);
    }

    ForwardResponse.Completed decided() {
        return decided(0);
    }

    ForwardResponse.Completed decided(long continuation) {
        List<CommandResult> results = any.list(12, this::decision);
        return new ForwardResponse.Completed(
                ImmutableLongArray.copyOf(results.stream().mapToLong(result -> any.positive())), results, continuation);
    }

    private CommandResult decision() {
        return switch ((int) (any.positive() % 8)) {
            case 0 -> new CommandResult.Left(any.maybe(any::epoch));
            case 1 -> CommandResult.BARRIER_PASSED;
            case 2 -> new CommandResult.SettingsApplied(settings());
            case 3 -> new CommandResult.Rejected(any.any(RejectionReason.class), any.list(3, this::violation));
            case 4 ->
                new CommandResult.OperationAccepted(
                        any.maybe(any::instance), any.maybe(any::instance), any.maybeLong());
            case 5 -> new CommandResult.CheckpointsUpdated(checkpoints());
            default -> checkInResult();
        };
    }

    private CommandResult.CheckInResult checkInResult() {
        return new CommandResult.CheckInResult(
                any.pool(),
                any.instance(),
                any.any(Role.class),
                any.any(RoleReason.class),
                new LeaseValidity(any.maybe(any::epoch), any.number()),
                new NextCheckIn(any.number(), any.bool()),
                any.maybeLong(),
                any.maybe(this::primary),
                List.copyOf(any.list(2, any::instance)),
                any.bool(),
                any.number(),
                any.number(),
                any.handle(),
                any.maybe(any::incarnationInfo),
                new CheckInExtras(
                        any.maybe(this::checkpoints),
                        any.maybe(() -> new CheckpointResult(any.any(CheckpointResult.WriteOutcome.class), any.text())),
                        any.text(),
                        any.jobOrders(),
                        any.text(),
                        any.number()));
    }

    private CheckpointsView checkpoints() {
        return new CheckpointsView(any.labels(), any.bool(), any.bool());
    }

    private PrimaryView primary() {
        return new PrimaryView(any.instance(), any.epoch(), any.number(), any.text(), any.labels(), any.bool());
    }

    private PoolSettings settings() {
        int candidates = (int) any.number();
        return SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, any.number())
                .with(PoolSetting.LEASE_TTL, any.number())
                .with(PoolSetting.SAFETY_MARGIN, any.number())
                .with(PoolSetting.RETENTION, any.number())
                .with(PoolSetting.FLAP_WINDOW, any.number())
                .with(PoolSetting.MIN_CANDIDATES, candidates)
                .with(PoolSetting.BOOTSTRAP_WAIT, any.number())
                .with(PoolSetting.DRAIN_TIMEOUT, any.number())
                .with(PoolSetting.FAILBACK, any.bool() ? 1 : 0)
                .with(PoolSetting.HOLD_DOWN, any.number())
                .effective();
    }

    private Violation violation() {
        return new Violation(any.text(), any.text(), any.text());
    }
}
