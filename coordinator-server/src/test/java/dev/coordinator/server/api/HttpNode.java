package dev.coordinator.server.api;

import static dev.coordinator.testing.Timeouts.PATIENCE;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** HTTP client of a test node, with the JDK's client or byte by byte. */
public final class HttpNode {

    private static final int MAX_BYTES = 1 << 20;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port;

    public HttpNode(TestNode node) {
        port = node.server.httpPort().orElseThrow();
    }

    public HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(to(path));
    }

    /** Sends a request without a body. */
    public HttpResponse<String> post(String path) throws IOException, InterruptedException {
        return send(to(path).POST(HttpRequest.BodyPublishers.noBody()));
    }

    public HttpResponse<String> post(String path, String json) throws IOException, InterruptedException {
        return send(
                to(path).header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    public static JsonObject json(HttpResponse<String> response) {
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    /** Machine-readable reason of an error. */
    public static String reason(HttpResponse<String> response) {
        return json(response)
                .getAsJsonArray("details")
                .get(0)
                .getAsJsonObject()
                .get("reason")
                .getAsString();
    }

    public static String message(HttpResponse<String> response) {
        return json(response).get("message").getAsString();
    }

    public Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    /** Sends lines as they are, each ended by CRLF, and reads until the node closes the connection. */
    public String raw(String... lines) throws IOException {
        try (Socket socket = connect()) {
            write(socket, String.join("\r\n", List.of(lines)));
            return new String(socket.getInputStream().readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
        }
    }

    public static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
    }

    /** Reads the next response on a persistent connection: head and body. */
    public static String response(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                return head.toString();
            }
            head.append((char) next);
        }
        String lower = head.toString().toLowerCase(java.util.Locale.ROOT);
        int length = lower.indexOf("content-length: ");
        if (length < 0) {
            return head.toString();
        }
        int size = Integer.parseInt(lower.substring(length + 16, lower.indexOf('\r', length)));
        return head + new String(in.readNBytes(size), StandardCharsets.UTF_8);
    }
}
