package dev.coordinator.common.text;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Name of a site: a data centre, or any other place that can fail as a whole. Every name is also a valid value of the
 * label {@value #LABEL}, by which an instance names its site.
 *
 * <p>Names are stored and matched as they are written, so {@code fra} and {@code FRA} are not equal. But they almost
 * certainly mean one place. A verdict about the loss of a site therefore compares them with {@link #SAME_PLACE}.
 *
 * @param value see {@link #RULE}
 */
public record SiteName(String value) implements Comparable<SiteName> {

    /** Key of the label of an instance. */
    public static final String LABEL = "site";

    /** Continues "must be" in a message. */
    public static final String RULE = "1 to 63 characters of [A-Za-z0-9._-]";

    /** Order of names in which those that differ only in case are equal. */
    public static final Comparator<String> SAME_PLACE = String.CASE_INSENSITIVE_ORDER;

    private static final Pattern SHAPE = Pattern.compile("[A-Za-z0-9._-]{1,63}");

    /** Throws {@link IllegalArgumentException} for an invalid name. */
    public SiteName {
        if (!isValid(value)) {
            throw new IllegalArgumentException("a site must be " + RULE + ", not " + QuotedText.of(value));
        }
    }

    public static boolean isValid(String text) {
        return SHAPE.matcher(text).matches();
    }

    /** Empty if the text is not a valid name. */
    public static Optional<SiteName> parse(String text) {
        return isValid(text) ? Optional.of(new SiteName(text)) : Optional.empty();
    }

    public boolean isSamePlace(SiteName other) {
        return SAME_PLACE.compare(value, other.value) == 0;
    }

    @Override
    public int compareTo(SiteName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
