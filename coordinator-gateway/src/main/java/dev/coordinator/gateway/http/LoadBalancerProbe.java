package dev.coordinator.gateway.http;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.v1.GetInstanceResponse;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Route for the health checks of load balancers, which look only at the HTTP status: 200 for yes, 503 for no. Each
 * route maps to a read call. Unless the request names a {@code consistency}, that call has {@code or_last_known}, so
 * that a short failure of the cluster takes no primary out of a load balancer.
 *
 * @param name unique among all operations
 * @param comment for the description of the API
 * @param redirects whether it can redirect to the primary
 */
record LoadBalancerProbe(
        String name, String comment, RpcRoute rpcRoute, boolean redirects, RpcHandler.Translation translation) {

    static final String REDIRECT = "redirect";
    static final Set<String> SCHEMES = Set.of("http", "https");

    private static final String POOL = "/v1/pools/{pool}";
    private static final String INSTANCE = POOL + "/instances/{instance_id}";
    private static final Pattern VISIBLE = Pattern.compile("[!-~]+");
    private static final Pattern AUTHORITY =
            Pattern.compile("[A-Za-z0-9._-]+(:[0-9]{1,5})?|\\[[0-9A-Fa-f:.]+](:[0-9]{1,5})?");

    static final List<LoadBalancerProbe> ALL = List.of(
            new LoadBalancerProbe(
                    "IsPrimary",
                    "Whether an instance is the primary of its pool: 200 while it holds the lease, also while it is"
                            + " stopping, else 503. For the health checks of load balancers.",
                    rpc(PoolServiceGrpc.getGetInstanceMethod(), INSTANCE + ":primary"),
                    false,
                    (_, response) -> role(response, Set.of(Role.ROLE_PRIMARY, Role.ROLE_DRAINING), "NOT_PRIMARY")),
            new LoadBalancerProbe(
                    "IsStandby",
                    "Whether an instance is a standby: 200 while it is live, may become primary and isn't, else 503."
                            + " For the health checks of load balancers.",
                    rpc(PoolServiceGrpc.getGetInstanceMethod(), INSTANCE + ":standby"),
                    false,
                    (_, response) -> role(response, Set.of(Role.ROLE_STANDBY), "NOT_STANDBY")),
            new LoadBalancerProbe(
                    "GetPrimary",
                    "The primary of a pool: 200, or 503 while there is none. The headers Coordinator-Primary,"
                            + " Coordinator-Primary-Address and Coordinator-Epoch contain it too. With the parameter"
                            + " redirect, http or https, the response is 307 to the address that the primary reported,"
                            + " host:port.",
                    rpc(PoolServiceGrpc.getGetPoolMethod(), POOL + "/primary"),
                    true,
                    LoadBalancerProbe::primary));

    Route route(Channel channel) {
        RpcHandler action = new RpcHandler(rpcRoute, channel, translation);
        return Route.probe(rpcRoute.path(), (gatewayRequest, httpExchange) -> {
            RpcHandler.requireJson(gatewayRequest, false);
            Map<String, List<String>> parameters =
                    new HashMap<>(gatewayRequest.requestTarget().parameters());
            if (redirects) {
                scheme(parameters.remove(REDIRECT));
            }
            if (parameters.isEmpty()) {
                parameters.put("or_last_known", List.of("true"));
            }
            action.handle(gatewayRequest, parameters, httpExchange);
        });
    }

    private static RpcRoute rpc(MethodDescriptor<?, ?> method, String path) {
        return RpcRoute.of(method, HttpMethod.GET, path, "");
    }

    private static GatewayResponse role(Message response, Set<Role> wanted, String reason) {
        Instance instance = ((GetInstanceResponse) response).getInstance();
        boolean holds = instance.getLive() || wanted.contains(Role.ROLE_PRIMARY);
        return holds && wanted.contains(instance.getRole())
                ? GatewayResponse.json(GatewayJson.print(response))
                : unavailable(
                        reason,
                        instance.getInstanceId() + " is " + instance.getRole()
                                + (instance.getLive() ? "" : " and lost"));
    }

    private static GatewayResponse primary(GatewayRequest gatewayRequest, Message response) {
        Primary primary = ((GetPoolResponse) response).getPool().getPrimary();
        if (primary.getInstanceId().isEmpty()) {
            return unavailable("NO_PRIMARY", "the pool has no primary at the moment");
        }
        String scheme = redirect(gatewayRequest);
        if (scheme.isEmpty()) {
            return GatewayResponse.json(GatewayJson.print(primary)).with(headers(primary));
        }
        if (!AUTHORITY.matcher(primary.getAddress()).matches()) {
            return unavailable(
                    "NO_ADDRESS",
                    "the primary reported " + HttpError.quoted(primary.getAddress())
                            + ", which is not a host:port to redirect to");
        }
        Map<String, String> headers = headers(primary);
        headers.put(HttpHeaderNames.LOCATION.toString(), scheme + "://" + primary.getAddress());
        return GatewayResponse.withoutBody(HttpResponseStatus.TEMPORARY_REDIRECT, headers);
    }

    /** The parameter was validated before. */
    private static String redirect(GatewayRequest gatewayRequest) {
        try {
            return scheme(gatewayRequest.requestTarget().parameters().get(REDIRECT));
        } catch (RequestRejectedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String scheme(@Nullable List<String> given) throws RequestRejectedException {
        if (given == null) {
            return "";
        }
        if (given.size() > 1 || !SCHEMES.contains(given.getFirst())) {
            throw new RequestRejectedException(HttpError.invalidField(
                    "INVALID_FIELD",
                    HttpError.quoted(REDIRECT),
                    "must be http or https, once, not " + HttpError.quoted(String.join(", ", given))));
        }
        return given.getFirst();
    }

    /**
     * Returns the headers that describe the primary. The address may contain any text, and is omitted if it isn't valid
     * in a header.
     */
    private static Map<String, String> headers(Primary primary) {
        Map<String, String> headers = new HashMap<>();
        headers.put("Coordinator-Primary", primary.getInstanceId());
        headers.put("Coordinator-Epoch", Long.toString(primary.getEpoch()));
        if (VISIBLE.matcher(primary.getAddress()).matches()) {
            headers.put("Coordinator-Primary-Address", primary.getAddress());
        }
        return headers;
    }

    private static GatewayResponse unavailable(String reason, String message) {
        return GatewayResponse.of(
                HttpError.of(HttpResponseStatus.SERVICE_UNAVAILABLE, Code.UNAVAILABLE, reason, message)
                        .with(HttpHeaderNames.RETRY_AFTER.toString(), "1"));
    }
}
