package dev.coordinator.server.auth;

import dev.coordinator.common.text.QuotedText;
import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.config.ConfigErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Strict reader for one section of the access file: reports each mistake as a problem with its line. */
final class SectionReader {

    private final String path;
    private final YamlNode.Mapping written;
    private final ConfigErrors errors;

    /**
     * Creates a reader.
     *
     * @param path full name of the section; empty: the root
     * @param known the keys that it may have
     */
    SectionReader(String path, YamlNode.Mapping written, List<String> known, ConfigErrors errors) {
        this.path = path;
        this.written = written;
        this.errors = errors;
        for (YamlNode.MappingEntry entry : written.entries()) {
            if (!known.contains(entry.name())) {
                errors.addUnknown(entry.location(), fullName(entry.name()) + ": ", entry.name(), known);
            } else if (entry.value() instanceof YamlNode.Null) {
                // An empty value must be an error: an operator who meant to revoke a principal, or to limit a token,
                // must not believe that it is done.
                errors.addAt(entry.location(), fullName(entry.name()) + ": is empty; set a value or remove the key");
            }
        }
    }

    /** Returns the sections of the list at {@code key}; empty without the key. */
    List<SectionReader> sections(String key, int max, List<String> known) {
        List<SectionReader> sectionReaders = new ArrayList<>();
        for (YamlNode item : items(key, max)) {
            String name = fullName(key) + "[" + sectionReaders.size() + "]";
            if (item instanceof YamlNode.Mapping mapping) {
                sectionReaders.add(new SectionReader(name, mapping, known, errors));
            } else {
                errors.addAt(item.location(), name + ": must be a section of keys, not " + describe(item));
            }
        }
        return sectionReaders;
    }

    /** Parses each text of the list at {@code key}; reports those that are invalid. */
    <T> List<T> list(String key, int max, Function<String, T> meaning) {
        List<T> list = new ArrayList<>();
        for (YamlNode item : items(key, max)) {
            parse(fullName(key), item, meaning).ifPresent(list::add);
        }
        return list;
    }

    /** As {@link #list}, but requires at least one entry. */
    <T> List<T> nonEmptyList(String key, int max, Function<String, T> meaning) {
        if (!hasNoValue(key) && items(key, max).isEmpty()) {
            errors.addAt(written.location(), fullName(key) + ": must be a list with at least one entry");
        }
        return list(key, max, meaning);
    }

    /** Never shows the text itself: it may be a token that was written in place of its hash. */
    private static String describe(YamlNode value) {
        return value instanceof YamlNode.Scalar ? "a text" : value.description();
    }

    private List<YamlNode> items(String key, int max) {
        Optional<YamlNode> found = find(key);
        if (found.isEmpty()) {
            return List.of();
        }
        if (!(found.get() instanceof YamlNode.Sequence sequence)) {
            errors.addAt(found.get().location(), fullName(key) + ": must be a list, not " + describe(found.get()));
            return List.of();
        }
        if (sequence.items().size() > max) {
            errors.addAt(
                    sequence.location(),
                    fullName(key) + ": must have no more than " + max + " entries, not "
                            + sequence.items().size());
            return List.of();
        }
        return sequence.items();
    }

    <T> Optional<T> optional(String key, Function<String, T> meaning) {
        return find(key).flatMap(value -> parse(fullName(key), value, meaning));
    }

    <T> Optional<T> required(String key, Function<String, T> meaning) {
        requireKey(key);
        return optional(key, meaning);
    }

    boolean hasKey(String key) {
        return written.entries().stream().anyMatch(entry -> entry.name().equals(key));
    }

    private boolean hasNoValue(String key) {
        return hasKey(key) && find(key).isEmpty();
    }

    /** As {@link #required}, but never shows the value: it may be a secret that was written here by mistake. */
    <T> Optional<T> requiredSecret(String key, Function<String, T> meaning) {
        requireKey(key);
        return find(key).flatMap(value -> parse(fullName(key), value, meaning, false));
    }

    private void requireKey(String key) {
        if (!hasKey(key)) {
            errors.addAt(written.location(), fullName(key) + ": is required");
        }
    }

    private Optional<YamlNode> find(String key) {
        return written.entries().stream()
                .filter(entry -> entry.name().equals(key))
                .map(YamlNode.MappingEntry::value)
                .filter(value -> !(value instanceof YamlNode.Null))
                .findFirst();
    }

    private <T> Optional<T> parse(String name, YamlNode value, Function<String, T> meaning) {
        return parse(name, value, meaning, true);
    }

    private <T> Optional<T> parse(String name, YamlNode value, Function<String, T> meaning, boolean shown) {
        if (!(value instanceof YamlNode.Scalar scalar)) {
            errors.addAt(value.location(), name + ": must be a text, not " + value.description());
            return Optional.empty();
        }
        try {
            return Optional.of(meaning.apply(scalar.text()));
        } catch (IllegalArgumentException malformed) {
            String instead = shown ? ", not " + QuotedText.of(scalar.text()) : "";
            errors.addAt(value.location(), name + ": " + malformed.getMessage() + instead);
            return Optional.empty();
        }
    }

    /** Adds a problem that concerns the whole section. */
    void addProblem(String key, String what) {
        errors.addAt(find(key).map(YamlNode::location).orElse(written.location()), fullName(key) + ": " + what);
    }

    private String fullName(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }
}
