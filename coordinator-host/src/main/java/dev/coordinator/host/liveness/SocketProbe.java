package dev.coordinator.host.liveness;

import com.google.common.io.ByteStreams;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.coordinator.time.Time;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * Probe that opens a TCP connection, and may send an HTTP request on it. Like the probes of Kubernetes, it uses a new
 * connection each time, no proxy, and accepts any certificate: it sends no secret, and a program's certificate is rarely
 * valid for a loopback address.
 */
record SocketProbe(HostAndPort address, Optional<URI> url, Time time) implements Probe {

    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.\\d (\\d{3})( .*)?");
    private static final int MAX_HEADER_BYTES = 65_536;

    /** Succeeds if the connection is accepted. */
    static SocketProbe tcp(HostAndPort address, Time time) {
        return new SocketProbe(address, Optional.empty(), time);
    }

    /** Succeeds if a GET is answered with a status from 200 to 399. */
    static SocketProbe http(URI url, Time time) {
        HostAndPort address = HostAndPort.fromString(url.getRawAuthority()).withDefaultPort(usesTls(url) ? 443 : 80);
        return new SocketProbe(address, Optional.of(URI.create(url.toASCIIString())), time);
    }

    private static boolean usesTls(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    /** The attempt has a thread of its own, because nothing can interrupt the lookup of a name. */
    @Override
    public Optional<String> failure(Duration timeout) throws InterruptedException, NoVerdictException {
        CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        CompletableFuture<Void> timeIsUp = new CompletableFuture<>();
        AtomicBoolean isResolved = new AtomicBoolean(InetAddresses.isInetAddress(address.getHost()));
        Future<?> timer = time.schedule(timeout, () -> {
            result.complete(Probe.timedOut(timeout));
            timeIsUp.complete(null);
        });
        Thread.ofPlatform().daemon().name("coordctl-probe").start(() -> {
            try {
                List<InetAddress> hosts = List.of(InetAddress.getAllByName(address.getHost()));
                isResolved.set(true);
                attempt(connect(hosts, address.getPort(), timeout, timeIsUp), result::complete);
            } catch (IOException | GeneralSecurityException e) {
                result.complete(Optional.of("failed: " + e.getMessage()));
            }
            timer.cancel(false);
        });
        try {
            Optional<String> failure = result.get();
            if (!isResolved.get()) {
                throw new NoVerdictException("can't be made: the host is unknown");
            }
            return failure;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the result is never an exception", e);
        }
    }

    /** Tries each address in turn: a server on "localhost" may listen only on ::1. The socket is closed when the time is up. */
    static Socket connect(List<InetAddress> hosts, int port, Duration timeout, CompletableFuture<Void> timeIsUp)
            throws IOException {
        for (int i = 0; ; i++) {
            boolean isLast = i == hosts.size() - 1;
            Socket socket = new Socket(Proxy.NO_PROXY);
            var _ = timeIsUp.thenRun(() -> close(socket));
            try {
                socket.connect(
                        new InetSocketAddress(hosts.get(i), port),
                        isLast ? 0 : (int) (timeout.toMillis() / hosts.size()));
                return socket;
            } catch (IOException e) {
                close(socket);
                if (isLast) {
                    throw e;
                }
            }
        }
    }

    /** @param result only its first call counts */
    private void attempt(Socket socket, Consumer<Optional<String>> result)
            throws IOException, GeneralSecurityException {
        try (socket) {
            if (url.isPresent()) {
                request(usesTls(url.get()) ? withTls(socket) : socket, url.get(), result);
            } else {
                result.accept(Optional.empty());
            }
        }
    }

    private Socket withTls(Socket socket) throws IOException, GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return tls.getSocketFactory().createSocket(socket, address.getHost(), address.getPort(), true);
    }

    private static void request(Socket socket, URI url, Consumer<Optional<String>> result) throws IOException {
        String target = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        String request = "GET " + target + " HTTP/1.1\r\nHost: " + url.getRawAuthority()
                + "\r\nUser-Agent: coordctl-liveness\r\nAccept: */*\r\nConnection: close\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        BufferedReader response = new BufferedReader(new InputStreamReader(
                ByteStreams.limit(socket.getInputStream(), MAX_HEADER_BYTES), StandardCharsets.ISO_8859_1));
        int status = finalStatus(response);
        result.accept(status < 400 ? Optional.empty() : Optional.of("got the status " + status));
        ByteStreams.exhaust(socket.getInputStream()); // Otherwise the program would log a broken connection.
    }

    /** Skips interim responses, such as 103 Early Hints. */
    private static int finalStatus(BufferedReader response) throws IOException {
        while (true) {
            Matcher line = STATUS_LINE.matcher(nextLine(response));
            if (!line.matches()) {
                throw new IOException("the response is not HTTP/1");
            }
            int status = Integer.parseInt(line.group(1));
            if (status >= 200) {
                return status;
            }
            String header;
            do {
                header = nextLine(response);
            } while (!header.isEmpty());
        }
    }

    private static String nextLine(BufferedReader response) throws IOException {
        String line = response.readLine();
        if (line == null) {
            throw new IOException("the connection was closed without a response");
        }
        return line;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The attempt has its result already.
        }
    }
}
