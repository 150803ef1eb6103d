package dev.coordinator.host.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The line of a crontab that does what a timer does, as a suggestion for people. */
final class TimerAsCrontab {

    private static final String UNKNOWN_SCHEDULE = "MINUTE HOUR DAY MONTH WEEKDAY";

    /** In the form to which systemd normalizes it, for each year, on the full minute, and in the zone of the host. */
    private static final Pattern CALENDAR = Pattern.compile(
            "\\{ OnCalendar=(?:([A-Za-z,.]+) )?\\*-([\\d*,./]+)-([\\d*,./]+) ([\\d*,./]+):([\\d*,./]+):00 ;[^\\n]*");

    private static final Pattern INTERVAL = Pattern.compile("OnUnit(?:Active|Inactive)USec=(\\d{1,2})(min|h) ;");
    private static final String START = "ExecStart=";

    private TimerAsCrontab() {}

    /** @param service the text of its unit and its drop-ins */
    static String line(UnitProperties timer, String service) {
        return ofCalendar(timer.get("TimersCalendar"))
                        .or(() -> ofInterval(timer.get("TimersMonotonic")))
                        .orElse(UNKNOWN_SCHEDULE)
                + " " + command(service);
    }

    /** With both a day and a weekday, systemd needs both to match, and cron only one. */
    private static Optional<String> ofCalendar(String calendar) {
        Matcher parts = CALENDAR.matcher(calendar);
        if (!parts.matches() || (parts.group(1) != null && !parts.group(3).equals("*"))) {
            return Optional.empty();
        }
        String weekdays =
                parts.group(1) == null ? "*" : parts.group(1).replace("..", "-").replace("-Sun", "-7");
        return Optional.of(String.join(
                " ",
                field(parts.group(5), 59),
                field(parts.group(4), 23),
                field(parts.group(3), 31),
                field(parts.group(2), 12),
                weekdays));
    }

    private static String field(String values, int last) {
        return values.replaceAll("\\b0(\\d)", "$1")
                .replaceAll("(^|,)(\\d+)/", "$1$2-" + last + "/")
                .replace("..", "-");
    }

    private static Optional<String> ofInterval(String intervals) {
        Matcher interval = INTERVAL.matcher(intervals);
        if (!interval.find()) {
            return Optional.empty();
        }
        int step = Integer.parseInt(interval.group(1));
        boolean isMinutes = interval.group(2).equals("min");
        if (step == 0 || (isMinutes ? 60 : 24) % step != 0) {
            return Optional.empty();
        }
        return Optional.of(isMinutes ? "*/" + step + " * * * *" : "0 */" + step + " * * *");
    }

    private static String command(String service) {
        List<String> commands = new ArrayList<>();
        for (String line :
                service.replace("\\\n", " ").lines().map(String::strip).toList()) {
            if (line.equals(START)) {
                commands.clear();
            } else if (line.startsWith(START)) {
                commands.add(line.substring(START.length())
                        .replaceFirst("^[-+!:@]+", "")
                        .replace("$$", "$")
                        .replace("%%", "\\%"));
            }
        }
        return commands.isEmpty() ? "COMMAND" : String.join(" && ", commands);
    }
}
