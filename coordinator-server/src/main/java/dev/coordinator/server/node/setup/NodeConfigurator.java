package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.refusal;
import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.backup.RestoredClusterId;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.config.PathText;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.runtime.ConfigurationMapper;
import dev.coordinator.server.node.runtime.NodeTlsContexts;
import dev.coordinator.server.node.runtime.StartupChecks;
import dev.coordinator.server.node.setup.RecoverCommand.ClusterIdConfirmation;
import dev.coordinator.server.node.setup.Restore.RestoreOptions;
import dev.coordinator.server.raft.ClusterProbe;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.raft.DataDirectory.DirectoryIdentity;
import dev.coordinator.server.raft.RaftNodeConfig;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writer of a node's configuration, certificates and data directory, for {@code configure} and {@code install}.
 *
 * <p>Each setter stands for the option of {@code configure} with its name, which explains it. Null leaves it out.
 */
final class NodeConfigurator {

    /** The file that the systemd unit names. */
    static final Path DEFAULT_CONFIG_FILE = Path.of("/etc/coordinator/coordinator.yaml");

    /** Data directory of the configuration that the Linux packages install. */
    private static final Path INSTALLED_DATA = Path.of("/var/lib/coordinator/local");

    private static final int MAX_PORT = 65_535;

    private final String node;
    private final List<String> cluster;
    private final Path file;
    private final Time time;
    private final Map<String, String> environment;
    private final PrintWriter out;
    private final PrintWriter err;

    private @Nullable Path tls;
    private @Nullable Path access;
    private List<String> operators = List.of();
    private @Nullable Integer httpPort;
    private boolean insecure;
    private @Nullable String clusterId;
    private boolean join;
    private @Nullable Path data;
    private boolean overwrite;
    private @Nullable Path backup;
    private String folderRules = "";
    private RestoreOptions restoreOptions = new RestoreOptions();
    private ClusterIdConfirmation confirmation = new ClusterIdConfirmation();

    private Consumer<ConfigurationText> settings = text -> {};

    private boolean isDryRun;

    /** @param written the files and the data directory that have changed, or would in a dry run */
    record Configured(NodeConfiguration configuration, boolean hasNewData, List<Path> written) {}

    /**
     * @param cluster all nodes, each as {@code ID=HOST} or {@code ID=HOST:PORT}
     * @param file the configuration to write
     * @param command the running command, which has the output, the time and the environment
     */
    NodeConfigurator(String node, List<String> cluster, Path file, NodeCommand command) {
        this.node = node;
        this.cluster = List.copyOf(cluster);
        this.file = file;
        this.time = command.time();
        this.environment = command.environment();
        this.out = command.out();
        this.err = command.err();
    }

    NodeConfigurator tls(@Nullable Path folder) {
        tls = folder;
        return this;
    }

    NodeConfigurator access(@Nullable Path rules) {
        access = rules;
        return this;
    }

    NodeConfigurator operators(List<String> names) {
        operators = List.copyOf(names);
        return this;
    }

    /** @param rules those of a node file, which tell a restore from a drill */
    NodeConfigurator folderRules(String rules) {
        folderRules = rules;
        return this;
    }

    NodeConfigurator httpPort(int port) {
        httpPort = port;
        return this;
    }

    NodeConfigurator insecure(boolean isInsecure) {
        insecure = isInsecure;
        return this;
    }

    NodeConfigurator clusterId(@Nullable String id) {
        clusterId = id;
        return this;
    }

    NodeConfigurator join(boolean joins) {
        join = joins;
        return this;
    }

    NodeConfigurator data(@Nullable Path directory) {
        data = directory;
        return this;
    }

    NodeConfigurator overwrite(boolean overwrites) {
        overwrite = overwrites;
        return this;
    }

    NodeConfigurator restore(@Nullable Path source, RestoreOptions options, ClusterIdConfirmation confirmedId) {
        backup = source;
        restoreOptions = options;
        confirmation = confirmedId;
        return this;
    }

    /** @param further sets keys that have no setter here, after the nodes are set */
    NodeConfigurator settings(Consumer<ConfigurationText> further) {
        settings = further;
        return this;
    }

    NodeConfigurator dryRun(boolean onlyChecks) {
        isDryRun = onlyChecks;
        return this;
    }

    /** Changes nothing if a check fails. */
    Configured configure() throws IOException, InterruptedException {
        requireConsistentOptions();
        Path configFile = file.toAbsolutePath();
        ConfigurationFolder files = new ConfigurationFolder(configFile, overwrite);
        boolean replaces = Files.exists(configFile) && !isAsInstalled(configFile);
        if (replaces && !overwrite) {
            throw usage(configFile + " exists. To replace it, use --overwrite.");
        }
        ConfigurationText text = replaces ? ConfigurationText.of(configFile) : new ConfigurationText();
        String before = text.yaml();
        Path directory = dataDirectory(text);
        NodeUser user = NodeUser.ofDataDirectory(directory);
        Optional<Path> given = Optional.ofNullable(tls).map(Path::toAbsolutePath);
        Optional<Path> certificates = given.isPresent()
                ? Optional.of(files.addCertificates(given.get(), certificateNames(given.get())))
                : Optional.empty();
        List<ClusterNode> nodes = nodes(text);
        Optional<Path> rules = access == null ? Optional.empty() : Optional.of(files.addAccessFile(access, time));
        Optional<DefaultAccessRules> defaults = defaultRules(text);
        Optional<Path> defaultsFile = defaults.isEmpty()
                ? Optional.empty()
                : Optional.of(files.addAccessRules(defaults.get().text()));
        List<String> ids = possibleClusterIds(text, directory, nodes);
        boolean moves = replaces
                && nodes.stream()
                        .anyMatch(each -> each.id().equals(node)
                                && text.raftAddress(node, each.api()).isEmpty())
                && DataDirectory.hasData(directory);

        // The check uses the given files, because their copies are written only if it passes.
        setNode(text, directory, ids.getFirst(), nodes);
        settings.accept(text);
        given.ifPresent(folder -> setTls(text, folder, node));
        Optional.ofNullable(access).ifPresent(source -> setAccess(text, source.toAbsolutePath()));
        NodeConfiguration draft = files.load(text, environment);
        text.set("cluster.id", clusterIdOfRunningNodes(draft, requireFiles(draft), ids));
        NodeConfiguration loaded = files.load(text, environment);
        boolean isNew = createData(loaded);

        certificates.ifPresent(folder -> setTls(text, folder, node));
        rules.ifPresent(copy -> setAccess(text, copy));
        defaultsFile.ifPresent(path -> text.set("api.access", path));
        List<Path> written = new ArrayList<>(files.outdatedCopies());
        if (!replaces || !text.yaml().equals(before)) {
            written.add(configFile);
        }
        if (isNew) {
            written.add(directory);
        }
        if (isDryRun) {
            return new Configured(loaded, isNew, written);
        }
        files.write(text, replaces, user, out);
        if (!replaces
                && DataDirectory.hasRun(INSTALLED_DATA)
                && !directory.equals(INSTALLED_DATA)
                && configFile.equals(DEFAULT_CONFIG_FILE)) {
            boolean isEmptyCluster = isNew && !join && backup == null;
            out.println((isEmptyCluster ? "This is a new cluster. " : "")
                    + "The pools of the installed single node stay in " + INSTALLED_DATA + " and are not used."
                    + (isEmptyCluster ? " If applications use that node, stop them first: epochs begin again." : ""));
        }
        out.println("Wrote " + configFile);
        defaults.ifPresent(own -> out.println(own.summary(defaultsFile.orElseThrow())));
        if (moves) {
            out.println("This node has a new address, which the cluster must learn: coordctl cluster move, or if most"
                    + " nodes move, coordinator-server readdress --config " + configFile);
        }
        return new Configured(loaded, isNew, written);
    }

    /** A node that already admits certificates without rules keeps doing so unless asked, or its operators were locked out. */
    private Optional<DefaultAccessRules> defaultRules(ConfigurationText existing) throws CommandException {
        boolean hasRules = access != null || existing.find("api.access").isPresent();
        boolean hadCertificates = existing.find("api.tls.client_ca").isPresent();
        if (operators.isEmpty()) {
            return tls == null || hasRules || hadCertificates
                    ? Optional.empty()
                    : Optional.of(DefaultAccessRules.of(List.of(DefaultAccessRules.OPERATOR)));
        }
        if (hasRules || (tls == null && !hadCertificates)) {
            throw usage("--operator needs --tls, and a node without an access file. Name the operators in that file.");
        }
        return Optional.of(DefaultAccessRules.of(operators));
    }

    private void requireConsistentOptions() throws CommandException {
        if (file.toString().equals("-")) {
            throw usage("--config must be a file, not standard output.");
        }
        if (httpPort != null && (httpPort < 1 || httpPort > MAX_PORT)) {
            throw usage("--http-port must be between 1 and " + MAX_PORT + ", not " + httpPort + ".");
        }
        if (backup != null && join) {
            throw usage("--restore creates a new cluster, and --join enters a running one. Use one of them.");
        }
        restoreOptions.requireBackupIfGiven(backup);
    }

    /**
     * The directory of {@code --data}, or else that of the existing configuration. A node that has data gets an empty
     * directory only on request: it would forget its vote, and alone it would grant its epochs again.
     */
    private Path dataDirectory(ConfigurationText existing) throws IOException {
        Path fresh = newDataDirectory(node, data);
        Optional<String> configured = existing.find("node.data_dir");
        if (configured.isEmpty()) {
            return fresh;
        }
        Optional<Path> known = PathText.parse(configured.get()).filter(path -> path.isAbsolute() || data != null);
        Path present = known.orElseThrow(() -> usage("node.data_dir of " + file + " is " + configured.get()
                        + ", which is no absolute path. Name the data directory with --data."))
                .toAbsolutePath();
        boolean hasData = DataDirectory.hasData(present);
        if (!isSameNode(existing)) {
            if (hasData && data == null) {
                throw usage(file + " is the configuration of node "
                        + existing.find("node.id").orElse("")
                        + ", whose data is in " + present + ". Correct --node. To set up another node without that"
                        + " data, add --data " + fresh + ".");
            }
            return fresh;
        }
        boolean startsAgain = join || backup != null;
        boolean isSameCluster = clusterId == null || existing.find("cluster.id").equals(Optional.of(clusterId));
        if (data == null) {
            if (!hasData && !startsAgain && isSameCluster) {
                throw refusal("there is no data in " + present + ", the node.data_dir of " + file
                        + ". Check the mount. If the data is lost, use --join or --restore. If this node has never run,"
                        + " add --data " + present);
            }
            return present;
        }
        if (hasData && !DataDirectory.hasData(fresh) && !startsAgain && isSameCluster) {
            throw refusal("node " + node + " has its data in " + present + ", and " + fresh + " has none. Stop the node"
                    + " and move the data there first, or leave out --data. To start without it, use --join, --restore"
                    + " or a new --cluster-id");
        }
        return fresh;
    }

    /** @param given the option {@code --data} */
    static Path newDataDirectory(String node, @Nullable Path given) {
        return (given == null ? Path.of("/var/lib/coordinator", node) : given).toAbsolutePath();
    }

    private boolean isSameNode(ConfigurationText existing) {
        return existing.find("node.id").map(node::equals).orElse(true);
    }

    private void setNode(ConfigurationText text, Path directory, String id, List<ClusterNode> nodes) {
        text.set("node.id", node);
        text.set("node.data_dir", directory);
        text.set("cluster.id", id);
        text.setNodes(nodes);
        if (httpPort != null) {
            int port = httpPort;
            nodes.stream()
                    .filter(each -> each.id().equals(node))
                    .map(self -> new HostPort(self.api().host(), port))
                    .forEach(listen -> text.set("http.listen", listen));
        }
        if (insecure) {
            text.set("insecure", true);
        } else if (tls != null) {
            text.remove("insecure");
        }
    }

    /** @param folder contains the files that {@code coordctl certs pki} creates */
    static void setTls(ConfigurationText text, Path folder, String node) {
        for (String listener : List.of("api", "raft")) {
            text.set(listener + ".tls.certificate", folder.resolve(node + ".crt"));
            text.set(listener + ".tls.key", folder.resolve(node + ".key"));
        }
        text.set("api.tls.client_ca", folder.resolve("ca.crt"));
        text.set("raft.tls.ca", folder.resolve("ca.crt"));
        // With access rules, callers may have a token instead of a certificate.
        boolean tokens = text.find("api.access").isPresent()
                && !text.find("api.tls.client_auth").orElse("none").equalsIgnoreCase("required");
        text.set("api.tls.client_auth", tokens ? "optional" : "required");
    }

    static void setAccess(ConfigurationText text, Path rules) {
        text.set("api.access", rules);
        if (text.find("api.tls.client_ca").isPresent()) {
            text.set("api.tls.client_auth", "optional");
        }
    }

    /** Whether the file is still the one of the Linux packages. */
    static boolean isAsInstalled(Path configFile) throws IOException {
        try (InputStream installed = Objects.requireNonNull(
                NodeConfigurator.class.getResourceAsStream("/dev/coordinator/server/node/single-node.yaml"))) {
            return Arrays.equals(installed.readAllBytes(), Files.readAllBytes(configFile));
        }
    }

    private List<String> certificateNames(Path folder) throws CommandException {
        List<String> names = List.of("ca.crt", node + ".crt", node + ".key");
        for (String name : names) {
            if (!Files.isReadable(folder.resolve(name)) || !Files.isRegularFile(folder.resolve(name))) {
                throw usage("--tls: can't read " + folder.resolve(name) + ". Copy " + String.join(", ", names)
                        + " into " + folder + ", from the machine on which `coordctl certs` has created them."
                        + " All nodes need certificates of the same CA.");
            }
        }
        return names;
    }

    private List<ClusterNode> nodes(ConfigurationText existing) throws CommandException {
        List<ClusterNode> nodes = new ArrayList<>();
        for (String each : cluster) {
            int sign = each.indexOf('=');
            String host = each.substring(sign + 1);
            Optional<HostPort> parsed =
                    HostPort.parse(host).or(() -> HostPort.parse(host + ":" + ConfigurationLoader.DEFAULT_API_PORT));
            if (sign <= 0 || parsed.isEmpty()) {
                throw usage("--cluster: must be ID=HOST or ID=HOST:PORT, not " + each);
            }
            HostPort api = parsed.get();
            try {
                String id = each.substring(0, sign);
                HostPort raft = existing.raftAddress(id, api).orElseGet(() -> new HostPort(api.host(), api.port() + 1));
                nodes.add(new ClusterNode(id, raft, api));
            } catch (IllegalArgumentException refused) {
                throw usage("--cluster: " + each + ": " + refused.getMessage());
            }
        }
        boolean isDecided = tls != null
                || insecure
                || existing.find("raft.tls.certificate").isPresent()
                || existing.find("insecure")
                        .filter(value -> !value.equalsIgnoreCase("false"))
                        .isPresent();
        for (ClusterNode each : nodes) {
            if (!isDecided && !each.api().isLoopback()) {
                throw usage("--tls is missing. Other machines can connect to " + each.api()
                        + ", so nodes need certificates: `coordctl certs pki`. In an isolated network, use"
                        + " --insecure.");
            }
        }
        return nodes;
    }

    /**
     * The id of {@code --cluster-id}, of the existing configuration or of the data directory. For a node without any,
     * the id of a new cluster, and then the ids that a running one may have.
     */
    private List<String> possibleClusterIds(ConfigurationText existing, Path directory, List<ClusterNode> nodes)
            throws IOException {
        Optional<DirectoryIdentity> identity = DataDirectory.identityOf(directory);
        Optional<String> known = Optional.ofNullable(clusterId)
                .or(() -> isSameNode(existing) ? existing.find("cluster.id") : Optional.empty())
                .or(() -> identity.map(DirectoryIdentity::clusterId));
        if (backup != null && known.flatMap(RestoredClusterId::parse).isEmpty()) {
            throw usage("--restore needs the --cluster-id of the restored cluster. Create it once for all nodes:"
                    + " coordinator-server new-cluster-id --restore " + backup + restoreOptions.text());
        }
        if (known.isPresent()) {
            return List.of(known.get());
        }
        if (join) {
            throw usage("--cluster-id is missing. Use the cluster.id of the other nodes.");
        }
        if (tls != null) {
            return new DerivedClusterId(tls.resolve("ca.crt"), nodes).candidates();
        }
        String random = ConfigurationLoader.newClusterId(new SecureRandom());
        if (nodes.size() > 1) {
            throw usage("--cluster-id is missing. Add this on every node: --cluster-id " + random);
        }
        return List.of(random);
    }

    private NodeTlsContexts requireFiles(NodeConfiguration draft) throws IOException {
        NodeTlsContexts contexts = StartupChecks.requireFiles(draft, time);
        List<String> missing = contexts.missingNames(draft.self());
        if (!missing.isEmpty()) {
            throw usage(String.join("\n", missing));
        }
        return contexts;
    }

    /** The id that the other nodes accept; the first one if none of them runs, or if this node has its data. */
    private String clusterIdOfRunningNodes(NodeConfiguration draft, NodeTlsContexts contexts, List<String> ids)
            throws IOException, InterruptedException {
        RaftNodeConfig settings = ConfigurationMapper.raft(draft, contexts.raft());
        if (backup != null || DataDirectory.hasData(settings.directory()) || !ClusterProbe.anyNodeListens(settings)) {
            return ids.getFirst();
        }
        Map<NodeId, Optional<String>> answers = new ClusterProbe(settings, 0, time).findClusterIds(ids);
        Optional<String> accepted =
                answers.values().stream().flatMap(Optional::stream).findFirst();
        if (accepted.isEmpty() && !answers.isEmpty()) {
            String objection =
                    "nodes of another cluster than " + ids.getFirst() + " run at the addresses of " + answers.keySet();
            if (clusterId == null) {
                throw refusal(objection + ". If this node belongs to them, add their cluster.id as --cluster-id, and"
                        + " --join if it has lost its data. Otherwise stop them first");
            }
            err.println("Warning: " + objection + ". Check --cluster-id.");
        }
        return accepted.orElse(ids.getFirst());
    }

    /** Creates the data directory, unless the node has it. Returns whether it did. */
    private boolean createData(NodeConfiguration loaded) throws IOException, InterruptedException {
        Path directory = loaded.node().dataDir();
        Optional<DirectoryIdentity> identity = DataDirectory.identityOf(directory);
        if (identity.isPresent()
                && !DataDirectory.belongsTo(directory, loaded.cluster().id(), new NodeId(node))) {
            throw refusal(directory + " has the data of node " + identity.get().node() + " of cluster "
                    + identity.get().clusterId() + ", and not of node " + node + " of cluster "
                    + loaded.cluster().id()
                    + ". Correct --node or --cluster-id, or choose an empty directory with --data");
        }
        // One of the first nodes doesn't join with its data: --join asks for a new voter.
        boolean exists = identity.filter(found -> !join || !found.storageId().equals(StorageId.FIRST))
                .isPresent();
        BootstrapCommand.NewClusterCheck check = new BootstrapCommand.NewClusterCheck();
        if (backup != null && (exists || isDryRun)) {
            // Fails unless the cluster id was made for this backup, so that a second restore doesn't seem to succeed.
            var _ = Restore.resume(loaded.cluster().id(), BackupFile.read(backup), restoreOptions, time.millis());
        }
        if (isDryRun) {
            return !exists;
        }
        if (backup != null && !exists) {
            RestoreCommand.createData(loaded, backup, restoreOptions, folderRules, check, confirmation, out, time);
        } else if (join && !exists) {
            JoinCommand.createData(loaded, out);
        } else {
            BootstrapCommand.createData(loaded, true, false, check, out, time);
        }
        return !exists;
    }
}
