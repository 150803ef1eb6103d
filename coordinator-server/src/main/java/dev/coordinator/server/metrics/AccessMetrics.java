package dev.coordinator.server.metrics;

import dev.coordinator.server.auth.AccessControl.AccessMeter;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Permission;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import java.util.Optional;

/** Metrics of rejected calls and connections, and of the audit log. */
public final class AccessMetrics implements AccessMeter {

    private final Counter unauthenticated;
    private final Counter denied;
    private final Counter limits;
    private final CounterDataPoint handshakes;
    private final CounterDataPoint rejectedPeers;
    private final CounterDataPoint lostAuditLines;
    private volatile Optional<Boolean> accessFileInForce = Optional.empty();
    private volatile int failingKeySets;
    private volatile int leftOutKeys;

    AccessMetrics(MetricFactory metrics) {
        unauthenticated = metrics.counter(
                "coordinator_unauthenticated_total", "Calls that failed authentication, by reason.", "reason");
        denied = metrics.counter(
                "coordinator_denied_total",
                "Calls and session messages that were denied, by the missing permission.",
                "verb");
        limits = metrics.counter(
                "coordinator_limit_reached_total",
                "Requests and connections rejected because a limit was reached, by limit.",
                "limit");
        handshakes = metrics.counter(
                        "coordinator_handshakes_failed_total",
                        "Connections to the gRPC and HTTP ports whose TLS handshake failed.")
                .labelValues();
        rejectedPeers = metrics.counter(
                        "coordinator_raft_callers_refused_total",
                        "Connections to the raft port that did not authenticate as a node.")
                .labelValues();
        lostAuditLines = metrics.counter(
                        "coordinator_audit_lost_total",
                        "Audit log lines that were lost because they could not be written in time.")
                .labelValues();
        metrics.optionalGauge(
                "coordinator_access_failing",
                "1 while the access file can't be used and the previous rules apply, else 0.",
                () -> accessFileInForce.map(all -> all ? 0 : 1));
        metrics.optionalGauge(
                "coordinator_issuers_failing",
                "Token issuers whose keys can't be fetched; the previous keys stay in use.",
                () -> accessFileInForce.map(_ -> failingKeySets));
        metrics.optionalGauge(
                "coordinator_issuer_keys_left_out",
                "Keys of token issuers that the node can't use; their tokens are rejected.",
                () -> accessFileInForce.map(_ -> leftOutKeys));
    }

    @Override
    public void authenticationFailed(AuthenticationFailure.CredentialProblem reason) {
        unauthenticated.labelValues(CheckInMetrics.label(reason)).inc();
    }

    @Override
    public void permissionDenied(Permission permission) {
        denied.labelValues(CheckInMetrics.label(permission)).inc();
    }

    /**
     * Counts a request or connection that was rejected because a limit was reached.
     *
     * @param limit one of a small closed set
     */
    public void recordLimitReached(Enum<?> limit) {
        limits.labelValues(CheckInMetrics.label(limit)).inc();
    }

    /** Counts a failed TLS handshake on the gRPC or HTTP port, a missing or invalid certificate included. */
    public void recordFailedHandshake() {
        handshakes.inc();
    }

    /** Counts a connection to the raft port that did not authenticate as a node. */
    public void recordRejectedPeer() {
        rejectedPeers.inc();
    }

    @Override
    public void fileChecked(boolean isInForce) {
        accessFileInForce = Optional.of(isInForce);
    }

    @Override
    public void keySetsChecked(int failing, int leftOut) {
        failingKeySets = failing;
        leftOutKeys = leftOut;
    }

    /** Counts a lost line of the audit log. */
    public void recordLostAuditLine() {
        lostAuditLines.inc();
    }
}
