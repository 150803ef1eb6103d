package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.ChallengedIncarnation;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.ClusterPolicy;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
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
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolJobState;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.Precondition;
import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReplacedIncarnation;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.ScheduledSwitchover;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.lease.SitePreference;
import dev.coordinator.lease.StateBudget;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.lease.StatedLease;
import dev.coordinator.lease.Suspension;
import dev.coordinator.lease.TtlCap;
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
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.server.signing.KeyRing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Random values of every kind in the log and in snapshots; the same seed gives the same ones. */
public final class RandomValues {

    private static final String NAME_CHARACTERS = "abcXYZ019._:/-";
    private static final String[] TEXTS = {"", "a", "10.0.0.1:80", "größer", "日本", "\u0000", "🙂", "ﬁ\uE000"};

    private final Random random;

    public RandomValues(long seed) {
        random = new Random(seed);
    }

    public LogEntry group() {
        ClusterTime stamp = new ClusterTime(time().millis() % EntryTimestamp.LIMIT_MILLIS);
        return new LogEntry(
                new EntryTimestamp(stamp, random.nextLong()),
                list(20, this::command),
                maybe(this::nextRoster),
                random.nextInt(4) == 0 ? new RandomOutboxes(this, random).advance() : DeliveryProgressUpdate.NONE,
                maybe(new RandomKeyUpdates(this, random)::news));
    }

    public Command command() {
        return switch (random.nextInt(10)) {
            case 0 -> checkIn();
            case 1 -> leave();
            case 2 -> new Command.Barrier();
            case 3 -> new Command.SetPoolSettings(pool(), settings(), requester());
            case 4 -> new Command.Operate(pool(), operation(), requester(), maybe(this::precondition));
            case 5 -> new Command.RaiseRules(any(RulesVersion.class));
            case 6 -> new Command.UpdateCheckpoints(pool(), labels(), bool(), requester(), maybe(this::precondition));
            case 7 -> new Command.ChangePolicy(policyChange(), requester());
            default -> new Command.Renewal(handle(), random.nextLong(), holding());
        };
    }

    private Precondition precondition() {
        return new Precondition(
                random.nextInt(3),
                maybe(() -> bool() ? "" : "app-2"),
                bool() ? OptionalLong.of(random.nextInt(3)) : OptionalLong.empty());
    }

    private PolicyChange policyChange() {
        return switch (random.nextInt(5)) {
            case 3 -> bool() ? new PolicyChange.AssumePredecessor() : new PolicyChange.CountFromClock();
            case 0 -> new PolicyChange.PreferSite(prefix(), name());
            case 1 -> new PolicyChange.ClearSitePreferences(prefix());
            case 2 -> new PolicyChange.CapTtl(random.nextLong());
            default ->
                bool()
                        ? new PolicyChange.ConfirmTtlCap(random.nextLong())
                        : new PolicyChange.SetStateBudget(random.nextLong());
        };
    }

    private ClusterPolicy policy() {
        return new ClusterPolicy(
                list(3, () -> new SitePreference(prefix(), name(), requester(), random.nextLong())),
                bool() ? TtlCap.NONE : new TtlCap(positive(), positive(), time()),
                bool() ? StateBudget.NONE : new StateBudget(positive(), number()),
                number(),
                maybe(this::time));
    }

    private String prefix() {
        return bool() ? "" : name();
    }

    public Operation operation() {
        return switch (random.nextInt(13)) {
            case 0 -> new Operation.Switchover(maybe(this::instance));
            case 1 -> new Operation.Failover(maybe(this::instance), random.nextBoolean(), maybeLong());
            case 2 -> new Operation.CallOff();
            case 3 -> new Operation.Pause(maybeLong());
            case 4 -> new Operation.Resume();
            case 5 -> new Operation.Cordon(instance(), maybeLong());
            case 6 -> new Operation.Uncordon(instance());
            case 8 -> new Operation.ScheduleSwitchover(maybe(this::instance), random.nextLong());
            case 9 -> new Operation.Unschedule();
            case 10 -> new Operation.HoldJobs();
            case 11 -> new Operation.StopRun(runId());
            case 7 -> new Operation.Evict(instance(), maybe(this::incarnation));
            default -> new Operation.Delete();
        };
    }

    private Requester requester() {
        return random.nextInt(3) == 0 ? Requester.NONE : new Requester(text(), text());
    }

    private Command checkIn() {
        IncarnationId incarnation = incarnation();
        return new Command.CheckIn(
                pool(),
                instance(),
                incarnation,
                list(3, this::incarnation),
                random.nextLong(),
                incarnation.isBare() ? 0 : positive(),
                instanceAttributes(),
                holding(),
                random.nextBoolean(),
                random.nextBoolean(),
                maybe(() -> new CheckpointWrite(number(), labels())),
                bool() ? 0 : positive() % 100_000,
                bool() ? ReportedJobs.NONE : reportedJobs(),
                PoolShare.NO_ACCOUNT);
    }

    private Command leave() {
        IncarnationId incarnation = incarnation();
        return new Command.Leave(
                pool(),
                instance(),
                incarnation,
                incarnation.isBare() ? 0 : positive(),
                bool(),
                maybe(this::termFailure));
    }

    public ReportedEpoch holding() {
        return switch (random.nextInt(3)) {
            case 0 -> ReportedEpoch.UNSPECIFIED;
            case 1 -> ReportedEpoch.NONE;
            default -> new ReportedEpoch.Claimed(positive());
        };
    }

    /** A roster with at most one node that joins or leaves. */
    private Roster roster() {
        TreeMap<NodeId, ClusterMember> clusterMembers = new TreeMap<>();
        int changing = random.nextInt(6);
        for (int i = 0; i < random.nextInt(Roster.MAX_MEMBERS); i++) {
            NodeId id = new NodeId("n" + i);
            MemberState memberState = i == changing ? any(MemberState.class) : MemberState.MEMBER;
            HostPort api = new HostPort("host" + i, 1 + random.nextInt(65_535));
            HostPort raft = new HostPort("10.0.0." + i, 1 + random.nextInt(65_535));
            clusterMembers.put(id, new ClusterMember(id, StorageId.random(random), api, raft, memberState));
        }
        return new Roster(1 + (positive() >>> 1), clusterMembers.values());
    }

    private RosterUpdate nextRoster() {
        return new RosterUpdate(roster(), maybe(this::nodeChange));
    }

    private NodeChange nodeChange() {
        HostPort api = new HostPort("host", 1 + random.nextInt(65_535));
        HostPort raft = new HostPort("10.0.0.9", 1 + random.nextInt(65_535));
        ClusterMember clusterMember =
                new ClusterMember(new NodeId("n9"), StorageId.random(random), api, raft, any(MemberState.class));
        Requester requester = requester();
        return new NodeChange(
                any(NodeChange.Kind.class), clusterMember, new Requester(requester.name(), requester.comment()));
    }

    private RecordedChange recorded() {
        return new RecordedChange(positive(), random.nextLong(), nodeChange());
    }

    public ReplicaSnapshot snapshot() {
        return new ReplicaSnapshot(
                state(),
                random.nextInt(4) == 0 ? RosterHistory.NONE : new RosterHistory(roster(), list(5, this::recorded)),
                random.nextInt(4) == 0 ? OutboxSnapshot.NONE : new RandomOutboxes(this, random).snapshot(),
                random.nextInt(4) == 0 ? KeyRing.NONE : new RandomKeyUpdates(this, random).ring());
    }

    private StateSnapshot state() {
        TreeMap<PoolName, PoolSnapshot> pools = new TreeMap<>();
        list(5, this::poolSnapshot).forEach(pool -> pools.put(pool.name(), pool));
        return new StateSnapshot(
                time(),
                random.nextLong(),
                time(),
                any(RulesVersion.class),
                positive(),
                positive(),
                positive(),
                list(3, () -> new PossiblyGrantedEpochs(positive(), positive())),
                policy(),
                List.copyOf(pools.values()));
    }

    private PoolSnapshot poolSnapshot() {
        PoolName name = pool();
        TreeMap<InstanceId, InstanceSnapshot> instances = new TreeMap<>();
        list(6, this::instanceSnapshot).forEach(instance -> instances.put(instance.id(), instance));
        return new PoolSnapshot(
                name,
                settings(),
                leaseState(),
                maybe(this::instance),
                time(),
                maybe(() -> new Suspension(time(), random.nextLong(), requester())),
                maybe(() -> new ScheduledSwitchover(
                        maybe(this::instance), time(), random.nextLong(), random.nextLong(), requester())),
                time(),
                list(3, this::dualClaim),
                list(6, () -> change(name)),
                List.copyOf(instances.values()),
                random.nextBoolean() ? PoolCheckpoints.NONE : checkpoints(),
                random.nextBoolean() ? StatedLease.NONE : new StatedLease(positive() % 100_000, bool(), time()),
                bool() ? PoolJobState.NONE : jobState(),
                bool() ? PoolShare.NONE : new PoolShare(account(), number(), number(), number(), time(), number()),
                bool() ? FailedTerms.NONE : failedTerms(),
                bool() ? GiveWayMoves.NONE : new GiveWayMoves(1 + random.nextInt(7), time()));
    }

    private FailedTerms failedTerms() {
        return new FailedTerms(
                1 + random.nextInt(1_000), random.nextInt(1_000), positive(), time(), number(), time(), number());
    }

    private int account() {
        return bool() ? PoolShare.NO_ACCOUNT : PoolShare.accountOf(text());
    }

    private PoolJobState jobState() {
        return new PoolJobState(
                list(3, () -> new PoolJobState.Reporter(instance(), incarnation(), reportedJobs())),
                time(),
                list(3, this::runId),
                time());
    }

    private ReportedJobs reportedJobs() {
        return new ReportedJobs(
                list(
                        3,
                        () -> new ReportedJobs.ReportedJob(
                                text(),
                                origin(),
                                new ReportedJobs.ShownSchedule(text(), text()),
                                number(),
                                bool(),
                                maybe(() ->
                                        new ReportedJobs.Background(number(), random.nextInt(), number(), number())))),
                list(3, this::jobEvent),
                list(3, () -> new ReportedJobs.ReportedProblem(any(ReportedJobs.ProblemKind.class), text())),
                number(),
                bool());
    }

    private JobEvent jobEvent() {
        return new JobEvent(
                text(),
                origin(),
                any(JobEvent.RunOutcome.class),
                bool(),
                number(),
                number(),
                random.nextInt(),
                maybe(this::instance),
                bool() ? OptionalInt.empty() : OptionalInt.of(random.nextInt()),
                text());
    }

    private ReportedJobs.JobOrigin origin() {
        return new ReportedJobs.JobOrigin(text(), text(), random.nextInt());
    }

    private JobOrders.RunId runId() {
        return new JobOrders.RunId(text(), number());
    }

    JobOrders jobOrders() {
        return new JobOrders(
                bool() ? 0 : number(),
                list(2, this::runId),
                bool(),
                bool() ? Optional.empty() : Optional.of(bool()),
                bool(),
                number());
    }

    private PoolCheckpoints checkpoints() {
        return new PoolCheckpoints(
                labels(),
                number(),
                number(),
                number(),
                time(),
                list(3, () -> new PoolCheckpoints.Receipt(instance(), incarnation(), number(), number())));
    }

    public LeaseState leaseState() {
        LeaseState.Vacant vacant = new LeaseState.Vacant(time(), trigger(), maybe(this::instance));
        LeaseState.Held held = new LeaseState.Held(grant(), time(), random.nextBoolean());
        return switch (random.nextInt(7)) {
            case 0 -> new LeaseState.Bootstrapping(time());
            case 1 -> vacant;
            case 2 -> new LeaseState.Designated(instance(), incarnation(), vacant);
            case 3 -> held;
            case 4 -> new LeaseState.Draining(held, any(DrainCause.class), trigger(), maybe(this::instance), time());
            case 5 -> new LeaseState.Quiet(time(), trigger());
            default -> new LeaseState.Deleted(grant(), time());
        };
    }

    private LeaseGrant grant() {
        return new LeaseGrant(instance(), incarnation(), epoch(), time(), random.nextLong());
    }

    private Trigger trigger() {
        return new Trigger(any(ChangeCause.class), requester(), random.nextInt());
    }

    private DualClaim dualClaim() {
        return new DualClaim(
                instance(), incarnationInfo(), random.nextLong(), maybe(this::instance), random.nextLong());
    }

    IncarnationInfo incarnationInfo() {
        return new IncarnationInfo(incarnation(), text());
    }

    public Change change(PoolName pool) {
        Change change = changeWithoutJob(pool);
        return change.kind().isJobEvent() || change.kind() == ChangeKind.JOB_STOP_REQUESTED
                ? change.withJob(jobEvent())
                : change;
    }

    private Change changeWithoutJob(PoolName pool) {
        return new Change(
                pool,
                any(ChangeKind.class),
                trigger(),
                maybe(this::instance),
                maybe(this::instance),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                list(Change.MAX_CANDIDATES, () -> new RankedCandidate(instance(), any(RankedCandidate.Verdict.class))),
                Optional.empty());
    }

    private InstanceSnapshot instanceSnapshot() {
        return new InstanceSnapshot(
                instance(),
                incarnation(),
                list(3, this::incarnation),
                list(3, () -> new ChallengedIncarnation(incarnation(), random.nextLong())),
                list(3, () -> new ReplacedIncarnation(incarnation(), random.nextLong())),
                list(3, random::nextLong),
                instanceAttributes(),
                handle(),
                positive(),
                positive(),
                positive(),
                positive(),
                random.nextBoolean() ? -1 : positive(),
                positive(),
                positive(),
                positive(),
                bool() ? InstanceTurns.NONE : new InstanceTurns(number(), number(), number(), bool()),
                any(Liveness.class),
                maybe(() -> new Suspension(time(), random.nextLong(), requester())),
                maybe(() -> new DuplicateId(incarnationInfo(), incarnationInfo(), random.nextLong())),
                maybe(() -> new Eviction(incarnation(), time(), random.nextLong(), requester())));
    }

    InstanceAttributes instanceAttributes() {
        byte[] info = new byte[random.nextInt(20)];
        random.nextBytes(info);
        return new InstanceAttributes(
                random.nextBoolean(),
                text(),
                random.nextInt(),
                text(),
                labels(),
                Info.of(info),
                bool() ? 0 : positive() % 100_000,
                bool() ? WorkFacts.NONE : work());
    }

    private WorkFacts work() {
        return new WorkFacts(
                bool() ? OptionalLong.empty() : OptionalLong.of(number()),
                maybe(this::termFailure),
                list(3, () -> new WorkFacts.BrokenPart(bool(), text(), text())),
                text(),
                bool(),
                Info.of(text().getBytes(StandardCharsets.UTF_8)));
    }

    private WorkFacts.TermFailure termFailure() {
        return new WorkFacts.TermFailure(number(), text());
    }

    SortedMap<String, String> labels() {
        SortedMap<String, String> labels = new TreeMap<>(Comparator.naturalOrder());
        list(4, this::text).forEach(key -> labels.put(key, text()));
        return labels;
    }

    public SettingsOverrides settings() {
        return SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, maybeLong())
                .with(PoolSetting.LEASE_TTL, maybeLong())
                .with(PoolSetting.SAFETY_MARGIN, maybeLong())
                .with(PoolSetting.RETENTION, maybeLong())
                .with(PoolSetting.FLAP_WINDOW, maybeLong())
                .with(
                        PoolSetting.MIN_CANDIDATES,
                        random.nextBoolean() ? OptionalLong.of(random.nextInt()) : OptionalLong.empty())
                .with(PoolSetting.BOOTSTRAP_WAIT, maybeLong())
                .with(PoolSetting.DRAIN_TIMEOUT, maybeLong())
                .with(
                        PoolSetting.FAILBACK,
                        maybe(random::nextBoolean)
                                .map(yes -> OptionalLong.of(yes ? 1 : 0))
                                .orElse(OptionalLong.empty()))
                .with(PoolSetting.HOLD_DOWN, maybeLong());
    }

    OptionalLong maybeLong() {
        return random.nextBoolean() ? OptionalLong.of(number()) : OptionalLong.empty();
    }

    PoolName pool() {
        return new PoolName(name());
    }

    InstanceId instance() {
        return new InstanceId(name());
    }

    private String name() {
        StringBuilder name = new StringBuilder("n");
        for (int i = random.nextInt(12); i > 0; i--) {
            name.append(NAME_CHARACTERS.charAt(random.nextInt(NAME_CHARACTERS.length())));
        }
        return name.append('z').toString();
    }

    IncarnationId incarnation() {
        return random.nextInt(4) == 0 ? IncarnationId.BARE : new IncarnationId(random.nextLong());
    }

    RenewalHandle handle() {
        return new RenewalHandle(positive());
    }

    LeaseEpoch epoch() {
        return new LeaseEpoch(1 + (positive() & (LeaseEpoch.LIMIT - 1)) % (LeaseEpoch.LIMIT - 1));
    }

    ClusterTime time() {
        return new ClusterTime(positive());
    }

    String text() {
        return TEXTS[random.nextInt(TEXTS.length)];
    }

    /** Any number, often a small or an extreme one. */
    long number() {
        return switch (random.nextInt(4)) {
            case 0 -> random.nextInt(200);
            case 1 -> Long.MIN_VALUE + random.nextInt(2);
            case 2 -> Long.MAX_VALUE - random.nextInt(2);
            default -> random.nextLong();
        };
    }

    long positive() {
        long number = number();
        return number == Long.MIN_VALUE ? 1 : Math.max(1, Math.abs(number));
    }

    boolean bool() {
        return random.nextBoolean();
    }

    <E extends Enum<E>> E any(Class<E> type) {
        E[] constants = type.getEnumConstants();
        return constants[random.nextInt(constants.length)];
    }

    <T> Optional<T> maybe(Supplier<T> value) {
        return random.nextBoolean() ? Optional.of(value.get()) : Optional.empty();
    }

    <T> List<T> list(int max, Supplier<T> value) {
        List<T> values = new ArrayList<>();
        for (int i = random.nextInt(max + 1); i > 0; i--) {
            values.add(value.get());
        }
        return values;
    }
}
