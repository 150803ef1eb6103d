package dev.coordinator.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile.LoadedBackup;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.node.Restore.RestoreOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The id of a restored cluster binds all its nodes to one backup file and the same options. */
final class RestoreTest {

    private static final long ID_CREATED = 1_800_000_000_000L;
    private static final long NEWEST = ID_CREATED - 60_000;

    private final LoadedBackup stored = stored("aa", NEWEST);
    private final RestoreOptions plain = options();

    @Test
    void everyNodeDerivesTheSameStateFromTheId() throws IOException {
        Restore created = Restore.begin(stored, plain, ID_CREATED);
        String id = created.id().text();
        assertThat(id).matches("restored-1800000000000-[0-9a-f]{16}").hasSizeLessThanOrEqualTo(64);

        Restore first = Restore.resume(id, stored, plain, ID_CREATED + 1);
        Restore second = Restore.resume(
                id, stored, plain, ID_CREATED + Duration.ofHours(23).toMillis());

        assertThat(first.state()).isEqualTo(second.state()).isEqualTo(created.state());
        assertThat(first.state().lastEpoch()).isEqualTo(ID_CREATED * 1_000);
        assertThat(first.state().quietUntil()).isEqualTo(new ClusterTime(1_000 + ClusterLimits.MAX_LEASE_MILLIS));
    }

    @Test
    void optionsChangeTheStateInTheSameWayOnEveryNode() throws IOException {
        RestoreOptions unsafe = options("--unsafe-now", "--epoch-floor", "5000000000000000");
        String id = Restore.begin(stored, unsafe, ID_CREATED).id().text();

        Restore restore = Restore.resume(id, stored, unsafe, ID_CREATED);

        assertThat(restore.state().lastEpoch()).isEqualTo(5_000_000_000_000_000L);
        assertThat(restore.state().quietUntil()).isEqualTo(new ClusterTime(1_000));
        assertRejected(id, stored, plain, ID_CREATED, "with other options than this restore's (none)");
        assertRejected(id, stored, options("--unsafe-now"), ID_CREATED, "than this restore's (--unsafe-now)");
    }

    @Test
    void otherBackupFileIsRejected() {
        String id = Restore.begin(stored, plain, ID_CREATED).id().text();

        assertRejected(id, stored("ab", NEWEST), plain, ID_CREATED, "was created for another file");
    }

    @Test
    void idThatWasNotCreatedForARestoreIsRejected() {
        assertRejected("three-nodes", stored, plain, ID_CREATED, "was not created for a restore");
        assertRejected("restored-1-00", stored, plain, ID_CREATED, "was not created for a restore");
    }

    @Test
    void oldIdIsRejectedBecauseAClusterMayHaveUsedIt() {
        String id = Restore.begin(stored, plain, ID_CREATED).id().text();

        assertRejected(id, stored, plain, ID_CREATED + Duration.ofHours(25).toMillis(), "was created 25 h ago");
    }

    @Test
    void idFromTheFutureIsRejected() throws IOException {
        String id = Restore.begin(stored, plain, ID_CREATED).id().text();

        assertThat(Restore.resume(id, stored, plain, ID_CREATED - 300_000).id().text())
                .isEqualTo(id);
        assertRejected(id, stored, plain, ID_CREATED - 301_000, "301 s in the future");
    }

    @Test
    void clockBehindTheBackupIsRejected() {
        Restore behind = Restore.begin(stored("aa", ID_CREATED + 1), plain, ID_CREATED);

        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(behind::state)
                .withMessageContaining("the clock of the machine that created the id was behind the backup");
    }

    @Test
    void epochFloorOutOfRangeIsRejectedWithTheLimit() {
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(() -> Restore.begin(stored, options("--epoch-floor", "-1"), ID_CREATED)
                        .state())
                .withMessage("--epoch-floor: at least 0, not -1");
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(() -> Restore.begin(
                                stored, options("--epoch-floor", Long.toString(LeaseEpoch.LIMIT)), ID_CREATED)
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
