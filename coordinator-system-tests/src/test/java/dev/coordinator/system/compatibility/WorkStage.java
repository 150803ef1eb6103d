package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Pool of one trial. The program is its instance "a". The test plays the operator, and a rival instance. */
final class WorkStage implements AutoCloseable {

    /** Many times as long as a client needs to release a lease. */
    private static final Duration WATCH = Duration.ofSeconds(2);

    private final TestNode node;
    private final WorkColumn column;
    private final Launcher launcher;
    private final Path folder;
    private final String name;

    /** As in a URL. */
    private final String pool;

    private final List<Application> programs = new ArrayList<>();
    private final ExecutorService operator = Executors.newSingleThreadExecutor();

    /** @param folder empty; its name is that of the pool */
    WorkStage(TestNode node, WorkColumn column, Launcher launcher, Path folder) {
        this.node = node;
        this.column = column;
        this.launcher = launcher;
        this.folder = folder;
        this.name = String.valueOf(folder.getFileName());
        this.pool = name.replace("/", "%2F");
    }

    /** Starts the program with the arguments {@code WAY POOL NODE}, and then these. */
    void start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(launcher.command());
        command.addAll(List.of(column.way(), name, column.program().usesHttp() ? node.url() : node.api()));
        command.addAll(List.of(arguments));
        programs.add(Application.start(command, launcher.variables(), folder));
    }

    /** Returns when the work has begun, and the rival is its standby. */
    void startAsPrimary(String... arguments) throws IOException, InterruptedException {
        start(arguments);
        awaitEvent("began");
        assertThat(rivalIsPrimary()).isFalse();
    }

    /** Creates a file in the program's working directory, which it polls. */
    void tell(String order) throws IOException {
        Files.createFile(folder.resolve(order));
    }

    /** Sends TERM to the program. */
    void terminate() {
        programs.getLast().terminate();
    }

    /** Copies a file of {@code src/test/programs/work} into the program's working directory. */
    void provide(String file) throws IOException {
        Files.copy(ProgramLanguage.SOURCES.resolve("work").resolve(file), folder.resolve(file));
    }

    String output() throws IOException {
        return programs.isEmpty() ? "" : programs.get(programs.size() - 1).output();
    }

    List<String> events() throws IOException {
        return new ProgramOutput(output()).events();
    }

    void awaitEvent(String event) {
        await("the event " + event).until(() -> events().contains(event));
    }

    void awaitOutput(String text) {
        await("the output " + text).until(() -> output().contains(text));
    }

    /** Checks the rival in, which can make it primary. */
    boolean rivalIsPrimary() throws IOException, InterruptedException {
        return send("POST", "/instances/rival:checkIn", "{}")
                .get("role")
                .getAsString()
                .equals("ROLE_PRIMARY");
    }

    void awaitRival() {
        await("the rival as primary").until(this::rivalIsPrimary);
    }

    void assertRivalWaits() throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(WATCH.toMillis());
        assertThat(rivalIsPrimary()).as("the rival is primary").isFalse();
    }

    /** Doesn't wait for the result, which the history shows. */
    void beginSwitchover() throws IOException {
        tell("move");
        var _ = operator.submit(() -> send("POST", ":switchOver", "{\"to\": \"rival\"}"));
    }

    /** @param path what follows that of the pool */
    JsonObject send(String method, String path, String body) throws IOException, InterruptedException {
        return node.rest().send(method, "/v1/pools/" + pool + path, body);
    }

    List<JsonObject> history() throws IOException, InterruptedException {
        return node.rest().read("/v1/pools/" + pool + "/history").getAsJsonArray("changes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** Returns the change by which the rival has become primary. */
    JsonObject grantToRival() throws IOException, InterruptedException {
        return history().stream()
                .filter(change -> change.get("kind").getAsString().equals("CHANGE_KIND_GRANTED"))
                .filter(change -> change.get("to").getAsString().equals("rival"))
                .findFirst()
                .orElseThrow();
    }

    /** Returns what the readers of the pool and of the node's log can see. */
    String published() throws IOException, InterruptedException {
        return history() + node.rest().text("/v1/pools/" + pool + "/instances") + node.output();
    }

    @Override
    public void close() {
        operator.shutdownNow();
        programs.forEach(Application::close);
    }
}
