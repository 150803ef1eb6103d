package dev.coordinator.server.outbound;

import dev.coordinator.time.Time;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 client for one URL. It tries every address of the host, and those that have failed last. It reuses
 * connections, uses the proxy of the Java options, and follows no redirect. Thread-safe; never blocks its caller.
 */
public final class OutboundClient implements AutoCloseable {

    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int FIRST_SERVER_ERROR = 500;

    /** Finds the addresses of a host. May block. */
    @FunctionalInterface
    interface AddressLookup {
        List<InetAddress> addressesOf(String host) throws UnknownHostException;
    }

    private final URI url;
    private final Optional<SSLContext> trust;
    private final Duration timeout;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final AddressLookup lookup;
    private final Time time;

    /** Addresses whose latest request has failed, the latest failure last. */
    private final List<InetAddress> failedAddresses = new ArrayList<>();

    /** The one that was used last comes first. */
    private final Deque<OutboundConnection> idle = new ArrayDeque<>();

    private boolean closed;

    /**
     * Creates a client without connections.
     *
     * @param url http or https, with a host
     * @param trust empty: Java's authorities
     * @param timeout for a whole request, including the name lookup
     * @param executor has one thread for each concurrent request
     */
    public OutboundClient(
            URI url,
            Optional<SSLContext> trust,
            Duration timeout,
            Executor executor,
            ScheduledExecutorService timer,
            Time time) {
        this(url, trust, timeout, executor, timer, host -> List.of(InetAddress.getAllByName(host)), time);
    }

    OutboundClient(
            URI url,
            Optional<SSLContext> trust,
            Duration timeout,
            Executor executor,
            ScheduledExecutorService timer,
            AddressLookup lookup,
            Time time) {
        this.url = URI.create(url.toASCIIString());
        this.trust = trust;
        this.timeout = timeout;
        this.executor = executor;
        this.timer = timer;
        this.lookup = lookup;
        this.time = time;
    }

    /**
     * Sends a GET request. The result completes within the timeout; {@link OutboundFailures} explains its failure.
     *
     * @param maxBytes of the response's body
     */
    public CompletableFuture<OutboundResponse> get(Map<String, String> headers, int maxBytes) {
        return new Attempt("GET", headers, new byte[0], maxBytes).start();
    }

    /** As {@link #get}, with POST. The receiver gets the request twice if it closes a reused connection after reading. */
    public CompletableFuture<OutboundResponse> post(Map<String, String> headers, String body, int maxBytes) {
        return new Attempt("POST", headers, body.getBytes(StandardCharsets.UTF_8), maxBytes).start();
    }

    /** Closes the idle connections. Requests in flight continue. */
    @Override
    public synchronized void close() {
        closed = true;
        idle.forEach(OutboundConnection::close);
        idle.clear();
    }

    private synchronized Optional<OutboundConnection> takeIdle() {
        while (!idle.isEmpty() && idle.getLast().idleNanos() > MAX_IDLE_NANOS) {
            idle.removeLast().close();
        }
        return Optional.ofNullable(idle.pollFirst());
    }

    private synchronized void keep(OutboundConnection connection) {
        if (closed) {
            connection.close();
        } else {
            idle.addFirst(connection);
        }
    }

    private synchronized List<InetAddress> inOrder(List<InetAddress> addresses) {
        failedAddresses.retainAll(addresses);
        return addresses.stream()
                .sorted(Comparator.comparingInt(failedAddresses::indexOf))
                .toList();
    }

    private synchronized void record(@Nullable InetAddress address, boolean hasFailed) {
        failedAddresses.remove(address);
        if (hasFailed && address != null) {
            failedAddresses.add(address);
        }
    }

    private boolean usesTls() {
        return url.getScheme().equals("https");
    }

    private int port() {
        return url.getPort() >= 0 ? url.getPort() : usesTls() ? 443 : 80;
    }

    /** The host without the brackets of an IPv6 address. */
    private String host() {
        return url.getHost().replaceAll("[\\[\\]]", "");
    }

    private Optional<InetSocketAddress> proxy() {
        return Optional.ofNullable(ProxySelector.getDefault()).stream()
                .flatMap(selector -> selector.select(url).stream().limit(1))
                .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
                .map(proxy -> (InetSocketAddress) proxy.address())
                .findFirst();
    }

    /** One request. A thread of the executor runs it, and the timer ends it by closing its socket. */
    private final class Attempt {

        private final String method;
        private final Map<String, String> headers;
        private final byte[] body;
        private final int maxBytes;
        private final long deadlineNanos = time.nanoTime() + timeout.toNanos();
        private final CompletableFuture<OutboundResponse> result = new CompletableFuture<>();
        private volatile @Nullable OutboundResponse head;
        private @Nullable OutboundConnection current;
        private boolean timedOut;

        Attempt(String method, Map<String, String> headers, byte[] body, int maxBytes) {
            this.method = method;
            this.headers = headers;
            this.body = body;
            this.maxBytes = maxBytes;
        }

        CompletableFuture<OutboundResponse> start() {
            try {
                ScheduledFuture<?> end = timer.schedule(this::timeOut, timeout.toNanos(), TimeUnit.NANOSECONDS);
                executor.execute(() -> {
                    try {
                        result.complete(run());
                    } catch (IOException | RuntimeException failure) {
                        fail(failure);
                    }
                    end.cancel(false);
                });
            } catch (RejectedExecutionException stopping) {
                fail(stopping);
            }
            return result;
        }

        private OutboundResponse run() throws IOException {
            Optional<InetSocketAddress> proxy = proxy();
            boolean namesWholeUrl = proxy.isPresent() && !usesTls();
            Optional<OutboundConnection> reused = takeIdle();
            if (reused.isPresent()) {
                try {
                    return exchange(use(reused.get()), namesWholeUrl);
                } catch (IOException closedWhileIdle) {
                    if (head != null || result.isDone()) {
                        throw closedWhileIdle;
                    }
                    record(reused.get().address(), false);
                }
            }
            return exchange(connect(proxy), namesWholeUrl);
        }

        /** An address gets half of the remaining time, so that a silent one leaves time for the others. */
        private OutboundConnection connect(Optional<InetSocketAddress> proxy) throws IOException {
            requireTime();
            List<InetAddress> addresses = inOrder(lookup.addressesOf(
                    proxy.map(InetSocketAddress::getHostString).orElse(host())));
            IOException firstFailure = null;
            for (int i = 0; i < addresses.size(); i++) {
                InetAddress address = addresses.get(i);
                long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - time.nanoTime());
                long shareMillis = leftMillis / Math.min(2, addresses.size() - i);
                OutboundConnection connection = use(new OutboundConnection(new Socket(Proxy.NO_PROXY), address, time));
                try {
                    connection.connect(
                            proxy.map(InetSocketAddress::getPort).orElse(port()), (int) Math.max(1, shareMillis));
                    if (usesTls() && proxy.isPresent()) {
                        connection.tunnelTo(url.getHost() + ":" + port());
                    }
                    if (usesTls()) {
                        connection.startTls(trust, host(), port());
                    }
                    return connection;
                } catch (IOException failure) {
                    connection.close();
                    record(address, true);
                    // A refused connection says less than the failure at an address that accepted one.
                    if (firstFailure == null || firstFailure instanceof ConnectException) {
                        firstFailure = failure;
                    }
                }
            }
            throw firstFailure == null ? new UnknownHostException() : firstFailure;
        }

        private OutboundResponse exchange(OutboundConnection connection, boolean namesWholeUrl) throws IOException {
            boolean isWorking = false;
            try {
                OutboundResponse response =
                        connection.exchange(requestHead(namesWholeUrl), body, maxBytes, received -> head = received);
                isWorking = response.status() < FIRST_SERVER_ERROR;
                return response;
            } finally {
                record(connection.address(), !isWorking);
                if (release() && isWorking && connection.isReusable()) {
                    keep(connection);
                } else {
                    connection.close();
                }
            }
        }

        private String requestHead(boolean namesWholeUrl) {
            String path = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                    + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
            StringBuilder text = new StringBuilder(method + " ")
                    .append(namesWholeUrl ? "http://" + url.getRawAuthority() + path : path)
                    .append(" HTTP/1.1\r\nHost: " + url.getRawAuthority() + "\r\n");
            headers.forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
            return text + (method.equals("POST") ? "Content-Length: " + body.length + "\r\n" : "") + "\r\n";
        }

        /** Makes it the connection that the timeout closes. */
        private synchronized OutboundConnection use(OutboundConnection connection) throws IOException {
            current = connection;
            if (timedOut) {
                connection.close();
            }
            requireTime();
            return connection;
        }

        private synchronized void requireTime() throws IOException {
            if (timedOut) {
                throw new SocketTimeoutException();
            }
        }

        /** Takes the connection from the timeout; false if that has closed it. */
        private synchronized boolean release() {
            current = null;
            return !timedOut;
        }

        private void timeOut() {
            fail(new SocketTimeoutException());
            synchronized (this) {
                timedOut = true;
                if (current != null) {
                    current.close();
                }
            }
        }

        /** A status that has arrived counts, even if the body has not. */
        private void fail(Exception failure) {
            OutboundResponse received = head;
            if (received == null) {
                result.completeExceptionally(failure);
            } else {
                result.complete(received);
            }
        }
    }
}
