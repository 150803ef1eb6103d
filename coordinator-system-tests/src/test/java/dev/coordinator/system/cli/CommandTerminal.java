package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.Coordctl;
import dev.coordinator.cli.ProcessEnvironment;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterCli.TerminalResult;
import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import picocli.CommandLine;

/**
 * Terminal of 80 columns on which one test runs commands. It checks each exit status and output, and that no line is
 * wider than the terminal. The output is kept in {@code target/every-command}.
 */
final class CommandTerminal implements AfterTestExecutionCallback {

    static final int COLUMNS = 80;

    static final List<String> ALL_COMMANDS = commandsBelow(new Coordctl(ProcessEnvironment.current()).fullCommandLine())
            .toList();

    private static final Path TRANSCRIPTS = Path.of("target", "every-command");

    private final Supplier<ClusterCli> cli;
    private final Set<String> tried = new HashSet<>();
    private final StringBuilder transcript = new StringBuilder();
    private final SoftAssertions softly = new SoftAssertions();

    CommandTerminal(Supplier<ClusterCli> cli) {
        this.cli = cli;
    }

    void expect(int status, String pattern, String... command) {
        check(cli.get().runOnTerminal(COLUMNS, command), status, pattern, command);
    }

    /** For a command that shows what another process is about to do. */
    void expectSoon(String pattern, String... command) {
        Predicate<String> matches = Pattern.compile(pattern).asPredicate();
        TerminalResult seen = await(String.join(" ", command))
                .until(() -> cli.get().runOnTerminal(COLUMNS, command), result -> matches.test(result.text()));
        check(seen, 0, pattern, command);
    }

    /** For a change of the nodes, which is rejected with status 5 until all nodes know the previous one. */
    void expectChange(String pattern, String... command) {
        TerminalResult seen = await(String.join(" ", command))
                .atMost(ClusterFixture.PATIENCE.multipliedBy(2))
                .until(() -> cli.get().runOnTerminal(COLUMNS, command), result -> result.status() != 5);
        check(seen, 0, pattern, command);
    }

    /** For a command that continues until Ctrl-C, which is typed once it has shown this text. */
    void expectUntil(String text, String pattern, String... command) throws IOException, InterruptedException {
        check(cli.get().runUntil(text, COLUMNS, command), 130, pattern, command);
    }

    /** For a command that the test has run itself. */
    void check(TerminalResult seen, int status, String pattern, String... command) {
        String line = String.join(" ", command);
        String output = "$ coordctl " + line + "\n" + String.join("\n", seen.lines()) + "\n(" + seen.status() + ")\n\n";
        transcript.append(output);
        ALL_COMMANDS.stream()
                .filter(name -> (line + " ").startsWith(name + " ") && !line.endsWith("--help"))
                .max(Comparator.comparingInt(String::length))
                .ifPresent(tried::add);
        softly.assertThat(seen.status()).as(output).isEqualTo(status);
        softly.assertThat(seen.text()).as(output).containsPattern(pattern);
    }

    /** For a command that the test has run and checked itself. */
    void markTried(String command) {
        tried.add(command);
    }

    static String[] with(List<String> options, String... command) {
        return Stream.concat(Stream.of(command), options.stream()).toArray(String[]::new);
    }

    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
        Method test = context.getRequiredTestMethod();
        Files.writeString(Files.createDirectories(TRANSCRIPTS).resolve(test.getName() + ".txt"), transcript);
        softly.assertAll();
        RunsCommands declared = test.getAnnotation(RunsCommands.class);
        if (declared != null && context.getExecutionException().isEmpty()) {
            assertThat(tried).as("the commands that the test has run").contains(declared.value());
        }
    }

    private static Stream<String> commandsBelow(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .flatMap(command -> Stream.concat(
                        Stream.of(command.getCommandSpec().qualifiedName(" ").replaceFirst("^coordctl ", "")),
                        commandsBelow(command)))
                .distinct();
    }
}
