package dev.coordinator.gateway.http;

import dev.coordinator.common.net.FairQuota;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.common.net.PeerProcess;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.common.net.RemoteAddress;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.time.Time;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.SslHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Dispatcher of HTTP requests to their routes. Counts connections and rejections. */
final class RequestDispatcher {

    private static final Logger LOG = System.getLogger(RequestDispatcher.class.getName());

    private final Router router;
    private final CsrfProtection csrfProtection;
    private final FairQuota connections;
    private final LimitMeter meter;
    private final TlsFrontend tlsFrontend;
    private final RateLimiter watcherLogLimiter;

    RequestDispatcher(
            Router router,
            CsrfProtection csrfProtection,
            int maxConnections,
            LimitMeter meter,
            TlsFrontend tlsFrontend,
            Time time) {
        this.router = router;
        this.csrfProtection = csrfProtection;
        this.connections = new FairQuota(maxConnections);
        this.meter = meter;
        this.tlsFrontend = tlsFrontend;
        this.watcherLogLimiter = RateLimiter.ofLogLines(time);
    }

    /**
     * Client of a connection, as far as the connection identifies it.
     *
     * @param address address of the client without the port, or the text for Unix domain sockets
     * @param certificate that the client has presented
     * @param pid of its process, if the listener has asked the kernel for it
     */
    record Client(String address, boolean overTls, PresentedCertificate certificate, OptionalInt pid) {}

    /** Returns the client of a connection. Call it after the TLS handshake. */
    Client client(Channel channel) {
        String address = RemoteAddress.of(channel.remoteAddress());
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null
                ? new Client(address, false, PresentedCertificate.NONE, PeerProcess.of(channel))
                : new Client(address, true, tlsFrontend.certificate(tls.engine().getSession()), OptionalInt.empty());
    }

    /**
     * Counts a new connection; returns false if the limit is reached. If true, call {@link #closed} when the connection
     * ends.
     */
    boolean tryOpen(String address) {
        return connections.tryAcquire(RemoteAddress.quotaKey(address));
    }

    void closed(String address) {
        connections.release(RemoteAddress.quotaKey(address));
    }

    HttpError rejectConnection() {
        meter.reached(LimitKind.CONNECTIONS);
        return HttpError.tooManyConnections(connections);
    }

    HttpError rejectOverMemory() {
        meter.reached(LimitKind.HELD_BYTES);
        return HttpError.outOfMemoryQuota();
    }

    /** Counts a rejection because of a limit. */
    void limitReached(LimitKind limitKind) {
        meter.reached(limitKind);
    }

    /**
     * Logs and counts a watch that was ended because its client stopped reading. The client can't be told the reason.
     */
    void watcherTimedOut(String address, Duration took) {
        meter.reached(LimitKind.BACKLOG);
        if (watcherLogLimiter.tryAcquire()) {
            LOG.log(
                    Level.INFO,
                    "event=watcher-given-up from=\"{0}\" silent_ms={1}",
                    address,
                    Long.toString(took.toMillis()));
        }
    }

    void dispatch(FullHttpRequest request, HttpExchange httpExchange, Client client) {
        try {
            csrfProtection.check(request, client.overTls());
            if (request.method().equals(HttpMethod.OPTIONS)) {
                options(request, httpExchange, client);
                return;
            }
            RequestTarget requestTarget = RequestTarget.parse(request.uri());
            handle(router.find(request.method(), requestTarget), requestTarget, request, httpExchange, client);
        } catch (RequestRejectedException e) {
            httpExchange.respond(GatewayResponse.of(e.httpError()));
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            LOG.log(Level.ERROR, "event=request-not-served", e);
            httpExchange.respond(GatewayResponse.of(HttpError.internalError()));
        }
    }

    private static void handle(
            Router.Match match,
            RequestTarget requestTarget,
            FullHttpRequest request,
            HttpExchange httpExchange,
            Client client)
            throws RequestRejectedException {
        match.route()
                .handler()
                .handle(
                        new GatewayRequest(requestTarget, match.path(), request.headers(), request.content(), client),
                        httpExchange);
    }

    private void options(FullHttpRequest request, HttpExchange httpExchange, Client client)
            throws RequestRejectedException {
        if (request.uri().equals("*")) {
            httpExchange.respond(allow(List.of("DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST")));
            return;
        }
        RequestTarget requestTarget = RequestTarget.parse(request.uri());
        List<String> allowed = router.allowedMethods(requestTarget);
        if (allowed.isEmpty()) {
            router.find(HttpMethod.OPTIONS, requestTarget);
        }
        GatewayResponse allow = allow(allowed);
        Optional<Router.Match> probe = router.probe(requestTarget);
        if (probe.isPresent()) {
            httpExchange.omitBody(allow.headers());
            handle(probe.get(), requestTarget, request, httpExchange, client);
        } else {
            httpExchange.respond(allow);
        }
    }

    private static GatewayResponse allow(List<String> methods) {
        return GatewayResponse.withoutBody(
                HttpResponseStatus.NO_CONTENT, Map.of(HttpHeaderNames.ALLOW.toString(), String.join(", ", methods)));
    }
}
