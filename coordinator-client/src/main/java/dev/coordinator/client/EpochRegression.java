package dev.coordinator.client;

import java.util.Optional;

/**
 * Detector of a cluster that has lost its data, and grants its epochs again. The client starts no work in such an epoch,
 * so without a warning the pool would stand still for no visible reason.
 */
final class EpochRegression {

    private long highestEpoch;
    private long seqOfHighest;
    private boolean isReported;

    /**
     * Returns a warning for the first grant below the highest one. A late response to an earlier check-in is none.
     *
     * @param epoch that the response grants; 0: none
     */
    Optional<String> check(long seq, long epoch) {
        if (epoch > highestEpoch) {
            highestEpoch = epoch;
            seqOfHighest = seq;
            isReported = false;
        }
        if (epoch <= 0 || epoch == highestEpoch || seq <= seqOfHighest || isReported) {
            return Optional.empty();
        }
        isReported = true;
        return Optional.of("starts no work in epoch " + epoch + ", because it has had epoch " + highestEpoch
                + " already. The cluster has probably been installed again without its data. Restore a backup, or restart"
                + " this process and reset the epochs that your resources remember");
    }
}
