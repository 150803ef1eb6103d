package dev.coordinator.cli.doctor;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Checks of the age of the last backup, and of the wait after its restore. */
final class BackupChecks {

    /** The longest TTL of any cluster. */
    private static final long NO_CAP_MILLIS = Duration.ofHours(3).toMillis();

    private BackupChecks() {}

    static Stream<Finding> restoreWait(InspectionData data) {
        if (data.policy().isEmpty() || data.policy().get().getMaxLeaseTtlMs() != NO_CAP_MILLIS) {
            return Stream.empty();
        }
        return Stream.of(Finding.warning(
                Finding.CLUSTER,
                "the lease TTL has no cap, so after a restore no pool would get a primary for 3h",
                "coordctl cluster cap-ttl 10m, or the longest TTL that you need; then save a backup"));
    }

    /**
     * Silent in a cluster that has neither a backup nor a caller for them. A node that is new or was down has missed
     * backups, so the newest one counts, and the limit that any node knows.
     */
    static Stream<Finding> age(InspectionData data) {
        List<StatusResponse> nodes =
                data.respondingMembers().filter(StatusResponse::hasLastBackup).toList();
        if (nodes.isEmpty()
                && data.respondingMembers().anyMatch(node -> node.getAccess().getExpectsBackups())) {
            return Stream.of(Finding.warning(
                    Finding.CLUSTER,
                    "no backup is recorded, although the access rules have a caller for backups",
                    "on the machine that saves them: systemctl start coordctl-backup@NAME; if the nodes have moved,"
                            + " give it the new connection file first"));
        }
        long maxAge = nodes.stream()
                .mapToLong(node -> node.getLastBackup().getMaxAgeMs())
                .max()
                .orElse(0);
        return nodes.stream()
                .map(BackupChecks::ageMillis)
                .min(Comparator.naturalOrder())
                .map(age -> judge(age, maxAge))
                .stream();
    }

    /** By the node's own clock. */
    private static long ageMillis(StatusResponse node) {
        return Math.max(0, node.getWallTimeMs() - node.getLastBackup().getSavedMs());
    }

    private static Finding judge(long ageMillis, long maxAge) {
        String age = "the last backup was saved " + DurationText.rough(ageMillis) + " ago";
        return maxAge > 0 && ageMillis > maxAge
                ? Finding.warning(
                        Finding.CLUSTER,
                        age + ", and one is due every " + DurationText.rough(maxAge),
                        "on the machine that saves them: journalctl --unit 'coordctl-backup@*'; if backups have ended on"
                                + " purpose, save a last one with --max-age 0s")
                : Finding.ok(Finding.CLUSTER, age);
    }
}
