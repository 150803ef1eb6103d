package dev.coordinator.server.simulation;

import dev.coordinator.client.SimulatedMembership;
import dev.coordinator.client.SimulatedMembership.Belief;
import dev.coordinator.client.SimulatedMembership.NoAnswer;
import dev.coordinator.client.SimulatedMembership.Said;
import dev.coordinator.server.lease.Command;
import dev.coordinator.server.lease.Command.ReportedEpoch;
import dev.coordinator.server.lease.CommandResult;
import dev.coordinator.server.lease.CommandResult.RejectionReason;
import dev.coordinator.server.lease.IncarnationId;
import dev.coordinator.server.lease.InstanceAttributes;
import dev.coordinator.server.lease.InstanceId;
import dev.coordinator.server.lease.PoolName;
import dev.coordinator.server.lease.RenewalHandle;
import dev.coordinator.server.lease.Role.RoleReason;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Client that runs the real rules of the client library. */
final class LibraryClient extends SimulatedClient implements SimulatedMembership.Surroundings {

    private static final Duration NOT_NOW = Duration.ofMillis(200);
    private static final long TICK_NANOS = SimulatedTime.MILLI;

    private final IncarnationId run;
    private final Optional<StateFile> file;
    private final SimulatedMembership membership;
    private final long coarseNanos;
    private final long stopsWithinMillis;
    private List<IncarnationId> predecessors = List.of();
    private long wakeAtNanos = Long.MAX_VALUE;
    private boolean ended;
    private boolean electable = true;
    private final HoldingNothingIsBinding promises;
    private Optional<Belief> belief = Optional.empty();

    /** @param file its state file, which names the runs that this one replaces, if it has one */
    LibraryClient(Surroundings around, SimulatedMember simulatedMember, Optional<StateFile> file) {
        super(around, simulatedMember);
        this.promises = new HoldingNothingIsBinding(simulatedMember.pool());
        this.run = new IncarnationId(chance().nextLong() | 1);
        this.file = file.filter(each -> each.lock(this));
        this.coarseNanos = chance().percent(30) ? 10 * SimulatedTime.MILLI : 1;
        this.stopsWithinMillis = chance().oneOf(
                        0L,
                        0L,
                        0L,
                        world().runPlan().intervalMillis(),
                        3 * world().runPlan().longestTtlMillis());
        this.membership = new SimulatedMembership(
                simulatedMember.pool(), simulatedMember.id(), simulatedMember.priority(), chance().fork(), this);
    }

    @Override
    void start() {
        file.ifPresent(each -> {
            each.enter(run);
            predecessors = each.predecessorsOf(run);
        });
        input(membership::start);
    }

    private void input(Runnable what) {
        if (!ended) {
            what.run();
            scheduleWake();
        }
    }

    /** Wakes as late as the library's timers do. */
    private void scheduleWake() {
        OptionalLong next = membership.nextWakeNanos();
        if (ended || next.isEmpty()) {
            return;
        }
        long at = Math.max(world().now(), clock().trueNanos(next.getAsLong())) + TICK_NANOS;
        if (at < wakeAtNanos || wakeAtNanos <= world().now()) {
            wakeAtNanos = at;
            at(at, () -> wakeUp(at));
        }
    }

    private void wakeUp(long planned) {
        if (planned == wakeAtNanos) {
            wakeAtNanos = Long.MAX_VALUE;
            input(membership::due);
        }
    }

    @Override
    void decided(long seq, CommandResult commandResult) {
        if (ended) {
            return;
        }
        world().coverageReport().saw(CoverageItem.ANSWERS);
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            String processed = checkInResult.role() + " " + checkInResult.reason() + " " + seq;
            world().referenceLog().mix(processed.getBytes(StandardCharsets.UTF_8));
            if (checkInResult.reason() != RoleReason.PROVE_INCARNATION) {
                file.ifPresent(each -> each.answered(run));
                predecessors = List.of();
            }
            world().runNarrative().tell(pool(), () -> this + " receives: " + EventDescription.line(checkInResult));
            Optional<Belief> before = belief;
            input(() -> membership.answered(seq, ResponseMessages.of(checkInResult, chance())));
            promises.processed(seq, before, belief);
        } else if (commandResult instanceof CommandResult.Left) {
            input(() -> membership.left(seq));
        } else if (commandResult instanceof CommandResult.Rejected rejected) {
            input(() -> membership.failed(seq, reason(rejected.reason()), Duration.ZERO));
        }
    }

    /** Maps rejections as the API and the library do. */
    private static NoAnswer reason(RejectionReason rejectionReason) {
        return switch (rejectionReason) {
            case UNKNOWN_HANDLE -> NoAnswer.UNKNOWN_HANDLE;
            case STALE_SEQUENCE -> NoAnswer.NOT_NOW;
            default -> NoAnswer.REFUSED;
        };
    }

    @Override
    void failed(long seq, Optional<CommandFailure> commandFailure) {
        input(() -> membership.failed(
                seq,
                commandFailure.isPresent() ? NoAnswer.NOT_NOW : NoAnswer.UNREACHABLE,
                commandFailure.isPresent() ? NOT_NOW : Duration.ZERO));
    }

    @Override
    void nudged() {
        input(membership::nudged);
    }

    void declares(boolean newElectable) {
        electable = newElectable;
        world().runNarrative()
                .tell(pool(), () -> this + " declares itself " + (newElectable ? "electable" : "unelectable"));
        input(() -> membership.electable(newElectable));
    }

    void prefers(int priority) {
        input(() -> membership.priority(priority));
    }

    void releases() {
        world().runNarrative().tell(pool(), () -> this + " releases");
        input(membership::release);
    }

    void leaves() {
        world().runNarrative().tell(pool(), () -> this + " leaves");
        input(membership::leave);
    }

    boolean isOver() {
        return ended;
    }

    @Override
    boolean isWilling() {
        return isAlive() && !ended && electable;
    }

    @Override
    boolean countsApartFrom(SimulatedClient other) {
        return other != this;
    }

    @Override
    public long earliestNanos() {
        return clock().nanos() / coarseNanos * coarseNanos;
    }

    @Override
    public long latestNanos() {
        return coarseNanos == 1 ? clock().nanos() : earliestNanos() + coarseNanos;
    }

    @Override
    public void believes(Optional<Belief> newBelief) {
        belief = newBelief;
        if (newBelief.isPresent()) {
            long until = clock().trueNanos(newBelief.get().endNanos());
            world().localLeases().believes(this, newBelief.get().epoch(), until);
        } else {
            world().localLeases().forgets(this);
        }
    }

    @Override
    public void send(Said said) {
        promises.said(said);
        PoolName pool = new PoolName(pool());
        InstanceId id = new InstanceId(instance().id());
        if (said.leave()) {
            submit(said.seq(), new Command.Leave(pool, id, run, said.seq()));
            return;
        }
        ReportedEpoch reportedEpoch =
                said.holding().isPresent() ? ReportedEpoch.of(said.holding().getAsLong()) : ReportedEpoch.UNSPECIFIED;
        if (said.brief() && predecessors.isEmpty()) {
            submit(said.seq(), new Command.Renewal(new RenewalHandle(said.handle()), said.seq(), reportedEpoch));
            return;
        }
        InstanceAttributes instanceAttributes = InstanceAttributes.DEFAULT
                .withElectable(said.electable(), said.electable() ? "" : "not now")
                .withPriority(said.priority());
        submit(
                said.seq(),
                new Command.CheckIn(
                        pool,
                        id,
                        run,
                        predecessors,
                        said.nonce(),
                        said.seq(),
                        instanceAttributes,
                        reportedEpoch,
                        said.release(),
                        true));
    }

    @Override
    public void stop(long number) {
        world().runNarrative().tell(pool(), () -> this + " is to stop its work");
        inMillis(chance().between(0, stopsWithinMillis), () -> input(() -> membership.stopped(number)));
    }

    @Override
    public void ended() {
        ended = true;
        kill();
    }

    @Override
    String name() {
        return "run " + run;
    }
}
