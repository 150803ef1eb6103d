package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.group.PoolSetup.HostRank;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The hosts h1, h2, … of a group on the real lease rules, in simulated time. */
final class SimulatedPool {

    static final PoolName NAME = new PoolName("shop");
    static final Duration HOLD_DOWN = Duration.ofSeconds(20);
    private static final Duration TICK = Duration.ofMillis(250);

    final Random random;
    final PoolSetup setup;
    final List<SimulatedGroupHost> hosts = new ArrayList<>();
    final List<String> log = new ArrayList<>();

    Duration now = Duration.ZERO;

    /** Counts the terms of all hosts. */
    int terms;

    /** Counts those that have ended by a failure, a crash or silence. */
    int failedTerms;

    int failbacks;

    private final LeaseStateMachine rules = new LeaseStateMachine();

    SimulatedPool(Random random, PoolSetup setup) {
        this.random = random;
        this.setup = setup;
        decide(new Command.RaiseRules(setup.rules()));
        decide(new Command.ChangePolicy(new PolicyChange.PreferSite("", "a"), Requester.NONE));
        assertThat(rules.policy().preferredSiteOf("")).hasValue("a");
        long ttlMillis = setup.ttl().toMillis();
        SettingsOverrides settings = SettingsOverrides.ofTiming(ttlMillis / 4, ttlMillis)
                .with(PoolSetting.FAILBACK, setup.hasFailback() ? 1 : 0)
                .with(PoolSetting.HOLD_DOWN, HOLD_DOWN.toMillis());
        assertThat(decide(new Command.SetPoolSettings(NAME, settings, Requester.NONE)))
                .isNotInstanceOf(CommandResult.Rejected.class);
        for (HostRank rank : setup.hosts()) {
            hosts.add(new SimulatedGroupHost(this, "h" + (hosts.size() + 1), rank));
        }
    }

    Optional<SimulatedGroupHost> primary() {
        return hosts.stream().filter(SimulatedGroupHost::hasTerm).findAny();
    }

    void pass(Duration duration) {
        passUntil(duration, () -> false);
    }

    /** Returns whether the condition was met in time. */
    boolean passUntil(Duration limit, BooleanSupplier condition) {
        for (Duration end = now.plus(limit); now.compareTo(end) < 0 && !condition.getAsBoolean(); ) {
            tick();
        }
        return condition.getAsBoolean();
    }

    void tick() {
        now = now.plus(TICK);
        if (rules.nextDue().filter(due -> due.millis() <= now.toMillis()).isPresent()) {
            apply(List.of());
        }
        hosts.forEach(SimulatedGroupHost::tick);
    }

    void switchOver(SimulatedGroupHost target) {
        decide(new Command.Operate(
                NAME, new Operation.Switchover(Optional.of(InstanceId.of(target.id))), Requester.NONE));
    }

    CommandResult decide(Command command) {
        return apply(List.of(command)).get(0);
    }

    private List<CommandResult> apply(List<Command> commands) {
        return rules.apply(
                new LeaseStateMachine.EntryTimestamp(new ClusterTime(now.toMillis()), now.toMillis()),
                commands,
                this::observe);
    }

    private void observe(Change change) {
        if (change.kind() == ChangeKind.DRAINING && change.cause() == ChangeCause.FAILBACK) {
            note("a failback begins");
            failbacks++;
        }
        Optional<InstanceId> concerned = change.kind() == ChangeKind.DRAINING ? change.from() : change.to();
        hosts.stream()
                .filter(host -> change.needsImmediateCheckIn() && concerned.equals(Optional.of(InstanceId.of(host.id))))
                .forEach(host -> host.client.checkInSoon());
    }

    void note(String text) {
        log.add(now.toMillis() / 1000.0 + " " + text);
    }

    void require(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError("At " + now.toSeconds() + " s, with " + setup + ", this is broken: "
                    + rule + "\n" + hosts + "\n"
                    + String.join("\n", log.subList(Math.max(0, log.size() - 40), log.size())));
        }
    }
}
