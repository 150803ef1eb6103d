package dev.coordinator.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Layout of the help texts: a command's own options come before the common ones. Sentences are wrapped at the page
 * width, independent of the line breaks in the source. Indented lines, such as examples, are kept as they are.
 */
final class HelpLayout {

    private static final String INDENT = "  ";

    private HelpLayout() {}

    /** Applies the layout to a command and its subcommands. */
    static void apply(CommandLine command) {
        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(command.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, help -> {
            String[] description = help.commandSpec().usageMessage().description();
            List<String> lines = new ArrayList<>(List.of(description).subList(0, Math.min(1, description.length)));
            lines.addAll(paragraphs(List.of(description).subList(lines.size(), description.length)));
            return wrapped(help, lines);
        });
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpLayout::options);
        sections.put(
                UsageMessageSpec.SECTION_KEY_FOOTER,
                help -> wrapped(
                        help,
                        paragraphs(List.of(help.commandSpec().usageMessage().footer()))));
        command.setHelpSectionMap(sections);
    }

    /** Lets the help of coordctl itself begin with its commands, by topic. Call it after {@link #apply}. */
    static void groupCommands(CommandLine root) {
        UsageMessageSpec usage = root.getCommandSpec().usageMessage();
        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(usage.sectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpLayout::commandsByTopic);
        usage.sectionMap(sections)
                .customSynopsis("coordctl [OPTIONS] COMMAND")
                .optionListHeading("%nOptions of all commands%n")
                .sectionKeys(List.of(
                        UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                        UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                        UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                        UsageMessageSpec.SECTION_KEY_FOOTER_HEADING,
                        UsageMessageSpec.SECTION_KEY_FOOTER));
    }

    private static String commandsByTopic(Help help) {
        StringBuilder text = new StringBuilder();
        for (CommandTopic topic : CommandTopic.values()) {
            Map<String, Help> commands = new LinkedHashMap<>();
            for (String name : topic.commands()) {
                Help command = help.subcommands().get(name);
                if (command != null) {
                    commands.put(name, command);
                }
            }
            text.append(String.format("%n%s%n", topic.heading())).append(help.commandList(commands));
        }
        return text.toString();
    }

    private static String options(Help help) {
        CommandSpec spec = help.commandSpec();
        Map<Boolean, List<OptionSpec>> inherited = spec.options().stream()
                .filter(option -> !option.hidden())
                .collect(Collectors.partitioningBy(OptionSpec::inherited));
        List<OptionSpec> own = inherited.getOrDefault(false, List.of());
        List<OptionSpec> common = inherited.getOrDefault(true, List.of());
        return list(help, own) + (common.isEmpty() ? "" : String.format("%nCommon options%n") + list(help, common));
    }

    private static String list(Help help, List<OptionSpec> options) {
        return help.optionListExcludingGroups(
                options,
                help.createDefaultLayout(),
                help.commandSpec().usageMessage().sortOptions() ? help.createDefaultOptionSort() : null,
                help.parameterLabelRenderer());
    }

    private static String wrapped(Help help, List<String> lines) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        return Help.join(
                        help.ansi(),
                        usage.width(),
                        usage.adjustLineBreaksForWideCJKCharacters(),
                        lines.toArray(String[]::new),
                        new StringBuilder())
                .toString();
    }

    /** Joins consecutive lines of text into paragraphs. */
    static List<String> paragraphs(List<String> lines) {
        List<String> joined = new ArrayList<>();
        boolean inParagraph = false;
        for (String line : lines) {
            boolean isText = !line.isBlank() && !line.startsWith(INDENT);
            if (isText && inParagraph) {
                joined.add(joined.removeLast() + " " + line);
            } else {
                joined.add(line);
            }
            inParagraph = isText;
        }
        return joined;
    }
}
