package dev.coordinator.server.config;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Paths as text. {@code ~/} is replaced by the home directory of the user that runs the node; nothing else is expanded.
 */
public final class PathText {

    private static final Pattern VARIABLE = Pattern.compile("(^|.*/)\\$(\\{|\\(|[A-Za-z_]).*|.*\\$\\{.*");
    private static final Pattern NO_FILE = Pattern.compile("(?i)none|off|no|false|null|true|yes|on|-");
    private static final Pattern URL = Pattern.compile("[A-Za-z]+:/.*");
    private static final Pattern WINDOWS = Pattern.compile("[A-Za-z]:\\\\.*|\\\\\\\\.*");

    private PathText() {}

    /** Empty if {@code text} is not a path; {@link #mistake} explains why. */
    public static Optional<Path> parse(String text) {
        if (text.isBlank() || mistake(text).isPresent()) {
            return Optional.empty();
        }
        return text.equals("~") || text.startsWith("~/")
                ? home().map(home -> home.resolve(text.substring(Math.min(2, text.length()))))
                : Optional.of(Path.of(text));
    }

    /**
     * Explains why {@code text} is rejected, if that is not obvious. Without this check, a directory with exactly that
     * name would be created.
     */
    public static Optional<String> mistake(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            return Optional.of("it contains a control character, perhaps a Windows line ending");
        }
        if (isInvisible(text.codePointAt(0)) || isInvisible(text.codePointBefore(text.length()))) {
            return Optional.of("it begins or ends with a space or an invisible character");
        }
        if (text.length() > 1 && "\"'".indexOf(text.charAt(0)) >= 0 && text.endsWith(text.substring(0, 1))) {
            return Optional.of("it has quotes inside quotes; remove one pair");
        }
        if (NO_FILE.matcher(text).matches()) {
            return Optional.of("to have none, remove the key; for a file of that name, write ./" + text);
        }
        if (VARIABLE.matcher(text).matches()) {
            return Optional.of("variables are not expanded; write the whole path");
        }
        if (text.startsWith("~") && (!text.matches("~(/.*)?") || home().isEmpty())) {
            return Optional.of("only ~/ is expanded, to the home directory of this user; write the whole path");
        }
        if (URL.matcher(text).matches() || WINDOWS.matcher(text).matches()) {
            return Optional.of("write a local path, such as /var/lib/coordinator");
        }
        return unencodable(text).or(() -> literal(text));
    }

    private static boolean isInvisible(int character) {
        return Character.isWhitespace(character)
                || Character.isSpaceChar(character)
                || Character.getType(character) == Character.FORMAT;
    }

    /** The first release created a directory with the name ~, which may still contain a node's data. */
    private static Optional<String> literal(String text) {
        return text.startsWith("~/") && Files.exists(Path.of(text))
                ? Optional.of("it is ambiguous, because an earlier release has created "
                        + Path.of(text).toAbsolutePath()
                        + "; move that to your home directory, or write its whole path")
                : Optional.empty();
    }

    private static Optional<String> unencodable(String text) {
        try {
            var _ = Path.of(text);
            return Optional.empty();
        } catch (InvalidPathException _) {
            return Optional.of("the locale of this process does not support these characters; set LC_ALL=C.UTF-8");
        }
    }

    private static Optional<Path> home() {
        return Stream.of(System.getenv("HOME"), System.getProperty("user.home"))
                .filter(home -> home != null && home.startsWith("/"))
                .findFirst()
                .map(Path::of);
    }
}
