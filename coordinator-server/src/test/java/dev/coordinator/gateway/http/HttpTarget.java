package dev.coordinator.gateway.http;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.gateway.http.HttpGateway.Timeouts;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.testing.ManualTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Fuzz target for the HTTP parser, from the bytes of a connection to the message for the service. The result must not
 * depend on how the bytes are split: request smuggling exploits different views of where a request ends.
 */
public final class HttpTarget implements FuzzTarget {

    private static final int MAX_BODY_BYTES = 2_048;
    private static final Pattern CLOCK = Pattern.compile("(?m)^date: .*$");
    private static final Pattern BROKEN = Pattern.compile("(?m)^HTTP/1\\.1 5(?!03|05)");

    private static final Router AT_ONCE = routes(HttpExchange::runInEventLoop);

    /** Responds after all input is read, as a check-in does. */
    private static final Router LATER = routes(HttpExchange::enqueue);

    /** Routes that respond with the message that would be sent to the service. */
    private static Router routes(BiConsumer<HttpExchange, Runnable> executor) {
        return new Router(RpcRoute.all().stream()
                .map(route -> new Route(route.httpMethod(), route.path(), (request, exchange) -> {
                    RpcHandler.requireJson(request, route.takesBody());
                    String message = GatewayJson.print(route.parseRequest(
                            request.path(), request.requestTarget().parameters(), request.content()));
                    executor.accept(exchange, () -> exchange.respond(GatewayResponse.json(message)));
                }))
                .toList());
    }

    @Override
    public boolean accepts(byte[] input) {
        String complete = responses(AT_ONCE, List.of(Unpooled.wrappedBuffer(input)));
        int half = input.length / 2;
        String halves = responses(
                AT_ONCE,
                List.of(
                        Unpooled.wrappedBuffer(input, 0, half),
                        Unpooled.wrappedBuffer(input, half, input.length - half)));
        require(
                complete.equals(halves),
                "in two pieces it is answered in another way:\n" + complete + "\n---\n" + halves);
        String later = responses(LATER, List.of(Unpooled.wrappedBuffer(input)));
        require(complete.equals(later), "a slow service changes the responses:\n" + complete + "\n---\n" + later);
        require(!BROKEN.matcher(complete).find(), "a request breaks something:\n" + complete);
        return complete.startsWith("HTTP/1.1 200");
    }

    private static String responses(Router router, List<ByteBuf> pieces) {
        EmbeddedChannel connection = new EmbeddedChannel();
        HttpGateway.assemble(
                connection,
                new RequestDispatcher(
                        router, new CsrfProtection(Set.of()), 10, LimitMeter.NONE, TlsFrontend.NONE, new ManualTime()),
                MAX_BODY_BYTES,
                Timeouts.DEFAULT,
                new MemoryQuota(Long.MAX_VALUE).forConnection(""),
                new ManualTime());
        connection.pipeline().fireChannelActive();
        for (ByteBuf piece : pieces) {
            if (connection.isOpen()) {
                connection.writeInbound(piece);
            }
        }
        StringBuilder output = new StringBuilder();
        for (ByteBuf out = connection.readOutbound(); out != null; out = connection.readOutbound()) {
            output.append(out.toString(StandardCharsets.UTF_8));
            out.release();
        }
        boolean isOver = !connection.isOpen();
        connection.finishAndReleaseAll();
        return CLOCK.matcher(output).replaceAll("") + (isOver ? "closed" : "open");
    }

    @Override
    public List<byte[]> seeds() {
        String checkIn =
                "{\"incarnation\": \"7\", \"seq\": 1, \"labels\": {\"zone\": \"x\"}, \"info\": {\"a\": [1, null]}}";
        List<String> texts = new ArrayList<>();
        texts.add("GET /v1/pools?pageSize=3&prefix=o%2Fx HTTP/1.1\r\nHost: a\r\n\r\n");
        texts.add(post("/v1/pools/p/instances/a:checkIn", checkIn));
        texts.add(post("/v1/pools/p/instances/a:checkIn", "{}") + "GET /v1/pools/p HTTP/1.1\r\nhost: a\r\n\r\n");
        texts.add(post("/v1/pools/p:pause", "{}")
                + post("/v1/pools/p:pause", " ".repeat(MAX_BODY_BYTES + 1))
                + post("/v1/pools/p:resume", "{}"));
        texts.add(post("/v1/pools/p:switchOver", "{\"to\": \"b\", \"requestedBy\": \"x\"}"));
        texts.add(post("/v1/pools/p:scheduleSwitchOver", "{\"at\": \"2027-01-31T00:00:00Z\"}"));
        texts.add(String.join(
                "\r\n",
                "POST /v1/pools/p:pause HTTP/1.1",
                "Host: a",
                "Content-Type: application/json",
                "Transfer-Encoding: chunked",
                "",
                "5",
                "{\"for",
                "D",
                "Ms\": \"60000\"}",
                "0",
                "",
                ""));
        return texts.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
    }

    private static String post(String path, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
    }
}
