package dev.coordinator.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.MemoryQuota;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.gateway.http.HttpGateway.Timeouts;
import dev.coordinator.testing.ManualTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that arrive while an earlier one waits for its response. A client matches responses by their order only. */
final class PipeliningTest {

    private static final int MAX_BODY_BYTES = 20_000;
    private static final int UNCOUNTED_BYTES = 16 * 1024;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d+)");

    private final EmbeddedChannel connection = new EmbeddedChannel();
    private final ManualTime time = new ManualTime();
    private final List<String> executed = new ArrayList<>();
    private final Queue<HttpExchange> unanswered = new ArrayDeque<>();

    @AfterEach
    void close() {
        connection.finishAndReleaseAll();
    }

    @Test
    void requestsAreExecutedOneAtATime() {
        open(Long.MAX_VALUE);
        send(request("a", "", 0) + request("b", "", 10) + request("c", "", 0));
        assertThat(executed).containsExactly("a");

        assertThat(answerAll()).containsExactly(200, 200, 200);
        assertThat(executed).containsExactly("a", "b", "c");
    }

    @Test
    void tooLargeBodyIsRejectedInItsTurn() {
        open(Long.MAX_VALUE);
        send(request("a", "", 0) + request("b", "", MAX_BODY_BYTES + 1) + request("c", "", 0));

        assertThat(answerAll()).containsExactly(200, 413);
        assertThat(executed).containsExactly("a");
    }

    @Test
    void bodyAboveTheMemoryLimitIsRejectedAfterTheEarlierResponse() {
        open(1);
        String large = request("b", "", MAX_BODY_BYTES);
        send(request("a", "", 0) + large.substring(0, 1_000));
        assertThat(answerAll()).containsExactly(200);
        send(large.substring(1_000) + request("c", "", 0));

        assertThat(answerAll()).containsExactly(503);
        assertThat(executed).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /b HTTP/1.1\r\nHost: localhost\r\n\r\n", "1\r\nx\r\n"})
    void waitingBytesCountAsMemoryAndNoMoreAreRead(String part) {
        MemoryQuota memory = open(Long.MAX_VALUE);
        String waiting =
                "GET /b HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n" + part.repeat(10_000);
        AtomicInteger reads = new AtomicInteger();
        send(request("a", "", 0));
        connection.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext ctx) {
                reads.incrementAndGet();
            }
        });

        send(waiting);
        assertThat(memory.reservedBytes()).isEqualTo(waiting.length() - UNCOUNTED_BYTES);
        assertThat(reads).hasValue(0);

        connection.close().syncUninterruptibly();
        assertThat(memory.reservedBytes()).isZero();
    }

    @Test
    void waitingBytesAboveTheMemoryLimitCloseTheConnection() {
        MemoryQuota memory = open(1);
        send(request("a", "", 0) + request("b", "", 0).repeat(1_000));

        assertThat(connection.isOpen()).isFalse();
        assertThat(executed).containsExactly("a");
        assertThat(memory.reservedBytes()).isZero();
    }

    @Test
    void requestThatBeginsWithTheEndOfTheEarlierOneHasATimeLimit() {
        open(Long.MAX_VALUE);
        send(request("a", "", 0) + "GET /b HT");
        assertThat(answerAll()).containsExactly(200);

        pass(Timeouts.DEFAULT.request());
        assertThat(answerAll()).containsExactly(408);
    }

    @Test
    void unknownExpectationIsRejectedInItsTurn() {
        open(Long.MAX_VALUE);
        send(request("a", "", 0) + request("b", "Expect: x\r\n", 10));

        assertThat(answerAll()).containsExactly(200, 417);
        assertThat(executed).containsExactly("a");
    }

    @Test
    void permissionToContinueFollowsTheEarlierResponse() {
        open(Long.MAX_VALUE);
        send(request("a", "", 0) + request("b", "Expect: 100-continue\r\n", 10));

        assertThat(answerAll()).containsExactly(200, 100, 200);
    }

    @Test
    void nothingIsExecutedAfterARequestThatClosesTheConnection() {
        open(Long.MAX_VALUE);
        send(request("a", "Connection: close\r\n", 0) + request("b", "", 0));

        assertThat(answerAll()).containsExactly(200);
        assertThat(executed).containsExactly("a");
    }

    @Test
    void readingStopsWhileRequestsWaitAndContinuesToDiscardARejectedBody() {
        open(Long.MAX_VALUE);
        send(request("a", "", 0));
        assertThat(connection.config().isAutoRead())
                .as("to notice a disconnect")
                .isTrue();
        send(request("b", "", MAX_BODY_BYTES + 1));
        assertThat(connection.config().isAutoRead()).isFalse();

        assertThat(answerAll()).containsExactly(200, 413);
        send("more of the body");
        assertThat(connection.config().isAutoRead()).isTrue();
    }

    @Test
    void timeOfARequestCountsFromTheEarlierResponse() {
        Duration almostAll = Timeouts.DEFAULT.request().minusSeconds(1);
        open(Long.MAX_VALUE);
        send(request("a", "", 0));
        send("GET /b HT");
        pass(almostAll);
        assertThat(answerAll()).containsExactly(200);

        pass(almostAll);
        assertThat(answerAll()).isEmpty();
        pass(Duration.ofSeconds(2));
        assertThat(answerAll()).containsExactly(408);
    }

    /** As with {@code printf ... | nc -N}: the end of the input closes the connection before any later task runs. */
    @Test
    void immediateResponsesAreSentBeforeTheEndOfTheInputIsRead() {
        open(Long.MAX_VALUE);
        connection.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelReadComplete(ChannelHandlerContext ctx) {
                var _ = ctx.close();
            }
        });
        send(request("now", "", 0).repeat(5_000));

        assertThat(answerAll()).hasSize(5_000).containsOnly(200);
    }

    @Test
    void immediateAndLateResponsesKeepTheirOrderAndTheTimeLimit() {
        open(Long.MAX_VALUE);
        send(request("now", "", 0) + request("a", "", 0) + request("now", "", 10) + "GET /b HT");
        assertThat(executed).containsExactly("now", "a");
        assertThat(answerAll()).containsExactly(200, 200, 200);
        assertThat(connection.config().isAutoRead()).isTrue();

        pass(Timeouts.DEFAULT.request());
        assertThat(answerAll()).containsExactly(408);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\n", "\r\n\r\n"})
    void emptyLinesAfterABodyBeginNoRequestAndHoldNoBuffer(String lines) {
        open(Long.MAX_VALUE);
        for (String route : List.of("a", "now")) {
            ByteBuf received = send(request(route, "", 10) + lines);
            assertThat(connection.config().isAutoRead()).isTrue();
            assertThat(answerAll()).containsExactly(200);
            assertThat(received.refCnt()).isZero();
            pass(Timeouts.DEFAULT.request());
        }
        send(request("b", "", 10));
        send(lines);
        assertThat(answerAll()).containsExactly(200);

        pass(Timeouts.DEFAULT.request());
        assertThat(answerAll()).isEmpty();
    }

    @Test
    void readingStopsAtAFloodOfEmptyLines() {
        open(Long.MAX_VALUE);
        send(request("a", "", 0));
        for (int i = 0; i < 10; i++) {
            send("\r\n");
        }

        assertThat(connection.config().isAutoRead()).isFalse();
    }

    private MemoryQuota open(long memoryBytes) {
        MemoryQuota memory = new MemoryQuota(memoryBytes);
        Route immediate = Route.get("/now", (request, exchange) -> {
            executed.add("now");
            exchange.respond(GatewayResponse.json("{}"));
        });
        Router router = new Router(List.of(route("a"), route("b"), route("c"), immediate));
        connection.freezeTime();
        HttpGateway.assemble(
                connection,
                new RequestDispatcher(
                        router, new CsrfProtection(Set.of()), 10, LimitMeter.NONE, TlsFrontend.NONE, time),
                MAX_BODY_BYTES,
                Timeouts.DEFAULT,
                memory.forConnection(""),
                time);
        connection.pipeline().fireChannelActive();
        return memory;
    }

    private Route route(String name) {
        return Route.get("/" + name, (request, exchange) -> {
            executed.add(name);
            unanswered.add(exchange);
        });
    }

    private static String request(String name, String headers, int bodyBytes) {
        return "GET /" + name + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: " + bodyBytes
                + "\r\n\r\n" + "x".repeat(bodyBytes);
    }

    private ByteBuf send(String text) {
        ByteBuf bytes = Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
        connection.writeInbound(bytes);
        return bytes;
    }

    private void pass(Duration duration) {
        time.advance(duration);
        connection.advanceTimeBy(duration.toMillis(), TimeUnit.MILLISECONDS);
        connection.runPendingTasks();
    }

    /** Answers each request when it is executed, and returns the statuses that the client receives. */
    private List<Integer> answerAll() {
        while (!unanswered.isEmpty()) {
            unanswered.remove().respond(GatewayResponse.json("{}"));
            connection.runPendingTasks();
        }
        StringBuilder received = new StringBuilder();
        for (ByteBuf out = connection.readOutbound(); out != null; out = connection.readOutbound()) {
            received.append(out.toString(StandardCharsets.US_ASCII));
            out.release();
        }
        return STATUS.matcher(received)
                .results()
                .map(found -> Integer.parseInt(found.group(1)))
                .toList();
    }
}
