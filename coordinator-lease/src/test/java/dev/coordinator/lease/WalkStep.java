package dev.coordinator.lease;

import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** One log entry: the state before it, its commands, the results and the state after it. */
record WalkStep(
        StateSnapshot before,
        EntryTimestamp entryTimestamp,
        List<Command> commands,
        List<CommandResult> commandResults,
        List<Change> changes,
        LeaseStateMachine machine,
        StateSnapshot after) {

    static Optional<LeaseState.Held> held(PoolSnapshot pool) {
        if (pool.leaseState() instanceof LeaseState.Held held) {
            return Optional.of(held);
        }
        return pool.leaseState() instanceof LeaseState.Draining draining
                ? Optional.of(draining.held())
                : Optional.empty();
    }

    static Optional<PoolSnapshot> pool(StateSnapshot snapshot, PoolName name) {
        return snapshot.pools().stream()
                .filter(pool -> pool.name().equals(name))
                .findFirst();
    }

    /** Accepted requests of this instance. */
    List<Command> acceptedFrom(PoolName pool, InstanceId id) {
        return IntStream.range(0, commands.size())
                .filter(i -> !(commandResults.get(i) instanceof CommandResult.Rejected))
                .filter(i -> isFrom(pool, id, i))
                .mapToObj(commands::get)
                .toList();
    }

    private boolean isFrom(PoolName pool, InstanceId id, int i) {
        if (commands.get(i) instanceof Command.Leave leave) {
            return leave.pool().equals(pool) && leave.instance().equals(id);
        }
        return commandResults.get(i) instanceof CommandResult.CheckInResult checkInResult
                && checkInResult.pool().equals(pool)
                && checkInResult.instance().equals(id);
    }
}
