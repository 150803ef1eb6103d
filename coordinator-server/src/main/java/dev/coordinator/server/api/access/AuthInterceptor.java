package dev.coordinator.server.api.access;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import com.google.rpc.Status;
import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.gateway.http.LocalRoute;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.Caller.CallOrigin;
import dev.coordinator.server.api.call.CommandDispatcher.RequestRateLimiter;
import dev.coordinator.server.api.call.EndableCall;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult;
import dev.coordinator.server.auth.AccessControl.PublicResource;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.time.Time;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.PushRevisionRequest;
import dev.coordinator.v1.PushRevisionResponse;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Authenticates and authorizes all calls, over gRPC and HTTP. A denied call never reaches a service.
 *
 * <p>A unary call is checked once. A stream is checked repeatedly for as long as it lasts: by {@link #reauthorizeStreams}, and
 * sessions at each of their messages.
 */
public final class AuthInterceptor {

    private static final int READ_SHARE_PERCENT = 50;
    private static final int OPERATOR_SHARE_PERCENT = 100;

    /** A request that ends with one of these codes has changed nothing. */
    private static final Set<io.grpc.Status.Code> UNCHANGED_CODES = EnumSet.of(
            io.grpc.Status.Code.INVALID_ARGUMENT,
            io.grpc.Status.Code.NOT_FOUND,
            io.grpc.Status.Code.ALREADY_EXISTS,
            io.grpc.Status.Code.FAILED_PRECONDITION,
            io.grpc.Status.Code.OUT_OF_RANGE,
            io.grpc.Status.Code.RESOURCE_EXHAUSTED,
            io.grpc.Status.Code.UNIMPLEMENTED);

    private final Optional<AccessControl> access;
    private final Audit audit;
    private final RequestRateLimiter requestRateLimiter;
    private final CallExecutors executors;
    private final MethodPermissions permissions = new MethodPermissions();
    private final Set<AuthorizedCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    private final Set<LibraryCall<?, ?>> libraryStreams = ConcurrentHashMap.newKeySet();
    private final FairQuota libraryStreamQuota;
    private final LimitMeter meter;
    private final RateLimiter rejectedOperationLimiter;

    /** @param maxLibraryStreams limit of open streams to library services; each client has one to watch the health */
    public AuthInterceptor(
            ApiSecurity security,
            RequestRateLimiter requestRateLimiter,
            CallExecutors executors,
            int maxLibraryStreams,
            Time time) {
        this.requestRateLimiter = requestRateLimiter;
        this.rejectedOperationLimiter = RateLimiter.ofFailures(time);
        this.libraryStreamQuota = new FairQuota(maxLibraryStreams);
        this.meter = security.limits();
        this.access = security.access();
        this.audit = security.audit();
        this.executors = executors;
    }

    /** Protects a service of this project; each method requires a permission. */
    public ServerServiceDefinition guard(ServerServiceDefinition plain) {
        plain.getMethods().stream()
                .map(ServerMethodDefinition::getMethodDescriptor)
                .filter(method -> !MethodPermissions.isPublic(method))
                .forEach(permissions::permissionFor);
        return ServerInterceptors.intercept(plain, new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return MethodPermissions.isPublic(call.getMethodDescriptor())
                        ? next.startCall(call, headers)
                        : startCall(call, headers, next);
            }
        });
    }

    /**
     * As {@link #guard(ServerServiceDefinition)}, but without access control it only attaches the caller. For the most frequent
     * calls, none of which belong in the audit log.
     */
    public ServerServiceDefinition guardIfAccessControlled(BindableService service) {
        return access.isPresent()
                ? guard(service.bindService())
                : ServerInterceptors.intercept(service, new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        Context context = Context.current()
                                .withValue(Caller.KEY, CallOrigin.unauthenticatedCaller(call, headers));
                        return Contexts.interceptCall(context, call, headers, next);
                    }
                });
    }

    /** Protects a library's service: any authenticated caller may use it, and anonymous ones if it is public. */
    public ServerServiceDefinition guard(BindableService service, PublicResource resource) {
        return ServerInterceptors.intercept(service, new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                LibraryCall<Q, R> guarded = new LibraryCall<>(call, headers, resource);
                Optional<Status> error = guarded.check();
                if (error.isPresent()) {
                    return ApiErrors.reject(call, error.get());
                }
                return isUnary(call) ? next.startCall(call, headers) : guarded.startStream(next);
            }
        });
    }

    private static boolean isUnary(ServerCall<?, ?> call) {
        return call.getMethodDescriptor().getType().equals(MethodDescriptor.MethodType.UNARY);
    }

    /**
     * Call to a library's service, such as a watch of the health. Its caller is authenticated only while the service
     * is not public.
     */
    private final class LibraryCall<Q, R> extends EndableCall<Q, R> {

        private final Metadata headers;
        private final PublicResource resource;
        private final String methodName;
        private final CallExecutors.CallExecutor executor = executors.current();
        private volatile Caller caller;
        private String sender = "";

        LibraryCall(ServerCall<Q, R> call, Metadata headers, PublicResource resource) {
            super(call);
            this.headers = headers;
            this.resource = resource;
            this.methodName = methodName(call);
            this.caller = CallOrigin.unauthenticatedCaller(call, headers);
        }

        /** Returns why the call must end; empty: it may continue. */
        Optional<Status> check() {
            if (access.isEmpty() || access.get().isPublic(resource)) {
                return Optional.empty();
            }
            if (caller.isAuthenticated()) {
                return authorize(caller, Optional.empty(), methodName);
            }
            return switch (authenticate(caller.origin(), headers, methodName)) {
                case Validated.Valid(Caller known) -> {
                    caller = known;
                    yield Optional.empty();
                }
                case Validated.Invalid(Status error) -> Optional.of(error);
            };
        }

        ServerCall.Listener<Q> startStream(ServerCallHandler<Q, R> next) {
            sender = caller.quotaKey().name();
            if (!libraryStreamQuota.tryAcquire(sender)) {
                meter.reached(LimitKind.WATCHES);
                return ApiErrors.reject(
                        this,
                        ApiErrors.limitReached("streams", "watches of the health of one node", libraryStreamQuota));
            }
            libraryStreams.add(this);
            return start(headers, next);
        }

        /** Checks the permission again. Must not be called by two threads at once. */
        void reauthorize() {
            check().ifPresent(why -> executor.run(() -> end(why)));
        }

        @Override
        protected void onEnd(boolean cancelled) {
            if (libraryStreams.remove(this)) {
                libraryStreamQuota.release(sender);
            }
        }
    }

    /** Protects an HTTP page with a permission, unless it is public. */
    public LocalRoute guard(LocalRoute page, RequiredPermission required, PublicResource resource) {
        return page.guarded(headers -> {
            if (access.isEmpty() || access.get().isPublic(resource)) {
                return Optional.empty();
            }
            return switch (authenticate(CallOrigin.ofHttpRequest(headers), headers, page.path())) {
                case Validated.Valid(Caller caller) -> authorize(caller, required, page.path());
                case Validated.Invalid(Status error) -> Optional.of(error);
            };
        });
    }

    private <Q, R> ServerCall.Listener<Q> startCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Caller unauthenticated = CallOrigin.unauthenticatedCaller(call, headers);
        if (access.isEmpty()) {
            return startCall(unauthenticated, call, headers, next);
        }
        return switch (authenticate(unauthenticated.origin(), headers, methodName(call))) {
            case Validated.Valid(Caller caller) -> startCall(caller, call, headers, next);
            case Validated.Invalid(Status error) -> ApiErrors.reject(call, error);
        };
    }

    private <Q, R> ServerCall.Listener<Q> startCall(
            Caller caller, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        boolean isUnary = isUnary(call);
        if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            // A caller without any permission to check in must not occupy a session.
            Optional<Status> error =
                    authorize(caller, RequiredPermission.ofAnyPool(Permission.CHECK_IN), methodName(call));
            if (error.isPresent()) {
                return ApiErrors.reject(call, error.get());
            }
        }
        AuthorizedCall<Q, R> authorized = new AuthorizedCall<>(
                this, call, caller, permissionFor(call, caller.origin(), headers), executors.current());
        if (!isUnary) {
            streams.add(authorized);
        }
        Context context = Context.current().withValue(Caller.KEY, caller);
        return authorized.start(headers, (started, same) -> Contexts.interceptCall(context, started, same, next));
    }

    private Function<Message, RequiredPermission> permissionFor(
            ServerCall<?, ?> call, CallOrigin origin, Metadata headers) {
        String instance = origin.byHttp() ? headers.get(CallerHeaders.LONG_POLL_INSTANCE) : null;
        return instance == null
                ? permissions.permissionFor(call.getMethodDescriptor())
                : message -> RequiredPermission.checkIn(poolOf(message), instance);
    }

    private static String methodName(ServerCall<?, ?> call) {
        return String.valueOf(call.getMethodDescriptor().getBareMethodName());
    }

    /** Returns the caller with its identity, or why it is rejected. */
    private Validated<Caller> authenticate(CallOrigin origin, Metadata headers, String call) {
        AuthenticationResult authenticationResult = access.orElseThrow()
                .authenticate(new CallerCredentials(
                        Optional.ofNullable(headers.get(CallerHeaders.AUTHORIZATION)),
                        origin.certificate(),
                        origin.isLocal(),
                        origin.address()));
        return switch (authenticationResult) {
            case AuthenticationResult.Authenticated(var identity) ->
                new Validated.Valid<>(new Caller(origin, Optional.of(identity)));
            case AuthenticationResult.Unauthenticated(var failure) -> {
                auditUnauthenticated(new Caller(origin, Optional.empty()), call, failure);
                yield new Validated.Invalid<>(ApiErrors.unauthenticated(failure));
            }
        };
    }

    /** Skips the entry if the credential was not checked: a flood of entries is useless. */
    private void auditUnauthenticated(Caller caller, String call, AuthenticationFailure authenticationFailure) {
        if (!authenticationFailure.isTemporary()) {
            audit.record(new Audit.AuditEntry(
                    Audit.AuditKind.UNAUTHENTICATED,
                    caller.principal(),
                    caller.credentialKind(),
                    caller.origin().address(),
                    protocol(caller.origin()),
                    call,
                    "-",
                    "",
                    "",
                    "",
                    authenticationFailure.reason().name(),
                    authenticationFailure.message()));
        }
    }

    /** As below. Without a permission, before the first message, it only checks that the credential is still valid. */
    Optional<Status> authorize(Caller caller, Optional<RequiredPermission> required, String call) {
        if (required.isPresent()) {
            return authorize(caller, required.get(), call);
        }
        return caller.authenticationFailure().map(ended -> {
            auditUnauthenticated(caller, call, ended);
            return ApiErrors.unauthenticated(ended);
        });
    }

    /** Returns why the request is denied, and writes that to the audit log; empty: it is permitted. */
    public Optional<Status> authorize(Caller caller, RequiredPermission required, String call) {
        if (caller.isPermitted(required)) {
            return Optional.empty();
        }
        Optional<AuthenticationFailure> ended = caller.authenticationFailure();
        if (ended.isPresent()) {
            auditUnauthenticated(caller, call, ended.get());
            return Optional.of(ApiErrors.unauthenticated(ended.get()));
        }
        Status why = ApiErrors.permissionDenied(caller.principal(), required, caller.claimProblem(required));
        if (access.orElseThrow().recordDenial(caller.principal(), required.permission())) {
            audit.record(auditEntry(
                    Audit.AuditKind.DENIED, caller, call, required, "", "PERMISSION_DENIED", why.getMessage()));
        }
        return Optional.of(why);
    }

    /** Returns an error if the caller exceeds its rate. Check-ins are counted elsewhere, by their priority. */
    Optional<Status> checkRate(Caller caller, RequiredPermission required) {
        return required.permission() == Permission.CHECK_IN
                ? Optional.empty()
                : requestRateLimiter.acquireOrReject(
                        caller.quotaKey(),
                        required.permission().changesState() ? OPERATOR_SHARE_PERCENT : READ_SHARE_PERCENT);
    }

    /**
     * Writes an operator's request and its outcome to the audit log. Entries for rejected requests are limited, as they
     * could displace the others.
     */
    public void auditOperation(
            Caller caller, String call, RequiredPermission required, String request, io.grpc.Status outcome) {
        if (UNCHANGED_CODES.contains(outcome.getCode())
                && !rejectedOperationLimiter.tryAcquire(caller.quotaKey().name())) {
            return;
        }
        String why = Objects.requireNonNullElse(outcome.getDescription(), "");
        audit.record(auditEntry(
                Audit.AuditKind.OPERATION,
                caller,
                call,
                required,
                request,
                outcome.getCode().name(),
                why));
    }

    private static Audit.AuditEntry auditEntry(
            Audit.AuditKind kind,
            Caller caller,
            String call,
            RequiredPermission required,
            String request,
            String outcome,
            String why) {
        return new Audit.AuditEntry(
                kind,
                caller.principal(),
                caller.credentialKind(),
                caller.origin().address(),
                protocol(caller.origin()),
                call,
                required.permission().configName(),
                required.pool(),
                required.instance(),
                request,
                outcome,
                why);
    }

    private static String protocol(CallOrigin origin) {
        return origin.byHttp() ? "http" : "grpc";
    }

    void callEnded(AuthorizedCall<?, ?> call) {
        streams.remove(call);
    }

    /** Ends the streams whose callers lost their permission. */
    public void reauthorizeStreams() {
        if (access.isPresent()) {
            streams.forEach(AuthorizedCall::reauthorize);
            libraryStreams.forEach(LibraryCall::reauthorize);
        }
    }

    /** Call that has passed the {@link AuthInterceptor}; authorizes each of its messages. */
    static final class AuthorizedCall<Q, R> extends EndableCall<Q, R> {

        private static final int MAX_CHARACTERS_OF_REQUEST = 1_000;
        private static final Pattern LINE_END = Pattern.compile("\\s*\\n\\s*");

        private final AuthInterceptor authInterceptor;
        private final Caller caller;
        private final Function<Message, RequiredPermission> permissionOf;
        private final CallExecutors.CallExecutor executor;
        private final String methodName;
        private Optional<RequiredPermission> required = Optional.empty();
        private String request = "";
        private String changes = "";
        private volatile Object lastPermissionsVersion = this;
        private boolean audited;

        AuthorizedCall(
                AuthInterceptor authInterceptor,
                ServerCall<Q, R> call,
                Caller caller,
                Function<Message, RequiredPermission> permissionOf,
                CallExecutors.CallExecutor executor) {
            super(call);
            this.authInterceptor = authInterceptor;
            this.caller = caller;
            this.permissionOf = permissionOf;
            this.executor = executor;
            this.methodName = methodName(call);
        }

        /** Ends the call if a change of the access rules took away its permission. May be called by any thread. */
        @SuppressWarnings("ReferenceEquality") // Each change makes a new version.
        void reauthorize() {
            Object version = caller.permissionsVersion();
            if (version != lastPermissionsVersion) {
                lastPermissionsVersion = version;
                executor.run(() -> {
                    if (!hasEnded()) {
                        authInterceptor.authorize(caller, required, methodName).ifPresent(this::end);
                    }
                });
            }
        }

        @Override
        protected void messageReceived(Q message) {
            lastPermissionsVersion = caller.permissionsVersion();
            RequiredPermission requested = permissionOf.apply((Message) message);
            Optional<Status> denied = authInterceptor.authorize(caller, requested, methodName);
            if (denied.isPresent()) {
                end(denied.get());
                return;
            }
            if (required.isEmpty() && isAudited(requested)) {
                request = onOneLine((Message) message);
            }
            required = Optional.of(requested);
            authInterceptor
                    .checkRate(caller, requested)
                    .ifPresentOrElse(this::end, () -> super.messageReceived(message));
        }

        /** The request may have waited long since it arrived, behind others, so its permission is checked again. */
        @Override
        protected void requestComplete() {
            reauthorize();
            if (!hasEnded()) {
                super.requestComplete();
            }
        }

        /** Whether requests with this permission belong in the audit log. */
        private static boolean isAudited(RequiredPermission required) {
            return required.permission().changesState();
        }

        /** The printer escapes line ends within texts. */
        private static String onOneLine(Message message) {
            Message shown = switch (message) {
                case UpdateCheckpointsRequest update -> withoutValues(update);
                case PushRevisionRequest push -> withoutSecrets(push);
                default -> message;
            };
            String printed = TextFormat.printer().printToString(shown).strip();
            String whole = LINE_END.matcher(printed).replaceAll(" ");
            return whole.length() <= MAX_CHARACTERS_OF_REQUEST
                    ? whole
                    : whole.substring(0, MAX_CHARACTERS_OF_REQUEST) + "…";
        }

        /** The request of a push shows only the number of its revision, so the audit log takes the changes from here. */
        @Override
        public void sendMessage(R response) {
            if (response instanceof PushRevisionResponse pushed) {
                changes = String.join(", ", pushed.getChangesList());
            }
            super.sendMessage(response);
        }

        @Override
        protected void closing(io.grpc.Status status) {
            if (!audited && required.filter(AuthorizedCall::isAudited).isPresent()) {
                audited = true;
                io.grpc.Status outcome = status.isOk() ? status.withDescription(changes) : status;
                authInterceptor.auditOperation(caller, methodName, required.get(), request, outcome);
            }
        }

        @Override
        protected void onEnd(boolean cancelled) {
            authInterceptor.callEnded(this);
            if (cancelled) {
                closing(io.grpc.Status.CANCELLED.withDescription(
                        "the client cancelled before the response; the request may still be applied"));
            }
        }
    }

    /** Returns the pool of a request that reads a pool. */
    private static String poolOf(Message message) {
        return message instanceof GetPoolRequest request ? request.getPool() : "";
    }

    /** The request as the audit log may contain it: without the key, the token and the files. */
    private static PushRevisionRequest withoutSecrets(PushRevisionRequest request) {
        return PushRevisionRequest.newBuilder()
                .setNodeId(request.getNodeId())
                .setRevision(request.getRevision())
                .setDryRun(request.getDryRun())
                .setRequestedBy(request.getRequestedBy())
                .build();
    }

    /** The request as the audit log may contain it: each value is replaced by its size. */
    private static UpdateCheckpointsRequest withoutValues(UpdateCheckpointsRequest request) {
        UpdateCheckpointsRequest.Builder redacted = request.toBuilder().clearValues();
        request.getValuesMap()
                .forEach((name, value) -> redacted.putValues(
                        name, value.isEmpty() ? "" : "(" + value.getBytes(StandardCharsets.UTF_8).length + " bytes)"));
        return redacted.setUnknownFields(UnknownFieldSet.getDefaultInstance()).build();
    }
}
