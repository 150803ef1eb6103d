package dev.coordinator.cli.backup;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Parameters;

/** Command that verifies a file, and prints text about it if it is valid. */
abstract class BackupFileCommand extends CliCommand {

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
            return BackupCommand.reportError(context, file, failed, "").code();
        }
    }

    /** A file of that name takes precedence. */
    private boolean isStandardInput() {
        return file.toString().equals("-") && !Files.exists(file);
    }

    abstract List<String> lines(VerifiedBackup backup);
}
