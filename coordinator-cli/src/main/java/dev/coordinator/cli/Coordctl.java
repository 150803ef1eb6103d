package dev.coordinator.cli;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.CommandGroup;
import dev.coordinator.command.DurationConverter;
import dev.coordinator.command.Environment;
import dev.coordinator.command.ErrorReporter;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.GlobalOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.common.io.OperatingSystem;
import dev.coordinator.common.launch.MissingClassArchive;
import dev.coordinator.common.launch.Preloader;
import dev.coordinator.common.text.SpellingSuggestion;
import dev.coordinator.host.linux.InheritedProcessState;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.run.FailedUnit;
import dev.coordinator.host.run.UnitCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.logging.LogManager;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Entry point of the command line tool {@code coordctl}. */
public record Coordctl(Environment environment) {

    private static final int USAGE_WIDTH = 80;

    /**
     * Runs one command and returns the exit status. Parses with the named commands only; if that fails, with all
     * commands, whose error message is better.
     */
    int run(String... arguments) {
        CommandLineSetup named =
                new CommandLineSetup((_, words) -> withAllCommands().execute(words));
        return named.commands.addNamed(named.root, arguments)
                ? named.execute(arguments)
                : withAllCommands().execute(arguments);
    }

    public CommandLine fullCommandLine() {
        return withAllCommands().configured();
    }

    private CommandLineSetup withAllCommands() {
        CommandLineSetup all = new CommandLineSetup(this::reportUsageError);
        all.commands.addAll(all.root);
        return all;
    }

    private int reportUsageError(ParameterException failure, String[] arguments) {
        CommandContext context = new CommandContext(environment, new GlobalOptions());
        String reason = ParseErrorMessages.explain(failure);
        context.printError(reason);
        context.printNotice(
                "Run '" + failure.getCommandLine().getCommandSpec().qualifiedName() + " --help' for the usage.");
        if (!FailedUnit.isShippedUnit(context)) {
            return ExitStatus.USAGE.code();
        }
        CommandLineSetup lenient = withAllCommands();
        return lenient.failUnit(lenient.parseValidOptions(arguments), reason, ExitStatus.USAGE.code());
    }

    /** A picocli command line, its options and its context. */
    private final class CommandLineSetup {

        private final GlobalOptions options = new GlobalOptions();
        private final CommandContext commandContext = new CommandContext(environment, options);
        private final CommandLine root = new CommandLine(new RootCommand()).addMixin("global", options);
        private final CommandRegistry commands =
                new CommandRegistry(environment, commandContext, Coordctl.this::fullCommandLine);
        private final IParameterExceptionHandler onParameterError;

        CommandLineSetup(IParameterExceptionHandler otherwise) {
            this.onParameterError = otherwise;
        }

        int execute(String... arguments) {
            try {
                return configured().execute(arguments);
            } catch (OutOfMemoryError e) {
                commandContext.printError(
                        "Java has run out of memory (" + e.getMessage() + "). Raise -Xmx in COORDCTL_JAVA_OPTS.");
                return ExitStatus.FAILED.code();
            } finally {
                commandContext.finished();
            }
        }

        /** Continues after an error, because a later option may name the pool or the cluster. */
        ParseResult parseValidOptions(String... arguments) {
            root.getSubcommands()
                    .values()
                    .forEach(command -> command.getCommandSpec().parser().collectErrors(true));
            root.getCommandSpec().parser().collectErrors(true);
            return configured().parseArgs(arguments);
        }

        private int reportFailure(Exception failure, ParseResult parsed) {
            String reason = String.valueOf(failure.getMessage());
            if (failure instanceof RunRejectedException rejected) {
                commandContext.printError(reason);
                return failUnit(parsed, reason, rejected.status());
            }
            int status = new ErrorReporter(commandContext).report(failure).code();
            return failure instanceof UsageException ? failUnit(parsed, reason, status) : status;
        }

        /** Returns the exit status. In a unit, it first reports the reason to the cluster. */
        int failUnit(ParseResult parsed, String reason, int status) {
            return FailedUnit.isShippedUnit(commandContext)
                            && parsed.hasSubcommand()
                            && parsed.subcommand().commandSpec().userObject() instanceof UnitCommand command
                    ? new FailedUnit(commandContext, command).stay(parsed.originalArgs(), reason, status)
                    : status;
        }

        CommandLine configured() {
            root.getCommandSpec()
                    .version(VersionCommand.line(environment.version()))
                    .addOption(OptionSpec.builder("--version")
                            .versionHelp(true)
                            .type(boolean.class)
                            .description("Show the version of coordctl and exit.")
                            .build());
            return root.setExpandAtFiles(false) // An argument such as @oncall is not a file.
                    .registerConverter(Duration.class, new DurationConverter())
                    .setOut(environment.out())
                    .setErr(environment.err())
                    .setUsageHelpWidth(USAGE_WIDTH)
                    .setColorScheme(CommandLine.Help.defaultColorScheme(
                            environment.layout().colours() ? Ansi.ON : Ansi.OFF))
                    .setExecutionStrategy(new SystemRequirements(OperatingSystem.current()))
                    .setExecutionExceptionHandler((failure, _, parsed) -> reportFailure(failure, parsed))
                    .setParameterExceptionHandler(onParameterError);
        }
    }

    public static void main(String[] given) throws IOException {
        SilentLogging.configure();
        Environment environment = ProcessEnvironment.current();
        startBackgroundTasks(environment);
        String[] arguments = InheritedProcessState.arguments(given);
        Optional<String> help =
                StoredHelp.askedFor(List.of(arguments), environment.layout().colours());
        if (help.isEmpty()) {
            System.exit(ProcessEnvironment.statusAfterOutput(new Coordctl(environment).run(arguments)));
        }
        environment.out().append(help.orElseThrow()).flush();
        // System.exit would first start Java's logging.
        Runtime.getRuntime().halt(ProcessEnvironment.statusAfterOutput(ExitStatus.OK.code()));
    }

    static void startBackgroundTasks(Environment environment) {
        MissingClassArchive.writeInBackground(
                "COORDCTL_ARCHIVE", "dev/coordinator/cli/classes.txt", environment.time());
        Preloader.start(environment.time(), List.of());
    }

    @Command(
            name = "coordctl",
            description = "Operate a Coordinator cluster: see which instance is primary, why, and change it.",
            synopsisSubcommandLabel = "COMMAND",
            footerHeading = "%nExit status%n",
            footer = {
                "  0    success; status: a majority follows one leader; doctor: no problem",
                "  1    failed, not confirmed, or rejected for a reason not listed below",
                "  2    invalid command line, profile or argument; jar or Java not found",
                "  3    no such pool, instance or node",
                "  4    no node responds, there is no leader, or the outcome is unknown",
                "  5    rejected by a precondition, such as a stale --seq",
                "  10   check-in --exit-role: standby",
                "  11   check-in --exit-role: draining",
                "  12   check-in --exit-role: unelectable",
                "  13   check-in --exit-role, join, run: superseded",
                "  126  run: the program is not executable",
                "  127  run: the program was not found",
                "  130  stopped by Ctrl-C",
                "  131  stopped by SIGQUIT (run only)",
                "  143  stopped by SIGTERM",
                "'run' exits with the status of its program; if a signal ended the program,",
                "with 128 plus the number of the signal.",
            })
    static final class RootCommand extends CommandGroup {}

    /**
     * Logging configuration that discards everything but the warnings about TLS files and about a lease that was not
     * released: coordctl reports the errors of gRPC and Netty in its own messages.
     *
     * <p>Java instantiates this class when something is logged for the first time. Configuring the loggers at the start
     * instead would need a tenth of a command's run time.
     */
    public static final class SilentLogging {

        private static final String CONFIGURATION = "java.util.logging.config.class";

        private static final String SETTINGS = """
                dev.coordinator.client.tls.level=WARNING
                dev.coordinator.client.tls.handlers=java.util.logging.ConsoleHandler
                dev.coordinator.client.Membership.level=WARNING
                dev.coordinator.client.Membership.handlers=java.util.logging.ConsoleHandler
                java.util.logging.SimpleFormatter.format=Warning: %5$s%n
                """;

        /** Installs a handler for these warnings, and no other. */
        public SilentLogging() throws IOException {
            LogManager.getLogManager()
                    .readConfiguration(new ByteArrayInputStream(SETTINGS.getBytes(StandardCharsets.ISO_8859_1)));
        }

        static void configure() {
            System.setProperty(CONFIGURATION, SilentLogging.class.getName());
        }
    }

    @Command(
            name = "version",
            description = "Show the version of coordctl. 'coordctl status' shows the versions of the nodes.",
            footer = {
                "",
                "  coordctl version",
            })
    static final class VersionCommand extends CliCommand {

        @Override
        public Integer call() {
            context.printResult(
                    new JsonObjectBuilder().with("version", context.version()).build(), line(context.version()));
            return 0;
        }

        static String line(String version) {
            return "coordctl " + version;
        }
    }

    /** Error messages for invalid command lines, with a suggestion for a mistyped word. */
    static final class ParseErrorMessages {

        /** These are no typos. By its spelling, "leader" would lead to 'leave', which ends a lease. */
        private static final Set<String> ASKS_FOR_A_ROLE = Set.of("leader", "leaders", "lease", "leases", "primary");

        private ParseErrorMessages() {}

        /** Returns one or two sentences on one line. */
        static String explain(ParameterException failure) {
            if (failure instanceof UnmatchedArgumentException unmatched
                    && !unmatched.getUnmatched().isEmpty()) {
                CommandSpec command = failure.getCommandLine().getCommandSpec();
                String word = unmatched.getUnmatched().getFirst();
                return unmatched.isUnknownOption() ? unknownOption(command, word) : unexpectedArgument(command, word);
            }
            return String.join(" ", String.valueOf(failure.getMessage()).lines().toList());
        }

        /** "Unknown command 'stauts'. Did you mean 'status'?" */
        static String unknownCommand(CommandLine group, String word) {
            if (group.getParent() == null && ASKS_FOR_A_ROLE.contains(word)) {
                return "Unknown command '" + word
                        + "'. 'pools' shows the primary of each pool, and 'status' the leader of the cluster.";
            }
            List<String> known = visibleCommands(group.getCommandSpec());
            return "Unknown command '" + word + "'." + suggestion(SpellingSuggestion.of(word, known));
        }

        private static List<String> visibleCommands(CommandSpec group) {
            return group.subcommands().entrySet().stream()
                    .filter(below ->
                            !below.getValue().getCommandSpec().usageMessage().hidden())
                    .map(Map.Entry::getKey)
                    .toList();
        }

        private static String unknownOption(CommandSpec command, String word) {
            String name = word.replaceAll("=.*", "");
            List<String> known = Stream.of(command.optionsMap(), command.negatedOptionsMap())
                    .flatMap(options -> options.entrySet().stream())
                    .filter(option -> !option.getValue().hidden())
                    .map(Map.Entry::getKey)
                    .toList();
            return "Unknown option '" + name + "'." + suggestion(SpellingSuggestion.of(name, known));
        }

        /**
         * Reports an unexpected argument. A group that takes an argument itself may have taken a mistyped subcommand
         * for it.
         */
        private static String unexpectedArgument(CommandSpec command, String word) {
            if (command.subcommands().isEmpty()) {
                String taken = command.positionalParameters().stream()
                        .map(ArgSpec::paramLabel)
                        .collect(Collectors.joining(" "));
                return "Unexpected argument '" + word + "': '" + command.qualifiedName() + "' takes "
                        + (taken.isEmpty() ? "none" : "only " + taken) + ".";
            }
            Optional<String> mistaken = command.positionalParameters().stream()
                    .map(PositionalParamSpec::getValue)
                    .filter(Objects::nonNull)
                    .map(Object::toString)
                    .filter(value -> SpellingSuggestion.of(value, visibleCommands(command))
                            .isPresent())
                    .findFirst();
            return unknownCommand(command.commandLine(), mistaken.orElse(word));
        }

        private static String suggestion(Optional<String> near) {
            return near.map(word -> " Did you mean '" + word + "'?").orElse("");
        }
    }
}
