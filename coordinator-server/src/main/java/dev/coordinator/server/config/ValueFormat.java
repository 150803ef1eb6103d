package dev.coordinator.server.config;

import dev.coordinator.server.config.YamlParser.YamlNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Format of a key's values: how they are written, and which are allowed. */
interface ValueFormat<T> {

    /** Parses the value; empty if it is invalid, which is reported. */
    Optional<T> parse(String key, YamlNode value, ConfigErrors configErrors);

    /** Description of the allowed values for the documentation: {@code 200ms to 30s}. */
    String limits();

    /** Formats the value as in the file. */
    String write(T value);

    /**
     * List of distinct values of one format.
     *
     * @param what plural noun for the values in messages: {@code files}
     */
    record ListFormat<T>(ValueFormat<T> item, String what, int min, int max) implements ValueFormat<List<T>> {

        @Override
        public Optional<List<T>> parse(String key, YamlNode value, ConfigErrors configErrors) {
            if (!(value instanceof YamlNode.Sequence list)) {
                configErrors.add(key, "must be a list of " + limits() + ", not " + value.description());
                return Optional.empty();
            }
            int before = configErrors.count();
            List<T> items = new ArrayList<>();
            for (int i = 0; i < list.items().size(); i++) {
                String path = key + "[" + i + "]";
                configErrors.setLocation(path, list.items().get(i).location());
                item.parse(path, list.items().get(i), configErrors).ifPresent(items::add);
            }
            if (configErrors.count() == before) {
                violation(items).ifPresent(why -> configErrors.add(key, why));
            }
            return configErrors.count() == before ? Optional.of(items) : Optional.empty();
        }

        Optional<String> violation(List<T> value) {
            if (value.size() < min || value.size() > max) {
                return Optional.of("must list " + limits() + ", not " + value.size());
            }
            return value.stream().distinct().count() < value.size()
                    ? Optional.of("contains a value twice; remove one")
                    : Optional.empty();
        }

        @Override
        public String limits() {
            return min + " to " + max + " " + what;
        }

        @Override
        public String write(List<T> value) {
            return value.stream().map(item::write).toList().toString();
        }
    }

    /**
     * Format of values that are a single scalar.
     *
     * @param wanted continues "must be" for text that cannot be parsed
     * @param limits continues "must be" for a parsed value that is not allowed
     * @param cause explains why text cannot be parsed, if it is a common mistake
     */
    record ScalarFormat<T>(
            String wanted,
            Function<String, Optional<T>> parse,
            String limits,
            Predicate<T> allowed,
            Function<T, String> writing,
            Function<String, Optional<String>> cause)
            implements ValueFormat<T> {

        ScalarFormat(
                String wanted,
                Function<String, Optional<T>> parse,
                String limits,
                Predicate<T> allowed,
                Function<T, String> writing) {
            this(wanted, parse, limits, allowed, writing, text -> Optional.empty());
        }

        @Override
        public Optional<T> parse(String key, YamlNode value, ConfigErrors configErrors) {
            Optional<T> parsed =
                    value instanceof YamlNode.Scalar scalar ? parse.apply(scalar.text()) : Optional.empty();
            Optional<String> refusal = parsed.isEmpty()
                    ? Optional.of("must be " + wanted + ", not " + value.description() + explained(value))
                    : violation(parsed.get());
            refusal.ifPresent(why -> configErrors.add(key, why));
            return refusal.isPresent() ? Optional.empty() : parsed;
        }

        private String explained(YamlNode value) {
            return value instanceof YamlNode.Scalar scalar
                    ? cause.apply(scalar.text()).map(why -> ": " + why).orElse("")
                    : "";
        }

        Optional<String> violation(T value) {
            return allowed.test(value) ? Optional.empty() : Optional.of("must be " + limits + ", not " + write(value));
        }

        @Override
        public String write(T value) {
            return writing.apply(value);
        }
    }

    /** Format of several values in one text, separated by commas, or in a list. */
    record TextOrListFormat<T>(ValueFormat<T> text) implements ValueFormat<T> {

        @Override
        public Optional<T> parse(String key, YamlNode value, ConfigErrors configErrors) {
            if (value instanceof YamlNode.Sequence list
                    && list.items().stream().allMatch(YamlNode.Scalar.class::isInstance)
                    && !list.items().isEmpty()) {
                return text.parse(key, new YamlNode.Scalar(joined(list.items()), list.location()), configErrors);
            }
            return text.parse(key, value, configErrors);
        }

        private static String joined(List<YamlNode> items) {
            return items.stream().map(item -> ((YamlNode.Scalar) item).text()).collect(Collectors.joining(", "));
        }

        @Override
        public String limits() {
            return text.limits();
        }

        @Override
        public String write(T value) {
            return text.write(value);
        }
    }

    /** Reads the keys of one item of a list, such as {@code cluster.nodes[0]}. */
    static final class ListItemReader {

        private final String key;
        private final String has;
        private final Map<String, YamlNode> fields = new HashMap<>();
        private final ConfigErrors configErrors;

        private ListItemReader(String key, String has, ConfigErrors configErrors) {
            this.key = key;
            this.has = has;
            this.configErrors = configErrors;
        }

        /**
         * Reads the item {@code value}; empty if it is not a section. Reports that, and each unknown key.
         *
         * @param what name of an item in messages: {@code a node}
         * @param shown notation of an item: {@code {id, raft, api}}
         */
        static Optional<ListItemReader> of(
                String key, YamlNode value, String what, String shown, List<String> names, ConfigErrors configErrors) {
            configErrors.setLocation(key, value.location());
            if (!(value instanceof YamlNode.Mapping mapping)) {
                configErrors.add(key, "must be " + shown + ", not " + value.description());
                return Optional.empty();
            }
            ListItemReader read = new ListItemReader(key, what + " has " + String.join(", ", names), configErrors);
            for (YamlNode.MappingEntry entry : mapping.entries()) {
                if (names.contains(entry.name())) {
                    read.fields.put(entry.name(), entry.value());
                } else {
                    configErrors.addAt(entry.location(), key + "." + entry.name() + ": unknown key; " + read.has);
                }
            }
            return Optional.of(read);
        }

        /** Empty if the key is missing or its value is not allowed, which is reported. */
        <T> Optional<T> required(String name, ValueFormat<T> valueFormat) {
            if (!fields.containsKey(name)) {
                configErrors.add(key, "has no " + name + "; " + has);
            }
            return optional(name, valueFormat);
        }

        /** Empty if the key is missing, or if its value is not allowed, which is reported. */
        <T> Optional<T> optional(String name, ValueFormat<T> valueFormat) {
            YamlNode value = fields.get(name);
            if (value == null) {
                return Optional.empty();
            }
            String path = key + "." + name;
            configErrors.setLocation(path, value.location());
            return valueFormat.parse(path, value, configErrors);
        }

        /** Reports an error in a key that was read. */
        void refuse(String name, String why) {
            configErrors.add(key + "." + name, why);
        }
    }
}
