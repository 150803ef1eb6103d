package dev.coordinator.cli;

import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.text.JsonObjectBuilder;
import picocli.CommandLine.Command;

@Command(
        name = "version",
        description = "Show the version of coordctl. 'coordctl status' shows the versions of the nodes.",
        footer = {
            "",
            "  coordctl version",
        })
final class VersionCommand extends CliCommand {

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
