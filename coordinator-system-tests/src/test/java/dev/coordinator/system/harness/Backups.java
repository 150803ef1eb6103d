package dev.coordinator.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.node.runtime.ConfigurationMapper;
import dev.coordinator.server.raft.OfflineLogReader;
import dev.coordinator.server.replication.LogReplayer;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.SaveBackupRequest;
import dev.coordinator.v1.SaveBackupResponse;
import io.grpc.Channel;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Two ways to read a node's state: a backup of a running node, and the log of a stopped one. */
public final class Backups {

    private Backups() {}

    /** Saves a backup as coordctl does. */
    public static void save(Channel channel, Path file) throws IOException {
        save(channel, SaveBackupRequest.getDefaultInstance(), file);
    }

    /** Saves the state that this node has applied. */
    public static void saveStale(Channel channel, Path file) throws IOException {
        save(
                channel,
                SaveBackupRequest.newBuilder()
                        .setConsistency(Consistency.CONSISTENCY_STALE)
                        .build(),
                file);
    }

    private static void save(Channel channel, SaveBackupRequest request, Path file) throws IOException {
        Iterator<SaveBackupResponse> pieces =
                BackupServiceGrpc.newBlockingStub(channel).saveBackup(request);

        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
            out.write("COORDBAK".getBytes(StandardCharsets.US_ASCII));
            while (pieces.hasNext()) {
                byte[] record = pieces.next().getRecord().toByteArray();
                CRC32C crc = new CRC32C();
                crc.update(record);
                out.writeInt(record.length);
                out.write(record);
                out.writeInt((int) crc.getValue());
            }
        }
    }

    /** State of a stopped node at exactly this entry, computed from its snapshot and log without a node. */
    public static StateSnapshot replayed(Path configuration, long index) throws Exception {
        LogReplayer logReplayer = new LogReplayer();
        try (OfflineLogReader log = OfflineLogReader.open(
                ConfigurationMapper.raft(ConfigurationLoader.load(configuration, Map.of(), List.of())))) {
            assertThat(log.replay(logReplayer, index).index()).isEqualTo(index);
        }
        return logReplayer.snapshot();
    }
}
