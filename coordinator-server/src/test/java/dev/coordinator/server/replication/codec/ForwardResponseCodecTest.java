package dev.coordinator.server.replication.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.common.primitives.ImmutableLongArray;
import dev.coordinator.journal.v1.Answer;
import dev.coordinator.journal.v1.ForwardReply;
import dev.coordinator.journal.v1.Outcome;
import dev.coordinator.journal.v1.PartOfOutcomes;
import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.LeaseValidity;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.testing.SearchDepth;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Encoding of long responses: in parts, each of which states a primary once. */
@Tag("search")
final class ForwardResponseCodecTest {

    private static final int MAX_BYTES = 8 << 20;

    @Test
    void partIsDecodedToTheSameValue() {
        for (long seed = 0; seed < SearchDepth.times(400); seed++) {
            ForwardResponse part = new RandomCommandResults(seed).decided(seed);

            byte[] bytes = ForwardResponseCodec.encode(part);

            assertThat(ForwardResponseCodec.decode(bytes)).as("seed %d", seed).isEqualTo(part);
            assertThat(ForwardResponseCodec.encode(ForwardResponseCodec.decode(bytes)))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
        }
    }

    /** Nodes of two releases exchange these bytes during an upgrade. */
    @Test
    void encodingOfAPartIsUnchanged() {
        TreeMap<String, String> labels = new TreeMap<>(Map.of("zone", "b"));
        ForwardResponse part = new ForwardResponse.Completed(
                ImmutableLongArray.of(5, 5, 5),
                List.of(standby(1, labels), CommandResult.BARRIER_PASSED, standby(1, labels)),
                9);

        assertThat(HexFormat.of().formatHex(ForwardResponseCodec.encode(part)))
                .isEqualTo(
                        "22760a480805121f0a1d080128e80760016902000000000000007004820101708a01016290010112021a00121f0a1d080128e80760016902000000000000007004820101708a01016290010112210a016110011803220b31302e302e302e313a38302a090a047a6f6e651201623001190900000000000000");
    }

    @Test
    void primaryOfManyInstancesIsStatedOnce() {
        List<CommandResult> commandResults = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            commandResults.add(standby(1 + i % 2, labels(256)));
        }
        ForwardResponse.Completed completed = new ForwardResponse.Completed(5, commandResults);

        ForwardResponseCodec.EncodedPart part = ForwardResponseCodec.encodePart(completed, 0, 9, MAX_BYTES);

        assertThat(part.isLast()).isTrue();
        assertThat(part.bytes()).hasSizeLessThan(200_000);
        assertThat(ForwardResponseCodec.decode(part.bytes())).isEqualTo(completed);
    }

    @Test
    void sizeOfPartsIsLimitedDespiteManyPrimaries() {
        List<CommandResult> commandResults = new ArrayList<>();
        for (int i = 1; i <= 1_000; i++) {
            commandResults.add(standby(i, labels(256)));
        }
        ForwardResponse.Completed completed = new ForwardResponse.Completed(5, commandResults);
        List<CommandResult> received = new ArrayList<>();
        int parts = 0;
        for (boolean isLast = false; !isLast && parts < 100; parts++) {
            ForwardResponseCodec.EncodedPart encoded =
                    ForwardResponseCodec.encodePart(completed, received.size(), 9, 1 << 20);
            assertThat(encoded.bytes()).hasSizeLessThan((1 << 20) + 20_000);
            ForwardResponse.Completed part = (ForwardResponse.Completed) ForwardResponseCodec.decode(encoded.bytes());
            isLast = encoded.isLast();
            assertThat(part.continuation()).isEqualTo(isLast ? 0 : 9);
            received.addAll(part.commandResults());
        }

        assertThat(parts).isBetween(10, 20);
        assertThat(received).isEqualTo(commandResults);
    }

    @Test
    void responseWithAMissingPrimaryIsRejected() {
        for (int position : List.of(-1, 1, 7)) {
            byte[] bytes = ForwardReply.newBuilder()
                    .setPart(PartOfOutcomes.newBuilder()
                            .setOutcomes(dev.coordinator.journal.v1.Outcomes.newBuilder()
                                    .addOutcomes(Outcome.newBuilder()
                                            .setAnswer(Answer.newBuilder().setSharedPrimary(position)))))
                    .build()
                    .toByteArray();

            assertThatExceptionOfType(DecodingException.class).isThrownBy(() -> ForwardResponseCodec.decode(bytes));
        }
    }

    private static CommandResult.CheckInResult standby(long epoch, SortedMap<String, String> labels) {
        return new CommandResult.CheckInResult(
                new PoolName("p"),
                InstanceId.of("b"),
                Role.STANDBY,
                RoleReason.GRANTED,
                new LeaseValidity(Optional.empty(), 0),
                new NextCheckIn(1_000, false),
                OptionalLong.empty(),
                Optional.of(new PrimaryView(InstanceId.of("a"), new LeaseEpoch(epoch), 3, "10.0.0.1:80", labels, true)),
                List.of(),
                false,
                1,
                2,
                new RenewalHandle(4),
                Optional.empty(),
                CheckInExtras.NONE);
    }

    private static SortedMap<String, String> labels(int characters) {
        TreeMap<String, String> labels = new TreeMap<>();
        for (int i = 0; i < 16; i++) {
            labels.put("key" + i, "漢".repeat(characters));
        }
        return labels;
    }
}
