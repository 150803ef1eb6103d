package dev.coordinator.lease;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Random log entries: a few processes, honest or not, in two pools. Steps of time prefer the moments at which something
 * is due.
 */
final class RandomWalk {

    static final PoolName POOL = new PoolName("p");
    private static final PoolName OTHER = new PoolName("q");
    private static final Requester OPERATOR = new Requester("ops", "random");
    private static final int PROCESSES = 9;
    private static final long[] STEPS = {
        -700, 0, 0, 1, 50, 50, 333, 1_000, 5_000, 5_000, 10_000, 15_000, 30_000, 120_000
    };

    private final SplittableRandom random;
    private final RandomJobs jobs;
    private final RandomWork work;
    private final List<ClientProcess> processes = new ArrayList<>();
    private final long rulesAreRaisedAt;
    private final boolean hasPolicy;
    private final boolean hasBudget;
    private int entries;

    RandomWalk(long seed) {
        random = new SplittableRandom(seed);
        jobs = new RandomJobs(seed);
        work = new RandomWork(seed);
        rulesAreRaisedAt = List.of(0, 20, Integer.MAX_VALUE).get((int) (seed % 3));
        hasPolicy = seed % 2 == 0;
        hasBudget = seed % 5 < 2;
        for (int i = 0; i < PROCESSES; i++) {
            processes.add(new ClientProcess(i));
        }
    }

    boolean percent(int probability) {
        return random.nextInt(100) < probability;
    }

    /** Timestamp of the next entry. */
    EntryTimestamp next(LeaseStateMachine machine) {
        long now = machine.time().millis();
        long step = STEPS[random.nextInt(STEPS.length)];
        Optional<ClusterTime> due = machine.nextDue();
        if (due.isPresent() && percent(30)) {
            step = due.get().millis() - now + random.nextInt(3) - 1;
        } else if (percent(1)) {
            step = 24 * 3_600_000L;
        }
        return new EntryTimestamp(
                new ClusterTime(Math.max(0, now + step)), random.nextInt(1_000) + (percent(10) ? 500_000 : 0));
    }

    List<Command> commands() {
        List<Command> commands = new ArrayList<>();
        if (entries++ == rulesAreRaisedAt) {
            commands.add(new Command.RaiseRules(RulesVersion.latest()));
        } else if (entries == 1 && hasBudget && rulesAreRaisedAt == 20) {
            commands.add(new Command.RaiseRules(RulesVersion.V6)); // The upgrade then finds a budget.
        } else if (entries == 1 && rulesAreRaisedAt == 20 && hasPolicy) {
            commands.add(new Command.RaiseRules(RulesVersion.V9));
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            int roll = random.nextInt(100);
            commands.add(
                    roll < 4
                            ? set()
                            : roll < 12
                                    ? operate()
                                    : processes.get(random.nextInt(PROCESSES)).nextRequest());
        }
        if (hasPolicy && percent(8)) {
            commands.add(random.nextInt(commands.size() + 1), new Command.ChangePolicy(policyChange(), OPERATOR));
        }
        if (hasBudget && percent(10)) {
            // From less than one pool needs to more than all do.
            commands.add(new Command.ChangePolicy(
                    new PolicyChange.SetStateBudget(random.nextLong(1_000, 9_000)), Requester.NONE));
        }
        if (percent(5)) {
            commands.add(new Command.UpdateCheckpoints(pool(), new TreeMap<>(checkpoints()), percent(20), OPERATOR));
        }
        if (!commands.isEmpty() && commands.get(0) instanceof Command.CheckIn checkIn) {
            jobs.operation()
                    .ifPresent(operation -> commands.add(new Command.Operate(checkIn.pool(), operation, OPERATOR)));
        }
        return commands;
    }

    private PolicyChange policyChange() {
        String prefix = percent(60) ? "" : pool().value();
        long cap = List.of(500, 10_000, 60_000, 120_000, 200_000).get(random.nextInt(5));
        return switch (random.nextInt(8)) {
            case 0 -> new PolicyChange.ClearSitePreferences(prefix);
            case 1, 2 -> new PolicyChange.CapTtl(cap);
            case 3, 4 -> new PolicyChange.ConfirmTtlCap(cap);
            default -> new PolicyChange.PreferSite(prefix, anySite());
        };
    }

    private String anySite() {
        return percent(50) ? "fra" : "ams";
    }

    /** Few names and values, so that writes repeat. Some are invalid or too large. */
    private Map<String, String> checkpoints() {
        String value = percent(25)
                ? ""
                : percent(15) ? "x".repeat(random.nextInt(2_000, 6_000)) : Integer.toString(random.nextInt(3));
        return Map.of(percent(3) ? "no name" : "k" + random.nextInt(3), value);
    }

    void answered(List<Command> commands, List<CommandResult> commandResults) {
        for (int i = 0; i < commands.size(); i++) {
            if (commandResults.get(i) instanceof CommandResult.CheckInResult checkInResult && !percent(15)) {
                receive(commands.get(i), checkInResult);
            }
        }
    }

    private void receive(Command command, CommandResult.CheckInResult checkInResult) {
        if (command instanceof Command.CheckIn checkIn) {
            processes.stream()
                    .filter(process -> process.incarnation.equals(checkIn.incarnation())
                            && process.id.equals(checkIn.instance())
                            && process.pool.equals(checkIn.pool()))
                    .forEach(process -> process.receive(checkInResult));
        }
    }

    /** First check-in of an honest new instance. */
    static Command newcomer(long seq) {
        return new Command.CheckIn(
                POOL,
                new InstanceId("newcomer"),
                new IncarnationId(7),
                List.of(),
                0,
                seq,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.NONE,
                false,
                true);
    }

    private Command set() {
        long interval = random.nextBoolean() ? 30_000 : random.nextLong(90, 2_000);
        long ttl = interval * random.nextLong(2, 7);
        return new Command.SetPoolSettings(
                pool(),
                SettingsOverrides.NONE
                        .with(PoolSetting.CHECK_IN_INTERVAL, maybe(interval))
                        .with(PoolSetting.LEASE_TTL, maybe(ttl))
                        .with(PoolSetting.SAFETY_MARGIN, percent(20) ? OptionalLong.of(ttl / 5) : OptionalLong.empty())
                        .with(PoolSetting.RETENTION, maybe(ttl * random.nextLong(1, 5)))
                        .with(
                                PoolSetting.FLAP_WINDOW,
                                percent(20) ? OptionalLong.of(random.nextLong(0, 600_000)) : OptionalLong.empty())
                        .with(
                                PoolSetting.MIN_CANDIDATES,
                                percent(30) ? OptionalLong.of(random.nextInt(1, 4)) : OptionalLong.empty())
                        .with(
                                PoolSetting.BOOTSTRAP_WAIT,
                                percent(30) ? OptionalLong.of(random.nextLong(0, 60_000)) : OptionalLong.empty())
                        .with(
                                PoolSetting.DRAIN_TIMEOUT,
                                percent(50) ? OptionalLong.of(random.nextLong(100, 60_000)) : OptionalLong.empty())
                        .with(
                                PoolSetting.FAILBACK,
                                percent(50) ? OptionalLong.of(percent(80) ? 1 : 0) : OptionalLong.empty())
                        .with(
                                PoolSetting.HOLD_DOWN,
                                percent(70) ? OptionalLong.of(random.nextLong(0, 40_000)) : OptionalLong.empty()),
                Requester.NONE);
    }

    private Command operate() {
        Optional<Precondition> precondition = entries > rulesAreRaisedAt && entries % 4 == 0
                ? Optional.of(new Precondition(
                        anyEpoch().orElseThrow(),
                        Optional.of(anyInstance().value()),
                        entries % 8 == 0 ? OptionalLong.of(0) : OptionalLong.empty()))
                : Optional.empty();
        return new Command.Operate(pool(), operation(), OPERATOR, precondition);
    }

    private OptionalLong anyEpoch() {
        return OptionalLong.of(processes.get(random.nextInt(PROCESSES)).epoch);
    }

    private Operation operation() {
        return switch (random.nextInt(15)) {
            case 0 -> new Operation.Pause(maybeDuration());
            case 1 -> new Operation.Resume();
            case 2 -> new Operation.Cordon(anyInstance(), maybeDuration());
            case 3 -> new Operation.Uncordon(anyInstance());
            case 4 -> new Operation.CallOff();
            case 5 ->
                new Operation.Failover(maybeAnInstance(), percent(30), percent(30) ? anyEpoch() : OptionalLong.empty());
            case 6, 7 -> new Operation.Evict(anyInstance(), percent(30) ? anyIncarnation() : Optional.empty());
            case 8, 9 -> new Operation.ScheduleSwitchover(maybeAnInstance(), random.nextLong(0, 200_000));
            case 10 ->
                percent(50) ? new Operation.Unschedule() : new Operation.ScheduleSwitchover(Optional.empty(), 1L << 40);
            case 11 -> percent(30) ? new Operation.Delete() : new Operation.Resume();
            default -> new Operation.Switchover(maybeAnInstance());
        };
    }

    private Optional<IncarnationId> anyIncarnation() {
        return Optional.of(processes.get(random.nextInt(PROCESSES)).incarnation)
                .filter(incarnation -> !incarnation.isBare());
    }

    private OptionalLong maybeDuration() {
        return percent(70) ? OptionalLong.of(percent(5) ? 0 : random.nextLong(1, 100_000)) : OptionalLong.empty();
    }

    private InstanceId anyInstance() {
        return new InstanceId(String.valueOf((char) ('a' + random.nextInt(5))));
    }

    private Optional<InstanceId> maybeAnInstance() {
        return percent(50) ? Optional.of(anyInstance()) : Optional.empty();
    }

    /** Recovery that an operator runs after the cluster was restored from this snapshot. */
    Recovery recovery(StateSnapshot stored) {
        return new Recovery(stored.newestWallMillis() + random.nextInt(3), 0, percent(50), OPERATOR);
    }

    private OptionalLong maybe(long value) {
        return percent(80) ? OptionalLong.of(value) : OptionalLong.empty();
    }

    private PoolName pool() {
        return percent(80) ? POOL : OTHER;
    }

    /** Process that restarts, loses its state, repeats requests and reports foreign epochs, but is mostly honest. */
    private final class ClientProcess {
        private final PoolName pool;
        private final InstanceId id;
        private final boolean bare;
        private final List<IncarnationId> earlier = new ArrayList<>();
        private IncarnationId incarnation = IncarnationId.BARE;
        private RenewalHandle renewalHandle = RenewalHandle.NONE;
        private long seq;
        private long nonce;
        private long epoch;
        private long grantedEpoch;
        private long statedMillis;
        private SortedMap<String, String> labels = new TreeMap<>();

        ClientProcess(int number) {
            pool = number < 7 ? POOL : OTHER;
            id = new InstanceId(String.valueOf((char) ('a' + number % 4)));
            bare = number == 2 || number == 5;
            restarts();
        }

        private void restarts() {
            earlier.add(incarnation);
            incarnation = bare ? IncarnationId.BARE : new IncarnationId(random.nextLong(1, 1_000_000));
            seq = 0;
            epoch = 0;
            labels = new TreeMap<>(hasPolicy && percent(85) ? Map.of(SitePreference.LABEL, anySite()) : Map.of());
            statedMillis = percent(85) ? 0 : List.of(4_000, 20_000, 200_000).get(random.nextInt(3));
        }

        Command nextRequest() {
            if (percent(5)) {
                restarts();
            }
            seq += bare ? 0 : percent(90) || seq == 0 ? 1 : 0;
            if (!renewalHandle.isNone() && percent(40)) {
                return new Command.Renewal(
                        percent(95) ? renewalHandle : new RenewalHandle(random.nextInt(20)), seq, holding());
            }
            if (percent(6)) {
                return new Command.Leave(pool, id, incarnation, seq, percent(40), work.failure(grantedEpoch));
            }
            InstanceAttributes instanceAttributes = InstanceAttributes.DEFAULT
                    .withElectable(!percent(12), "")
                    .withPriority(id.value().equals("b") ? 1 : 0)
                    .withLabels(labels)
                    .withWork(work.facts(grantedEpoch))
                    .withLeaseTtl(statedMillis);
            return new Command.CheckIn(
                    pool,
                    id,
                    incarnation,
                    named(),
                    nonce,
                    seq,
                    instanceAttributes,
                    holding(),
                    percent(7),
                    !percent(10),
                    percent(25)
                            ? Optional.of(new CheckpointWrite(
                                    percent(90) ? grantedEpoch : random.nextLong(40), checkpoints()))
                            : Optional.empty(),
                    percent(2) ? 10_000 : 0,
                    jobs.report(id, grantedEpoch),
                    hasBudget ? PoolShare.accountOf(id.value()) : PoolShare.NO_ACCOUNT);
        }

        private List<IncarnationId> named() {
            return percent(20) ? earlier.subList(Math.max(0, earlier.size() - 3), earlier.size()) : List.of();
        }

        private ReportedEpoch holding() {
            int roll = random.nextInt(100);
            if (roll < 20) {
                return ReportedEpoch.UNSPECIFIED;
            }
            if (roll < 25) {
                return ReportedEpoch.NONE;
            }
            return roll < 32 ? new ReportedEpoch.Claimed(random.nextLong(1, 40)) : ReportedEpoch.of(epoch);
        }

        void receive(CommandResult.CheckInResult checkInResult) {
            nonce = checkInResult.nonce();
            renewalHandle = checkInResult.renewalHandle();
            epoch = checkInResult.validity().epoch().map(LeaseEpoch::number).orElse(0L);
            grantedEpoch = epoch == 0 ? grantedEpoch : epoch;
        }
    }
}
