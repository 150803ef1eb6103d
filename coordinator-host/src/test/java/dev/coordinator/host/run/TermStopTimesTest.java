package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Lease;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.LeaseTerms;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.guard.StopTimeBudget.StopDeadlines;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A service that may take 90 s to stop. Times are in hundredths of a second, from now. */
final class TermStopTimesTest {

    private static final Epoch EPOCH = new Epoch(7);

    private final List<Runnable> readings = new ArrayList<>();
    private Optional<LeaseSettings> settings = Optional.empty();
    private Duration ownTime = Duration.ofSeconds(90);
    private LeaseTerms terms = LeaseTerms.UNKNOWN;
    private Duration remaining = Duration.ZERO;
    private boolean hasOnlyAddresses;

    @Test
    void onlyAPlannedStopMayOutlastTheCurrentLease() {
        TermStopTimes times = begin(10);
        remaining = Duration.ofSeconds(2);

        assertThat(times.wantedKill(0, true)).isEqualTo(3_875);
        assertThat(times.wantedKill(0, false)).isEqualTo(175);
        assertThat(times.ofLease(0)).isEqualTo(new StopDeadlines(75, 175));
        assertThat(readings).isEmpty();
    }

    @Test
    void aLongerLeaseGivesMoreTimeWithinTheTerm() {
        TermStopTimes times = begin(10);
        assertThat(times.wantedKill(0, false)).isEqualTo(300);

        renew(60);

        assertThat(times.wantedKill(0, false)).isEqualTo(1_775);
        finishReading();
        assertThat(times.ofLease(0)).isEqualTo(new StopDeadlines(4_775, 5_375));
    }

    @Test
    void aPlannedStopFollowsTheLimitOfTheUnit() {
        ownTime = Duration.ofSeconds(5);
        TermStopTimes times = begin(10);

        ownTime = Duration.ofSeconds(30);

        assertThat(times.wantedKill(0, true)).isEqualTo(3_000);
    }

    @Test
    void aShorterLeaseDoesNotStopTheWork() {
        TermStopTimes times = begin(120);

        renew(5);
        assertThat(times.ofLease(0)).isEqualTo(new StopDeadlines(300, 425));

        finishReading();
        assertThat(times.ofLease(0)).isEqualTo(new StopDeadlines(325, 425));
        assertThat(times.wantedKill(0, true)).isEqualTo(3_875);
    }

    @Test
    void settingsThatCannotBeReadAreAskedForAgainAtTheNextRenewal() {
        TermStopTimes times = begin(120);
        renew(5);
        settings = Optional.empty();
        StopDeadlines provisional = times.ofLease(0);

        finishReading();

        assertThat(times.ofLease(0)).isEqualTo(provisional);
        remaining = Duration.ofSeconds(3);
        var _ = times.ofLease(0);
        assertThat(readings).isEmpty();

        renew(5);
        assertThat(times.ofLease(0)).isEqualTo(provisional);
        assertThat(times.ofLease(0)).isEqualTo(provisional);
        finishReading();
        assertThat(times.ofLease(0)).isEqualTo(new StopDeadlines(325, 425));
    }

    @Test
    void onlyTheAddressOfAShortLeaseMayOutlastIt() {
        TermStopTimes times = begin(3);
        assertThat(times.ofLease(0)).isEqualTo(new StopDeadlines(173, 245, 445));

        renew(5);
        assertThat(times.ofLease(0).addressEnd()).isEqualTo(425);

        // The rest of a usual lease is no short lease.
        remaining = Duration.ofSeconds(2);
        assertThat(times.ofLease(0).addressEnd()).isEqualTo(175);
    }

    @Test
    void aGroupWithOnlyAddressesUsesMoreOfAShortLease() {
        hasOnlyAddresses = true;

        assertThat(begin(3).ofLease(0)).isEqualTo(new StopDeadlines(225, 245, 445));
        assertThat(begin(5).ofLease(0)).isEqualTo(new StopDeadlines(325, 425));
    }

    private TermStopTimes begin(int ttlSeconds) {
        renew(ttlSeconds);
        StopBudgets budgets = new StopBudgets(Optional.empty(), () -> ownTime, settings, () -> settings, readings::add);
        Membership membership = (Membership) Proxy.newProxyInstance(
                Membership.class.getClassLoader(),
                new Class<?>[] {Membership.class, LeaseTerms.TermsProvider.class},
                (proxy, method, arguments) ->
                        method.getName().equals("lease") ? Optional.of(new Lease(EPOCH, remaining)) : terms);
        return new TermStopTimes(budgets, hasOnlyAddresses, budgets.known(), terms.length(), membership, EPOCH);
    }

    private void renew(int ttlSeconds) {
        settings = Optional.of(LeaseSettings.ofNewPool(Optional.of(Duration.ofSeconds(ttlSeconds))));
        remaining = Duration.ofMillis(900L * ttlSeconds);
        terms = new LeaseTerms(Optional.of(remaining), Optional.empty());
    }

    private void finishReading() {
        assertThat(readings).hasSize(1);
        readings.remove(0).run();
    }
}
