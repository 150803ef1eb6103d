package dev.coordinator.server.simulation;

import dev.coordinator.server.lease.Command;
import dev.coordinator.server.lease.Command.ReportedEpoch;
import dev.coordinator.server.lease.CommandResult;
import dev.coordinator.server.lease.IncarnationId;
import dev.coordinator.server.lease.InstanceAttributes;
import dev.coordinator.server.lease.InstanceId;
import dev.coordinator.server.lease.PoolName;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.List;
import java.util.Optional;

/**
 * Client that violates the rules for its own instance: it reports epochs that it never had, repeats old sequence
 * numbers, guesses nonces, and continues after it has left. S1 doesn't cover it, but must hold for all others.
 */
final class DishonestClient extends SimulatedClient {

    private final IncarnationId run;
    private long seq;
    private long nonce;

    DishonestClient(Surroundings around, SimulatedMember simulatedMember) {
        super(around, simulatedMember);
        this.run = new IncarnationId(chance().nextLong() | 1);
    }

    @Override
    void start() {
        checkIn();
    }

    private void checkIn() {
        world().coverageReport().saw(CoverageItem.FALSE_REPORTS);
        long last = world().referenceLog().latest().lastEpoch();
        ReportedEpoch reportedEpoch =
                chance().percent(25) ? ReportedEpoch.NONE : new ReportedEpoch.Claimed(foreign(last));
        seq = Math.max(1, seq + chance().between(-1, 2));
        if (chance().percent(4)) {
            submit(
                    seq,
                    new Command.Leave(
                            new PoolName(pool()), new InstanceId(instance().id()), run, seq));
        }
        submit(
                seq,
                new Command.CheckIn(
                        new PoolName(pool()),
                        new InstanceId(instance().id()),
                        run,
                        List.of(),
                        chance().percent(80) ? nonce : chance().between(0, 5),
                        seq,
                        InstanceAttributes.DEFAULT.withPriority(instance().priority()),
                        chance().percent(20) ? ReportedEpoch.UNSPECIFIED : reportedEpoch,
                        chance().percent(10),
                        true));
        inMillis(chance().between(20, world().runPlan().intervalMillis()), this::checkIn);
    }

    /** A current epoch of another instance, an old one, or one that a recovery skipped. */
    private long foreign(long last) {
        return switch (chance().below(5)) {
            case 0 -> chance().between(1, 40);
            case 1 -> chance().between(1, Math.max(1, last));
            default -> Math.max(1, last + chance().between(-3, 2));
        };
    }

    @Override
    void decided(long ofSeq, CommandResult commandResult) {
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            nonce = checkInResult.nonce();
        }
    }

    @Override
    void failed(long ofSeq, Optional<CommandFailure> commandFailure) {
        moveOn();
    }

    @Override
    void nudged() {
        // It ignores notifications.
    }

    @Override
    boolean isWilling() {
        return false;
    }

    @Override
    boolean countsApartFrom(SimulatedClient other) {
        return false;
    }

    @Override
    String name() {
        return "dishonest run " + run;
    }
}
