package dev.coordinator.server.simulation;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.Successor;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** Mapper from check-in results to API responses, as the server sends them. */
final class ResponseMessages {

    private static final Map<Role, dev.coordinator.v1.Role> ROLES = roles();
    private static final Map<RoleReason, dev.coordinator.v1.RoleReason> REASONS = reasons();

    private ResponseMessages() {}

    static CheckInResponse of(CommandResult.CheckInResult checkInResult, SeededRandom jitter) {
        CheckInResponse.Builder message = CheckInResponse.newBuilder()
                .setRole(Objects.requireNonNull(ROLES.get(checkInResult.role())))
                .setReason(Objects.requireNonNull(REASONS.get(checkInResult.reason())))
                .setEpoch(
                        checkInResult.validity().epoch().map(LeaseEpoch::number).orElse(0L))
                .setLeaseValidMs(checkInResult.validity().validMillis())
                .setNextCheckInMs(spread(checkInResult.next(), jitter))
                .setDirective(
                        checkInResult.stepDownWithinMillis().isPresent()
                                ? Directive.DIRECTIVE_STEP_DOWN
                                : Directive.DIRECTIVE_NONE)
                .setSeq(checkInResult.seq())
                .setClusterId("simulated")
                .setNonce(checkInResult.nonce())
                .setHandle(checkInResult.renewalHandle().number());
        checkInResult
                .supersededBy()
                .ifPresent(by -> message.setSupersededBy(
                        Successor.newBuilder().setIncarnation(by.incarnation().bits())));
        return message.build();
    }

    static long spread(NextCheckIn next, SeededRandom jitter) {
        long max = next.exact() ? 0 : next.millis() / 10;
        return Math.max(NextCheckIn.FLOOR_MILLIS, next.millis() + jitter.between(-max, max));
    }

    private static Map<Role, dev.coordinator.v1.Role> roles() {
        Map<Role, dev.coordinator.v1.Role> roles = new EnumMap<>(Role.class);
        for (Role role : Role.values()) {
            roles.put(role, dev.coordinator.v1.Role.valueOf("ROLE_" + role.name()));
        }
        return roles;
    }

    private static Map<RoleReason, dev.coordinator.v1.RoleReason> reasons() {
        Map<RoleReason, dev.coordinator.v1.RoleReason> reasons = new EnumMap<>(RoleReason.class);
        for (RoleReason reason : RoleReason.values()) {
            reasons.put(reason, dev.coordinator.v1.RoleReason.valueOf("ROLE_REASON_" + reason.name()));
        }
        return reasons;
    }
}
