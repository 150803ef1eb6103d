package dev.coordinator.system.faults;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** Instance that checks in at one node, one request after the other, and records how long it had to wait. */
public final class CheckInProbe {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient client;
    private final String node;
    private long answered;
    private long answeredNanos;
    private long longestGapNanos;
    private long slowestResponseNanos;
    private String lastFailure = "";

    /** @param node its HTTP address */
    CheckInProbe(HttpClient client, String node) {
        this.client = client;
        this.node = node;
        reset();
    }

    /** Checks in once; returns whether that succeeded. */
    boolean checkIn(String pool) {
        long began = System.nanoTime();
        Optional<String> failure = send(pool);
        synchronized (this) {
            long now = System.nanoTime();
            slowestResponseNanos = Math.max(slowestResponseNanos, now - began);
            lastFailure = failure.orElse("");
            if (failure.isEmpty()) {
                answered++;
                longestGapNanos = Math.max(longestGapNanos, now - answeredNanos);
                answeredNanos = now;
            }
        }
        return failure.isEmpty();
    }

    private Optional<String> send(String pool) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node + "/v1/pools/" + pool + "/instances/a:checkIn"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(TIMEOUT)
                .build();
        try {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.empty() : Optional.of(response.body());
        } catch (IOException unreachable) {
            return Optional.of(unreachable.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return Optional.of(stopped.toString());
        }
    }

    public synchronized void reset() {
        answered = 0;
        answeredNanos = System.nanoTime();
        longestGapNanos = 0;
        slowestResponseNanos = 0;
    }

    /** Number of successful check-ins. */
    synchronized long answered() {
        return answered;
    }

    /** The error of the latest check-in; empty if it succeeded. */
    synchronized String lastFailure() {
        return lastFailure;
    }

    /** The longest time without a successful check-in, the present one included. */
    public synchronized Duration longestGap() {
        return Duration.ofNanos(Math.max(longestGapNanos, System.nanoTime() - answeredNanos));
    }

    /** The longest time until a response, whether a success or an error. */
    public synchronized Duration slowestResponse() {
        return Duration.ofNanos(slowestResponseNanos);
    }
}
