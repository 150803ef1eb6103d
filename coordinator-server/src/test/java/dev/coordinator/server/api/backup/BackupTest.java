package dev.coordinator.server.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.BackupSource;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.SaveBackupRequest;
import dev.coordinator.v1.SaveBackupResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Backups over gRPC: consistent as of one log entry, with bounded memory for slow readers. */
final class BackupTest {

    private static final int MANY_POOLS = 3_000;

    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void backupHasTheCompleteStateAtItsEntryInOrder() throws IOException {
        checkIn(MANY_POOLS);
        List<SaveBackupResponse> pieces = save(SaveBackupRequest.getDefaultInstance());

        BackupHeader header = pieces.get(0).getRecord().getHeader();
        assertThat(header.getFormat()).isEqualTo(1);
        assertThat(header.getClusterId()).isEqualTo("cluster-a");
        assertThat(header.getNodeId()).isEqualTo("n1");
        assertThat(header.getSource()).isEqualTo(BackupSource.BACKUP_SOURCE_QUORUM);
        assertThat(header.getLogIndex()).isEqualTo(MANY_POOLS);
        assertThat(header.getTerm()).isEqualTo(7);
        assertThat(header.getPools()).isEqualTo(MANY_POOLS);
        assertThat(header.getInstances()).isEqualTo(MANY_POOLS);
        assertThat(header.getHighestEpoch()).isEqualTo(MANY_POOLS);
        assertThat(header.getVersion()).isEqualTo("1.2.3");
        assertThat(pieces.get(pieces.size() - 1).getRecord().hasEnd()).isTrue();
        assertThat(pieces.get(pieces.size() - 1).getPoolsSent()).isEqualTo(MANY_POOLS);
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(data(pieces))).state())
                .isEqualTo(state());
    }

    @Test
    void backupExcludesLaterDecisions() throws IOException {
        checkIn(MANY_POOLS);
        StateSnapshot before = state();
        Iterator<SaveBackupResponse> sent =
                BackupServiceGrpc.newBlockingStub(node.channel()).saveBackup(SaveBackupRequest.getDefaultInstance());
        List<SaveBackupResponse> pieces = new ArrayList<>(List.of(sent.next()));

        checkIn(MANY_POOLS, MANY_POOLS + 10);
        sent.forEachRemaining(pieces::add);

        assertThat(SnapshotCodec.read(new ByteArrayInputStream(data(pieces))).state())
                .isEqualTo(before);
        assertThat(state()).isNotEqualTo(before);
    }

    @Test
    void staleBackupIsMarkedAsStale() {
        checkIn(1);
        node.log.fail(CommandFailure.NO_LEADER);

        assertThat(header(Consistency.CONSISTENCY_STALE).getSource()).isEqualTo(BackupSource.BACKUP_SOURCE_NODE);
        assertThat(TestNode.info(rejection(Consistency.CONSISTENCY_LINEARIZABLE))
                        .getReason())
                .isEqualTo("NO_LEADER");
    }

    @Test
    void nodeThatHasAppliedNothingSendsTheClientElsewhere() {
        assertThat(TestNode.info(rejection(Consistency.CONSISTENCY_STALE)).getReason())
                .isEqualTo("NO_LEADER");
    }

    @Test
    void unknownConsistencyIsRejected() {
        Status status = TestNode.statusOf(
                () -> save(SaveBackupRequest.newBuilder().setConsistencyValue(9).build()));

        assertThat(status.getCode()).isEqualTo(Code.INVALID_ARGUMENT_VALUE);
        assertThat(TestNode.violations(status).get(0).getField()).isEqualTo("consistency");
    }

    @Test
    void thirdConcurrentBackupIsRejectedWithTheLimit() {
        checkIn(MANY_POOLS);
        ClientCall<?, ?> first = beginWithoutReading();
        beginWithoutReading();

        Status third = TestNode.statusOf(() -> save(SaveBackupRequest.getDefaultInstance()));
        assertThat(TestNode.info(third).getReason()).isEqualTo("LIMIT_REACHED");
        assertThat(third.getMessage()).isEqualTo("backups: at most 2 backups at one node at a time");

        first.cancel("enough", null);
        await().ignoreExceptions()
                .until(() -> !save(SaveBackupRequest.getDefaultInstance()).isEmpty());
    }

    private ClientCall<?, ?> beginWithoutReading() {
        ClientCall<SaveBackupRequest, SaveBackupResponse> call =
                node.connect().newCall(BackupServiceGrpc.getSaveBackupMethod(), CallOptions.DEFAULT);
        CountDownLatch answered = new CountDownLatch(1);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        answered.countDown();
                    }
                },
                new Metadata());
        call.sendMessage(SaveBackupRequest.getDefaultInstance());
        call.halfClose();
        await().until(() -> answered.getCount() == 0);
        return call;
    }

    private void checkIn(int pools) {
        checkIn(0, pools);
    }

    private void checkIn(int from, int to) {
        for (int pool = from; pool < to; pool++) {
            node.leases()
                    .checkIn(TestNode.checkIn("pool-" + pool, "a", pool + 1, 1).build());
        }
    }

    private List<SaveBackupResponse> save(SaveBackupRequest request) {
        List<SaveBackupResponse> pieces = new ArrayList<>();
        BackupServiceGrpc.newBlockingStub(node.channel()).saveBackup(request).forEachRemaining(pieces::add);
        return pieces;
    }

    private BackupHeader header(Consistency consistency) {
        return save(SaveBackupRequest.newBuilder().setConsistency(consistency).build())
                .get(0)
                .getRecord()
                .getHeader();
    }

    private Status rejection(Consistency consistency) {
        return TestNode.statusOf(() -> header(consistency));
    }

    private static byte[] data(List<SaveBackupResponse> pieces) {
        return pieces.stream()
                .map(piece -> piece.getRecord().getPart().getData())
                .reduce(ByteString.EMPTY, ByteString::concat)
                .toByteArray();
    }

    private StateSnapshot state() {
        CompletableFuture<StateSnapshot> state = new CompletableFuture<>();
        node.log.readStale(LeaseStateMachine::snapshot, new StateReader.ReadCallback<>() {
            @Override
            public void succeeded(long logIndex, StateSnapshot snapshot) {
                state.complete(snapshot);
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                throw new AssertionError(commandFailure);
            }
        });
        return state.join();
    }
}
