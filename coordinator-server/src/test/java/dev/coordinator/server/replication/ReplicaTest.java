package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.TestCommands;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import dev.coordinator.server.replication.codec.DecodingException;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.RandomValues;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.testing.SearchDepth;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Determinism of the replica (guarantee S8): the same log gives the same state on every node, byte for byte. */
@Tag("search")
final class ReplicaTest {

    @Test
    void emptyBatchDelaysNoCommand() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.commandPipeline.appendTick();

        pipelineFixture.barrier();

        assertThat(pipelineFixture.log.waiting()).isEqualTo(2);
    }

    @Test
    void threeNodesAgreeByteForByteThoughOneStartsFromASnapshot() throws IOException {
        for (long seed = 0; seed < SearchDepth.times(4); seed++) {
            Random random = new Random(seed);
            PipelineFixture leader = PipelineFixture.leading();
            PipelineFixture second = new PipelineFixture(PipelineFixture.PLENTY);
            replay(leader, second);
            for (int step = 0; step < 60; step++) {
                run(random, leader, second);
            }

            PipelineFixture third = new PipelineFixture(PipelineFixture.PLENTY);
            third.replica.installSnapshot(leader.log.committed().size(), new ByteArrayInputStream(second.snapshot()));
            for (int step = 0; step < 60; step++) {
                run(random, leader, second, third);
            }

            assertThat(second.snapshot()).as("seed %d", seed).isEqualTo(leader.snapshot());
            assertThat(third.snapshot()).as("seed %d", seed).isEqualTo(leader.snapshot());
            assertThat(second.changes).as("seed %d", seed).isEqualTo(leader.changes.subList(0, second.changes.size()));
            assertThat(third.replaced).hasSize(1);
            assertThat(second.due()).as("seed %d", seed).isEqualTo(leader.due());
            assertThat(leader.changes.subList(leader.changes.size() - third.changes.size(), leader.changes.size()))
                    .as("seed %d", seed)
                    .isEqualTo(third.changes);
        }
    }

    @Test
    void aReplayIsNeitherPublishedNorRead() {
        PipelineFixture before = PipelineFixture.leading();
        for (String pool : List.of("first", "second")) {
            before.submit(PipelineFixture.checkIn(pool, "a"));
            before.commandPipeline.appendTick();
            before.log.commitAll(before.replica);
        }
        int replayed = before.log.committed().size();
        before.submit(PipelineFixture.checkIn("third", "a"));
        before.commandPipeline.appendTick();
        before.log.commitAll(before.replica);
        PipelineFixture restarted = new PipelineFixture(PipelineFixture.PLENTY);
        restarted.replica.replayEndsAt(replayed);

        for (int index = 1; index <= before.log.committed().size(); index++) {
            restarted.replica.apply(index, before.log.committed().get(index - 1), Optional.empty());
            assertThat(restarted.replica.isAmidReplay(index)).isEqualTo(index < replayed);
        }

        assertThat(restarted.replaced).containsExactly((long) replayed);
        assertThat(restarted.changes)
                .extracting(change -> change.pool().value())
                .containsOnly("third");
    }

    private static void replay(PipelineFixture from, PipelineFixture to) {
        for (int i = 0; i < from.log.committed().size(); i++) {
            to.replica.apply(i + 1, from.log.committed().get(i), Optional.empty());
        }
    }

    private static void run(Random random, PipelineFixture leader, PipelineFixture... others) {
        leader.time.advance(Duration.ofMillis(random.nextInt(5) == 0 ? random.nextInt(40_000) : random.nextInt(500)));
        for (int i = random.nextInt(8); i >= 0; i--) {
            leader.submit(anyCommand(random));
        }
        leader.commandPipeline.appendTick();
        leader.log.commitAll(
                leader.replica,
                Arrays.stream(others)
                        .map(pipelineFixture -> pipelineFixture.replica)
                        .toArray(ReplicatedStateMachine[]::new));
    }

    /** Uses few pools and instances, so that commands interact; sometimes one of any shape. */
    private static Command anyCommand(Random random) {
        PoolName pool = new PoolName("p" + random.nextInt(3));
        InstanceId instance = new InstanceId("i" + random.nextInt(4));
        IncarnationId incarnation = new IncarnationId(1 + random.nextInt(3));
        ReportedEpoch reportedEpoch = List.of(
                        ReportedEpoch.UNSPECIFIED,
                        ReportedEpoch.NONE,
                        new ReportedEpoch.Claimed(1 + random.nextInt(20)))
                .get(random.nextInt(3));
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3 ->
                new Command.CheckIn(
                        pool,
                        instance,
                        incarnation,
                        random.nextInt(4) == 0 ? List.of(new IncarnationId(1 + random.nextInt(3))) : List.of(),
                        random.nextInt(20),
                        1 + random.nextInt(200),
                        InstanceAttributes.DEFAULT.withElectable(random.nextInt(5) > 0, "busy"),
                        reportedEpoch,
                        random.nextInt(10) == 0,
                        true);
            case 4, 5, 6, 7 ->
                new Command.Renewal(new RenewalHandle(random.nextInt(20)), random.nextInt(300), reportedEpoch);
            case 8 ->
                random.nextBoolean() ? new Command.Barrier() : TestCommands.leave(pool, instance, incarnation, 150);
            default -> new RandomValues(random.nextLong()).command();
        };
    }

    @Test
    void leaderDecidesItsOwnBatchLikeTheEncodedOne() {
        PipelineFixture leader = PipelineFixture.leading();
        Random random = new Random(5);
        for (int step = 0; step < 200; step++) {
            leader.time.advance(Duration.ofMillis(random.nextInt(2_000)));
            LeaseStateMachine twin = twin(leader);
            List<RecordingCommandCallback> callbacks = new ArrayList<>();
            callbacks.add(leader.submit(anyCommand(random)));

            LogEntry logEntry = LogEntryCodec.decode(leader.log.entries().get(0));
            leader.log.commit(leader.replica);

            List<CommandResult> decoded = twin.apply(logEntry.entryTimestamp(), logEntry.commands(), change -> {});
            assertThat(callbacks.get(0).calls).isEqualTo(decoded);
            ForwardResponse sent = new ForwardResponse.Completed(1, decoded);
            assertThat(ForwardResponseCodec.decode(ForwardResponseCodec.encode(sent)))
                    .isEqualTo(sent);
            leader.log.commitAll(leader.replica);
        }
    }

    private static LeaseStateMachine twin(PipelineFixture pipelineFixture) {
        try {
            return LeaseStateMachine.from(SnapshotCodec.read(new ByteArrayInputStream(pipelineFixture.snapshot()))
                    .state());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void undecodableEntryChangesNothing() throws IOException {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        byte[] before = pipelineFixture.snapshot();
        int changes = pipelineFixture.changes.size();
        long index = pipelineFixture.replica.appliedIndex().index();
        byte[] good = LogEntryCodec.encode(new RandomValues(3).group());

        for (byte[] bad : List.of(new byte[] {9, 9, 9}, Arrays.copyOf(good, good.length - 1), new byte[0])) {
            assertThatExceptionOfType(DecodingException.class)
                    .isThrownBy(() -> pipelineFixture.replica.apply(index + 1, bad, Optional.empty()));
        }

        assertThat(pipelineFixture.snapshot()).isEqualTo(before);
        assertThat(pipelineFixture.changes).hasSize(changes);
        assertThat(pipelineFixture.replica.appliedIndex().index()).isEqualTo(index);
    }

    @Test
    void snapshotHasTheStateOfItsRequestDespiteLaterEntries() throws IOException {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        for (String pool : List.of("p", "q", "r")) {
            pipelineFixture.submit(PipelineFixture.checkIn(pool, "a"));
        }
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        byte[] expected = pipelineFixture.snapshot();

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (SnapshotSource snapshot = pipelineFixture.replica.snapshot()) {
            pipelineFixture.submit(PipelineFixture.checkIn("q", "b"));
            pipelineFixture.submit(PipelineFixture.checkIn("new", "a"));
            pipelineFixture.log.commitAll(pipelineFixture.replica);
            snapshot.writeTo(out);
        }

        assertThat(out.toByteArray()).isEqualTo(expected);
        assertThat(pipelineFixture.snapshot()).isNotEqualTo(expected);
    }

    @Test
    void nothingOfADamagedSnapshotIsShown() throws IOException {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        byte[] damaged = pipelineFixture.snapshot();
        damaged[damaged.length / 2] ^= 1;

        assertThatExceptionOfType(DecodingException.class)
                .isThrownBy(() -> pipelineFixture.replica.installSnapshot(99, new ByteArrayInputStream(damaged)));

        assertThat(pipelineFixture.replica.query(LeaseStateMachine::pools)).isEqualTo(new Replica.QueryResult<>(0, 0));
        assertThat(pipelineFixture.replaced).isEmpty();
    }

    @Test
    void snapshotKeepsItsStateHoweverLateItIsWritten() throws IOException {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        byte[] before = pipelineFixture.snapshot();
        SnapshotSource taken = pipelineFixture.replica.snapshot();
        pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        taken.writeTo(out);

        assertThat(out.toByteArray()).isEqualTo(before).isNotEqualTo(pipelineFixture.snapshot());
    }

    @Test
    void newLeadershipContinuesFromTheTimeOfTheSnapshot() throws IOException {
        PipelineFixture old = PipelineFixture.leading();
        old.time.advance(Duration.ofMillis(1_500));
        old.submit(PipelineFixture.checkIn("p", "a"));
        old.log.commitAll(old.replica);
        PipelineFixture pipelineFixture = PipelineFixture.following();
        pipelineFixture.replica.installSnapshot(7, new ByteArrayInputStream(old.snapshot()));

        pipelineFixture.replica.leadershipGained(new Term(9));
        pipelineFixture.time.advance(Duration.ofMillis(10));
        pipelineFixture.barrier();

        assertThat(pipelineFixture.timestampOf(pipelineFixture.log.entries().get(0)))
                .isEqualTo(1_500);
        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(pipelineFixture.timestampOf(pipelineFixture.log.entries().get(0)))
                .isEqualTo(1_510);
        assertThat(pipelineFixture.due()).isPresent().isEqualTo(old.due());
        assertThat(pipelineFixture.due().get()).isNotEqualTo(ClusterTime.NEVER);
    }
}
