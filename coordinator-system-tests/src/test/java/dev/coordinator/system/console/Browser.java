package dev.coordinator.system.console;

import static org.awaitility.Awaitility.await;

import com.google.common.io.Resources;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Headless Chromium, controlled through W3C WebDriver. All files that it writes are below one folder, and its
 * processes end with it.
 */
final class Browser implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)");
    private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

    private final HttpClient client = HttpClient.newHttpClient();
    private final Path folder;
    private final Process driver;
    private final List<ProcessHandle> started = new ArrayList<>();
    private String session = "";

    private Browser(Path folder, Process driver) {
        this.folder = folder;
        this.driver = driver;
    }

    /** @param folder for its profile and all other files */
    static Browser open(Path folder) throws IOException, InterruptedException {
        Path driver = InstalledTools.require("chromedriver");
        Path chromium = InstalledTools.require("chromium");
        Path home = Files.createDirectories(folder.resolve("browser"));
        ProcessBuilder builder = new ProcessBuilder(driver.toString(), "--port=0")
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("driver.log").toFile());
        for (String place : List.of("HOME", "TMPDIR", "XDG_CONFIG_HOME", "XDG_CACHE_HOME")) {
            builder.environment().put(place, home.toString());
        }
        Browser browser = new Browser(home, builder.start());
        try {
            browser.begin(chromium);
            return browser;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            browser.close();
            throw failed;
        }
    }

    private void begin(Path chromium) throws IOException, InterruptedException {
        String port =
                await().atMost(PATIENCE).until(this::port, Optional::isPresent).orElseThrow();
        session = "http://127.0.0.1:" + port + "/session";
        JsonArray arguments = new JsonArray();
        arguments.add("--headless=new");
        arguments.add("--disable-gpu");
        arguments.add("--disable-background-networking");
        arguments.add("--disable-component-update");
        arguments.add("--disable-sync");
        arguments.add("--no-first-run");
        arguments.add("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        arguments.add("--disable-dev-shm-usage");
        arguments.add("--user-data-dir=" + folder.resolve("profile"));
        if ("root".equals(System.getProperty("user.name"))) {
            arguments.add("--no-sandbox");
        }
        JsonObject options = new JsonObject();
        options.add("args", arguments);
        options.addProperty("binary", chromium.toString());
        JsonObject logs = new JsonObject();
        logs.addProperty("browser", "ALL");
        JsonObject wanted = new JsonObject();
        wanted.addProperty("browserName", "chrome");
        wanted.add("goog:chromeOptions", options);
        wanted.add("goog:loggingPrefs", logs);
        JsonObject always = new JsonObject();
        always.add("alwaysMatch", wanted);
        JsonObject capabilities = new JsonObject();
        capabilities.add("capabilities", always);
        String id = send("POST", "", capabilities)
                .getAsJsonObject()
                .get("sessionId")
                .getAsString();
        session += "/" + id;
        driver.descendants().forEach(started::add);
        resize(1280, 800);
    }

    private Optional<String> port() throws IOException {
        Matcher matcher = STARTED.matcher(Files.readString(folder.resolve("driver.log")));
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    void go(String url) throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("url", url);
        send("POST", "/url", body);
    }

    void goBack() throws IOException, InterruptedException {
        send("POST", "/back", new JsonObject());
    }

    /** Sets the size of the window. */
    void resize(int width, int height) throws IOException, InterruptedException {
        resize(width, height, 1);
    }

    /** Sets the size of the window, and the pixels of the screen for each of its own. */
    void resize(int width, int height, int scale) throws IOException, InterruptedException {
        devtools(
                "Emulation.setDeviceMetricsOverride",
                "{\"width\":" + width + ",\"height\":" + height + ",\"deviceScaleFactor\":" + scale
                        + ",\"mobile\":false}");
    }

    /** Sets the system's color scheme: light or dark. */
    void setColorScheme(String scheme) throws IOException, InterruptedException {
        devtools(
                "Emulation.setEmulatedMedia",
                "{\"features\":[{\"name\":\"prefers-color-scheme\",\"value\":\"" + scheme + "\"}]}");
    }

    /** Sends a command of the DevTools protocol. */
    JsonElement devtools(String command, String parameters) throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("cmd", command);
        body.add("params", JsonParser.parseString(parameters));
        return send("POST", "/goog/cdp/execute", body);
    }

    /** Result of a script; waits if it is a promise. */
    JsonElement run(String script) throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("script", script);
        body.add("args", new JsonArray());
        return send("POST", "/execute/sync", body);
    }

    String text(String selector) throws IOException, InterruptedException {
        return run("const it = document.querySelector(" + quoted(selector) + "); return it ? it.innerText : ''")
                .getAsString();
    }

    boolean holds(String expression) throws IOException, InterruptedException {
        return run("return Boolean(" + expression + ")").getAsBoolean();
    }

    /** Waits until an expression is true; the failure shows the page's text and log. */
    void awaitThat(String expression) throws IOException, InterruptedException {
        try {
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> holds(expression));
        } catch (ConditionTimeoutException late) {
            throw new AssertionError("never " + expression + " in\n" + text("body") + "\n" + log(), late);
        }
    }

    /** Waits until an element's text contains this part. */
    void awaitText(String selector, String part) throws IOException, InterruptedException {
        String element = "document.querySelector(" + quoted(selector) + ")";
        awaitThat(element + " && " + element + ".innerText.includes(" + quoted(part) + ")");
    }

    void click(String selector) throws IOException, InterruptedException {
        awaitThat("document.querySelector(" + quoted(selector) + ")");
        await().atMost(PATIENCE).until(() -> clicked(selector));
    }

    /** False: the page replaced the element before it could be clicked. */
    private boolean clicked(String selector) throws IOException, InterruptedException {
        try {
            send("POST", "/element/" + element(selector) + "/click", new JsonObject());
            return true;
        } catch (IllegalStateException gone) {
            if (String.valueOf(gone.getMessage()).contains("stale element reference")) {
                return false;
            }
            throw gone;
        }
    }

    /** Types into a field. */
    void type(String selector, String text) throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("text", text);
        send("POST", "/element/" + element(selector) + "/value", body);
    }

    private String element(String selector) throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("using", "css selector");
        body.addProperty("value", selector);
        return send("POST", "/element", body).getAsJsonObject().get(ELEMENT).getAsString();
    }

    /** Presses keys one after the other, in the focused element. */
    void press(String... keys) throws IOException, InterruptedException {
        JsonArray actions = new JsonArray();
        for (String key : keys) {
            for (String kind : List.of("keyDown", "keyUp")) {
                JsonObject action = new JsonObject();
                action.addProperty("type", kind);
                action.addProperty("value", key);
                actions.add(action);
            }
        }
        JsonObject keyboard = new JsonObject();
        keyboard.addProperty("type", "key");
        keyboard.addProperty("id", "keyboard");
        keyboard.add("actions", actions);
        JsonArray devices = new JsonArray();
        devices.add(keyboard);
        JsonObject body = new JsonObject();
        body.add("actions", devices);
        send("POST", "/actions", body);
    }

    /** Errors and warnings of the page and the browser since the last call. */
    List<String> log() throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("type", "browser");
        List<String> lines = new ArrayList<>();
        for (JsonElement line : send("POST", "/se/log", body).getAsJsonArray()) {
            lines.add(line.getAsJsonObject().get("level").getAsString() + " "
                    + line.getAsJsonObject().get("message").getAsString());
        }
        return lines;
    }

    /** Violations of the rules of axe-core on the current page, including its best practices. */
    List<String> accessibilityViolations() throws IOException, InterruptedException {
        if (!holds("window.axe")) {
            run(Resources.toString(Resources.getResource("axe.min.js"), StandardCharsets.UTF_8));
        }
        return run("""
                return axe.run(document, { preload: false, resultTypes: ['violations'] }).then((result) =>
                  result.violations.flatMap((rule) => rule.nodes.map((node) => `${rule.id}: ${node.html} ${node.failureSummary}`)));
                """).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    /** Screenshot as a PNG. */
    byte[] screenshot() throws IOException, InterruptedException {
        return Base64.getDecoder().decode(send("GET", "/screenshot", null).getAsString());
    }

    static String quoted(String text) {
        return new JsonPrimitive(text).toString();
    }

    private JsonElement send(String method, String path, @Nullable JsonObject body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(session + path))
                .timeout(PATIENCE)
                .method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IllegalStateException(method + " " + path + ": " + response.body());
        }
        return JsonParser.parseString(response.body()).getAsJsonObject().get("value");
    }

    @Override
    public void close() {
        driver.descendants().forEach(started::add);
        try {
            if (session.matches(".*/session/.+")) {
                send("DELETE", "", null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException gone) {
            // Remaining processes are ended below.
        } finally {
            driver.descendants().forEach(started::add);
            started.add(driver.toHandle());
            started.forEach(ProcessHandle::destroyForcibly);
            await().atMost(PATIENCE).until(() -> started.stream().noneMatch(ProcessHandle::isAlive));
        }
    }
}
