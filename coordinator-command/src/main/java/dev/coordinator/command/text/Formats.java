package dev.coordinator.command.text;

import com.google.protobuf.Timestamp;
import dev.coordinator.common.text.DurationText;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Formats of single values for people. Durations have their own class, {@link DurationText}. */
public final class Formats {

    private static final List<String> UNITS = List.of("", "KiB", "MiB", "GiB", "TiB", "PiB");

    private Formats() {}

    /**
     * {@code ROLE_REASON_ANOTHER_HOLDS} is "another holds". Empty for an unspecified value; "unrecognized" for a value
     * that is newer than this program.
     */
    public static String fromEnum(Enum<?> value) {
        String prefix = value.getDeclaringClass()
                        .getSimpleName()
                        .replaceAll("(?<=[a-z])(?=[A-Z])", "_")
                        .toUpperCase(Locale.ROOT)
                + "_";
        String name = value.name();
        String bare = name.startsWith(prefix) ? name.substring(prefix.length()) : name;
        return bare.equals("UNSPECIFIED") ? "" : bare.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** "1 node", "2 nodes". */
    public static String count(long number, String noun) {
        return number + " " + (number == 1 ? noun : noun + "s");
    }

    /** Like {@code 12.3 GiB}. */
    public static String bytes(long bytes) {
        double amount = bytes;
        int unit = 0;
        while (amount >= 1024 && unit < UNITS.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return unit == 0
                ? count(bytes, "byte")
                : String.format(Locale.ROOT, amount < 100 ? "%.1f %s" : "%.0f %s", amount, UNITS.get(unit));
    }

    /** Like {@code 2026-03-01T14:05:09}; empty if the time is not set. */
    public static String timestamp(Timestamp time, ZoneId zone) {
        if (time.equals(Timestamp.getDefaultInstance())) {
            return "";
        }
        return Instant.ofEpochSecond(time.getSeconds()).atZone(zone).format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
    }
}
