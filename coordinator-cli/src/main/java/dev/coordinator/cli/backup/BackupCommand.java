package dev.coordinator.cli.backup;

import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.CommandGroup;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.SanitizedText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import picocli.CommandLine.Command;

@Command(
        name = "backup",
        description = "Back up a cluster's state, verify a backup, or restore one.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "  coordctl backup save /backups/monday.backup",
            "  coordctl backup verify /backups/monday.backup",
        })
public final class BackupCommand extends CommandGroup {

    /** Prints why a file can't be read or written, and returns the exit status: a missing file is a usage error. */
    static ExitStatus reportError(CommandContext context, Path file, IOException failure, String consequence) {
        context.printError(SanitizedText.of(file + ": " + TextFiles.reason(failure)) + "." + consequence);
        return failure instanceof NoSuchFileException ? ExitStatus.USAGE : ExitStatus.FAILED;
    }
}
