package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Renewal listener: measures each renewal once, by the time that was left of the lease. */
final class RenewalListenerTest {

    private static final PoolName POOL = new PoolName("p");
    private static final IncarnationId INCARNATION = new IncarnationId(1);

    private final LeaseStateMachine machine = new LeaseStateMachine();
    private final List<String> renewals = new ArrayList<>();
    private long seq;

    @Test
    void listenerReceivesTheTimeThatWasLeft() {
        checksIn("a", 0);
        checksIn("b", 1_000);
        assertThat(renewals).isEmpty();

        checksIn("a", 30_000);
        checksIn("b", 31_000);
        checksIn("a", 140_000);

        assertThat(renewals).containsExactly("90000 of 120000", "10000 of 120000");
    }

    @Test
    void leaseThatHasEndedIsNotRenewed() {
        checksIn("a", 0);
        checksIn("a", 120_000);

        assertThat(renewals).isEmpty();
    }

    private void checksIn(String instance, long atMillis) {
        machine.apply(
                new EntryTimestamp(new ClusterTime(atMillis), 0),
                List.of(checkIn(new InstanceId(instance))),
                change -> {},
                (left, ttl) -> renewals.add(left + " of " + ttl));
    }

    private Command checkIn(InstanceId instance) {
        return new Command.CheckIn(
                POOL,
                instance,
                INCARNATION,
                List.of(),
                0,
                ++seq,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }
}
