package dev.coordinator.gateway.http;

import com.google.rpc.Code;
import dev.coordinator.gateway.http.Route.PathTemplate;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Router: finds the route of a request, and suggests one for an unknown path. */
final class Router {

    private static final int MAX_COMPARED_CHARACTERS = 32;
    private static final int MISSING_PART_COST = 6;

    private record PathShape(int parts, String verb) {}

    private final List<Route> all;
    private final Map<PathShape, List<Route>> byShape = new HashMap<>();

    Router(List<Route> all) {
        this.all = List.copyOf(all);
        for (Route route : all) {
            PathShape key =
                    new PathShape(route.path().parts().size(), route.path().verb());
            byShape.computeIfAbsent(key, _ -> new ArrayList<>()).add(route);
        }
    }

    /** Route with the values of its variables. */
    record Match(Route route, Map<String, String> path) {}

    /** @param method {@code HEAD} matches routes for {@code GET} */
    Match find(HttpMethod method, RequestTarget requestTarget) throws RequestRejectedException {
        HttpMethod wanted = method.equals(HttpMethod.HEAD) ? HttpMethod.GET : method;
        for (Route route : sameShape(requestTarget)) {
            if (route.method().equals(wanted)) {
                Optional<Map<String, String>> path = route.path().match(requestTarget);
                if (path.isPresent()) {
                    return new Match(route, path.get());
                }
            }
        }
        List<String> allowed = allowedMethods(requestTarget);
        throw new RequestRejectedException(
                allowed.isEmpty()
                        ? HttpError.of(
                                HttpResponseStatus.NOT_FOUND,
                                Code.NOT_FOUND,
                                "UNKNOWN_ROUTE",
                                unknownRoute(wanted, requestTarget))
                        : HttpError.methodNotAllowed(method.name(), allowed));
    }

    /** Returns the health check with this path; empty if there is none. */
    Optional<Match> probe(RequestTarget requestTarget) {
        return sameShape(requestTarget).stream()
                .filter(Route::isProbe)
                .flatMap(route -> route.path().match(requestTarget).map(path -> new Match(route, path)).stream())
                .findFirst();
    }

    /** Returns the methods that a path supports; empty if the path is unknown. */
    List<String> allowedMethods(RequestTarget requestTarget) {
        TreeSet<String> methods = new TreeSet<>();
        for (Route route : sameShape(requestTarget)) {
            if (route.path().match(requestTarget).isPresent()) {
                methods.add(route.method().name());
            }
        }
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        if (!methods.isEmpty()) {
            methods.add("OPTIONS");
        }
        return List.copyOf(methods);
    }

    private List<Route> sameShape(RequestTarget requestTarget) {
        return byShape.getOrDefault(new PathShape(requestTarget.parts().size(), requestTarget.verb()), List.of());
    }

    private String unknownRoute(HttpMethod method, RequestTarget requestTarget) {
        String path = "/" + String.join("/", requestTarget.parts())
                + (requestTarget.verb().isEmpty() ? "" : ":" + requestTarget.verb());
        Route nearest = all.stream()
                .min(Comparator.comparingInt(route -> 2 * distance(route.path(), requestTarget)
                        + (route.method().equals(method) ? 0 : 1)))
                .orElseThrow();
        String hint = requestTarget.verb().isEmpty() ? "" : " (write a colon in the last name of a path as %3A)";
        return "unknown path " + HttpError.quoted(path) + "; did you mean " + nearest + "?" + hint;
    }

    /**
     * Returns how much a path differs from a route. Verbs count double: {@code pools/orders:watch} is closer to {@code
     * pools:watch} than to {@code pools/orders:pause}.
     */
    private static int distance(PathTemplate path, RequestTarget requestTarget) {
        int own = path.parts().size();
        int actual = requestTarget.parts().size();
        int distance = 2 * edits(path.verb(), requestTarget.verb()) + MISSING_PART_COST * Math.abs(own - actual);
        for (int i = 0; i < Math.min(own, actual); i++) {
            String part = path.parts().get(i);
            String given = requestTarget.parts().get(i);
            distance += PathTemplate.isVariable(part) && !given.isEmpty() ? 0 : edits(part, given);
        }
        return distance;
    }

    /** Returns the edit distance. Only the beginnings of long texts are compared. */
    private static int edits(String one, String other) {
        String from = one.substring(0, Math.min(one.length(), MAX_COMPARED_CHARACTERS));
        String to = other.substring(0, Math.min(other.length(), MAX_COMPARED_CHARACTERS));
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int change = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }
}
