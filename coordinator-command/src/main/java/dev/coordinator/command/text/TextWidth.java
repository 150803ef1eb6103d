package dev.coordinator.command.text;

import java.util.ArrayList;
import java.util.List;
import org.jline.utils.WCWidth;

/** Width of text in terminal columns: East Asian characters have two, combining accents none. */
public final class TextWidth {

    /** Width of the widest character. */
    static final int MAX_CHARACTER_WIDTH = 2;

    /** Every character below this has one column, which is nearly all text. */
    private static final int ALL_NARROW = 0x300;

    /** With fewer columns there is no room for both ends of a name. */
    private static final int MIN_NAME_COLUMNS = 7;

    private TextWidth() {}

    public static int of(String text) {
        int columns = 0;
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            columns += of(text.codePointAt(at));
        }
        return columns;
    }

    private static int of(int point) {
        return point < ALL_NARROW ? 1 : Math.max(0, WCWidth.wcwidth(point));
    }

    /** The longest prefix that fits. */
    static String prefix(String text, int columns) {
        int taken = 0;
        int end = 0;
        while (end < text.length()) {
            taken += of(text.codePointAt(end));
            if (taken > columns) {
                break;
            }
            end = text.offsetByCodePoints(end, 1);
        }
        return text.substring(0, end);
    }

    /** The text if it fits, otherwise its beginning and an ellipsis. */
    public static String fit(String text, int columns) {
        if (of(text) <= columns) {
            return text;
        }
        return columns < 1 ? "" : prefix(text, columns - 1) + "…";
    }

    /**
     * The text if it fits. Otherwise names are cut in the middle, because similar names differ at their ends; sentences
     * at the end.
     */
    static String fitCell(String text, int columns) {
        if (of(text) <= columns || text.indexOf(' ') >= 0 || columns < MIN_NAME_COLUMNS) {
            return fit(text, columns);
        }
        String end = new StringBuilder(prefix(new StringBuilder(text).reverse().toString(), columns / 2))
                .reverse()
                .toString();
        return prefix(text, columns - 1 - of(end)) + "…" + end;
    }

    public static String pad(String text, int columns) {
        return text + " ".repeat(Math.max(0, columns - of(text)));
    }

    /** Lines of at most this width. A longer word, such as an address, is split. No lines for an empty text. */
    public static List<String> wrap(String text, int columns) {
        return wrap(text, columns, columns);
    }

    /** The first line may have another width than the rest. */
    static List<String> wrap(String text, int first, int rest) {
        List<String> lines = new ArrayList<>();
        String line = "";
        for (String word : text.strip().split("\\s+", -1)) {
            String longer = line.isEmpty() ? word : line + " " + word;
            if (!line.isEmpty() && of(longer) > (lines.isEmpty() ? first : rest)) {
                lines.add(line);
                longer = word;
            }
            line = longer;
            for (int room = lines.isEmpty() ? first : rest; of(line) > room; room = rest) {
                String part = prefix(line, Math.max(MAX_CHARACTER_WIDTH, room));
                lines.add(part);
                line = line.substring(part.length());
            }
        }
        if (!line.isEmpty()) {
            lines.add(line);
        }
        return lines;
    }
}
