package dev.coordinator.cli.setup;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.coordinator.cli.backup.VerifiedBackup;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.backup.RestoreChecks;
import dev.coordinator.common.backup.RestoredClusterId;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.v1.BackupTokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

    /**
     * A verified backup.
     *
     * @param clusterId of the restored cluster
     * @param tokens as the old cluster had them when the backup was saved
     */
    record PreparedRestore(String clusterId, BackupTokens tokens, Optional<String> clockWarning) {

        /**
         * What the operator must do if the folder is older than the backup.
         *
         * @param replaced the callers whose revoked tokens were replaced; they have their own warning
         */
        List<String> warnings(Inventory inventory, RevokedTokens revoked, List<String> replaced) {
            Set<String> known = inventory.tokenIds();
            Set<String> missing = new TreeSet<>();
            tokens.getCallersMap().forEach((id, name) -> {
                if (!known.contains(id) && !revoked.contains(id) && !replaced.contains(name)) {
                    missing.add(name);
                }
            });
            return missing.isEmpty()
                    ? List.of()
                    : List.of("Warning: the old cluster had tokens that this folder lacks, for "
                            + SanitizedText.of(String.join(", ", missing))
                            + ". Their connection files stop working. If you"
                            + " have a newer copy of the folder, use that. Otherwise add each missing caller, for example with"
                            + " --app NAME, and hand out the files of this folder to all of them.");
        }
    }

    /** Verifies the backup; empty without {@code --restore}. */
    Optional<PreparedRestore> prepare(long nowMillis) throws IOException {
        if (backup == null) {
            if (!installOptions().isEmpty()) {
                throw new UsageException(installOptions().strip() + " needs --restore BACKUP.");
            }
            return Optional.empty();
        }
        if (epochFloor < 0) {
            throw new UsageException("--epoch-floor must be at least 0, not " + epochFloor + ".");
        }
        if (epochFloor >= RestoreChecks.EPOCH_LIMIT) {
            throw new UsageException(
                    "--epoch-floor must be below " + RestoreChecks.EPOCH_LIMIT + ", not " + epochFloor + ".");
        }
        VerifiedBackup verified;
        try {
            verified = VerifiedBackup.verify(backup);
        } catch (IOException unusable) {
            throw new IOException(backup + ": " + TextFiles.reason(unusable), unusable);
        }
        String fingerprint =
                MoreFiles.asByteSource(backup).hash(Hashing.sha256()).toString();
        return Optional.of(new PreparedRestore(
                RestoredClusterId.of(fingerprint, nowMillis, epochFloor, unsafeNow)
                        .text(),
                verified.tokens(),
                RestoreChecks.clockWarning(verified.header().getSavedTime().getSeconds() * 1_000, nowMillis)));
    }
}
