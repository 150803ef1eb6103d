package dev.coordinator.cli.daemon.group;

import dev.coordinator.cli.daemon.group.GroupEffect.AskMember;
import dev.coordinator.cli.daemon.group.GroupEffect.FailTerm;
import dev.coordinator.cli.daemon.group.GroupEffect.InspectGroup;
import dev.coordinator.cli.daemon.group.GroupEffect.LogAlert;
import dev.coordinator.cli.daemon.group.GroupEffect.PublishReport;
import dev.coordinator.cli.daemon.group.GroupEffect.StartGroup;
import dev.coordinator.cli.daemon.group.GroupEffect.StopStrayWork;
import dev.coordinator.cli.daemon.group.GroupFacts.HandicapKind;
import dev.coordinator.cli.daemon.group.GroupFacts.HostHandicap;
import dev.coordinator.cli.daemon.group.GroupFacts.MemberFacts;
import dev.coordinator.cli.daemon.group.GroupStateMachine.StartObstacle;
import dev.coordinator.cli.daemon.service.ServiceState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/** Host with the real {@link GroupStateMachine}. Its supervisor, its guard and its one service are simulated. */
final class SimulatedGroupHost {

    /** Longer than any decision may take. */
    static final Duration HANG = Duration.ofSeconds(150);

    private static final Duration USUAL_COMMAND = Duration.ofMillis(500);

    enum GroupFault {
        ETH0_DOWN,
        ETH1_DOWN,
        /** Only the script of an address that runs can know it. */
        OWN_ADDRESS_LOST,
        CHECK_FAILS,
        START_FAILS,
        START_IS_REFUSED,
        START_HANGS,
        SERVICE_DIES,
        CONTAINER_CRASHES,
        QUESTIONS_HANG,
        NO_CLUSTER
    }

    private record PendingResult(Duration at, Runnable delivery) {}

    final String id;
    final Set<GroupFault> faults = EnumSet.noneOf(GroupFault.class);

    SimulatedCheckIns client;
    int questions;
    int inspections;

    private final SimulatedPool pool;
    private final PriorityQueue<PendingResult> pending = new PriorityQueue<>(Comparator.comparing(PendingResult::at));

    private GroupStateMachine machine = newMachine();
    private Optional<Duration> checkFailsSince = Optional.empty();
    private Duration steppedAt = Duration.ZERO;
    private boolean hasTerm;
    private boolean isGateOpen;
    private boolean hasProcess;
    private int restarts;

    SimulatedGroupHost(SimulatedPool pool, String id, int priority) {
        this.pool = pool;
        this.id = id;
        this.client = new SimulatedCheckIns(pool, id, priority, 1);
    }

    private static GroupStateMachine newMachine() {
        return new GroupStateMachine("web", List.of("web"), false);
    }

    /** Whether it has the lease, and a visitor gets the page. */
    boolean serves() {
        return hasTerm && hasProcess && handicaps().isEmpty() && !has(GroupFault.CONTAINER_CRASHES);
    }

    boolean hasTerm() {
        return hasTerm;
    }

    boolean runsWithoutLease() {
        return hasProcess && !hasTerm;
    }

    boolean has(GroupFault fault) {
        return faults.contains(fault);
    }

    void forceStart() {
        if (!hasTerm) {
            isGateOpen = true;
            hasProcess = true;
        }
    }

    /** systemd starts the service again, between two looks. */
    void crashService() {
        restarts++;
    }

    void restartCoordctl() {
        stopGroup();
        hasTerm = false;
        pending.clear();
        machine = newMachine();
        client = client.restarted();
    }

    void tick() {
        boolean hasNews = false;
        while (!pending.isEmpty() && pending.element().at().compareTo(pool.now) <= 0) {
            pending.remove().delivery().run();
            hasNews = true;
        }
        hasProcess &= !has(GroupFault.SERVICE_DIES);
        checkFailsSince = Elapsed.since(has(GroupFault.CHECK_FAILS), checkFailsSince, pool.now);
        hasNews |= client.tick(!has(GroupFault.NO_CLUSTER));
        if (hasNews || Elapsed.atLeast(Duration.ofSeconds(1), steppedAt, pool.now)) {
            step();
        }
        supervise();
    }

    private void supervise() {
        if (!hasTerm && client.mayWork() && beginTerm()) {
            pool.require(!hasProcess, "forced work stops before a term begins");
            pool.note(id + " begins epoch " + client.epoch);
            pool.terms++;
            hasTerm = true;
            machine.guardStarts(client.epoch);
            step();
            isGateOpen = true;
            step();
        } else if (client.epoch != 0 && !client.mayWork()) {
            endTerm(Optional.empty());
        }
    }

    private boolean beginTerm() {
        step();
        return machine.beginTerm();
    }

    private void endTerm(Optional<String> failure) {
        if (hasTerm) {
            pool.note(id + " ends its term " + failure.orElse(""));
            hasTerm = false;
            machine.guardStops();
            stopGroup();
            machine.endTerm(failure);
            step();
        }
        client.workHasStopped(failure.isPresent());
    }

    private void stopGroup() {
        faults.remove(GroupFault.OWN_ADDRESS_LOST);
        isGateOpen = false;
        hasProcess = false;
    }

    private void step() {
        steppedAt = pool.now;
        MemberFacts service =
                new MemberFacts(hasProcess, hasProcess, hasProcess ? Optional.of("id " + restarts) : Optional.empty());
        machine.step(pool.now, new GroupFacts(client.facts(), isGateOpen, List.of(service), handicaps(), Instant.EPOCH))
                .forEach(this::perform);
    }

    private List<HostHandicap> handicaps() {
        List<HostHandicap> handicaps = new ArrayList<>();
        if (has(GroupFault.ETH0_DOWN)) {
            handicaps.add(new HostHandicap(HandicapKind.LINK, "eth0 is down"));
        }
        if (has(GroupFault.ETH1_DOWN)) {
            handicaps.add(new HostHandicap(HandicapKind.LINK, "eth1 is down"));
        }
        if (has(GroupFault.OWN_ADDRESS_LOST) && hasProcess) {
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
        boolean hangs = has(GroupFault.QUESTIONS_HANG);
        if (effect instanceof InspectGroup) {
            inspections++;
            Optional<StartObstacle> found = has(GroupFault.START_IS_REFUSED)
                    ? Optional.of(new StartObstacle("no gate", true))
                    : Optional.empty();
            later(hangs, () -> machine.inspected(pool.now, found));
        } else if (effect instanceof StartGroup start) {
            start(start);
        } else if (effect instanceof AskMember question) {
            questions++;
            List<String> partsDown = has(GroupFault.CONTAINER_CRASHES) ? List.of("a container crashes") : List.of();
            ServiceState state = new ServiceState(!hasProcess, hasProcess, restarts, "status 1", partsDown);
            later(hangs, () -> machine.memberResponded(question, hangs ? Optional.empty() : Optional.of(state)));
        } else if (effect instanceof StopStrayWork) {
            later(false, () -> {
                pool.require(!hasTerm, "the backstop never runs beside a guard");
                stopGroup();
                machine.backstopEnded(pool.now, Optional.empty());
            });
        } else if (effect instanceof FailTerm failure) {
            pending.add(new PendingResult(pool.now, () -> endTerm(Optional.of(failure.reason()))));
        } else if (effect instanceof PublishReport report) {
            client.publish(report);
        } else {
            pool.note(id + ": " + ((LogAlert) effect).text());
        }
    }

    private void start(StartGroup start) {
        pool.require(hasTerm && isGateOpen, "a start comes only behind the guard's open gate");
        hasProcess = !has(GroupFault.START_FAILS) && !has(GroupFault.START_IS_REFUSED) && !has(GroupFault.START_HANGS);
        Optional<String> error = hasProcess ? Optional.empty() : Optional.of("status 1");
        later(has(GroupFault.START_HANGS), () -> machine.startReturned(pool.now, start, error));
    }

    private void later(boolean hangs, Runnable delivery) {
        pending.add(new PendingResult(pool.now.plus(hangs ? HANG : USUAL_COMMAND), delivery));
    }

    @Override
    public String toString() {
        return id + " " + machine.phase() + " " + faults;
    }
}
