package dev.coordinator.server.api.backup;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.common.backup.BackupFraming;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile.BackupException;
import dev.coordinator.server.api.backup.BackupFile.BackupReader;
import dev.coordinator.server.api.backup.BackupFile.LoadedBackup;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.fuzz.ChecksumFixer;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.replication.codec.RandomValues;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Fuzz target for backup files, unchanged and with corrected checksums. */
public final class BackupTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Optional<LoadedBackup> asItIs = read(input);
        Optional<LoadedBackup> fitting = read(ChecksumFixer.ofBackup(input, BackupFraming.MAGIC_BYTES));
        require(asItIs.isEmpty() || asItIs.equals(fitting), "a backup is read whose checksums don't match");
        return fitting.isPresent();
    }

    private static Optional<LoadedBackup> read(byte[] bytes) throws IOException {
        try {
            return Optional.of(new BackupReader("b", new ByteArrayInputStream(bytes)).read());
        } catch (BackupException rejected) {
            return Optional.empty();
        }
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        Path folder = Files.createTempDirectory("seeds");
        for (long seed = 0; seed < 4; seed++) {
            Path file = folder.resolve("backup");
            BackupMetadata backupMetadata = new BackupMetadata(
                    "c1", new NodeId("n1"), BackupMetadata.BackupOrigin.QUORUM, 42 + seed, 3, 1_800_000_000_000L, "1");
            BackupFile.write(
                    file,
                    new Backup(backupMetadata, new RandomValues(seed).snapshot().state()));
            seeds.add(Files.readAllBytes(file));
            Files.delete(file);
        }
        Files.delete(folder);
        return seeds;
    }
}
