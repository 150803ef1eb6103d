package dev.coordinator.command.text;

import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Width and colours of the output.
 *
 * @param columns width of the terminal; empty if the output is not a terminal: then nothing is cut or wrapped
 * @param colours whether to use colours
 */
public record TextLayout(OptionalInt columns, boolean colours) {

    /** Text is not wrapped to fewer columns than this; then the terminal wraps it. */
    private static final int MIN_COLUMNS = 12;

    /** Output to a file or a pipe. */
    public static final TextLayout NONE = new TextLayout(OptionalInt.empty(), false);

    /** A terminal of this width, with colours unless the environment disables them (see no-color.org). */
    public static TextLayout terminal(int columns, Map<String, String> environment) {
        return new TextLayout(OptionalInt.of(columns), coloursWanted(environment));
    }

    /** False if the environment disables colours. */
    public static boolean coloursWanted(Map<String, String> environment) {
        return environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "").equals("dumb");
    }

    public boolean isTerminal() {
        return columns.isPresent();
    }

    /** The same width without colours, for a question, which is plain text. */
    public TextLayout plain() {
        return new TextLayout(columns, false);
    }

    /** The text, cut to the width of the terminal. */
    public String cut(String line) {
        return columns.isPresent() ? TextWidth.fit(line, columns.getAsInt()) : line;
    }

    /**
     * A sentence with a hanging indent: on a terminal it is wrapped to the right of the head; elsewhere it is one line.
     *
     * @param head the start of the first line, including the space after it
     */
    public List<String> hanging(String head, String sentence, Style style) {
        return hanging(head, TextWidth.of(head), sentence, style);
    }

    /**
     * As above, but further lines are indented by {@code indent} columns only, for a wide head.
     */
    public List<String> hanging(String head, int indent, String sentence, Style style) {
        int room = room(TextWidth.of(head));
        if (TextWidth.of(sentence) <= room) {
            return new ArrayList<>(List.of(head + style(style, sentence)));
        }
        List<String> lines = new ArrayList<>();
        for (String part : TextWidth.wrap(sentence, room, room(indent))) {
            lines.add((lines.isEmpty() ? head : " ".repeat(indent)) + style(style, part));
        }
        return lines;
    }

    private int room(int taken) {
        return Math.max(MIN_COLUMNS, columns.orElse(Integer.MAX_VALUE) - taken);
    }

    /** A sentence, wrapped on a terminal; elsewhere one line. */
    public List<String> lines(String sentence) {
        return hanging("", sentence, Style.PLAIN);
    }

    public String style(Style style, String text) {
        return colours ? style.on(text) : text;
    }

    /** Start of a log line: the time with milliseconds; on a terminal without the date. */
    public String logTime(ZonedDateTime time) {
        String pattern = columns.isPresent() ? "HH:mm:ss.SSS" : "yyyy-MM-dd'T'HH:mm:ss.SSS";
        return DateTimeFormatter.ofPattern(pattern).format(time);
    }
}
