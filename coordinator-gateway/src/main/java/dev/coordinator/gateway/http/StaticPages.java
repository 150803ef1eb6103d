package dev.coordinator.gateway.http;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.gateway.console.ConsoleFiles;
import dev.coordinator.gateway.console.ConsoleFiles.ConsoleFile;
import dev.coordinator.gateway.http.GatewaySettings.ConsoleMode;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.gateway.http.Route.PathTemplate;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Routes without a gRPC call: the description of the API, the web console, and pages that the node provides. */
final class StaticPages {

    /**
     * Content security policy of the console: the page may load its own files and call its own node. Injected content
     * is not executed, and scripts can't turn text into markup.
     */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'";

    /** Browsers revalidate cached files for each use, so that they never mix two releases after an update. */
    private static final Map<String, String> CONSOLE_HEADERS = Map.of(
            HttpHeaderNames.CONTENT_SECURITY_POLICY.toString(),
            POLICY,
            "x-content-type-options",
            "nosniff",
            "x-frame-options",
            "DENY",
            "referrer-policy",
            "no-referrer",
            "cross-origin-resource-policy",
            "same-origin",
            HttpHeaderNames.CACHE_CONTROL.toString(),
            "no-cache",
            HttpHeaderNames.VARY.toString(),
            "accept-encoding");

    private static final int ETAG_BYTES = 12;

    private StaticPages() {}

    /** Returns the description of the API, which is also the start page without a console. */
    static List<Route> description(ConsoleMode console) {
        Route.Handler page = resource("index.html", "text/html; charset=utf-8");
        List<Route> routes = new ArrayList<>();
        routes.add(Route.get("/api", page));
        routes.add(Route.get("/openapi.json", resource("openapi.json", "application/json")));
        if (console == ConsoleMode.OFF) {
            routes.add(Route.get("/", page));
        }
        return routes;
    }

    private static Route.Handler resource(String name, String type) {
        try (InputStream in = StaticPages.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("the resource " + name + " is not in the jar");
            }
            GatewayResponse gatewayResponse = new GatewayResponse(
                    HttpResponseStatus.OK, AsciiString.cached(type), ByteString.readFrom(in), Map.of());
            return (gatewayRequest, httpExchange) -> {
                requireNoParameters(gatewayRequest);
                httpExchange.respond(gatewayResponse);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Route of(LocalRoute plain) {
        return Route.probe(PathTemplate.parse(plain.path()), (gatewayRequest, httpExchange) -> {
            requireNoParameters(gatewayRequest);
            Optional<Status> refusal = plain.guard().check(CallerHeaders.of(gatewayRequest));
            if (refusal.isPresent()) {
                httpExchange.respond(GatewayResponse.of(HttpError.of(refusal.get())));
                return;
            }
            plain.source()
                    .page(
                            gatewayRequest.headers().get(HttpHeaderNames.ACCEPT, ""),
                            page -> httpExchange.respond(new GatewayResponse(
                                    HttpResponseStatus.valueOf(page.status()),
                                    AsciiString.of(page.type()),
                                    ByteString.copyFromUtf8(page.body()),
                                    Map.of())));
        });
    }

    private static void requireNoParameters(GatewayRequest gatewayRequest) throws RequestRejectedException {
        RpcHandler.requireJson(gatewayRequest, false);
        if (!gatewayRequest.requestTarget().query().isEmpty()) {
            throw new RequestRejectedException(HttpError.of(
                    HttpResponseStatus.BAD_REQUEST,
                    Code.INVALID_ARGUMENT,
                    "INVALID_FIELD",
                    "query: this path takes no parameters"));
        }
    }

    /** Returns all routes of the web console; none if it is off. */
    static List<Route> console(ConsoleMode mode) {
        List<Route> routes = new ArrayList<>();
        if (mode != ConsoleMode.OFF) {
            routes.add(Route.get("/", consoleFile(ConsoleFiles.page(mode == ConsoleMode.ON))));
            ConsoleFiles.loaded().forEach(file -> routes.add(Route.get("/console/" + file.name(), consoleFile(file))));
        }
        return routes;
    }

    private static Route.Handler consoleFile(ConsoleFile file) {
        ByteString text = ByteString.copyFromUtf8(file.text());
        String tag = tag(text);
        Map<String, String> headers = new TreeMap<>(CONSOLE_HEADERS);
        headers.put(HttpHeaderNames.ETAG.toString(), tag);
        GatewayResponse complete =
                new GatewayResponse(HttpResponseStatus.OK, AsciiString.cached(file.type()), text, headers);
        GatewayResponse unchanged = GatewayResponse.withoutBody(HttpResponseStatus.NOT_MODIFIED, headers);
        return (gatewayRequest, httpExchange) -> {
            RpcHandler.requireJson(gatewayRequest, false);
            String known = gatewayRequest.headers().get(HttpHeaderNames.IF_NONE_MATCH, "");
            boolean isKnown = List.of(known.split("\\s*,\\s*", -1)).contains(tag) || known.equals("*");
            httpExchange.respond(isKnown ? unchanged : complete);
        };
    }

    /** Returns a weak tag, because the compressed and the plain file share it. */
    private static String tag(ByteString text) {
        byte[] digest = Hashing.sha256().hashBytes(text.toByteArray()).asBytes();
        return "W/\"" + HexFormat.of().formatHex(digest, 0, ETAG_BYTES) + "\"";
    }
}
