package dev.coordinator.server.api.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.coordinator.gateway.http.LocalRoute;
import java.util.List;

/**
 * HTTP routes for orchestrators: {@code /livez} says whether to restart the node, {@code /readyz} whether to send
 * it requests.
 */
public final class HealthRoutes {

    private static final String JSON = "application/json";
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    private HealthRoutes() {}

    public static List<LocalRoute> routes(NodeHealth nodeHealth) {
        return List.of(
                new LocalRoute(
                        "/livez",
                        (_, callback) -> callback.accept(
                                page("live", nodeHealth.hasFailed() ? List.of(NodeHealth.FAILED) : List.of()))),
                new LocalRoute("/readyz", (_, callback) -> callback.accept(page("ready", nodeHealth.problems()))));
    }

    private static LocalRoute.Page page(String key, List<String> problems) {
        JsonArray reasons = new JsonArray();
        problems.forEach(reasons::add);
        JsonObject body = new JsonObject();
        body.addProperty(key, problems.isEmpty());
        body.add("reasons", reasons);
        return new LocalRoute.Page(problems.isEmpty() ? OK : UNAVAILABLE, JSON, body + "\n");
    }
}
