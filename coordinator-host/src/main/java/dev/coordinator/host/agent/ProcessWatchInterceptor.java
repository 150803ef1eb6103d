package dev.coordinator.host.agent;

import dev.coordinator.gateway.errors.ErrorStatuses;
import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.host.agent.ProcessWatches.Admission;
import dev.coordinator.host.agent.ProcessWatches.RequestSender;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.ProcessWatch;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Interceptor that shows check-ins, leaves and their responses to {@link ProcessWatches}, whether the agent handles a
 * call itself or forwards it. It removes {@code ends_with_process} from requests, and adds {@code process_watch} to
 * their responses.
 */
record ProcessWatchInterceptor(ProcessWatches watches) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        RequestSender sender = new RequestSender(
                CallerProcess.of(call, headers), Optional.ofNullable(headers.get(CallerHeaders.AUTHORIZATION)));
        ObservedCall<Q, A> observed = new ObservedCall<>(call, watches, sender);
        return new SimpleForwardingServerCallListener<>(next.startCall(observed, headers)) {
            @Override
            public void onMessage(Q request) {
                observed.received(request).ifPresent(super::onMessage);
            }

            @Override
            public void onHalfClose() {
                if (!observed.isClosed.get()) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Check-in or leave whose response is pending. */
    private record Pending(IncarnationKey key, boolean isLeave, Optional<ProcessWatch> processWatch) {}

    private static final class ObservedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        /** Id of the request of a unary call. In a session, the node rejects this id. */
        private static final long UNARY = 0;

        private final ProcessWatches watches;
        private final RequestSender sender;
        private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
        private final AtomicBoolean isClosed = new AtomicBoolean();

        ObservedCall(ServerCall<Q, A> call, ProcessWatches watches, RequestSender sender) {
            super(call);
            this.watches = watches;
            this.sender = sender;
        }

        /** Returns the request to forward; empty if the call was ended instead. */
        @SuppressWarnings("unchecked") // Each request is replaced by one of its own type.
        Optional<Q> received(Q request) {
            if (isClosed.get()) {
                return Optional.empty();
            }
            if (request instanceof CheckInRequest checkIn) {
                return (Optional<Q>) checkingIn(UNARY, checkIn);
            }
            if (request instanceof SessionRequest inSession) {
                return (Optional<Q>) receivedInSession(inSession);
            }
            leaving(UNARY, (LeaveRequest) request);
            return Optional.of(request);
        }

        private Optional<SessionRequest> receivedInSession(SessionRequest request) {
            if (request.hasCheckIn()) {
                return checkingIn(request.getId(), request.getCheckIn())
                        .map(checkIn -> request.toBuilder().setCheckIn(checkIn).build());
            }
            if (request.hasLeave()) {
                leaving(request.getId(), request.getLeave());
            } else if (request.hasRenewal()) {
                watches.renewing(request.getRenewal().getHandle(), sender);
            }
            return Optional.of(request);
        }

        private Optional<CheckInRequest> checkingIn(long id, CheckInRequest request) {
            Admission admission = watches.checkingIn(request, sender);
            if (admission.isAbandoned()) {
                ErrorStatuses.close(this, AgentErrors.senderGone());
                return Optional.empty();
            }
            if (admission.processWatch().isEmpty()) {
                return Optional.of(request);
            }
            pending.putIfAbsent(id, new Pending(IncarnationKey.of(request), false, admission.processWatch()));
            return Optional.of(request.toBuilder().clearEndsWithProcess().build());
        }

        private void leaving(long id, LeaveRequest request) {
            watches.leaving(IncarnationKey.of(request), sender);
            pending.putIfAbsent(id, new Pending(IncarnationKey.of(request), true, Optional.empty()));
        }

        @Override
        @SuppressWarnings("unchecked") // Each response is replaced by one of its own type.
        public void sendMessage(A response) {
            Object outgoing = response;
            if (response instanceof CheckInResponse checkedIn) {
                outgoing = checkedIn(UNARY, checkedIn);
            } else if (response instanceof SessionResponse inSession) {
                outgoing = respondedInSession(inSession);
            } else {
                ended(UNARY, Status.Code.OK);
            }
            synchronized (isClosed) {
                if (!isClosed.get()) {
                    super.sendMessage((A) outgoing);
                }
            }
        }

        private SessionResponse respondedInSession(SessionResponse response) {
            if (response.hasCheckIn()) {
                return response.toBuilder()
                        .setCheckIn(checkedIn(response.getId(), response.getCheckIn()))
                        .build();
            }
            if (response.hasLeave() || response.hasError()) {
                ended(
                        response.getId(),
                        Status.fromCodeValue(response.getError().getCode()).getCode());
            }
            return response;
        }

        private CheckInResponse checkedIn(long id, CheckInResponse response) {
            Pending request = pending.remove(id);
            if (request == null || request.processWatch().isEmpty()) {
                return response;
            }
            watches.checkedIn(request.key(), sender, response);
            return response.toBuilder()
                    .setProcessWatch(request.processWatch().get())
                    .build();
        }

        /** Handles the result of a leave, or the error of a check-in. */
        private void ended(long id, Status.Code code) {
            Pending request = pending.remove(id);
            if (request == null) {
                return;
            }
            if (request.isLeave()) {
                // A replaced incarnation that holds no lease gets FAILED_PRECONDITION.
                if (code == Status.Code.OK
                        || code == Status.Code.NOT_FOUND
                        || code == Status.Code.FAILED_PRECONDITION) {
                    watches.left(request.key());
                }
            } else if (isRefusal(code)) {
                watches.refused(request.key());
            }
        }

        private static boolean isRefusal(Status.Code code) {
            return switch (code) {
                case INVALID_ARGUMENT, NOT_FOUND, UNAUTHENTICATED, PERMISSION_DENIED -> true;
                default -> false;
            };
        }

        // The handler doesn't know that this class may have closed the call, possibly on another thread.

        @Override
        public void sendHeaders(Metadata headers) {
            synchronized (isClosed) {
                if (!isClosed.get()) {
                    super.sendHeaders(headers);
                }
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!status.isOk()) {
                ended(UNARY, status.getCode());
            }
            synchronized (isClosed) {
                if (!isClosed.getAndSet(true)) {
                    super.close(status, trailers);
                }
            }
        }
    }
}
