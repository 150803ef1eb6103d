package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** First entries of a new leader. Its predecessor has granted a lease of 2 s at the cluster time 0. */
final class CountedElectionTest {

    private final PipelineFixture former = PipelineFixture.leading();
    private final PipelineFixture successor = PipelineFixture.following();

    @BeforeEach
    void grant() {
        former.submit(new Command.SetPoolSettings(
                new PoolName("orders"), SettingsOverrides.ofTiming(500, 2_000), new Requester("op", "")));
        former.submit(PipelineFixture.checkIn("orders", "a"));
        former.log.commitAll(former.replica);
        successor.replica.entriesArrived();
    }

    @Test
    void electionCountsAlthoughTheLastEntryIsAppliedOnlyAtItsEnd() {
        successor.time.advance(Duration.ofMillis(900));
        applyEntriesOfFormerLeader();

        assertThat(lead()).isEqualTo(900);
    }

    @Test
    void leaseOfADeadPrimaryEndsOneTtlAfterItsRenewal() {
        applyEntriesOfFormerLeader();
        successor.time.advance(Duration.ofMillis(900));
        lead();

        tickAfter(Duration.ofMillis(1_099));
        assertThat(successor.changes).noneMatch(change -> change.kind() == ChangeKind.VACATED);

        tickAfter(Duration.ofMillis(1));
        assertThat(successor.changes).anyMatch(change -> change.kind() == ChangeKind.VACATED);
    }

    /** By its own clock, the primary has 1.8 s. */
    @Test
    void renewalThatHasWaitedForTheElectionFindsItsLease() {
        applyEntriesOfFormerLeader();
        successor.time.advance(Duration.ofMillis(1_800));
        lead();

        successor.submit(PipelineFixture.checkIn("orders", "a"));
        commitOwnEntries();
        tickAfter(Duration.ofMillis(1_999));

        assertThat(successor.changes).noneMatch(change -> change.kind() == ChangeKind.VACATED);
    }

    @Test
    void nothingCountsAfterASnapshot() throws IOException {
        successor.time.advance(Duration.ofMillis(900));
        successor.replica.installSnapshot(former.log.committed().size(), new ByteArrayInputStream(former.snapshot()));

        assertThat(lead()).isZero();
    }

    private void applyEntriesOfFormerLeader() {
        List<byte[]> entries = former.log.committed();
        for (int at = 0; at < entries.size(); at++) {
            successor.replica.apply(at + 1, entries.get(at), Optional.empty());
        }
    }

    /** Returns the timestamp of its first entry. */
    private long lead() {
        successor.log.is(LogStatus.RaftRole.LEADER);
        successor.replica.leadershipGained(new Term(2));
        long first = successor.timestampOf(successor.log.entries().get(0));
        commitOwnEntries();
        return first;
    }

    private void tickAfter(Duration time) {
        successor.time.advance(time);
        successor.commandPipeline.appendTick();
        commitOwnEntries();
    }

    private void commitOwnEntries() {
        while (successor.log.waiting() > 0) {
            FakeLog.Appended next = successor.log.take();
            successor.replica.apply(
                    successor.replica.appliedIndex().index() + 1, next.entry, Optional.of(next.proposal));
        }
    }
}
