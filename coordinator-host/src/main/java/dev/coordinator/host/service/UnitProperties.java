package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Properties of a unit as systemd has loaded it, which may differ from its files. */
public final class UnitProperties {

    private static final Pattern TIME_PART = Pattern.compile("([0-9.]+)(us|ms|s|min|h|d|w|month|y)\\b");

    private static final Map<String, Duration> TIME_UNITS = Map.of(
            "us", Duration.ofNanos(1000),
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "min", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1),
            "w", Duration.ofDays(7),
            "month", Duration.ofDays(30),
            "y", Duration.ofDays(365));

    private final ListMultimap<String, String> values;

    private UnitProperties(String shown) {
        ImmutableListMultimap.Builder<String, String> builder = ImmutableListMultimap.builder();
        shown.lines()
                .map(line -> Splitter.on('=').limit(2).splitToList(line))
                .filter(parts -> parts.size() == 2)
                .forEach(parts -> builder.put(parts.get(0), parts.get(1)));
        values = builder.build();
    }

    public static UnitProperties of(HostCommands commands, String unit, String... names) throws IOException {
        return new UnitProperties(
                commands.run("systemctl", "show", "--property=" + String.join(",", names), "--", unit));
    }

    /** Like {@link #of}, for a unit of the user's own systemd, which {@code systemctl} finds in that folder. */
    public static UnitProperties ofUserUnit(HostCommands commands, String runtimeFolder, String unit, String... names)
            throws IOException {
        String properties = "--property=" + String.join(",", names);
        return new UnitProperties(commands.run(
                "env", "XDG_RUNTIME_DIR=" + runtimeFolder, "systemctl", "--user", "show", properties, "--", unit));
    }

    /** Properties of systemd itself. */
    static UnitProperties ofManager(HostCommands commands, String... names) throws IOException {
        return new UnitProperties(commands.run("systemctl", "show", "--property=" + String.join(",", names)));
    }

    /** Returns an empty text if the property is missing. A list of commands has one line for each. */
    public String get(String name) {
        return String.join("\n", values.get(name));
    }

    public boolean is(String name, String... oneOf) {
        return List.of(oneOf).contains(get(name));
    }

    /** Returns 0 if the property is missing. */
    int count(String name) {
        return Objects.requireNonNullElse(Ints.tryParse(get(name)), 0);
    }

    /** Reads a property whose name ends with {@code TimestampMonotonic}. Returns 0 if that has never happened. */
    long timestamp(String name) {
        return Objects.requireNonNullElse(Longs.tryParse(get(name)), 0L);
    }

    /** The words of all these properties. systemctl quotes a word that has a backslash, as in the name of a mount. */
    public List<String> words(String... names) {
        return Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(Stream.of(names).map(this::get).collect(Collectors.joining(" ")))
                .map(word -> word.matches("\".*\"")
                        ? word.substring(1, word.length() - 1).replace("\\\\", "\\")
                        : word)
                .toList();
    }

    /** Reads a time such as {@code 1min 30s}. Returns empty for {@code infinity}. */
    public Optional<Duration> time(String name) {
        return TIME_PART
                .matcher(get(name))
                .results()
                .map(part -> Duration.ofMillis(Math.round(Double.parseDouble(part.group(1))
                        * TIME_UNITS.getOrDefault(part.group(2), Duration.ZERO).toMillis())))
                .reduce(Duration::plus);
    }
}
