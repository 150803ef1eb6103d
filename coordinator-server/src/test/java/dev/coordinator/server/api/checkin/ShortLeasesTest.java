package dev.coordinator.server.api.checkin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.CheckInResult;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only a primary with a short lease is asked to renew early. */
final class ShortLeasesTest {

    private final LeaseStateMachine machine = new LeaseStateMachine();

    @ParameterizedTest
    @CsvSource({"1000, 250", "2000, 300", "3000, 300", "3500, 750", "4000, 1000", "5000, 1250", "120000, 30000"})
    void primaryRenewsEarlyEnoughToOutlastAnElection(long ttlMillis, long nextMillis) {
        setLease(ttlMillis);

        assertThat(ShortLeases.nextCheckIn(checkIn("a"))).isEqualTo(new NextCheckIn(nextMillis, false));
    }

    @Test
    void standbyKeepsTheIntervalOfItsPool() {
        setLease(3_000);
        checkIn("a");

        assertThat(ShortLeases.nextCheckIn(checkIn("b"))).isEqualTo(new NextCheckIn(750, false));
    }

    private void setLease(long ttlMillis) {
        apply(new Command.SetPoolSettings(
                new PoolName("orders"), SettingsOverrides.ofTiming(ttlMillis / 4, ttlMillis), new Requester("op", "")));
    }

    private CheckInResult checkIn(String instance) {
        return (CheckInResult) apply(new Command.CheckIn(
                new PoolName("orders"),
                new InstanceId(instance),
                IncarnationId.BARE,
                List.of(),
                0,
                0,
                InstanceAttributes.DEFAULT,
                Command.ReportedEpoch.UNSPECIFIED,
                false,
                true));
    }

    private CommandResult apply(Command command) {
        return machine.apply(new EntryTimestamp(ClusterTime.ZERO, 1), List.of(command), _ -> {})
                .getFirst();
    }
}
