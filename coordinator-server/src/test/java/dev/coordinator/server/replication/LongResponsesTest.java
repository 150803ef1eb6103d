package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Forwarded batches whose responses exceed one message, for example because of long labels of the primaries. */
final class LongResponsesTest {

    private static final InstanceAttributes LARGEST_LABELS =
            new InstanceAttributes(true, "", 0, "", largestLabels(), Info.NONE, 0, WorkFacts.NONE);

    private final PipelineFixture leader = PipelineFixture.leading();
    private final PipelineFixture follower = PipelineFixture.following();

    private int responses;
    private int longestResponse;

    LongResponsesTest() {
        follower.log.follows("leader", 1);
    }

    @Test
    void responseForTwoPoolsOfAThousandInstancesIsDelivered() {
        List<Command> commands = new ArrayList<>();
        for (String pool : List.of("p", "q")) {
            givePrimary(pool);
            for (int i = 1; i < 1_000; i++) {
                commands.add(PipelineFixture.checkIn(pool, "i" + i));
            }
        }
        commands.add(PipelineFixture.checkIn("neighbour", "a"));

        allAreAnswered(commands);

        assertThat(responses)
                .as("the first batch has one command; each primary is stated once")
                .isEqualTo(2);
    }

    @Test
    void responseForAThousandPoolsIsDeliveredInParts() {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            givePrimary("p" + i);
            commands.add(PipelineFixture.checkIn("p" + i, "b"));
        }

        allAreAnswered(commands);

        assertThat(responses).isGreaterThan(5);
    }

    @Test
    void followerAcceptsPartsFromItsFirstRequestOn() {
        allAreAnswered(manyCheckInsOfOnePool());

        assertThat(longestResponse).isLessThan(50_000);
    }

    /** Otherwise a leader of release 2.0.0 would repeat the labels of the primary in each result. */
    @Test
    void followerTellsItsLeaderThatItAcceptsParts() throws InvalidProtocolBufferException {
        follower.submit(PipelineFixture.checkIn("p", "a"));

        assertThat(dev.coordinator.journal.v1.PeerMessage.parseFrom(follower.peers.sent.remove().request)
                        .getForward()
                        .getAcceptsParts())
                .isTrue();
    }

    private List<Command> manyCheckInsOfOnePool() {
        givePrimary("p");
        List<Command> commands = new ArrayList<>();
        for (int i = 1; i <= 2 * PeerMessageHandler.MAX_RESULTS_ENCODED_INLINE; i++) {
            commands.add(PipelineFixture.checkIn("p", "i" + i));
        }
        return commands;
    }

    @Test
    void partsThatAreNotFetchedAreForgotten() {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            givePrimary("p" + i);
            commands.add(PipelineFixture.checkIn("p" + i, "b"));
        }
        List<byte[]> received = leader.peers.ask(FakePeers.passedOn(commands));
        leader.log.commitAll(leader.replica);
        leader.callbackExecutor.drain();
        ForwardResponse.Completed first = (ForwardResponse.Completed) ForwardResponseCodec.decode(received.get(0));
        PeerMessage.Fetch next = new PeerMessage.Fetch(
                first.continuation(), first.commandResults().size());

        leader.time.advance(CommandPipeline.FORWARD_TIMEOUT.plusMillis(1));
        leader.commandPipeline.tick();

        assertThat(leader.peers.ask(PeerMessageCodec.encode(next)))
                .singleElement()
                .satisfies(answer ->
                        assertThat(ForwardResponseCodec.decode(answer)).isEqualTo(new ForwardResponse.Unknown()));
    }

    private void givePrimary(String pool) {
        Command.CheckIn of = PipelineFixture.checkIn(pool, "i0");
        leader.submit(new Command.CheckIn(
                of.pool(),
                of.instance(),
                of.incarnation(),
                of.supersedes(),
                of.nonce(),
                of.seq(),
                LARGEST_LABELS,
                of.reportedEpoch(),
                of.release(),
                of.mayCreatePool()));
        leader.log.commitAll(leader.replica);
    }

    private void allAreAnswered(List<Command> commands) {
        List<RecordingCommandCallback> callbacks =
                commands.stream().map(follower::submit).toList();
        for (int turn = 0; turn < 100 && !follower.peers.sent.isEmpty(); turn++) {
            FakePeers.Sent sent = follower.peers.sent.remove();
            leader.peers.deliver(sent.request, response -> {
                responses++;
                longestResponse = Math.max(longestResponse, response.length);
                assertThat(response).hasSizeLessThanOrEqualTo(PeerTransport.MAX_MESSAGE_BYTES);
                sent.reply.responded(response);
            });
            leader.log.commitAll(leader.replica);
            leader.callbackExecutor.drain();
            follower.callbackExecutor.drain();
        }

        assertThat(callbacks).allSatisfy(each -> {
            assertThat(each.calls).hasSize(1);
            CommandResult.CheckInResult checkInResult = (CommandResult.CheckInResult) each.calls.get(0);
            if (!checkInResult.pool().value().equals("neighbour")) {
                assertThat(checkInResult.primary().orElseThrow().labels()).hasSize(16);
            }
        });
        assertThat(follower.commandPipeline.pendingCommands()).isZero();
    }

    private static SortedMap<String, String> largestLabels() {
        TreeMap<String, String> labels = new TreeMap<>();
        for (int i = 10; i < 26; i++) {
            labels.put("k".repeat(61) + i, "漢".repeat(256));
        }
        return labels;
    }
}
