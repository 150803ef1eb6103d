package dev.coordinator.system.harness;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Scripted node that makes each client primary at once, and then leaves its long polls unanswered. */
public final class GrantingNode implements Closeable {

    private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: *(\\d+)");
    private static final Pattern SEQUENCE = Pattern.compile("\"seq\": ?\"(\\d+)\"");

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger hungUp = new AtomicInteger();
    private final long leaseValidMillis;

    public GrantingNode(long leaseValidMillis) throws IOException {
        this.leaseValidMillis = leaseValidMillis;
        start(this::accept);
    }

    public String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Number of requests without a response. */
    public int waiting() {
        return waiting.get();
    }

    /** Number of clients that closed the connection while waiting. */
    public int hungUp() {
        return hungUp.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "granting-node");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = server.accept();
                connections.add(connection);
                start(() -> serve(connection));
            }
        } catch (IOException closed) {
            // The server socket was closed.
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            InputStream in = connection.getInputStream();
            String request = read(in);
            if (request.contains("\"holdingEpoch\"")) {
                waiting.incrementAndGet();
                if (in.read() < 0) {
                    hungUp.incrementAndGet();
                }
                return;
            }
            Matcher sequence = SEQUENCE.matcher(request);
            String answer = """
                {"role": "ROLE_PRIMARY", "reason": "ROLE_REASON_GRANTED", "epoch": "7", "leaseValidMs": "%d",
                 "nextCheckInMs": "50", "nonce": "0", "seq": "%s"}\
                """.formatted(leaseValidMillis, sequence.find() ? sequence.group(1) : "0");
            connection
                    .getOutputStream()
                    .write(("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + answer.length() + "\r\n\r\n"
                                    + answer)
                            .getBytes(StandardCharsets.US_ASCII));
        } catch (IOException closed) {
            // Closed by the test, or by a client that ends.
        }
    }

    private static String read(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("no whole request");
            }
            head.append((char) next);
        }
        Matcher length = LENGTH.matcher(head);
        int bytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
        return new String(in.readNBytes(bytes), StandardCharsets.US_ASCII);
    }
}
