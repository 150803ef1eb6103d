package dev.coordinator.server.node.setup;

import dev.coordinator.common.text.WallTimeText;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHistory.RecordedChange;
import dev.coordinator.server.cluster.StorageId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Nodes of a lost cluster, as one survivor knows them, and whether that survivor had a vote.
 *
 * @param self the survivor
 * @param storageId of the survivor's data
 * @param logged nodes by its log; unwritten if the log names none
 * @param configured nodes by its configuration
 * @param voters voters and their data directories, by the last Raft configuration in its log; empty if there is none
 */
record RecoveredRoster(
        NodeId self, StorageId storageId, RosterHistory logged, Roster configured, Map<NodeId, StorageId> voters) {

    RecoveredRoster {
        voters = Map.copyOf(voters);
    }

    /** Description for people, in several lines. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(
                logged.roster().isWritten()
                        ? "  the nodes by its log (version " + logged.roster().version() + "):"
                        : "  its log names no nodes; by its configuration:");
        Roster roster = roster();
        roster.members().values().forEach(clusterMember -> lines.add(line(clusterMember)));
        if (roster.member(self).isEmpty()) {
            lines.add("    " + self + " is not among them");
        }
        logged.history().stream()
                .reduce((earlier, later) -> later)
                .ifPresent(last -> lines.add("  the last change: " + changeText(last)));
        return lines;
    }

    private Roster roster() {
        return logged.roster().isWritten() ? logged.roster() : configured;
    }

    /** All nodes but the survivor. */
    List<ClusterMember> others() {
        return roster().members().values().stream()
                .filter(clusterMember -> !clusterMember.id().equals(self))
                .toList();
    }

    private String line(ClusterMember clusterMember) {
        return "    " + clusterMember.id() + "  api " + clusterMember.api() + "  raft " + clusterMember.raft() + "  "
                + voterStatus(clusterMember) + (clusterMember.id().equals(self) ? ", THIS NODE" : "");
    }

    private String voterStatus(ClusterMember clusterMember) {
        boolean votes = voters.isEmpty() || clusterMember.storageId().equals(voters.get(clusterMember.id()));
        return switch (clusterMember.state()) {
            case MEMBER -> votes ? "voter" : "not yet a voter";
            case JOINING -> votes ? "voter, just joined" : "joining, not a voter";
            case LEAVING -> votes ? "leaving, still a voter" : "leaving, no longer a voter";
        };
    }

    private static String changeText(RecordedChange last) {
        String by = last.change().requester().name();
        return last.change().member().id() + " " + last.change().kind().name().toLowerCase(Locale.ROOT)
                + (by.isEmpty() ? "" : " by " + by) + ", " + WallTimeText.of(last.wallMillis());
    }

    /**
     * Why the other nodes didn't need this node's vote, by its own log; empty if it had a vote. A node that was stopped when it
     * was removed can't know.
     */
    Optional<String> withoutVote() {
        Optional<ClusterMember> clusterMember = roster().member(self);
        Optional<StorageId> votesOn = Optional.ofNullable(voters.get(self));
        if (clusterMember.isPresent() && clusterMember.get().state() == MemberState.LEAVING) {
            return Optional.of("node " + self + " was removed from the cluster");
        }
        if (votesOn.isPresent() && !votesOn.get().equals(storageId)) {
            return Optional.of("node " + self + " votes with another data directory");
        }
        if (votesOn.isEmpty() && (!voters.isEmpty() || clusterMember.isEmpty())) {
            return Optional.of(
                    clusterMember
                                    .filter(each -> each.state() == MemberState.JOINING)
                                    .isPresent()
                            ? "node " + self + " was joining and had no vote yet"
                            : "node " + self + " is not a voter: it was removed, or never joined");
        }
        return Optional.empty();
    }

    /** Description of a backup's contents and age for people. */
    static final class BackupSummaryText {

        private BackupSummaryText() {}

        static String contents(Backup backup) {
            return counted(backup.snapshot().pools().size(), "pool") + ", " + counted(backup.instances(), "instance")
                    + ", highest epoch " + backup.snapshot().lastEpoch();
        }

        private static String counted(long count, String noun) {
            return count + " " + noun + (count == 1 ? "" : "s");
        }

        /** How a time relates to a clock, which the caller names after this text. */
        static String distance(long wallMillis, long nowMillis) {
            return wallMillis > nowMillis
                    ? twoUnits(Duration.ofMillis(wallMillis - nowMillis)) + " ahead of"
                    : twoUnits(Duration.ofMillis(nowMillis - wallMillis)) + " ago by";
        }

        private static String twoUnits(Duration age) {
            if (age.toDays() > 0) {
                return age.toDays() + " d " + age.toHoursPart() + " h";
            }
            if (age.toHours() > 0) {
                return age.toHours() + " h " + age.toMinutesPart() + " min";
            }
            return age.toMinutes() > 0
                    ? age.toMinutes() + " min " + age.toSecondsPart() + " s"
                    : age.toSeconds() + " s";
        }
    }
}
