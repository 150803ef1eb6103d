package dev.coordinator.host.install;

import com.google.common.collect.Streams;
import dev.coordinator.command.DurationConverter;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.group.ServiceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Arguments for the command that a unit runs. That command's own parser reads them, so that a mistake shows before any change. */
record DaemonArguments(ParseResult parsed) {

    /** Sets the options of the parser's command. */
    static DaemonArguments parse(CommandLine parser, List<String> words) {
        parser.setExpandAtFiles(false).registerConverter(Duration.class, new DurationConverter());
        try {
            return new DaemonArguments(parser.parseArgs(words.toArray(String[]::new)));
        } catch (ParameterException e) {
            throw new UsageException(e.getMessage() + ". See: coordctl install --help, and coordctl "
                    + parser.getCommandName() + " --help");
        }
    }

    /** Returns each option as one word, except those that the unit sets itself. */
    List<String> optionsExcept(String... setByUnit) {
        List<String> words = new ArrayList<>();
        for (OptionSpec option : parsed.matchedOptionsSet()) {
            String name = option.longestName();
            if (List.of(setByUnit).contains(name)) {
                continue;
            }
            if (option.arity().max() == 0 || option.originalStringValues().isEmpty()) {
                words.add(name);
            } else {
                option.originalStringValues().forEach(value -> words.add(name + "=" + value));
            }
        }
        return words;
    }

    Optional<String> value(String option) {
        return Optional.ofNullable(parsed.matchedOption(option))
                .flatMap(matched -> matched.originalStringValues().stream().findFirst());
    }

    List<String> positional() {
        return parsed.matchedPositionalsSet().stream()
                .flatMap(parameter -> parameter.originalStringValues().stream())
                .toList();
    }

    /** @throws UsageException if one of them was given */
    void requireNone(String... setByUnit) {
        for (String name : setByUnit) {
            if (parsed.hasMatchedOption(name)) {
                throw new UsageException(name + " can't be used with 'coordctl install'.");
            }
        }
    }

    /** The options of {@code run} without the pool, the members of a group, and some more. */
    List<String> optionsBesideMembers(String... more) {
        return optionsExcept(Streams.concat(Stream.of("--pool"), ServiceOptions.NAMES.stream(), Stream.of(more))
                .toArray(String[]::new));
    }
}
