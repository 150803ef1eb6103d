package dev.coordinator.server.api.access;

import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.server.api.setup.SetupEndpoint.RevisionTarget;
import dev.coordinator.server.auth.AccessControl;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Access control, audit log and metrics of the API server.
 *
 * @param access empty: access control is off, and every caller may do everything
 * @param limits counts requests that exceed a limit
 * @param handshakeFailures run after each failed TLS handshake
 * @param checkpointWrites counts the writes of checkpoints that primaries send
 * @param revisions replaces the access rules and certificates; empty: nothing can
 */
public record ApiSecurity(
        Optional<AccessControl> access,
        Audit audit,
        LimitMeter limits,
        Runnable handshakeFailures,
        Consumer<CheckpointResult.WriteOutcome> checkpointWrites,
        Optional<RevisionTarget> revisions) {

    /** For a server that takes no revisions. */
    public ApiSecurity(
            Optional<AccessControl> access,
            Audit audit,
            LimitMeter limits,
            Runnable handshakeFailures,
            Consumer<CheckpointResult.WriteOutcome> checkpointWrites) {
        this(access, audit, limits, handshakeFailures, checkpointWrites, Optional.empty());
    }

    public ApiSecurity takingRevisions(RevisionTarget target) {
        return new ApiSecurity(access, audit, limits, handshakeFailures, checkpointWrites, Optional.of(target));
    }
}
