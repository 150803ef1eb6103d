package dev.coordinator.server.raft;

import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.replication.codec.DecodingException;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reader of the version of the lease rules in a data directory. It takes no lock, so the node may be running. */
public final class StoredRules {

    private StoredRules() {}

    /** The version in the latest snapshot, which the log may have raised since. Empty if there is none that can be read. */
    public static Optional<RulesVersion> ofLatestSnapshot(Path dataDirectory) {
        try {
            Optional<Path> snapshot = SnapshotFiles.SnapshotMetadata.newestFolder(dataDirectory.resolve("snapshot"));
            if (snapshot.isEmpty()) {
                return Optional.empty();
            }
            try (InputStream state = Files.newInputStream(snapshot.get().resolve(SnapshotFiles.NAME))) {
                return Optional.of(SnapshotCodec.readRules(state));
            }
        } catch (IOException | DecodingException unreadable) {
            return Optional.empty();
        }
    }
}
