package dev.coordinator.system.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.cli.CliRunner;
import dev.coordinator.command.text.TextWidth;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Commands of coordctl for a real cluster. They run in this process, which is quicker, unless the test types or waits.
 */
public final class ClusterCli {

    private static final String COORDCTL =
            ClusterFixture.BIN.resolve("coordctl").toString();
    private static final String SERVER =
            ClusterFixture.BIN.resolve("coordinator-server").toString();

    private static final String CTRL_C = "\u0003";

    /** Exit status and output of a command. */
    public record Result(int status, String out, String err) {}

    private final ClusterFixture cluster;
    private final String endpoints;

    public ClusterCli(ClusterFixture cluster, String endpoints) {
        this.cluster = cluster;
        this.endpoints = endpoints;
    }

    public Result run(String... arguments) {
        return result(runner(), arguments);
    }

    private CliRunner runner() {
        return new CliRunner()
                .withTime(Time.system())
                .with("COORDCTL_ENDPOINTS", endpoints)
                .withRoot(Path.of("/"));
    }

    private static Result result(CliRunner runner, String... arguments) {
        CliRunner.Result result = runner.run(patient(arguments));
        return new Result(result.status(), result.out(), result.err());
    }

    /** With the default of 5 s, a change fails if the first of three nodes pauses for 2 s. */
    private static String[] patient(String... arguments) {
        return List.of(arguments).contains("--timeout")
                ? arguments
                : Stream.concat(Stream.of("--timeout", "30s"), Stream.of(arguments))
                        .toArray(String[]::new);
    }

    /** Runs a command that must succeed, and returns its output. */
    public String runOk(String... arguments) {
        return outputOf(run(arguments), arguments);
    }

    /** Runs a command with {@code -o json}, which must succeed. */
    public JsonObject runJson(String... arguments) {
        return parseJson(runOk(
                Stream.concat(Stream.of("-o", "json"), Stream.of(arguments)).toArray(String[]::new)));
    }

    public static JsonObject parseJson(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    /** Runs a command of coordinator-server that must succeed, and returns its output. */
    public String runServer(String... arguments) throws IOException, InterruptedException {
        return outputOf(execute(command(SERVER, arguments)), arguments);
    }

    /** Runs these lines in bash, which must succeed, and returns their output. */
    public String runBash(String... lines) throws IOException, InterruptedException {
        return outputOf(execute("bash", "-c", String.join("\n", lines)), lines);
    }

    private static String outputOf(Result result, String... command) {
        assertThat(result.status()).as("%s of %s", result, List.of(command)).isZero();
        return result.out();
    }

    /** Exit status of a command, and its lines on a terminal, without colours. */
    public record TerminalResult(int status, List<String> lines) {

        /** All lines as one, because sentences are wrapped. */
        public String text() {
            return String.join(" ", lines).replaceAll("\\s+", " ");
        }
    }

    /** Text to type once the terminal has shown another one since the last was typed. */
    public record Typed(String after, String keys) {}

    /** Runs a command as on a terminal of this width; no line may be wider. */
    public TerminalResult runOnTerminal(int columns, String... arguments) {
        Result result = result(runner().withTerminal(columns, true), arguments);
        return fitting(columns, new Result(result.status(), result.out() + result.err(), ""), arguments);
    }

    /** Runs a command that continues until Ctrl-C, which is typed once the terminal has shown this text. */
    public TerminalResult runUntil(String text, int columns, String... arguments)
            throws IOException, InterruptedException {
        return runTyping(List.of(new Typed(text, CTRL_C)), columns, arguments);
    }

    public TerminalResult runTyping(List<Typed> turns, int columns, String... arguments)
            throws IOException, InterruptedException {
        return fitting(columns, type(turns, columns, arguments), arguments);
    }

    /** Runs a command that draws on the whole terminal and must succeed, and returns all that the terminal received. */
    public String runFullScreen(List<Typed> turns, String... arguments) throws IOException, InterruptedException {
        Result result = type(turns, 100, arguments);
        assertThat(result.status()).as("%s of %s", result, List.of(arguments)).isZero();
        return result.out();
    }

    private static TerminalResult fitting(int columns, Result result, String... command) {
        List<String> lines = result.out()
                .replaceAll("\u001b\\[[0-9;]*m", "")
                .lines()
                .map(String::stripTrailing)
                .toList();
        assertThat(lines)
                .as("%s at %d columns", List.of(command), columns)
                .isNotEmpty()
                .allMatch(line -> TextWidth.of(line) <= columns);
        return new TerminalResult(result.status(), lines);
    }

    private Result type(List<Typed> turns, int columns, String... arguments) throws IOException, InterruptedException {
        Path layout = Files.createTempFile(cluster.file(""), "screen", ".txt");
        Process process = cluster.started(ClusterFixture.withCleanEnvironment(
                        Map.of("COORDCTL_ENDPOINTS", endpoints, "TERM", "xterm", "SHELL", "/bin/sh"),
                        onTerminal(columns, arguments))
                .redirectErrorStream(true)
                .redirectOutput(layout.toFile()));
        try (Writer keys = process.outputWriter()) {
            int seen = 0;
            for (Typed turn : turns) {
                int from = seen;
                awaitOnScreen(
                        "'" + turn.after() + "'",
                        layout,
                        () -> Files.readString(layout).indexOf(turn.after(), from) >= 0);
                seen = Files.readString(layout).length();
                keys.write(turn.keys());
                keys.flush();
            }
            awaitOnScreen("the end of " + List.of(arguments), layout, () -> !process.isAlive());
        }
        // The terminal echoes Ctrl-C, with -echoctl as the character itself. That is no output of the command.
        return new Result(process.exitValue(), Files.readString(layout).replace(CTRL_C, ""), "");
    }

    private static void awaitOnScreen(String what, Path screen, Callable<Boolean> condition) throws IOException {
        try {
            await().until(condition);
        } catch (ConditionTimeoutException timeout) {
            throw new ConditionTimeoutException(
                    "Waited in vain for " + what + ". The screen shows:\n"
                            + Files.readString(screen, StandardCharsets.ISO_8859_1)
                                    .replace("\u001b", "^["),
                    timeout);
        }
    }

    private static String[] onTerminal(int columns, String... arguments) {
        String quoted = Stream.of(command(COORDCTL, arguments))
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        return new String[] {
            InstalledTools.require("script").toString(),
            "-qec",
            "stty -echoctl rows 40 cols " + columns + "; exec " + quoted,
            "/dev/null"
        };
    }

    private static String[] command(String program, String... arguments) {
        return Stream.concat(Stream.of(program), Stream.of(arguments)).toArray(String[]::new);
    }

    private Result execute(String... command) throws IOException, InterruptedException {
        Path out = Files.createTempFile(cluster.file(""), "out", ".txt");
        Path err = Files.createTempFile(cluster.file(""), "err", ".txt");
        Process process = cluster.started(
                ClusterFixture.withCleanEnvironment(Map.of("COORDCTL_ENDPOINTS", endpoints, "TZ", "UTC"), command)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile()));
        awaitOnScreen("the end of " + List.of(command), err, () -> !process.isAlive());
        return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
    }
}
