package dev.coordinator.system.harness;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.TimeUnit;

/** HTTP client of one node. It repeats requests by the same rules as {@link RetryingCalls}. */
public final class NodeHttp {

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final String url;

    NodeHttp(String url) {
        this.url = url;
    }

    public boolean isReady() throws IOException, InterruptedException {
        return passesProbe("/readyz");
    }

    /** Whether a load balancer's probe succeeds. It is not repeated. */
    public boolean passesProbe(String path) throws IOException, InterruptedException {
        return CLIENT.send(request(path).build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                == 200;
    }

    /** Reads a page that must exist. */
    public String text(String path) throws IOException, InterruptedException {
        return bodyOf(request(path).build(), true);
    }

    public JsonObject read(String path) throws IOException, InterruptedException {
        return JsonParser.parseString(text(path)).getAsJsonObject();
    }

    /** Sends a request that must succeed. A check-in must have no {@code seq}, so that it can be repeated. */
    public JsonObject send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = request(path)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return JsonParser.parseString(bodyOf(request, !method.equals("POST") || path.endsWith(":checkIn")))
                .getAsJsonObject();
    }

    /** Value of a metric by its name, with its labels if it has some; 0 if it is missing. */
    public double metric(String series) throws IOException, InterruptedException {
        return text("/metrics")
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElse(0);
    }

    public double residentMebibytes() throws IOException, InterruptedException {
        return metric("process_resident_memory_bytes") / (1 << 20);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(RetryingCalls.PATIENCE);
    }

    private static String bodyOf(HttpRequest request, boolean mayApplyTwice) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + RetryingCalls.PATIENCE.toNanos();
        String failure;
        do {
            try {
                HttpResponse<String> response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    return response.body();
                }
                failure = response.statusCode() + ": " + response.body();
                boolean isOutcomeUnknown = response.statusCode() == 503 || response.statusCode() == 504;
                if (RetryingCalls.NOT_EXECUTED.stream().noneMatch(response.body()::contains)
                        && !(isOutcomeUnknown && mayApplyTwice)) {
                    break;
                }
            } catch (ConnectException notListening) {
                failure = notListening.toString();
            }
            TimeUnit.MILLISECONDS.sleep(RetryingCalls.PAUSE.toMillis());
        } while (System.nanoTime() - endNanos < 0);
        throw new IllegalStateException(request + ": " + failure);
    }
}
