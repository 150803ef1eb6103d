package dev.coordinator.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.top.KeyReader.KeyPress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyReaderTest {

    private final Deque<Integer> sent = new ArrayDeque<>();
    private final KeyReader keys =
            new KeyReader(millis -> Optional.ofNullable(sent.poll()).orElse(KeyReader.CharacterSource.TIMEOUT));

    @Test
    void escapeSequencesAreKeys() throws IOException {
        assertKey("\u001b[A", KeyPress.of(KeyPress.KeyType.UP));
        assertKey("\u001bOB", KeyPress.of(KeyPress.KeyType.DOWN));
        assertKey("\u001b[5~", KeyPress.of(KeyPress.KeyType.PAGE_UP));
        assertKey("\u001b[6~", KeyPress.of(KeyPress.KeyType.PAGE_DOWN));
        assertKey("\u001b[1~", KeyPress.of(KeyPress.KeyType.HOME));
        assertKey("\u001bOF", KeyPress.of(KeyPress.KeyType.END));
        assertKey("\r", KeyPress.of(KeyPress.KeyType.ENTER));
        assertKey("\u007f", KeyPress.of(KeyPress.KeyType.BACKSPACE));
        assertKey("s", KeyPress.text("s"));
        assertKey("\ud83d\ude00", KeyPress.text("\ud83d\ude00"));
    }

    @Test
    void escapeAloneIsAKey() throws IOException {
        assertKey("\u001b", KeyPress.of(KeyPress.KeyType.ESCAPE));
    }

    @Test
    void unknownSequencesAreSkippedCompletely() throws IOException {
        send("\u001b[1;5Cx");
        assertThat(keys.next(Duration.ZERO)).isEmpty();
        assertThat(keys.next(Duration.ZERO)).contains(KeyPress.text("x"));
        send("\u0001");
        assertThat(keys.next(Duration.ZERO)).isEmpty();
        send("\u001b[" + "9".repeat(40));
        assertThat(keys.next(Duration.ZERO)).isEmpty();
    }

    @Test
    void aClosedTerminalDiffersFromASilentOne() throws IOException {
        assertThat(keys.next(Duration.ZERO)).isEmpty();
        sent.add(KeyReader.CharacterSource.CLOSED);
        assertThat(keys.next(Duration.ZERO)).contains(KeyPress.of(KeyPress.KeyType.TERMINAL_CLOSED));
    }

    private void assertKey(String text, KeyPress keyPress) throws IOException {
        send(text);
        assertThat(keys.next(Duration.ZERO)).contains(keyPress);
        assertThat(sent).isEmpty();
    }

    private void send(String text) {
        text.chars().forEach(sent::add);
    }
}
