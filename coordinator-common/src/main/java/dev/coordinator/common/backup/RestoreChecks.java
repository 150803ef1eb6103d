package dev.coordinator.common.backup;

import dev.coordinator.common.text.WallTimeText;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupSource;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks of a backup whose checksums are right. Nodes and {@code coordctl} share them, so that a backup that was verified
 * can be restored.
 */
public final class RestoreChecks {

    /** A restored cluster begins below this epoch, which leaves it room below 2^53. */
    public static final long EPOCH_LIMIT = (1L << 53) - (1L << 32);

    /** A restore skips the epochs that the lost cluster may have granted. */
    private static final long SKIPPED_EPOCHS = 1L << 40;

    private static final Duration USUAL_CLOCK_DIFFERENCE = Duration.ofMinutes(5);
    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private RestoreChecks() {}

    /** Returns why a backup with this header can't be restored. No wall time is such a reason. */
    public static Optional<String> findDefect(BackupHeader header) {
        if (header.getSource() == BackupSource.BACKUP_SOURCE_UNSPECIFIED
                || header.getSource() == BackupSource.UNRECOGNIZED) {
            return Optional.of("its header has the unknown source " + header.getSourceValue()
                    + "; use the release that wrote it, or a newer one");
        }
        if (!NODE_ID.matcher(header.getNodeId()).matches()) {
            return Optional.of("its header has no valid node id");
        }
        if (Long.compareUnsigned(header.getHighestEpoch(), EPOCH_LIMIT - SKIPPED_EPOCHS) >= 0) {
            return Optional.of("its highest epoch, " + Long.toUnsignedString(header.getHighestEpoch())
                    + ", leaves no room for higher ones below 2^53");
        }
        return Optional.empty();
    }

    /** Returns a warning if the clock of a restore is behind the backup. It is unknown which of the two is wrong. */
    public static Optional<String> clockWarning(long savedMillis, long nowMillis) {
        return savedMillis - nowMillis > USUAL_CLOCK_DIFFERENCE.toMillis()
                ? Optional.of("Warning: the backup was saved at " + WallTimeText.of(savedMillis)
                        + ", but the time of this restore"
                        + " is " + WallTimeText.of(nowMillis)
                        + ". If the latter is wrong, correct the clock and begin again:"
                        + " epochs could be lower than those of an earlier restore.")
                : Optional.empty();
    }
}
