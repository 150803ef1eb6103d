package dev.coordinator.server.api.access;

/**
 * Receives entries of the audit log: operations, and requests that were denied. May be called by any thread, and must
 * not block.
 */
@FunctionalInterface
public interface Audit {

    /** Discards all entries. */
    Audit NONE = _ -> {};

    void record(AuditEntry entry);

    enum AuditKind {
        /** An operator's request was processed. */
        OPERATION,
        /** An authenticated caller lacks a permission. */
        DENIED,
        /** The caller could not be authenticated. */
        UNAUTHENTICATED
    }

    /**
     * Entry of the audit log.
     *
     * @param principal {@code -}: unknown, or access control is off
     * @param credential kind of credential; {@code -}: none
     * @param from the caller's address
     * @param protocol grpc or http
     * @param call name of the method in the API, or path of the page; {@code -}: none
     * @param verb required permission, as in the access file
     * @param pool empty: none
     * @param instance empty: none
     * @param request on one line, truncated if it is long; empty: not recorded
     * @param outcome canonical code, such as OK or PERMISSION_DENIED, or the reason of a failed authentication
     * @param why for people; empty: no details
     */
    record AuditEntry(
            AuditKind kind,
            String principal,
            String credential,
            String from,
            String protocol,
            String call,
            String verb,
            String pool,
            String instance,
            String request,
            String outcome,
            String why) {}
}
