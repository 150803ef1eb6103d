package dev.coordinator.host.cycle;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Client of Cycle's API for tests.
 *
 * @param token empty: none is sent
 */
public record CycleHttp(Path socket, String token) {

    public JsonObject get(String path) throws IOException {
        return send("GET " + path, "");
    }

    public JsonObject checkIn(String body) throws IOException {
        return send("POST /v1/ha/election/checkin", body);
    }

    /** Returns the body of the response, after it has compared the status with that of the envelope. */
    public JsonObject send(String methodAndPath, String body) throws IOException {
        String request = methodAndPath + " HTTP/1.1\r\nHost: localhost\r\n"
                + (token.isEmpty() ? "" : "x-cycle-token: " + token + "\r\n")
                + "Content-Length: " + body.getBytes(StandardCharsets.UTF_8).length + "\r\n\r\n" + body;
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            Channels.newOutputStream(channel).write(request.getBytes(StandardCharsets.UTF_8));
            String response = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
            JsonObject json = JsonParser.parseString(response.substring(response.indexOf("\r\n\r\n")))
                    .getAsJsonObject();
            Object status = json.has("error") ? json.getAsJsonObject("error").get("status") : 200;
            if (!response.startsWith("HTTP/1.1 " + status + " ") || !json.has("data")) {
                throw new AssertionError(response);
            }
            return json;
        }
    }

    /** Returns the code and the title of an error. */
    public static String errorOf(JsonObject envelope) {
        if (!envelope.has("error")) {
            return "no error: " + envelope;
        }
        JsonObject error = envelope.getAsJsonObject("error");
        return error.get("code").getAsString() + " " + error.get("title").getAsString();
    }
}
