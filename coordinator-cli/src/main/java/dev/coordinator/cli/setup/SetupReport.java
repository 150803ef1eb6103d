package dev.coordinator.cli.setup;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * What {@code coordctl setup} has changed, or would change in a dry run.
 *
 * @param written the files for machines
 * @param expiry when the first certificate of a node expires
 */
record SetupReport(
        SetupFolder folder,
        Inventory before,
        Inventory after,
        List<Path> written,
        Instant expiry,
        Optional<PushReport> pushed,
        boolean isDryRun) {

    /** @param pushes whether the operator has asked for a push. Otherwise what the nodes have only checked is no change */
    void print(CommandContext context, boolean pushes, boolean renewsItself, List<String> steps) {
        boolean changesNodes = pushed.filter(push ->
                        push.hasNews() && (isDryRun || !push.isCheck()) && (pushes || push.hasNodeWithOldCertificate()))
                .isPresent();
        JsonObjectBuilder json = new JsonObjectBuilder()
                .with("clusterId", after.clusterId())
                .withTexts("written", written)
                .with("certificatesExpire", expiry.toString())
                .with("revision", after.revision())
                .with("changed", !written.isEmpty() || changesNodes)
                .with("dryRun", isDryRun);
        pushed.ifPresent(report -> json.with("nodes", report.json()));
        context.printResult(json.build(), () -> {
            context.printWrapped(isDryRun ? summaryOfDryRun() : summary(renewsItself));
            if (isDryRun) {
                context.print(written.stream().map(file -> "  " + file).toList());
            }
            pushed.ifPresent(report -> report.print(context));
            context.print(steps);
        });
    }

    private String summaryOfDryRun() {
        return "Dry run: nothing was changed. The cluster would have " + size() + ". "
                + (written.isEmpty() ? "All files are up to date." : "These files would be written:");
    }

    private String summary(boolean renewsItself) {
        return (written.isEmpty()
                        ? "Nothing has changed in "
                        : "Wrote " + Formats.count(written.size(), "file") + " to ")
                + folder.path() + ". The cluster has " + size()
                + (renewsItself
                        ? ". The certificates are valid until "
                        : ". Renew the certificates with --renew before ")
                + expiry.atOffset(ZoneOffset.UTC).toLocalDate() + "."
                + (before.isEmpty()
                        ? " Keep this folder secret, and never copy the CA's key, " + folder.caKey() + ", to a node."
                        : "");
    }

    private String size() {
        return Formats.count(after.nodes().size(), "node") + " and "
                + Formats.count(after.callers().size(), "caller");
    }
}
