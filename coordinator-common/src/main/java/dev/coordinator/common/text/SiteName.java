package dev.coordinator.common.text;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Name of a site: a data centre, or any other place that can fail as a whole. Upper and lower case differ. Every name is
 * also a valid value of the label {@value #LABEL}, by which an instance names its site.
 *
 * @param value see {@link #RULE}
 */
public record SiteName(String value) implements Comparable<SiteName> {

    /** Key of the label of an instance. */
    public static final String LABEL = "site";

    /** Continues "must be" in a message. */
    public static final String RULE = "1 to 63 characters of [A-Za-z0-9._-]";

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

    @Override
    public int compareTo(SiteName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
