package dev.coordinator.host.cycle;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The real lease rules for one pool, with a clock and faults that the test controls. */
final class SimulatedCycleCluster implements CycleCluster {

    static final PoolName POOL = new PoolName("jobs");

    /** What happens to a check-in on its way. */
    enum Fault {
        NONE,
        REQUEST_LOST,
        RESPONSE_LOST,
        /** Applied at a later {@link #applyDelayed}. */
        REQUEST_DELAYED,
        /** The response needs a quarter of the TTL. */
        RESPONSE_SLOW
    }

    final long ttl;
    Supplier<Fault> faults = () -> Fault.NONE;
    boolean mayRead = true;

    /** Runs after each step of the clock. */
    Runnable onStep = () -> {};

    private final LeaseStateMachine rules = new LeaseStateMachine();
    private final List<CheckInRequest> delayed = new ArrayList<>();
    private long now = 1;

    /** The clock of this cluster, for the adapter. The cluster continues while the adapter sleeps. */
    final Time time = new ForwardingTime(new ManualTime()) {
        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(now);
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(now);
        }

        @Override
        public void sleep(Duration duration) {
            SimulatedCycleCluster.this.sleep(duration.toMillis());
        }
    };

    SimulatedCycleCluster(long ttl, long interval) {
        this.ttl = ttl;
        apply(rules.initialCommand().orElseThrow());
        SettingsOverrides settings = SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, interval)
                .with(PoolSetting.LEASE_TTL, ttl);
        if (apply(new Command.SetPoolSettings(POOL, settings, Requester.NONE)) instanceof CommandResult.Rejected no) {
            throw new AssertionError(no);
        }
    }

    CommandResult operate(Operation operation) {
        return apply(new Command.Operate(POOL, operation, Requester.NONE));
    }

    void applyDelayed() {
        delayed.forEach(request -> apply(command(request)));
        delayed.clear();
    }

    @Override
    public CheckInResponse checkIn(String token, CheckInRequest request) {
        Fault fault = faults.get();
        if (fault == Fault.REQUEST_DELAYED) {
            delayed.add(request);
        } else if (fault != Fault.REQUEST_LOST) {
            CommandResult.CheckInResult result = (CommandResult.CheckInResult) apply(command(request));
            if (fault == Fault.RESPONSE_SLOW) {
                sleep(ttl / 4);
            }
            if (fault != Fault.RESPONSE_LOST) {
                return response(result);
            }
        }
        throw CycleException.notReady("no response");
    }

    private static Command command(CheckInRequest request) {
        InstanceAttributes attributes = new InstanceAttributes(
                request.getElectable(),
                request.getUnelectableReason(),
                request.getPriority(),
                "",
                new TreeMap<>(),
                InstanceAttributes.Info.NONE,
                0,
                WorkFacts.NONE);
        return new Command.CheckIn(
                POOL,
                InstanceId.of(request.getInstanceId()),
                new IncarnationId(request.getIncarnation()),
                List.of(),
                request.getNonce(),
                request.getSeq(),
                attributes,
                request.hasHoldingEpoch() ? ReportedEpoch.of(request.getHoldingEpoch()) : ReportedEpoch.UNSPECIFIED,
                request.getRelease(),
                true);
    }

    private static CheckInResponse response(CommandResult.CheckInResult result) {
        String primary = result.primary().map(view -> view.instance().value()).orElse("");
        return CheckInResponse.newBuilder()
                .setPrimary(Primary.newBuilder().setInstanceId(primary))
                .setNonce(result.nonce())
                .setNextCheckInMs(result.next().millis())
                .setLeaseValidMs(result.validity().validMillis())
                .setEpoch(result.validity().epoch().map(LeaseEpoch::number).orElse(0L))
                .setReason(RoleReason.valueOf("ROLE_REASON_" + result.reason()))
                .setRole(Role.valueOf("ROLE_" + result.role()))
                .build();
    }

    private CommandResult apply(Command command) {
        return rules.apply(new EntryTimestamp(new ClusterTime(now), now), List.of(command), change -> {})
                .get(0);
    }

    @Override
    public Optional<Pool> pool(String token, String pool) {
        requireRead();
        return Optional.of(Pool.newBuilder()
                .setSettings(PoolSettings.newBuilder().setLeaseTtlMs(ttl))
                .build());
    }

    @Override
    public List<Instance> instances(String token, String pool) {
        requireRead();
        return rules.instances(POOL, Optional.empty(), 100).orElseThrow().stream()
                .map(view -> Instance.newBuilder()
                        .setInstanceId(view.id().value())
                        .setLive(view.live())
                        .build())
                .toList();
    }

    private void requireRead() {
        if (!mayRead) {
            throw new CycleException("403.permissions", "may not read");
        }
    }

    @Override
    public CycleIdentity identify(String token) {
        return new CycleIdentity(POOL.value(), token, token);
    }

    long millis() {
        return now;
    }

    void sleep(long millis) {
        long end = now + millis;
        while (now < end) {
            now = Math.min(end, now + 100);
            if (rules.nextDue().filter(due -> due.millis() <= now).isPresent()) {
                apply(new Command.Barrier());
            }
            onStep.run();
        }
    }
}
