package dev.coordinator.server.api;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.rpc.Status;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.Permission.RequiredPermission;
import io.grpc.ServerCall;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Call that has passed the {@link AuthInterceptor}; authorizes each of its messages. */
final class AuthorizedCall<Q, R> extends EndableCall<Q, R> {

    private static final int MAX_CHARACTERS_OF_REQUEST = 1_000;
    private static final Pattern LINE_END = Pattern.compile("\\s*\\n\\s*");

    private final AuthInterceptor authInterceptor;
    private final Caller caller;
    private final Function<Message, RequiredPermission> permissionOf;
    private final CallExecutors.CallExecutor executor;
    private final String methodName;
    private Optional<RequiredPermission> required = Optional.empty();
    private String request = "";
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
        this.methodName = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    }

    /** Ends the call if a change of the access rules took away its permission. May be called by any thread. */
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
    void messageReceived(Q message) {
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
        authInterceptor.checkRate(caller, requested).ifPresentOrElse(this::end, () -> super.messageReceived(message));
    }

    /** The request may have waited long since it arrived, behind others, so its permission is checked again. */
    @Override
    void requestComplete() {
        reauthorize();
        if (!hasEnded()) {
            super.requestComplete();
        }
    }

    /** Whether requests with this permission belong in the audit log. */
    private static boolean isAudited(RequiredPermission required) {
        return required.permission() == Permission.OPERATE || required.permission() == Permission.ADMINISTER;
    }

    /** The printer escapes line ends within texts. */
    private static String onOneLine(Message message) {
        String printed = TextFormat.printer().printToString(message).strip();
        String whole = LINE_END.matcher(printed).replaceAll(" ");
        return whole.length() <= MAX_CHARACTERS_OF_REQUEST
                ? whole
                : whole.substring(0, MAX_CHARACTERS_OF_REQUEST) + "…";
    }

    @Override
    void closing(io.grpc.Status status) {
        if (!audited && required.filter(AuthorizedCall::isAudited).isPresent()) {
            audited = true;
            authInterceptor.auditOperation(caller, methodName, required.get(), request, status);
        }
    }

    @Override
    void onEnd(boolean cancelled) {
        authInterceptor.callEnded(this);
        if (cancelled) {
            closing(io.grpc.Status.CANCELLED.withDescription(
                    "the client cancelled before the response; the request may still be applied"));
        }
    }
}
