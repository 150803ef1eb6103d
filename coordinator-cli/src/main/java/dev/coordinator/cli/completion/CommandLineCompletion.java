package dev.coordinator.cli.completion;

import dev.coordinator.cli.completion.CompleteCommand.ClusterNames;
import dev.coordinator.command.text.TextWidth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Completion of an unfinished command line: parses its words, and lists candidates for the last one.
 *
 * <p>Picocli's own scripts can't ask the cluster for names, and don't support fish.
 */
final class CommandLineCompletion {

    private static final int MAX_DESCRIPTION_WIDTH = 60;

    private final CommandLine root;
    private final String last;
    private final Map<String, String> values = new HashMap<>();
    private final List<String> arguments = new ArrayList<>();
    private CommandLine command;
    private Optional<OptionSpec> awaitedOption = Optional.empty();
    private boolean optionsEnded;

    /** @param words arguments of coordctl; the last one, which may be empty, is to be completed */
    CommandLineCompletion(CommandLine root, List<String> words) {
        this.root = root;
        this.command = root;
        this.last = words.isEmpty() ? "" : words.getLast();
        words.stream().limit(Math.max(0, words.size() - 1)).forEach(this::parse);
    }

    /** Value of an option in the command line, by its longest name. */
    Optional<String> value(String option) {
        return Optional.ofNullable(values.get(option));
    }

    private void parse(String word) {
        if (awaitedOption.isPresent()) {
            values.put(awaitedOption.get().longestName(), word);
            awaitedOption = Optional.empty();
        } else if (word.equals("--")) {
            optionsEnded = true;
        } else if (word.startsWith("-")) {
            int equals = word.indexOf('=');
            Optional<OptionSpec> option = option(equals < 0 ? word : word.substring(0, equals));
            if (equals < 0) {
                awaitedOption = option.filter(known -> known.arity().max() > 0);
            } else {
                option.ifPresent(known -> values.put(known.longestName(), word.substring(equals + 1)));
            }
        } else if (arguments.isEmpty() && command.getSubcommands().containsKey(word)) {
            command = command.getSubcommands().get(word);
        } else {
            arguments.add(word);
        }
    }

    private Optional<OptionSpec> option(String name) {
        return Optional.ofNullable(command.getCommandSpec().findOption(name));
    }

    /** Lists the candidates in display order; empty for free text such as a file name. */
    List<CompletionCandidate> candidates(ClusterNames names) {
        if (optionsEnded) {
            return List.of();
        }
        int equals = last.indexOf('=');
        if (awaitedOption.isPresent()) {
            return values(awaitedOption.get(), "", last, names);
        }
        if (last.startsWith("--") && equals > 0) {
            return option(last.substring(0, equals))
                    .map(option -> values(option, last.substring(0, equals + 1), last.substring(equals + 1), names))
                    .orElse(List.of());
        }
        return last.startsWith("-") ? options() : words(names);
    }

    private List<CompletionCandidate> options() {
        return command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> Stream.of(option.names())
                        .filter(name -> name.startsWith("--") || option.names().length == 1)
                        .filter(name -> name.startsWith(last))
                        .map(name -> new CompletionCandidate(name, about(option.description()))))
                .toList();
    }

    private List<CompletionCandidate> words(ClusterNames names) {
        List<CompletionCandidate> words = new ArrayList<>(arguments.isEmpty() ? commands(command) : List.of());
        int index = arguments.size();
        command.getCommandSpec().positionalParameters().stream()
                .filter(argument -> argument.index().contains(index))
                .findFirst()
                .ifPresent(argument -> words.addAll(values(argument, "", last, names)));
        return words;
    }

    private List<CompletionCandidate> commands(CommandLine of) {
        return of.getSubcommands().entrySet().stream()
                .filter(entry ->
                        !entry.getValue().getCommandSpec().usageMessage().hidden())
                .filter(entry -> entry.getKey().startsWith(last))
                .map(entry -> new CompletionCandidate(
                        entry.getKey(),
                        about(entry.getValue().getCommandSpec().usageMessage().description())))
                .toList();
    }

    private List<CompletionCandidate> values(ArgSpec argument, String before, String start, ClusterNames names) {
        return possibleValues(argument, start, names)
                .filter(value -> value.startsWith(start))
                .map(value -> CompletionCandidate.of(before + value))
                .toList();
    }

    private Stream<String> possibleValues(ArgSpec argument, String start, ClusterNames names) {
        if (argument.completionCandidates() != null) {
            return StreamSupport.stream(argument.completionCandidates().spliterator(), false);
        }
        return switch (argument.paramLabel()) {
            case "POOL" -> names.pools(start).stream();
            case "INSTANCE" -> pool().map(names::instances).orElse(List.of()).stream();
            case "COMMAND" -> command.getCommandName().equals("help") ? helpTopics() : Stream.of();
            case "FORMAT" -> Stream.of("table", "wide", "json");
            default -> Stream.of();
        };
    }

    private Optional<String> pool() {
        return command.getCommandSpec().positionalParameters().stream()
                .filter(argument -> argument.paramLabel().equals("POOL"))
                .map(PositionalParamSpec::index)
                .filter(index -> index.min() < arguments.size())
                .map(index -> arguments.get(index.min()))
                .findFirst()
                .or(() -> value("--pool"));
    }

    /** Completes {@code help pool} with the subcommands of {@code pool}. */
    private Stream<String> helpTopics() {
        CommandLine topic = root;
        for (String name : arguments) {
            topic = topic.getSubcommands().get(name);
            if (topic == null) {
                return Stream.of();
            }
        }
        return commands(topic).stream().map(CompletionCandidate::word);
    }

    private static String about(String[] description) {
        return description.length == 0 ? "" : TextWidth.fit(firstSentence(description[0]), MAX_DESCRIPTION_WIDTH);
    }

    private static String firstSentence(String text) {
        return text.replaceAll("[.;:,] .*|[.;:,]$", "").replace("%%", "%");
    }

    /**
     * Candidate for a completion.
     *
     * @param about short description; may be empty
     */
    record CompletionCandidate(String word, String about) {

        static CompletionCandidate of(String word) {
            return new CompletionCandidate(word, "");
        }

        String line() {
            return about.isEmpty() ? word : word + "\t" + about;
        }
    }
}
