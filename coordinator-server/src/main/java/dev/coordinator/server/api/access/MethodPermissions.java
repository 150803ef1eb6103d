package dev.coordinator.server.api.access;

import com.google.protobuf.Message;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.MoveServiceGrpc;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.SetupServiceGrpc;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Permission that each API method requires. A method that is neither listed here nor public is never served. */
final class MethodPermissions {

    private static final RequiredPermission ADMINISTER_CLUSTER = RequiredPermission.ofAllPools(Permission.ADMINISTER);
    private static final RequiredPermission READ_ANY_POOL = RequiredPermission.ofAnyPool(Permission.READ);
    private static final RequiredPermission READ_ALL_POOLS = RequiredPermission.ofAllPools(Permission.READ);
    /** Public keys: any service that receives a fencing token verifies it, and needs no account here. */
    private static final Set<String> PUBLIC_METHODS =
            Set.of(ClusterServiceGrpc.getListVerificationKeysMethod().getFullMethodName());

    private static final RequiredPermission CHECK_IN_ANY_POOL = RequiredPermission.ofAnyPool(Permission.CHECK_IN);

    private final Map<String, Function<Message, RequiredPermission>> byMethod = new HashMap<>();

    MethodPermissions() {
        checkIns();
        reading();
        summarizing();
        operating();
        administering();
    }

    private void checkIns() {
        put(
                LeaseServiceGrpc.getCheckInMethod(),
                request -> RequiredPermission.checkIn(request.getPool(), request.getInstanceId()));
        put(
                LeaseServiceGrpc.getLeaveMethod(),
                request -> RequiredPermission.checkIn(request.getPool(), request.getInstanceId()));
        put(
                LeaseServiceGrpc.getSessionMethod(),
                request -> CHECK_IN_ANY_POOL); // Each message is checked as well, see SessionAuthorizer.
    }

    private void reading() {
        onPool(
                Permission.READ,
                PoolServiceGrpc.getGetPoolMethod(),
                PoolServiceGrpc.getListInstancesMethod(),
                PoolServiceGrpc.getGetInstanceMethod(),
                PoolServiceGrpc.getGetHistoryMethod(),
                PoolServiceGrpc.getExplainMethod(),
                JobServiceGrpc.getGetJobMethod());
        put(
                PoolServiceGrpc.getWatchMethod(),
                request -> request.getPool().isEmpty()
                        ? READ_ANY_POOL
                        : RequiredPermission.ofPool(Permission.READ, request.getPool()));
        always(
                READ_ANY_POOL,
                PoolServiceGrpc.getListPoolsMethod(),
                JobServiceGrpc.getListJobsMethod(),
                JobServiceGrpc.getCountJobsMethod(),
                PolicyServiceGrpc.getGetPolicyMethod(),
                ClusterServiceGrpc.getStatusMethod(),
                ClusterServiceGrpc.getListNodeChangesMethod());
        onPool(Permission.READ_CHECKPOINTS, CheckpointServiceGrpc.getGetCheckpointsMethod());
        always(CHECK_IN_ANY_POOL, PoolServiceGrpc.getGetOwnInstanceMethod());
        always(READ_ALL_POOLS, ClusterServiceGrpc.getGetMetricsMethod());
    }

    /** Responses about many pools contain only those that the caller may read. */
    private void summarizing() {
        onPool(
                Permission.READ,
                OverviewServiceGrpc.getGetTimelineMethod(),
                OverviewServiceGrpc.getPreviewOperationMethod());
        put(
                OverviewServiceGrpc.getPreviewDrainMethod(),
                request -> request.getPool().isEmpty()
                        ? READ_ANY_POOL
                        : RequiredPermission.ofPool(Permission.READ, request.getPool()));
        always(
                READ_ANY_POOL,
                EventServiceGrpc.getListEventsMethod(),
                OverviewServiceGrpc.getSearchPoolsMethod(),
                OverviewServiceGrpc.getListHostsMethod(),
                OverviewServiceGrpc.getListSitesMethod(),
                OverviewServiceGrpc.getGetActivityMethod());
    }

    private void operating() {
        onPool(
                Permission.OPERATE,
                PoolOperationsServiceGrpc.getSwitchOverMethod(),
                PoolOperationsServiceGrpc.getScheduleSwitchOverMethod(),
                PoolOperationsServiceGrpc.getCancelSwitchOverMethod(),
                PoolOperationsServiceGrpc.getFailOverMethod(),
                PoolOperationsServiceGrpc.getCallOffHandoverMethod(),
                PoolOperationsServiceGrpc.getPauseMethod(),
                PoolOperationsServiceGrpc.getResumeMethod(),
                PoolOperationsServiceGrpc.getCordonMethod(),
                PoolOperationsServiceGrpc.getUncordonMethod(),
                PoolOperationsServiceGrpc.getEvictMethod(),
                JobServiceGrpc.getRunJobMethod(),
                JobServiceGrpc.getPauseJobMethod(),
                JobServiceGrpc.getResumeJobMethod(),
                JobServiceGrpc.getStopJobMethod(),
                JobServiceGrpc.getHoldJobsMethod());
        // Each pool is checked as well, see MoveAccess.
        put(
                MoveServiceGrpc.getMovePrimariesMethod(),
                request -> request.getDryRun() ? READ_ANY_POOL : RequiredPermission.ofAnyPool(Permission.OPERATE));
        always(
                RequiredPermission.ofAllPools(Permission.OPERATE),
                PolicyServiceGrpc.getPreferSiteMethod(),
                PolicyServiceGrpc.getClearSitePreferencesMethod());
        onPool(Permission.WRITE_CHECKPOINTS, CheckpointServiceGrpc.getUpdateCheckpointsMethod());
    }

    private void administering() {
        onPool(
                Permission.ADMINISTER,
                PoolServiceGrpc.getUpdatePoolSettingsMethod(),
                PoolOperationsServiceGrpc.getDeletePoolMethod());
        always(
                ADMINISTER_CLUSTER,
                ClusterOperationsServiceGrpc.getAddNodeMethod(),
                ClusterOperationsServiceGrpc.getRemoveNodeMethod(),
                ClusterOperationsServiceGrpc.getMoveNodeMethod(),
                ClusterOperationsServiceGrpc.getTransferLeadershipMethod(),
                ClusterOperationsServiceGrpc.getDrainNodeMethod(),
                ClusterOperationsServiceGrpc.getUndrainNodeMethod(),
                ClusterOperationsServiceGrpc.getRotateSigningKeysMethod(),
                ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                ClusterUpgradeServiceGrpc.getHoldUpgradeMethod(),
                PolicyServiceGrpc.getCapLeaseTtlMethod(),
                SetupServiceGrpc.getPushRevisionMethod());
        always(
                RequiredPermission.ofAllPools(Permission.BACKUP),
                BackupServiceGrpc.getSaveBackupMethod(),
                BackupServiceGrpc.getConfirmBackupMethod());
    }

    /** Methods that require a permission for the pool in the field {@code pool} of their request. */
    private void onPool(Permission permission, MethodDescriptor<?, ?>... methods) {
        for (MethodDescriptor<?, ?> method : methods) {
            byMethod.put(
                    method.getFullMethodName(),
                    request -> RequiredPermission.ofPool(permission, RequestedBy.text(request, "pool")));
        }
    }

    private void always(RequiredPermission permission, MethodDescriptor<?, ?>... methods) {
        for (MethodDescriptor<?, ?> method : methods) {
            byMethod.put(method.getFullMethodName(), request -> permission);
        }
    }

    /** Safe, because all messages of a method have its request type. */
    @SuppressWarnings("unchecked")
    private <Q extends Message> void put(MethodDescriptor<Q, ?> method, Function<Q, RequiredPermission> required) {
        byMethod.put(method.getFullMethodName(), message -> required.apply((Q) message));
    }

    /** Whether anonymous callers may use the method. */
    static boolean isPublic(MethodDescriptor<?, ?> method) {
        return PUBLIC_METHODS.contains(method.getFullMethodName());
    }

    /** @throws IllegalStateException if the method is not listed */
    Function<Message, RequiredPermission> permissionFor(MethodDescriptor<?, ?> method) {
        Function<Message, RequiredPermission> required = byMethod.get(method.getFullMethodName());
        if (required == null) {
            throw new IllegalStateException("no permission is defined for the method " + method.getFullMethodName());
        }
        return required;
    }
}
