package dev.coordinator.server.outbound;

import com.google.common.base.Throwables;
import com.google.common.collect.Lists;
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
        if (cause instanceof SocketTimeoutException) {
            return "no response in time";
        }
        if (cause instanceof UnknownHostException) {
            return "the host name can't be resolved";
        }
        if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
            return "cannot connect";
        }
        if (cause instanceof SSLException) {
            return "TLS failed: " + tls(cause).replaceAll("[\"\\p{Cntrl}]", "'");
        }
        if (cause instanceof ProtocolException) {
            return String.valueOf(cause.getMessage());
        }
        if (cause instanceof RejectedExecutionException) {
            return "the node is stopping";
        }
        return cause instanceof IOException
                ? "the connection broke"
                : "not sent: " + cause.getClass().getSimpleName();
    }

    /** The innermost known cause is the most specific. */
    private static String tls(Throwable failure) {
        List<Throwable> innermostFirst = Lists.reverse(Throwables.getCausalChain(failure));
        return innermostFirst.stream()
                .flatMap(cause -> knownTlsCause(cause).stream())
                .findFirst()
                .orElseGet(() -> String.valueOf(innermostFirst.get(0).getMessage()));
    }

    private static Optional<String> knownTlsCause(Throwable cause) {
        String detail = String.valueOf(cause.getMessage());
        String text = null;
        if (cause instanceof CertificateExpiredException) {
            text = "the certificate has expired (" + detail + ")";
        } else if (cause instanceof CertificateNotYetValidException) {
            text = "the certificate is not valid yet (" + detail + "); check the clocks";
        } else if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
            text = "no trusted authority has issued the certificate, or an intermediate is missing or has expired ("
                    + detail + "); check ca_file";
        } else if (cause instanceof CertificateException && detail.startsWith("No ")) {
            text = "the certificate is for another host (" + detail + ")";
        } else if (detail.contains("unrecognized SSL message") || detail.contains("Unrecognized SSL message")) {
            text = "the port does not use TLS";
        }
        return Optional.ofNullable(text);
    }
}
