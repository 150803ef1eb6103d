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
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Headless Chromium, controlled through W3C WebDriver. All files that it writes are below one folder, and its
 * processes end with it.
 */
final class Browser implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)");
    private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

    /** The browser logs each response with an error. A busy node may send these, and the page repeats its request. */
    private static final Pattern RETRIED = Pattern.compile("Failed to load resource: .* status of (429|503|504)");

    /** Waits up to two seconds for an expression. Inside the page, that costs far less than a command for each look. */
    @SuppressWarnings("InlineFormatString") // It is too long for that.
    private static final String WAIT = """
            const holds = () => Boolean(%s);
            const end = performance.now() + 2000;
            return holds() || new Promise((resolve, reject) => {
              const timer = setInterval(() => {
                let isOver = true;
                try {
                  if (holds()) resolve(true);
                  else if (performance.now() > end) resolve(false);
                  else isOver = false;
                } catch (failure) {
                  reject(failure);
                }
                if (isOver) clearInterval(timer);
              }, 25);
            });
            """;

    /**
     * The driver clicks where an element was a moment ago, and the page may have moved it since. This cancels a click
     * that misses; {@code window.aim} is cleared by one that hits.
     */
    @SuppressWarnings("InlineFormatString") // It is too long for that.
    private static final String AIM = """
            window.aim = %s;
            window.guard ??= (event) => {
              if (window.aim && !event.target.closest(window.aim)) {
                event.preventDefault();
                event.stopImmediatePropagation();
              } else {
                window.aim = null;
              }
            };
            addEventListener('click', window.guard, true);
            """;

    /** Errors of the driver after which nothing has happened. */
    private static final Pattern NOT_READY = Pattern.compile(
            "no such element|stale element reference|element not interactable|element click intercepted");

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
        arguments.add("--disable-extensions");
        arguments.add("--disable-back-forward-cache");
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
        wanted.add("timeouts", JsonParser.parseString("{\"script\": " + PATIENCE.toMillis() + "}"));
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

    /** Loads a page again, and runs a script before its own. */
    void goWith(String script, String url) throws IOException, InterruptedException {
        go("about:blank");
        JsonElement added = devtools("Page.addScriptToEvaluateOnNewDocument", "{\"source\": " + quoted(script) + "}");
        try {
            go(url);
        } finally {
            devtools("Page.removeScriptToEvaluateOnNewDocument", added.toString());
        }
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

    /** Waits until an expression is true, also across a reload; the failure shows the page's text and log. */
    void awaitThat(String expression) throws IOException, InterruptedException {
        try {
            patiently()
                    .ignoreException(IllegalStateException.class)
                    .until(() -> run(WAIT.formatted(expression)).getAsBoolean());
        } catch (ConditionTimeoutException late) {
            throw new AssertionError("never " + expression + " in\n" + text("body") + "\n" + log(), late);
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInSameThread();
    }

    /** Waits until an element is shown, and its text contains this part. */
    void awaitText(String selector, String part) throws IOException, InterruptedException {
        awaitThat(shown(selector) + "?.innerText.includes(" + quoted(part) + ")");
    }

    /** Waits until the page of a pool names this primary. */
    void awaitPrimary(String instance) throws IOException, InterruptedException {
        awaitThat(isPrimary(instance));
    }

    static String isPrimary(String instance) {
        return shown(".headline strong") + "?.innerText === " + quoted(instance);
    }

    /** A hidden element has a text, too. */
    private static String shown(String selector) {
        return "document.querySelector(" + quoted(":is(" + selector + "):not([hidden], [hidden] *)") + ")";
    }

    /** Clicks an element exactly once, as soon as it is shown and enabled. */
    void click(String selector) throws IOException, InterruptedException {
        use(selector, () -> {
            run(AIM.formatted(quoted(selector)));
            send("POST", "/element/" + element(selector) + "/click", new JsonObject());
            return hasHit();
        });
    }

    private boolean hasHit() throws IOException, InterruptedException {
        try {
            return !holds("window.aim");
        } catch (IllegalStateException reloading) {
            return true;
        }
    }

    /** Selects an option of a list. */
    void choose(String selector) throws IOException, InterruptedException {
        use(selector, () -> {
            send("POST", "/element/" + element(selector) + "/click", new JsonObject());
            return true;
        });
    }

    /** Types into a field. */
    void type(String selector, String text) throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("text", text);
        use(selector, () -> {
            send("POST", "/element/" + element(selector) + "/value", body);
            return true;
        });
    }

    /** Repeats an action until it has reached its element, which the page may replace, hide or cover at any time. */
    private void use(String selector, Callable<Boolean> action) throws IOException, InterruptedException {
        awaitThat(shown(selector) + "?.matches(':not(:disabled)')");
        patiently()
                .alias("use of " + selector)
                .ignoreExceptionsMatching(failure ->
                        NOT_READY.matcher(String.valueOf(failure.getMessage())).find())
                .until(action);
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

    /** Errors and warnings of the page and the browser since the last call, except for retriable responses. */
    List<String> log() throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("type", "browser");
        List<String> lines = new ArrayList<>();
        for (JsonElement line : send("POST", "/se/log", body).getAsJsonArray()) {
            lines.add(line.getAsJsonObject().get("level").getAsString() + " "
                    + line.getAsJsonObject().get("message").getAsString());
        }
        lines.removeIf(RETRIED.asPredicate());
        return lines;
    }

    /** Violations of the rules of axe-core on the current page, including its best practices. */
    List<String> accessibilityViolations() throws IOException, InterruptedException {
        if (!holds("window.axe")) {
            run(Resources.toString(Resources.getResource("axe.min.js"), StandardCharsets.UTF_8));
        }
        // The page changes while axe runs, so axe may judge an element that has gone. A real violation stays.
        return runAxe().isEmpty() ? List.of() : runAxe();
    }

    private List<String> runAxe() throws IOException, InterruptedException {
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
