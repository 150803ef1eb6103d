package dev.coordinator.common.io;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@FullTier("starts programs")
final class ShortCommandTest {

    @Test
    void outputThatExceedsAPipeArrivesWhole() throws IOException {
        ShortCommand.CommandOutcome outcome = run("cat; head -c 200000 /dev/zero; echo wrong >&2; exit 3", PATIENCE);

        assertThat(outcome.output()).hasSize(200_000);
        assertThat(outcome.errors()).isEqualTo("wrong\n");
        assertThat(outcome.status()).isEqualTo(3);
    }

    @Test
    void aCommandThatHangsEndsAtItsLimit() {
        assertThatThrownBy(() -> run("exec sleep 600", Duration.ofMillis(1)))
                .hasMessage("sh has not responded within 1ms");
    }

    @Test
    void messagesNameTheProgramBehindEnv() {
        assertThat(ShortCommand.programOf(
                        List.of("/usr/bin/env", "--chdir=/srv", "PWD=/srv", "env", "A=b", "/bin/compose", "up")))
                .isEqualTo("compose");
    }

    private static ShortCommand.CommandOutcome run(String line, Duration limit) throws IOException {
        return ShortCommand.run(new ProcessBuilder("sh", "-c", line), limit, Time.system());
    }
}
