package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.TestCommands;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Announcements: the leader notifies the other nodes of urgent changes ahead of the log, so that they can nudge
 * connected instances.
 */
final class AnnouncementTest {

    private static final PoolName P = new PoolName("p");

    private final PipelineFixture leader = PipelineFixture.leading();

    @Test
    void designationIsAnnouncedWithItsLogIndex() {
        holdersWithASuccessor(1);

        release(0);
        leader.log.commitAll(leader.replica);

        PeerMessage.Announcement announcement = announced();
        assertThat(announcement.changes())
                .extracting(Change::kind, change -> change.to().orElseThrow().value())
                .containsExactly(tuple(ChangeKind.DESIGNATED, "b"));
        assertThat(leader.changes).containsAll(announcement.changes());
        assertThat(announcement.logIndex()).isEqualTo(leader.log.committed().size());
    }

    /**
     * Without a notification it would act as primary until its local lease ends, although another instance has the
     * lease.
     */
    @Test
    void deposedHolderIsNotifiedTogetherWithItsSuccessor() {
        holdersWithASuccessor(1);

        leader.submit(new Command.Operate(
                P, new Operation.Failover(Optional.empty(), true), new Requester("ann", "the machine is off")));
        leader.log.commitAll(leader.replica);

        assertThat(announced().changes())
                .extracting(Change::kind, change -> change.from().orElseThrow().value())
                .containsExactly(tuple(ChangeKind.VACATED, "a"), tuple(ChangeKind.DESIGNATED, "a"));
    }

    @Test
    void changesThatConcernNoOtherInstanceAreNotAnnounced() {
        leader.submit(PipelineFixture.checkIn("p", "a"));
        leader.log.commitAll(leader.replica);

        assertThat(leader.changes).extracting(Change::kind).contains(ChangeKind.GRANTED);
        assertThat(leader.peers.broadcasts).isEmpty();
    }

    @Test
    void primaryThatMustStopDoesNotWaitForAHeartbeatToItsFollower() {
        holdersWithASuccessor(1);

        leader.submit(new Command.Operate(
                P, new Operation.Failover(Optional.empty(), false), new Requester("ann", "maintenance")));
        leader.log.commit(leader.replica);

        assertThat(announced().changes()).extracting(Change::kind).containsExactly(ChangeKind.DRAINING);
        assertThat(leader.log.waiting()).as("entries that publish the commit").isEqualTo(1);
    }

    @Test
    void announcedDesignationNeedsNoEntryOfItsOwn() {
        holdersWithASuccessor(1);

        release(0);
        leader.log.commit(leader.replica);

        assertThat(leader.peers.broadcasts).hasSize(1);
        assertThat(leader.log.waiting()).isZero();
    }

    @Test
    void forwardedReadStillNeedsAnEntryThatPublishesTheCommitIndex() {
        holdersWithASuccessor(1);
        leader.fillWindow();
        release(0);
        leader.peers.ask(FakePeers.passedOn(List.of(new Command.Barrier())));
        int before = leader.log.committed().size();

        leader.log.commitAll(leader.replica);

        assertThat(leader.peers.broadcasts).hasSize(1);
        assertThat(leader.log.committed().size() - before).isEqualTo(CommandPipeline.MAX_IN_FLIGHT_BATCHES + 2);
    }

    /** It was sent before the first was committed, so it can't confirm that. */
    @Test
    void batchInFlightDoesNotPublishTheCommitOfTheOneBefore() {
        leader.peers.ask(FakePeers.passedOn(List.of(new Command.Barrier())));
        leader.commandPipeline.proposeDeliveryProgress(DeliveryProgressUpdate.NONE);

        leader.log.commit(leader.replica);
        assertThat(leader.log.waiting()).isEqualTo(1);
        leader.log.commit(leader.replica);

        assertThat(leader.log.waiting()).isEqualTo(1);
        leader.log.commit(leader.replica);
        assertThat(leader.log.waiting()).isZero();
    }

    @Test
    void laterBatchPublishesTheCommitOfAllBeforeIt() {
        leader.peers.ask(FakePeers.passedOn(List.of(new Command.Barrier())));
        leader.log.commit(leader.replica);
        assertThat(leader.log.waiting()).isEqualTo(1);
        leader.submit(PipelineFixture.renewal(ReportedEpoch.UNSPECIFIED));

        leader.log.commitAll(leader.replica);

        // The rules of a new cluster, the barrier, the empty entry that publishes its commit, the renewal.
        assertThat(leader.log.committed()).hasSize(4);
    }

    @Test
    void manyChangesAreLeftToTheLog() {
        int pools = CommandPipeline.MAX_ANNOUNCED + 1;
        holdersWithASuccessor(pools);
        leader.fillWindow();
        for (int pool = 0; pool < pools; pool++) {
            release(pool);
        }
        for (int i = 0; i < HeldHandovers.MAX_EXAMINED_COMMANDS; i++) { // So that no handover is held back.
            leader.submit(PipelineFixture.renewal(ReportedEpoch.UNSPECIFIED));
        }
        int before = leader.log.committed().size();

        leader.log.commitAll(leader.replica);

        assertThat(leader.peers.broadcasts).isEmpty();
        assertThat(leader.log.committed().size() - before).isEqualTo(CommandPipeline.MAX_IN_FLIGHT_BATCHES + 2);
    }

    @Test
    void otherNodesPassAnnouncementsToTheirOwnListeners() {
        holdersWithASuccessor(1);
        release(0);
        leader.log.commitAll(leader.replica);
        PipelineFixture follower = PipelineFixture.following();

        assertThat(follower.peers.ask(leader.peers.broadcasts.getLast())).containsExactly(new byte[0]);

        assertThat(follower.announced).extracting(Change::kind).containsExactly(ChangeKind.DESIGNATED);
        assertThat(follower.changes).isEmpty();
    }

    private PeerMessage.Announcement announced() {
        assertThat(leader.peers.broadcasts).hasSize(1);
        return (PeerMessage.Announcement) PeerMessageCodec.decode(leader.peers.broadcasts.getLast());
    }

    /** In each pool {@code a} is primary and {@code b} would be next. */
    private void holdersWithASuccessor(int pools) {
        for (int pool = 0; pool < pools; pool++) {
            leader.submit(run(pool, "a"));
            leader.submit(run(pool, "b"));
        }
        leader.log.commitAll(leader.replica);
        leader.peers.broadcasts.clear();
    }

    /** Its successor doesn't respond to the first call. */
    private void release(int pool) {
        leader.submit(TestCommands.leave(pool(pool), new InstanceId("a"), new IncarnationId(1), 2));
        leader.pass((int) HeldHandovers.RESPONSE_TIME.toMillis());
        leader.peers.broadcasts.clear();
    }

    private static Command run(int pool, String instance) {
        return new Command.CheckIn(
                pool(pool),
                new InstanceId(instance),
                new IncarnationId(1),
                List.of(),
                0,
                1,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.NONE,
                false,
                true);
    }

    private static PoolName pool(int number) {
        return number == 0 ? P : new PoolName("p" + number);
    }
}
