package dev.coordinator.lease;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Instances for benchmarks, three per pool; the first of each pool is primary. */
public final class BenchmarkInstances {

    static final int INSTANCES_A_POOL = 3;

    private final LeaseStateMachine machine = new LeaseStateMachine();
    private final long[] handles;
    private final long[] epochs;

    /** All instances have checked in at time 0. */
    public BenchmarkInstances(int instances) {
        handles = new long[instances];
        epochs = new long[instances];
        List<CommandResult> commandResults = apply(0, checkIns(0, instances));
        for (int i = 0; i < instances; i++) {
            CommandResult.CheckInResult checkInResult = (CommandResult.CheckInResult) commandResults.get(i);
            handles[i] = checkInResult.renewalHandle().number();
            epochs[i] = checkInResult.validity().epoch().map(LeaseEpoch::number).orElse(0L);
        }
    }

    /** First check-ins of {@code count} instances, numbered from {@code first}. */
    public static List<Command> checkIns(int first, int count) {
        List<Command> checkIns = new ArrayList<>(count);
        for (int i = first; i < first + count; i++) {
            checkIns.add(checkIn(i));
        }
        return checkIns;
    }

    private static Command checkIn(int instance) {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("zone", "eu-" + instance % INSTANCES_A_POOL);
        String host = "host-" + instance;
        return new Command.CheckIn(
                new PoolName("team/service-" + instance / INSTANCES_A_POOL),
                new InstanceId(host),
                new IncarnationId(1 + instance),
                List.of(),
                0,
                1,
                new InstanceAttributes(true, "", 0, host + ".example.org:8080", labels, Info.NONE, 0, WorkFacts.NONE),
                ReportedEpoch.NONE,
                false,
                true);
    }

    /** One renewal of every instance, in order of number. */
    public List<Command> renewals(long seq) {
        return IntStream.range(0, handles.length).mapToObj(i -> renewal(i, seq)).toList();
    }

    /**
     * Later renewal of an instance.
     *
     * @param seq above 1 and above that of the previous renewal
     */
    public Command renewal(int instance, long seq) {
        return new Command.Renewal(new RenewalHandle(handles[instance]), seq, ReportedEpoch.of(epochs[instance]));
    }

    /** Applies one log entry, that many milliseconds after the first. */
    public List<CommandResult> apply(long millis, List<Command> commands) {
        return apply(machine, millis, commands);
    }

    static List<CommandResult> apply(LeaseStateMachine machine, long millis, List<Command> commands) {
        return machine.apply(
                new EntryTimestamp(new ClusterTime(millis), 1_700_000_000_000L + millis), commands, change -> {});
    }

    public StateSnapshot snapshot() {
        return machine.snapshot();
    }

    /** Fails if a benchmark measures something else than intended, such as rejections, which are fast. */
    static void requirePrimaries(int expected, List<CommandResult> commandResults) {
        long primaries = commandResults.stream()
                .filter(commandResult -> commandResult instanceof CommandResult.CheckInResult checkInResult
                        && checkInResult.role() == Role.PRIMARY)
                .count();
        if (primaries != expected) {
            throw new IllegalStateException(primaries + " instances are primary, not " + expected);
        }
    }
}
