package dev.coordinator.server.node.setup;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.command.ServerInvocation;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.node.runtime.StartupChecks;
import dev.coordinator.server.node.setup.RecoverCommand.ClusterIdConfirmation;
import dev.coordinator.server.node.setup.Restore.RestoreOptions;
import dev.coordinator.server.node.setup.Restore.RestoredClusterId;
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
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Installs the file that {@code coordctl setup} has written for a node, and starts the node. */
@CommandLine.Command(
        name = "install",
        mixinStandardHelpOptions = true,
        versionProvider = ServerVersion.class,
        sortOptions = false,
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
public final class InstallCommand implements Callable<Integer> {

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

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        LoggingSetup.applyToCommand();
        if (!List.of("text", "json").contains(output)) {
            throw usage("--output must be text or json, not '" + output + "'.");
        }
        PrintWriter result = spec.commandLine().getOut();
        if (output.equals("json")) {
            spec.commandLine().setOut(spec.commandLine().getErr());
        }
        InstallReport report = installAndStart(spec.commandLine().getOut());
        if (output.equals("json")) {
            result.println(report.json());
        } else if (isDryRun) {
            report.linesOfDryRun().forEach(result::println);
        }
        result.flush();
        return ServerExitStatus.OK;
    }

    @SuppressWarnings("try") // The lock is only held.
    private InstallReport installAndStart(PrintWriter out) throws Exception {
        NodeFile file = read();
        config = config.toAbsolutePath();
        Optional<SystemService> service = config.equals(NodeConfigurator.DEFAULT_CONFIG_FILE)
                ? Optional.of(SystemService.ofThisMachine(ServerInvocation.environmentOf(spec), out))
                : Optional.empty();
        NodeFileSettings settings = new NodeFileSettings(file, source.toString(), listen, InetAddress::getAllByName);
        requireConsistentOptions(file);
        boolean isConfigured = Files.exists(config) && !NodeConfigurator.isAsInstalled(config);
        Optional<ManagedFiles> files = isConfigured ? Optional.of(requireSameNode(file)) : Optional.empty();
        InstalledFiles installed;
        try (Closeable unused = files.isPresent() ? files.get().lockIfEverLocked() : () -> {}) {
            InstalledAccessRules rules =
                    files.isPresent() ? files.get().rules() : InstalledAccessRules.read(config.resolveSibling(ACCESS));
            SuccessorChecks checks = new SuccessorChecks(
                    file, source, overwrite, ServerInvocation.timeOf(spec).instant());
            if (files.isPresent()) {
                checks.requireSuccessorOf(files.get(), rules, backup != null);
            } else if (backup == null) {
                checks.requireSuccessorOfData(NodeConfigurator.newDataDirectory(file.node(), data));
            }
            installed = install(file, settings, rules, isConfigured, service);
            if (!isDryRun) {
                recordInData(file, isConfigured);
            }
            checks.warnings().forEach(spec.commandLine().getErr()::println);
        }
        settings.notes().forEach(out::println);
        NextStep next = installed.next();
        NodeConfiguration loaded = isDryRun ? installed.draft() : load();
        if (readdresses && !isDryRun) {
            ReaddressCommand.readdress(loaded, spec);
        }
        boolean isRunning = next != NextStep.START_AND_ADD && isRunning(loaded);
        boolean reloads = next == NextStep.RELOAD && isRunning;
        InstallReport report = new InstallReport(
                file, isDryRun, installed.written(), installed.callers(), !reloads && service.isPresent());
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

    /** Tells the node how far it may trust the revision that it now has. */
    private void recordInData(NodeFile file, boolean wasConfigured) throws IOException {
        ManagedFiles written = managedFiles();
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
     * @param callers how they change, for people
     */
    private record InstalledFiles(NextStep next, NodeConfiguration draft, List<Path> written, List<String> callers) {}

    /** What the node needs after its files are written. */
    private enum NextStep {
        RELOAD,
        START,
        START_AND_ADD
    }

    private InstalledFiles install(
            NodeFile file,
            NodeFileSettings settings,
            InstalledAccessRules rules,
            boolean isConfigured,
            Optional<SystemService> service)
            throws IOException, InterruptedException {
        boolean needsData = !isConfigured || needsNewData(file, load());
        if (!isConfigured) {
            settings.requireOwnAddress();
            requireNewCluster(file, settings);
        } else if (needsData && ConfigurationText.of(config).find("api.listen").isEmpty()) {
            settings.requireOwnAddress();
        }
        if (service.isPresent() && !isDryRun) {
            service.get().prepare();
        }
        Path unpacked = Files.createTempDirectory("coordinator-install");
        try {
            unpack(file, rules, unpacked);
            return needsData
                    ? configure(file, settings, rules, unpacked, isConfigured)
                    : update(file, settings, rules, unpacked);
        } finally {
            DurableFiles.deleteRecursively(unpacked);
        }
    }

    private void requireConsistentOptions(NodeFile file) throws CommandException {
        if (backup != null && (join || readdresses)) {
            throw usage("--restore creates a new cluster, so it excludes --join and --readdress.");
        }
        if (backup == null && !restoreOptions.allText().isEmpty()) {
            throw usage(restoreOptions.allText().strip() + " needs --restore BACKUP.");
        }
        if (backup != null && RestoredClusterId.parse(file.clusterId()).isEmpty()) {
            throw usage(source + " is not the file of a restored cluster. On your own machine, run: coordctl setup DIR"
                    + " --restore " + backup.getFileName() + restoreOptions.text() + ". Then copy the file again.");
        }
    }

    /** For a node that is installed already. */
    private boolean needsNewData(NodeFile file, NodeConfiguration installed) throws IOException {
        boolean hasData = DataDirectory.hasData(installed.node().dataDir());
        String id = installed.cluster().id();
        if (backup == null) {
            if (restoreTime(file.clusterId()) > restoreTime(id) && !(join && !hasData)) {
                throw refusal(source + " is the file of the restored cluster " + file.clusterId() + ", and this node"
                        + " belongs to " + id + ". Add --restore BACKUP. If the restored cluster runs already, empty"
                        + " the data directory and use --join");
            }
            return join && !hasData;
        }
        if (hasData && id.equals(file.clusterId())) {
            requireRestoredFrom(backup, installed);
            return false;
        }
        if (isRunning(installed)) {
            throw refusal("the node of cluster " + id + " still runs. Stop all nodes of that cluster first");
        }
        return true;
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
        Restore unused = Restore.resume(id, BackupFile.read(given), restoreOptions, restoreTime(id));
    }

    /** 0 for a cluster that was not restored. */
    private static long restoreTime(String clusterId) {
        return RestoredClusterId.parse(clusterId)
                .map(RestoredClusterId::createdMillis)
                .orElse(0L);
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
        return ConfigurationLoader.load(config, ServerInvocation.environmentOf(spec), List.of());
    }

    private ManagedFiles requireSameNode(NodeFile file) throws IOException {
        ConfigurationText existing = ConfigurationText.of(config);
        String node = existing.find("node.id").orElse("");
        if (!node.equals(file.node())) {
            throw refusal("this machine is node " + node + ", and " + source + " is the file of " + file.node());
        }
        if (existing.find("raft.tls.ca").filter(ca().toString()::equals).isEmpty() || !Files.exists(ca())) {
            throw refusal(config + " was not written by `install`: its raft.tls.ca is not " + ca());
        }
        return managedFiles();
    }

    private ManagedFiles managedFiles() throws IOException {
        NodeConfiguration installed = load();
        return new ManagedFiles(
                config.resolveSibling(ACCESS),
                TlsFiles.of(installed.raft().tls()).orElseThrow(),
                installed.node().dataDir());
    }

    private Path ca() {
        return config.resolveSibling("tls").resolve("ca.crt");
    }

    /**
     * A first node creates the cluster unless one of the other first nodes says that it exists. Those may all have been
     * replaced or moved, and the node would then create a second cluster with the same id, CA and tokens.
     */
    private void requireNewCluster(NodeFile file, NodeFileSettings settings) throws IOException {
        Path directory = NodeConfigurator.newDataDirectory(file.node(), data);
        if (join || backup != null || DataDirectory.hasData(directory)) {
            return;
        }
        if (!file.joins() && restoreTime(file.clusterId()) > 0) {
            throw refusal(source + " is the file of a restored cluster. Add --restore BACKUP. If that cluster runs"
                    + " already and this node has lost its data, use --join");
        }
        if (settings.hasMoved() && !isNewCluster) {
            throw refusal(file.node() + " has moved, but there is no data in " + directory + ". Copy it from the old"
                    + " machine. If it is lost, use --join. Only if no node has ever been started, use --new-cluster");
        }
        if (!file.joins() && file.hasOtherNodes() && !isNewCluster) {
            throw refusal(file.node() + " is one of the first nodes of a cluster whose nodes have changed since. If it"
                    + " has lost its data, use --join. Only if no node has ever been started, use --new-cluster");
        }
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

    /** Makes the same checks as {@code configure}. A node that has lost its data keeps its cluster's id. */
    private InstalledFiles configure(
            NodeFile file, NodeFileSettings settings, InstalledAccessRules rules, Path unpacked, boolean isConfigured)
            throws IOException, InterruptedException {
        boolean hasMovedData =
                !isConfigured && DataDirectory.hasData(NodeConfigurator.newDataDirectory(file.node(), data));
        boolean joins = backup == null && (join || (file.joins() && !hasMovedData));
        String nodes = backup == null ? file.cluster() : file.currentNodes();
        boolean keepsId = isConfigured
                && backup == null
                && restoreTime(file.clusterId()) <= restoreTime(load().cluster().id());
        boolean replacesRules = !isConfigured || replacesAccessRules(rules, unpacked);
        NodeConfigurator.Configured configured = new NodeConfigurator(
                        file.node(), List.of(nodes.split(",")), config, spec)
                .tls(unpacked)
                .access(replacesRules ? unpacked.resolve(ACCESS) : null)
                .httpPort(file.httpPort())
                .clusterId(keepsId ? null : file.clusterId())
                .join(joins)
                .restore(backup, restoreOptions, confirmation)
                .data(isConfigured && backup != null ? restoredDataDirectory(file) : data)
                .overwrite(isConfigured || overwrite)
                .settings(settings::applyToNew)
                .dryRun(isDryRun)
                .configure();
        return new InstalledFiles(
                joins && configured.hasNewData() ? NextStep.START_AND_ADD : NextStep.START,
                configured.configuration(),
                configured.written(),
                replacesRules ? rules.changesTo(file.access()) : List.of());
    }

    /** The data of the old cluster stays where it is. */
    private Path restoredDataDirectory(NodeFile file) throws IOException {
        Path directory = data == null ? load().node().dataDir() : data.toAbsolutePath();
        return DataDirectory.hasData(directory)
                ? directory.resolveSibling(file.node() + "-" + file.clusterId())
                : directory;
    }

    /** Replaces certificates and access rules. The configuration changes only for a new address or site. */
    private InstalledFiles update(NodeFile file, NodeFileSettings settings, InstalledAccessRules rules, Path unpacked)
            throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        NodeConfiguration installed = load();
        Path directory = installed.node().dataDir();
        if (!DataDirectory.hasData(directory)) {
            throw refusal("there is no data in " + directory + ". Check the mount. If the data is lost, use --join");
        }
        ConfigurationText text = ConfigurationText.of(config);
        String before = text.yaml();
        boolean isRepaired = repair(text, settings);
        boolean needsRestart =
                settings.applyToInstalled(text, installed.cluster().nodes()) || isRepaired;
        ConfigurationFolder files = new ConfigurationFolder(config, true);
        files.addCertificates(unpacked, List.of("ca.crt", file.node() + ".crt", file.node() + ".key"));
        boolean replacesRules = replacesAccessRules(rules, unpacked);
        if (replacesRules) {
            files.addAccessFile(unpacked.resolve(ACCESS), ServerInvocation.timeOf(spec));
        }
        ConfigurationText draft = text.copy();
        NodeConfigurator.setTls(draft, unpacked, file.node());
        if (replacesRules && usesInstalledRules(text)) {
            draft.set("api.access", unpacked.resolve(ACCESS));
        }
        NodeConfiguration checked = files.load(draft, ServerInvocation.environmentOf(spec));
        requireUsable(file, checked);
        boolean changesConfiguration = !text.yaml().equals(before);
        List<Path> written = new ArrayList<>(files.outdatedCopies());
        if (changesConfiguration) {
            written.add(config);
        }
        List<String> changes = replacesRules ? rules.changesTo(file.access()) : List.of();
        InstalledFiles result =
                new InstalledFiles(needsRestart ? NextStep.START : NextStep.RELOAD, checked, written, changes);
        if (isDryRun) {
            return result;
        }
        NodeUser user = NodeUser.ofDataDirectory(directory);
        if (changesConfiguration) {
            files.write(text, true, user, out);
            out.println("Changed " + config);
        } else {
            files.writeCopies(user, out);
        }
        out.println("Node " + file.node() + " has the files of revision " + file.revision()
                + (changes.isEmpty() ? "." : ": " + String.join(", ", changes) + "."));
        return result;
    }

    private boolean usesInstalledRules(ConfigurationText text) {
        return text.find("api.access")
                .equals(Optional.of(config.resolveSibling(ACCESS).toString()));
    }

    /** Connection files need access rules and HTTP, which {@code configure} sets up only on request. */
    private boolean repair(ConfigurationText text, NodeFileSettings settings) throws IOException {
        NodeConfiguration installed = load();
        if (installed.api().access().isPresent()) {
            if (!usesInstalledRules(text)) {
                spec.commandLine()
                        .getErr()
                        .println("Warning: api.access is "
                                + installed.api().access().get()
                                + ", so the callers of `coordctl setup` are NOT in force here. They are in "
                                + config.resolveSibling(ACCESS) + ".");
            }
            return false;
        }
        if (!overwrite) {
            throw refusal(config + " has no api.access, so no connection file would work. To set it, use --overwrite");
        }
        NodeConfigurator.setAccess(text, config.resolveSibling(ACCESS));
        if (text.find("http.listen").isEmpty()) {
            settings.setHttp(text);
        }
        return true;
    }

    private void requireUsable(NodeFile file, NodeConfiguration draft) throws IOException {
        if (!StartupChecks.requireFiles(draft, ServerInvocation.timeOf(spec))
                .missingNames(draft.self())
                .isEmpty()) {
            throw refusal("the certificate in " + source + " is not for "
                    + draft.self().api().host()
                    + ", the address of this node. If the node has moved, record that and copy the file again:"
                    + " coordctl setup DIR --move " + file.node() + "="
                    + draft.self().api());
        }
    }

    /** Rules that the operator has edited here are kept, as a package manager keeps an edited configuration. */
    private boolean replacesAccessRules(InstalledAccessRules installed, Path unpacked) throws IOException {
        Path rules = config.resolveSibling(ACCESS);
        if (overwrite || !installed.isEdited()) {
            return true;
        }
        Path offered = config.resolveSibling(ACCESS + ".from-setup");
        if (!isDryRun) {
            write(offered, Files.readString(unpacked.resolve(ACCESS)));
        }
        spec.commandLine()
                .getErr()
                .println(
                        "Warning: " + rules + " was edited on this machine, and stays as it is. Callers that were added"
                                + " or removed with `coordctl setup` have NOT changed here. Merge " + offered
                                + " into it, or use --overwrite.");
        return false;
    }

    private static CommandException usage(String message) {
        return new CommandException(ServerExitStatus.USAGE, message);
    }

    private static CommandException refusal(String message) {
        return new CommandException(ServerExitStatus.DATA_REFUSED, message + ". Nothing was changed.");
    }
}
