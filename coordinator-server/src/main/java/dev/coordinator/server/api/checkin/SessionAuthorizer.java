package dev.coordinator.server.api.checkin;

import com.google.rpc.Status;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.server.api.access.AuthInterceptor;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.checkin.NudgeDispatcher.InstanceKey;
import dev.coordinator.server.api.checkin.SessionInstances.SessionInstance;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.v1.SessionRequest;
import java.util.List;
import java.util.Optional;

/**
 * Authorizes each message of a session. Belongs to the session's event loop.
 *
 * <p>A renewal contains only a handle. It is permitted if this session received the handle, and may still send the
 * check-in that it stands for. This also applies without access control: the address may belong to another cluster by
 * now, where the same handle stands for another instance.
 */
record SessionAuthorizer(AuthInterceptor authInterceptor, Caller caller, SessionInstances instances) {

    private static final String CALL = "Session";

    /** Whether the session may still receive messages about the instance. */
    boolean isPermitted(InstanceKey instance) {
        return caller.isPermitted(permissionFor(instance));
    }

    private static RequiredPermission permissionFor(InstanceKey instance) {
        return RequiredPermission.checkIn(
                instance.pool().value(), instance.instance().value());
    }

    /** Returns why the message is denied; empty: it is permitted. */
    Optional<Status> authorize(SessionRequest request) {
        return switch (request.getMessageCase()) {
            case CHECK_IN ->
                authorize(request.getCheckIn().getPool(), request.getCheckIn().getInstanceId());
            case LEAVE ->
                authorize(request.getLeave().getPool(), request.getLeave().getInstanceId());
            case RENEWAL -> authorize(request.getRenewal().getHandle());
            case MESSAGE_NOT_SET -> Optional.empty();
        };
    }

    private Optional<Status> authorize(String pool, String instance) {
        return authInterceptor.authorize(caller, RequiredPermission.checkIn(pool, instance), CALL);
    }

    private Optional<Status> authorize(long handle) {
        Optional<SessionInstance> known = instances.find(handle);
        if (known.isEmpty()) {
            return Optional.of(unknownHandle(handle));
        }
        SessionInstance instance = known.get();
        if (instance.updatePermissionsVersion(caller.permissionsVersion())) {
            return Optional.empty();
        }
        Optional<Status> error = authInterceptor
                .authorize(caller, permissionFor(instance.key()), CALL)
                .or(() -> mayRepeatStatedLease(instance) ? Optional.empty() : Optional.of(unknownHandle(handle)));
        if (error.isPresent()) {
            instances.assignHandle(instance, 0);
        }
        return error;
    }

    /** If not, the client must send a full check-in, from which {@code CommandScreen} removes the lease. */
    private boolean mayRepeatStatedLease(SessionInstance instance) {
        return !instance.statesLease()
                || caller.isPermitted(RequiredPermission.ofPool(
                        Permission.SET_LEASE_TTL, instance.key().pool().value()));
    }

    /** Same error as for an unknown handle, so that it reveals nothing about the handles of others. */
    private static Status unknownHandle(long handle) {
        return ApiErrors.rejected(new CommandResult.Rejected(
                RejectionReason.UNKNOWN_HANDLE,
                List.of(new Violation(
                        "handle", "a handle that this session received", Long.toUnsignedString(handle)))));
    }
}
