package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.ChallengedIncarnation;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.ClusterPolicy;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.LeaseValidity;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.DualClaim;
import dev.coordinator.lease.DuplicateId;
import dev.coordinator.lease.Eviction;
import dev.coordinator.lease.FailedTerms;
import dev.coordinator.lease.GiveWayMoves;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.IncarnationInfo;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.InstanceTurns;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolJobState;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReplacedIncarnation;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.ScheduledSwitchover;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.lease.StatedLease;
import dev.coordinator.lease.Suspension;
import dev.coordinator.lease.TestCommands;
import dev.coordinator.lease.WorkFacts;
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
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.server.signing.KeyRing;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Fixed values of every kind, for golden files: each field differs from its default in one of them, and is absent in
 * another.
 */
final class FixedValues {

    static final long WALL = 1_700_000_000_000L;
    static final PoolName POOL = new PoolName("billing");
    static final InstanceId A = new InstanceId("a");
    static final InstanceId B = new InstanceId("b");
    private static final InstanceId C = new InstanceId("c");
    private static final IncarnationId RUN = new IncarnationId(0x1122334455667788L);
    private static final IncarnationId DEAD = new IncarnationId(-2);
    private static final Requester REQUESTER = new Requester("ops", "größeres Update");
    private static final InstanceAttributes ATTRIBUTES = new InstanceAttributes(
            true, "", -3, "10.0.0.1:80", labels(), Info.of("{}".getBytes(StandardCharsets.UTF_8)), 0, WorkFacts.NONE);
    private static final IncarnationInfo OWNER = new IncarnationInfo(RUN, "10.0.0.1:80");
    private static final IncarnationInfo OTHER = new IncarnationInfo(DEAD, "10.0.0.2:80");
    static final Trigger TRIGGER = new Trigger(ChangeCause.EXPIRED, REQUESTER, 4);
    static final Trigger PLAIN_TRIGGER = new Trigger(ChangeCause.FIRST, Requester.NONE, 0);

    private FixedValues() {}

    private static SortedMap<String, String> labels() {
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put("zone", "a");
        labels.put("größe", "1");
        return labels;
    }

    static final Roster ROSTER = new Roster(
            12,
            List.of(
                    new ClusterMember(
                            new NodeId("n1"),
                            StorageId.FIRST,
                            new HostPort("n1.example.net", 7400),
                            new HostPort("10.0.0.1", 7401),
                            MemberState.MEMBER),
                    new ClusterMember(
                            new NodeId("n2"),
                            new StorageId(1_234_567_890),
                            new HostPort("2001:db8::2", 7400),
                            new HostPort("n2", 7401),
                            MemberState.LEAVING)));

    static LogEntry everyCommand() {
        Command checkIn =
                new Command.CheckIn(POOL, A, RUN, List.of(DEAD), 77, 1, ATTRIBUTES, ReportedEpoch.NONE, false, true);
        Command bare = new Command.CheckIn(
                POOL,
                B,
                IncarnationId.BARE,
                List.of(),
                0,
                0,
                InstanceAttributes.DEFAULT.withElectable(false, "warming up"),
                ReportedEpoch.UNSPECIFIED,
                true,
                false);
        return new LogEntry(
                new EntryTimestamp(new ClusterTime(5_000), WALL),
                List.of(
                        new Command.SetPoolSettings(POOL, everySetting(), REQUESTER),
                        new Command.SetPoolSettings(POOL, SettingsOverrides.NONE, Requester.NONE),
                        checkIn,
                        new Command.Renewal(new RenewalHandle(1), 2, new ReportedEpoch.Claimed(1)),
                        new Command.Renewal(new RenewalHandle(99), 3, ReportedEpoch.UNSPECIFIED),
                        bare,
                        new Command.Barrier(),
                        TestCommands.leave(POOL, C, RUN, 9),
                        operate(new Operation.Switchover(Optional.of(B))),
                        operate(new Operation.Switchover(Optional.empty())),
                        operate(new Operation.Failover(Optional.of(B), true)),
                        operate(new Operation.Failover(Optional.empty(), false)),
                        operate(new Operation.Failover(Optional.empty(), true, OptionalLong.of(7))),
                        operate(new Operation.CallOff()),
                        operate(new Operation.Pause(OptionalLong.of(60_000))),
                        operate(new Operation.Pause(OptionalLong.empty())),
                        operate(new Operation.Resume()),
                        operate(new Operation.Cordon(A, OptionalLong.of(30_000))),
                        operate(new Operation.Cordon(A, OptionalLong.empty())),
                        operate(new Operation.Uncordon(A)),
                        new Command.Operate(POOL, new Operation.Delete(), Requester.NONE),
                        operate(new Operation.Evict(A, Optional.of(RUN))),
                        operate(new Operation.Evict(A, Optional.empty())),
                        operate(new Operation.ScheduleSwitchover(Optional.of(B), WALL + 60_000)),
                        operate(new Operation.ScheduleSwitchover(Optional.empty(), WALL + 60_000)),
                        operate(new Operation.Unschedule())),
                Optional.of(RosterUpdate.first(ROSTER)),
                DeliveryProgressUpdate.NONE,
                Optional.empty());
    }

    private static final NodeChange ADDED = new NodeChange(
            NodeChange.Kind.ADDED,
            new ClusterMember(
                    new NodeId("n2"),
                    new StorageId(1_234_567_890),
                    new HostPort("2001:db8::2", 7400),
                    new HostPort("n2", 7401),
                    MemberState.JOINING),
            new Requester("ops from 10.0.0.9", "größere Platte"));

    private static Command operate(Operation operation) {
        return new Command.Operate(POOL, operation, REQUESTER);
    }

    private static SettingsOverrides everySetting() {
        return SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, 10_000)
                .with(PoolSetting.LEASE_TTL, 60_000)
                .with(PoolSetting.SAFETY_MARGIN, 6_000)
                .with(PoolSetting.RETENTION, 3_600_000)
                .with(PoolSetting.FLAP_WINDOW, 500_000)
                .with(PoolSetting.MIN_CANDIDATES, 2)
                .with(PoolSetting.BOOTSTRAP_WAIT, 5_000)
                .with(PoolSetting.DRAIN_TIMEOUT, 20_000)
                .with(PoolSetting.FAILBACK, 1)
                .with(PoolSetting.HOLD_DOWN, 90_000);
    }

    /** A pool in each lease state, the first with every field set, and two nodes. */
    static ReplicaSnapshot everySnapshot() {
        return new ReplicaSnapshot(everyState(), RosterHistory.of(ROSTER), OutboxSnapshot.NONE, KeyRing.NONE);
    }

    /** Activation of the newest rules. */
    static LogEntry newerRules() {
        return new LogEntry(
                new EntryTimestamp(new ClusterTime(9_000), WALL + 9), List.of(new Command.RaiseRules(RulesVersion.V2)));
    }

    /** State that only version 2 of the rules writes. */
    static ReplicaSnapshot snapshotByNewerRules() {
        InstanceSnapshot instance = new InstanceSnapshot(
                A,
                RUN,
                List.of(DEAD),
                List.of(),
                List.of(new ReplacedIncarnation(DEAD, 17)),
                List.of(),
                InstanceAttributes.DEFAULT,
                new RenewalHandle(12),
                13,
                4_000,
                14_000,
                3_000,
                3_500,
                0,
                0,
                0,
                InstanceTurns.NONE,
                Liveness.LIVE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        Change granted = new Change(
                POOL,
                ChangeKind.GRANTED,
                PLAIN_TRIGGER,
                Optional.of(B),
                Optional.of(A),
                7,
                WALL + 5,
                73,
                5_800,
                0,
                List.of(),
                Optional.empty());
        LeaseGrant leaseGrant = new LeaseGrant(A, RUN, new LeaseEpoch(7), new ClusterTime(1_000), WALL + 1);
        PoolSnapshot pool = new PoolSnapshot(
                POOL,
                SettingsOverrides.NONE,
                new LeaseState.Held(leaseGrant, new ClusterTime(61_000), true),
                Optional.of(A),
                new ClusterTime(4_000),
                Optional.empty(),
                Optional.empty(),
                ClusterTime.ZERO,
                List.of(),
                List.of(granted),
                List.of(instance),
                PoolCheckpoints.NONE,
                StatedLease.NONE,
                PoolJobState.NONE,
                PoolShare.NONE,
                FailedTerms.NONE,
                GiveWayMoves.NONE);
        StateSnapshot state = new StateSnapshot(
                new ClusterTime(5_000),
                WALL,
                ClusterTime.ZERO,
                RulesVersion.V2,
                7,
                12,
                3,
                List.of(),
                ClusterPolicy.NONE,
                List.of(pool));
        return new ReplicaSnapshot(state, RosterHistory.NONE, OutboxSnapshot.NONE, KeyRing.NONE);
    }

    /** A roster change requested by an operator. */
    static LogEntry changeOfNodes() {
        return new LogEntry(
                new EntryTimestamp(new ClusterTime(6_000), WALL + 5),
                List.of(),
                Optional.of(new RosterUpdate(ROSTER, Optional.of(ADDED))),
                DeliveryProgressUpdate.NONE,
                Optional.empty());
    }

    /** A state with nothing but the nodes and the history of their changes. */
    static ReplicaSnapshot historyOfNodes() {
        ClusterMember second = ROSTER.member(new NodeId("n2")).orElseThrow();
        NodeChange joined =
                new NodeChange(NodeChange.Kind.JOINED, second.withState(MemberState.MEMBER), Requester.NONE);
        return new ReplicaSnapshot(
                nothing(),
                new RosterHistory(
                        ROSTER, List.of(new RecordedChange(11, WALL, ADDED), new RecordedChange(12, WALL + 9, joined))),
                OutboxSnapshot.NONE,
                KeyRing.NONE);
    }

    /** A state without pools. */
    static StateSnapshot nothing() {
        return new StateSnapshot(
                ClusterTime.ZERO,
                WALL,
                ClusterTime.ZERO,
                RulesVersion.V1,
                0,
                0,
                0,
                List.of(),
                ClusterPolicy.NONE,
                List.of());
    }

    private static StateSnapshot everyState() {
        LeaseGrant leaseGrant = new LeaseGrant(A, RUN, new LeaseEpoch(7), new ClusterTime(1_000), WALL + 1);
        LeaseState.Held held = new LeaseState.Held(leaseGrant, new ClusterTime(61_000), true);
        LeaseState.Vacant vacant = new LeaseState.Vacant(new ClusterTime(2_000), TRIGGER, Optional.of(B));
        ClusterTime callOff = new ClusterTime(21_000);
        return new StateSnapshot(
                new ClusterTime(5_000),
                WALL,
                new ClusterTime(10_805_000),
                RulesVersion.V1,
                7,
                12,
                3,
                List.of(new PossiblyGrantedEpochs(2, 4), new PossiblyGrantedEpochs(5, 6)),
                ClusterPolicy.NONE,
                List.of(
                        fullPool(
                                new LeaseState.Draining(held, DrainCause.SWITCHOVER, TRIGGER, Optional.of(B), callOff)),
                        plainPool("bootstrapping", new LeaseState.Bootstrapping(new ClusterTime(500))),
                        plainPool("deleted", new LeaseState.Deleted(leaseGrant, new ClusterTime(61_000))),
                        plainPool("designated", new LeaseState.Designated(B, DEAD, vacant)),
                        plainPool(
                                "draining",
                                new LeaseState.Draining(
                                        held, DrainCause.FAILBACK, PLAIN_TRIGGER, Optional.empty(), ClusterTime.NEVER)),
                        plainPool("held", held),
                        plainPool("quiet", new LeaseState.Quiet(new ClusterTime(10_805_000), TRIGGER)),
                        plainPool("vacant", vacant),
                        plainPool(
                                "vacant-plainly",
                                new LeaseState.Vacant(ClusterTime.ZERO, PLAIN_TRIGGER, Optional.empty()))));
    }

    private static PoolSnapshot plainPool(String name, LeaseState leaseState) {
        return new PoolSnapshot(
                new PoolName(name),
                SettingsOverrides.NONE,
                leaseState,
                Optional.empty(),
                ClusterTime.ZERO,
                Optional.empty(),
                Optional.empty(),
                ClusterTime.ZERO,
                List.of(),
                List.of(),
                List.of(),
                PoolCheckpoints.NONE,
                StatedLease.NONE,
                PoolJobState.NONE,
                PoolShare.NONE,
                FailedTerms.NONE,
                GiveWayMoves.NONE);
    }

    private static PoolSnapshot fullPool(LeaseState leaseState) {
        return new PoolSnapshot(
                POOL,
                everySetting(),
                leaseState,
                Optional.of(A),
                ClusterTime.ZERO,
                Optional.of(new Suspension(ClusterTime.NEVER, WALL + 2, REQUESTER)),
                Optional.of(new ScheduledSwitchover(
                        Optional.of(B), new ClusterTime(65_000), WALL + 60_000, WALL + 11, REQUESTER)),
                new ClusterTime(30_000),
                List.of(
                        new DualClaim(B, OTHER, 6, Optional.of(A), WALL + 3),
                        new DualClaim(C, OWNER, 1L << 40, Optional.empty(), WALL + 4)),
                List.of(grant(), settingsChanged()),
                List.of(fullInstance(), plainInstance()),
                PoolCheckpoints.NONE,
                StatedLease.NONE,
                PoolJobState.NONE,
                PoolShare.NONE,
                FailedTerms.NONE,
                GiveWayMoves.NONE);
    }

    private static Change grant() {
        return new Change(
                POOL,
                ChangeKind.GRANTED,
                TRIGGER,
                Optional.of(B),
                Optional.of(A),
                7,
                WALL + 5,
                12_000,
                0,
                0,
                List.of(
                        new RankedCandidate(A, RankedCandidate.Verdict.CHOSEN),
                        new RankedCandidate(B, RankedCandidate.Verdict.NOT_THE_TARGET)),
                Optional.empty());
    }

    private static Change settingsChanged() {
        return new Change(
                POOL,
                ChangeKind.SETTINGS_CHANGED,
                new Trigger(ChangeCause.REQUESTED, REQUESTER, 0),
                Optional.empty(),
                Optional.empty(),
                0,
                WALL + 6,
                List.of());
    }

    private static InstanceSnapshot fullInstance() {
        return new InstanceSnapshot(
                A,
                RUN,
                List.of(DEAD, new IncarnationId(5)),
                List.of(new ChallengedIncarnation(new IncarnationId(6), 8)),
                List.of(),
                List.of(100L, 200L),
                ATTRIBUTES,
                new RenewalHandle(12),
                13,
                4_000,
                14_000,
                3_000,
                3_500,
                4_500,
                6,
                2,
                InstanceTurns.NONE,
                Liveness.LIVE,
                Optional.of(new Suspension(new ClusterTime(35_000), WALL + 7, REQUESTER)),
                Optional.of(new DuplicateId(OWNER, OTHER, WALL + 8)),
                Optional.of(new Eviction(DEAD, new ClusterTime(4_700), WALL + 10, REQUESTER)));
    }

    private static InstanceSnapshot plainInstance() {
        return new InstanceSnapshot(
                B,
                IncarnationId.BARE,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                InstanceAttributes.DEFAULT.withElectable(false, "warming up"),
                RenewalHandle.NONE,
                0,
                0,
                0,
                0,
                -1,
                0,
                0,
                0,
                InstanceTurns.NONE,
                Liveness.LEFT,
                Optional.of(new Suspension(ClusterTime.NEVER, WALL + 9, Requester.NONE)),
                Optional.empty(),
                Optional.empty());
    }

    static ForwardResponse everyResult() {
        return new ForwardResponse.Completed(
                77,
                List.of(
                        fullResponse(),
                        plainResponse(),
                        new CommandResult.Left(Optional.of(new LeaseEpoch(7))),
                        new CommandResult.Left(Optional.empty()),
                        CommandResult.BARRIER_PASSED,
                        new CommandResult.SettingsApplied(everySetting().effective()),
                        new CommandResult.SettingsApplied(PoolSettings.DEFAULT),
                        new CommandResult.OperationAccepted(Optional.of(A), Optional.of(B), OptionalLong.of(20_000)),
                        new CommandResult.OperationAccepted(Optional.empty(), Optional.empty(), OptionalLong.empty()),
                        new CommandResult.Rejected(
                                RejectionReason.OUT_OF_RANGE, List.of(new Violation("for_ms", "1 to 2", "größer")))));
    }

    private static CommandResult fullResponse() {
        return new CommandResult.CheckInResult(
                POOL,
                A,
                Role.DRAINING,
                RoleReason.HANDOVER,
                new LeaseValidity(Optional.of(new LeaseEpoch(7)), 48_000),
                new NextCheckIn(1_000, true),
                OptionalLong.of(20_000),
                Optional.of(new PrimaryView(A, new LeaseEpoch(7), WALL, "10.0.0.1:80", labels(), true)),
                List.of(B, C),
                true,
                13,
                8,
                new RenewalHandle(12),
                Optional.of(OTHER),
                CheckInExtras.NONE);
    }

    private static CommandResult plainResponse() {
        return new CommandResult.CheckInResult(
                POOL,
                B,
                Role.PRIMARY,
                RoleReason.GRANTED,
                LeaseValidity.NONE,
                new NextCheckIn(10_000, false),
                OptionalLong.empty(),
                Optional.empty(),
                List.of(),
                false,
                0,
                0,
                RenewalHandle.NONE,
                Optional.empty(),
                CheckInExtras.NONE);
    }
}
