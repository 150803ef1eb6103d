package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Role;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.List;
import java.util.Optional;

/**
 * Shell loop: a client without an incarnation or sequence numbers that sends one request at a time. Its lease counts
 * from the moment it built the request. After a failure it waits until the request can't be in transit any more.
 */
final class ShellLoopClient extends SimulatedClient {

    private long requestNumber;
    private long builtNanos;
    private boolean electable = true;
    private boolean settled;

    ShellLoopClient(ClientEnvironment environment, SimulatedMember simulatedMember) {
        super(environment, simulatedMember);
    }

    /** The last request of a predecessor with the same id must not arrive after its first one. */
    @Override
    void start() {
        inMillis(instance().hasStarted() ? requestTimeoutMillis() : 1, this::checkIn);
    }

    /** Longer than a request can be delayed: two nodes suspended one after the other, and an election. */
    private long requestTimeoutMillis() {
        return 2 * context().runPlan().electionMillis() + 2 * ClusterFaults.MAX_PAUSE_MILLIS + 1_000;
    }

    /** From now on it only renews. */
    void settle() {
        settled = true;
    }

    private void checkIn() {
        int roll = random().below(100);
        electable = settled || (roll < 6) != electable;
        boolean release = roll > 94 && !settled;
        if (release || !electable) {
            context().localLeases().drop(this);
        }
        builtNanos = clock().nanos();
        long number = ++requestNumber;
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
                                .withPriority(instance().priority())
                                .withLabels(instance().labels()),
                        ReportedEpoch.UNSPECIFIED,
                        release,
                        true));
        inMillis(requestTimeoutMillis(), () -> {
            if (requestNumber == number) {
                switchNode();
                checkIn();
            }
        });
    }

    @Override
    void completed(long seq, CommandResult commandResult) {
        if (seq != requestNumber) {
            return;
        }
        requestNumber++;
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            context().runNarrative().add(pool(), () -> this + " receives: " + EventDescription.line(checkInResult));
            acceptLease(checkInResult);
            inMillis(ResponseMessages.spread(checkInResult.next(), random()), this::checkIn);
        } else {
            context().localLeases().drop(this);
            inMillis(context().runPlan().intervalMillis(), this::checkIn);
        }
    }

    private void acceptLease(CommandResult.CheckInResult checkInResult) {
        if (checkInResult.role() == Role.PRIMARY || checkInResult.role() == Role.DRAINING) {
            long end = builtNanos + checkInResult.validity().validMillis() * SimulatedTime.MILLI;
            context()
                    .localLeases()
                    .hold(
                            this,
                            checkInResult
                                    .validity()
                                    .epoch()
                                    .map(LeaseEpoch::number)
                                    .orElse(0L),
                            clock().trueNanos(end));
        } else {
            context().localLeases().drop(this);
        }
    }

    @Override
    void failed(long seq, Optional<CommandFailure> commandFailure) {
        if (seq == requestNumber
                && commandFailure.filter(CommandFailure::isRetrySafe).isPresent()) {
            requestNumber++;
            inMillis(200, this::checkIn);
        }
    }

    @Override
    void nudged() {
        // A shell loop has no session, so it receives no nudges.
    }

    @Override
    boolean wantsLease() {
        return false;
    }

    @Override
    boolean isRivalOf(SimulatedClient other) {
        return !other.instance().equals(instance());
    }

    @Override
    String name() {
        return "bare";
    }
}
