package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.SettingsOverrides;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One run in which some instances stay broken, determined by its seed. The faults of a {@link Simulation} heal, which hides
 * a pool that never gets to its healthy instance. Nodes and network work here, and all invariants of the log are checked.
 */
final class BrokenInstancesRun {

    private static final String POOL = SimulatedInstances.poolName(0);

    /** Longer than any work lasts before it fails, with its stop and the rest of its lease. */
    private static final long FLAP_WINDOW_MILLIS = 90_000;

    private static final long STEP_MILLIS = 1_000;

    private final SeededRandom random;
    private final SimulationContext context;
    private final Cluster cluster;
    private final SimulatedInstances instances;
    private final Operators operators;
    private final Map<String, BrokenWork> brokenWork = new HashMap<>();
    private final AHealthyInstanceWorks rule = new AHealthyInstanceWorks(POOL);
    private int healthyTerms;
    private int failbacks;

    private BrokenInstancesRun(long seed, int sentences) {
        random = new SeededRandom(seed);
        SimulatedTime time = new SimulatedTime();
        RunNarrative narrative = new RunNarrative(time, sentences);
        CoverageReport coverage = new CoverageReport();
        ReferenceLog log = new ReferenceLog(narrative, coverage, this::observe, (kind, bytes) -> {});
        context = new SimulationContext(plan(random), time, narrative, coverage, log, new LocalLeases(time));
        cluster = new Cluster(context, random.fork());
        instances = new SimulatedInstances(
                context, new SimulatedNetwork(context, cluster, random.fork()), random.fork(), members());
        operators = new Operators(context, cluster, random.fork());
    }

    /**
     * Result of a run.
     *
     * @param mostFailures the most terms that have failed before a healthy instance was primary
     */
    record Result(int brokenInstances, int mostFailures, int failbacks) {}

    /** @throws SimulationFailure if a rule is violated, with the narrative of the run */
    static Result run(long seed, RulesVersion rules) {
        BrokenInstancesRun run = new BrokenInstancesRun(seed, SimulationFailure.SENTENCES);
        try {
            return run.run(rules);
        } catch (RuntimeException | AssertionError e) {
            throw SimulationFailure.of(seed, e, run.context, "BrokenInstancesTest#oneSeed");
        }
    }

    private static RunPlan plan(SeededRandom random) {
        long interval = random.oneOf(500L, 1_000L, 3_000L, 10_000L);
        SettingsOverrides settings = SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, interval)
                .with(PoolSetting.LEASE_TTL, 4 * interval)
                .with(PoolSetting.FLAP_WINDOW, FLAP_WINDOW_MILLIS)
                .with(PoolSetting.FAILBACK, random.percent(40) ? 1 : 0)
                .with(PoolSetting.HOLD_DOWN, random.between(1_000, 20_000));
        return new RunPlan(
                3, 1, 2 + random.below(4), interval, List.of(settings), 0, 5, 0, 0, 0, 600, 0, RunPlan.Loss.NONE);
    }

    /** At least one is broken, and at least one healthy. The broken ones tend to rank higher. */
    private List<SimulatedMember> members() {
        int count = context.runPlan().instances();
        int healthy = random.below(count);
        List<SimulatedMember> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String id = SimulatedInstances.instanceName(i);
            if (i != healthy && (i == (healthy + 1) % count || random.percent(80))) {
                brokenWork.put(id, BrokenWork.drawn(random));
            }
            int priority = brokenWork.containsKey(id) ? random.oneOf(0, 1, 2, 3) : random.oneOf(0, 0, 0, 1);
            SimulatedMember member =
                    new SimulatedMember(POOL, id, priority, SimulatedMember.Kind.LIBRARY, random.percent(60));
            member.setWork(this::work);
            members.add(member);
        }
        return members;
    }

    private Result run(RulesVersion rules) {
        startCluster(rules);
        operators.end(); // They send only the following.
        send(new Command.SetPoolSettings(
                new PoolName(POOL), context.runPlan().choices().get(0), OperatorAction.REQUESTER));
        if (random.percent(50)) {
            send(new Command.ChangePolicy(new PolicyChange.PreferSite("", "fra"), OperatorAction.REQUESTER));
        }
        pass(5_000);
        instances.start();
        PoolSettings settings = context.runPlan().choices().get(0).effective();
        // With failback, a healthy primary loses the lease again.
        int wanted = settings.failback() ? 3 : 1;
        long limit = (brokenWork.size() + 3) * FLAP_WINDOW_MILLIS;
        for (long passed = 0; passed < limit && healthyTerms < wanted; passed += STEP_MILLIS) {
            pass(STEP_MILLIS);
        }
        if (healthyTerms == 0 && failbacks == 0) {
            throw rule.broken(POOL, "no healthy instance was primary in " + limit + " ms");
        }
        return new Result(brokenWork.size(), rule.mostFailures(), failbacks);
    }

    /** A new cluster would choose the newest rules, so this one starts from a stored state. */
    private void startCluster(RulesVersion rules) {
        LeaseStateMachine machine = new LeaseStateMachine();
        machine.apply(new EntryTimestamp(ClusterTime.ZERO, 1), List.of(new Command.RaiseRules(rules)), change -> {});
        byte[] snapshot = ReferenceLog.bytes(machine.snapshot());
        SimulatedLogEntry first = new SimulatedLogEntry(1, new byte[0], context.now(), 0);
        cluster.start(instances::sendNudges);
        cluster.collapse();
        context.referenceLog().startNewLog(first, 0, machine.snapshot(), snapshot, true);
        cluster.begin(first, snapshot);
    }

    private void send(Command command) {
        operators.sendForResult(command, result -> {});
    }

    private void pass(long millis) {
        context.simulatedTime().runUntil(context.now() + millis * SimulatedTime.MILLI);
    }

    private void observe(AppliedCommand step) {
        rule.observe(step);
        failbacks += (int) step.changes(ChangeKind.DRAINING)
                .filter(change -> change.to().isPresent())
                .count();
        step.sender()
                .filter(sender -> !brokenWork.containsKey(sender.instance().value()))
                .ifPresent(sender -> rule.healthyInstanceHasJoined());
    }

    private void work(LibraryClient client, long epoch) {
        Optional<BrokenWork> broken =
                Optional.ofNullable(brokenWork.get(client.instance().id()));
        if (broken.isEmpty()) {
            healthyTerms++;
            return;
        }
        client.inMillis(broken.get().failsAfterMillis(), () -> {
            if (client.isWorkingIn(epoch)) {
                fail(client, epoch, broken.get());
                rule.termHasFailed(client.instance().id());
            }
        });
    }

    private void fail(LibraryClient client, long epoch, BrokenWork work) {
        context.runNarrative().add(POOL, () -> client + " fails: " + work);
        if (work.failure() == BrokenWork.Failure.REPORTED) {
            client.failWork(epoch, work.failsAfterMillis());
            return;
        }
        if (work.failure() == BrokenWork.Failure.CRASH_WITH_AGENT) {
            client.reportDeath();
        }
        client.kill();
        context.simulatedTime().inMillis(work.restartMillis(), () -> instances.startClient(client.instance()));
    }
}
