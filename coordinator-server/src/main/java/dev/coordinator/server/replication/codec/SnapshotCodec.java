package dev.coordinator.server.replication.codec;

import com.google.common.io.ByteStreams;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.coordinator.journal.v1.ImageHeader;
import dev.coordinator.journal.v1.PoolState;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.signing.KeyRing;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Snapshots ↔ bytes, pool by pool.
 *
 * <p>The format: eight bytes of magic; the header and the pools as messages, each preceded by its length in four bytes;
 * and the CRC-32C of all that in eight bytes. A damaged or truncated snapshot is rejected as a whole, never loaded in
 * part.
 */
public final class SnapshotCodec {

    private static final byte[] MAGIC = {'C', 'O', 'O', 'R', 'D', 'I', 'M', 'G'};
    private static final int MAX_MESSAGE_BYTES = 256 << 20;
    private static final int MAX_BUFFER_BYTES = 4_096;

    private SnapshotCodec() {}

    /** Writes the whole snapshot. Flushes {@code out} and leaves it open. */
    public static void write(ReplicaSnapshot replicaSnapshot, OutputStream out) throws IOException {
        write(replicaSnapshot, out, pools -> {});
    }

    /** Writes the pools without the nodes, as for a cluster that is yet to be created. */
    public static void write(StateSnapshot state, OutputStream out) throws IOException {
        write(state, out, pools -> {});
    }

    /**
     * As above.
     *
     * @param progress receives the number of pools written, after each pool
     */
    public static void write(StateSnapshot state, OutputStream out, IntConsumer progress) throws IOException {
        write(new ReplicaSnapshot(state, RosterHistory.NONE, OutboxSnapshot.NONE, KeyRing.NONE), out, progress);
    }

    private static void write(ReplicaSnapshot replicaSnapshot, OutputStream out, IntConsumer progress)
            throws IOException {
        List<PoolSnapshot> pools = replicaSnapshot.state().pools();
        write(
                replicaSnapshot,
                pools.size(),
                pools.stream().map(SnapshotCodec::encodePool).iterator(),
                out,
                progress);
    }

    /**
     * As above, for a state whose pools are encoded while writing.
     *
     * @param withoutPools everything else; its own pools are ignored
     * @param count number of pools
     * @param pools the {@link #encodePool} of each pool, in order of name
     */
    public static void write(ReplicaSnapshot withoutPools, int count, Iterator<byte[]> pools, OutputStream out)
            throws IOException {
        write(withoutPools, count, pools, out, written -> {});
    }

    private static void write(
            ReplicaSnapshot withoutPools, int count, Iterator<byte[]> pools, OutputStream out, IntConsumer progress)
            throws IOException {
        CRC32C checksum = new CRC32C();
        DataOutputStream checked = new DataOutputStream(new CheckedOutputStream(out, checksum));
        checked.write(MAGIC);
        message(checked, header(withoutPools, count).toByteArray());
        for (int written = 1; written <= count; written++) {
            message(checked, pools.next());
            progress.accept(written);
        }
        checked.writeLong(checksum.getValue());
        checked.flush();
    }

    /** Encodes one pool as it is in a snapshot. */
    public static byte[] encodePool(PoolSnapshot pool) {
        return PoolCodec.encode(pool).toByteArray();
    }

    private static ImageHeader header(ReplicaSnapshot whole, int pools) {
        StateSnapshot snapshot = whole.state();
        ImageHeader.Builder header = ImageHeader.newBuilder()
                .setFormat(LogEntryCodec.FORMAT)
                .setTimeMs(snapshot.time().millis())
                .setLastEpoch(snapshot.lastEpoch())
                .setLastHandle(snapshot.lastHandle())
                .setLastNonce(snapshot.lastNonce())
                .setPools(pools)
                .setNewestWallMs(snapshot.newestWallMillis())
                .setQuietUntilMs(snapshot.quietUntil().millis());
        if (snapshot.rules() != RulesVersion.V1) {
            header.setRulesVersion(snapshot.rules().number());
        }
        snapshot.possiblyGrantedEpochs()
                .forEach(lost -> header.addLostEpochs(dev.coordinator.journal.v1.LostEpochs.newBuilder()
                        .setAbove(lost.above())
                        .setUpTo(lost.upTo())));
        PolicyCodec.encode(snapshot.policy(), header);
        RosterCodec.encode(whole.nodes(), header);
        OutboxCodec.encode(whole.outbox(), header);
        KeyCodec.encode(whole.keys(), header);
        return header.build();
    }

    private static void message(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /**
     * Reads what {@link #write} wrote, to the end of {@code in}.
     *
     * @throws IOException if the stream fails or ends early
     * @throws DecodingException if the bytes are damaged or have an unsupported format
     */
    public static ReplicaSnapshot read(InputStream in) throws IOException {
        List<PoolSnapshot> pools = new ArrayList<>();
        RestoredSnapshot<StateSnapshot> restoredSnapshot =
                read(in, withoutPools -> withoutPools, (withoutPools, pool) -> pools.add(pool));
        return new ReplicaSnapshot(
                restoredSnapshot.state().with(pools),
                restoredSnapshot.nodes(),
                restoredSnapshot.outbox(),
                restoredSnapshot.keys());
    }

    /**
     * Verifies the checksum without decoding, so it needs no memory and accepts the formats of later releases.
     *
     * @throws IOException if the stream fails, or the snapshot is damaged
     */
    public static void verify(InputStream in) throws IOException {
        CRC32C checksum = new CRC32C();
        // Begins with the last bytes read, which may be the stored checksum.
        byte[] buffer = new byte[Long.BYTES + MAX_BUFFER_BYTES];
        long length = in.readNBytes(buffer, 0, Long.BYTES);
        for (int read = in.read(buffer, Long.BYTES, MAX_BUFFER_BYTES);
                read >= 0;
                read = in.read(buffer, Long.BYTES, MAX_BUFFER_BYTES)) {
            checksum.update(buffer, 0, read);
            System.arraycopy(buffer, read, buffer, 0, Long.BYTES);
            length += read;
        }
        if (length < MAGIC.length + Long.BYTES || ByteBuffer.wrap(buffer).getLong() != checksum.getValue()) {
            throw new IOException("the checksum of the state does not match");
        }
    }

    /** A snapshot that was read, with the state in a form that the reader chooses. */
    public record RestoredSnapshot<S>(S state, RosterHistory nodes, OutboxSnapshot outbox, KeyRing keys) {}

    /**
     * As above, but holds at most one pool in its snapshot form.
     *
     * @param begin creates the state from a snapshot without pools
     * @param restore adds the next pool to the state, in order of name; if it fails, the state must be discarded
     */
    public static <S> RestoredSnapshot<S> read(
            InputStream in, Function<StateSnapshot, S> begin, BiConsumer<S, PoolSnapshot> restore) throws IOException {
        CRC32C checksum = new CRC32C();
        DataInputStream checked = new DataInputStream(new CheckedInputStream(in, checksum));
        requireMagic(checked);
        try {
            RestoredSnapshot<S> snapshot = readMessages(checked, begin, restore);
            long computed = checksum.getValue();
            long stored = checked.readLong();
            if (computed != stored || in.read() >= 0) {
                throw new DecodingException("the snapshot is damaged: its checksum does not match");
            }
            return snapshot;
        } catch (InvalidProtocolBufferException | IllegalArgumentException | ArithmeticException e) {
            throw new DecodingException("the snapshot is damaged", e);
        }
    }

    /** Reads the version of the rules from the header alone, so it verifies no checksum. */
    public static RulesVersion readRules(InputStream in) throws IOException {
        requireMagic(in);
        return rulesVersion(
                message(new DataInputStream(in), ImageHeader.newBuilder()).getRulesVersion());
    }

    private static void requireMagic(InputStream in) throws IOException {
        if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
            throw new DecodingException("not a snapshot of Coordinator");
        }
    }

    private static <S> RestoredSnapshot<S> readMessages(
            DataInputStream in, Function<StateSnapshot, S> begin, BiConsumer<S, PoolSnapshot> restore)
            throws IOException {
        ImageHeader header = message(in, ImageHeader.newBuilder()).build();
        LogEntryCodec.requireFormat(header.getFormat());
        // First, because later rules explain the unknown fields.
        RulesVersion rules = rulesVersion(header.getRulesVersion());
        UnknownFieldCheck.check(header);
        S state = begin.apply(withoutPools(header, rules));
        for (long i = 0; i < header.getPools(); i++) {
            PoolState pool = message(in, PoolState.newBuilder()).build();
            UnknownFieldCheck.check(pool);
            restore.accept(state, PoolCodec.decode(pool));
        }
        return new RestoredSnapshot<>(
                state, RosterCodec.decode(header), OutboxCodec.decode(header), KeyCodec.decode(header));
    }

    private static StateSnapshot withoutPools(ImageHeader header, RulesVersion rules) {
        return new StateSnapshot(
                new ClusterTime(header.getTimeMs()),
                header.getNewestWallMs(),
                new ClusterTime(header.getQuietUntilMs()),
                rules,
                header.getLastEpoch(),
                header.getLastHandle(),
                header.getLastNonce(),
                CodecSupport.decodeList(
                        header.getLostEpochsList(), lost -> new PossiblyGrantedEpochs(lost.getAbove(), lost.getUpTo())),
                PolicyCodec.decode(header),
                List.of());
    }

    private static RulesVersion rulesVersion(int number) {
        return number == 0 ? RulesVersion.V1 : CommandCodec.rulesVersion(number);
    }

    /**
     * Parses while it reads. The checksum comes last, so the length may be damaged, and buffering that many bytes could
     * exhaust the memory.
     */
    private static <B extends MessageLite.Builder> B message(DataInputStream in, B message) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_MESSAGE_BYTES) {
            throw new DecodingException("the snapshot is damaged: it has a message of " + length + " bytes");
        }
        CodedInputStream bytes = length <= MAX_BUFFER_BYTES
                ? CodedInputStream.newInstance(in.readNBytes(length))
                : CodedInputStream.newInstance(ByteStreams.limit(in, length), MAX_BUFFER_BYTES);
        message.mergeFrom(bytes);
        bytes.checkLastTagWas(0);
        if (bytes.getTotalBytesRead() < length) {
            throw new DecodingException("the snapshot is truncated");
        }
        return message;
    }

    /**
     * Content of a node's snapshot: the pools, the nodes, the webhook events that are not delivered yet, and the public
     * keys.
     */
    public record ReplicaSnapshot(StateSnapshot state, RosterHistory nodes, OutboxSnapshot outbox, KeyRing keys) {}
}
