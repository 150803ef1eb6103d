package dev.coordinator.server.api.call;

import com.google.common.collect.MapMaker;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.gateway.http.Patience;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.auth.Authentication;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.SubjectAlternativeNames;
import dev.coordinator.v1.CallerRights;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Caller of a request, authenticated or not. Safe for use by any thread. */
public final class Caller {

    private static final CallOrigin UNKNOWN_ORIGIN =
            new CallOrigin("an unknown address", false, PresentedCertificate.NONE, Patience.NONE);

    /** Caller of the current call. */
    public static final Context.Key<Caller> KEY =
            Context.keyWithDefault("caller", new Caller(UNKNOWN_ORIGIN, Optional.empty()));

    private final CallOrigin origin;
    private final Optional<Authentication> authentication;
    private final QuotaKey quotaKey;

    /** @param authentication empty: access control is off, and every caller may do everything */
    public Caller(CallOrigin callOrigin, Optional<Authentication> authentication) {
        this.origin = callOrigin;
        this.authentication = authentication;
        this.quotaKey = new QuotaKey(
                authentication.map(Authentication::name).orElseGet(() -> RemoteAddress.quotaKey(callOrigin.address())));
    }

    public static Caller current() {
        return KEY.get();
    }

    public CallOrigin origin() {
        return origin;
    }

    /** Quotas are shared among senders: by principal or, without access control, by network address. */
    public QuotaKey quotaKey() {
        return quotaKey;
    }

    public boolean isAuthenticated() {
        return authentication.isPresent();
    }

    /** Name for the audit log; {@code -}: access control is off. */
    public String principal() {
        return authentication.map(Authentication::name).orElse("-");
    }

    public String credentialKind() {
        return authentication.map(Authentication::credentialKind).orElse("-");
    }

    public boolean isPermitted(RequiredPermission required) {
        return authentication.isEmpty() || authentication.get().isPermitted(required);
    }

    /** Explains a denial, if a claim of the caller is its likely cause. */
    public Optional<String> claimProblem(RequiredPermission required) {
        return authentication.flatMap(known -> known.claimProblem(required.permission()));
    }

    /** Returns the only check-in that the caller is permitted; empty if there are several. */
    public Optional<RequiredPermission> onlyCheckIn() {
        return authentication.flatMap(Authentication::onlyCheckIn);
    }

    /** Empty: access control is off. */
    public Optional<CallerRights> rights() {
        return authentication.map(known -> CallerRights.newBuilder()
                .setPrincipal(known.name())
                .addAllReadablePools(known.poolPatterns(Permission.READ))
                .addAllOperablePools(known.poolPatterns(Permission.OPERATE))
                .build());
    }

    public boolean mayRead(String pool) {
        return authentication.isEmpty()
                || authentication.get().isPermitted(RequiredPermission.ofPool(Permission.READ, pool));
    }

    /** Returns why the credential is no longer valid; empty: it is valid. */
    public Optional<AuthenticationFailure> authenticationFailure() {
        return authentication.flatMap(Authentication::failure);
    }

    /** Returns the same object for as long as no result of {@link #isPermitted} can have changed. */
    public Object permissionsVersion() {
        return authentication.isEmpty() ? this : authentication.get().permissionsVersion();
    }

    /**
     * Describes the caller for the record. The principal comes first and has no blanks. What the caller states about
     * itself proves nothing and comes last.
     */
    String auditName(String requestedBy) {
        if (authentication.isEmpty()) {
            return (requestedBy.isEmpty() ? "someone" : requestedBy) + " from " + origin.address();
        }
        String known = principal() + " from " + origin.address();
        String full = requestedBy.isEmpty() ? known : known + " for " + requestedBy;
        return full.codePointCount(0, full.length()) <= Requester.MAX_CHARACTERS
                ? full
                : full.substring(0, full.offsetByCodePoints(0, Requester.MAX_CHARACTERS - 1)) + "…";
    }

    /**
     * Origin of a call.
     *
     * @param address without a port
     * @param byHttp whether the HTTP gateway makes this call for a client
     * @param certificate verified by TLS
     * @param patience how long its first check-in may wait to share a commit
     */
    public record CallOrigin(String address, boolean byHttp, PresentedCertificate certificate, Patience patience) {

        private static final Attributes.Key<Caller> UNAUTHENTICATED_CALLER = Attributes.Key.create("unknown-caller");

        /**
         * Origins on their way from the handshake to the gRPC library. A key is the address object of one connection:
         * an equal address of another connection doesn't find it.
         */
        private static final Map<SocketAddress, CallOrigin> SECURED =
                new MapMaker().weakKeys().makeMap();

        /** Determines the origin once for each connection. */
        public static final ServerTransportFilter FILTER = new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                SocketAddress remote = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                CallOrigin secured = remote == null ? null : SECURED.remove(remote);
                CallOrigin callOrigin = secured != null
                        ? secured
                        : new CallOrigin(RemoteAddress.of(remote), false, PresentedCertificate.NONE, Patience.NONE);
                return attributes.toBuilder()
                        .set(UNAUTHENTICATED_CALLER, new Caller(callOrigin, Optional.empty()))
                        .build();
            }
        };

        /** Notes the certificate of a connection that the gRPC library is about to receive. */
        public static void remember(SocketAddress remote, PresentedCertificate certificate, boolean cameWithMany) {
            SECURED.put(
                    remote,
                    new CallOrigin(
                            RemoteAddress.of(remote),
                            false,
                            certificate,
                            cameWithMany ? Patience.SHORT : Patience.NONE));
        }

        /** Returns the caller as known from the connection, not authenticated. */
        public static Caller unauthenticatedCaller(ServerCall<?, ?> call, Metadata headers) {
            Caller known = call.getAttributes().get(UNAUTHENTICATED_CALLER);
            return known == null ? new Caller(ofHttpRequest(headers), Optional.empty()) : known;
        }

        /**
         * Returns the origin of a call from the HTTP gateway. Its headers can be trusted, because only the gateway can
         * use the in-process channel.
         */
        public static CallOrigin ofHttpRequest(Metadata headers) {
            return new CallOrigin(
                    Objects.requireNonNullElse(headers.get(CallerHeaders.PEER), "this process"),
                    true,
                    CallerHeaders.certificate(headers),
                    CallerHeaders.patience(headers));
        }

        /** Returns the client certificate of a TLS session. It expires with the first certificate that it depends on. */
        public static PresentedCertificate certificate(SSLSession session, ListenerTls listener) {
            try {
                List<X509Certificate> chain = Arrays.stream(session.getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList();
                return new PresentedCertificate(
                        SubjectAlternativeNames.list(chain.getFirst()).stream()
                                .filter(CallOrigin::isPlain)
                                .toList(),
                        listener.endOfClientChain(chain).toEpochMilli());
            } catch (SSLPeerUnverifiedException none) {
                return PresentedCertificate.NONE;
            }
        }

        /**
         * Drops names that are neither DNS names nor URIs, as no rule can match them. The gateway also passes names in
         * a header, which allows visible characters only.
         */
        private static boolean isPlain(String name) {
            return name.chars().allMatch(character -> character > ' ' && character < 127);
        }

        public boolean isLocal() {
            return address.equals(RemoteAddress.UNIX);
        }
    }
}
