package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.clients.ExampleClient.Instance;
import dev.coordinator.system.harness.GrantingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each example program alone with a scripted node: arguments, lists of nodes and output. Clock jumps are tested only for
 * bash; the packages that the others use pass clients/conformance.
 */
@Execution(ExecutionMode.CONCURRENT) // They mostly wait.
@Tag("operations")
final class ExampleClientAloneIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** As in a sandbox whose uptime follows the wall clock. */
    @Test
    void leaseOfABashClientEndsAlthoughTheUptimeIsSetBack() throws Exception {
        showUptime(5_000);
        try (GrantingNode node = new GrantingNode(10_000)) {
            Instance instance = startBash(node);
            try {
                await().atMost(PATIENCE).until(instance::isPrimary);
                showUptime(1_000);

                await().atMost(PATIENCE).until(() -> instance.last().equals("standby"));
            } finally {
                instance.kill();
            }
        }
    }

    @Test
    void leaseOfABashClientEndsWhileTheMachineIsSuspendedDuringALongPoll() throws Exception {
        showUptime(5_000);
        try (GrantingNode node = new GrantingNode(3_600_000)) {
            Instance instance = startBash(node);
            try {
                await().atMost(PATIENCE).until(() -> instance.isPrimary() && node.waiting() > 0);
                int hungUp = node.hungUp();
                showUptime(9_000);

                await().atMost(PATIENCE).until(() -> instance.last().equals("standby"));
                assertThat(node.hungUp()).as("didn't wait for the response").isEqualTo(hungUp);
            } finally {
                instance.kill();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void nodeListsAreParsedLenientlyAndFailuresAreLogged(ExampleClient client) throws Exception {
        try (GrantingNode node = new GrantingNode(3_600_000)) {
            String urls = " http://127.0.0.1:1/, " + node.url().replace("http://", "") + "/ ,";
            List<String> command = client.command(folder);
            Pattern expected = Pattern.compile(Stream.of(
                            "demo/a: checking in at http://127.0.0.1:1",
                            node.url(),
                            "demo/a: no check-in at http://127.0.0.1:1: ",
                            "demo/a: " + node.url() + " responds",
                            "demo/a: PRIMARY (GRANTED)",
                            "primary epoch=7")
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*", "(?s)", "")));
            Instance instance;
            int runs = 0;
            do { // A client chooses the node at which it begins, and its work waits only 100 ms for a late log.
                instance = Instance.start(command, folder.resolve("log" + runs++), urls, List.of("demo", "a"));
                try {
                    await().atMost(PATIENCE).until(instance::isPrimary);
                } finally {
                    instance.kill();
                }
            } while (runs < 40 && !expected.matcher(instance.output()).find());
            assertThat(instance.output()).containsPattern(expected);
        }
    }

    @ParameterizedTest
    @EnumSource
    void missingArgumentsAreNamed(ExampleClient client) throws Exception {
        List<String> command = client.command(folder);
        for (List<String> arguments : List.of(List.<String>of(), List.of("demo"), List.of("demo", ""))) {
            Instance instance = Instance.start(command, folder.resolve("log"), "http://127.0.0.1:1", arguments);
            try {
                await().atMost(PATIENCE).until(() -> !instance.isAlive());
            } finally {
                instance.kill();
            }
            assertThat(instance.exitValue()).isEqualTo(2);
            assertThat(instance.output()).contains("usage: ", "POOL INSTANCE").doesNotContain("Traceback");
        }
    }

    /** The script reads the uptime from a file of this test. */
    private Instance startBash(GrantingNode node) throws IOException, InterruptedException {
        String original = ExampleClient.BASH.command(folder).get(0);
        String source = Files.readString(Path.of(original));
        assertThat(source).contains("/proc/uptime");
        Path changed = Files.writeString(
                folder.resolve("member.sh"),
                source.replace("/proc/uptime", folder.resolve("uptime").toString()));
        return Instance.start(
                List.of("bash", changed.toString()), folder.resolve("log"), node.url(), List.of("demo", "a"));
    }

    private void showUptime(int seconds) throws IOException {
        Path next = Files.writeString(folder.resolve("uptime.new"), seconds + ".00 1.00\n");
        Files.move(next, folder.resolve("uptime"), StandardCopyOption.ATOMIC_MOVE);
    }
}
