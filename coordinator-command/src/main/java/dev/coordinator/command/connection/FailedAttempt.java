package dev.coordinator.command.connection;

import com.google.common.base.Throwables;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.UnixEndpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.client.tls.TlsErrorMessages;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Failed request to one endpoint.
 *
 * @param mayHaveBeenSent whether the request may have left this machine; false is certain
 */
public record FailedAttempt(Endpoint endpoint, StatusRuntimeException failure, boolean mayHaveBeenSent) {

    /** Error reason of a cluster without a leader; nothing was appended to its log. */
    static final String NO_LEADER = "NO_LEADER";

    /** Error reason of a follower for a request that only the leader can execute. */
    private static final String NOT_LEADER = "NOT_LEADER";

    private static final String OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN";
    private static final String NODE_STALLED = "NODE_STALLED";

    /** Whether another node may succeed. A rejection is the same everywhere. */
    public boolean isWorthAnotherNode() {
        Status.Code code = failure.getStatus().getCode();
        return code == Status.Code.UNAVAILABLE
                || code == Status.Code.DEADLINE_EXCEEDED
                || wasCancelledByNode()
                || wasClosedWhileSending()
                || isOtherProtocol();
    }

    /** gRPC reports a connection that ends in the middle of a write as {@code UNKNOWN}, not as {@code UNAVAILABLE}. */
    private boolean wasClosedWhileSending() {
        return failure.getStatus().getCode() == Status.Code.UNKNOWN
                && hasCause(ClosedChannelException.class::isInstance);
    }

    /** A node has its own timer for the deadline of a call, and may cancel the call a moment before this side does. */
    private boolean wasCancelledByNode() {
        return failure.getStatus().getCode() == Status.Code.CANCELLED
                && !Context.current().isCancelled()
                && !Thread.currentThread().isInterrupted();
    }

    /** Whether the connection has reached one of its own time limits, which may be shorter than that of the request. */
    boolean hasConnectionTimedOut() {
        return hasCause(cause ->
                        cause instanceof SslHandshakeTimeoutException || cause instanceof ConnectTimeoutException)
                || hasKeepaliveFailed();
    }

    private boolean hasKeepaliveFailed() {
        return String.valueOf(failure.getStatus().getDescription()).startsWith("Keepalive failed");
    }

    /** Whether the server does not speak HTTP/2: the port is another one, such as that for HTTP/1.1. */
    private boolean isOtherProtocol() {
        return hasCause(cause -> String.valueOf(cause.getMessage()).contains("First received frame was not SETTINGS"));
    }

    /** Whether the cluster may have executed the request, or may still execute it. */
    boolean mayHaveTakenEffect() {
        return mayHaveBeenSent && !hasNoLeader() && !isNotLeader() && !NODE_STALLED.equals(errorReason());
    }

    /** Whether the rejection of a repeated change may result from the first attempt, which was executed. */
    boolean mayBeCausedByEarlierAttempt() {
        return switch (failure.getStatus().getCode()) {
            case NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION, ABORTED -> true;
            default -> false;
        };
    }

    /** Whether the node is a follower, and only the leader can execute the request. */
    boolean isNotLeader() {
        return NOT_LEADER.equals(errorReason());
    }

    /** Keeps the more informative of two attempts: an earlier error says more than a later timeout. */
    static FailedAttempt moreInformative(FailedAttempt earlier, FailedAttempt later) {
        return later.failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED ? earlier : later;
    }

    /** Whether the node responded that it doesn't know the caller, or that the caller lacks a permission. */
    public boolean isDenied() {
        Status.Code code = failure.getStatus().getCode();
        return code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED;
    }

    /** Whether the node is running, but TLS has failed. */
    public boolean isTlsFailure() {
        return TlsErrorMessages.of(failure).isPresent();
    }

    boolean hasNoLeader() {
        return NO_LEADER.equals(errorReason());
    }

    /** Describes the failure for people, such as "connection refused". */
    public String description() {
        return reason().text();
    }

    /** The failure with its kind. */
    public FailureReason reason() {
        String ofCluster = switch (errorReason()) {
            case NO_LEADER -> "responds, but knows no leader";
            case NOT_LEADER -> "responds, but is not the leader";
            case OUTCOME_UNKNOWN -> "responds, but doesn't know the outcome";
            default -> "";
        };
        if (!ofCluster.isEmpty()) {
            return new FailureReason(ReasonKind.OTHER, ofCluster);
        }
        Optional<String> ofTls = TlsErrorMessages.suspected(failure);
        if (ofTls.isPresent()) {
            boolean hasExpired = hasCause(CertificateExpiredException.class::isInstance);
            return new FailureReason(hasExpired ? ReasonKind.CERTIFICATE_EXPIRED : ReasonKind.TLS, ofTls.get());
        }
        if (hasCause(UnknownHostException.class::isInstance)) {
            return new FailureReason(ReasonKind.UNKNOWN_HOST, "unknown host");
        }
        Optional<FailureReason> ofSocket = SocketErrors.of(endpoint, failure);
        if (ofSocket.isPresent()) {
            return ofSocket.get();
        }
        if (isOtherProtocol()) {
            return new FailureReason(ReasonKind.WRONG_ADDRESS, "not a coordinator's gRPC port");
        }
        if (errorReason().equals("REVOCATIONS_UNKNOWN")) {
            return new FailureReason(ReasonKind.NOT_ADDED, describeStatus());
        }
        return new FailureReason(isDenied() ? ReasonKind.DENIED : ReasonKind.OTHER, describeStatus());
    }

    private String errorReason() {
        return ErrorDetails.of(failure).reason();
    }

    private String describeStatus() {
        Status status = failure.getStatus();
        String description = status.getDescription() == null ? "" : status.getDescription();
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED || wasCancelledByNode()) {
            return "no response in time";
        }
        if (hasKeepaliveFailed()) {
            return "no response to keepalive probes";
        }
        boolean isUnexplained = description.isEmpty() || description.equals("io exception");
        if ((status.getCode() == Status.Code.UNAVAILABLE && isUnexplained) || wasClosedWhileSending()) {
            return "connection lost";
        }
        return description.isEmpty() ? status.getCode().toString() : description;
    }

    private boolean hasCause(Predicate<Throwable> matches) {
        return Throwables.getCausalChain(failure).stream().anyMatch(matches);
    }

    /** Explanations of socket errors: the operating system reports them, gRPC only passes them on as the cause. */
    static final class SocketErrors {

        private record SocketErrorText(String systemMessage, ReasonKind kind, String forTcp, String forUnixSocket) {}

        private static final List<SocketErrorText> EXPLANATIONS = List.of(
                new SocketErrorText(
                        "Connection refused",
                        ReasonKind.REFUSED,
                        "connection refused",
                        "no process listens on this socket"),
                new SocketErrorText(
                        "No such file or directory", ReasonKind.OTHER, "no such file", "there is no such file"),
                new SocketErrorText("Permission denied", ReasonKind.OTHER, "permission denied", "permission denied"),
                new SocketErrorText("No route to host", ReasonKind.OTHER, "no route to host", "no route to host"),
                new SocketErrorText(
                        "Network is unreachable", ReasonKind.OTHER, "network unreachable", "network unreachable"));

        private SocketErrors() {}

        /** Returns a reason such as "there is no such file"; empty for unknown errors. */
        static Optional<FailureReason> of(Endpoint endpoint, Throwable failure) {
            for (Throwable cause : Throwables.getCausalChain(failure)) {
                for (SocketErrorText known : EXPLANATIONS) {
                    if (cause instanceof SocketException
                            && String.valueOf(cause.getMessage()).contains(known.systemMessage())) {
                        String text = endpoint instanceof UnixEndpoint ? known.forUnixSocket() : known.forTcp();
                        return Optional.of(new FailureReason(known.kind(), text));
                    }
                }
            }
            return Optional.empty();
        }
    }
}
