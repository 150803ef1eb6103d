package dev.coordinator.server.replication.codec;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.server.fuzz.ChecksumFixer;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Fuzz target for snapshots, unchanged and with corrected checksums. */
public final class SnapshotTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) throws IOException {
        byte[] fitting = ChecksumFixer.ofSnapshot(input);
        boolean damaged = !Arrays.equals(input, fitting);
        require(!damaged || read(input).isEmpty(), "a snapshot is read whose checksum doesn't match");
        Optional<ReplicaSnapshot> read = read(fitting);
        if (read.isPresent()) {
            Optional<ReplicaSnapshot> again = read(written(read.get()));
            require(again.equals(read), "what was read is written as something else");
        }
        return read.isPresent();
    }

    private static Optional<ReplicaSnapshot> read(byte[] bytes) throws IOException {
        try {
            return Optional.of(SnapshotCodec.read(new ByteArrayInputStream(bytes)));
        } catch (DecodingException | EOFException refused) {
            return Optional.empty();
        }
    }

    private static byte[] written(ReplicaSnapshot replicaSnapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(replicaSnapshot, out);
        return out.toByteArray();
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (long seed = 0; seed < 8; seed++) {
            seeds.add(written(new RandomValues(seed).snapshot()));
        }
        return seeds;
    }
}
