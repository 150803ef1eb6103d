package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHistory.RecordedChange;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Replication of the roster: each change applies only to the roster that it was made from. */
final class RosterReplicationTest {

    private static final Roster FIRST = new Roster(1, List.of(member(1)));
    private static final Roster SECOND = FIRST.with(member(2));

    private final List<String> outcomes = new ArrayList<>();

    @Test
    void rosterTakesEffectOnEveryNodeWhenItIsApplied() {
        PipelineFixture leader = PipelineFixture.leading();
        PipelineFixture follower = PipelineFixture.following();

        leader.commandPipeline.proposeRoster(RosterUpdate.first(FIRST), recordingCallback());
        assertThat(leader.rosterHolder.replicated()).isEqualTo(Roster.NONE);
        commit(leader, follower);

        assertThat(outcomes).containsExactly("in force");
        assertThat(leader.rosterHolder.replicated()).isEqualTo(FIRST);
        assertThat(follower.rosterHolder.replicated()).isEqualTo(FIRST);
    }

    @Test
    void firstOfTwoConcurrentRostersWins() {
        PipelineFixture leader = PipelineFixture.leading();
        leader.commandPipeline.proposeRoster(RosterUpdate.first(FIRST), recordingCallback());
        leader.commandPipeline.proposeRoster(
                RosterUpdate.first(new Roster(1, List.of(member(3)))), recordingCallback());

        leader.log.commitAll(leader.replica);

        assertThat(outcomes).containsExactly("in force", "overtaken");
        assertThat(leader.rosterHolder.replicated()).isEqualTo(FIRST);
    }

    @Test
    void rosterWithAGapInItsNumberIsIgnored() {
        PipelineFixture leader = PipelineFixture.leading();

        leader.commandPipeline.proposeRoster(RosterUpdate.first(SECOND), recordingCallback());
        leader.log.commitAll(leader.replica);

        assertThat(outcomes).containsExactly("overtaken");
        assertThat(leader.rosterHolder.replicated()).isEqualTo(Roster.NONE);
    }

    @Test
    void followerAppendsNoRoster() {
        PipelineFixture follower = PipelineFixture.following();

        follower.commandPipeline.proposeRoster(RosterUpdate.first(FIRST), recordingCallback());

        assertThat(outcomes).containsExactly("NO_LEADER");
        assertThat(follower.log.waiting()).isZero();
    }

    @Test
    void snapshotIncludesTheRoster() throws IOException {
        PipelineFixture leader = PipelineFixture.leading();
        leader.commandPipeline.proposeRoster(RosterUpdate.first(FIRST), recordingCallback());
        leader.log.commitAll(leader.replica);
        PipelineFixture joining = PipelineFixture.following();

        joining.replica.installSnapshot(9, new ByteArrayInputStream(leader.snapshot()));

        assertThat(joining.rosterHolder.replicated()).isEqualTo(FIRST);
        assertThat(joining.snapshot()).isEqualTo(leader.snapshot());
    }

    @Test
    void requesterIsRecordedWithTheTimeOfTheEntryAlsoInASnapshot() throws IOException {
        PipelineFixture leader = PipelineFixture.leading();
        PipelineFixture follower = PipelineFixture.following();
        NodeChange added = new NodeChange(NodeChange.Kind.ADDED, member(2), new Requester("alice", "for more"));
        NodeChange late = new NodeChange(NodeChange.Kind.ADDED, member(3), new Requester("bob", ""));
        leader.commandPipeline.proposeRoster(RosterUpdate.first(FIRST), recordingCallback());
        leader.commandPipeline.proposeRoster(RosterUpdate.after(FIRST, added), recordingCallback());
        leader.commandPipeline.proposeRoster(RosterUpdate.after(FIRST, late), recordingCallback());

        commit(leader, follower);

        assertThat(outcomes).containsExactly("in force", "in force", "overtaken");
        long wall = LogEntryCodec.decode(leader.log.committed().get(1))
                .entryTimestamp()
                .wallMillis();
        assertThat(leader.rosterHolder.history())
                .isEqualTo(new RosterHistory(SECOND, List.of(new RecordedChange(2, wall, added))))
                .isEqualTo(follower.rosterHolder.history());
        PipelineFixture joining = PipelineFixture.following();
        joining.replica.installSnapshot(9, new ByteArrayInputStream(leader.snapshot()));
        assertThat(joining.rosterHolder.history()).isEqualTo(leader.rosterHolder.history());
    }

    /** The leader applies the value and the others its encoded form, so both must be equal. */
    @Test
    void unpairedSurrogateIsRejectedBeforeTheLog() {
        PipelineFixture leader = PipelineFixture.leading();
        NodeChange half = new NodeChange(NodeChange.Kind.ADDED, member(2), new Requester("\uD83D", ""));

        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        leader.commandPipeline.proposeRoster(RosterUpdate.after(FIRST, half), recordingCallback()))
                .withMessageContaining("a lone surrogate");
        assertThat(leader.log.waiting()).isZero();
    }

    @Test
    void commandsAreAppendedBesideIt() {
        PipelineFixture leader = PipelineFixture.leading();
        List<RecordingCommandCallback> callbacks = leader.fillWindow();

        leader.commandPipeline.proposeRoster(RosterUpdate.first(FIRST), recordingCallback());
        leader.log.commitAll(leader.replica);

        assertThat(callbacks).allMatch(callback -> callback.calls.equals(List.of(CommandResult.BARRIER_PASSED)));
        assertThat(leader.log.committed().stream()
                        .map(LogEntryCodec::decode)
                        .filter(logEntry -> logEntry.roster().isPresent())
                        .map(logEntry -> logEntry.commands().size()))
                .containsExactly(1);
    }

    private static void commit(PipelineFixture leader, PipelineFixture follower) {
        leader.log.commitAll(leader.replica);
        List<byte[]> entries = leader.log.committed();
        for (int i = 0; i < entries.size(); i++) {
            follower.replica.apply(i + 1, entries.get(i), Optional.empty());
        }
    }

    private static ClusterMember member(int number) {
        return new ClusterMember(
                new NodeId("n" + number),
                StorageId.FIRST,
                new HostPort("127.0.0.1", 7000 + number),
                new HostPort("127.0.0.1", 8000 + number),
                MemberState.MEMBER);
    }

    private UpdateCallback recordingCallback() {
        return new UpdateCallback() {
            @Override
            public void applied(boolean inForce) {
                outcomes.add(inForce ? "in force" : "overtaken");
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                outcomes.add(commandFailure.name());
            }
        };
    }
}
