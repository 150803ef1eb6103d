package dev.coordinator.server.raft;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException.DirectoryProblem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Data directory of a node, locked by one process at a time.
 *
 * <p>It contains {@code identity} (the node and cluster that own it), {@code lock}, {@code begun} (exists once the
 * node has run here), {@code log}, {@code meta} (term, vote and last log position), {@code snapshot}, {@code roster}
 * (last known addresses of the other nodes), after a recovery {@code replaces} (id of the old cluster, see
 * {@link Retirement}), for a while {@code addresses} (see {@link AddressChangeFile}) and {@code native} (see
 * {@link NativeLibraries}).
 *
 * <p>A node that lost this directory has forgotten its vote and could vote twice in one term. So a node never runs on
 * an empty directory: only {@link #bootstrap} and {@link #join}, which an operator requests explicitly, create an
 * identity.
 *
 * <p>A directory is marked {@code retired} when its state was taken over by another cluster or contradicts its own
 * cluster. A node does not run on it either.
 */
public final class DataDirectory implements Closeable {

    /**
     * Files that a file system or an interrupted {@link #bootstrap} may have left. If the directory is a user's home, the
     * launch scripts keep their class archives in {@code .cache}.
     */
    private static final Set<String> NOT_DATA =
            Set.of("lost+found", ".cache", "lock", "identity.tmp", "snapshot.tmp", "automatic", "automatic.tmp");

    private static final String STARTED_MARKER = "begun";

    private static final String AUTOMATIC_MARKER = "automatic";

    private static final String RETIRED_MARKER = "retired";
    private static final String REPLACES = "replaces";
    private static final String IDENTITY = "identity";

    private final Path root;
    private final FileChannel lock;
    private StorageId storageId = StorageId.FIRST;

    private DataDirectory(Path root, FileChannel lock) {
        this.root = root;
        this.lock = lock;
    }

    /**
     * Creates the data directory of a node that joins a running cluster, under a number that was never used before.
     *
     * @param files the content of each further file, by its name
     * @throws DataDirectoryException if the directory is not empty
     */
    public static void join(Path root, String clusterId, NodeId node, StorageId storageId, Map<String, String> files)
            throws IOException {
        create(root, clusterId, node, storageId, fresh -> fresh.writeFiles(files));
    }

    /**
     * Creates the data directory of a node of a new cluster.
     *
     * @throws DataDirectoryException if the directory is not empty
     */
    public static void bootstrap(Path root, String clusterId, NodeId node) throws IOException {
        create(root, clusterId, node, StorageId.FIRST, fresh -> {});
    }

    /**
     * Like {@link #bootstrap(Path, String, NodeId)}, for a start that no operator has decided. The cluster may then be the
     * successor of one that has lost all its data.
     */
    public static void bootstrapAutomatically(Path root, String clusterId, NodeId node) throws IOException {
        create(root, clusterId, node, StorageId.FIRST, fresh -> fresh.writeFiles(Map.of(AUTOMATIC_MARKER, "")));
    }

    /** Whether {@link #bootstrapAutomatically} has created the directory. */
    public static boolean isAutomatic(Path root) {
        return Files.exists(root.resolve(AUTOMATIC_MARKER));
    }

    /**
     * Like {@link #bootstrap(Path, String, NodeId)}, with an initial snapshot, which {@code first} writes into the
     * directory it receives.
     *
     * @param replacedClusterId the cluster whose nodes this one tells to retire
     * @param files the content of each further file, by its name
     */
    static void bootstrap(
            Path root,
            String clusterId,
            NodeId node,
            Optional<String> replacedClusterId,
            Map<String, String> files,
            ContentWriter<Path> first)
            throws IOException {
        create(root, clusterId, node, StorageId.FIRST, fresh -> {
            fresh.writeFirstSnapshot(first);
            fresh.writeFiles(files);
            if (replacedClusterId.isPresent()) {
                DurableFiles.writeAtomically(
                        root.resolve(REPLACES), (replacedClusterId.get() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    /** Writes content to a destination. */
    @FunctionalInterface
    interface ContentWriter<T> {
        void writeInto(T place) throws IOException;
    }

    /** Writes the identity last: without it the directory belongs to no node. */
    private static void create(
            Path root, String clusterId, NodeId node, StorageId storageId, ContentWriter<DataDirectory> content)
            throws IOException {
        RaftNodeConfig.requireClusterId(clusterId);
        DirectoryIdentity identity = new DirectoryIdentity(DirectoryIdentity.FORMAT, clusterId, node, storageId);
        Files.createDirectories(root);
        DurableFiles.syncParent(root);
        try (DataDirectory fresh = new DataDirectory(root, lock(root))) {
            fresh.requireNoData();
            content.writeInto(fresh);
            DurableFiles.writeAtomically(root.resolve(IDENTITY), identity.toBytes());
        }
    }

    private void writeFiles(Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            DurableFiles.writeAtomically(
                    root.resolve(file.getKey()), file.getValue().getBytes(StandardCharsets.UTF_8));
        }
    }

    private void writeFirstSnapshot(ContentWriter<Path> first) throws IOException {
        Path unfinished = root.resolve("snapshot.tmp");
        DurableFiles.deleteRecursively(unfinished);
        Files.createDirectory(unfinished);
        first.writeInto(unfinished);
        Files.move(unfinished, snapshots(), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Opens and locks the data directory of a node.
     *
     * @throws DataDirectoryException if the directory belongs to another node, or is incomplete, unreadable or locked
     */
    public static DataDirectory open(Path root, String clusterId, NodeId node) throws IOException {
        DataDirectory directory = openOffline(root, clusterId, node);
        try {
            directory.requireNotRetired();
            return directory;
        } catch (IOException refused) {
            directory.close();
            throw refused;
        }
    }

    /** Like {@link #open}, for tools that read the data of a stopped node; also accepts a retired directory. */
    static DataDirectory openOffline(Path root, String clusterId, NodeId node) throws IOException {
        if (!Files.exists(root.resolve(IDENTITY))) {
            throw missingIdentity(root, clusterId, node);
        }
        DataDirectory directory = new DataDirectory(root, lock(root));
        try {
            directory.requireIdentity(clusterId, node);
            directory.requireLogIfStarted();
            JRaftProcessSetup.prepareStorage(root);
            return directory;
        } catch (IOException | RuntimeException refused) {
            directory.close();
            throw refused;
        }
    }

    /**
     * Whether the directory belongs to this node. Also true if its identity is damaged, which {@link #open} then
     * reports.
     */
    public static boolean belongsTo(Path root, String clusterId, NodeId node) throws IOException {
        Path identity = root.resolve(IDENTITY);
        return Files.exists(identity)
                && DirectoryIdentity.parse(Files.readAllBytes(identity))
                        .map(found -> found.belongsTo(clusterId, node))
                        .orElse(true);
    }

    /** The identity of the directory; empty if it has none, or if that is damaged. */
    public static Optional<DirectoryIdentity> identityOf(Path root) throws IOException {
        Path identity = root.resolve(IDENTITY);
        return Files.exists(identity) ? DirectoryIdentity.parse(Files.readAllBytes(identity)) : Optional.empty();
    }

    /**
     * A line that changes whenever a process of any release opens the log: RocksDB then begins a new manifest. Empty if
     * there is no log, or it can't be read.
     */
    public static String logGeneration(Path root) {
        Path log = root.resolve("log");
        try {
            return Files.readString(log.resolve("IDENTITY"), StandardCharsets.ISO_8859_1)
                            .strip() + " "
                    + Files.readString(log.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                            .strip();
        } catch (IOException missing) {
            return "";
        }
    }

    Path log() {
        return root.resolve("log");
    }

    Path meta() {
        return root.resolve("meta");
    }

    Path snapshots() {
        return root.resolve("snapshot");
    }

    Path roster() {
        return root.resolve("roster");
    }

    StorageId storageId() {
        return storageId;
    }

    boolean hasRun() {
        return hasRun(root);
    }

    /** Whether a node has ever started on the directory. */
    public static boolean hasRun(Path root) {
        return Files.exists(root.resolve(STARTED_MARKER));
    }

    /** Id of the cluster that this one has replaced; empty if it has replaced none. */
    Optional<String> replacedClusterId() throws IOException {
        return Files.exists(root.resolve(REPLACES))
                ? Optional.of(new String(Files.readAllBytes(root.resolve(REPLACES)), StandardCharsets.UTF_8).strip())
                : Optional.empty();
    }

    /** Records that the node has run here: from now on a missing log is an error. */
    void markStarted() throws IOException {
        if (!Files.exists(root.resolve(STARTED_MARKER))) {
            DurableFiles.writeAtomically(root.resolve(STARTED_MARKER), "begun\n".getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Prevents any node from running on this directory again; {@code why} is shown when one tries. */
    void retire(String why) throws IOException {
        DurableFiles.writeAtomically(root.resolve(RETIRED_MARKER), why.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private static FileChannel lock(Path root) throws IOException {
        FileChannel channel;
        try {
            channel = FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (FileSystemException refused) {
            throw new DataDirectoryException(
                    DirectoryProblem.UNWRITABLE,
                    "can't write to the data directory " + root + ": " + refused
                            + ". Check the mount, free space and permissions, then try again. Keep the directory");
        }
        if (!tryLock(channel)) {
            channel.close();
            throw new DataDirectoryException(
                    DirectoryProblem.IN_USE,
                    "another process uses the data directory " + root
                            + "; stop it first, or configure another directory for this node");
        }
        return channel;
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            FileLock held = channel.tryLock();
            return held != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    private void requireNoData() throws IOException {
        Optional<String> something = firstData(root);
        if (something.isPresent()) {
            throw new DataDirectoryException(
                    DirectoryProblem.NOT_EMPTY,
                    "a new node needs an empty data directory, but " + root + " contains \"" + something.get()
                            + "\"; start without bootstrap to continue with this data, or choose another directory");
        }
    }

    /** Whether the directory contains anything that {@link #bootstrap} would reject. */
    public static boolean hasData(Path root) throws IOException {
        return Files.isDirectory(root) && firstData(root).isPresent();
    }

    private static Optional<String> firstData(Path root) throws IOException {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .filter(name -> !NOT_DATA.contains(name))
                    .sorted()
                    .findFirst();
        }
    }

    private void requireIdentity(String clusterId, NodeId node) throws IOException {
        DirectoryIdentity found = DirectoryIdentity.parse(Files.readAllBytes(root.resolve(IDENTITY)))
                .orElseThrow(() -> new DataDirectoryException(
                        DirectoryProblem.DAMAGED,
                        "the identity file " + root.resolve(IDENTITY)
                                + " is damaged, so the rest of the directory can't be trusted; "
                                + replacementAdvice()));
        if (found.format() > DirectoryIdentity.FORMAT) {
            throw new DataDirectoryException(
                    DirectoryProblem.NEWER_FORMAT,
                    root + " has format " + found.format() + ", but this release reads formats up to "
                            + DirectoryIdentity.FORMAT + "; run the release that wrote it, or a newer one");
        }
        if (!found.belongsTo(clusterId, node)) {
            throw new DataDirectoryException(
                    DirectoryProblem.FOREIGN,
                    root + " belongs to node " + found.node() + " of cluster " + found.clusterId() + ", not to node "
                            + node + " of cluster " + clusterId
                            + "; correct the configuration or the mount, and never edit the identity file");
        }
        storageId = found.storageId();
    }

    private void requireNotRetired() throws IOException {
        if (Files.exists(root.resolve(RETIRED_MARKER))) {
            throw new DataDirectoryException(
                    DirectoryProblem.RETIRED,
                    root + " is retired: "
                            + Files.readString(root.resolve(RETIRED_MARKER)).strip());
        }
    }

    private void requireLogIfStarted() throws IOException {
        boolean ran = Files.exists(root.resolve(STARTED_MARKER)) || Files.exists(meta().resolve(VoteFile.NAME));
        if (ran && !Files.exists(log().resolve("CURRENT"))) {
            throw new DataDirectoryException(
                    DirectoryProblem.DAMAGED,
                    "this node has run on " + root + ", but its log is missing; " + replacementAdvice());
        }
    }

    private static DataDirectoryException missingIdentity(Path root, String clusterId, NodeId node) {
        String expected = "the data of node " + node + " of cluster " + clusterId + " was expected";
        if (Files.exists(root.resolve("log")) || Files.exists(root.resolve("meta"))) {
            return new DataDirectoryException(
                    DirectoryProblem.DAMAGED,
                    root + " contains a log but no identity file; " + expected + "; " + replacementAdvice());
        }
        return new DataDirectoryException(
                DirectoryProblem.EMPTY,
                "there is no data in " + root + "; " + expected
                        + "; run bootstrap if the whole cluster is new, or join if only this node is new; otherwise "
                        + replacementAdvice());
    }

    static String replacementAdvice() {
        return "replace this node, see \"Replace a node\" in docs/operate/cluster.md; never bootstrap it in a cluster that has"
                + " run, because two nodes could become leader";
    }

    /**
     * Identity file of a data directory: the node and the cluster that own it.
     *
     * <p>The file is text, one {@code name=value} per line, with a checksum in the last line, so that a person can read
     * it.
     *
     * @param format version of the directory's format, above 0
     * @param storageId number of this data directory among those the node has had; the initial nodes of a cluster have the
     *     first
     */
    public record DirectoryIdentity(int format, String clusterId, NodeId node, StorageId storageId) {

        static final int FORMAT = 1;

        boolean belongsTo(String cluster, NodeId which) {
            return clusterId.equals(cluster) && node.equals(which);
        }

        byte[] toBytes() {
            String lines =
                    "format=" + format + "\ncluster=" + clusterId + "\nnode=" + node + "\nfolder=" + storageId + "\n";
            return DurableFiles.withChecksum(lines).getBytes(StandardCharsets.UTF_8);
        }

        /** Empty if the bytes are damaged. */
        static Optional<DirectoryIdentity> parse(byte[] bytes) {
            return DurableFiles.verify(new String(bytes, StandardCharsets.UTF_8))
                    .flatMap(DirectoryIdentity::of);
        }

        private static Optional<DirectoryIdentity> of(String lines) {
            Map<String, String> fields = fields(lines);
            try {
                return Optional.of(new DirectoryIdentity(
                        Integer.parseInt(fields.getOrDefault("format", "")),
                        fields.getOrDefault("cluster", ""),
                        new NodeId(fields.getOrDefault("node", "")),
                        new StorageId(Integer.parseInt(fields.getOrDefault("folder", "")))));
            } catch (IllegalArgumentException damaged) {
                return Optional.empty();
            }
        }

        private static Map<String, String> fields(String lines) {
            Map<String, String> fields = new HashMap<>();
            lines.lines().forEach(line -> {
                int equals = line.indexOf('=');
                if (equals > 0) {
                    fields.put(line.substring(0, equals), line.substring(equals + 1));
                }
            });
            return fields;
        }
    }

    /**
     * Thrown if a node must not run on a data directory. The message says what was found, what was expected and what to
     * do; a retry does not help.
     */
    public static final class DataDirectoryException extends IOException {

        private final DirectoryProblem reason;

        DataDirectoryException(DirectoryProblem reason, String message) {
            super(message);
            this.reason = reason;
        }

        public DirectoryProblem reason() {
            return reason;
        }

        /** Why a data directory was rejected. */
        public enum DirectoryProblem {
            /** It is empty: never bootstrapped, or wiped. */
            EMPTY,
            /** It is not empty, but a new node was to be created in it. */
            NOT_EMPTY,
            /** It belongs to another cluster or another node. */
            FOREIGN,
            /** A newer release wrote it. */
            NEWER_FORMAT,
            /** Parts are missing or unreadable. */
            DAMAGED,
            /** Its state was taken over by another cluster, or contradicts its own cluster. */
            RETIRED,
            /** Another process has locked it. */
            IN_USE,
            /** The operating system denies write access; the data is unchanged. */
            UNWRITABLE
        }
    }
}
