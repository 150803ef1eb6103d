package dev.coordinator.server.dns;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.StateCopy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** State of pools without a log. Reads succeed at once, or fail. */
public final class PoolState implements StateReader {

    private final LeaseStateMachine machine = new LeaseStateMachine();
    private volatile Optional<CommandFailure> failure = Optional.empty();
    private volatile Optional<Duration> age = Optional.empty();
    private long millis;

    /** Checks an instance in; the first one of a pool becomes primary. */
    public PoolState checkIn(String pool, String instance, String address) {
        return apply(new Command.CheckIn(
                new PoolName(pool),
                new InstanceId(instance),
                new IncarnationId(1),
                List.of(),
                0,
                1,
                InstanceAttributes.DEFAULT.withAddress(address),
                ReportedEpoch.UNSPECIFIED,
                false,
                true));
    }

    PoolState operate(String pool, Operation operation) {
        return apply(new Command.Operate(new PoolName(pool), operation, Requester.NONE));
    }

    PoolState passSeconds(long seconds) {
        millis += seconds * 1_000;
        return apply(new Command.Barrier());
    }

    public PoolState apply(Command command) {
        machine.apply(new EntryTimestamp(new ClusterTime(millis), millis), List.of(command), change -> {});
        return this;
    }

    /** @param why empty: reads succeed */
    void failWith(Optional<CommandFailure> why) {
        failure = why;
    }

    @Override
    public <T> void readLinearizable(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        failure.ifPresentOrElse(readCallback::failed, () -> readCallback.succeeded(1, query.apply(machine)));
    }

    /** Sets the age of the state; empty: as after a restart. */
    void setAge(Optional<Duration> newAge) {
        age = newAge;
    }

    @Override
    public Optional<Duration> ageOfState(LeaseStateMachine state) {
        return age;
    }

    @Override
    public <T> void readStale(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        readCallback.succeeded(1, query.apply(machine));
    }

    @Override
    public StateCopy copyState() {
        return new StateCopy(1, machine.snapshot());
    }
}
