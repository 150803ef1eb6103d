package dev.coordinator.host.linux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SignalsTest {

    @Test
    void aRequestToStopCountsOnceWithinASecond() {
        ManualTime time = new ManualTime();
        List<String> received = new ArrayList<>();
        Consumer<String> handler = Signals.withoutEchoes(received::add, time);

        List.of("TERM", "TERM", "HUP", "HUP").forEach(handler);
        time.advance(Duration.ofSeconds(1));
        handler.accept("TERM");

        assertThat(received).containsExactly("TERM", "HUP", "HUP", "TERM");
    }
}
