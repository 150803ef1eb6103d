package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.backup.RestoredClusterId;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.Recovery;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile.LoadedBackup;
import dev.coordinator.server.node.command.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Restore of a backup. It is the same on every node of the new cluster, because the cluster id names its time and file.
 */
public record Restore(LoadedBackup stored, RestoreOptions options, RestoredClusterId id) {

    /** Later, the id may have been used already, and its epochs granted. */
    private static final Duration MAX_AGE = Duration.ofHours(24);

    private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofMinutes(5);

    /** Starts a restore of {@code stored} with a new id. */
    public static Restore begin(LoadedBackup stored, RestoreOptions options, long wallMillis) {
        return new Restore(stored, options, idOf(stored, options, wallMillis));
    }

    /**
     * Continues the restore that {@code clusterId} was created for.
     *
     * @throws CommandException if it was created for another restore, or too long ago
     */
    static Restore resume(String clusterId, LoadedBackup stored, RestoreOptions options, long wallMillis)
            throws CommandException {
        RestoredClusterId id = RestoredClusterId.parse(clusterId)
                .orElseThrow(() -> usage("cluster.id: \"" + clusterId
                        + "\" was not created for a restore. Create one for the whole cluster:"
                        + " coordinator-server new-cluster-id --restore BACKUP"));
        if (!id.equals(idOf(stored, options, id.createdMillis()))) {
            throw usage("cluster.id: " + clusterId + " was created for another file, or with other options than this"
                    + " restore's ("
                    + (options.text().isEmpty() ? "none" : options.text().strip())
                    + "). Restore every node from the same file with the same options");
        }
        Duration age = Duration.between(Instant.ofEpochMilli(id.createdMillis()), Instant.ofEpochMilli(wallMillis));
        if (age.compareTo(MAX_AGE) > 0) {
            throw usage("cluster.id: " + clusterId + " was created " + age.toHours()
                    + " h ago and may have been used already. Create a new one for a new restore. To add a node to a"
                    + " running cluster, use join instead");
        }
        if (age.compareTo(MAX_CLOCK_DIFFERENCE.negated()) < 0) {
            throw usage(
                    "cluster.id: " + clusterId + " was created " + age.negated().toSeconds()
                            + " s in the future of this machine's clock. Correct the wrong clock. If it is the other"
                            + " machine's, create a new id");
        }
        return new Restore(stored, options, id);
    }

    private static RestoredClusterId idOf(LoadedBackup stored, RestoreOptions options, long createdMillis) {
        return RestoredClusterId.of(stored.fingerprint(), createdMillis, options.epochFloor(), options.unsafeNow());
    }

    /**
     * State with which the new cluster starts.
     *
     * @throws CommandException if epochs would exceed their limit
     */
    public StateSnapshot state() throws IOException {
        Optional<String> defect = stored.findDefect();
        if (defect.isPresent()) {
            throw usage("the backup can't be restored: " + defect.get());
        }
        Recovery recovery =
                new Recovery(id.createdMillis(), options.epochFloor(), options.unsafeNow(), requester(stored.backup()));
        Recovery.RecoveryResult outcome = recovery.recover(
                stored.backup().snapshot(), stored.backup().metadata().savedMillis());
        if (outcome instanceof Recovery.RecoveryResult.Unrecoverable refused) {
            throw usage(refused.violations().stream().map(Restore::sentence).collect(Collectors.joining("\n")));
        }
        return RestoredJobs.mark(((Recovery.RecoveryResult.Recovered) outcome).snapshot());
    }

    /** Present if the epochs of a restored cluster are minutes ahead of the clock, on which a later restore relies. */
    static Optional<String> epochWarning(long lastEpoch, long nowMillis) {
        Instant reached = Instant.ofEpochSecond(lastEpoch / 1_000_000);
        return reached.isAfter(Instant.ofEpochMilli(nowMillis).plus(Duration.ofMinutes(5)))
                ? Optional.of("Warning: the epochs of this cluster are ahead of the clock until " + reached
                        + ". If you restore a backup of another cluster before then, name the highest epoch of this"
                        + " one with --epoch-floor.")
                : Optional.empty();
    }

    /** Present if the clock that created the id may be wrong. */
    public Optional<String> clockWarning() {
        return stored.clockWarning(id.createdMillis());
    }

    /**
     * Id of the cluster whose nodes retire when they reach the restored one. By default, a drill has none. A restore is
     * no drill if its backup is from {@code recover}, or if the folder has one of the backup's tokens.
     *
     * @param folderRules the access rules of the folder of {@code coordctl setup}, with the hashes of its tokens
     */
    Optional<String> replacedClusterId(String folderRules) {
        BackupMetadata metadata = stored.backup().metadata();
        boolean isOwnFolder = stored.backup().tokens().callers().keySet().stream()
                .anyMatch(id -> folderRules.contains("sha256:" + id));
        return options.retiresOldNodes()
                        .orElse(isOwnFolder || metadata.source() == BackupMetadata.BackupOrigin.SURVIVOR)
                ? Optional.of(metadata.clusterId())
                : Optional.empty();
    }

    private static String sentence(Violation violation) {
        return switch (violation.field()) {
            case "epoch_floor" -> "--epoch-floor: " + violation.limit() + ", not " + violation.value();
            default -> violation.field() + ": " + violation.limit() + ", not " + violation.value();
        };
    }

    private static Requester requester(Backup backup) {
        BackupMetadata backupMetadata = backup.metadata();
        return new Requester(
                "restore", "entry " + backupMetadata.logIndex() + " of cluster " + backupMetadata.clusterId());
    }

    /** Options of a restore. They must be the same for all commands of one restore. */
    public static final class RestoreOptions {

        @CommandLine.Option(
                names = "--epoch-floor",
                paramLabel = "N",
                description =
                        "Continue epochs above N, if you know of a higher one than the backup has. Use the same value for"
                                + " new-cluster-id and each restore.")
        private long epochFloor;

        @CommandLine.Option(
                names = "--unsafe-now",
                description =
                        "Grant leases at once instead of after the wait. Only if every instance of every pool has stopped:"
                                + " otherwise two instances can act as primary. Use it for new-cluster-id and each restore.")
        private boolean unsafeNow;

        @CommandLine.Option(
                names = "--retire-old-nodes",
                negatable = true,
                description =
                        "Whether nodes of the backup's cluster stop for good when they find this node at the"
                                + " address of one of them. Default: for a backup from `recover`, and with the files of the cluster's own folder. Never use it in a test.")
        private @Nullable Boolean retiresOldNodes;

        Optional<Boolean> retiresOldNodes() {
            return Optional.ofNullable(retiresOldNodes);
        }

        void requireBackupIfGiven(@Nullable Path backup) throws CommandException {
            if (backup == null && !allText().isEmpty()) {
                throw usage(allText().strip() + " needs --restore BACKUP.");
            }
        }

        long epochFloor() {
            return epochFloor;
        }

        boolean unsafeNow() {
            return unsafeNow;
        }

        /** All given options, as on a command line, each after a space. */
        public String allText() {
            return text()
                    + retiresOldNodes()
                            .map(retires -> retires ? " --retire-old-nodes" : " --no-retire-old-nodes")
                            .orElse("");
        }

        /** Like {@link #allText}, with only the options that the cluster id depends on. */
        public String text() {
            return (epochFloor == 0 ? "" : " --epoch-floor " + epochFloor) + (unsafeNow ? " --unsafe-now" : "");
        }
    }
}
