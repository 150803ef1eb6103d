package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolView.InstanceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Test fixture: one pool, one log entry per step.
 *
 * <p>Every rejection is checked to have changed nothing: the state equals that after an empty entry with the same
 * timestamp.
 */
final class PoolScenario {

    static final PoolName POOL = new PoolName("pool");
    static final Requester OPERATOR = new Requester("ops", "because");
    static final long INTERVAL = 30_000;
    static final long TTL = 120_000;
    static final long MARGIN = 12_000;
    static final long VALID = TTL - MARGIN;
    static final long RETENTION = 24 * 3_600_000L;

    final TestInstance a = new TestInstance(this, "a", 0xA1);
    final TestInstance b = new TestInstance(this, "b", 0xB1);
    final TestInstance c = new TestInstance(this, "c", 0xC1);
    final LeaseStateMachine machine;
    private final List<Change> changes = new ArrayList<>();
    private long now;
    private int read;

    PoolScenario() {
        this(ClusterLimits.FIXED);
    }

    PoolScenario(ClusterLimits clusterLimits) {
        this(new LeaseStateMachine(clusterLimits, RulesVersion.latest()));
    }

    PoolScenario(LeaseStateMachine machine) {
        this.machine = machine;
    }

    /** Sets the time of the next entries. */
    PoolScenario at(long millis) {
        now = millis;
        return this;
    }

    /** Applies an entry without commands. */
    PoolScenario tick() {
        machine.apply(stamp(), List.of(), changes::add);
        return this;
    }

    ReceivedResponse does(Command command) {
        LeaseStateMachine idle = LeaseStateMachine.from(machine.snapshot());
        idle.apply(stamp(), List.of(), change -> {});
        ReceivedResponse receivedResponse = new ReceivedResponse(
                machine.apply(stamp(), List.of(command), changes::add).get(0));
        if (receivedResponse.commandResult() instanceof CommandResult.Rejected) {
            assertThat(machine.snapshot()).isEqualTo(idle.snapshot());
        }
        return receivedResponse;
    }

    /** Applies one entry with all of these commands. */
    List<ReceivedResponse> does(Command... commands) {
        return machine.apply(stamp(), List.of(commands), changes::add).stream()
                .map(ReceivedResponse::new)
                .toList();
    }

    ReceivedResponse set(SettingsOverrides change) {
        return does(new Command.SetPoolSettings(POOL, change, Requester.NONE));
    }

    /** Applies an operation by an operator. */
    ReceivedResponse operates(Operation operation) {
        return does(new Command.Operate(POOL, operation, OPERATOR));
    }

    ReceivedResponse switchesOver() {
        return operates(new Operation.Switchover(Optional.empty()));
    }

    ReceivedResponse switchesOverTo(TestInstance to) {
        return operates(new Operation.Switchover(Optional.of(to.id())));
    }

    ReceivedResponse failsOverTo(TestInstance to) {
        return operates(new Operation.Failover(Optional.of(to.id()), false));
    }

    ReceivedResponse pauses() {
        return operates(new Operation.Pause(OptionalLong.empty()));
    }

    ReceivedResponse resumes() {
        return operates(new Operation.Resume());
    }

    ReceivedResponse cordons(TestInstance testInstance) {
        return operates(new Operation.Cordon(testInstance.id(), OptionalLong.empty()));
    }

    ReceivedResponse uncordons(TestInstance testInstance) {
        return operates(new Operation.Uncordon(testInstance.id()));
    }

    ReceivedResponse evicts(TestInstance testInstance) {
        return operates(new Operation.Evict(testInstance.id(), Optional.empty()));
    }

    ReceivedResponse evicts(TestInstance testInstance, long incarnation) {
        return operates(new Operation.Evict(testInstance.id(), Optional.of(new IncarnationId(incarnation))));
    }

    PoolView view() {
        return machine.view(POOL).orElseThrow();
    }

    /** Checks the state of the lease. */
    PoolScenario is(String expected) {
        assertThat(leaseState()).isEqualTo(expected);
        return this;
    }

    String leaseState() {
        Optional<PoolView> view = machine.view(POOL);
        if (view.isEmpty()) {
            return "NO POOL";
        }
        LeaseState leaseState = view.get().leaseState();
        if (leaseState instanceof LeaseState.Designated designated) {
            return "DESIGNATED " + designated.instance();
        }
        if (leaseState instanceof LeaseState.Held held) {
            return "HELD " + lease(held);
        }
        if (leaseState instanceof LeaseState.Draining draining) {
            return "DRAINING " + lease(draining.held());
        }
        if (leaseState instanceof LeaseState.Quiet quiet) {
            return "QUIET until " + quiet.until().millis();
        }
        if (leaseState instanceof LeaseState.Deleted deleted) {
            return "DELETED until " + deleted.until().millis();
        }
        return leaseState instanceof LeaseState.Vacant ? "VACANT" : "BOOTSTRAPPING";
    }

    private static String lease(LeaseState.Held held) {
        return held.grant().primary() + " " + held.grant().epoch() + " until "
                + held.deadline().millis();
    }

    /** Checks the changes recorded since the last call. */
    PoolScenario recorded(String... expected) {
        assertThat(newChanges().stream().map(PoolScenario::sentence)).containsExactly(expected);
        return this;
    }

    List<Change> newChanges() {
        List<Change> news = List.copyOf(changes.subList(read, changes.size()));
        read = changes.size();
        return news;
    }

    Change lastChange() {
        return changes.get(changes.size() - 1);
    }

    private static String sentence(Change change) {
        return change.kind() + " " + change.cause() + " "
                + change.from().map(InstanceId::value).orElse("-") + ">"
                + change.to().map(InstanceId::value).orElse("-")
                + (change.epoch() == 0 ? "" : " " + change.epoch());
    }

    /** Candidates of the last change in order of rank, each with the reason why it was chosen or not. */
    List<String> ranking() {
        return lastChange().rankedCandidates().stream()
                .map(rankedCandidate -> rankedCandidate.instance() + " " + rankedCandidate.verdict())
                .toList();
    }

    InstanceView instance(TestInstance testInstance) {
        return machine.instances(POOL, Optional.empty(), 1000).orElseThrow().stream()
                .filter(instance -> instance.id().equals(testInstance.id()))
                .findFirst()
                .orElseThrow();
    }

    private EntryTimestamp stamp() {
        return new EntryTimestamp(new ClusterTime(now), 1_700_000_000_000L + now);
    }

    static SettingsOverrides timing(long interval, long ttl) {
        return SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, interval)
                .with(PoolSetting.LEASE_TTL, ttl);
    }

    static SettingsOverrides failback(long holdDown) {
        return SettingsOverrides.NONE.with(PoolSetting.FAILBACK, 1).with(PoolSetting.HOLD_DOWN, holdDown);
    }

    static SettingsOverrides bootstrap(int candidates, long wait) {
        return SettingsOverrides.NONE
                .with(PoolSetting.MIN_CANDIDATES, candidates)
                .with(PoolSetting.BOOTSTRAP_WAIT, wait);
    }
}
