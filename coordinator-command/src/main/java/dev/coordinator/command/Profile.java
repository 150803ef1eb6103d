package dev.coordinator.command;

import com.google.common.base.CharMatcher;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.common.text.SpellingSuggestion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Named set of options in a file: {@code key = value} lines below {@code [name]}. Lines above the first name belong to
 * the profile "default". Empty lines and lines that begin with {@code #} are ignored.
 */
record Profile(Map<String, OptionValue> optionValues) {

    static final String DEFAULT = "default";

    static final String ENDPOINTS = "endpoints";
    static final String CA = "ca";
    static final String CERT = "cert";
    static final String KEY = "key";
    static final String TOKEN_FILE = "token-file";
    static final String TIMEOUT = "timeout";
    static final String OUTPUT = "output";
    private static final List<String> KEYS = List.of(ENDPOINTS, CA, CERT, KEY, TOKEN_FILE, TIMEOUT, OUTPUT);

    static final Profile EMPTY = new Profile(Map.of());

    /** Replacement for bytes that are invalid in the file's encoding. */
    private static final char UNREADABLE = '\uFFFD';

    /** Includes non-breaking and zero-width spaces, which text copied from a web page contains. */
    private static final CharMatcher SPACES = CharMatcher.forPredicate(
            each -> Character.isWhitespace(each) || Character.isSpaceChar(each) || each == '\u200B');

    /**
     * Value as the user wrote it, and where it was set.
     *
     * @param source for messages: {@code --timeout}, {@code COORDCTL_ENDPOINTS}, {@code ~/.config/coordctl/config:3}
     */
    record OptionValue(String value, String source) {}

    Optional<OptionValue> setting(String key) {
        return Optional.ofNullable(optionValues.get(key));
    }

    /**
     * Reads one profile. If there is no file, "default" is empty.
     *
     * @throws UsageException if there is no such profile, or if any line of the file is invalid
     */
    static Profile read(Path path, String name) {
        Map<String, Map<String, OptionValue>> profiles = new HashMap<>(Map.of(DEFAULT, Map.of()));
        if (Files.exists(path)) {
            parse(path, profiles);
        }
        Map<String, OptionValue> optionValues = profiles.get(name);
        if (optionValues == null) {
            throw new UsageException("There is no profile '" + name + "' in " + path + ".");
        }
        return new Profile(optionValues);
    }

    private static void parse(Path path, Map<String, Map<String, OptionValue>> profiles) {
        Map<String, OptionValue> profile = new HashMap<>();
        profiles.put(DEFAULT, profile);
        int number = 0;
        for (String line : lines(path)) {
            number++;
            String text = SPACES.trimFrom(line);
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            if (isUnreadable(text)) {
                throw new UsageException(path + ":" + number + ": the file is not in UTF-8. Save it as UTF-8.");
            }
            if (text.startsWith("[") && text.endsWith("]")) {
                String name = text.substring(1, text.length() - 1).strip();
                profile = profiles.computeIfAbsent(name, _ -> new HashMap<>());
            } else {
                set(profile, text, path + ":" + number);
            }
        }
    }

    private static void set(Map<String, OptionValue> profile, String text, String source) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw new UsageException(source + ": expected 'key = value' or '[profile]'.");
        }
        String key = SPACES.trimFrom(text.substring(0, equals));
        if (!KEYS.contains(key)) {
            throw new UsageException(source + ": unknown key '" + key + "'"
                    + SpellingSuggestion.of(key, KEYS)
                            .map(near -> "; did you mean '" + near + "'?")
                            .orElse("; valid keys: " + String.join(", ", KEYS) + "."));
        }
        OptionValue optionValue = new OptionValue(unquoted(text.substring(equals + 1)), source);
        if (profile.put(key, optionValue) != null) {
            throw new UsageException(source + ": '" + key + "' is set twice.");
        }
    }

    private static List<String> lines(Path path) {
        try {
            return TextFiles.read(path).lines().toList();
        } catch (IOException e) {
            throw new UsageException(e.getMessage() + ".");
        }
    }

    /** Whether a decoded text contains bytes that were invalid in its encoding. */
    private static boolean isUnreadable(String text) {
        return text.indexOf(UNREADABLE) >= 0;
    }

    /** A value without surrounding spaces and quotes, as in shells and YAML. */
    static String unquoted(String value) {
        String bare = SPACES.trimFrom(value);
        int last = bare.length() - 1;
        boolean isQuoted = last > 0 && bare.charAt(0) == bare.charAt(last) && "\"'".indexOf(bare.charAt(0)) >= 0;
        return isQuoted ? bare.substring(1, last) : bare;
    }
}
