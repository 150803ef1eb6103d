package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class CheckInScheduleTest {

    private final CheckInSchedule schedule = new CheckInSchedule();
    private final BackoffPolicy policy = new BackoffPolicy(Duration.ofSeconds(5), new Random(1));

    private Duration timeout() {
        return policy.attemptTimeout(0, schedule.intervalForTimeouts());
    }

    @Test
    void responsesOfOneNetworkLeaveTheTimeoutAtAThirdOfTheInterval() {
        schedule.recordResponseTime(Duration.ofMillis(500));

        assertThat(timeout()).hasSeconds(1);
    }

    @Test
    void slowResponseExtendsTheTimeoutUntilResponsesAreQuickAgain() {
        schedule.recordResponseTime(Duration.ofSeconds(1));
        assertThat(timeout()).hasSeconds(3);
        assertThat(policy.holderAttemptTimeout(0, schedule.intervalForTimeouts(), Duration.ofSeconds(8)))
                .hasSeconds(2);

        for (int response = 0; response < 3; response++) {
            schedule.recordResponseTime(Duration.ofMillis(5));
        }

        assertThat(timeout()).hasSeconds(1);
    }
}
