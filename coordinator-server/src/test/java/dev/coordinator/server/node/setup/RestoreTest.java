package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.coordinator.common.backup.RestoreChecks;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.Recovery;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile.LoadedBackup;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.setup.Restore.RestoreOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The id of a restored cluster binds all its nodes to one backup file and the same options. */
final class RestoreTest {

    private static final long ID_CREATED = 1_800_000_000_000L;
    private static final long NEWEST = ID_CREATED - 60_000;

    private final LoadedBackup stored = stored("aa", NEWEST);
    private final RestoreOptions plain = options();

    @Test
    void onlyEpochsAheadOfTheClockGetAWarning() {
        long now = 1_800_000_000_000L;

        assertThat(Restore.epochWarning(1000 * now, now)).isEmpty();
        assertThat(Restore.epochWarning(1000 * (now + 86_400_000), now).orElseThrow())
                .contains("until 2027-01-16T08:00:00Z", "--epoch-floor");
    }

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

    /** The first cluster was restored at {@code ID_CREATED}, and its first primary wrote the records. */
    @ParameterizedTest
    @ValueSource(longs = {1, 60_000, 3_600_000, 4_294_967})
    void jobRecordsShowARestoreThatFollowsAnotherSoon(long millisLater) throws IOException {
        String writer = Long.toString(ID_CREATED * 1_000 + 1);
        Map<String, String> written = Map.of(
                "job/java", "{\"next\":5,\"epoch\":WRITER,\"used\":[]}",
                "job/by-hand", "{\"next\": 5, \"epoch\" : \"WRITER\"}");

        StateSnapshot second = restore(backupOfRestored(replaced(written, writer)), ID_CREATED + millisLater);

        assertThat(second.pools().get(0).checkpoints().values()).isEqualTo(replaced(written, "1"));
        assertThat(LeaseStateMachine.from(second).snapshot()).isEqualTo(second);
    }

    @Test
    void otherCheckpointsAndRecordsThatShowTheRestoreAreKept() throws IOException {
        Map<String, String> written = replaced(
                Map.of(
                        "cursor", "{\"next\":5,\"epoch\":WRITER}",
                        "job/earlier", "{\"next\":5,\"epoch\":7}",
                        "job/without-epoch", "{\"next\":5}",
                        "job/damaged", "{\"epoch\":WRITER99999"),
                Long.toString(ID_CREATED * 1_000 + 1));

        StateSnapshot second = restore(backupOfRestored(written), ID_CREATED + 1);

        assertThat(second.pools().get(0).checkpoints().values()).isEqualTo(written);
    }

    @Test
    void restoreOfAnOlderBackupContinuesAboveTheEpochsOfASecondRestore() throws IOException {
        StateSnapshot second = restore(backupOfRestored(Map.of("job/a", "{\"next\":5}")), ID_CREATED + 1_000);

        assertThat(restore(stored, ID_CREATED + 2_000).lastEpoch()).isGreaterThan(second.lastEpoch());
    }

    private static Map<String, String> replaced(Map<String, String> values, String writer) {
        Map<String, String> result = new HashMap<>(values);
        result.replaceAll((name, text) -> text.replace("WRITER", writer));
        return result;
    }

    private StateSnapshot restore(LoadedBackup backup, long wallMillis) throws IOException {
        return Restore.begin(backup, plain, wallMillis).state();
    }

    /** Returns a backup of a restored cluster, whose only pool has these checkpoints. */
    private LoadedBackup backupOfRestored(Map<String, String> values) throws IOException {
        LeaseStateMachine machine = LeaseStateMachine.from(restore(stored, ID_CREATED));
        InstanceAttributes attributes = new InstanceAttributes(
                true, "", 0, "", new TreeMap<>(), InstanceAttributes.Info.of(new byte[0]), 0, WorkFacts.NONE);
        Command checkIn = new Command.CheckIn(
                new PoolName("bills"),
                InstanceId.of("a"),
                IncarnationId.BARE,
                List.of(),
                0,
                0,
                attributes,
                Command.ReportedEpoch.UNSPECIFIED,
                false,
                true,
                Optional.empty(),
                0,
                ReportedJobs.NONE,
                PoolShare.NO_ACCOUNT);
        machine.apply(new EntryTimestamp(new ClusterTime(2_000), ID_CREATED), List.of(checkIn), change -> {});
        PoolSnapshot pool = machine.snapshot().pools().get(0);
        StateSnapshot state = machine.snapshot()
                .with(List.of(pool.withCheckpoints(pool.checkpoints().withValues(new TreeMap<>(values)))));
        return new LoadedBackup(new Backup(stored("bb", ID_CREATED + 1).backup().metadata(), state), "bb");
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
    void backupFromTheFutureIsRestoredWithAWarning() throws IOException {
        Restore behind =
                Restore.begin(stored("aa", ID_CREATED + Duration.ofDays(30).toMillis()), plain, ID_CREATED);

        assertThat(behind.state().lastEpoch()).isEqualTo(ID_CREATED * 1_000);
        assertThat(behind.clockWarning().orElseThrow()).contains("2027-02-14T08:00:00Z", "2027-01-15T08:00:00Z");
        assertThat(Restore.begin(stored, plain, NEWEST - 60_000).clockWarning()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0})
    void verificationAndRestoreAgreeOnTheHighestEpoch(long distance) throws IOException {
        long epoch = RestoreChecks.EPOCH_LIMIT - (1L << 40) + distance;
        StateSnapshot state = Restore.begin(stored, options("--epoch-floor", Long.toString(epoch)), ID_CREATED)
                .state();
        LoadedBackup backup = new LoadedBackup(new Backup(stored.backup().metadata(), state), "bb");

        assertThat(backup.findDefect().isEmpty()).isEqualTo(distance < 0);
        assertThat(
                        new Recovery(ID_CREATED, 0, false, Requester.NONE).recover(state)
                                instanceof Recovery.RecoveryResult.Recovered)
                .isEqualTo(distance < 0);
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
