package dev.coordinator.cli.backup;

import dev.coordinator.command.text.SanitizedText;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "verify",
        description = {
            "Verify a backup file, and show what it contains.",
            "Checks the format, all checksums, and what a restore requires. Needs no cluster.",
        },
        footer = {
            "",
            "  coordctl backup verify /backups/orders-monday.backup",
            "",
            "The exit status is 0 for a valid backup, and 1 for an invalid one.",
        })
public final class BackupVerifyCommand extends BackupFileCommand {

    @Override
    List<String> lines(VerifiedBackup backup) {
        List<String> lines = new ArrayList<>(context.layout().lines(SanitizedText.of(file + " is valid.")));
        lines.addAll(backup.describe(context.zone()).lines(context.layout()));
        return lines;
    }
}
