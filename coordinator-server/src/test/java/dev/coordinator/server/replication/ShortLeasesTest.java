package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.CheckInResult;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.SettingsOverrides;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows from the responses to primaries with short leases, and from no others. */
final class ShortLeasesTest {

    private final PipelineFixture node = PipelineFixture.following();
    private final ShortLeases shortLeases = new ShortLeases(node, node.overflowing);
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

    @ParameterizedTest
    @CsvSource({"1000, true", "3000, true", "4990, true", "5000, false", "120000, false"})
    void leaseBelowFiveSecondsIsShort(long ttlMillis, boolean isShort) {
        setLease(ttlMillis);
        assertThat(shortLeases.areInUse()).isFalse();

        checkIn("a");
        checkIn("b");

        assertThat(shortLeases.areInUse()).isEqualTo(isShort);
    }

    @Test
    void shortLeaseIsForgottenAMinuteAfterItsLastRenewal() {
        setLease(3_000);
        checkIn("a");
        node.time.advance(Duration.ofSeconds(59));
        checkIn("a");

        node.time.advance(Duration.ofSeconds(59));
        checkIn("b");
        assertThat(shortLeases.areInUse()).isTrue();

        node.time.advance(Duration.ofSeconds(1));
        assertThat(shortLeases.areInUse()).isFalse();
    }

    private void setLease(long ttlMillis) {
        apply(new Command.SetPoolSettings(
                new PoolName("orders"), SettingsOverrides.ofTiming(ttlMillis / 4, ttlMillis), new Requester("op", "")));
    }

    private CheckInResult checkIn(String instance) {
        return (CheckInResult) apply(PipelineFixture.checkIn("orders", instance));
    }

    private CommandResult apply(Command command) {
        List<CommandResult> results =
                machine.apply(new EntryTimestamp(ClusterTime.ZERO, 1), List.of(command), change -> {});
        shortLeases.commandsCompleted(1, results);
        return results.get(0);
    }
}
