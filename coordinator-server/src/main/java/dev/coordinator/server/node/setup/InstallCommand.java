package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;
import static dev.coordinator.server.node.setup.NodeInstallPlanner.refusal;
import static dev.coordinator.server.node.setup.NodeInstallPlanner.restoreTime;

import dev.coordinator.common.backup.RestoredClusterId;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.io.OperatingSystem;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.runtime.StartupChecks;
import dev.coordinator.server.node.setup.InstallFacts.FoundData;
import dev.coordinator.server.node.setup.InstallFacts.InstalledNode;
import dev.coordinator.server.node.setup.InstallFacts.PemText;
import dev.coordinator.server.node.setup.InstallPlan.CreateNode;
import dev.coordinator.server.node.setup.InstallPlan.UpdateNode;
import dev.coordinator.server.node.setup.NodeInstallPlanner.NodeInstallRequest;
import dev.coordinator.server.node.setup.RecoverCommand.ClusterIdConfirmation;
import dev.coordinator.server.node.setup.Restore.RestoreOptions;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.revision.InstalledAccessRules;
import dev.coordinator.server.revision.ManagedFiles;
import dev.coordinator.server.tls.TlsFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Installs the file that {@code coordctl setup} has written for a node, and starts the node. */
@CommandLine.Command(
        name = "install",
        description = {
            "Install a node from its file of `coordctl setup`, and start it.",
            "",
            "The first time, this configures the node. From the archive, it also creates",
            "the user and the systemd unit. Later it replaces the certificates and access",
            "rules, which the running node reloads. It restarts the node only for a new",
            "address or site. It refuses the file of another node or cluster, and one from",
            "an outdated copy of the folder."
        },
        footer = {
            "",
            "  sudo coordinator-server install n1.node",
            "  sudo coordinator-server install n1.node --restore monday.backup"
        })
public final class InstallCommand extends NodeCommand {

    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final String ACCESS = "access.yaml";

    @CommandLine.Parameters(paramLabel = "FILE", description = "The node's file.")
    private Path source = Path.of("");

    @CommandLine.Option(
            names = "--join",
            description = "The node has lost its data: it joins the running cluster as a new voter.")
    private boolean join;

    @CommandLine.Option(
            names = "--new-cluster",
            description = "The cluster has never run, although `coordctl setup` has added or removed nodes since.")
    private boolean isNewCluster;

    @CommandLine.Option(
            names = "--restore",
            paramLabel = "BACKUP",
            description = "Start with the data of this backup, after `coordctl setup DIR --restore BACKUP`.")
    private @Nullable Path backup;

    @CommandLine.Mixin
    private RestoreOptions restoreOptions = new RestoreOptions();

    @CommandLine.Mixin
    private ClusterIdConfirmation confirmation = new ClusterIdConfirmation();

    @CommandLine.Option(
            names = "--listen",
            paramLabel = "ADDRESS",
            description = "Listen here instead of on the node's address, for example behind NAT. 0.0.0.0 means all"
                    + " addresses, also those of IPv6.")
    private @Nullable String listen;

    @CommandLine.Option(
            names = "--readdress",
            description = "Half of the nodes or more have moved: also do the work of `readdress`.")
    private boolean readdresses;

    @CommandLine.Option(
            names = "--overwrite",
            description = "Replace the access rules even if they were edited on this machine, or FILE doesn't descend"
                    + " from them. A revoked token is refused even then.")
    private boolean overwrite;

    @CommandLine.Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Write this configuration instead of ${DEFAULT-VALUE}, and leave systemd alone.")
    private Path config = NodeConfigurator.DEFAULT_CONFIG_FILE;

    @CommandLine.Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of a new node. Default: /var/lib/coordinator/ID.")
    private @Nullable Path data;

    @CommandLine.Option(
            names = "--dry-run",
            description = "Make the checks and say what would change, but change nothing.")
    private boolean isDryRun;

    @CommandLine.Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "text or json. With json, the text goes to standard error.")
    private String output = "text";

    @Override
    public Integer call() throws Exception {
        LoggingSetup.applyToCommand();
        if (OperatingSystem.current() != OperatingSystem.LINUX) {
            throw usage("'install' needs Linux.");
        }
        if (!List.of("text", "json").contains(output)) {
            throw usage("--output must be text or json, not '" + output + "'.");
        }
        PrintWriter result = out();
        if (output.equals("json")) {
            spec.commandLine().setOut(err());
        }
        InstallReport report = installAndStart(out());
        if (output.equals("json")) {
            result.println(report.json());
        } else if (isDryRun) {
            report.linesOfDryRun().forEach(result::println);
        }
        result.flush();
        return ServerExitStatus.OK;
    }

    private InstallReport installAndStart(PrintWriter out) throws Exception {
        NodeFile file = read();
        config = config.toAbsolutePath();
        Optional<SystemService> service = config.equals(NodeConfigurator.DEFAULT_CONFIG_FILE)
                ? Optional.of(SystemService.ofThisMachine(environment(), out, time()))
                : Optional.empty();
        NodeFileSettings settings = new NodeFileSettings(file, source.toString(), listen, InetAddress::getAllByName);
        requireConsistentOptions(file);
        NodeInstallPlanner planner = new NodeInstallPlanner(file, request(), settings);
        boolean isConfigured = Files.exists(config) && !NodeConfigurator.isAsInstalled(config);
        if (isConfigured) {
            planner.requireSameNode(
                    ConfigurationText.of(config), Files.exists(request().ca()));
        }
        InstallPlan plan;
        InstalledFiles installed;
        try (Closeable _ = isConfigured ? managedFiles(load()).lockIfEverLocked() : () -> {}) {
            InstallFacts facts = isConfigured ? factsOfInstalledNode() : factsOfNewMachine(file);
            plan = planner.plan(facts, time().instant());
            if (service.isPresent() && !isDryRun) {
                service.get().prepare();
            }
            installed = carryOut(plan, facts, file, settings);
        }
        plan.warnings().forEach(err()::println);
        settings.notes().forEach(out::println);
        NextStep next = installed.next();
        NodeConfiguration loaded = isDryRun ? installed.draft() : load();
        if (readdresses && !isDryRun) {
            ReaddressCommand.readdress(loaded, spec);
        }
        boolean isRunning = next != NextStep.START_AND_ADD && isRunning(loaded);
        boolean reloads = next == NextStep.RELOAD && isRunning;
        InstallReport report =
                new InstallReport(file, isDryRun, installed.written(), plan.callers(), !reloads && service.isPresent());
        if (isDryRun) {
            return report;
        }
        if (reloads) {
            out.println("The node is running, and reloads changed files within a few seconds.");
        } else if (service.isPresent()) {
            service.get().start();
        } else {
            out.println((isRunning ? "Restart" : "Start") + " the node: coordinator-server --config " + config);
        }
        if (next == NextStep.START_AND_ADD) {
            out.println("Then, as an operator: "
                    + (join ? JoinCommand.replaceCommand(loaded) : JoinCommand.addCommand(loaded)));
        }
        out.println(source + " contains the node's private key, and is no longer needed here. Delete it.");
        return report;
    }

    private NodeInstallRequest request() {
        return new NodeInstallRequest(source, config, Optional.ofNullable(backup), join, isNewCluster, overwrite);
    }

    private InstallFacts factsOfNewMachine(NodeFile file) throws IOException {
        return new InstallFacts(
                Optional.empty(),
                FoundData.read(NodeConfigurator.newDataDirectory(file.node(), data)),
                InstalledAccessRules.read(request().access()));
    }

    private InstallFacts factsOfInstalledNode() throws IOException {
        NodeConfiguration loaded = load();
        ManagedFiles files = managedFiles(loaded);
        InstalledNode node = new InstalledNode(
                ConfigurationText.of(config),
                loaded.cluster().id(),
                loaded.cluster().nodes(),
                loaded.api().access(),
                pemText(files.tls().authorities().orElseThrow().path()),
                pemText(files.tls().certificate().path()),
                isRunning(loaded));
        return new InstallFacts(Optional.of(node), FoundData.read(files.dataDirectory()), files.rules());
    }

    /** A missing or damaged file is no failure here, because {@code install} may be about to replace it. */
    private static PemText pemText(Path file) throws IOException {
        byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        return new PemText(file.toString(), new String(content, StandardCharsets.UTF_8));
    }

    /** Tells the node how far it may trust the revision that it now has. */
    private void recordInData(NodeFile file, boolean wasConfigured) throws IOException {
        ManagedFiles written = managedFiles(load());
        written.discardPending(overwrite);
        if (wasConfigured && overwrite) {
            written.confirm();
        } else if (wasConfigured ? written.isUnconfirmed() : backup == null) {
            written.markUnconfirmed(file.history());
        }
    }

    /**
     * The result of writing the node's files, or of a dry run.
     *
     * @param draft the new configuration, but with the temporary names of its files
     */
    private record InstalledFiles(NextStep next, NodeConfiguration draft, List<Path> written) {}

    /** What the node needs after its files are written. */
    private enum NextStep {
        RELOAD,
        START,
        START_AND_ADD
    }

    /** Checks the new files as a node would, and writes them unless this is a dry run. */
    private InstalledFiles carryOut(InstallPlan plan, InstallFacts facts, NodeFile file, NodeFileSettings settings)
            throws IOException, InterruptedException {
        boolean isConfigured = facts.node().isPresent();
        Path unpacked = Files.createTempDirectory("coordinator-install");
        try {
            unpack(file, facts.rules(), unpacked);
            InstalledFiles installed;
            if (plan.step() instanceof CreateNode step) {
                installed = create(plan, step, file, settings, unpacked, isConfigured);
            } else if (plan.step() instanceof UpdateNode step) {
                installed = update(plan, step, file, unpacked, facts.data().directory());
            } else {
                throw new IllegalStateException("unknown step: " + plan.step());
            }
            if (!isDryRun) {
                if (!plan.replacesRules()) {
                    write(request().offeredAccess(), Files.readString(unpacked.resolve(ACCESS)));
                }
                recordInData(file, isConfigured);
            }
            return installed;
        } finally {
            DurableFiles.deleteRecursively(unpacked);
        }
    }

    private void requireConsistentOptions(NodeFile file) throws CommandException {
        if (backup != null && (join || readdresses)) {
            throw usage("--restore creates a new cluster, so it excludes --join and --readdress.");
        }
        restoreOptions.requireBackupIfGiven(backup);
        if (backup != null && RestoredClusterId.parse(file.clusterId()).isEmpty()) {
            throw usage(source + " is not the file of a restored cluster. On your own machine, run: coordctl setup DIR"
                    + " --restore " + backup.getFileName() + restoreOptions.text() + ". Then copy the file again.");
        }
    }

    /** A repeated {@code --restore} succeeds only if the first one did. */
    private void requireRestoredFrom(Path given, NodeConfiguration installed) throws IOException {
        Path directory = installed.node().dataDir();
        if (DataDirectory.identityOf(directory)
                .filter(identity -> identity.storageId().equals(StorageId.FIRST))
                .isEmpty()) {
            throw refusal(
                    "this node was installed without --restore, to join a running cluster. If the restored cluster"
                            + " has never run with it, stop the node, empty " + directory
                            + ", and repeat this command");
        }
        String id = installed.cluster().id();
        // The age of the id doesn't matter, because nothing is restored.
        var _ = Restore.resume(id, BackupFile.read(given), restoreOptions, restoreTime(id));
    }

    private NodeFile read() throws IOException {
        try (InputStream in = Files.newInputStream(source)) {
            return NodeFile.parse(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8));
        } catch (NoSuchFileException missing) {
            throw usage(source + " doesn't exist. Copy it from the folder of `coordctl setup`.");
        } catch (AccessDeniedException denied) {
            throw usage(source + " can't be read by this user. Use sudo.");
        } catch (IOException failed) {
            throw usage(source + " can't be read: " + failed.getMessage() + ".");
        } catch (IllegalArgumentException invalid) {
            throw usage(source + " " + invalid.getMessage() + ".");
        }
    }

    private NodeConfiguration load() throws IOException {
        return ConfigurationLoader.load(config, environment(), List.of());
    }

    private ManagedFiles managedFiles(NodeConfiguration installed) {
        return new ManagedFiles(
                request().access(),
                TlsFiles.of(installed.raft().tls()).orElseThrow(),
                installed.node().dataDir());
    }

    private static boolean isRunning(NodeConfiguration node) throws IOException {
        InetSocketAddress address = new InetSocketAddress(
                node.raft().listen().host(), node.raft().listen().port());
        if (address.isUnresolved()) {
            return false;
        }
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
            return false;
        } catch (BindException takenOrForeign) {
            return address.getAddress().isAnyLocalAddress() || NodeFileSettings.isLocal(address.getAddress());
        }
    }

    /** Writes the files that {@code configure} takes, into a folder that only this user can read. */
    private static void unpack(NodeFile file, InstalledAccessRules installed, Path folder) throws IOException {
        write(folder.resolve("ca.crt"), file.caCertificate());
        write(folder.resolve(file.node() + ".crt"), file.certificate());
        write(folder.resolve(file.node() + ".key"), file.key());
        write(
                folder.resolve(ACCESS),
                installed.successor(file.revision(), file.history(), file.access(), file.revoked()));
    }

    private static void write(Path file, String text) throws IOException {
        DurableFiles.writeAtomically(file, text.getBytes(StandardCharsets.UTF_8), "rw-------");
    }

    /** Makes the same checks as {@code configure}. */
    private InstalledFiles create(
            InstallPlan plan,
            CreateNode step,
            NodeFile file,
            NodeFileSettings settings,
            Path unpacked,
            boolean isConfigured)
            throws IOException, InterruptedException {
        NodeConfigurator.Configured configured = new NodeConfigurator(
                        file.node(), List.of(step.nodes().split(",")), config, this)
                .tls(unpacked)
                .access(plan.replacesRules() ? unpacked.resolve(ACCESS) : null)
                .httpPort(file.httpPort())
                .clusterId(step.clusterId().orElse(null))
                .join(step.joins())
                .restore(backup, restoreOptions, confirmation)
                .folderRules(file.access())
                .data(isConfigured && backup != null ? restoredDataDirectory(file) : data)
                .overwrite(isConfigured || overwrite)
                .settings(settings::applyToNew)
                .dryRun(isDryRun)
                .configure();
        return new InstalledFiles(
                step.joins() && configured.hasNewData() ? NextStep.START_AND_ADD : NextStep.START,
                configured.configuration(),
                configured.written());
    }

    /** The data of the old cluster stays where it is. */
    private Path restoredDataDirectory(NodeFile file) throws IOException {
        Path directory = data == null ? load().node().dataDir() : data.toAbsolutePath();
        return DataDirectory.hasData(directory)
                ? directory.resolveSibling(file.node() + "-" + file.clusterId())
                : directory;
    }

    private InstalledFiles update(InstallPlan plan, UpdateNode step, NodeFile file, Path unpacked, Path directory)
            throws IOException {
        if (step.restoredFrom().isPresent()) {
            requireRestoredFrom(step.restoredFrom().get(), load());
        }
        ConfigurationFolder files = new ConfigurationFolder(config, true);
        files.addCertificates(unpacked, List.of("ca.crt", file.node() + ".crt", file.node() + ".key"));
        ConfigurationText draft = step.text().copy();
        NodeConfigurator.setTls(draft, unpacked, file.node());
        if (plan.replacesRules()) {
            files.addAccessFile(unpacked.resolve(ACCESS), time());
            if (request().isAccessOf(draft)) {
                draft.set("api.access", unpacked.resolve(ACCESS));
            }
        }
        NodeConfiguration checked = files.load(draft, environment());
        requireUsable(file, checked);
        List<Path> written = new ArrayList<>(files.outdatedCopies());
        if (step.changesConfiguration()) {
            written.add(config);
        }
        InstalledFiles result =
                new InstalledFiles(step.needsRestart() ? NextStep.START : NextStep.RELOAD, checked, written);
        if (isDryRun) {
            return result;
        }
        PrintWriter out = out();
        NodeUser user = NodeUser.ofDataDirectory(directory);
        if (step.changesConfiguration()) {
            files.write(step.text(), true, user, out);
            out.println("Changed " + config);
        } else {
            files.writeCopies(user, out);
        }
        out.println("Node " + file.node() + " has the files of revision " + file.revision()
                + (plan.callers().isEmpty() ? "." : ": " + String.join(", ", plan.callers()) + "."));
        return result;
    }

    private void requireUsable(NodeFile file, NodeConfiguration draft) throws IOException {
        if (!StartupChecks.requireFiles(draft, time())
                .missingNames(draft.self())
                .isEmpty()) {
            throw refusal("the certificate in " + source + " is not for "
                    + draft.self().api().host()
                    + ", the address of this node. If the node has moved, record that and copy the file again:"
                    + " coordctl setup DIR --move " + file.node() + "="
                    + draft.self().api());
        }
    }
}
