package dev.coordinator.cli.backup;

import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.command.CommandGroup;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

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

    /** Command that verifies a file, and prints text about it if it is valid. */
    abstract static class BackupFileCommand extends CliCommand {

        @Parameters(paramLabel = "FILE", description = "The backup file, or - for standard input.")
        Path file = Path.of("");

        @Override
        public final Integer call() {
            context.validateOutputFormat();
            try {
                VerifiedBackup backup = VerifiedBackup.verify(isStandardInput() ? Path.of("/dev/stdin") : file);
                context.printResult(backup.header(), lines(backup));
                return ExitStatus.OK.code();
            } catch (IOException failed) {
                return reportError(context, file, failed, "").code();
            }
        }

        /** A file of that name takes precedence. */
        private boolean isStandardInput() {
            return file.toString().equals("-") && !Files.exists(file);
        }

        abstract List<String> lines(VerifiedBackup backup);
    }
}
