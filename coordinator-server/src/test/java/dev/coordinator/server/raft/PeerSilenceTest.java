package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PeerSilenceTest {

    private final ManualTime time = new ManualTime();
    private final PeerSilence silence = new PeerSilence(time);

    @Test
    void silenceIsTooLongOnlyAfterTheExpectedPauseAndUntilTheNextRequest() {
        time.advance(Duration.ofHours(1));
        assertThat(silence.isTooLong()).isFalse();

        silence.expectRequestsEvery(Duration.ofSeconds(12));
        time.advance(Duration.ofSeconds(12));
        assertThat(silence.isTooLong()).isFalse();
        time.advance(Duration.ofMillis(1));
        assertThat(silence.isTooLong()).isTrue();

        silence.recordRequest();
        assertThat(silence.isTooLong()).isFalse();
    }
}
