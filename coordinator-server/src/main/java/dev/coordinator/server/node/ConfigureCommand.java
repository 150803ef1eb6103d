package dev.coordinator.server.node;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.node.ServerCommand.ServerVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Sets up a node from options: configuration, certificates and data directory. */
@CommandLine.Command(
        name = "configure",
        mixinStandardHelpOptions = true,
        versionProvider = ServerVersion.class,
        sortOptions = false,
        description = {
            "Write the configuration of a node and create its data directory.",
            "",
            "Use the same --cluster on every node. Changes nothing if a check fails."
        },
        footer = {
            "",
            "On each of three machines, with the files of `coordctl certs pki`:",
            "  coordinator-server configure --node n1 --tls pki \\",
            "    --cluster n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3",
            "",
            "New node of a running cluster, before `coordctl cluster add`:",
            "  coordinator-server configure --node n4 --tls pki \\",
            "    --cluster n4=10.0.0.4 --join --cluster-id ID"
        })
final class ConfigureCommand implements Callable<Integer> {

    private static final int CLUSTER_ID_BYTES = 16;

    /** The file that the systemd unit names. */
    private static final Path DEFAULT_CONFIG_FILE = Path.of("/etc/coordinator/coordinator.yaml");

    @CommandLine.Option(names = "--node", required = true, paramLabel = "ID", description = "Id of this node.")
    private String node = "";

    @CommandLine.Option(
            names = "--cluster",
            required = true,
            split = ",",
            paramLabel = "ID=HOST[:PORT]",
            description = "All nodes. Clients connect to PORT, by default 7400, and nodes to the next one.")
    private List<String> cluster = new ArrayList<>();

    @CommandLine.Option(
            names = "--tls",
            paramLabel = "DIR",
            description = "Folder with ca.crt, ID.crt and ID.key. They are copied to tls, beside the configuration.")
    private @Nullable Path tls;

    @CommandLine.Option(
            names = "--access",
            paramLabel = "FILE",
            description = "Access file: who may do what. It is copied to access.yaml, beside the configuration."
                    + " Callers with a token then need no certificate.")
    private @Nullable Path access;

    @CommandLine.Option(
            names = "--http",
            description = "Also serve HTTP, on port " + ConfigurationLoader.DEFAULT_HTTP_PORT
                    + " of the node's address:" + " for clients without gRPC, the web console and metrics.")
    private boolean http;

    @CommandLine.Option(
            names = "--insecure",
            description = "Accept connections from other machines without TLS. Only for isolated networks.")
    private boolean insecure;

    @CommandLine.Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "The same on every node. Default with --tls: derived from ca.crt and --cluster.")
    private @Nullable String clusterId;

    @CommandLine.Option(names = "--join", description = "Join a running cluster instead of creating one.")
    private boolean join;

    @CommandLine.Option(
            names = "--config",
            paramLabel = "FILE",
            description = "File to write. Default: ${DEFAULT-VALUE}.")
    private Path file = DEFAULT_CONFIG_FILE;

    @CommandLine.Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory. Default: /var/lib/coordinator/ID.")
    private @Nullable Path data;

    @CommandLine.Option(
            names = "--overwrite",
            description = "Replace an existing configuration. Settings that no option changes are kept.")
    private boolean overwrite;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        LoggingSetup.applyToCommand();
        Path configFile = file.toAbsolutePath();
        boolean replaces = Files.exists(configFile) && !isAsInstalled(configFile);
        if (replaces && !overwrite) {
            throw usage(configFile + " exists. To replace it, use --overwrite.");
        }
        Path directory = (data == null ? Path.of("/var/lib/coordinator", node) : data).toAbsolutePath();
        NodeUser user = NodeUser.ofDataDirectory(directory);
        Optional<Path> given = Optional.ofNullable(tls).map(Path::toAbsolutePath);
        if (given.isPresent()) {
            requireCertificates(given.get());
        }
        List<ClusterNode> nodes = nodes();
        Path configuration = Objects.requireNonNull(configFile.getParent());
        Path rules = configuration.resolve("access.yaml");
        if (access != null) {
            AccessFactory.requireFile(access);
            if (!overwrite && Files.exists(rules) && Files.mismatch(access, rules) >= 0) {
                throw usage(rules + " exists, with other rules than --access. To replace it, use --overwrite.");
            }
        }
        ConfigurationText text = replaces ? ConfigurationText.of(configFile) : new ConfigurationText();
        setNode(text, directory, clusterId(nodes, given), nodes);
        given.ifPresent(folder -> setTls(text, folder));

        createDirectory(configuration);
        NodeConfiguration loaded = createData(text, configFile.resolveSibling(configFile.getFileName() + ".new"));
        user.own(directory);
        if (given.isPresent()) {
            Path copied = configuration.resolve("tls");
            copyCertificates(given.get(), copied, user);
            setTls(text, copied);
        }
        if (access != null) {
            byte[] content = Files.readAllBytes(access);
            keepPrevious("access file", rules, content);
            DurableFiles.writeAtomically(rules, content, "rw-r-----");
            user.own(rules);
            setAccess(text, rules);
        }
        byte[] content = text.yaml().getBytes(StandardCharsets.UTF_8);
        if (!replaces) {
            DurableFiles.writeAtomically(configFile, content, "rw-r--r--");
        } else if (keepPrevious("configuration, with its comments,", configFile, content)) {
            rewrite(configFile, content);
        }
        String start = configFile.equals(DEFAULT_CONFIG_FILE)
                ? "systemctl restart coordinator-server"
                : "coordinator-server --config " + configFile;
        spec.commandLine().getOut().printf("Wrote %s%nStart the node: %s%n", configFile, start);
        if (join) {
            spec.commandLine().getOut().println("Then add it: " + JoinCommand.addCommand(loaded));
        }
        return ServerExitStatus.OK;
    }

    private void setNode(ConfigurationText text, Path directory, String id, List<ClusterNode> nodes) {
        text.set("node.id", node);
        text.set("node.data_dir", directory);
        text.set("cluster.id", id);
        text.setNodes(nodes);
        if (http) {
            nodes.stream()
                    .filter(each -> each.id().equals(node))
                    .map(self -> new HostPort(self.api().host(), ConfigurationLoader.DEFAULT_HTTP_PORT))
                    .forEach(listen -> text.set("http.listen", listen));
        }
        if (insecure) {
            text.set("insecure", true);
        } else {
            text.remove("insecure");
        }
    }

    /** @param folder contains the files that {@code coordctl certs pki} creates */
    private void setTls(ConfigurationText text, Path folder) {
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

    private static void setAccess(ConfigurationText text, Path rules) {
        text.set("api.access", rules);
        if (text.find("api.tls.client_ca").isPresent()) {
            text.set("api.tls.client_auth", "optional");
        }
    }

    /** Copies a file that is to be replaced, unless it doesn't exist or has the same content. Returns whether it did. */
    private boolean keepPrevious(String name, Path file, byte[] content) throws IOException {
        if (!Files.exists(file) || Arrays.equals(content, Files.readAllBytes(file))) {
            return false;
        }
        Path copy = file.resolveSibling(file.getFileName() + ".old");
        for (int number = 2; Files.exists(copy); number++) {
            copy = file.resolveSibling(file.getFileName() + ".old" + number);
        }
        Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
        spec.commandLine().getOut().printf("Copied the previous %s to %s%n", name, copy);
        return true;
    }

    /** Whether the file is still the one of the Linux packages. */
    private static boolean isAsInstalled(Path configFile) throws IOException {
        try (InputStream installed =
                Objects.requireNonNull(ConfigureCommand.class.getResourceAsStream("single-node.yaml"))) {
            return Arrays.equals(installed.readAllBytes(), Files.readAllBytes(configFile));
        }
    }

    private void requireCertificates(Path folder) throws CommandException {
        for (String name : List.of("ca.crt", node + ".crt", node + ".key")) {
            if (!Files.isReadable(folder.resolve(name))) {
                throw usage("--tls: can't read " + folder.resolve(name) + ". `coordctl certs pki` creates it.");
            }
        }
    }

    private List<ClusterNode> nodes() throws CommandException {
        List<ClusterNode> nodes = new ArrayList<>();
        for (String each : cluster) {
            int sign = each.indexOf('=');
            String host = each.substring(sign + 1);
            HostPort api = HostPort.parse(host)
                    .or(() -> HostPort.parse(host + ":" + ConfigurationLoader.DEFAULT_API_PORT))
                    .filter(any -> sign > 0)
                    .orElseThrow(() -> usage("--cluster: must be ID=HOST or ID=HOST:PORT, not " + each));
            try {
                nodes.add(new ClusterNode(each.substring(0, sign), new HostPort(api.host(), api.port() + 1), api));
            } catch (IllegalArgumentException refused) {
                throw usage("--cluster: " + each + ": " + refused.getMessage());
            }
        }
        for (ClusterNode each : nodes) {
            if (tls == null && !insecure && !each.api().isLoopback()) {
                throw usage("--tls is missing. Other machines can connect to " + each.api()
                        + ", so nodes need certificates: `coordctl certs pki`. In an isolated network, use"
                        + " --insecure.");
            }
        }
        return nodes;
    }

    /** With TLS, every node derives the same id. It is unique, because each cluster has its own authority. */
    private String clusterId(List<ClusterNode> nodes, Optional<Path> certificates)
            throws IOException, NoSuchAlgorithmException {
        if (clusterId != null) {
            return clusterId;
        }
        if (join) {
            throw usage("--cluster-id is missing. Use the cluster.id of the other nodes.");
        }
        String random = ConfigurationLoader.newClusterId(new SecureRandom());
        if (certificates.isEmpty()) {
            if (nodes.size() > 1) {
                throw usage("--cluster-id is missing. Add this on every node: --cluster-id " + random);
            }
            return random;
        }
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(Files.readAllBytes(certificates.get().resolve("ca.crt")));
        nodes.stream()
                .sorted(Comparator.comparing(ClusterNode::id))
                .forEach(each -> digest.update((each.id() + "=" + each.api() + "\n").getBytes(StandardCharsets.UTF_8)));
        return HexFormat.of().formatHex(digest.digest(), 0, CLUSTER_ID_BYTES);
    }

    /** Checks the configuration, and creates the data directory with it. */
    private NodeConfiguration createData(ConfigurationText text, Path draft) throws Exception {
        // In the same folder as the copy, because it may name key files beside it.
        Path rules = draft.resolveSibling("access.yaml.new");
        try {
            if (access != null) {
                DurableFiles.writeAtomically(rules, Files.readAllBytes(access), "rw-------");
                setAccess(text, rules);
            }
            DurableFiles.writeAtomically(draft, text.yaml().getBytes(StandardCharsets.UTF_8), "rw-------");
            NodeConfiguration loaded = ConfigurationLoader.load(draft, System.getenv(), List.of());
            List<String> missing = StartupChecks.requireFiles(loaded).missingNames(loaded.self());
            if (!missing.isEmpty()) {
                throw usage(String.join("\n", missing));
            }
            PrintWriter out = spec.commandLine().getOut();
            if (join) {
                JoinCommand.createData(loaded, out);
            } else {
                BootstrapCommand.createData(loaded, true, new BootstrapCommand.NewClusterCheck(), out);
            }
            return loaded;
        } finally {
            Files.deleteIfExists(draft);
            Files.deleteIfExists(rules);
        }
    }

    private void copyCertificates(Path from, Path to, NodeUser user) throws IOException {
        createDirectory(to);
        for (String name : List.of("ca.crt", node + ".crt", node + ".key")) {
            byte[] content = Files.readAllBytes(from.resolve(name));
            DurableFiles.writeAtomically(to.resolve(name), content, name.endsWith(".key") ? "rw-------" : "rw-r--r--");
            user.own(to.resolve(name));
        }
    }

    private static void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private static CommandException usage(String message) {
        return new CommandException(ServerExitStatus.USAGE, message);
    }

    /** Replaces the content of an existing file atomically. Its owner and permissions stay the same. */
    static void rewrite(Path file, byte[] content) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
        Files.copy(file, unfinished, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Files.write(unfinished, content, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
        DurableFiles.replace(file, unfinished);
    }
}
