package dev.coordinator.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile.LoadedBackup;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.lease.ClusterTime;
import dev.coordinator.server.lease.LeaseEpoch;
import dev.coordinator.server.lease.LeaseStateMachine;
import dev.coordinator.server.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.server.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.server.node.Restore.RestoreOptions;
import dev.coordinator.server.node.ServerExitStatus.CommandException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The id of a restored cluster binds all its nodes to one backup file and the same options. */
final class RestoreTest {

    private static final long DRAWN = 1_800_000_000_000L;
    private static final long NEWEST = DRAWN - 60_000;

    private final LoadedBackup stored = stored("aa", NEWEST);
    private final RestoreOptions plain = options();

    @Test
    void everyNodeDerivesTheSameStateFromTheId() throws IOException {
        Restore drawn = Restore.begin(stored, plain, DRAWN);
        String id = drawn.id().text();
        assertThat(id).matches("restored-1800000000000-[0-9a-f]{16}").hasSizeLessThanOrEqualTo(64);

        Restore first = Restore.resume(id, stored, plain, DRAWN + 1);
        Restore second =
                Restore.resume(id, stored, plain, DRAWN + Duration.ofHours(23).toMillis());

        assertThat(first.state()).isEqualTo(second.state()).isEqualTo(drawn.state());
        assertThat(first.state().lastEpoch()).isEqualTo(DRAWN * 1_000);
        assertThat(first.state().quietUntil()).isEqualTo(new ClusterTime(1_000 + ClusterLimits.MAX_LEASE_MILLIS));
    }

    @Test
    void optionsChangeTheStateInTheSameWayOnEveryNode() throws IOException {
        RestoreOptions unsafe = options("--unsafe-now", "--epoch-floor", "5000000000000000");
        String id = Restore.begin(stored, unsafe, DRAWN).id().text();

        Restore restore = Restore.resume(id, stored, unsafe, DRAWN);

        assertThat(restore.state().lastEpoch()).isEqualTo(5_000_000_000_000_000L);
        assertThat(restore.state().quietUntil()).isEqualTo(new ClusterTime(1_000));
        assertRejected(id, stored, plain, DRAWN, "with other options than this restore's (none)");
        assertRejected(id, stored, options("--unsafe-now"), DRAWN, "than this restore's (--unsafe-now)");
    }

    @Test
    void otherBackupFileIsRejected() {
        String id = Restore.begin(stored, plain, DRAWN).id().text();

        assertRejected(id, stored("ab", NEWEST), plain, DRAWN, "was created for another file");
    }

    @Test
    void idThatWasNotCreatedForARestoreIsRejected() {
        assertRejected("three-nodes", stored, plain, DRAWN, "was not created for a restore");
        assertRejected("restored-1-00", stored, plain, DRAWN, "was not created for a restore");
    }

    @Test
    void oldIdIsRejectedBecauseAClusterMayHaveUsedIt() {
        String id = Restore.begin(stored, plain, DRAWN).id().text();

        assertRejected(id, stored, plain, DRAWN + Duration.ofHours(25).toMillis(), "was created 25 h ago");
    }

    @Test
    void idFromTheFutureIsRejected() throws IOException {
        String id = Restore.begin(stored, plain, DRAWN).id().text();

        assertThat(Restore.resume(id, stored, plain, DRAWN - 300_000).id().text())
                .isEqualTo(id);
        assertRejected(id, stored, plain, DRAWN - 301_000, "301 s in the future");
    }

    @Test
    void clockBehindTheBackupIsRejected() {
        Restore behind = Restore.begin(stored("aa", DRAWN + 1), plain, DRAWN);

        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(behind::state)
                .withMessageContaining("the clock of the machine that created the id was behind the backup");
    }

    @Test
    void epochFloorOutOfRangeIsRejectedWithTheLimit() {
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(() -> Restore.begin(stored, options("--epoch-floor", "-1"), DRAWN)
                        .state())
                .withMessage("--epoch-floor: at least 0, not -1");
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(() -> Restore.begin(
                                stored, options("--epoch-floor", Long.toString(LeaseEpoch.LIMIT)), DRAWN)
                        .state())
                .withMessageContaining("next_epoch: at most 2^53");
    }

    private static void assertRejected(
            String id, LoadedBackup stored, RestoreOptions options, long now, String message) {
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(() -> Restore.resume(id, stored, options, now))
                .withMessageContaining(message);
    }

    private static RestoreOptions options(String... arguments) {
        RestoreOptions options = new RestoreOptions();
        new CommandLine(CommandLine.Model.CommandSpec.create()
                        .addMixin("options", CommandLine.Model.CommandSpec.forAnnotatedObject(options)))
                .parseArgs(arguments);
        return options;
    }

    private static LoadedBackup stored(String fingerprint, long newestWall) {
        LeaseStateMachine machine = new LeaseStateMachine();
        machine.apply(new EntryTimestamp(new ClusterTime(1_000), newestWall), List.of(), change -> {});
        BackupMetadata backupMetadata = new BackupMetadata(
                "c1", new NodeId("n1"), BackupMetadata.BackupOrigin.QUORUM, 42, 3, newestWall, "1.2.3");
        return new LoadedBackup(new Backup(backupMetadata, machine.snapshot()), fingerprint);
    }
}
