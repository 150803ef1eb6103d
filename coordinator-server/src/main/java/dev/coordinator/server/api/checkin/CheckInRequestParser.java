package dev.coordinator.server.api.checkin;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.StatedLease;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.SessionRequest;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Validates check-ins, renewals and leaves, and converts them to commands.
 *
 * @param meter counts check-ins with a field that exceeds its limit
 */
public record CheckInRequestParser(boolean mayCreatePool, LimitMeter meter) {

    private static final int MAX_PRIORITY = 1_000_000;
    private static final int MAX_TEXT_LENGTH = 256;
    private static final int MAX_LABELS = 16;
    private static final Pattern LABEL_KEY = Pattern.compile("[A-Za-z0-9._/-]{1,63}");

    Validated<? extends Command> parse(SessionRequest request) {
        return switch (request.getMessageCase()) {
            case CHECK_IN -> parse(request.getCheckIn());
            case RENEWAL -> parse(request.getRenewal());
            case LEAVE -> parse(request.getLeave());
            case MESSAGE_NOT_SET -> {
                FieldViolations violations = new FieldViolations();
                violations.add("message", "one of check_in, renewal and leave", "nothing");
                yield new Validated.Invalid<Command>(ApiErrors.invalidFields(violations));
            }
        };
    }

    public Validated<Command.CheckIn> parse(CheckInRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        violations.requireInstance(request.getInstanceId());
        violations.requireIncarnationAndSequence(request.getIncarnation(), request.getSeq());
        violations.require(
                request.getNonce() == 0 || request.getIncarnation() != 0,
                "nonce",
                "0 without an incarnation",
                request.getNonce());
        validateSupersedes(request, violations);
        violations.requireUnsigned("holding_epoch", request.getHoldingEpoch());
        validateAttributes(request, violations);
        FencingTokenIssuer.validateAudience(request.getFencingAudience(), violations);
        if (request.hasJobReport() || request.hasPlanJobs()) {
            JobDefinitionParser.validate(request, violations);
        }
        if (!violations.isEmpty()) {
            meter.reached(LimitKind.FIELDS);
        }
        return violations.validated(() -> command(request));
    }

    private static void validateSupersedes(CheckInRequest request, FieldViolations violations) {
        if (request.getSupersedesCount() == 0) {
            return;
        }
        violations.require(
                request.getIncarnation() != 0,
                "supersedes",
                "empty without an incarnation",
                request.getSupersedesCount() + " incarnations");
        violations.require(
                request.getSupersedesCount() <= Command.CheckIn.MAX_SUPERSEDED,
                "supersedes",
                "at most " + Command.CheckIn.MAX_SUPERSEDED + " incarnations",
                request.getSupersedesCount());
        Set<Long> seen = new HashSet<>();
        for (int i = 0; i < request.getSupersedesCount(); i++) {
            long each = request.getSupersedes(i);
            boolean allowed = each != 0 && each != request.getIncarnation() && seen.add(each);
            violations.require(
                    allowed,
                    "supersedes[" + i + "]",
                    "an earlier incarnation, named once and different from incarnation",
                    Long.toUnsignedString(each));
        }
    }

    private static void validateAttributes(CheckInRequest request, FieldViolations violations) {
        String reason = request.getUnelectableReason();
        violations.requireText("unelectable_reason", reason, MAX_TEXT_LENGTH);
        violations.require(
                reason.isEmpty() || !isElectable(request),
                "unelectable_reason",
                "empty unless electable is false",
                reason);
        violations.require(
                Math.abs((long) request.getPriority()) <= MAX_PRIORITY,
                "priority",
                -MAX_PRIORITY + " to " + MAX_PRIORITY,
                request.getPriority());
        violations.requireText("address", request.getAddress(), MAX_TEXT_LENGTH);
        validateLabels(request.getLabelsMap(), violations);
        InfoValidator.validate(request.getInfo(), violations);
        long ttl = request.getLeaseTtlMs();
        if (ttl != 0 && (ttl < StatedLease.MIN_MILLIS || ttl > StatedLease.MAX_MILLIS)) {
            violations.add(
                    "lease_ttl_ms",
                    "0, or " + StatedLease.MIN_MILLIS + " to " + StatedLease.MAX_MILLIS + ", not "
                            + Long.toUnsignedString(ttl));
        }
    }

    private static void validateLabels(Map<String, String> labels, FieldViolations violations) {
        violations.require(labels.size() <= MAX_LABELS, "labels", "at most " + MAX_LABELS + " labels", labels.size());
        new TreeMap<>(labels).forEach((key, value) -> {
            violations.require(
                    LABEL_KEY.matcher(key).matches(), "labels", "keys of 1 to 63 characters of [A-Za-z0-9._/-]", key);
            violations.requireText("labels[" + FieldViolations.truncated(key) + "]", value, MAX_TEXT_LENGTH);
        });
    }

    private Command.CheckIn command(CheckInRequest request) {
        return new Command.CheckIn(
                new PoolName(request.getPool()),
                InstanceId.of(request.getInstanceId()),
                new IncarnationId(request.getIncarnation()),
                request.getSupersedesList().stream().map(IncarnationId::new).toList(),
                request.getNonce(),
                request.getSeq(),
                attributes(request),
                request.hasHoldingEpoch() ? ReportedEpoch.of(request.getHoldingEpoch()) : ReportedEpoch.UNSPECIFIED,
                request.getRelease(),
                mayCreatePool,
                write(request),
                0,
                request.hasJobReport() ? JobReportParser.parse(request.getJobReport()) : ReportedJobs.NONE,
                PoolShare.NO_ACCOUNT);
    }

    /** An invalid write must not fail its check-in, so {@code CommandScreen} validates it. */
    private static Optional<CheckpointWrite> write(CheckInRequest request) {
        return request.hasCheckpointWrite()
                ? Optional.of(new CheckpointWrite(
                        request.getCheckpointWrite().getEpoch(),
                        request.getCheckpointWrite().getValuesMap()))
                : Optional.empty();
    }

    private static InstanceAttributes attributes(CheckInRequest request) {
        ByteString info = request.getInfo().toByteString();
        return new InstanceAttributes(
                isElectable(request),
                request.getUnelectableReason(),
                request.getPriority(),
                request.getAddress(),
                new TreeMap<>(request.getLabelsMap()),
                Info.of(info.toByteArray()),
                request.getLeaseTtlMs(),
                WorkReportParser.parse(request));
    }

    private static boolean isElectable(CheckInRequest request) {
        return !request.hasElectable() || request.getElectable();
    }

    public static Validated<Command.Renewal> parse(Renewal request) {
        FieldViolations violations = new FieldViolations();
        violations.requireUnsigned("handle", request.getHandle());
        violations.require(request.getHandle() != 0, "handle", "above 0", request.getHandle());
        violations.requireUnsigned("seq", request.getSeq());
        violations.require(request.getSeq() != 0, "seq", "above 0", request.getSeq());
        violations.requireUnsigned("holding_epoch", request.getHoldingEpoch());
        FencingTokenIssuer.validateAudience(request.getFencingAudience(), violations);
        return violations.validated(() -> new Command.Renewal(
                new RenewalHandle(request.getHandle()),
                request.getSeq(),
                request.hasHoldingEpoch() ? ReportedEpoch.of(request.getHoldingEpoch()) : ReportedEpoch.UNSPECIFIED));
    }

    public static Validated<Command.Leave> parse(LeaveRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePool(request.getPool());
        violations.requireInstance(request.getInstanceId());
        violations.requireIncarnationAndSequence(request.getIncarnation(), request.getSeq());
        return violations.validated(() -> new Command.Leave(
                new PoolName(request.getPool()),
                InstanceId.of(request.getInstanceId()),
                new IncarnationId(request.getIncarnation()),
                request.getSeq(),
                request.getProcessDied(),
                WorkReportParser.failure(request.getWork())));
    }

    /**
     * Validation of the custom information in a check-in. Every reader of the instance receives it. So information that
     * some readers can't parse must be rejected here; otherwise a single instance would make whole lists unreadable.
     */
    static final class InfoValidator {

        static final int MAX_BYTES = 4096;

        /**
         * Counts the information itself as the first level. Each level needs up to three levels of protobuf nesting, of
         * which libraries accept 100, and responses add some around it.
         */
        static final int MAX_LEVELS = 16;

        private InfoValidator() {}

        static void validate(Struct info, FieldViolations violations) {
            int bytes = info.getSerializedSize();
            violations.require(bytes <= MAX_BYTES, "info", "at most " + MAX_BYTES + " bytes encoded", bytes);
            if (bytes > MAX_BYTES) {
                return;
            }
            int levels = levels(info.getFieldsMap().values());
            violations.require(
                    levels <= MAX_LEVELS, "info", "at most " + MAX_LEVELS + " levels of objects and lists", levels);
            validateNumbers(info.getFieldsMap().values(), violations);
        }

        private static int levels(Collection<Value> values) {
            return 1
                    + values.stream()
                            .filter(value -> value.hasStructValue() || value.hasListValue())
                            .mapToInt(value -> levels(children(value)))
                            .max()
                            .orElse(0);
        }

        /** JSON has no infinite numbers and no NaN. */
        private static void validateNumbers(Collection<Value> values, FieldViolations violations) {
            for (Value value : values) {
                violations.require(
                        !value.hasNumberValue() || Double.isFinite(value.getNumberValue()),
                        "info",
                        "finite numbers",
                        value.getNumberValue());
                validateNumbers(children(value), violations);
            }
        }

        private static Collection<Value> children(Value value) {
            return value.hasStructValue()
                    ? value.getStructValue().getFieldsMap().values()
                    : value.getListValue().getValuesList();
        }
    }
}
