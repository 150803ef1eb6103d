package dev.coordinator.cli.daemon.install;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The variables of a unit, in the format of systemd's {@code EnvironmentFile=}. */
final class UnitSettings {

    static final String POOL = "COORDINATOR_POOL";

    /** The first line of a file that may be replaced and removed. */
    static final String HEADER = "# Written by coordctl install, which replaces this file when it is run again.\n";

    private static final Pattern PLAIN = Pattern.compile("[\\w./:@=,+%-]+");

    private final Map<String, String> values = new LinkedHashMap<>();

    UnitSettings set(String name, String value) {
        values.put(name, value);
        return this;
    }

    /** For a variable that the unit writes without braces. systemd then splits it into words, and removes their quotes. */
    UnitSettings setWords(String name, List<String> words) {
        return set(
                name, words.stream().map(word -> quoted(word, '\'', "['\\\\]")).collect(Collectors.joining(" ")));
    }

    String text() {
        StringBuilder text = new StringBuilder(HEADER);
        values.forEach((name, value) -> text.append(line(name, value)).append('\n'));
        return text.toString();
    }

    static String line(String name, String value) {
        return name + "=" + quoted(value, '"', "[\"\\\\$`]");
    }

    /** Returns the line that names the pool. */
    static Optional<String> poolLineOf(String text) {
        return text.lines().filter(line -> line.startsWith(POOL + "=")).findFirst();
    }

    private static String quoted(String text, char quote, String special) {
        return PLAIN.matcher(text).matches() ? text : quote + text.replaceAll(special, "\\\\$0") + quote;
    }
}
