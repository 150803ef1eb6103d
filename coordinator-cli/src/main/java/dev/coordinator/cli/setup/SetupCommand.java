package dev.coordinator.cli.setup;

import com.google.protobuf.util.Values;
import dev.coordinator.cli.certs.CertificateAuthority;
import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommonOptions;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.setup.CaReplacement.CaStep;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.cli.setup.RevisionPush.PushReport;
import dev.coordinator.cli.setup.SetupFolder.WrittenRevision;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.cli.text.JsonObjectBuilder;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.common.text.RevisionHistory;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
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
                    + " the rest, and prints what to do next. It works offline. With --push, it also gives the new"
                    + " access rules and certificates to the running nodes.",
        },
        footer = {
            "",
            "  coordctl setup prod --node 10.0.0.1,10.0.0.2,10.0.0.3 --app orders",
            "  coordctl setup prod --app billing --push",
            "  coordctl setup prod --remove orders --app orders --push",
            "  coordctl setup prod --renew --push",
            "",
            "Keep the folder secret, and back it up: it has the CA's key and all tokens.",
            "",
            "Exit status of --push: 4 if a node doesn't respond, 5 if one refuses.",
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

    @Option(
            names = "--push",
            order = 8,
            description =
                    "Give the access rules and certificates to the running nodes. Needs pki/ca.key, but no quorum.")
    private boolean pushes;

    @Option(
            names = "--replace-ca",
            paramLabel = "STEP",
            order = 24,
            description = "Replace the CA without downtime. The steps are prepare, switch and finish.")
    private @Nullable String caStep;

    @Mixin
    private final RestoreRequest restore = new RestoreRequest();

    @Option(
            names = "--rebuild",
            order = 34,
            description = "Make a lost folder again, from the nodes' certificates and the connection files that you"
                    + " have put into DIR.")
    private boolean rebuilds;

    @Override
    public Integer call() {
        context.validateOutputFormat();
        CommonOptions.requireRange("--days", days, 1, MAX_DAYS);
        if (path.toString().equals("-") || (Files.exists(path) && !Files.isDirectory(path))) {
            throw new UsageException("DIR must be a folder, not '" + path + "'.");
        }
        try {
            return setUp(new SetupFolder(path)).code();
        } catch (FileSystemException failed) {
            context.printError(failed.getFile() + ": " + TextFiles.reason(failed) + ".");
        } catch (IOException | GeneralSecurityException failed) {
            context.printError(failed.getMessage() + ".");
        }
        return ExitStatus.FAILED.code();
    }

    private ExitStatus setUp(SetupFolder folder) throws IOException, GeneralSecurityException {
        Optional<CaStep> step = Optional.ofNullable(caStep).map(CaStep::parse);
        Inventory stored = rebuilds ? Inventory.empty() : folder.read();
        requireConsistentOptions(stored);
        if (step.isPresent()) {
            folder.caReplacement().requireInOrder(step.get());
        }
        Inventory planned =
                changes.applyTo(stored, restore.newClusterId(context.time().millis()));
        Inventory complete = rebuilds ? folder.rebuild(planned) : planned;
        Inventory changed = restore.backup().isPresent() ? complete.withAllAsFirstNodes() : complete;
        Inventory before = rebuilds ? changed : stored;
        RevisionHistory history = rebuilds ? RevisionHistory.NONE : folder.history(stored);
        List<InventoryNode> running =
                changed.nodes().stream().filter(before::hasInPlace).toList();
        if (pushes && running.isEmpty()) {
            throw new UsageException("--push would reach no node, because all are new or have moved. Leave it out, and"
                    + " install the node files.");
        }
        if (pushes && !isReadyToPush(folder, before, step)) {
            return ExitStatus.PRECONDITION;
        }

        issueCertificates(folder, before, changed, step);
        Instant expiry = folder.firstExpiry(changed);
        List<InventoryNode> recertified = folder.withNewCertificates(changed);
        WrittenRevision written = folder.write(before, changed, history);
        Inventory after = written.inventory();
        Optional<PushReport> pushed =
                pushes ? Optional.of(new RevisionPush(context, folder, after).pushTo(running)) : Optional.empty();
        if (pushed.filter(PushReport::isComplete).isPresent() && running.equals(after.nodes())) {
            folder.writeInventory(after.withoutFormerTokens());
        }

        SetupSteps steps = new SetupSteps(folder, before, after, context.layout());
        if (restore.backup().isPresent()) {
            steps.restore(restore.backup().get(), restore.installOptions());
        } else if (rebuilds) {
            steps.adoptRebuiltFolder(step);
        } else if (pushed.isEmpty() || pushed.get().hasReachedAny()) {
            steps.change(recertified, pushes, step);
        }
        print(written, expiry, summary(folder, before, after, written.files(), expiry), pushed, steps.lines());
        changes.warnings(before, after).forEach(context::printError);
        pushed.flatMap(report -> report.error(steps.setup() + " --push")).ifPresent(context::printError);
        return pushed.map(PushReport::status).orElse(ExitStatus.OK);
    }

    private void requireConsistentOptions(Inventory stored) {
        if (pushes && (restore.backup().isPresent() || rebuilds)) {
            throw new UsageException(
                    "--push can't be used with --restore or --rebuild. Those need `install` on each node.");
        }
        if (pushes && stored.isEmpty()) {
            throw new UsageException(
                    "--push changes a running cluster, and " + path + " has none. Check the folder's name.");
        }
        if (caStep != null && stored.isEmpty() && !rebuilds) {
            throw new UsageException("--replace-ca needs the folder of a cluster, and " + path + " has none.");
        }
        if (rebuilds && !changes.namesClusterId()) {
            throw new UsageException("--rebuild needs --cluster-id, with the cluster.id in a node's configuration.");
        }
    }

    /** A step of replacing the CA would lock out a node that has missed the previous one. */
    private boolean isReadyToPush(SetupFolder folder, Inventory before, Optional<CaStep> step)
            throws IOException, GeneralSecurityException {
        if (step.equals(Optional.of(CaStep.SWITCH)) && folder.caReplacement().isSwitching()) {
            return true; // The folder's certificates are half replaced. The nodes still check the finished revision.
        }
        CertificateAuthority unused = folder.signer(context.time().instant());
        if (step.filter(next -> next != CaStep.PREPARE && folder.caReplacement().isDue(next))
                .isEmpty()) {
            return true;
        }
        List<String> lagging = new RevisionPush(context, folder, before).nodesThatLag(before.nodes());
        if (!lagging.isEmpty()) {
            context.printError("Nothing was changed, because not all nodes have confirmed the previous step: "
                    + String.join(", ", lagging) + ". Use --push alone first.");
        }
        return lagging.isEmpty();
    }

    private void issueCertificates(SetupFolder folder, Inventory before, Inventory changed, Optional<CaStep> step)
            throws IOException, GeneralSecurityException {
        CaReplacement ca = folder.caReplacement();
        Instant now = context.time().instant();
        Duration lifetime = Duration.ofDays(days);
        if (step.equals(Optional.of(CaStep.SWITCH)) && ca.isDue(CaStep.SWITCH)) {
            ca.beginSwitch();
            folder.issue(changed, changed.nodes(), node -> false, now, lifetime);
            ca.endSwitch();
            return;
        }
        // Nodes pass on no keys. So a node that is down gets its certificate from the others only if it keeps its key.
        folder.issue(
                changed,
                renews ? changed.nodes() : folder.withoutCertificate(before, changed),
                node -> pushes && before.hasInPlace(node),
                now,
                lifetime);
        if (step.equals(Optional.of(CaStep.PREPARE))) {
            ca.prepare(now, SetupFolder.CA_LIFETIME);
        } else if (step.equals(Optional.of(CaStep.FINISH))) {
            ca.finish();
        }
    }

    private void print(
            WrittenRevision written, Instant expiry, String summary, Optional<PushReport> pushed, List<String> steps) {
        JsonObjectBuilder json = new JsonObjectBuilder()
                .with("clusterId", written.inventory().clusterId())
                .with(
                        "written",
                        Values.of(written.files().stream()
                                .map(file -> Values.of(file.toString()))
                                .toList()))
                .with("certificatesExpire", expiry.toString())
                .with("revision", written.inventory().revision());
        pushed.ifPresent(report -> json.with("nodes", report.json()));
        context.printResult(json.build(), () -> {
            context.printWrapped(summary);
            pushed.ifPresent(report -> report.print(context));
            context.print(steps);
        });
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
