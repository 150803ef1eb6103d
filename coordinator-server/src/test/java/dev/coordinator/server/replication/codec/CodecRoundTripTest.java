package dev.coordinator.server.replication.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.DualClaim;
import dev.coordinator.lease.DuplicateId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.lease.Suspension;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.testing.SearchDepth;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Round trips of all codecs: decoding is the inverse of encoding, and one value has one encoding. */
@Tag("search")
final class CodecRoundTripTest {

    private static final int SEEDS = SearchDepth.times(400);
    private static final String NEVER_CALLED_OFF = "a drain that is not called off yet";

    @Test
    void entryIsDecodedToTheSameValueAndEncodedToTheSameBytes() {
        for (long seed = 0; seed < SEEDS; seed++) {
            LogEntry logEntry = new RandomValues(seed).group();

            byte[] bytes = LogEntryCodec.encode(logEntry);

            assertThat(LogEntryCodec.decode(bytes)).as("seed %d", seed).isEqualTo(logEntry);
            assertThat(LogEntryCodec.encode(LogEntryCodec.decode(bytes)))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
            assertThat(LogEntryCodec.encode(new RandomValues(seed).group()))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
        }
    }

    @Test
    void peerMessageIsDecodedToTheSameValue() {
        for (long seed = 0; seed < SEEDS; seed++) {
            RandomValues any = new RandomValues(seed);
            List<PeerMessage> messages = List.of(
                    new PeerMessage.Forward(any.group().commands(), true),
                    new PeerMessage.Forward(any.group().commands(), false),
                    new PeerMessage.Announcement(
                            seed, List.of(any.change(new PoolName("p")), any.change(new PoolName("q")))));

            for (PeerMessage message : messages) {
                assertThat(PeerMessageCodec.decode(PeerMessageCodec.encode(message)))
                        .as("seed %d", seed)
                        .isEqualTo(message);
            }
        }
    }

    @Test
    void snapshotIsDecodedToTheSameValueAndEncodedToTheSameBytes() throws IOException {
        for (long seed = 0; seed < SEEDS; seed++) {
            ReplicaSnapshot replicaSnapshot = new RandomValues(seed).snapshot();

            byte[] bytes = written(replicaSnapshot);
            ReplicaSnapshot read = SnapshotCodec.read(new ByteArrayInputStream(bytes));

            assertThat(read).as("seed %d", seed).isEqualTo(replicaSnapshot);
            assertThat(written(read)).as("seed %d", seed).isEqualTo(bytes);
            assertThat(written(new RandomValues(seed).snapshot()))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
        }
    }

    @Test
    void forwardResponseIsDecodedToTheSameValue() {
        for (long seed = 0; seed < SEEDS; seed++) {
            ForwardResponse forwardResponse = new RandomCommandResults(seed).decided();

            byte[] bytes = ForwardResponseCodec.encode(forwardResponse);

            assertThat(ForwardResponseCodec.decode(bytes)).as("seed %d", seed).isEqualTo(forwardResponse);
            assertThat(ForwardResponseCodec.encode(ForwardResponseCodec.decode(bytes)))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
        }
        List.of(new ForwardResponse.NotLeading(), new ForwardResponse.Overloaded(), new ForwardResponse.Unknown())
                .forEach(each -> assertThat(ForwardResponseCodec.decode(ForwardResponseCodec.encode(each)))
                        .isEqualTo(each));
    }

    /** So that a new kind of value fails here until the codec supports it. */
    @Test
    void everyKindOfValueIsCovered() {
        Set<Object> seen = new HashSet<>();
        LongStream.range(0, SEEDS).forEach(seed -> {
            note(seen, new RandomValues(seed).group());
            note(seen, new RandomValues(seed).snapshot().nodes());
            note(seen, new RandomValues(seed).snapshot().state());
            note(seen, new RandomCommandResults(seed).decided());
        });

        assertThat(seen)
                .contains((Object[]) Command.class.getPermittedSubclasses())
                .contains((Object[]) Operation.class.getPermittedSubclasses())
                .contains((Object[]) ReportedEpoch.class.getPermittedSubclasses())
                .contains((Object[]) CommandResult.class.getPermittedSubclasses())
                .contains((Object[]) LeaseState.class.getPermittedSubclasses())
                .contains((Object[]) ChangeKind.values())
                .contains((Object[]) ChangeCause.values())
                .contains((Object[]) RankedCandidate.Verdict.values())
                .contains((Object[]) DrainCause.values())
                .contains((Object[]) Liveness.values())
                .contains(Suspension.class, DualClaim.class, DuplicateId.class, NEVER_CALLED_OFF)
                .contains((Object[]) Role.values())
                .contains((Object[]) RoleReason.values())
                .contains((Object[]) RejectionReason.values())
                .contains((Object[]) MemberState.values())
                .contains((Object[]) NodeChange.Kind.values())
                .contains(RosterUpdate.class, NodeChange.class);
    }

    private static void note(Set<Object> seen, RosterHistory nodes) {
        nodes.roster().members().values().forEach(clusterMember -> seen.add(clusterMember.state()));
        nodes.history().forEach(recorded -> seen.add(recorded.change().kind()));
    }

    private static void note(Set<Object> seen, LogEntry logEntry) {
        logEntry.roster().ifPresent(next -> {
            seen.add(next.getClass());
            next.change().ifPresent(change -> seen.add(change.getClass()));
        });
        for (Command command : logEntry.commands()) {
            seen.add(command.getClass());
            if (command instanceof Command.Renewal renewal) {
                seen.add(renewal.reportedEpoch().getClass());
            } else if (command instanceof Command.Operate operate) {
                seen.add(operate.operation().getClass());
            }
        }
    }

    private static void note(Set<Object> seen, StateSnapshot snapshot) {
        for (PoolSnapshot pool : snapshot.pools()) {
            seen.add(pool.leaseState().getClass());
            if (pool.leaseState() instanceof LeaseState.Draining draining) {
                seen.add(draining.cause());
                seen.add(draining.callOffAt().equals(ClusterTime.NEVER) ? NEVER_CALLED_OFF : LeaseState.Draining.class);
            }
            pool.pause().ifPresent(pause -> seen.add(pause.getClass()));
            pool.dualClaims().forEach(dualClaim -> seen.add(dualClaim.getClass()));
            for (InstanceSnapshot instance : pool.instances()) {
                seen.add(instance.liveness());
                instance.cordon().ifPresent(cordon -> seen.add(cordon.getClass()));
                instance.duplicateId().ifPresent(duplicateId -> seen.add(duplicateId.getClass()));
            }
            for (Change change : pool.history()) {
                seen.add(change.kind());
                seen.add(change.cause());
                change.rankedCandidates().forEach(rankedCandidate -> seen.add(rankedCandidate.verdict()));
            }
        }
    }

    private static void note(Set<Object> seen, ForwardResponse.Completed completed) {
        for (CommandResult commandResult : completed.commandResults()) {
            seen.add(commandResult.getClass());
            if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
                seen.add(checkInResult.role());
                seen.add(checkInResult.reason());
            } else if (commandResult instanceof CommandResult.Rejected rejected) {
                seen.add(rejected.reason());
            }
        }
    }

    private static byte[] written(ReplicaSnapshot replicaSnapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(replicaSnapshot, out);
        return out.toByteArray();
    }
}
