package dev.coordinator.common.text;

/** Quotes a value for a message: on one line, and truncated if it is long. */
public final class QuotedText {

    private static final int MAX = 80;

    private QuotedText() {}

    public static String of(String text) {
        String line = text.codePoints()
                .map(c -> Character.isISOControl(c) ? '?' : c)
                .limit(MAX)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        return '"' + line + (text.codePointCount(0, text.length()) > MAX ? "…\"" : "\"");
    }
}
