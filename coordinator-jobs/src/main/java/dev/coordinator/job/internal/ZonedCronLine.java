package dev.coordinator.job.internal;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A {@link CronLine} that ends with its time zone, as the client libraries take it. The zone has no default, because the
 * instances of a pool may have different ones, and UTC would surprise most users.
 */
record ZonedCronLine(String fields, ZoneId zone) {

    /** A word that is no day of the week. */
    private static final Pattern ZONE = Pattern.compile("(?i)(?!sun|mon|tue|wed|thu|fri|sat)[a-z].*");

    /**
     * Splits the line. Its fields may still be invalid.
     *
     * @throws IllegalArgumentException if its zone is unknown, or missing although it matters
     */
    static ZonedCronLine parse(String line) {
        List<String> words = CronLine.wordsOf(line);
        if (words.size() > 1 && ZONE.matcher(words.getLast()).matches()) {
            return new ZonedCronLine(String.join(" ", words.subList(0, words.size() - 1)), zoneOf(words.getLast()));
        }
        String fields = String.join(" ", words);
        CronLine.parse(fields, ZoneOffset.UTC);
        if (!fields.endsWith(" * * * *") && !fields.equalsIgnoreCase("@hourly")) {
            throw new IllegalArgumentException("the time zone is missing; write it last, as in '" + fields
                    + " UTC' or '" + fields + " Europe/Berlin'");
        }
        return new ZonedCronLine(fields, ZoneOffset.UTC);
    }

    private static ZoneId zoneOf(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException unknown) {
            throw new IllegalArgumentException(
                    "the time zone must be a name such as UTC or Europe/Berlin, not '" + name + "'", unknown);
        }
    }
}
