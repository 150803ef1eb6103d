package dev.coordinator.system.faults;

import static java.util.stream.Collectors.toMap;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.coordinator.system.faults.check.Event.Replica;
import dev.coordinator.system.faults.check.Event.Settings;
import dev.coordinator.system.faults.check.Event.Stored;
import dev.coordinator.system.faults.check.History;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.SaveBackupRequest;
import dev.coordinator.v1.SaveBackupResponse;
import io.grpc.StatusRuntimeException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reader of what the nodes have stored after a run. */
record FinalState(NodeCluster nodes, List<Integer> all, History history) {

    void record() {
        for (Settings settings : history.all(Settings.class)) {
            Threads.awaiting("the state of " + settings.pool())
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(() -> history.add(stored(settings.pool())));
        }
        Threads.awaiting("all nodes at one entry")
                .ignoreException(StatusRuntimeException.class)
                .until(() -> {
                    List<Replica> replicas = all.stream().map(this::replica).toList();
                    replicas.forEach(history::add);
                    return replicas.stream().map(Replica::index).distinct().count() == 1;
                });
    }

    private Stored stored(String pool) {
        PoolServiceGrpc.PoolServiceBlockingStub pools =
                PoolServiceGrpc.newBlockingStub(nodes.rawChannel(0)).withDeadlineAfter(10, TimeUnit.SECONDS);
        List<Instance> instances = pools.listInstances(
                        ListInstancesRequest.newBuilder().setPool(pool).build())
                .getInstancesList();
        List<Change> changes = pools.getHistory(
                        GetHistoryRequest.newBuilder().setPool(pool).build())
                .getChangesList();
        return new Stored(
                pool,
                instances.stream().collect(toMap(Instance::getInstanceId, Instance::getSeq)),
                changes.stream()
                        .filter(change -> change.getKind() == ChangeKind.CHANGE_KIND_GRANTED)
                        .collect(toMap(Change::getEpoch, Change::getTo)));
    }

    /** A stale backup is the state of one node, byte for byte. */
    private Replica replica(int node) {
        Iterator<SaveBackupResponse> records = BackupServiceGrpc.newBlockingStub(nodes.rawChannel(node))
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .saveBackup(SaveBackupRequest.newBuilder()
                        .setConsistency(Consistency.CONSISTENCY_STALE)
                        .build());
        long index = records.next().getRecord().getHeader().getLogIndex();
        Hasher state = Hashing.sha256().newHasher();
        records.forEachRemaining(
                each -> state.putBytes(each.getRecord().getPart().getData().toByteArray()));
        return new Replica(node, index, state.hash().toString());
    }
}
