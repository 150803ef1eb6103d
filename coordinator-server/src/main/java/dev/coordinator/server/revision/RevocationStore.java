package dev.coordinator.server.revision;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.server.auth.ListedCaller;
import dev.coordinator.server.auth.TokenRevocations;
import dev.coordinator.server.config.NodeConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The cluster's revoked tokens as a node knows them, in a file of its data directory. They come from pushed revisions, from
 * access files that most nodes have installed, from the other nodes, and from the backup of a restore. None is ever taken
 * out.
 *
 * <p>One thread changes them, and may wait for a disk. Any thread may read them.
 */
public final class RevocationStore {

    private static final String FILE = "revoked-tokens";

    /** The line that marks a joining node. */
    private static final String INCOMPLETE = "incomplete";

    private static final int MAX_CALLERS_IN_BACKUP = 2_000;

    private final Path file;
    private final Optional<ManagedFiles> managed;
    private TokenRevocations stored;
    private volatile TokenRevocations known;
    private volatile InstalledAccessRules installed = InstalledAccessRules.NONE;

    private RevocationStore(Path dataDirectory, Optional<ManagedFiles> managed) throws IOException {
        this.file = dataDirectory.resolve(FILE);
        this.managed = managed;
        this.stored = read(dataDirectory);
        this.known = stored;
    }

    /** Writes nothing before {@link #store}. */
    public static RevocationStore open(NodeConfiguration configuration) throws IOException {
        RevocationStore store = new RevocationStore(configuration.node().dataDir(), ManagedFiles.of(configuration));
        try {
            store.readAccessFile();
            // The operator keeps rules that are written by hand equal on all nodes, so their node has nothing to wait
            // for.
            if (store.installed.revision() == 0) {
                store.markComplete();
            }
        } catch (IOException unreadable) {
            // Access control refuses to start with that file, and says why.
        }
        return store;
    }

    /**
     * Returns what is stored.
     *
     * @throws IOException if the file is damaged: without it, the node could accept a revoked token
     */
    public static TokenRevocations read(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(FILE);
        if (!Files.exists(file)) {
            return TokenRevocations.NONE;
        }
        List<String> lines = DurableFiles.readText(file)
                .orElseThrow(
                        () -> new IOException(file + " is damaged. Copy it from another node. If there is none, delete"
                                + " it, and run `coordctl setup DIR --push` when the node runs"))
                .lines()
                .toList();
        return new TokenRevocations(new RevokedTokens(lines), !lines.contains(INCOMPLETE));
    }

    /** The content of each file that the new data directory of a joining node needs, by its name. */
    public static Map<String, String> filesToJoin() {
        return Map.of(FILE, text(new TokenRevocations(RevokedTokens.NONE, false)));
    }

    /** Like {@link #filesToJoin}, for a node of a restored cluster. */
    public static Map<String, String> filesToRestore(KnownTokens backup) {
        return backup.revoked().ids().isEmpty()
                ? Map.of()
                : Map.of(FILE, text(new TokenRevocations(backup.revoked(), true)));
    }

    private static String text(TokenRevocations revocations) {
        return DurableFiles.withChecksum((revocations.isComplete() ? "" : INCOMPLETE + "\n")
                + revocations.tokens().ids().stream().map(id -> id + "\n").collect(Collectors.joining()));
    }

    /** Never blocks. */
    public TokenRevocations known() {
        return known;
    }

    /** What a backup says about tokens. Never blocks. */
    public KnownTokens forBackup() {
        RevokedTokens revoked = includingAccessFile();
        Map<String, String> callers = new HashMap<>();
        for (ListedCaller caller : ListedCaller.allIn(installed.revision() > 0 ? installed.rules() : "")) {
            caller.tokenIds().stream()
                    .sorted()
                    .filter(id -> !revoked.contains(id) && callers.size() < MAX_CALLERS_IN_BACKUP)
                    .forEach(id -> callers.put(id, caller.name()));
        }
        return new KnownTokens(revoked, callers);
    }

    void add(Collection<String> ids) {
        known = new TokenRevocations(known.tokens().with(ids), known.isComplete());
    }

    void readAccessFile() throws IOException {
        if (managed.isPresent()) {
            installed = managed.get().rules();
        }
    }

    /** The access file, as {@link #readAccessFile} has last read it. */
    InstalledAccessRules installed() {
        return installed;
    }

    /** The known tokens, and those that only this node's access file revokes so far. */
    RevokedTokens includingAccessFile() {
        return known.tokens().with(installed.revokedTokens().ids());
    }

    /**
     * Makes the revocations of the access file those of the cluster. Call it only when the cluster has accepted these rules:
     * one wrong {@code install} must not lock callers out on all nodes.
     */
    void adoptAccessFile() {
        add(installed.revokedTokens().ids());
    }

    void markComplete() {
        known = new TokenRevocations(known.tokens(), true);
    }

    /** Makes what is known durable. */
    void store() throws IOException {
        TokenRevocations now = known;
        if (!now.equals(stored)) {
            DurableFiles.writeAtomically(file, text(now).getBytes(StandardCharsets.US_ASCII));
            stored = now;
        }
    }
}
