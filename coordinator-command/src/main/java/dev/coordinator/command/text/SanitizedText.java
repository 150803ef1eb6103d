package dev.coordinator.command.text;

/**
 * Sanitizer for text that is printed on a terminal. Needed because instances choose their labels, addresses and
 * reasons.
 */
public final class SanitizedText {

    private SanitizedText() {}

    /** The text on one line, with {@code ?} in place of every control and formatting character. */
    public static String of(String text) {
        return text.codePoints().allMatch(SanitizedText::isPrintable)
                ? text
                : text.codePoints()
                        .map(point -> isPrintable(point) ? point : '?')
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString();
    }

    private static boolean isPrintable(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
