package dev.coordinator.server.replication.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.journal.v1.Entry;
import dev.coordinator.journal.v1.RaiseRules;
import dev.coordinator.journal.v1.Run;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeChange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Golden files of the log format, which every later release must read. A failure means that the format has changed:
 * committed logs and snapshots of older releases become unreadable, unless the format number is raised and the old
 * format is still read.
 */
final class GoldenBytesTest {

    @Test
    void encodingOfEntriesIsUnchanged() throws IOException {
        byte[] golden = golden("entry.hex");

        assertThat(hex(LogEntryCodec.encode(FixedValues.everyCommand()))).isEqualTo(hex(golden));
        assertThat(LogEntryCodec.decode(golden)).isEqualTo(FixedValues.everyCommand());
    }

    @Test
    void encodingOfRosterChangesIsUnchanged() throws IOException {
        byte[] golden = golden("node-change.hex");

        assertThat(hex(LogEntryCodec.encode(FixedValues.changeOfNodes()))).isEqualTo(hex(golden));
        assertThat(LogEntryCodec.decode(golden)).isEqualTo(FixedValues.changeOfNodes());
    }

    @Test
    void encodingOfTheRosterHistoryIsUnchanged() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        SnapshotCodec.write(FixedValues.historyOfNodes(), out);

        byte[] golden = golden("node-history.hex");
        assertThat(hex(out.toByteArray())).isEqualTo(hex(golden));
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(FixedValues.historyOfNodes());
    }

    @Test
    void encodingOfDeliveryProgressIsUnchanged() throws IOException {
        byte[] golden = golden("webhook-progress.hex");

        assertThat(hex(LogEntryCodec.encode(FixedOutbox.progressOfWebhooks()))).isEqualTo(hex(golden));
        assertThat(LogEntryCodec.decode(golden)).isEqualTo(FixedOutbox.progressOfWebhooks());
    }

    @Test
    void encodingOfTheOutboxIsUnchanged() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        SnapshotCodec.write(FixedOutbox.undelivered(), out);

        byte[] golden = golden("webhook-outbox.hex");
        assertThat(hex(out.toByteArray())).isEqualTo(hex(golden));
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(FixedOutbox.undelivered());
    }

    @Test
    void encodingOfKeyUpdatesIsUnchanged() throws IOException {
        for (Map.Entry<String, LogEntry> each : Map.of(
                        "key-offer.hex", FixedKeys.offer(), "key-rotation.hex", FixedKeys.rotation())
                .entrySet()) {
            byte[] golden = golden(each.getKey());

            assertThat(hex(LogEntryCodec.encode(each.getValue()))).isEqualTo(hex(golden));
            assertThat(LogEntryCodec.decode(golden)).isEqualTo(each.getValue());
        }
    }

    @Test
    void encodingOfTheKeyRingIsUnchanged() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        SnapshotCodec.write(FixedKeys.ring(), out);

        byte[] golden = golden("key-ring.hex");
        assertThat(hex(out.toByteArray())).isEqualTo(hex(golden));
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(FixedKeys.ring());
    }

    @Test
    void encodingOfSnapshotsIsUnchanged() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        SnapshotCodec.write(FixedValues.everySnapshot(), out);

        byte[] golden = golden("image.hex");
        assertThat(hex(out.toByteArray())).isEqualTo(hex(golden));
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden))).isEqualTo(FixedValues.everySnapshot());
    }

    @Test
    void encodingOfNewerRulesIsUnchanged() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        SnapshotCodec.write(FixedValues.snapshotByNewerRules(), out);

        byte[] entry = golden("raised-rules.hex");
        byte[] snapshot = golden("image-2.hex");
        assertThat(hex(LogEntryCodec.encode(FixedValues.newerRules()))).isEqualTo(hex(entry));
        assertThat(LogEntryCodec.decode(entry)).isEqualTo(FixedValues.newerRules());
        assertThat(hex(out.toByteArray())).isEqualTo(hex(snapshot));
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(snapshot)))
                .isEqualTo(FixedValues.snapshotByNewerRules());
    }

    @Test
    void rulesOfALaterReleaseAreRejected() {
        Entry later = Entry.newBuilder()
                .setFormat(1)
                .addRuns(Run.newBuilder()
                        .setRaiseRules(RaiseRules.newBuilder().setVersion(RulesVersion.latestNumber() + 1)))
                .build();

        assertThatThrownBy(() -> LogEntryCodec.decode(later.toByteArray()))
                .isInstanceOf(DecodingException.class)
                .hasMessage("this release supports versions 1 to 11 of the lease rules, not version 12");
    }

    @Test
    void encodingOfForwardResponsesIsUnchanged() throws IOException {
        assertThat(ForwardResponseCodec.decode(golden("reply.hex")))
                .as("in one piece, as leaders of release 2.0.0 send it")
                .isEqualTo(FixedValues.everyResult());

        byte[] golden = golden("reply-part.hex");
        assertThat(hex(ForwardResponseCodec.encode(FixedValues.everyResult()))).isEqualTo(hex(golden));
        assertThat(ForwardResponseCodec.decode(golden)).isEqualTo(FixedValues.everyResult());
    }

    /** Constants are encoded by their ordinal, so they keep it; new ones come last. */
    @Test
    void ordinalsOfConstantsAreUnchanged() throws IOException {
        Map<String, List<String>> ordinals = new TreeMap<>();
        new String(resource("constants.txt"), StandardCharsets.US_ASCII).lines().forEach(line -> {
            List<String> constants = List.of(line.split(" "));
            ordinals.put(constants.get(0), constants.subList(1, constants.size()));
        });
        List<Class<? extends Enum<?>>> types = List.of(
                RankedCandidate.Verdict.class,
                ChangeCause.class,
                ChangeKind.class,
                DrainCause.class,
                NodeChange.Kind.class,
                Liveness.class,
                RejectionReason.class,
                Role.class,
                RoleReason.class,
                CheckpointResult.WriteOutcome.class,
                MemberState.class);

        assertThat(ordinals.keySet())
                .isEqualTo(types.stream().map(Class::getSimpleName).collect(Collectors.toSet()));
        types.forEach(type -> assertThat(names(type))
                .as(type.getSimpleName())
                .startsWith(
                        ordinals.getOrDefault(type.getSimpleName(), List.of()).toArray(String[]::new)));
    }

    private static List<String> names(Class<? extends Enum<?>> type) {
        return Stream.of(type.getEnumConstants()).map(Enum::name).toList();
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes).replaceAll("(.{64})", "$1\n").strip();
    }

    private static byte[] golden(String name) throws IOException {
        String text = new String(resource(name), StandardCharsets.US_ASCII);
        return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = GoldenBytesTest.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("no resource " + name);
            }
            return in.readAllBytes();
        }
    }
}
