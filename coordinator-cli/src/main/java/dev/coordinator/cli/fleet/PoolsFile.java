package dev.coordinator.cli.fleet;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.coordinator.client.Member;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.SpellingSuggestion;
import dev.coordinator.common.text.YamlParser;
import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.v1.PoolSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** File with the settings of pools, in YAML: its reader, which collects all mistakes, and its writer. */
final class PoolsFile implements YamlParser.Mistakes {

    private static final String POOLS = "pools";
    private static final String SHAPE =
            "a section with the name of each pool as a key, such as 'pools: {orders: {lease_ttl: 90s}}'";
    private static final String MILLIS = "_ms";

    /** With more mistakes than this, it is probably the wrong file. */
    private static final int MAX_SHOWN = 20;

    /** Names that every reader of YAML takes for text. */
    private static final Pattern PLAIN_NAME =
            Pattern.compile("(?!(?i:null|true|false|yes|no|on|off|y|n)$)[A-Za-z][A-Za-z0-9._/-]*");

    private static final Map<String, FieldDescriptor> SETTINGS = new LinkedHashMap<>();

    static {
        PoolSettings.getDescriptor().getFields().stream()
                .filter(FieldDescriptor::hasPresence)
                .forEach(field -> SETTINGS.put(key(field.getName()), field));
    }

    /**
     * Settings of one pool as the file has them.
     *
     * @param locations of each setting, by its key
     */
    record PoolEntry(String name, String location, PoolSettings settings, Map<String, String> locations) {}

    private final List<PoolEntry> entries = new ArrayList<>();
    private final List<String> suspected = new ArrayList<>();
    private final List<String> mistakes = new ArrayList<>();

    private PoolsFile() {}

    static PoolsFile parse(String name, String text) {
        PoolsFile file = new PoolsFile();
        YamlParser.parse(name, text, file).ifPresent(file::readRoot);
        return file;
    }

    List<PoolEntry> entries() {
        return entries;
    }

    /** One line for each mistake, with its location; empty if the file is valid. */
    List<String> mistakes() {
        return mistakes.isEmpty()
                ? List.of()
                : shown(Stream.concat(suspected.stream(), mistakes.stream())
                        .distinct()
                        .toList());
    }

    /** The first mistakes, and the number of the others. */
    static List<String> shown(List<String> all) {
        return all.size() <= MAX_SHOWN
                ? all
                : Stream.concat(all.stream().limit(MAX_SHOWN), Stream.of("and " + (all.size() - MAX_SHOWN) + " more"))
                        .toList();
    }

    @Override
    public void addAt(String location, String what) {
        mistakes.add(location + ": " + what);
    }

    @Override
    public void suspect(String location, String what) {
        suspected.add(location + ": " + what);
    }

    private void readRoot(YamlNode root) {
        if (!(root instanceof YamlNode.Mapping sections) || sections.entries().isEmpty()) {
            addAt(root.location(), "must have the key pools, " + SHAPE);
            return;
        }
        for (YamlNode.MappingEntry section : sections.entries()) {
            if (!section.name().equals(POOLS)) {
                addUnknown(section, section.name(), List.of(POOLS), "; indent each pool below the key pools");
                continue;
            }
            switch (section.value()) {
                case YamlNode.Mapping pools -> pools.entries().forEach(this::readPool);
                case YamlNode.Null _ -> {}
                case YamlNode.Scalar _, YamlNode.Sequence _ ->
                    addAt(
                            section.location(),
                            "pools: must be " + SHAPE + ", not "
                                    + section.value().description());
            }
        }
    }

    private void readPool(YamlNode.MappingEntry pool) {
        try {
            Member _ = Member.of(pool.name(), "any");
        } catch (IllegalArgumentException invalid) {
            addAt(pool.location(), String.valueOf(invalid.getMessage()));
        }
        if (!(pool.value() instanceof YamlNode.Mapping section)
                || section.entries().isEmpty()) {
            addAt(
                    pool.location(),
                    pool.name()
                            + ": must be a pool with at least one setting indented below it, such as 'lease_ttl: 90s'");
            return;
        }
        PoolSettings.Builder settings = PoolSettings.newBuilder();
        Map<String, String> locations = new HashMap<>();
        for (YamlNode.MappingEntry setting : section.entries()) {
            String key = setting.name().replace('-', '_'); // As the options of 'pool set' are spelled.
            String path = pool.name() + "." + setting.name();
            FieldDescriptor field = SETTINGS.get(key);
            if (field == null) {
                addUnknown(
                        setting, path, SETTINGS.keySet(), "; the settings are " + String.join(", ", SETTINGS.keySet()));
            } else if (locations.put(key, setting.location()) != null) {
                addAt(setting.location(), path + ": is set twice; remove one");
            } else {
                read(field, setting, path).ifPresent(value -> settings.setField(field, value));
            }
        }
        entries.add(new PoolEntry(pool.name(), pool.location(), settings.build(), locations));
    }

    private void addUnknown(YamlNode.MappingEntry entry, String path, Collection<String> known, String otherwise) {
        // Suggestions are slow, and the wrong file may have thousands of unknown keys.
        Optional<String> near =
                mistakes.size() < MAX_SHOWN ? SpellingSuggestion.of(entry.name(), known) : Optional.empty();
        addAt(
                entry.location(),
                path + ": unknown key"
                        + near.map(key -> "; did you mean " + key + "?").orElse(otherwise));
    }

    private Optional<?> read(FieldDescriptor field, YamlNode.MappingEntry setting, String path) {
        String text = setting.value() instanceof YamlNode.Scalar scalar
                ? scalar.text().strip()
                : "";
        Optional<?> value;
        String expected;
        if (field.getName().endsWith(MILLIS)) {
            value = DurationText.parse(text).map(Duration::toMillis);
            expected = "a duration with a unit, such as 500ms, 30s, 2m or 1h30m";
        } else if (field.getType() == FieldDescriptor.Type.BOOL) {
            value = switch (text.toLowerCase(Locale.ROOT)) {
                case "true", "yes", "on" -> Optional.of(true);
                case "false", "no", "off" -> Optional.of(false);
                default -> Optional.empty();
            };
            expected = "true or false";
        } else {
            value = text.matches("\\d{1,9}") ? Optional.of(Integer.valueOf(text)) : Optional.empty();
            expected = "a whole number";
        }
        if (value.isEmpty()) {
            addAt(
                    setting.location(),
                    path + ": must be " + expected + ", not " + setting.value().description());
        }
        return value;
    }

    /** The key of a field of the API: {@code lease_ttl} for {@code lease_ttl_ms}. */
    static String key(String field) {
        return field.endsWith(MILLIS) ? field.substring(0, field.length() - MILLIS.length()) : field;
    }

    /** The settings that have a value, by key, as a file has them. */
    static Map<String, String> values(PoolSettings settings) {
        Map<String, String> values = new LinkedHashMap<>();
        SETTINGS.forEach((key, field) -> {
            if (settings.hasField(field)) {
                Object value = settings.getField(field);
                values.put(
                        key,
                        value instanceof Long millis
                                ? DurationText.write(Duration.ofMillis(millis))
                                : value.toString());
            }
        });
        return values;
    }

    /** The lines of a file with these pools. */
    static List<String> write(Map<String, PoolSettings> pools) {
        List<String> lines = new ArrayList<>(List.of(pools.isEmpty() ? "pools: {}" : "pools:"));
        pools.forEach((name, settings) -> {
            lines.add("  " + (PLAIN_NAME.matcher(name).matches() ? name : '"' + name + '"') + ":");
            values(settings).forEach((key, value) -> lines.add("    " + key + ": " + value));
        });
        return lines;
    }
}
