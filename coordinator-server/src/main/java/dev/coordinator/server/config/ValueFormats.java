package dev.coordinator.server.config;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.QuotedText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.common.text.SizeText;
import dev.coordinator.server.cluster.HostPort;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats of all kinds of values. */
final class ValueFormats {

    private static final String DURATION = "a duration such as 500ms, 30s, 2m or 1h";
    private static final String SIZE = "a size such as 64KiB or 8MiB";
    private static final String NUMBER = "a whole number ";
    private static final String ADDRESS = "host:port (IPv6 as \"[::1]:7400\", in quotes)";
    private static final Pattern DIGITS = Pattern.compile("-?\\d{1,10}");

    private ValueFormats() {}

    static ValueFormat<Duration> duration(Duration min, Duration max) {
        return range(DURATION, DurationText::parse, min, max, DurationText::write);
    }

    /** Size in bytes. */
    static ValueFormat<Long> size(long min, long max) {
        return range(SIZE, SizeText::parse, min, max, SizeText::write);
    }

    static ValueFormat<Integer> count(int min, int max) {
        return range(NUMBER + "from " + min + " to " + max, ValueFormats::wholeNumber, min, max, String::valueOf);
    }

    static ValueFormat<Boolean> flag() {
        return keywords("true or false", text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> Optional.of(true);
            case "false" -> Optional.of(false);
            default -> Optional.empty();
        });
    }

    static <E extends Enum<E>> ValueFormat<E> choice(Class<E> type) {
        String choices = Arrays.stream(type.getEnumConstants())
                .map(ValueFormats::keyword)
                .collect(Collectors.joining(" or "));
        return keywords(
                choices,
                text -> Arrays.stream(type.getEnumConstants())
                        .filter(each -> keyword(each).equalsIgnoreCase(text)
                                || (keyword(each).equals("off") && isOff(text))
                                || (keyword(each).equals("on") && text.equalsIgnoreCase("true")))
                        .findFirst());
    }

    static ValueFormat<HostPort> address() {
        return new ScalarFormat<>(
                ADDRESS, HostPort::parse, "host:port", _ -> true, HostPort::toString, HostPort::mistake);
    }

    /** Address, or {@code off}. */
    static ValueFormat<Optional<HostPort>> addressOrOff() {
        return new ScalarFormat<>(
                ADDRESS + ", or off",
                ValueFormats::addressOrOff,
                "host:port or off",
                _ -> true,
                address -> address.map(HostPort::toString).orElse("off"),
                HostPort::mistake);
    }

    private static Optional<Optional<HostPort>> addressOrOff(String text) {
        Optional<HostPort> address = HostPort.parse(text);
        return isOff(text) || address.isPresent() ? Optional.of(address) : Optional.empty();
    }

    /** Tools for YAML 1.1 convert {@code off} to {@code false}. */
    private static boolean isOff(String text) {
        return text.equalsIgnoreCase("off") || text.equalsIgnoreCase("false");
    }

    /** Host names, or {@code none}. */
    static ValueFormat<List<String>> hosts() {
        return new TextOrListFormat<>(new ScalarFormat<>(
                "host names without ports, separated by commas, or none",
                HostNameList::parse,
                "names or none",
                _ -> true,
                HostNameList::write));
    }

    static ValueFormat<RequiredPools> requiredPools() {
        return new TextOrListFormat<>(new ScalarFormat<>(
                "at most " + RequiredPools.MAX_PATTERNS
                        + " pool names, which may contain *, separated by commas, or none",
                RequiredPools::parse,
                "up to " + RequiredPools.MAX_PATTERNS + " names or none",
                _ -> true,
                RequiredPools::text));
    }

    /** Domain name, short enough to leave room for names below it. */
    static ValueFormat<String> domain() {
        String wanted = "a domain name of at most 100 characters";
        Pattern shape = Pattern.compile(
                "(?=.{1,100}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*");
        return new ScalarFormat<>(
                wanted,
                text -> Optional.of(text.toLowerCase(Locale.ROOT)),
                wanted,
                name -> shape.matcher(name).matches(),
                name -> name);
    }

    /** @param characters content of the brackets in a regular expression */
    static ScalarFormat<String> id(String characters) {
        String wanted = "1 to 64 characters of [" + characters + "]";
        Pattern shape = Pattern.compile("[" + characters + "]{1,64}");
        return new ScalarFormat<>(
                wanted, Optional::of, wanted, id -> shape.matcher(id).matches(), QuotedText::of);
    }

    static ValueFormat<SiteName> site() {
        return new ScalarFormat<>(SiteName.RULE, SiteName::parse, SiteName.RULE, _ -> true, SiteName::value);
    }

    /** Short text for people. */
    static ValueFormat<String> title() {
        String wanted = "1 to 64 printable characters";
        Pattern shape = Pattern.compile("\\P{C}{1,64}");
        return new ScalarFormat<>(
                wanted,
                Optional::of,
                wanted,
                text -> !text.isBlank() && shape.matcher(text).matches(),
                QuotedText::of);
    }

    static ValueFormat<Path> directory() {
        return path("a directory");
    }

    static ValueFormat<Path> file() {
        return path("a file");
    }

    static ValueFormat<Set<PosixFilePermission>> fileMode() {
        return new ScalarFormat<>(
                "three octal digits such as 660",
                FileMode::parse,
                "three octal digits",
                _ -> true,
                FileMode::write,
                FileMode::mistake);
    }

    private static ValueFormat<Path> path(String kind) {
        return new ScalarFormat<>(kind, PathText::parse, kind, _ -> true, Path::toString, PathText::mistake);
    }

    private static <T extends Comparable<T>> ValueFormat<T> range(
            String wanted, Function<String, Optional<T>> parse, T min, T max, Function<T, String> writing) {
        String limits = "from " + writing.apply(min) + " to " + writing.apply(max);
        return new ScalarFormat<>(
                wanted, parse, limits, value -> value.compareTo(min) >= 0 && value.compareTo(max) <= 0, writing);
    }

    private static <T> ValueFormat<T> keywords(String choices, Function<String, Optional<T>> parse) {
        return new ScalarFormat<>(choices, parse, choices, _ -> true, ValueFormats::keyword);
    }

    private static String keyword(Object value) {
        return value.toString().toLowerCase(Locale.ROOT);
    }

    private static Optional<Integer> wholeNumber(String text) {
        try {
            return DIGITS.matcher(text).matches() ? Optional.of(Integer.parseInt(text)) : Optional.empty();
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** List of host names as text: {@code console.example, coordinator.internal}, or {@code none}. */
    static final class HostNameList {

        private static final String NONE = "none";
        private static final int MAX_NAME = 253;
        private static final Pattern NAME = Pattern.compile("[a-z0-9_]([a-z0-9._-]*[a-z0-9_])?");

        private HostNameList() {}

        /** Returns the names in lower case; empty if {@code text} is anything else. */
        static Optional<List<String>> parse(String text) {
            if (text.equals(NONE)) {
                return Optional.of(List.of());
            }
            List<String> names = new ArrayList<>();
            for (String each :
                    text.toLowerCase(Locale.ROOT).replaceFirst(",\\s*$", "").split(",", -1)) {
                String name = HostPort.withoutLastDot(each.strip());
                if (name.length() > MAX_NAME || !NAME.matcher(name).matches()) {
                    return Optional.empty();
                }
                names.add(name);
            }
            return Optional.of(List.copyOf(names));
        }

        static String write(List<String> names) {
            return names.isEmpty() ? NONE : String.join(",", names);
        }
    }

    /**
     * Permissions of a socket in the notation of {@code chmod}: three octal digits, optionally after 0 or 0o.
     *
     * <p>Tools for YAML 1.1 convert {@code 0660} to its decimal value, 432, which {@code chmod} would take for other
     * permissions. So a mode without the leading zero must be plausible: the owner may write, and others have no
     * permission that the group lacks.
     */
    static final class FileMode {

        private static final Pattern OCTAL = Pattern.compile("(0o?)?[0-7]{3}");
        private static final Pattern DECIMAL = Pattern.compile("[1-9]\\d{1,2}");

        private FileMode() {}

        static Optional<Set<PosixFilePermission>> parse(String text) {
            boolean isMode = OCTAL.matcher(text).matches() && (text.startsWith("0") || isPlausible(text));
            return isMode
                    ? Optional.of(PosixFilePermissions.fromString(text.substring(text.length() - 3)
                            .chars()
                            .mapToObj(digit -> letters(digit - '0'))
                            .collect(Collectors.joining())))
                    : Optional.empty();
        }

        /** Explains why {@code text} is not a mode, if it is a common mistake. */
        static Optional<String> mistake(String text) {
            String octal = DECIMAL.matcher(text).matches() ? Integer.toOctalString(Integer.parseInt(text)) : "";
            if (octal.length() == 3 && isPlausible(octal)) {
                return Optional.of("this is 0" + octal + " converted to decimal, as some YAML tools do; write \"0"
                        + octal + "\" in quotes");
            }
            return OCTAL.matcher(text).matches()
                    ? Optional.of("it denies the owner write access, or gives others more permissions than the group;"
                            + " if this is intended, write 0"
                            + text)
                    : Optional.empty();
        }

        private static boolean isPlausible(String mode) {
            int owner = mode.charAt(0) - '0';
            int group = mode.charAt(1) - '0';
            int others = mode.charAt(2) - '0';
            return (owner & 2) != 0 && (others & ~group) == 0;
        }

        static String write(Set<PosixFilePermission> mode) {
            int bits = 0;
            for (char letter : PosixFilePermissions.toString(mode).toCharArray()) {
                bits = bits << 1 | (letter == '-' ? 0 : 1);
            }
            return String.format("%03o", bits);
        }

        private static String letters(int digit) {
            return ((digit & 4) == 0 ? "-" : "r") + ((digit & 2) == 0 ? "-" : "w") + ((digit & 1) == 0 ? "-" : "x");
        }
    }
}
