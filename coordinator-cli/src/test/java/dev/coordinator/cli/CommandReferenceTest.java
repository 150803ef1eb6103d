package dev.coordinator.cli;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The reference of coordctl in the documentation is generated from the commands. {@code -Ddocs=write} updates it. */
final class CommandReferenceTest {

    private static final Path PAGE = Path.of("..", "docs", "reference", "coordctl.md");
    private static final String BEGIN = "<!-- generated from the commands by CommandReferenceTest -->\n";
    private static final int UNBROKEN = 10_000;

    /** A row up to this length is quicker to read again than to look up. */
    private static final int LONGEST_REPEATED_ROW = 40;

    @Test
    void pageHasEveryCommandAndOption() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(BEGIN) + BEGIN.length()) + commands();

        if (System.getProperty("docs", "").equals("write")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE))
                .as("update it: mvn test -pl coordinator-cli -am -Dtest=CommandReferenceTest"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Ddocs=write")
                .isEqualTo(expected);
    }

    private static String commands() {
        CommandLine root = new Coordctl(ProcessEnvironment.current()).fullCommandLine();
        List<String> lines = new ArrayList<>(List.of("", "## Commands", "", "| task | commands |", "|---|---|"));
        for (CommandTopic topic : CommandTopic.values()) {
            String links = topic.commands().stream()
                    .flatMap(name -> all(requireNonNull(root.getSubcommands().get(name))))
                    .map(command -> link(command.getCommandSpec()))
                    .collect(joining(", "));
            lines.add("| " + topic.heading() + " | " + links + " |");
        }
        lines.addAll(List.of("", "## Common options", ""));
        lines.addAll(options(root.getCommandSpec().options()));
        Map<String, String> firstCommands = new HashMap<>();
        all(root).skip(1).forEach(command -> lines.addAll(section(command, firstCommands)));
        return String.join("\n", lines) + "\n";
    }

    private static Stream<CommandLine> all(CommandLine command) {
        command.setUsageHelpWidth(UNBROKEN);
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream()
                        .filter(below -> !below.getCommandSpec().usageMessage().hidden())
                        .flatMap(CommandReferenceTest::all));
    }

    private static String link(CommandSpec spec) {
        return "[" + spec.qualifiedName().substring("coordctl ".length()) + "](#" + spec.qualifiedName("-") + ")";
    }

    /** @param firstCommands for each row of an option, the link to the command that has printed it */
    private static List<String> section(CommandLine command, Map<String, String> firstCommands) {
        CommandSpec spec = command.getCommandSpec();
        List<String> lines = new ArrayList<>(List.of("", "## " + spec.qualifiedName(), ""));
        Stream.of(spec.usageMessage().description())
                .map(CommandReferenceTest::plain)
                .forEach(lines::add);
        lines.addAll(List.of("", "```", synopsis(command), "```"));
        List<OptionSpec> own = spec.options().stream()
                .filter(option -> !option.hidden() && !option.inherited())
                .sorted(Comparator.comparingInt(OptionSpec::order))
                .toList();
        List<String> rows = new ArrayList<>();
        spec.positionalParameters().forEach(parameter -> rows.add(row("`" + parameter.paramLabel() + "`", parameter)));
        Map<String, List<String>> describedEarlier = new LinkedHashMap<>();
        for (OptionSpec option : own) {
            String row = row(names(option), option);
            String earlier = row.length() > LONGEST_REPEATED_ROW ? firstCommands.putIfAbsent(row, link(spec)) : null;
            if (earlier == null) {
                rows.add(row);
            } else {
                describedEarlier
                        .computeIfAbsent(earlier, link -> new ArrayList<>())
                        .add(option.longestName());
            }
        }
        if (!rows.isEmpty()) {
            lines.add("");
            lines.addAll(rows);
        }
        if (!describedEarlier.isEmpty()) {
            lines.add("");
            describedEarlier.forEach(
                    (link, names) -> lines.add("As in " + link + ": `" + String.join("`, `", names) + "`."));
        }
        footer(spec, lines);
        return lines;
    }

    private static List<String> options(List<OptionSpec> options) {
        List<String> lines = new ArrayList<>();
        options.stream().filter(option -> !option.hidden()).forEach(option -> lines.add(row(names(option), option)));
        return lines;
    }

    /** Names only the required options, because the list below it has all of them. */
    private static String synopsis(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.usageMessage().customSynopsis().length > 0) {
            return String.join("\n", spec.usageMessage().customSynopsis());
        }
        CommandLine.Help help = new CommandLine.Help(spec, CommandLine.Help.defaultColorScheme(Ansi.OFF));
        String required = spec.options().stream()
                .filter(OptionSpec::required)
                .map(option -> " " + option.longestName() + "=" + option.paramLabel())
                .collect(joining());
        return help.abbreviatedSynopsis()
                .replace(" [OPTIONS]", required + " [OPTION]...")
                .strip();
    }

    private static String names(OptionSpec option) {
        String names = String.join("`, `", option.names());
        return "`" + names + (option.arity().max() == 0 ? "`" : " " + option.paramLabel() + "`");
    }

    private static String row(String name, ArgSpec argument) {
        List<String> candidates = new ArrayList<>();
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(candidates::add);
        }
        String text = oneLine(List.of(argument.description()))
                .replace("${DEFAULT-VALUE}", String.valueOf(argument.defaultValueString()))
                .replace("${COMPLETION-CANDIDATES}", String.join(", ", candidates));
        return "- " + name + ": " + text;
    }

    private static String oneLine(List<String> description) {
        return plain(String.join(" ", description)).replace("\n", " ").strip();
    }

    /** Without the formats of picocli; angle brackets would be HTML. */
    private static String plain(String text) {
        return text.replace("%%", "%").replace("%n", "\n").replace("<", "&lt;");
    }

    /** Indented lines are examples, the others text. The page shows only the first example. */
    private static void footer(CommandSpec spec, List<String> lines) {
        lines.add("");
        boolean code = false;
        boolean isComplete = false;
        for (String line : Stream.of(spec.usageMessage().footer())
                .flatMap(String::lines)
                .filter(each -> !each.isBlank() && !each.matches("Examples?:"))
                .map(each -> each.replace("%%", "%"))
                .toList()) {
            boolean example = line.startsWith("  ");
            if (example != code) {
                lines.add(example ? "```sh" : "```");
                code = example;
                isComplete = false;
            }
            if (!example) {
                lines.add(plain(line));
            } else if (!isComplete) {
                lines.add(line.substring(2));
                isComplete = !line.endsWith("\\");
            }
        }
        if (code) {
            lines.add("```");
        }
        while (lines.get(lines.size() - 1).isBlank()) {
            lines.remove(lines.size() - 1);
        }
    }

    @Test
    void anchorsAreThoseOfMarkdown() {
        CommandLine root = new Coordctl(ProcessEnvironment.current()).fullCommandLine();

        assertThat(all(root).map(command -> command.getCommandSpec().qualifiedName("-")))
                .allSatisfy(anchor -> assertThat(anchor).isEqualTo(anchor.toLowerCase(Locale.ROOT)));
    }
}
