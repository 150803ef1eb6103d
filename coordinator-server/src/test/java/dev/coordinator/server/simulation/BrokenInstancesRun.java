package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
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

    /** The first terms of some healthy instances fail. */
    private final Map<String, BrokenWork> singleFailures = new HashMap<>();

    private final AHealthyInstanceWorks rule = new AHealthyInstanceWorks(POOL);
    private int healthyTerms;
    private int healthyFailures;
    private int newIds;
    private int failbacks;

    private BrokenInstancesRun(long seed, int sentences) {
        random = new SeededRandom(seed);
        SimulatedTime time = new SimulatedTime();
        RunNarrative narrative = new RunNarrative(time, sentences);
        CoverageReport coverage = new CoverageReport();
        ReferenceLog log = new ReferenceLog(narrative, coverage, this::observe);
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
    record Result(int brokenInstances, int mostFailures, int failbacks, int healthyFailures, int newIds) {}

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
            } else if (random.percent(50)) {
                singleFailures.put(id, BrokenWork.drawn(random).withSameId());
            }
            int priority = brokenWork.containsKey(id) ? random.oneOf(0, 1, 2, 3) : random.oneOf(0, 0, 0, 1);
            members.add(member(id, priority, random.percent(60)));
        }
        return members;
    }

    private Result run(RulesVersion rules) {
        cluster.start(instances::sendNudges, rules);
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
        long limit = (1 + singleFailures.size()) * (brokenWork.size() + 3L) * FLAP_WINDOW_MILLIS;
        for (long passed = 0; passed < limit && healthyTerms < wanted; passed += STEP_MILLIS) {
            pass(STEP_MILLIS);
        }
        if (healthyTerms == 0) {
            throw rule.broken(POOL, "no healthy instance was primary in " + limit + " ms");
        }
        return new Result(brokenWork.size(), rule.mostFailures(), failbacks, healthyFailures, newIds);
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
                .filter(sender -> isHealthy(sender.instance().value()))
                .flatMap(sender -> step.machine().instance(sender.pool(), sender.instance()))
                .filter(view -> view.live() && view.attributes().electable() && view.role() == Role.STANDBY)
                .filter(view -> step.checkInResult()
                        .filter(BrokenInstancesRun::isFromCandidate)
                        .isPresent())
                .ifPresent(view -> rule.healthyInstanceIsCandidate());
    }

    /** The process of a restarted instance is no candidate while the lease of the dead one lasts. */
    private static boolean isFromCandidate(CommandResult.CheckInResult result) {
        return result.reason() != RoleReason.PROVE_INCARNATION && result.reason() != RoleReason.PREDECESSOR_HOLDS;
    }

    private boolean isHealthy(String instance) {
        return !brokenWork.containsKey(AHealthyInstanceWorks.originOf(instance));
    }

    private void work(LibraryClient client, long epoch) {
        String id = client.instance().id();
        Optional<BrokenWork> failure = Optional.ofNullable(
                isHealthy(id) ? singleFailures.remove(id) : brokenWork.get(AHealthyInstanceWorks.originOf(id)));
        if (isHealthy(id)) {
            rule.restartCount();
            healthyTerms += failure.isEmpty() ? 1 : 0;
        }
        failure.ifPresent(work -> client.inMillis(work.failsAfterMillis(), () -> {
            if (client.isWorkingIn(epoch)) {
                fail(client, epoch, work);
            }
        }));
    }

    private void fail(LibraryClient client, long epoch, BrokenWork work) {
        context.runNarrative().add(POOL, () -> client + " fails: " + work);
        Runnable restart =
                () -> context.simulatedTime().inMillis(work.restartMillis(), () -> restart(client.instance(), work));
        switch (work.failure()) {
            case REPORTED -> client.failWork(epoch, work.failsAfterMillis());
            case CRASH_AND_LEAVE -> {
                client.afterEnd(restart);
                client.leaveAfterCrash();
            }
            case CRASH, CRASH_WITH_AGENT -> {
                if (work.failure() == BrokenWork.Failure.CRASH_WITH_AGENT) {
                    client.reportDeath();
                }
                client.kill();
                restart.run();
            }
        }
        if (isHealthy(client.instance().id())) {
            healthyFailures++;
            rule.restartCount();
        } else {
            rule.termHasFailed(client.instance().id());
        }
    }

    private void restart(SimulatedMember member, BrokenWork work) {
        if (work.returnsUnderNewId()) {
            String id = AHealthyInstanceWorks.originOf(member.id()) + ++newIds;
            instances.add(member(id, member.priority(), false));
        } else {
            instances.startClient(member);
        }
    }

    private SimulatedMember member(String id, int priority, boolean keepsFile) {
        SimulatedMember member = new SimulatedMember(POOL, id, priority, SimulatedMember.Kind.LIBRARY, keepsFile);
        member.setWork(this::work);
        return member;
    }
}
