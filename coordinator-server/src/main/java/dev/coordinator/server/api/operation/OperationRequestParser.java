package dev.coordinator.server.api.operation;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Precondition;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.RequestConditions;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.replication.codec.SettingsFields;
import dev.coordinator.v1.CallOffHandoverRequest;
import dev.coordinator.v1.CancelSwitchOverRequest;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.ResumeRequest;
import dev.coordinator.v1.ScheduleSwitchOverRequest;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UncordonRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Validates operations on pools and converts them to commands. Limits of durations depend on the state, so the state
 * machine checks them. Each method throws an {@link ApiException} for an invalid request.
 */
public final class OperationRequestParser {

    private final FieldViolations violations = new FieldViolations();
    private final String pool;
    private final RequestedBy requester;
    private final Optional<Precondition> precondition;

    /** @param request every operation has the fields pool, requested_by and comment */
    private OperationRequestParser(Message request) {
        this.pool = RequestedBy.text(request, "pool");
        violations.requirePool(pool);
        this.requester = RequestedBy.parse(request, violations);
        this.precondition = RequestConditions.parse(request, violations);
    }

    static Command.Operate parse(SwitchOverRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        parser.validateTarget(request.getTo());
        return parser.toCommand(() -> new Operation.Switchover(optional(request.getTo()), request.getInterruptJobs()));
    }

    static Command.Operate parse(ScheduleSwitchOverRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        parser.validateTarget(request.getTo());
        parser.validateInstant("at", request.hasAt(), request.getAt());
        return parser.toCommand(() ->
                new Operation.ScheduleSwitchover(optional(request.getTo()), Timestamps.toMillis(request.getAt())));
    }

    static Command.Operate parse(CancelSwitchOverRequest request) {
        return new OperationRequestParser(request).toCommand(Operation.Unschedule::new);
    }

    static Command.Operate parse(FailOverRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        parser.validateTarget(request.getTo());
        // The operation has an epoch of its own, which every version of the rules checks.
        return parser.toCommand(
                () -> new Operation.Failover(
                        optional(request.getTo()),
                        request.getUnsafeNow(),
                        optional(request.hasEpoch(), request.getEpoch())),
                request.hasSuccessor() || request.hasLastAction() ? parser.precondition : Optional.empty());
    }

    static Command.Operate parse(CallOffHandoverRequest request) {
        return new OperationRequestParser(request).toCommand(Operation.CallOff::new);
    }

    static Command.Operate parse(PauseRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        parser.violations.requireUnsigned("for_ms", request.getForMs());
        return parser.toCommand(() -> new Operation.Pause(optional(request.hasForMs(), request.getForMs())));
    }

    static Command.Operate parse(ResumeRequest request) {
        return new OperationRequestParser(request).toCommand(Operation.Resume::new);
    }

    static Command.Operate parse(CordonRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        parser.violations.requireInstance(request.getInstanceId());
        parser.violations.requireUnsigned("for_ms", request.getForMs());
        return parser.toCommand(() -> new Operation.Cordon(
                InstanceId.of(request.getInstanceId()), optional(request.hasForMs(), request.getForMs())));
    }

    static Command.Operate parse(UncordonRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        parser.violations.requireInstance(request.getInstanceId());
        return parser.toCommand(() -> new Operation.Uncordon(InstanceId.of(request.getInstanceId())));
    }

    static Command.Operate parse(EvictRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        parser.violations.requireInstance(request.getInstanceId());
        IncarnationId incarnation = new IncarnationId(request.getIncarnation());
        return parser.toCommand(() -> new Operation.Evict(
                InstanceId.of(request.getInstanceId()),
                incarnation.isBare() ? Optional.empty() : Optional.of(incarnation)));
    }

    static Command.Operate parse(DeletePoolRequest request) {
        return new OperationRequestParser(request).toCommand(Operation.Delete::new);
    }

    /** Rules between settings depend on the present ones, so the state machine checks those. */
    public static Command.SetPoolSettings parse(UpdatePoolSettingsRequest request) {
        OperationRequestParser parser = new OperationRequestParser(request);
        FieldViolations violations = parser.violations;
        PoolSettings set = request.getSettings();
        set.getAllFields().forEach((field, value) -> {
            if (value instanceof Long millis) {
                violations.requireUnsigned("settings." + field.getName(), millis);
            }
        });
        violations.require(
                set.getMinCandidates() >= 0,
                "settings.min_candidates",
                "at most " + Integer.MAX_VALUE,
                Integer.toUnsignedLong(set.getMinCandidates()));
        violations.throwIfAny();
        return new Command.SetPoolSettings(
                new PoolName(request.getPool()), SettingsFields.read(set), parser.requester.toRequester());
    }

    private void validateTarget(String to) {
        if (!to.isEmpty()) {
            violations.requireInstance("to", to);
        }
    }

    private void validateInstant(String field, boolean isSet, Timestamp value) {
        if (!isSet || !Timestamps.isValid(value)) {
            violations.add(field, "a time from 0001-01-01 to 9999-12-31", isSet ? value.getSeconds() + " s" : "");
        }
    }

    private Command.Operate toCommand(Supplier<Operation> operation) {
        return toCommand(operation, precondition);
    }

    private Command.Operate toCommand(Supplier<Operation> operation, Optional<Precondition> required) {
        violations.throwIfAny();
        return new Command.Operate(new PoolName(pool), operation.get(), requester.toRequester(), required);
    }

    private static Optional<InstanceId> optional(String instance) {
        return instance.isEmpty() ? Optional.empty() : Optional.of(InstanceId.of(instance));
    }

    private static OptionalLong optional(boolean isSet, long value) {
        return isSet ? OptionalLong.of(value) : OptionalLong.empty();
    }
}
