package dev.coordinator.job.internal;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** Field of a schedule: a list of values and ranges, such as {@code 1,15}, {@code mon-fri} or {@code 8-18/2}. */
enum CronField {
    SECOND("second", 0, 59),
    MINUTE("minute", 0, 59),
    HOUR("hour", 0, 23),
    DAY("day", 1, 31),
    MONTH("month", 1, 12),
    /** Sunday is both 0 and 7. */
    WEEKDAY("day of the week", 0, 7);

    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> WEEKDAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
    private static final String NUMBER = "[+]?[0-9]{1,9}";

    private final String label;
    private final int min;
    private final int max;

    CronField(String label, int min, int max) {
        this.label = label;
        this.min = min;
        this.max = max;
    }

    /**
     * Returns the values that the text lists.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    BitSet parse(String text) {
        BitSet values = new BitSet();
        for (String item : text.split(",", -1)) {
            addItem(item, values);
        }
        return values;
    }

    private void addItem(String item, BitSet values) {
        String[] rangeAndStep = item.split("/", 2);
        boolean hasStep = rangeAndStep.length == 2;
        String range = rangeAndStep[0];
        int first = min;
        int last = max;
        if (range.contains("-")) {
            String[] ends = range.split("-", 2);
            first = value(ends[0]);
            last = value(ends[1]);
            if (this == WEEKDAY && last == 0 && first > 0) {
                last = max; // As in sat-sun.
            }
            if (first > last) {
                // In cronie, such a range is empty, so the job silently never runs.
                throw new IllegalArgumentException("the " + label + " '" + item + "' runs backwards; write two ranges,"
                        + " such as " + first + "-" + max + "," + min + "-" + last);
            }
        } else if (!range.equals("*") && !(range.isEmpty() && hasStep)) {
            first = value(range);
            if (this == WEEKDAY && first == max) {
                first = min; // A step from Sunday leads into the week.
            }
            last = hasStep ? max : first;
        }
        // As in cron, a step may be longer than the range: */60 is the minute 0.
        int step = hasStep ? step(rangeAndStep[1]) : 1;
        for (int value = first; value <= last; value += step) {
            values.set(value);
        }
    }

    private int value(String text) {
        int position = names().indexOf(text.toLowerCase(Locale.ROOT));
        if (position >= 0) {
            return min + position;
        }
        if (!text.matches(NUMBER) || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
            throw new IllegalArgumentException("the " + label + " must be a number from " + min + " to " + max
                    + (names().isEmpty() ? "" : " or a name such as " + names().get(1)) + ", not '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    private int step(String text) {
        if (!text.matches(NUMBER) || Integer.parseInt(text) == 0) {
            throw new IllegalArgumentException(
                    "the step of the " + label + " must be a number from 1, not '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    private List<String> names() {
        return switch (this) {
            case MONTH -> MONTHS;
            case WEEKDAY -> WEEKDAYS;
            case SECOND, MINUTE, HOUR, DAY -> List.of();
        };
    }
}
