package dev.coordinator.job.internal;

import java.util.regex.Pattern;

/** Limits of a {@code JobReport}. Clients keep to them, and nodes enforce them. */
public final class JobReportLimits {

    public static final int MAX_JOBS = 1_000;
    public static final int MAX_INCIDENTS = 16;
    public static final int MAX_PROBLEMS = 8;
    public static final int MAX_TITLE = 80;
    public static final int MAX_FILE = 160;
    public static final int MAX_SCHEDULE = 256;
    public static final int MAX_ZONE = 64;
    public static final int MAX_PROBLEM_TEXT = 400;
    public static final int MAX_ERROR_OUTPUT = 1_000;

    /** The end of the year 9999, in seconds. */
    public static final long MAX_TIME = JobJson.MAX_TIME;

    private static final String ELLIPSIS = "...";

    /** Sequences with which programs colour their output. */
    private static final Pattern TERMINAL_CODE = Pattern.compile("\\x1B\\[[0-?]{0,32}[ -/]{0,4}[@-~]");

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}&&[^\\n]]");

    private JobReportLimits() {}

    /** Returns the beginning of the text as one plain line of at most this many characters. */
    public static String firstOf(String text, int max) {
        String line = plain(text).replace('\n', ' ');
        return line.codePointCount(0, line.length()) <= max
                ? line
                : line.substring(0, line.offsetByCodePoints(0, max - ELLIPSIS.length())) + ELLIPSIS;
    }

    /** Returns the end of the text as plain lines of at most this many characters in all. */
    public static String lastOf(String text, int max) {
        String lines = plain(text);
        return lines.codePointCount(0, lines.length()) <= max
                ? lines
                : ELLIPSIS + lines.substring(lines.offsetByCodePoints(lines.length(), ELLIPSIS.length() - max));
    }

    private static String plain(String text) {
        String uncoloured =
                TERMINAL_CODE.matcher(text).replaceAll("").replace("\r\n", "\n").replace('\t', ' ');
        return UNPRINTABLE.matcher(uncoloured).replaceAll("?").stripTrailing();
    }
}
