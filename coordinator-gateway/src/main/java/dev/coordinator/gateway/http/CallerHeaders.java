package dev.coordinator.gateway.http;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.stream.StreamSupport;

/** Headers that identify the HTTP client in calls over the in-process channel. */
public final class CallerHeaders {

    /** Address of the client, without the port. Accepted from the in-process channel only. */
    public static final Metadata.Key<String> PEER =
            Metadata.Key.of("coordinator-http-peer", Metadata.ASCII_STRING_MARSHALLER);

    /** Id of the client's process, for an agent's Unix domain socket. Accepted from the in-process channel only. */
    public static final Metadata.Key<String> PEER_PROCESS =
            Metadata.Key.of("coordinator-http-peer-process", Metadata.ASCII_STRING_MARSHALLER);

    /** The name of a {@link Patience}; absent: none. */
    static final Metadata.Key<String> PATIENCE =
            Metadata.Key.of("coordinator-http-patience", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Instance whose long-polling check-in this call completes. Permission for that check-in is enough for the call.
     */
    public static final Metadata.Key<String> LONG_POLL_INSTANCE =
            Metadata.Key.of("coordinator-http-late-answer-for", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> CERTIFICATE_NAME =
            Metadata.Key.of("coordinator-http-certificate-name", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> CERTIFICATE_END =
            Metadata.Key.of("coordinator-http-certificate-end", Metadata.ASCII_STRING_MARSHALLER);

    /** Credentials as the client sent them. */
    public static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private CallerHeaders() {}

    static Metadata of(GatewayRequest gatewayRequest) {
        Metadata headers = new Metadata();
        headers.put(PEER, gatewayRequest.client().address());
        gatewayRequest.client().pid().ifPresent(pid -> headers.put(PEER_PROCESS, Integer.toString(pid)));
        PresentedCertificate certificate = gatewayRequest.client().certificate();
        certificate.names().forEach(name -> headers.put(CERTIFICATE_NAME, name));
        headers.put(CERTIFICATE_END, Long.toString(certificate.expiresAtMillis()));
        String authorization = gatewayRequest.headers().get(HttpHeaderNames.AUTHORIZATION);
        if (authorization != null) {
            headers.put(AUTHORIZATION, authorization);
        }
        return headers;
    }

    /** Returns how long the check-in with these headers may wait. */
    public static Patience patience(Metadata headers) {
        String name = headers.get(PATIENCE);
        return name == null ? Patience.NONE : Patience.valueOf(name);
    }

    /** Returns the certificate that {@link #of} has stored. */
    public static PresentedCertificate certificate(Metadata headers) {
        Iterable<String> names = headers.getAll(CERTIFICATE_NAME);
        String end = headers.get(CERTIFICATE_END);
        return names == null || end == null
                ? PresentedCertificate.NONE
                : new PresentedCertificate(
                        StreamSupport.stream(names.spliterator(), false).toList(), Long.parseLong(end));
    }

    /**
     * Client certificate, as far as it matters here.
     *
     * @param names subject alternative names, with visible characters only; empty if none is valid
     * @param expiresAtMillis expiry in milliseconds since 1970
     */
    public record PresentedCertificate(List<String> names, long expiresAtMillis) {

        /** No certificate. */
        public static final PresentedCertificate NONE = new PresentedCertificate(List.of(), Long.MAX_VALUE);

        public PresentedCertificate {
            names = List.copyOf(names);
        }
    }
}
