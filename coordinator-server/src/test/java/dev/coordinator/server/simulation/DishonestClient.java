package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.TestCommands;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.List;
import java.util.Optional;

/**
 * Client that violates the rules for its own instance: it reports epochs that it never had, repeats old sequence
 * numbers, guesses nonces, and continues after it has left. S1 doesn't cover it, but must hold for all others.
 */
final class DishonestClient extends SimulatedClient {

    private final IncarnationId incarnation;
    private long seq;
    private long nonce;

    DishonestClient(ClientEnvironment environment, SimulatedMember simulatedMember) {
        super(environment, simulatedMember);
        this.incarnation = new IncarnationId(random().nextLong() | 1);
    }

    @Override
    void start() {
        checkIn();
    }

    private void checkIn() {
        context().coverageReport().count(CoverageItem.FALSE_REPORTS);
        long last = context().referenceLog().latest().lastEpoch();
        ReportedEpoch reportedEpoch =
                random().percent(25) ? ReportedEpoch.NONE : new ReportedEpoch.Claimed(foreign(last));
        seq = Math.max(1, seq + random().between(-1, 2));
        if (random().percent(4)) {
            submit(
                    seq,
                    TestCommands.leave(
                            new PoolName(pool()), new InstanceId(instance().id()), incarnation, seq));
        }
        submit(
                seq,
                new Command.CheckIn(
                        new PoolName(pool()),
                        new InstanceId(instance().id()),
                        incarnation,
                        List.of(),
                        random().percent(80) ? nonce : random().between(0, 5),
                        seq,
                        InstanceAttributes.DEFAULT.withPriority(instance().priority()),
                        random().percent(20) ? ReportedEpoch.UNSPECIFIED : reportedEpoch,
                        random().percent(10),
                        true));
        inMillis(random().between(20, context().runPlan().intervalMillis()), this::checkIn);
    }

    /** A current epoch of another instance, an old one, or one that a recovery skipped. */
    private long foreign(long last) {
        return switch (random().below(5)) {
            case 0 -> random().between(1, 40);
            case 1 -> random().between(1, Math.max(1, last));
            default -> Math.max(1, last + random().between(-3, 2));
        };
    }

    @Override
    void completed(long ofSeq, CommandResult commandResult) {
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            nonce = checkInResult.nonce();
        }
    }

    @Override
    void failed(long ofSeq, Optional<CommandFailure> commandFailure) {
        switchNode();
    }

    @Override
    void nudged() {
        // It ignores nudges.
    }

    @Override
    boolean wantsLease() {
        return false;
    }

    @Override
    boolean isRivalOf(SimulatedClient other) {
        return false;
    }

    @Override
    String name() {
        return "dishonest incarnation " + incarnation;
    }
}
