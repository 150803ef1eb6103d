package dev.coordinator.cli.setup;

import com.google.common.annotations.VisibleForTesting;
import dev.coordinator.cli.certs.CertificateAuthority;
import dev.coordinator.cli.setup.CaReplacement.CaStep;
import dev.coordinator.cli.setup.CertificateOptions.RenewalPlan;
import dev.coordinator.cli.setup.Inventory.InventoryCaller;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.cli.setup.RestoreRequest.PreparedRestore;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.v1.BackupTokens;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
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
            "  coordctl setup prod --new-token orders --push",
            "  coordctl setup prod --renew-if-due",
            "",
            "Keep the folder secret, and back it up: it has the CA's key and all tokens.",
            "",
            "Exit status of --push: 4 if a node doesn't respond or is busy, 5 if one refuses.",
        })
public final class SetupCommand extends CliCommand {

    /** Stands for the certificates that a dry run doesn't issue, so that its revision gets a new number too. */
    private static final String UNISSUED = "certificates of a dry run";

    @Parameters(paramLabel = "DIR", description = "Folder of the cluster's files; created if it does not exist.")
    private Path path = Path.of("");

    @Mixin
    private final InventoryOptions changes = new InventoryOptions();

    @Mixin
    private final CertificateOptions certificates = new CertificateOptions();

    @Option(
            names = "--push",
            order = 8,
            description =
                    "Give the access rules and certificates to the running nodes. Needs pki/ca.key, but no quorum.")
    private boolean pushes;

    @Option(
            names = "--dry-run",
            order = 9,
            description = "Say what would change, but change nothing. With --push, the nodes check the change too.")
    private boolean isDryRun;

    @Mixin
    private final RestoreRequest restore = new RestoreRequest();

    @Option(
            names = "--rebuild",
            order = 34,
            description = "Make a lost folder again, from the nodes' certificates and the connection files that you"
                    + " have put into DIR.")
    private boolean rebuilds;

    private final BiFunction<CommandContext, String, PushTransport> transports;

    public SetupCommand() {
        this(PushTransport::overTls);
    }

    /** @param transports creates one that trusts the given CAs */
    @VisibleForTesting
    SetupCommand(BiFunction<CommandContext, String, PushTransport> transports) {
        this.transports = transports;
    }

    /**
     * A change that has passed all checks of the folder and the options.
     *
     * @param before the folder as it is, with the revocations of a restored backup
     * @param changed the new inventory, without its number
     * @param running the nodes that a push can reach at the addresses of the folder
     * @param toCertify the nodes that get a new certificate
     * @param warnings about tokens that stop working
     * @param isOnlyRenewal whether this is the command of a timer. It changes the dates of certificates, or else nothing
     * @param presentRevision for that command: the number of what the folder has before a renewal, with any edits
     */
    private record SetupPlan(
            FolderRevision before,
            Inventory changed,
            List<InventoryNode> running,
            List<InventoryNode> toCertify,
            RenewalPlan renewal,
            List<String> warnings,
            boolean isOnlyRenewal,
            int presentRevision) {

        boolean hasUnpushedChange(PushReport check) {
            return isOnlyRenewal && check.hasUnpushedChange(presentRevision);
        }
    }

    @Override
    public Integer call() {
        context.validateOutputFormat();
        certificates.validate();
        if (path.toString().equals("-") || (Files.exists(path) && !Files.isDirectory(path))) {
            throw new UsageException("DIR must be a folder, not '" + path + "'.");
        }
        SetupFolder folder = new SetupFolder(path);
        try {
            if (isDryRun) {
                return preview(folder, plan(folder)).code();
            }
            if (!folder.hasInventory()) {
                SetupPlan _ = plan(folder); // A mistake must leave no folder and no lock behind.
            }
            try (Closeable _ = FolderLock.acquire(path, context.time(), context::printNotice);
                    Closeable _ = FolderOwnership.keep(path)) {
                folder.excludeFromGitIfNew();
                return apply(folder, plan(folder)).code();
            }
        } catch (FileSystemException failed) {
            context.printError(failed.getFile() + ": " + TextFiles.reason(failed) + ".");
        } catch (IOException | GeneralSecurityException failed) {
            context.printError(failed.getMessage() + ".");
        }
        return ExitStatus.FAILED.code();
    }

    private boolean connects() {
        return pushes || certificates.renewsIfDue();
    }

    /** Changes nothing. */
    private SetupPlan plan(SetupFolder folder) throws IOException {
        Optional<CaStep> step = certificates.caStep();
        Inventory stored = rebuilds ? Inventory.empty() : folder.read();
        requireConsistentOptions(stored);
        if (step.isPresent()) {
            folder.caReplacement().requireInOrder(step.get());
        }
        Optional<PreparedRestore> restored = restore.prepare(context.time().millis());
        BackupTokens ofBackup = restored.map(PreparedRestore::tokens).orElse(BackupTokens.getDefaultInstance());
        FolderRevision present = folder.revisionOf(stored).withRevoked(ofBackup.getRevokedList());
        Inventory asked = changes.applyTo(
                stored,
                restored.map(PreparedRestore::clusterId),
                present.removals().names());
        Inventory complete = rebuilds ? folder.rebuild(asked) : asked;
        Inventory safe = complete.without(present.removals().tokens());
        Inventory changed = restored.isPresent() ? safe.withAllAsFirstNodes() : safe;
        FolderRevision before =
                rebuilds ? new FolderRevision(changed, RevisionHistory.NONE, present.removals()) : present;
        List<InventoryNode> running =
                changed.nodes().stream().filter(before.inventory()::hasInPlace).toList();
        if (connects() && running.isEmpty()) {
            throw new UsageException("--push would reach no node, because all are new or have moved. Leave it out, and"
                    + " install the node files.");
        }
        RenewalPlan renewal = certificates.plan(folder, stored, context.time().instant());
        List<InventoryNode> toCertify = renewal.renews() || isDue(folder, CaStep.SWITCH)
                ? changed.nodes()
                : folder.withoutCertificate(before.inventory(), changed);
        List<String> warnings =
                stored.isEmpty() ? List.of() : tokenWarnings(complete, changed, restored, present.removals());
        boolean isOnlyRenewal = certificates.renewsIfDue()
                && !pushes
                && asked.nodes().equals(stored.nodes())
                && Set.copyOf(asked.callers()).equals(Set.copyOf(stored.callers()))
                && asked.allAliases().equals(stored.allAliases());
        int presentRevision = isOnlyRenewal
                ? before.followedBy(changed, folder.certificatesOf(changed))
                        .inventory()
                        .revision()
                : stored.revision();
        return new SetupPlan(before, changed, running, toCertify, renewal, warnings, isOnlyRenewal, presentRevision);
    }

    private void requireConsistentOptions(Inventory stored) {
        String option = pushes ? "--push" : "--renew-if-due";
        if (connects() && (restore.backup().isPresent() || rebuilds)) {
            throw new UsageException(
                    option + " can't be used with --restore or --rebuild. Those need `install` on each node.");
        }
        if (connects() && stored.isEmpty()) {
            throw new UsageException(
                    option + " changes a running cluster, and " + path + " has none. Check the folder's name.");
        }
        if (certificates.caStep().isPresent() && stored.isEmpty() && !rebuilds) {
            throw new UsageException("--replace-ca needs the folder of a cluster, and " + path + " has none.");
        }
        if (rebuilds && !changes.namesClusterId()) {
            throw new UsageException("--rebuild needs --cluster-id, with the cluster.id in a node's configuration.");
        }
    }

    /** @param safe the inventory that was {@code asked} for, without revoked tokens */
    private static List<String> tokenWarnings(
            Inventory asked, Inventory safe, Optional<PreparedRestore> restored, Removals removals) {
        List<String> replaced = asked.callers().stream()
                .filter(caller ->
                        !safe.caller(caller.name()).orElseThrow().token().equals(caller.token()))
                .map(InventoryCaller::name)
                .toList();
        List<String> warnings = new ArrayList<>();
        if (!replaced.isEmpty()) {
            warnings.add("Warning: this folder was outdated, and had revoked tokens for " + String.join(", ", replaced)
                    + ". Each has a new token now, so hand out its new connection file: its present one stops working. If a"
                    + " caller was meant to be gone, use --remove NAME.");
        }
        restored.flatMap(PreparedRestore::clockWarning).ifPresent(warnings::add);
        restored.ifPresent(backup -> warnings.addAll(backup.warnings(safe, removals.tokens(), replaced)));
        return warnings;
    }

    /** Whether the operator has asked for this step of replacing the CA, and it is still to be done. */
    private boolean isDue(SetupFolder folder, CaStep step) {
        return certificates.caStep().equals(Optional.of(step))
                && folder.caReplacement().isDue(step);
    }

    private ExitStatus apply(SetupFolder folder, SetupPlan plan) throws IOException, GeneralSecurityException {
        if (connects() && !isReadyToPush(folder, plan.before())) {
            return ExitStatus.PRECONDITION;
        }
        Map<Path, String> replaced = plan.isOnlyRenewal() ? folder.saveCertificates(plan.toCertify()) : Map.of();
        issueCertificates(folder, plan);
        Instant expiry = expiryOf(folder, plan.changed().nodes()).orElseThrow();
        List<InventoryNode> recertified = folder.withNewCertificates(plan.changed());
        FolderRevision next = plan.before().followedBy(plan.changed(), folder.certificatesOf(plan.changed()));
        Inventory before = plan.before().inventory();
        Inventory after = next.inventory();
        Optional<PushReport> checked =
                plan.isOnlyRenewal() ? Optional.of(pushOf(folder, next).check(plan.running(), true)) : Optional.empty();
        if (checked.filter(check -> check.isRefused() || plan.hasUnpushedChange(check))
                .isPresent()) {
            folder.restore(replaced);
            Instant oldExpiry = expiryOf(folder, before.nodes()).orElseThrow();
            SetupReport unchanged = new SetupReport(folder, before, before, List.of(), oldExpiry, checked, false);
            return report(plan, unchanged, new SetupSteps(folder, before, before, context.layout()));
        }
        List<Path> written = folder.write(before, next);
        folder.updateBrowserRoot(after);
        Optional<PushReport> pushed = connects() ? Optional.of(push(folder, plan, next, checked)) : Optional.empty();
        if (pushed.filter(PushReport::isConfirmedByAll).isPresent()
                && plan.running().equals(after.nodes())) {
            folder.writeInventory(after.withoutFormerTokens());
        }

        SetupSteps steps = new SetupSteps(folder, before, after, context.layout());
        if (restore.backup().isPresent()) {
            steps.restore(
                    restore.backup().get(),
                    restore.installOptions(),
                    plan.warnings().isEmpty());
        } else if (rebuilds) {
            steps.adoptRebuiltFolder(certificates.caStep());
        } else if (pushed.isEmpty() || pushed.get().hasReachedAny()) {
            steps.change(recertified, connects(), certificates.caStep());
        }
        return report(plan, new SetupReport(folder, before, after, written, expiry, pushed, false), steps);
    }

    /** {@code --renew-if-due} alone pushes nothing on a day when all nodes have their certificates. */
    private PushReport push(SetupFolder folder, SetupPlan plan, FolderRevision next, Optional<PushReport> earlierCheck)
            throws IOException, GeneralSecurityException {
        RevisionPush push = pushOf(folder, next);
        PushReport checked =
                earlierCheck.isPresent() ? earlierCheck.get() : push.check(plan.running(), isForCertificates(plan));
        return wantsPush(plan) || checked.hasNodeWithOldCertificate() ? push.install(checked) : checked;
    }

    private boolean wantsPush(SetupPlan plan) {
        return pushes
                || plan.renewal().renews()
                || !plan.changed().equals(plan.before().inventory());
    }

    private boolean isForCertificates(SetupPlan plan) {
        return plan.renewal().renews()
                || certificates.renewsIfDue()
                || certificates.caStep().isPresent();
    }

    private RevisionPush pushOf(SetupFolder folder, FolderRevision revision)
            throws IOException, GeneralSecurityException {
        return new RevisionPush(context, transports.apply(context, folder.trustedCas()), folder, revision);
    }

    /** The nodes check the new rules with their present certificates. */
    private ExitStatus preview(SetupFolder folder, SetupPlan plan) throws IOException, GeneralSecurityException {
        if (connects() && !isReadyToPush(folder, plan.before())) {
            return ExitStatus.PRECONDITION;
        }
        Instant now = context.time().instant();
        Inventory before = plan.before().inventory();
        boolean isNew = before.isEmpty() && !rebuilds;
        if (!isNew && !plan.toCertify().isEmpty() && !isDue(folder, CaStep.SWITCH)) {
            folder.requireIssuer(now);
        }
        boolean changesCas = isNew || Stream.of(CaStep.values()).anyMatch(step -> isDue(folder, step));
        boolean changesCertificates = changesCas || !plan.toCertify().isEmpty();
        FolderRevision next = plan.before()
                .followedBy(plan.changed(), changesCertificates ? UNISSUED : folder.certificatesOf(plan.changed()));
        List<InventoryNode> kept = new ArrayList<>(plan.changed().nodes());
        kept.removeAll(plan.toCertify());
        Instant expiry = expiryOf(folder, kept)
                .orElse(now.plus(plan.renewal().lifetime()).truncatedTo(ChronoUnit.SECONDS));
        Optional<PushReport> checked = connects()
                ? Optional.of(pushOf(folder, next).check(plan.running(), isForCertificates(plan)))
                : Optional.empty();
        List<Path> files = folder.filesToWrite(next, changesCertificates, changesCas);
        return report(
                plan,
                new SetupReport(folder, before, next.inventory(), files, expiry, checked, true),
                new SetupSteps(folder, before, next.inventory(), context.layout()));
    }

    private static Optional<Instant> expiryOf(SetupFolder folder, List<InventoryNode> nodes) throws IOException {
        return folder.firstToExpire(nodes).map(first -> first.getNotAfter().toInstant());
    }

    private ExitStatus report(SetupPlan plan, SetupReport report, SetupSteps steps) {
        report.print(context, wantsPush(plan), certificates.renewsIfDue(), steps.lines());
        if (report.pushed().filter(plan::hasUnpushedChange).isPresent()) {
            context.printError(
                    "Nothing was changed, because the folder has a change that no node has yet. --renew-if-due"
                            + " only renews, and fails until that change is pushed. If it is right, run: "
                            + steps.setup() + " --push");
            return ExitStatus.PRECONDITION;
        }
        changes.warnings(report.before(), report.after()).forEach(context::printError);
        plan.warnings().forEach(context::printError);
        report.pushed().flatMap(push -> push.error(steps.setup() + " --push")).ifPresent(context::printError);
        plan.renewal().obstacle().ifPresent(context::printError);
        return plan.renewal().obstacle().isPresent()
                ? ExitStatus.PRECONDITION
                : report.pushed().map(PushReport::status).orElse(ExitStatus.OK);
    }

    /** A step of replacing the CA would lock out a node that has missed the previous one. */
    private boolean isReadyToPush(SetupFolder folder, FolderRevision before)
            throws IOException, GeneralSecurityException {
        if (isDue(folder, CaStep.SWITCH) && folder.caReplacement().isSwitching()) {
            return true; // The folder's certificates are half replaced. The nodes still check the finished revision.
        }
        CertificateAuthority _ = folder.signer(context.time().instant());
        if (!isDue(folder, CaStep.SWITCH) && !isDue(folder, CaStep.FINISH)) {
            return true;
        }
        List<String> lagging =
                pushOf(folder, before).nodesThatLag(before.inventory().nodes());
        if (!lagging.isEmpty()) {
            context.printError("Nothing was changed, because not all nodes have confirmed the previous step: "
                    + String.join(", ", lagging) + ". Use --push alone first.");
        }
        return lagging.isEmpty();
    }

    private void issueCertificates(SetupFolder folder, SetupPlan plan) throws IOException, GeneralSecurityException {
        CaReplacement ca = folder.caReplacement();
        Instant now = context.time().instant();
        Duration lifetime = plan.renewal().lifetime();
        if (isDue(folder, CaStep.SWITCH)) {
            ca.beginSwitch();
            folder.issue(plan.changed(), plan.toCertify(), _ -> false, now, lifetime);
            ca.endSwitch();
            return;
        }
        // Nodes pass on no keys. So a node that is down gets its certificate from the others only if it keeps its key.
        folder.issue(
                plan.changed(),
                plan.toCertify(),
                node -> connects() && plan.running().contains(node),
                now,
                lifetime);
        if (certificates.caStep().equals(Optional.of(CaStep.PREPARE))) {
            ca.prepare(now, SetupFolder.CA_LIFETIME);
        } else if (certificates.caStep().equals(Optional.of(CaStep.FINISH))) {
            ca.finish();
        }
    }
}
