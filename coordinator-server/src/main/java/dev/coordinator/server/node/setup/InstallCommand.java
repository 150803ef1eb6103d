package dev.coordinator.server.node.setup;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.PemFile;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.command.ServerInvocation;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.node.runtime.StartupChecks;
import dev.coordinator.server.raft.DataDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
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
            "the user and the systemd unit. Later it only replaces the certificates and",
            "access rules, which the running node reloads. It refuses the file of another",
            "node or cluster."
        },
        footer = {"", "  sudo coordinator-server install n1.node"})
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
            names = "--overwrite",
            description = "Replace the access rules even if they were edited on this machine, or are newer than FILE.")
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

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        LoggingSetup.applyToCommand();
        PrintWriter out = spec.commandLine().getOut();
        NodeFile file = read();
        config = config.toAbsolutePath();
        Optional<SystemService> service = config.equals(NodeConfigurator.DEFAULT_CONFIG_FILE)
                ? Optional.of(SystemService.ofThisMachine(ServerInvocation.environmentOf(spec), out))
                : Optional.empty();
        boolean isConfigured = Files.exists(config) && !NodeConfigurator.isAsInstalled(config);
        if (isConfigured) {
            requireSameNode(file);
        } else {
            requireOwnAddress(file);
            requireNewCluster(file);
        }
        if (service.isPresent()) {
            service.get().prepare();
        }
        boolean needsData =
                !isConfigured || (join && !DataDirectory.hasData(load().node().dataDir()));
        Path unpacked = Files.createTempDirectory("coordinator-install");
        try {
            unpack(file, unpacked);
            if (needsData) {
                configure(file, unpacked, isConfigured);
            } else {
                update(file, unpacked, out);
            }
        } finally {
            DurableFiles.deleteRecursively(unpacked);
        }
        NodeConfiguration loaded = load();
        if (!needsData && isInUse(loaded.self().raft())) {
            out.println("The node is running, and reloads changed files within a few seconds.");
        } else if (service.isPresent()) {
            service.get().start();
        } else {
            out.println("Start the node: coordinator-server --config " + config);
        }
        if (needsData && (join || file.joins())) {
            out.println("Then, as an operator: "
                    + (join ? JoinCommand.replaceCommand(loaded) : JoinCommand.addCommand(loaded)));
        }
        out.println(source + " contains the node's private key, and is no longer needed here. Delete it.");
        return ServerExitStatus.OK;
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

    /** A cluster is recognized by its CA, because a restore gives it another id. */
    private void requireSameNode(NodeFile file) throws IOException {
        ConfigurationText existing = ConfigurationText.of(config);
        String node = existing.find("node.id").orElse("");
        if (!node.equals(file.node())) {
            throw refusal("this machine is node " + node + ", and " + source + " is the file of " + file.node());
        }
        Path ca = config.resolveSibling("tls").resolve("ca.crt");
        if (existing.find("raft.tls.ca").filter(ca.toString()::equals).isEmpty() || !Files.exists(ca)) {
            throw refusal(config + " was not written by `install`: its raft.tls.ca is not " + ca);
        }
        try {
            if (Collections.disjoint(
                    PemFile.certificates(Files.readString(ca)), PemFile.certificates(file.caCertificate()))) {
                throw refusal(source + " belongs to another cluster than this node: their CAs differ");
            }
        } catch (IllegalArgumentException damaged) {
            throw usage("the CA of " + source + " or " + ca + " " + damaged.getMessage() + ".");
        }
        int installed = InstalledAccessRules.revision(config.resolveSibling(ACCESS));
        if (file.revision() < installed && !overwrite) {
            throw refusal(source + " is older than the file that this node has installed (revision " + file.revision()
                    + ", not " + installed + "). Copy the current one, or use --overwrite");
        }
    }

    /** The node listens on its address, so only the right machine can run it. */
    private void requireOwnAddress(NodeFile file) throws IOException {
        HostPort address = Stream.of(file.cluster().split(","))
                .filter(each -> each.startsWith(file.node() + "="))
                .flatMap(each -> HostPort.parse(each.substring(each.indexOf('=') + 1)).stream())
                .findFirst()
                .orElseThrow(() -> usage(source + " is damaged: 'cluster' has no address of " + file.node() + "."));
        try {
            for (InetAddress each : InetAddress.getAllByName(address.host())) {
                if (each.isLoopbackAddress() || NetworkInterface.getByInetAddress(each) != null) {
                    return;
                }
            }
        } catch (UnknownHostException unknown) {
            throw refusal(source + " is the file of " + address.host() + ", and this machine can't resolve that name");
        }
        throw refusal(source + " is the file of " + address.host() + ", which is not an address of this machine");
    }

    /**
     * A first node creates the cluster unless one of the other first nodes says that it exists. Those may all have been
     * replaced, and the node would then create a second cluster with the same id, CA and tokens.
     */
    private void requireNewCluster(NodeFile file) throws CommandException {
        if (file.hasOtherNodes() && !file.joins() && !join && !isNewCluster) {
            throw refusal(file.node() + " is one of the first nodes of a cluster whose nodes have changed since. If it"
                    + " has lost its data, use --join. Only if no node has ever been started, use --new-cluster");
        }
    }

    private static boolean isInUse(HostPort address) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(address.host(), address.port()));
            return false;
        } catch (BindException taken) {
            return true;
        }
    }

    /** Writes the files that {@code configure} takes, into a folder that only this user can read. */
    private static void unpack(NodeFile file, Path folder) throws IOException {
        write(folder.resolve("ca.crt"), file.caCertificate());
        write(folder.resolve(file.node() + ".crt"), file.certificate());
        write(folder.resolve(file.node() + ".key"), file.key());
        write(folder.resolve(ACCESS), InstalledAccessRules.text(file));
    }

    private static void write(Path file, String text) throws IOException {
        DurableFiles.writeAtomically(file, text.getBytes(StandardCharsets.UTF_8), "rw-------");
    }

    /** Makes the same checks as {@code configure}. A node that has lost its data keeps its cluster's id. */
    private void configure(NodeFile file, Path unpacked, boolean isConfigured)
            throws IOException, InterruptedException {
        new NodeConfigurator(file.node(), List.of(file.cluster().split(",")), config, spec)
                .tls(unpacked)
                .access(!isConfigured || replacesAccessRules(file) ? unpacked.resolve(ACCESS) : null)
                .httpPort(file.httpPort())
                .clusterId(isConfigured ? null : file.clusterId())
                .join(join || file.joins())
                .data(data)
                .overwrite(isConfigured || overwrite)
                .configure();
    }

    /** Replaces certificates and access rules. The configuration stays exactly as it is. */
    private void update(NodeFile file, Path unpacked, PrintWriter out) throws IOException {
        Path directory = load().node().dataDir();
        if (!DataDirectory.hasData(directory)) {
            throw refusal("there is no data in " + directory + ". Check the mount. If the data is lost, use --join");
        }
        ConfigurationFolder files = new ConfigurationFolder(config, true);
        files.addCertificates(unpacked, List.of("ca.crt", file.node() + ".crt", file.node() + ".key"));
        ConfigurationText draft = ConfigurationText.of(config);
        NodeConfigurator.setTls(draft, unpacked, file.node());
        if (replacesAccessRules(file)) {
            files.addAccessFile(unpacked.resolve(ACCESS), ServerInvocation.timeOf(spec));
        }
        StartupChecks.requireFiles(
                files.load(draft, ServerInvocation.environmentOf(spec)), ServerInvocation.timeOf(spec));
        files.writeCopies(NodeUser.ofDataDirectory(directory), out);
        out.println("Node " + file.node() + " has the files of revision " + file.revision() + ".");
    }

    /** Rules that the operator has edited here are kept, as a package manager keeps an edited configuration. */
    private boolean replacesAccessRules(NodeFile file) throws IOException {
        Path rules = config.resolveSibling(ACCESS);
        if (overwrite || !InstalledAccessRules.isEdited(rules)) {
            return true;
        }
        Path offered = config.resolveSibling(ACCESS + ".from-setup");
        write(offered, InstalledAccessRules.text(file));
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
