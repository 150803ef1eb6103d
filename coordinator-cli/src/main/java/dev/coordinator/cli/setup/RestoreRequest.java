package dev.coordinator.cli.setup;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.coordinator.cli.backup.VerifiedBackup;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.common.text.RestoreDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code coordctl setup} that prepare the restore of a backup. */
final class RestoreRequest {

    @Option(
            names = "--restore",
            paramLabel = "BACKUP",
            order = 30,
            description = "Prepare a new cluster that starts from this backup, with the same CA and tokens. Install the"
                    + " nodes within 24 hours.")
    private @Nullable Path backup;

    @Option(
            names = "--epoch-floor",
            paramLabel = "N",
            order = 31,
            description = "With --restore: continue epochs above N, if you know of a higher one than the backup has.")
    private long epochFloor;

    @Option(
            names = "--unsafe-now",
            order = 32,
            description = "With --restore: grant leases at once. Only if every instance of every pool has stopped:"
                    + " otherwise two instances can act as primary.")
    private boolean unsafeNow;

    Optional<Path> backup() {
        return Optional.ofNullable(backup);
    }

    /** The options that {@code install} needs too, each after a space. */
    String installOptions() {
        return (epochFloor == 0 ? "" : " --epoch-floor " + epochFloor) + (unsafeNow ? " --unsafe-now" : "");
    }

    /** Verifies the backup, and returns the id of the restored cluster; empty without {@code --restore}. */
    Optional<String> newClusterId(long nowMillis) throws IOException {
        if (backup == null) {
            if (!installOptions().isEmpty()) {
                throw new UsageException(installOptions().strip() + " needs --restore BACKUP.");
            }
            return Optional.empty();
        }
        if (epochFloor < 0) {
            throw new UsageException("--epoch-floor must be at least 0, not " + epochFloor + ".");
        }
        try {
            VerifiedBackup unused = VerifiedBackup.verify(backup);
        } catch (IOException unusable) {
            throw new IOException(backup + ": " + TextFiles.reason(unusable), unusable);
        }
        String fingerprint =
                MoreFiles.asByteSource(backup).hash(Hashing.sha256()).toString();
        return Optional.of(
                "restored-" + nowMillis + "-" + RestoreDigest.of(fingerprint, nowMillis, epochFloor, unsafeNow));
    }
}
