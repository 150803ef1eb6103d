package dev.coordinator.cli.top;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Decoder of the keys that a terminal sends: characters and escape sequences.
 *
 * <p>The key Esc is distinguished from a sequence by time: the characters of a sequence arrive at once. Unknown
 * sequences are skipped.
 *
 * <p>JLine's {@code BindingReader} isn't used, because it would report the rest of an unknown sequence as typed text.
 */
record KeyReader(CharacterSource characters) {

    /** Characters from a terminal. */
    interface CharacterSource {

        /** The terminal was closed. */
        int CLOSED = -1;

        /** No character arrived in time. */
        int TIMEOUT = -2;

        int next(long millis) throws IOException;
    }

    private static final char ESC = '\u001b';
    private static final long SEQUENCE_MILLIS = 100;
    private static final int MAX_SEQUENCE_LENGTH = 32;

    /** The next key; empty if none arrived in time, or if it is unknown. */
    Optional<KeyPress> next(Duration timeout) throws IOException {
        int first = characters.next(timeout.toMillis());
        return switch (first) {
            case CharacterSource.TIMEOUT -> Optional.empty();
            case CharacterSource.CLOSED -> Optional.of(KeyPress.of(KeyPress.KeyType.TERMINAL_CLOSED));
            case ESC -> afterEscape();
            case '\r', '\n' -> Optional.of(KeyPress.of(KeyPress.KeyType.ENTER));
            case '\u007f', '\b' -> Optional.of(KeyPress.of(KeyPress.KeyType.BACKSPACE));
            default -> text((char) first);
        };
    }

    private Optional<KeyPress> text(char first) throws IOException {
        if (Character.isISOControl(first)) {
            return Optional.empty();
        }
        if (Character.isHighSurrogate(first)) {
            int second = characters.next(SEQUENCE_MILLIS);
            return second > 0 && Character.isSurrogatePair(first, (char) second)
                    ? Optional.of(KeyPress.text(Character.toString(Character.toCodePoint(first, (char) second))))
                    : Optional.empty();
        }
        return Optional.of(KeyPress.text(String.valueOf(first)));
    }

    /** Sequences of VT terminals: {@code ESC [ parameters final} or {@code ESC O final}. */
    private Optional<KeyPress> afterEscape() throws IOException {
        int introducer = characters.next(SEQUENCE_MILLIS);
        if (introducer != '[' && introducer != 'O') {
            return introducer == CharacterSource.TIMEOUT
                    ? Optional.of(KeyPress.of(KeyPress.KeyType.ESCAPE))
                    : Optional.empty();
        }
        StringBuilder sequence = new StringBuilder();
        while (sequence.length() < MAX_SEQUENCE_LENGTH) {
            int next = characters.next(SEQUENCE_MILLIS);
            if (next < 0) {
                return Optional.empty();
            }
            sequence.append((char) next);
            if (next >= '@' && next <= '~') {
                break;
            }
        }
        return meaning(sequence.toString()).map(KeyPress::of);
    }

    private static Optional<KeyPress.KeyType> meaning(String sequence) {
        return switch (sequence) {
            case "A" -> Optional.of(KeyPress.KeyType.UP);
            case "B" -> Optional.of(KeyPress.KeyType.DOWN);
            case "H", "1~", "7~" -> Optional.of(KeyPress.KeyType.HOME);
            case "F", "4~", "8~" -> Optional.of(KeyPress.KeyType.END);
            case "5~" -> Optional.of(KeyPress.KeyType.PAGE_UP);
            case "6~" -> Optional.of(KeyPress.KeyType.PAGE_DOWN);
            case "M" -> Optional.of(KeyPress.KeyType.ENTER); // On the numeric keypad.
            default -> Optional.empty();
        };
    }

    /**
     * A key press.
     *
     * @param text for {@link KeyType#TEXT} one printable character; otherwise empty
     */
    record KeyPress(KeyType kind, String text) {

        enum KeyType {
            UP,
            DOWN,
            PAGE_UP,
            PAGE_DOWN,
            HOME,
            END,
            ENTER,
            ESCAPE,
            BACKSPACE,
            TEXT,

            /** The terminal was closed. */
            TERMINAL_CLOSED
        }

        static KeyPress of(KeyType kind) {
            return new KeyPress(kind, "");
        }

        static KeyPress text(String character) {
            return new KeyPress(KeyType.TEXT, character);
        }
    }
}
