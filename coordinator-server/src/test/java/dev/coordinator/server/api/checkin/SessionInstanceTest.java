package dev.coordinator.server.api.checkin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.checkin.NudgeDispatcher.InstanceKey;
import dev.coordinator.server.api.checkin.SessionInstances.SessionInstance;
import dev.coordinator.server.replication.Urgency;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Which renewals of a session may be delayed and batched. */
final class SessionInstanceTest {

    private static final long ANSWERED = -5;

    private final SessionInstance instance =
            new SessionInstance(new InstanceKey(new PoolName("p"), new InstanceId("a")));

    @Test
    void checkInAtTheRequestedTimeIsRoutine() {
        instance.checkInAnswered(ANSWERED, new NextCheckIn(30_000, false));

        assertThat(isOnTimeAfter(26_900)).isTrue();
        assertThat(isOnTimeAfter(33_100)).isTrue();
    }

    @Test
    void earlyOrLateCheckInIsNotRoutine() {
        instance.checkInAnswered(ANSWERED, new NextCheckIn(30_000, false));

        assertThat(isOnTimeAfter(0)).isFalse();
        assertThat(isOnTimeAfter(23_900)).isFalse();
        assertThat(isOnTimeAfter(36_100)).isFalse();
    }

    @Test
    void checkInAtAnExactTimeIsNotDelayed() {
        instance.checkInAnswered(ANSWERED, new NextCheckIn(30_000, true));

        assertThat(isOnTimeAfter(30_000)).isFalse();
    }

    @Test
    void checkInAfterANudgeIsNotDelayed() {
        instance.checkInAnswered(ANSWERED, new NextCheckIn(30_000, false));
        instance.expectUrgentCheckIn();

        assertThat(isOnTimeAfter(30_000)).isFalse();
    }

    @Test
    void frequentCheckInsAreNotDelayed() {
        instance.checkInAnswered(ANSWERED, new NextCheckIn(4_999, false));

        assertThat(isOnTimeAfter(4_999)).isFalse();
    }

    @Test
    void firstCheckInIsNotRoutine() {
        assertThat(isOnTimeAfter(0)).isFalse();
    }

    @Test
    void onlyAtALongIntervalARenewalWaitsHalfASecond() {
        long later = ANSWERED + Duration.ofSeconds(15).toNanos();

        instance.checkInAnswered(ANSWERED, new NextCheckIn(15_000, false));
        assertThat(instance.urgencyOfRenewal(later)).isEqualTo(Urgency.routine(new PoolName("p")));
        assertThat(instance.urgencyOfRenewal(ANSWERED)).isEqualTo(Urgency.NOW);

        instance.checkInAnswered(ANSWERED, new NextCheckIn(14_999, false));
        assertThat(instance.urgencyOfRenewal(later)).isEqualTo(Urgency.SOON);
    }

    private boolean isOnTimeAfter(long millis) {
        return instance.isOnTime(ANSWERED + Duration.ofMillis(millis).toNanos());
    }
}
