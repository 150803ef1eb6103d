package dev.coordinator.server.auth;

import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.AccessPolicy.CredentialStatus;
import dev.coordinator.server.auth.AccessPolicy.GrantedPermissions;
import dev.coordinator.server.config.Glob;
import java.util.List;
import java.util.Optional;

/**
 * Authenticated caller. Follows changes of the access rules for as long as its stream lasts. Safe for use by any
 * thread; never blocks.
 */
public final class Authentication {

    private final AccessControl control;
    private final CallerCredentials credentials;
    private volatile CredentialStatus status;

    Authentication(AccessControl control, CallerCredentials credentials, CredentialStatus status) {
        this.control = control;
        this.credentials = credentials;
        this.status = status;
    }

    /** Name of the principal, without blanks. */
    public String name() {
        return status.principal().name();
    }

    /** Kind of credential: token, jwt, certificate, socket or anonymous. */
    public String credentialKind() {
        return status.credentialKind();
    }

    /** Whether the rules in force grant the permission. */
    public boolean isPermitted(RequiredPermission required) {
        CredentialStatus now = currentStatus();
        return now.failure().isEmpty() && now.grantedPermissions().allows(required);
    }

    /** Patterns of the pools for which the rules in force grant the permission. */
    public List<String> poolPatterns(Permission permission) {
        return currentStatus().grantedPermissions().rules().stream()
                .filter(rule -> rule.permissions().contains(permission))
                .flatMap(rule -> rule.pools().stream())
                .map(Glob::toString)
                .distinct()
                .toList();
    }

    /** Returns the only check-in that the rules in force permit; empty if there are none or several. */
    public Optional<RequiredPermission> onlyCheckIn() {
        return currentStatus().grantedPermissions().onlyCheckIn();
    }

    /** Explains why the caller's grants of this permission match nothing; empty: its claims are not the cause. */
    public Optional<String> claimProblem(Permission permission) {
        CredentialStatus now = currentStatus();
        return now.accessPolicy().claimProblem(now.principal(), permission);
    }

    /** Returns why the credential is no longer valid; empty: it is valid. */
    public Optional<AuthenticationFailure> failure() {
        return currentStatus().failure();
    }

    /** Returns the same object for as long as no result of {@link #isPermitted} can have changed. */
    public Object permissionsVersion() {
        return currentStatus();
    }

    private CredentialStatus currentStatus() {
        CredentialStatus known = status;
        AccessPolicy accessPolicy = control.policy();
        if (known.accessPolicy() != accessPolicy) {
            known = accessPolicy.evaluate(credentials, true);
            // Keeps the principal's name for the audit log.
            status = known.failure().isEmpty()
                    ? known
                    : failure(accessPolicy, known.failure().get());
        }
        if (known.failure().isEmpty() && control.nowMillis() >= known.expiresAtMillis()) {
            status = failure(accessPolicy, AuthenticationFailure.expired());
        }
        return status;
    }

    private CredentialStatus failure(AccessPolicy accessPolicy, AuthenticationFailure why) {
        CredentialStatus before = status;
        return new CredentialStatus(
                accessPolicy,
                before.principal(),
                before.credentialKind(),
                GrantedPermissions.NONE,
                Long.MAX_VALUE,
                Optional.of(why));
    }

    /**
     * Credentials that a caller has sent.
     *
     * @param authorization the header of that name, unparsed
     * @param certificate verified by TLS during the handshake; a connection may outlive it
     * @param local whether the caller uses a Unix domain socket
     * @param source the caller's address, without a port; for IPv6 its network, because providers assign one to each
     *     customer
     */
    public record CallerCredentials(
            Optional<String> authorization, PresentedCertificate certificate, boolean local, String source) {

        public CallerCredentials {
            source = RemoteAddress.quotaKey(source);
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "Presented[from " + source + "]";
        }
    }

    /**
     * Reason why a caller could not be authenticated.
     *
     * @param message for people; never contains a token or a part of one
     */
    public record AuthenticationFailure(CredentialProblem reason, String message) {

        /** Kinds of failures. The names are part of the API. */
        public enum CredentialProblem {
            /** No usable credential was sent. */
            NO_CREDENTIAL,
            /** The credential is malformed, unknown, revoked, or has no valid signature. */
            BAD_CREDENTIAL,
            /** The credential was valid earlier. */
            CREDENTIAL_EXPIRED,
            /** Too many callers from the same address have failed lately; the credential was not checked. */
            TOO_MANY_FAILURES,
            /** The node has not fetched the key of the token yet; the credential was not checked. */
            KEYS_UNAVAILABLE,
            /** The node is joining, and doesn't know yet whether the token was revoked. */
            REVOCATIONS_UNKNOWN
        }

        static AuthenticationFailure badCredential(String message) {
            return new AuthenticationFailure(CredentialProblem.BAD_CREDENTIAL, message);
        }

        static AuthenticationFailure tooManyFailures() {
            return new AuthenticationFailure(
                    CredentialProblem.TOO_MANY_FAILURES,
                    "too many failed authentications from this address; retry in a second");
        }

        static AuthenticationFailure keysUnavailable() {
            return new AuthenticationFailure(
                    CredentialProblem.KEYS_UNAVAILABLE,
                    "this node is still trying to fetch the token's key from its issuer; retry in a second");
        }

        static AuthenticationFailure revocationsUnknown() {
            return new AuthenticationFailure(
                    CredentialProblem.REVOCATIONS_UNKNOWN,
                    "this node accepts no token until it is added to its cluster, and has learned which ones are revoked");
        }

        /** Whether the credential was not checked, so that the same one may succeed later. */
        public boolean isTemporary() {
            return reason == CredentialProblem.TOO_MANY_FAILURES
                    || reason == CredentialProblem.KEYS_UNAVAILABLE
                    || reason == CredentialProblem.REVOCATIONS_UNKNOWN;
        }

        static AuthenticationFailure expired() {
            return new AuthenticationFailure(
                    CredentialProblem.CREDENTIAL_EXPIRED, "the token or the certificate has expired; send a valid one");
        }
    }
}
