package dev.coordinator.host.group;

import dev.coordinator.host.group.GroupEffect.AskMember;
import dev.coordinator.host.group.GroupEffect.FailTerm;
import dev.coordinator.host.group.GroupEffect.InspectGroup;
import dev.coordinator.host.group.GroupEffect.LogAlert;
import dev.coordinator.host.group.GroupEffect.PrepareStart;
import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.GroupEffect.StartMember;
import dev.coordinator.host.group.GroupEffect.StopStrayWork;
import dev.coordinator.host.group.GroupEffect.WatchLiveness;
import dev.coordinator.host.group.GroupEvent.BackstopEnded;
import dev.coordinator.host.group.GroupEvent.GuardStarts;
import dev.coordinator.host.group.GroupEvent.GuardStops;
import dev.coordinator.host.group.GroupEvent.Inspected;
import dev.coordinator.host.group.GroupEvent.LookDue;
import dev.coordinator.host.group.GroupEvent.MemberResponded;
import dev.coordinator.host.group.GroupEvent.StartCommandReturned;
import dev.coordinator.host.group.GroupEvent.TermEnded;
import dev.coordinator.host.group.GroupEvent.TermOffered;
import dev.coordinator.host.group.GroupFacts.HandicapKind;
import dev.coordinator.host.group.GroupFacts.HostHandicap;
import dev.coordinator.host.group.GroupFacts.MemberFacts;
import dev.coordinator.host.group.GroupStateMachine.GroupPhase;
import dev.coordinator.host.group.PoolSetup.HostRank;
import dev.coordinator.host.service.PartRuns;
import dev.coordinator.host.service.ServiceState;
import dev.coordinator.host.service.StartLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Host with the real {@link GroupStateMachine}. Its supervisor, its guard and its two members are simulated: the unit "db", and
 * then the project "web".
 */
final class SimulatedGroupHost {

    static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    private static final List<String> MEMBERS = List.of("db", "web");
    private static final int DB = 0;
    private static final int WEB = 1;

    private static final Duration USUAL_COMMAND = Duration.ofMillis(250);

    /** A command that hangs ignores the stop, and returns only when its fault is repaired. */
    enum GroupFault {
        ETH0_DOWN,
        ETH1_DOWN,
        /** Only the script of an address that runs can know it. */
        OWN_ADDRESS_LOST,
        CHECK_FAILS,
        START_FAILS,
        START_IS_REFUSED,
        /** The command that starts "web" hangs. */
        START_HANGS,
        /** All inspections hang, also that before a start. */
        MOUNT_HANGS,
        DATABASE_DIES,
        SERVICE_DIES,
        /** Only a liveness check can know it. */
        RESPONDS_WITH_ERRORS,
        CONTAINER_CRASHES,
        QUESTIONS_HANG,
        NO_CLUSTER
    }

    /** @param result is computed when the command returns */
    private record RunningCommand(Duration end, BooleanSupplier hangs, Supplier<GroupEvent> result) {}

    final String id;
    final Set<GroupFault> faults = EnumSet.noneOf(GroupFault.class);

    SimulatedCheckIns client;

    /** How long the command takes that starts each member. */
    Duration databaseStart = USUAL_COMMAND;

    Duration projectStart = USUAL_COMMAND;
    Duration startTimeout = START_TIMEOUT;
    /** Whether each run of "web" ends at once, with status 0. */
    boolean givesUp;

    /** Of the latest stop of work without a lease. */
    boolean wasStopPlanned;

    int questions;
    int inspections;
    int routineInspections;
    int steps;
    int lateErrors;

    private final SimulatedPool pool;
    private final List<RunningCommand> commands = new ArrayList<>();
    private final boolean[] hasProcess = new boolean[MEMBERS.size()];

    private GroupStateMachine machine;
    private Optional<SimulatedLiveness> liveness = Optional.empty();
    private Optional<String> failure = Optional.empty();
    private Optional<Duration> checkFailsSince = Optional.empty();
    private Duration steppedAt = Duration.ZERO;
    private List<Object> factsOfLastStep = List.of();
    private boolean hasTerm;
    private boolean isGateOpen;
    private int restarts;
    private int reportedRestarts;

    SimulatedGroupHost(SimulatedPool pool, String id, HostRank rank) {
        this.pool = pool;
        this.id = id;
        this.client = new SimulatedCheckIns(pool, id, rank, 1);
        this.machine = newMachine();
    }

    private GroupStateMachine newMachine() {
        Optional<Duration> timeToPass = pool.setup.startPeriod().map(SimulatedLiveness::timeToPass);
        return new GroupStateMachine(new GroupOutline("the group", MEMBERS, false, true, timeToPass));
    }

    /** Whether it has the lease, and a visitor gets the page. */
    boolean serves() {
        return hasTerm && responds() && handicaps().isEmpty() && !has(GroupFault.CONTAINER_CRASHES);
    }

    private boolean responds() {
        return hasProcess[DB] && hasProcess[WEB] && !has(GroupFault.RESPONDS_WITH_ERRORS);
    }

    /** Whether the cluster has its report that the group runs in this term. */
    boolean claimsToRun() {
        PublishReport report = client.delivered();
        return hasTerm
                && report.startedEpoch() == client.epoch
                && report.partsDown().isEmpty();
    }

    boolean hasTerm() {
        return hasTerm;
    }

    boolean runsWithoutLease() {
        return hasAnyProcess() && !hasTerm;
    }

    private boolean hasAnyProcess() {
        return hasProcess[DB] || hasProcess[WEB];
    }

    boolean has(GroupFault fault) {
        return faults.contains(fault);
    }

    void breakLivenessCheck() {
        liveness = Optional.empty();
        step(new GroupEvent.LivenessProbed(Optional.of("the check can't be run")));
    }

    void forceStart() {
        if (!hasTerm) {
            isGateOpen = true;
            Arrays.fill(hasProcess, true);
        }
    }

    /** systemd starts the service again, between two looks. */
    void crashService() {
        restarts++;
    }

    /** All members end, as when a bad change restarts them. */
    void crashGroup() {
        Arrays.fill(hasProcess, false);
    }

    /** It is killed, and systemd starts it again. */
    void restartCoordctl() {
        if (hasTerm) {
            pool.note(id + " crashes");
            pool.failedTerms++;
        }
        stopGroup();
        hasTerm = false;
        commands.clear();
        machine = newMachine();
        client = client.restarted();
    }

    void tick() {
        hasProcess[DB] &= !has(GroupFault.DATABASE_DIES);
        hasProcess[WEB] &= !has(GroupFault.SERVICE_DIES);
        checkFailsSince = Elapsed.since(has(GroupFault.CHECK_FAILS), checkFailsSince, pool.now);
        for (RunningCommand command : List.copyOf(commands)) {
            if (command.end().compareTo(pool.now) <= 0 && !command.hangs().getAsBoolean()) {
                commands.remove(command);
                step(command.result().get());
            }
        }
        liveness.flatMap(check -> check.tick(pool.now, responds())).ifPresent(this::step);
        if (failure.isPresent()) {
            endTerm(failure);
        }
        boolean hasDelivered = client.tick(!has(GroupFault.NO_CLUSTER));
        boolean isLookDue = machine.restsUntil()
                .map(end -> pool.now.compareTo(end) >= 0 || !watchedFacts().equals(factsOfLastStep))
                .orElse(Elapsed.atLeast(Duration.ofSeconds(1), steppedAt, pool.now));
        if (hasDelivered || isLookDue) {
            step(new LookDue());
        }
        supervise();
    }

    /** Those whose change wakes a real host. */
    private List<Object> watchedFacts() {
        GroupFacts.PoolFacts ofPool = client.facts();
        return List.of(
                ofPool.owner(),
                ofPool.primary(),
                ofPool.hasSuccessor(),
                isGateOpen,
                factsOf(DB),
                factsOf(WEB),
                handicaps());
    }

    private void supervise() {
        if (!hasTerm && client.mayWork() && beginTerm()) {
            pool.require(!hasAnyProcess(), "forced work stops before a term begins");
            pool.note(id + " begins epoch " + client.epoch);
            pool.terms++;
            hasTerm = true;
            step(new GuardStarts(client.epoch));
            isGateOpen = true;
            step(new LookDue());
        } else if (client.epoch != 0 && !client.mayWork()) {
            endTerm(Optional.empty());
        }
    }

    private boolean beginTerm() {
        step(new TermOffered());
        return machine.phase() == GroupPhase.PREPARING;
    }

    private void endTerm(Optional<String> reason) {
        if (hasTerm) {
            pool.note(id + " ends its term " + reason.orElse(""));
            pool.failedTerms += reason.isPresent() || has(GroupFault.NO_CLUSTER) ? 1 : 0;
            hasTerm = false;
            step(new GuardStops());
            stopGroup();
            step(new TermEnded(reason));
        }
        client.workHasStopped(reason);
    }

    private void stopGroup() {
        faults.remove(GroupFault.OWN_ADDRESS_LOST);
        isGateOpen = false;
        Arrays.fill(hasProcess, false);
        liveness = Optional.empty();
        failure = Optional.empty();
    }

    private void step(GroupEvent event) {
        steps++;
        steppedAt = pool.now;
        factsOfLastStep = watchedFacts();
        StartLimits limits = new StartLimits(startTimeout, List.of(Duration.ofDays(1), startTimeout), startTimeout);
        List<MemberFacts> members = List.of(factsOf(DB), factsOf(WEB));
        machine.step(
                        pool.now,
                        new GroupFacts(client.facts(), isGateOpen, members, limits, handicaps(), Instant.EPOCH),
                        event)
                .forEach(this::perform);
    }

    private MemberFacts factsOf(int member) {
        boolean runs = hasProcess[member];
        return new MemberFacts(runs, runs, runs ? Optional.of("id " + restartsOf(member)) : Optional.empty());
    }

    private int restartsOf(int member) {
        return member == WEB ? restarts : 0;
    }

    private List<HostHandicap> handicaps() {
        List<HostHandicap> handicaps = new ArrayList<>();
        if (has(GroupFault.ETH0_DOWN)) {
            handicaps.add(new HostHandicap(HandicapKind.LINK, "eth0 is down"));
        }
        if (has(GroupFault.ETH1_DOWN)) {
            handicaps.add(new HostHandicap(HandicapKind.LINK, "eth1 is down"));
        }
        if (has(GroupFault.OWN_ADDRESS_LOST) && hasAnyProcess()) {
            handicaps.add(new HostHandicap(HandicapKind.LINK, "eth0 has lost its network configuration"));
        }
        if (has(GroupFault.CHECK_FAILS)) {
            boolean isUnhealthy = Elapsed.atLeast(Duration.ofSeconds(4), checkFailsSince, pool.now);
            handicaps.add(new HostHandicap(
                    isUnhealthy ? HandicapKind.CHECK_FAILED : HandicapKind.CHECK_IN_DOUBT, "the check fails"));
        }
        return handicaps;
    }

    private void perform(GroupEffect effect) {
        switch (effect) {
            case InspectGroup inspection -> {
                inspections++;
                routineInspections += inspection.isRoutine() ? 1 : 0;
                run(
                        USUAL_COMMAND,
                        () -> has(GroupFault.QUESTIONS_HANG) || has(GroupFault.MOUNT_HANGS),
                        () -> new Inspected(refusal().map(text -> new StartObstacle(text, true))));
            }
            case PrepareStart _ -> runUntilStop(USUAL_COMMAND, () -> has(GroupFault.MOUNT_HANGS), this::refusal);
            case StartMember start -> startMember(start.member());
            case AskMember question -> {
                questions++;
                int member = question.member();
                run(
                        USUAL_COMMAND,
                        () -> has(GroupFault.QUESTIONS_HANG),
                        () -> new MemberResponded(member, Optional.of(stateOf(member))));
            }
            case WatchLiveness watch ->
                liveness = pool.setup
                        .startPeriod()
                        .map(period -> new SimulatedLiveness(watch.attempt(), pool.now, period));
            case StopStrayWork stop -> {
                wasStopPlanned = stop.isPlanned();
                run(USUAL_COMMAND, () -> false, this::runBackstop);
            }
            case FailTerm failed -> failure = Optional.of(failed.reason());
            case PublishReport report -> client.publish(report);
            case LogAlert alert -> pool.note(id + ": " + alert.text());
        }
    }

    private Optional<String> refusal() {
        return has(GroupFault.START_IS_REFUSED) ? Optional.of("no gate") : Optional.empty();
    }

    private ServiceState stateOf(int member) {
        boolean crashes = member == WEB && has(GroupFault.CONTAINER_CRASHES);
        List<String> partsDown = crashes ? List.of("a container crashes") : List.of();
        List<PartRuns.PartRunEnd> ended = new ArrayList<>();
        if (member == WEB) {
            for (; reportedRestarts < restarts; reportedRestarts++) {
                ended.add(new PartRuns.PartRunEnd(Duration.ofMinutes(1), Optional.of("status 1")));
            }
            if (givesUp) {
                ended.add(new PartRuns.PartRunEnd(Duration.ZERO, Optional.empty()));
            }
        }
        String name = MEMBERS.get(member);
        PartRuns runs = new PartRuns(
                name,
                name,
                PartRuns.PartRole.WHOLE,
                ended,
                ended.isEmpty() ? Duration.ofMinutes(1) : Duration.ZERO,
                PartRuns.Restarts.EAGERLY);
        return new ServiceState(!hasProcess[member], hasProcess[member], false, "status 1", partsDown, List.of(runs));
    }

    private GroupEvent runBackstop() {
        pool.require(!hasTerm, "the backstop never runs beside a guard");
        stopGroup();
        return new BackstopEnded(Optional.empty());
    }

    private void startMember(int member) {
        runUntilStop(
                member == DB ? databaseStart : projectStart, () -> member == WEB && has(GroupFault.START_HANGS), () -> {
                    if (member == WEB && has(GroupFault.START_FAILS)) {
                        return Optional.of("status 1");
                    }
                    hasProcess[member] = true;
                    return Optional.empty();
                });
    }

    /** A command of the start. It has no effect if its term has ended meanwhile. */
    private void runUntilStop(Duration duration, BooleanSupplier hangs, Supplier<Optional<String>> action) {
        pool.require(hasTerm && isGateOpen, "a start comes only behind the guard's open gate");
        int term = pool.terms;
        Duration end = pool.now.plus(duration);
        BooleanSupplier isStopped = () -> !hasTerm || pool.terms != term;
        BooleanSupplier waits =
                () -> hangs.getAsBoolean() || (!isStopped.getAsBoolean() && pool.now.compareTo(end) < 0);
        run(USUAL_COMMAND, waits, () -> {
            lateErrors += isStopped.getAsBoolean() ? 1 : 0;
            return new StartCommandReturned(isStopped.getAsBoolean() ? Optional.of("interrupted") : action.get());
        });
    }

    private void run(Duration duration, BooleanSupplier hangs, Supplier<GroupEvent> result) {
        commands.add(new RunningCommand(pool.now.plus(duration), hangs, result));
        pool.require(commands.size() <= MEMBERS.size() + 3, "commands that hang don't use up the threads");
    }

    @Override
    public String toString() {
        return id + " " + machine.phase() + " " + faults;
    }
}
