package dev.coordinator.system.compatibility;

import java.util.List;
import java.util.regex.Pattern;

/** What a program has printed. */
record ProgramOutput(String text) {

    private static final Pattern EVENT = Pattern.compile("EVENT (-?[0-9]+) (.*)");

    /** Line that the program itself has printed, with the time of a monotonic clock. */
    record Event(long millis, String text) {}

    List<Event> timedEvents() {
        return EVENT.matcher(text)
                .results()
                .map(line -> new Event(Long.parseLong(line.group(1)), line.group(2)))
                .toList();
    }

    List<String> events() {
        return timedEvents().stream().map(Event::text).toList();
    }

    /** Returns the times of the events that begin with this text. */
    List<Long> times(String prefix) {
        return timedEvents().stream()
                .filter(event -> event.text().startsWith(prefix))
                .map(Event::millis)
                .toList();
    }
}
