package dev.coordinator.server.simulation;

import dev.coordinator.server.lease.Command;
import dev.coordinator.server.lease.Command.ReportedEpoch;
import dev.coordinator.server.lease.CommandResult;
import dev.coordinator.server.lease.IncarnationId;
import dev.coordinator.server.lease.InstanceAttributes;
import dev.coordinator.server.lease.InstanceId;
import dev.coordinator.server.lease.LeaseEpoch;
import dev.coordinator.server.lease.PoolName;
import dev.coordinator.server.lease.Role;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.List;
import java.util.Optional;

/**
 * Shell loop: a client without an incarnation or sequence numbers that sends one request at a time. Its lease counts
 * from the moment it built the request. After a failure it waits until the request can't be on its way any more.
 */
final class ShellLoopClient extends SimulatedClient {

    private long composed;
    private long composedNanos;
    private boolean electable = true;
    private boolean settled;

    ShellLoopClient(Surroundings around, SimulatedMember simulatedMember) {
        super(around, simulatedMember);
    }

    /** The last request of a predecessor with the same id must not arrive after its first one. */
    @Override
    void start() {
        inMillis(instance().hasStarted() ? patienceMillis() : 1, this::checkIn);
    }

    /** Longer than a request can be delayed: two nodes suspended one after the other, and an election. */
    private long patienceMillis() {
        return 2 * world().runPlan().electionMillis() + 2 * ClusterFaults.MAX_PAUSE_MILLIS + 1_000;
    }

    /** From now on it only renews. */
    void settle() {
        settled = true;
    }

    private void checkIn() {
        int roll = chance().below(100);
        electable = settled || (roll < 6) != electable;
        boolean release = roll > 94 && !settled;
        if (release || !electable) {
            world().localLeases().forgets(this);
        }
        composedNanos = clock().nanos();
        long number = ++composed;
        submit(
                number,
                new Command.CheckIn(
                        new PoolName(pool()),
                        new InstanceId(instance().id()),
                        IncarnationId.BARE,
                        List.of(),
                        0,
                        0,
                        InstanceAttributes.DEFAULT
                                .withElectable(electable, "")
                                .withPriority(instance().priority()),
                        ReportedEpoch.UNSPECIFIED,
                        release,
                        true));
        inMillis(patienceMillis(), () -> {
            if (composed == number) {
                moveOn();
                checkIn();
            }
        });
    }

    @Override
    void decided(long seq, CommandResult commandResult) {
        if (seq != composed) {
            return;
        }
        composed++;
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            world().runNarrative().tell(pool(), () -> this + " receives: " + EventDescription.line(checkInResult));
            believe(checkInResult);
            inMillis(ResponseMessages.spread(checkInResult.next(), chance()), this::checkIn);
        } else {
            world().localLeases().forgets(this);
            inMillis(world().runPlan().intervalMillis(), this::checkIn);
        }
    }

    private void believe(CommandResult.CheckInResult checkInResult) {
        if (checkInResult.role() == Role.PRIMARY || checkInResult.role() == Role.DRAINING) {
            long end = composedNanos + checkInResult.validity().validMillis() * SimulatedTime.MILLI;
            world().localLeases()
                    .believes(
                            this,
                            checkInResult
                                    .validity()
                                    .epoch()
                                    .map(LeaseEpoch::number)
                                    .orElse(0L),
                            clock().trueNanos(end));
        } else {
            world().localLeases().forgets(this);
        }
    }

    @Override
    void failed(long seq, Optional<CommandFailure> commandFailure) {
        if (seq == composed
                && commandFailure.filter(CommandFailure::isRetrySafe).isPresent()) {
            composed++;
            inMillis(200, this::checkIn);
        }
    }

    @Override
    void nudged() {
        // A shell loop has no stream for notifications.
    }

    @Override
    boolean isWilling() {
        return false;
    }

    @Override
    boolean countsApartFrom(SimulatedClient other) {
        return !other.instance().equals(instance());
    }

    @Override
    String name() {
        return "bare";
    }
}
