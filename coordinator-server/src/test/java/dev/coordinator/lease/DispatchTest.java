package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.server.replication.codec.RandomValues;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Command dispatch: every kind of command and operation has a processor. A missing one would stop each node that
 * applies it.
 */
final class DispatchTest {

    private static final PoolName POOL = new PoolName("p");

    @Test
    void everyKindOfCommandAndOperationHasAResult() {
        RandomValues any = new RandomValues(1);
        LeaseStateMachine machine = new LeaseStateMachine();
        Set<Object> processed = new HashSet<>();
        for (int i = 0; i < 1_000; i++) {
            Command command = any.command();
            Operation operation = any.operation();
            List<Command> commands = List.of(
                    command,
                    new Command.SetPoolSettings(POOL, SettingsOverrides.NONE, Requester.NONE),
                    new Command.Operate(POOL, operation, Requester.NONE));

            assertThat(machine.apply(new EntryTimestamp(new ClusterTime(i), i), commands, change -> {}))
                    .hasSameSizeAs(commands);

            processed.addAll(List.of(command.getClass(), operation.getClass()));
        }
        assertThat(processed)
                .contains((Object[]) Command.class.getPermittedSubclasses())
                .contains((Object[]) Operation.class.getPermittedSubclasses());
    }
}
