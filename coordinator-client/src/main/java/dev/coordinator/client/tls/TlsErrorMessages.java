package dev.coordinator.client.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Explains TLS failures of gRPC calls in plain English. */
public final class TlsErrorMessages {

    /** Part of the message of HTTP/2 when a TLS port responds to plaintext with an alert. */
    private static final String ALERT_IN_PLAINTEXT = "Hex dump for first 5 bytes: 1503";

    /** Message when the port closes the connection instead. */
    private static final String CLOSED_BY_PEER = "Network closed for unknown reason";

    private static final String CLOSED_HINT =
            "closed the connection without a response; does it require TLS, or has it stopped?";

    /** Precedes the name of an alert. Java puts more text before it. */
    private static final String ALERT_RECEIVED = "Received fatal alert: ";

    private static final Map<String, String> ALERTS = Map.of(
            "certificate_required", "requires a client certificate, and received none",
            // Java sends this alert if it received none.
            "bad_certificate", "requires a client certificate that is issued by an authority it trusts",
            // Nodes send this alert for several reasons.
            "certificate_unknown",
                    "rejects the client certificate: it has expired, is not valid yet, is not for clients, or its issuer"
                            + " is not trusted; the node logs which",
            "unknown_ca", "rejects the client certificate: its issuer is not trusted",
            "certificate_expired", "rejects the client certificate: it has expired",
            "protocol_version", "doesn't support TLS 1.3",
            "no_application_protocol", "uses TLS, but is not the gRPC port of a coordinator");

    private TlsErrorMessages() {}

    /**
     * Explains a failure. The text continues a sentence whose subject is the node: "uses plaintext, not TLS".
     *
     * @return empty if the failure has nothing to do with TLS, as far as can be detected
     */
    public static Optional<String> of(Throwable failure) {
        Optional<String> found = Optional.empty();
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < 32; depth++) {
            Optional<String> explanation = explain(cause);
            found = explanation.isPresent() ? explanation : found; // The innermost cause is the most specific.
            cause = cause.getCause();
        }
        return found;
    }

    /**
     * Like {@link #of}, but also explains a closed connection, which may mean that a plaintext client has called a TLS
     * port. A node that stops looks the same, so show this text to a user, but don't raise an alarm for it.
     */
    public static Optional<String> suspected(Throwable failure) {
        return of(failure).or(() -> wasClosed(failure) ? Optional.of(CLOSED_HINT) : Optional.empty());
    }

    private static boolean wasClosed(Throwable failure) {
        Throwable cause = failure.getCause();
        return String.valueOf(failure.getMessage()).endsWith(CLOSED_BY_PEER)
                || (cause != null && String.valueOf(cause.getMessage()).contains("Connection reset"));
    }

    private static Optional<String> explain(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return Optional.ofNullable(
                switch (cause) {
                    case NotSslRecordException _ -> "uses plaintext, not TLS";
                    case CertificateExpiredException _ -> "its certificate has expired (" + message + ")";
                    case CertificateNotYetValidException _ ->
                        "its certificate is not valid yet (" + message + "); check the clocks";
                    case CertPathBuilderException _, CertPathValidatorException _ ->
                        "its certificate is not issued by a trusted authority; check the CA file";
                    case CertificateException _
                    when message.startsWith("No ") || message.contains("IP address") ->
                        "its certificate is for another host (" + message + ")";
                    case SSLException _ when message.contains(ALERT_RECEIVED) -> explainAlert(message);
                    case SSLHandshakeException _ -> "the TLS handshake failed: " + message;
                    case SSLException _ -> null;
                    case Throwable _
                    when message.startsWith("Failed ALPN negotiation") ->
                        "uses TLS, but is not the gRPC port of a coordinator";
                    case Throwable _ when message.contains(ALERT_IN_PLAINTEXT) -> "uses TLS, not plaintext";
                    default -> null;
                });
    }

    private static String explainAlert(String message) {
        String name = message.substring(message.indexOf(ALERT_RECEIVED) + ALERT_RECEIVED.length());
        return ALERTS.getOrDefault(name, "aborted the TLS handshake: " + message);
    }
}
