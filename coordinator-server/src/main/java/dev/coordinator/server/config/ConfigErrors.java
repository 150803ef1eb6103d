package dev.coordinator.server.config;

import static dev.coordinator.common.text.SpellingSuggestion.corrections;

import dev.coordinator.common.text.YamlParser;
import dev.coordinator.server.config.ConfigErrors.ConfigError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Collects the errors of a configuration with their locations, so that one start reports all of them. */
public final class ConfigErrors implements YamlParser.Mistakes {

    /** With more errors than this, it is probably the wrong file. */
    static final int MAX_SHOWN = 20;

    private final String file;
    private final List<ConfigError> found = new ArrayList<>();
    private final List<ConfigError> suspected = new ArrayList<>();
    private final Map<String, String> locations = new HashMap<>();
    private int count;

    /** @param file location of errors in keys that are not set */
    public ConfigErrors(String file) {
        this.file = file;
    }

    /** Sets the location for errors of {@code key}. */
    void setLocation(String key, String location) {
        locations.put(key, location);
    }

    /** Sets the location for errors of {@code key} to that of {@code other}. */
    void copyLocation(String key, String other) {
        setLocation(key, locations.getOrDefault(other, file));
    }

    void add(String key, String what) {
        addAt(locations.getOrDefault(key, file), key + ": " + what);
    }

    @Override
    public void addAt(String location, String what) {
        count++;
        if (count <= MAX_SHOWN) {
            found.add(new ConfigError(location, what));
        }
    }

    @Override
    public void suspect(String location, String what) {
        suspected.add(new ConfigError(location, what));
    }

    /**
     * Reports an unknown key, with a suggestion.
     *
     * @param prefix beginning of the message
     * @param name the key, in the form that {@code known} uses
     */
    public void addUnknown(String location, String prefix, String name, Collection<String> known) {
        // Suggestions are slow, and the wrong file may have thousands of unknown keys: skip those that are not shown.
        addAt(location, count < MAX_SHOWN ? prefix + KeySuggestion.unknown(name, known) : prefix);
    }

    /** Number of all errors, including those that are not shown. */
    int count() {
        return count;
    }

    public void throwIfAny() throws ConfigurationException {
        if (count == 0) {
            return;
        }
        List<ConfigError> shown = new ArrayList<>(suspected);
        shown.addAll(found);
        if (count > MAX_SHOWN) {
            shown.add(new ConfigError(file, "and " + (count - MAX_SHOWN) + " more errors; is this the right file?"));
        }
        throw new ConfigurationException(shown);
    }

    /** Suggests the key that was probably meant by a misspelled key, or by one in the wrong section. */
    static final class KeySuggestion {

        /** Names that other products use for the key {@code listen}. */
        private static final Pattern LISTEN = Pattern.compile("(?i)(.*[._])(port|address|addr|bind|host)");

        private KeySuggestion() {}

        /** Error message for the unknown key {@code name}, with the most similar one of {@code known}. */
        static String unknown(String name, Collection<String> known) {
            return "unknown key"
                    + find(name, known)
                            .map(near -> "; did you mean " + near + "?")
                            .orElse("");
        }

        static Optional<String> find(String name, Collection<String> known) {
            int bearable = Math.max(2, last(name).length() / 3);
            Matcher listen = LISTEN.matcher(name);
            return known.stream()
                    .filter(candidate -> listen.matches() && candidate.equalsIgnoreCase(listen.group(1) + "listen"))
                    .findFirst()
                    .or(() -> known.stream()
                            .min(Comparator.comparingInt(candidate -> distance(name, candidate)))
                            .filter(nearest -> distance(name, nearest) <= bearable));
        }

        /** A correct name in the wrong section counts as one wrong letter. */
        private static int distance(String written, String known) {
            return known.endsWith("_" + last(written))
                    ? 1
                    : Math.min(corrections(written, known), corrections(last(written), last(known)) + 1);
        }

        private static String last(String name) {
            return name.startsWith(EnvironmentSource.PREFIX)
                    ? name.substring(EnvironmentSource.PREFIX.length())
                    : name.substring(name.lastIndexOf('.') + 1);
        }
    }

    /**
     * Error in the configuration, ready to be printed.
     *
     * @param location {@code file:line:column}, the environment variable, or {@code --set}
     * @param what the key, the error, the limit and the value
     */
    public record ConfigError(String location, String what) {

        @Override
        public String toString() {
            return location + ": " + what;
        }
    }

    /**
     * The configuration, or a file that it names, can't be used. The message has one line for each error, ready to be
     * printed, and never contains a secret.
     */
    public static final class ConfigurationException extends IOException {

        private final transient List<ConfigError> configErrors;

        ConfigurationException(List<ConfigError> configErrors) {
            super(configErrors.stream().map(ConfigError::toString).collect(Collectors.joining("\n")));
            this.configErrors = List.copyOf(configErrors);
        }

        /** @param file name of the file, and of the key that names it */
        public ConfigurationException(Object file, String why) {
            this(List.of(new ConfigError(file.toString(), why)));
        }

        /** All errors, in the order in which they were found; never empty. */
        public List<ConfigError> errors() {
            return configErrors;
        }
    }
}
