package dev.coordinator.server.membership;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What one node stores and reports about an upgrade. It is not in the log, because the previous release must still be
 * able to read that.
 *
 * @param ranFor how long the node has run with its newest version of the rules, by its monotonic clock
 * @param hold the latest one that it knows
 */
public record UpgradeProgress(Duration ranFor, UpgradeHold hold) {

    public static final UpgradeProgress NONE = new UpgradeProgress(Duration.ZERO, UpgradeHold.NONE);

    private static final Pattern TEXT = Pattern.compile("(\\d{1,12}):(\\d{1,18}):(\\d{1,9})");

    /**
     * An operator's decision to hold an upgrade, or to end the hold.
     *
     * @param logIndex the position of the log at that time, which puts decisions in order without a clock
     * @param rules the hold lasts until this version is active; 0: it was ended
     */
    public record UpgradeHold(long logIndex, int rules) {

        public static final UpgradeHold NONE = new UpgradeHold(0, 0);

        /** Of two simultaneous decisions, the hold counts. */
        static final Comparator<UpgradeHold> ORDER =
                Comparator.comparingLong(UpgradeHold::logIndex).thenComparingInt(UpgradeHold::rules);
    }

    /** As in {@code 86400:1234:10}: the seconds, and the two numbers of the hold. */
    public String text() {
        return ranFor.toSeconds() + ":" + hold.logIndex() + ":" + hold.rules();
    }

    /** Reads {@link #text}; empty if it is invalid. */
    public static Optional<UpgradeProgress> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new UpgradeProgress(
                        Duration.ofSeconds(Long.parseLong(parts.group(1))),
                        new UpgradeHold(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3)))))
                : Optional.empty();
    }
}
