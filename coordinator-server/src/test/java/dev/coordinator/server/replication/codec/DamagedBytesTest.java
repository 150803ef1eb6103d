package dev.coordinator.server.replication.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.journal.v1.Change;
import dev.coordinator.journal.v1.Entry;
import dev.coordinator.journal.v1.ForwardReply;
import dev.coordinator.journal.v1.ImageHeader;
import dev.coordinator.journal.v1.Operate;
import dev.coordinator.journal.v1.Outcome;
import dev.coordinator.journal.v1.PeerMessage;
import dev.coordinator.journal.v1.PoolState;
import dev.coordinator.journal.v1.Quiet;
import dev.coordinator.journal.v1.Renewals;
import dev.coordinator.journal.v1.Run;
import dev.coordinator.journal.v1.Settings;
import dev.coordinator.journal.v1.Trigger;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.SearchDepth;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damaged and unknown bytes are rejected as a whole: no part is skipped or guessed. */
@Tag("search")
@FullTier("fuzzes for long")
final class DamagedBytesTest {

    private final byte[] snapshot = written(new RandomValues(7).snapshot());

    @Test
    void snapshotWithOneChangedByteIsRejected() {
        for (int at = 0; at < snapshot.length; at++) {
            for (int change : new int[] {1, 0xFF}) {
                byte[] damaged = snapshot.clone();
                damaged[at] ^= (byte) change;

                assertRejected(damaged, "byte %d changed by %d".formatted(at, change));
            }
        }
    }

    @Test
    void verificationFindsEveryChangedByteAndTruncation() throws IOException {
        SnapshotCodec.verify(new ByteArrayInputStream(snapshot));
        for (int at = 0; at < snapshot.length; at++) {
            byte[] changed = snapshot.clone();
            changed[at] ^= 1;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(snapshot, at), new byte[at])) {
                assertThatIOException()
                        .as("byte %d", at)
                        .isThrownBy(() -> SnapshotCodec.verify(new ByteArrayInputStream(damaged)));
            }
        }
    }

    @Test
    void truncatedSnapshotIsRejected() {
        for (int length = 0; length < snapshot.length; length++) {
            assertRejected(Arrays.copyOf(snapshot, length), "cut to %d".formatted(length));
        }
    }

    @Test
    void snapshotWithTrailingBytesIsRejected() {
        assertRejected(Arrays.copyOf(snapshot, snapshot.length + 1), "one byte more");
    }

    @Test
    void hugeLengthIsRejectedWithoutAllocatingIt() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeBytes("COORDIMG");
        out.writeInt(256 << 20);
        out.write(1);

        assertRejected(bytes.toByteArray(), "a length that nothing follows");
    }

    @Test
    void damagedLengthIsRejectedWithoutBufferingWhatFollows() {
        byte[] large = Arrays.copyOf(snapshot, 32 << 20);
        large["COORDIMG".length()] ^= 1;
        ByteArrayInputStream in = new ByteArrayInputStream(large);

        assertThatThrownBy(() -> SnapshotCodec.read(in)).isInstanceOf(DecodingException.class);
        assertThat(large.length - in.available()).as("bytes read").isLessThan(1 << 20);
    }

    @Test
    void laterFormatIsRejectedWithItsNumber() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        byte[] header = ImageHeader.newBuilder().setFormat(2).build().toByteArray();
        out.writeBytes("COORDIMG");
        out.writeInt(header.length);
        out.write(header);
        byte[] entry = Entry.newBuilder().setFormat(2).build().toByteArray();
        byte[] message = PeerMessage.newBuilder().setFormat(2).build().toByteArray();

        String error = "format 2 is not supported; this release reads format 1";
        assertThatThrownBy(() -> SnapshotCodec.read(new ByteArrayInputStream(bytes.toByteArray())))
                .isInstanceOf(DecodingException.class)
                .hasMessage(error);
        assertThatThrownBy(() -> LogEntryCodec.decode(entry))
                .isInstanceOf(DecodingException.class)
                .hasMessage(error);
        assertThatThrownBy(() -> PeerMessageCodec.decode(message))
                .isInstanceOf(DecodingException.class)
                .hasMessage(error);
    }

    @Test
    void emptyBytesAreNoEntryNoMessageAndNoResponse() {
        byte[] nothing = new byte[0];

        assertThatExceptionOfType(DecodingException.class).isThrownBy(() -> LogEntryCodec.decode(nothing));
        assertThatExceptionOfType(DecodingException.class).isThrownBy(() -> PeerMessageCodec.decode(nothing));
        assertThatExceptionOfType(DecodingException.class).isThrownBy(() -> ForwardResponseCodec.decode(nothing));
    }

    @Test
    void commandOfUnknownKindIsRejected() {
        byte[] unknown = Entry.newBuilder()
                .setFormat(1)
                .addRuns(Run.getDefaultInstance())
                .build()
                .toByteArray();
        byte[] uneven = Entry.newBuilder()
                .setFormat(1)
                .addRuns(Run.newBuilder()
                        .setRenewals(Renewals.newBuilder().addTriples(1).addTriples(2)))
                .build()
                .toByteArray();

        assertThatExceptionOfType(DecodingException.class).isThrownBy(() -> LogEntryCodec.decode(unknown));
        assertThatExceptionOfType(DecodingException.class).isThrownBy(() -> LogEntryCodec.decode(uneven));
    }

    @Test
    void unknownOperationLeaseStateAndConstantAreRejected() throws IOException {
        byte[] operation = Entry.newBuilder()
                .setFormat(1)
                .addRuns(Run.newBuilder().setOperate(Operate.newBuilder().setPool("p")))
                .build()
                .toByteArray();
        int noCause = ChangeCause.values().length;
        Change.Builder change =
                Change.newBuilder().setTrigger(Trigger.newBuilder().setCause(noCause));
        PoolState.Builder pool = PoolState.newBuilder().setName("p");

        assertThatThrownBy(() -> LogEntryCodec.decode(operation))
                .hasMessage("an operation that this release does not know");
        assertThatThrownBy(() -> PoolCodec.decode(pool.build()))
                .hasMessage("a lease state that this release does not know");
        pool.setQuiet(Quiet.getDefaultInstance()).addHistory(change);
        assertThatThrownBy(() -> PoolCodec.decode(pool.build())).hasMessage("no ChangeCause with ordinal " + noCause);
    }

    @Test
    void missingSettingsAreRejected() {
        Settings.Builder allButOne =
                SettingsCodec.encodeAll(PoolSettings.DEFAULT).toBuilder().clearFailback();
        byte[] reply = ForwardReply.newBuilder()
                .setOutcomes(dev.coordinator.journal.v1.Outcomes.newBuilder()
                        .addOutcomes(Outcome.newBuilder().setSettings(allButOne)))
                .build()
                .toByteArray();

        assertThatThrownBy(() -> ForwardResponseCodec.decode(reply))
                .isInstanceOf(DecodingException.class)
                .hasMessage("incomplete settings");
    }

    @Test
    void unpairedSurrogateOfAnOperatorIsRejected() {
        PoolName pool = new PoolName("p");
        Requester nameless = new Requester("\uD83D", "");
        Requester badComment = new Requester("", "\uDE42 typed twice");
        Requester exact = new Requester("größer", "🙂");

        for (Requester requester : List.of(nameless, badComment)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> LogEntryCodec.requireEncodable(
                            new Command.Operate(pool, new Operation.Resume(), requester)))
                    .withMessageContaining("a lone surrogate");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> LogEntryCodec.requireEncodable(
                            new Command.SetPoolSettings(pool, SettingsOverrides.NONE, requester)))
                    .withMessageContaining("a lone surrogate");
        }
        assertThatNoException()
                .isThrownBy(
                        () -> LogEntryCodec.requireEncodable(new Command.Operate(pool, new Operation.Resume(), exact)));
    }

    @Test
    void garbageIsReadOrRejectedWithoutOtherErrors() {
        Random random = new Random(42);
        for (int round = 0; round < SearchDepth.times(800); round++) {
            byte[] garbage = new byte[random.nextInt(60)];
            random.nextBytes(garbage);
            assertReadOrRejected(garbage);
        }
    }

    @Test
    void damagedEntryIsReadOrRejectedWithoutOtherErrors() {
        Random random = new Random(43);
        for (int round = 0; round < SearchDepth.times(800); round++) {
            RandomValues any = new RandomValues(round % 50);
            byte[] bytes = round % 2 == 0
                    ? LogEntryCodec.encode(any.group())
                    : ForwardResponseCodec.encode(new RandomCommandResults(round % 50).decided());
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            assertReadOrRejected(random.nextInt(4) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes);
        }
    }

    /** What was read can be written again, because a leader appends what other nodes forward. */
    private static void assertReadOrRejected(byte[] bytes) {
        read(LogEntryCodec::decode, bytes)
                .ifPresent(logEntry -> assertThat(LogEntryCodec.decode(LogEntryCodec.encode(logEntry)))
                        .isEqualTo(logEntry));
        read(PeerMessageCodec::decode, bytes);
        read(ForwardResponseCodec::decode, bytes);
    }

    private static <T> Optional<T> read(Function<byte[], T> decode, byte[] bytes) {
        try {
            return Optional.of(decode.apply(bytes));
        } catch (DecodingException refused) {
            return Optional.empty();
        }
    }

    @Test
    void renewalNeedsAtMostTwelveBytes() {
        Command.Renewal typical =
                new Command.Renewal(new RenewalHandle(250_000), 100_000, new ReportedEpoch.Claimed(900_000));
        Command.Renewal first = new Command.Renewal(new RenewalHandle(1), 1, ReportedEpoch.NONE);
        int thousand = PeerMessageCodec.encode(forward(typical)).length;

        assertThat(thousand).isLessThan(12 * 1_000);
        assertThat(PeerMessageCodec.encode(forward(first)).length).isLessThan(4 * 1_000);
    }

    private static dev.coordinator.server.replication.codec.PeerMessage forward(Command command) {
        return new dev.coordinator.server.replication.codec.PeerMessage.Forward(
                Collections.nCopies(1_000, command), true);
    }

    private static void assertRejected(byte[] bytes, String how) {
        try {
            SnapshotCodec.read(new ByteArrayInputStream(bytes));
        } catch (IOException | DecodingException expected) {
            return;
        }
        throw new AssertionError("a snapshot was loaded: " + how);
    }

    private static byte[] written(ReplicaSnapshot replicaSnapshot) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            SnapshotCodec.write(replicaSnapshot, out);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return out.toByteArray();
    }
}
