package dev.coordinator.cli;

import static dev.coordinator.cli.CliRunner.command;
import static dev.coordinator.cli.CliRunner.commands;
import static dev.coordinator.cli.CliRunner.words;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class HelpTest {

    private static final CommandLine ROOT = command("");

    /** By the name of the command. Each run builds all commands, which is slow. */
    private static final Map<String, Result> HELP = new HashMap<>();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final CliRunner cli = new CliRunner().with("COORDCTL_ENDPOINTS", FakeNode.nowhere());

    @Test
    void everyCommandIsUnderOneTopic() {
        assertThat(Stream.of(CommandTopic.values()).flatMap(topic -> topic.commands().stream()))
                .containsExactlyInAnyOrderElementsOf(
                        CliRunner.command("").getHelp().subcommands().keySet());
    }

    @Test
    void everyCommandHasHelpWithinEightyColumns() {
        commands().forEach(name -> {
            Result help = helpOf(name);

            assertThat(help.out()).startsWith("Usage: " + ("coordctl " + name).strip() + " ");
            assertThat(help.out().lines()).allMatch(line -> line.length() <= 80);
            assertThat(cli.run(words("help", name)).out()).isEqualTo(help.out());
            golden.check(0, help);
        });
    }

    /** So that none is missing, the names are picocli's own. */
    @Test
    void hiddenCommandsHaveNoHelp() {
        assertThat(commands())
                .hasSizeGreaterThan(40)
                .contains("", "pool set", "cluster history", "debug bundle", "certs")
                .doesNotContain("complete");
    }

    /** Sentences are wrapped; an example that is wrapped can't be copied. */
    @ParameterizedTest
    @MethodSource("dev.coordinator.cli.CliRunner#commands")
    void examplesAreNotWrapped(String name) {
        List<String> help = helpOf(name).out().lines().toList();

        assertThat(Stream.of(command(ROOT, name).getCommandSpec().usageMessage().footer())
                        .flatMap(String::lines))
                .filteredOn(line -> line.startsWith("  "))
                .allSatisfy(line -> assertThat(help).contains(line.replace("%%", "%")));
    }

    @Test
    void optionsOfACommandComeBeforeThoseOfAllCommands() {
        List<String> common = listedOptions("").toList();

        commands()
                .forEach(name -> assertThat(listedOptions(name).dropWhile(option -> !common.contains(option)))
                        .as("coordctl %s", name)
                        .isNotEmpty()
                        .isSubsetOf(common));
    }

    private Result helpOf(String name) {
        return HELP.computeIfAbsent(name, any -> cli.run(words(name, "--help")));
    }

    private Stream<String> listedOptions(String name) {
        return Pattern.compile("(?m)^  (?:-\\w, |    )(--[\\w\\[\\]-]+)(?:=\\S+)?(?:  |$)")
                .matcher(helpOf(name).out())
                .results()
                .map(found -> found.group(1));
    }

    @Test
    void everyCommandHasAnExample() {
        assertThat(commands().filter(name -> !name.isEmpty()))
                .allSatisfy(name -> assertThat(command(ROOT, name)
                                .getCommandSpec()
                                .usageMessage()
                                .footer())
                        .anyMatch(line -> line.startsWith("  ") && line.contains("coordctl")));
    }

    @Test
    void everyCommandAcceptsYesWhetherItAsksOrNot() {
        assertThat(commands().filter(name -> !name.isEmpty()))
                .allMatch(name -> command(ROOT, name).getCommandSpec().findOption("--yes") != null);
    }

    @Test
    void everyOptionIsInTheManual() throws IOException {
        String manual = Files.readString(Path.of("../docs/reference/coordctl.md"));

        assertThat(commands().flatMap(name -> command(ROOT, name).getCommandSpec().options().stream()))
                .filteredOn(option -> !option.hidden())
                .extracting(OptionSpec::longestName)
                .hasSizeGreaterThan(100)
                .allSatisfy(option -> assertThat(manual).containsPattern(Pattern.quote(option) + "(?![a-z-])"));
    }

    @Test
    void everyExitStatusIsInTheHelpAndInTheManual() throws IOException {
        List<String> help = numbers("(?m)^  (\\d+)  +\\S", cli.run("--help").out());
        String manual = Files.readString(Path.of("../docs/reference/coordctl.md"));
        String table = manual.split("(?im)^#+ exit status.*$", 2)[1];

        assertThat(help)
                .isEqualTo(numbers("(?m)^\\| ([\\d, ]+) \\|", table))
                .doesNotHaveDuplicates()
                .containsAll(Stream.of(ExitStatus.values())
                        .map(status -> Integer.toString(status.code()))
                        .toList());
    }

    private static List<String> numbers(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map((MatchResult found) -> found.group(1))
                .flatMap(found -> Stream.of(found.split(", ")))
                .toList();
    }

    @Test
    void theVersionIsThatOfTheBuild() {
        golden.check(0, cli.run("version"));
        assertThat(cli.run("--version").out())
                .isEqualTo(cli.run("version").out())
                .contains("1.2.3");
        assertThat(cli.run("version", "-o", "json").out()).isEqualTo("{\n  \"version\": \"1.2.3\"\n}\n");
    }

    @Test
    void theNameOfACommandMayBeTheValueOfAnOption() {
        assertThat(cli.run("--help", "pools").out()).isEqualTo(cli.run("--help").out());
        assertThat(cli.run("version", "--endpoints", "watch").out())
                .isEqualTo(cli.run("version").out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "cluster", "backup", "debug"})
    void aGroupWithoutACommandListsItsCommands(String group) {
        Result result = cli.run(words(group));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(command(group).getSubcommands().entrySet())
                .filteredOn(below -> !CliRunner.isHidden(below.getValue()))
                .allSatisfy(below -> assertThat(result.err()).containsPattern("(?m)^  " + below.getKey() + " "));
    }

    @ParameterizedTest
    @CsvSource({
        "pol, pool",
        "help pol, pool",
        "stauts, status",
        "leader, status",
        "lease orders, pools",
        "swichover orders, switchover",
        "cluster remve n1, remove",
        "pool ste orders --failback, set",
        "pools --endpoint=x, --endpoints",
        "pool set x --no-failbak, --no-failback",
    })
    void aTypoIsReportedWithASuggestion(String line, String suggestion) {
        Result result = cli.run(words(line));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("'" + suggestion + "'");
    }

    @Test
    void anInvalidCommandLineIsAUsageError() {
        for (String line : List.of(
                "frobnicate",
                "stauts",
                "cluster remve n1",
                "pools -x",
                "pools --endpoint=x",
                "pools wach",
                "history orders x",
                "check-in orders",
                "check-in orders app-1 --seq x",
                "help pol")) {
            golden.check(2, cli.run(words(line)));
        }
        for (String line : List.of("", "pool")) {
            assertThat(cli.run(words(line)).status()).isEqualTo(2);
        }
    }
}
