package dev.coordinator.cli;

import dev.coordinator.command.PrivateFiles;
import dev.coordinator.command.UnsupportedSystemException;
import dev.coordinator.common.io.OperatingSystem;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/** Execution of a command only on an operating system that supports it. Help works everywhere. */
record SystemRequirements(OperatingSystem system) implements IExecutionStrategy {

    private static final Set<String> WITH_SECRET_FOLDER = Set.of("setup", "certs");

    @Override
    public int execute(ParseResult parsed) {
        Integer statusOfHelp = CommandLine.executeHelpRequest(parsed);
        if (statusOfHelp != null) {
            return statusOfHelp;
        }
        if (system != OperatingSystem.LINUX && parsed.hasSubcommand()) {
            try {
                requirePortable(parsed.subcommand());
            } catch (UnsupportedSystemException refusal) {
                throw new ExecutionException(parsed.commandSpec().commandLine(), refusal.toString(), refusal);
            }
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private void requirePortable(ParseResult command) {
        String name = command.commandSpec().name();
        boolean onlyReadsCrontab = name.equals("cron") && command.matchedOptionValue("--check", false);
        if (CommandTopic.HOST.commands().contains(name) && !onlyReadsCrontab) {
            throw new UnsupportedSystemException("'coordctl " + name + "' needs Linux.");
        }
        if (system == OperatingSystem.WINDOWS && name.equals("top")) {
            throw new UnsupportedSystemException(
                    "'coordctl top' needs Linux or macOS; use the web console or 'coordctl watch'.");
        }
        if (WITH_SECRET_FOLDER.contains(name)) {
            PrivateFiles.requireSupport(system);
        }
    }
}
