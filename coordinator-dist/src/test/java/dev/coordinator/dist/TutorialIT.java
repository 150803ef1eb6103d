package dev.coordinator.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the tutorial with the installed archive: types each {@code sh} block into one shell, and compares what it
 * prints with the {@code text} block below it. A block without one must print nothing.
 *
 * <p>Where the page tells its reader to wait, {@code <!-- tutorial: repeat -->} marks the block, and the test repeats it
 * until the output is that of the page.
 */
@Tag("operations")
final class TutorialIT {

    private static final Path PAGE = Path.of("..", "docs", "tutorial.md");
    private static final Pattern STEP = Pattern.compile(
            "(<!-- tutorial: repeat -->\\n)?```sh\\n(.*?)```\\n(?:\\n```text\\n(.*?)```\\n)?", Pattern.DOTALL);

    /** What differs each time: points in time, measured durations, and what is counted from these. */
    private static final Pattern MEASURED = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:]{8}"
            + "|\\b[\\d.]+m?s(?= ago)"
            + "|(?<=no working primary for )[\\d.]+m?s"
            + "|\\b\\d+(?= missed check-ins)");

    /** Bash reports a killed background process during whichever command comes next. */
    private static final Pattern KILLED = Pattern.compile("(?m)^bash:(?: line \\d+:)? +\\d+ Killed .*\\n");

    /**
     * The page's short lease is for the crash. With it, a pause of two seconds makes the target of the switchover stale,
     * and the node rightly chooses another instance.
     */
    private static final String LONG_LEASE =
            "coordctl pool set billing --check-in-interval 30s --lease-ttl 2m >/dev/null\n";

    private static final String OMITTED_LINES = "…";

    @TempDir
    private Path scratch;

    /** Commands that the reader types, and the output that the page shows for them. */
    private record Step(boolean repeated, String commands, String output) {}

    @Test
    void readerSeesWhatThePageShows() throws Exception {
        InstalledTools.require("sqlite3");
        List<Step> steps = steps();
        List<Integer> ports = FreePorts.draw(3);
        String node = "coordinator-server dev --api-port=%s --raft-port=%s --http-port=%s"
                .formatted(ports.get(0), ports.get(1), ports.get(2));
        Process shell = startShell(ports.get(0));
        try {
            for (Step step : steps) {
                String commands = step.commands().replace("coordinator-server dev", node);
                if (commands.startsWith("coordctl switchover")) {
                    assertThat(type(shell, LONG_LEASE)).isEmpty();
                }
                if (step.repeated()) {
                    await(commands).pollInSameThread().untilAsserted(() -> assertShown(step, type(shell, commands)));
                } else {
                    assertShown(step, type(shell, commands));
                }
            }

            await("the end of all processes that the reader has started")
                    .until(() -> shell.descendants().findAny().isEmpty());
        } finally {
            shell.descendants().toList().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly().waitFor();
        }
    }

    private static List<Step> steps() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(STEP.matcher(page).replaceAll(""))
                .as("a block or marker that this test doesn't use")
                .doesNotContain("```", "<!-- tutorial");
        List<Step> steps = STEP.matcher(page)
                .results()
                .map(found ->
                        new Step(found.group(1) != null, found.group(2), found.group(3) == null ? "" : found.group(3)))
                .toList();
        assertThat(steps).isNotEmpty();
        return steps;
    }

    private Process startShell(int apiPort) throws IOException, InterruptedException {
        Unpacked product = new Unpacked(scratch);
        Path home = Files.createDirectory(scratch.resolve("home"));
        return product.start(
                scratch.resolve("shell.log"),
                "env",
                "-C",
                home.toString(),
                "PATH=" + product.file("bin") + ":" + System.getenv("PATH"),
                "COORDCTL_ENDPOINTS=127.0.0.1:" + apiPort,
                "XDG_STATE_HOME=" + home,
                "STEP_OUTPUT=" + scratch.resolve("step.txt"),
                "bash");
    }

    /** Runs commands in the shell, and returns what they have printed. */
    private String type(Process shell, String commands) throws IOException {
        Path ended = scratch.resolve("step.txt.ended");
        Files.deleteIfExists(ended);
        String input = "{\n" + commands + "} </dev/null >\"$STEP_OUTPUT\" 2>&1\n: >\"$STEP_OUTPUT.ended\"\n";
        shell.getOutputStream().write(input.getBytes(UTF_8));
        shell.getOutputStream().flush();
        await("the end of " + commands).until(() -> Files.exists(ended) || !shell.isAlive());
        assertThat(ended).as(Files.readString(scratch.resolve("shell.log"))).exists();
        return KILLED.matcher(Files.readString(scratch.resolve("step.txt"))).replaceAll("");
    }

    private static void assertShown(Step step, String printed) {
        StringBuilder expected = new StringBuilder();
        for (String line : comparableLines(step.output())) {
            expected.append(line.equals(OMITTED_LINES) ? "(?:.*\\n)*" : Pattern.quote(line) + "\\n");
        }
        StringBuilder actual = new StringBuilder();
        comparableLines(printed).forEach(line -> actual.append(line).append('\n'));

        assertThat(actual.toString())
                .withFailMessage("%sprinted:%n%sThe page shows:%n%s", step.commands(), printed, step.output())
                .matches(expected.toString());
    }

    /** Lines without measured values, and without the padding of tables, which depends on these values. */
    private static List<String> comparableLines(String output) {
        List<String> lines = new ArrayList<>();
        for (String line : output.lines().toList()) {
            lines.add(
                    MEASURED.matcher(line).replaceAll("#").replaceAll(" +", " ").strip());
        }
        return lines;
    }
}
