package dev.coordinator.cli.certs;

import com.google.protobuf.util.Values;
import dev.coordinator.cli.certs.Inventory.InventoryNode;
import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommonOptions;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.cli.text.JsonObjectBuilder;
import dev.coordinator.client.internal.TextFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "setup",
        description = {
            "Prepare a secure cluster: write one file for each machine.",
            "",
            "NAME.node has a node's configuration, certificate and access rules; `coordinator-server install` installs"
                    + " it. NAME.connection has the endpoints, the CA and the token of an operator or an application.",
            "",
            "Run it again on the same folder to add or remove something, or to renew the certificates. It keeps all"
                    + " the rest, and prints what to do next. It works offline.",
        },
        footer = {
            "",
            "  coordctl setup prod --node 10.0.0.1,10.0.0.2,10.0.0.3 --app orders",
            "  coordctl setup prod --app billing",
            "  coordctl setup prod --renew",
            "",
            "Keep the folder secret, and back it up: it has the CA's key and all tokens.",
        })
public final class SetupCommand extends CliCommand {

    private static final int MAX_DAYS = 3650;

    @Parameters(paramLabel = "DIR", description = "Folder of the cluster's files; created if it does not exist.")
    private Path path = Path.of("");

    @Mixin
    private final InventoryOptions changes = new InventoryOptions();

    @Option(names = "--renew", order = 6, description = "Issue new certificates for all nodes.")
    private boolean renews;

    @Option(
            names = "--days",
            paramLabel = "N",
            order = 7,
            description = "Validity of new certificates in days. Default: ${DEFAULT-VALUE}.")
    private int days = 365;

    @Override
    public Integer call() {
        context.validateOutputFormat();
        CommonOptions.requireRange("--days", days, 1, MAX_DAYS);
        if (path.toString().equals("-") || (Files.exists(path) && !Files.isDirectory(path))) {
            throw new UsageException("DIR must be a folder, not '" + path + "'.");
        }
        try {
            setUp(new SetupFolder(path));
            return ExitStatus.OK.code();
        } catch (FileSystemException failed) {
            context.printError(failed.getFile() + ": " + TextFiles.reason(failed) + ".");
        } catch (IOException | GeneralSecurityException failed) {
            context.printError(failed.getMessage() + ".");
        }
        return ExitStatus.FAILED.code();
    }

    private void setUp(SetupFolder folder) throws IOException, GeneralSecurityException {
        Inventory before = folder.read();
        Inventory changed = changes.applyTo(before);
        List<InventoryNode> uncertified = renews ? changed.nodes() : folder.withoutCertificate(before, changed);
        folder.issue(uncertified, before.isEmpty(), context.time().instant(), Duration.ofDays(days));
        Inventory after = changed.equals(before) && uncertified.isEmpty() ? before : changed.nextRevision();
        Instant expiry = folder.firstExpiry(after);
        List<Path> written = folder.write(before, after);

        boolean hasNewCertificates = uncertified.stream().anyMatch(before.nodes()::contains);
        List<String> steps = SetupSteps.of(folder, before, after, hasNewCertificates, context.layout());
        context.printResult(
                new JsonObjectBuilder()
                        .with("clusterId", after.clusterId())
                        .with(
                                "written",
                                Values.of(written.stream()
                                        .map(file -> Values.of(file.toString()))
                                        .toList()))
                        .with("certificatesExpire", expiry.toString())
                        .build(),
                () -> {
                    context.printWrapped(summary(folder, before, after, written, expiry));
                    context.print(steps);
                });
        if (after.nodes().size() % 2 == 0 && !after.nodes().equals(before.nodes())) {
            context.printError(after.nodes().size() + " nodes tolerate no more failures than "
                    + (after.nodes().size() - 1) + ". Use three or five.");
        }
    }

    private String summary(SetupFolder folder, Inventory before, Inventory after, List<Path> written, Instant expiry) {
        return (written.isEmpty()
                        ? "Nothing has changed in "
                        : "Wrote " + Formats.count(written.size(), "file") + " to ")
                + path + ". The cluster has " + Formats.count(after.nodes().size(), "node") + " and "
                + Formats.count(after.callers().size(), "caller") + ". Renew the certificates with --renew before "
                + expiry.atOffset(ZoneOffset.UTC).toLocalDate() + "."
                + (before.isEmpty()
                        ? " Keep this folder secret, and never copy the CA's key, " + folder.caKey() + ", to a node."
                        : "");
    }
}
