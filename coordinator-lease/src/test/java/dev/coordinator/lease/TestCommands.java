package dev.coordinator.lease;

import java.util.Optional;

/** Commands in the forms that only tests need. */
public final class TestCommands {

    private TestCommands() {}

    public static Command.CheckIn withJobs(Command.CheckIn checkIn, ReportedJobs jobs) {
        return new Command.CheckIn(
                checkIn.pool(),
                checkIn.instance(),
                checkIn.incarnation(),
                checkIn.supersedes(),
                checkIn.nonce(),
                checkIn.seq(),
                checkIn.attributes(),
                checkIn.reportedEpoch(),
                checkIn.release(),
                checkIn.mayCreatePool(),
                checkIn.write(),
                checkIn.defaultTtlMillis(),
                jobs,
                checkIn.account());
    }

    /** Orderly leave, sent by the incarnation itself. */
    public static Command.Leave leave(PoolName pool, InstanceId instance, IncarnationId incarnation, long seq) {
        return new Command.Leave(pool, instance, incarnation, seq, false, Optional.empty());
    }
}
