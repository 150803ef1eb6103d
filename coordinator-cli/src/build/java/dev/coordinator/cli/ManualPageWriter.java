package dev.coordinator.cli;

import dev.coordinator.command.text.TextWidth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Build tool that writes a manual page for each command into a directory.
 *
 * <p>Picocli's own generator writes AsciiDoc, which would need Asciidoctor in the build.
 */
final class ManualPageWriter {

    private ManualPageWriter() {}

    /** Arguments: the directory, the version and, for another program than coordctl, the class of its command. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        CommandLine program = arguments.length > 2
                ? new CommandLine(Class.forName(arguments[2]))
                : new Coordctl(ProcessEnvironment.current()).fullCommandLine();
        write(program, arguments[1], Path.of(arguments[0]));
    }

    static void write(CommandLine program, String version, Path directory) throws IOException {
        Files.createDirectories(directory);
        for (ManualPage page : ManualPage.all(program, version).toList()) {
            Files.writeString(directory.resolve(page.name() + ".1"), page.source());
        }
    }

    /**
     * Manual page of one command (section 1), as roff source.
     *
     * @param name of the page, such as {@code coordctl-pool-set}
     */
    public record ManualPage(String name, String source) {

        /** Width that keeps every synopsis on one line. */
        private static final int NO_WRAP_WIDTH = 10_000;

        /** Creates the pages of a command and its subcommands, without hidden ones. */
        public static Stream<ManualPage> all(CommandLine command, String version) {
            command.setUsageHelpWidth(NO_WRAP_WIDTH);
            return Stream.concat(
                    Stream.of(of(command, version)), visible(command).flatMap(below -> all(below, version)));
        }

        private static ManualPage of(CommandLine command, String version) {
            CommandSpec spec = command.getCommandSpec();
            RoffWriter roff = new RoffWriter();
            String name = name(spec);
            roff.request(".TH " + RoffWriter.escaped(name.toUpperCase(Locale.ROOT)) + " 1 \"\" \""
                    + RoffWriter.escaped(spec.root().name() + " " + version) + "\" \"Coordinator\"");
            roff.request(".SH NAME");
            roff.text(name + " - " + summary(spec));
            roff.request(".SH SYNOPSIS");
            roff.marked(RoffWriter.bold(spec.qualifiedName()) + " " + RoffWriter.escaped(synopsis(command)));
            roff.request(".SH DESCRIPTION");
            roff.text(String.join(" ", spec.usageMessage().description()));
            parameters(roff, spec);
            options(roff, spec);
            commands(roff, command);
            footer(roff, spec);
            related(roff, command);
            return new ManualPage(name, roff.toString());
        }

        private static Stream<CommandLine> visible(CommandLine command) {
            return command.getSubcommands().values().stream()
                    .filter(below -> !below.getCommandSpec().usageMessage().hidden());
        }

        private static String name(CommandSpec spec) {
            return spec.qualifiedName("-");
        }

        /** The first sentence. */
        private static String summary(CommandSpec spec) {
            return String.join(" ", spec.usageMessage().description()).replaceAll("\\. .*|\\.$", "");
        }

        private static String synopsis(CommandLine command) {
            String whole = new Help(command.getCommandSpec(), Help.defaultColorScheme(Ansi.OFF))
                    .synopsis(0)
                    .replaceAll("\\s+", " ")
                    .strip();
            return whole.substring(command.getCommandSpec().qualifiedName().length())
                    .strip();
        }

        private static void parameters(RoffWriter roff, CommandSpec spec) {
            if (spec.positionalParameters().isEmpty()) {
                return;
            }
            roff.request(".SH ARGUMENTS");
            spec.positionalParameters().forEach(parameter -> {
                roff.request(".TP");
                roff.marked(RoffWriter.italic(parameter.paramLabel()));
                roff.text(description(parameter));
            });
        }

        private static void options(RoffWriter roff, CommandSpec spec) {
            List<OptionSpec> options = spec.options().stream()
                    .filter(option -> !option.hidden())
                    .sorted(Comparator.comparingInt(OptionSpec::order))
                    .toList();
            options(roff, "OPTIONS", options.stream().filter(option -> !option.inherited()));
            options(roff, "\"COMMON OPTIONS\"", options.stream().filter(OptionSpec::inherited));
        }

        private static void options(RoffWriter roff, String heading, Stream<OptionSpec> section) {
            List<OptionSpec> options = section.toList();
            if (options.isEmpty()) {
                return;
            }
            roff.request(".SH " + heading);
            options.forEach(option -> {
                String names = Stream.of(option.names()).map(RoffWriter::bold).collect(Collectors.joining(", "));
                roff.request(".TP");
                roff.marked(option.arity().max() == 0 ? names : names + " " + RoffWriter.italic(option.paramLabel()));
                roff.text(description(option));
            });
        }

        private static String description(ArgSpec argument) {
            List<String> candidates = new ArrayList<>();
            if (argument.completionCandidates() != null) {
                argument.completionCandidates().forEach(candidates::add);
            }
            return String.join(" ", argument.description())
                    .replace("${DEFAULT-VALUE}", String.valueOf(argument.defaultValueString()))
                    .replace("${COMPLETION-CANDIDATES}", String.join(", ", candidates))
                    .replace("%%", "%");
        }

        private static void commands(RoffWriter roff, CommandLine command) {
            List<CommandLine> commands = visible(command).toList();
            if (commands.isEmpty()) {
                return;
            }
            roff.request(".SH COMMANDS");
            commands.forEach(below -> {
                roff.request(".TP");
                roff.marked(RoffWriter.bold(below.getCommandName()));
                roff.text(String.join(" ", below.getCommandSpec().usageMessage().description()));
            });
        }

        /** Converts the footer: indented lines are examples or a list of exit statuses, the other lines are text. */
        private static void footer(RoffWriter roff, CommandSpec spec) {
            String section = "";
            for (List<String> block : blocks(spec.usageMessage().footer())) {
                boolean indented = block.get(0).startsWith("  ");
                if (block.equals(List.of("Exit status"))) {
                    section = "\"EXIT STATUS\"";
                    roff.request(".SH " + section);
                    continue;
                }
                if (section.isEmpty() || (!indented && !section.equals("NOTES"))) {
                    section = !indented ? "NOTES" : spec.parent() == null ? "\"EXIT STATUS\"" : "EXAMPLES";
                    roff.request(".SH " + section);
                } else if (!indented) {
                    roff.request(".PP");
                }
                if (indented) {
                    roff.example(block);
                } else {
                    roff.text(String.join(" ", block));
                }
            }
        }

        /** Joins consecutive lines that are all indented, or all not. */
        private static List<List<String>> blocks(String... footer) {
            List<List<String>> blocks = new ArrayList<>();
            String previous = "";
            for (String line : String.join("\n", footer).lines().toList()) {
                if (!line.isBlank()) {
                    if (previous.isBlank() || previous.startsWith("  ") != line.startsWith("  ")) {
                        blocks.add(new ArrayList<>());
                    }
                    blocks.get(blocks.size() - 1).add(line.replace("%%", "%"));
                }
                previous = line;
            }
            return blocks;
        }

        private static void related(RoffWriter roff, CommandLine command) {
            Stream<String> parent = Stream.ofNullable(command.getParent()).map(above -> name(above.getCommandSpec()));
            Stream<String> below = visible(command).map(each -> name(each.getCommandSpec()));
            List<String> pages = Stream.concat(parent, below).toList();
            if (!pages.isEmpty()) {
                roff.request(".SH \"SEE ALSO\"");
                roff.marked(pages.stream()
                        .map(page -> RoffWriter.bold(page) + "(1)")
                        .collect(Collectors.joining(", ")));
            }
        }

        /** Writer for roff, the source format of manual pages. */
        static final class RoffWriter {

            /** Line width of the source; leaves room for escape sequences. */
            private static final int SOURCE_COLUMNS = 70;

            private final List<String> lines = new ArrayList<>();

            /** Adds a request such as {@code .SH NAME}, with its arguments unescaped. */
            void request(String request) {
                lines.add(request);
            }

            /** Adds text, which the viewer wraps. */
            void text(String text) {
                TextWidth.wrap(text, SOURCE_COLUMNS).forEach(line -> lines.add(guarded(escaped(line))));
            }

            /** Adds lines that are not wrapped. */
            void example(List<String> example) {
                lines.add(".in +4n");
                lines.add(".nf");
                example.forEach(line -> lines.add(guarded(escaped(line.strip()))));
                lines.add(".fi");
                lines.add(".in");
            }

            static String bold(String text) {
                return "\\fB" + escaped(text) + "\\fR";
            }

            static String italic(String text) {
                return "\\fI" + escaped(text) + "\\fR";
            }

            /** Adds a line with markup from {@link #bold} and {@link #italic}. */
            void marked(String line) {
                lines.add(guarded(line));
            }

            static String escaped(String text) {
                return text.replace("\\", "\\e")
                        .replace("-", "\\-")
                        .replace("'", "\\(aq")
                        .replace("`", "\\(ga");
            }

            /** Protects a line of text that begins with a dot: it is not a request. */
            private static String guarded(String line) {
                return line.startsWith(".") ? "\\&" + line : line;
            }

            @Override
            public String toString() {
                return String.join("\n", lines) + "\n";
            }
        }
    }
}
