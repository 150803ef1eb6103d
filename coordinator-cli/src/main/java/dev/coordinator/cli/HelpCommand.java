package dev.coordinator.cli;

import dev.coordinator.cli.Coordctl.ParseErrorMessages;
import dev.coordinator.command.Environment;
import dev.coordinator.command.UsageException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Command that shows the help. Picocli's own one would define {@code --help} a second time. */
@Command(
        name = "help",
        description = "List the commands, or show the help of one.",
        footer = {
            "",
            "  coordctl help pool set",
        })
final class HelpCommand implements Callable<Integer> {

    private final Environment environment;
    private final Supplier<CommandLine> root;

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The command to explain.")
    private List<String> path = List.of();

    HelpCommand(Environment environment, Supplier<CommandLine> root) {
        this.environment = environment;
        this.root = root;
    }

    @Override
    public Integer call() {
        CommandLine command = root.get();
        for (String name : path) {
            CommandLine group = command;
            command = group.getSubcommands().get(name);
            if (command == null) {
                throw new UsageException(ParseErrorMessages.unknownCommand(group, name));
            }
        }
        command.usage(environment.out());
        environment.out().flush();
        return 0;
    }
}
