package dev.coordinator.gateway.http;

import io.netty.handler.codec.http.HttpMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Route: a method and a path with their handler.
 *
 * @param isProbe whether clients look at its status only. Some load balancers use {@code OPTIONS} for health checks by
 *     default, so that works too
 */
record Route(HttpMethod method, PathTemplate path, Handler handler, boolean isProbe) {

    /** Handler of the requests of a route. */
    @FunctionalInterface
    interface Handler {

        /**
         * Handles a request. Called in the event loop of the connection; must not block. The response may follow later,
         * from any thread.
         */
        void handle(GatewayRequest gatewayRequest, HttpExchange httpExchange) throws RequestRejectedException;
    }

    Route(HttpMethod method, PathTemplate path, Handler handler) {
        this(method, path, handler, false);
    }

    static Route get(String path, Handler handler) {
        return new Route(HttpMethod.GET, PathTemplate.parse(path), handler);
    }

    static Route probe(PathTemplate path, Handler handler) {
        return new Route(HttpMethod.GET, path, handler, true);
    }

    @Override
    public String toString() {
        return method + " " + path;
    }

    /**
     * Path template as {@code google.api.http} defines it: {@code /v1/pools/{pool}:explain}. A variable stands for one
     * whole segment.
     *
     * @param parts each a literal, or a variable in braces
     * @param verb empty if there is none
     */
    record PathTemplate(List<String> parts, String verb) {

        static PathTemplate parse(String text) {
            int verb = text.indexOf(':') < 0 ? text.length() : text.indexOf(':');
            List<String> parts = List.of(text.substring(1, verb).split("/", -1));
            boolean understood = text.startsWith("/")
                    && parts.stream().allMatch(part -> isVariable(part) || part.matches("[A-Za-z0-9._-]*"));
            if (!understood) {
                throw new IllegalArgumentException("a path may have only literals and {variables}, not " + text);
            }
            return new PathTemplate(parts, verb == text.length() ? "" : text.substring(verb + 1));
        }

        static boolean isVariable(String part) {
            return part.startsWith("{") && part.endsWith("}");
        }

        Stream<String> variables() {
            return parts.stream().filter(PathTemplate::isVariable).map(PathTemplate::name);
        }

        /** Returns the values of the variables, still encoded; empty if the path doesn't match. */
        Optional<Map<String, String>> match(RequestTarget requestTarget) {
            if (!verb.equals(requestTarget.verb())
                    || parts.size() != requestTarget.parts().size()) {
                return Optional.empty();
            }
            Map<String, String> values = new HashMap<>(4);
            for (int i = 0; i < parts.size(); i++) {
                String part = parts.get(i);
                String actual = requestTarget.parts().get(i);
                if (isVariable(part) && !actual.isEmpty()) {
                    values.put(name(part), actual);
                } else if (!part.equals(actual)) {
                    return Optional.empty();
                }
            }
            return Optional.of(values);
        }

        private static String name(String variable) {
            return variable.substring(1, variable.length() - 1);
        }

        @Override
        public String toString() {
            return "/" + String.join("/", parts) + (verb.isEmpty() ? "" : ":" + verb);
        }
    }
}
