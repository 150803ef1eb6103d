package dev.coordinator.server.outbound;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;

/** Explanations of failed requests for the log. They contain nothing of the URL but its host. */
public final class OutboundFailures {

    private OutboundFailures() {}

    /** Explains the failure of a result of {@link OutboundClient}. */
    public static String describe(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return switch (cause) {
            case SocketTimeoutException _ -> "no response in time";
            case UnknownHostException _ -> "the host name can't be resolved";
            case ConnectException _, NoRouteToHostException _ -> "cannot connect";
            case SSLException _ -> "TLS failed: " + tls(cause).replaceAll("[\"\\p{Cntrl}]", "'");
            case ProtocolException _ -> String.valueOf(cause.getMessage());
            case RejectedExecutionException _ -> "the node is stopping";
            case IOException _ -> "the connection broke";
            default -> "not sent: " + cause.getClass().getSimpleName();
        };
    }

    /** The innermost known cause is the most specific. */
    private static String tls(Throwable failure) {
        List<Throwable> innermostFirst = Throwables.getCausalChain(failure).reversed();
        return innermostFirst.stream()
                .flatMap(cause -> knownTlsCause(cause).stream())
                .findFirst()
                .orElseGet(() -> String.valueOf(innermostFirst.getFirst().getMessage()));
    }

    private static Optional<String> knownTlsCause(Throwable cause) {
        String detail = String.valueOf(cause.getMessage());
        String text = switch (cause) {
            case CertificateExpiredException _ -> "the certificate has expired (" + detail + ")";
            case CertificateNotYetValidException _ ->
                "the certificate is not valid yet (" + detail + "); check the clocks";
            case CertPathBuilderException _, CertPathValidatorException _ ->
                "no trusted authority has issued the certificate, or an intermediate is missing or has expired ("
                        + detail + "); check ca_file";
            case CertificateException _
            when detail.startsWith("No ") -> "the certificate is for another host (" + detail + ")";
            default -> detail.matches("(?s).*[Uu]nrecognized SSL message.*") ? "the port does not use TLS" : null;
        };
        return Optional.ofNullable(text);
    }
}
