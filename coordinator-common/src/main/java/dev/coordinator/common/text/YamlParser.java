package dev.coordinator.common.text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Parses YAML into a tree with the location of each value.
 *
 * <p>Scalars stay text. The format of a key interprets them, so {@code 1e3} or {@code 0o17} have no surprising type.
 * Anchors and aliases are rejected: files of this size need none, and without them there are no loops. A comma at the
 * end of a line, as in JSON, is not part of the value.
 */
public final class YamlParser {

    private static final int MAX_DEPTH = 16;

    /** Replacement for bytes that are invalid in the file's encoding. */
    private static final char UNREADABLE = '\uFFFD';

    /** The start of a line up to a no-break space, unless that is in a comment. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("[^#\u00A0]*+\u00A0");

    private final String label;
    private final Mistakes mistakes;

    private YamlParser(String label, Mistakes mistakes) {
        this.label = label;
        this.mistakes = mistakes;
    }

    /** Receiver of the mistakes in a text. A location is {@code file:line:column}, or only the file. */
    public interface Mistakes {

        void addAt(String location, String what);

        /** Notes a probable cause of errors. It is shown before them, and is no error itself. */
        void suspect(String location, String what);
    }

    /**
     * Parses one document; empty if it is not valid YAML, which is reported. Anchors, aliases and duplicate keys are
     * errors.
     *
     * @param label the file or variable, to which line and column are added
     */
    public static Optional<YamlNode> parse(String label, String text, Mistakes mistakes) {
        suspectNoBreakSpace(label, text, mistakes);
        LoadSettings settings = LoadSettings.builder()
                .setLabel(label)
                .setAllowNonScalarKeys(true) // rejected below, with their location
                .build();
        try {
            if (isTooDeep(new Parse(settings).parseString(text))) {
                mistakes.addAt(label, "must not have more than " + MAX_DEPTH + " levels of lists and sections");
                return Optional.empty();
            }
            Optional<Node> root = new Compose(settings).composeString(text);
            return Optional.of(root.map(node -> new YamlParser(label, mistakes).convert("", node))
                    .orElseGet(() -> new YamlNode.Null(label)));
        } catch (MarkedYamlEngineException e) {
            String line =
                    e.getProblemMark().map(mark -> line(text, mark.getLine())).orElse("");
            mistakes.addAt(
                    place(label, e.getProblemMark()),
                    "is not valid YAML: " + YamlHint.in(line).orElseGet(() -> oneLine(e.getProblem())));
            return Optional.empty();
        } catch (ReaderException e) {
            mistakes.addAt(
                    placeOf(label, text, e.getCodePoint()),
                    "is not valid YAML: remove the invisible character U+%04X".formatted(e.getCodePoint()));
            return Optional.empty();
        } catch (YamlEngineException e) {
            mistakes.addAt(label, "is not valid YAML: " + oneLine(e.getMessage()));
            return Optional.empty();
        }
    }

    /**
     * To YAML, a no-break space is a letter. So it is valid in a value, and elsewhere causes errors that look wrong, often
     * in another line.
     */
    private static void suspectNoBreakSpace(String label, String text, Mistakes mistakes) {
        List<String> lines = text.lines().toList();
        for (int number = 0; number < lines.size(); number++) {
            Matcher found = NO_BREAK_SPACE.matcher(lines.get(number));
            if (found.lookingAt()) {
                mistakes.suspect(
                        label + ":" + (number + 1) + ":" + found.end(),
                        "replace this no-break space and any others, common in text copied from web pages, with spaces");
                return;
            }
        }
    }

    /** The library builds the tree recursively, so the depth is checked on its events, which are read one by one. */
    private static boolean isTooDeep(Iterable<Event> events) {
        int depth = 0;
        for (Event event : events) {
            if (event instanceof CollectionStartEvent && ++depth > MAX_DEPTH) {
                return true;
            }
            if (event instanceof CollectionEndEvent) {
                depth--;
            }
        }
        return false;
    }

    /** The place of a character's first occurrence. The library reports only its position in a buffer. */
    private static String placeOf(String label, String text, int codePoint) {
        List<String> linesUpToIt =
                text.substring(0, text.indexOf(codePoint) + 1).lines().toList();
        return linesUpToIt.isEmpty()
                ? label
                : label + ":" + linesUpToIt.size() + ":" + linesUpToIt.getLast().length();
    }

    private static String line(String text, int number) {
        return text.lines().skip(number).findFirst().orElse("");
    }

    private static String oneLine(@Nullable String message) {
        return String.valueOf(message).replaceAll("\\s+", " ").strip();
    }

    private YamlNode convert(String path, Node node) {
        String location = place(label, node.getStartMark());
        if (node.getAnchor().isPresent()) {
            mistakes.addAt(location, "anchors (&) and aliases (*) are not supported; write the value itself");
            return new YamlNode.Null(location);
        }
        return switch (node) {
            case MappingNode mapping -> new YamlNode.Mapping(entries(path, mapping), location);
            case SequenceNode sequence -> new YamlNode.Sequence(items(path, sequence), location);
            default ->
                node.getTag().equals(Tag.NULL) ? new YamlNode.Null(location) : scalar((ScalarNode) node, location);
        };
    }

    private YamlNode scalar(ScalarNode node, String location) {
        String text = node.getValue();
        if (!node.getTag().getValue().startsWith(Tag.PREFIX)) {
            mistakes.addAt(
                    location,
                    "tags such as " + QuotedText.of(node.getTag().getValue())
                            + " are not supported; write the value without a tag");
            return new YamlNode.Null(location);
        }
        requireReadable(text, location);
        boolean isPlain = node.getScalarStyle() == ScalarStyle.PLAIN;
        return new YamlNode.Scalar(
                isPlain && text.endsWith(",") ? text.substring(0, text.length() - 1) : text, location);
    }

    /** Only for keys and values: invalid characters in a comment do no harm. */
    private void requireReadable(String text, String location) {
        if (text.indexOf(UNREADABLE) >= 0) {
            mistakes.addAt(location, "contains a character that is not UTF-8; save the file as UTF-8");
        }
    }

    private List<YamlNode> items(String path, SequenceNode sequence) {
        List<YamlNode> items = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            items.add(convert(path + "[" + items.size() + "].", item));
        }
        return items;
    }

    private List<YamlNode.MappingEntry> entries(String path, MappingNode mapping) {
        List<YamlNode.MappingEntry> entries = new ArrayList<>();
        Map<String, Integer> lines = new HashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            String location = place(label, tuple.getKeyNode().getStartMark());
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                mistakes.addAt(location, "a key must be text, not a list or a section");
                continue;
            }
            String name = key.getValue();
            requireReadable(name, location);
            Integer first = lines.putIfAbsent(name, line(key));
            if (first != null) {
                mistakes.addAt(location, path + name + ": is set twice, first on line " + first + "; remove one");
            } else {
                String below = tuple.getValueNode() instanceof MappingNode ? path + name + "." : path + name;
                entries.add(new YamlNode.MappingEntry(name, location, convert(below, tuple.getValueNode())));
            }
        }
        return entries;
    }

    private static int line(Node node) {
        return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
    }

    private static String place(String label, Optional<Mark> mark) {
        return mark.map(m -> label + ":" + (m.getLine() + 1) + ":" + (m.getColumn() + 1))
                .orElse(label);
    }

    /** Explains common mistakes in YAML, for which the library's messages use terms of its own. */
    enum YamlHint {
        TAB("^ *\\t", "indent with spaces, not with a tab"),
        DOCUMENT("^---(\\s|$)", "a file has one document; remove this line with ---, and merge the parts"),
        FENCE("^\\s*```", "remove the line with ```"),
        ADDRESS(
                "(?<![\"'\\w])(\\[[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*(?:%\\w+)?](?::\\d+)?)",
                "an IPv6 address needs quotes: \"$1\""),
        STAR("(?:^|[\\s\\[,])(\\*[^\\s,\\]}]*)", "a value that begins with * needs quotes: \"$1\""),
        VARIABLE("\\$\\{[^}\"']*}(?![^\"']*[\"'])", "a value with ${...} needs quotes"),
        SPECIAL(
                "(?:^|:|-|\\[|,)\\s+[@`%&!|>]|\\[[@`%]",
                "a value that begins with a special character such as @ needs quotes"),
        COMMA("[]}]\\s*,\\s*$", "remove the comma at the end of the line, or close the bracket around it"),
        COLON("^[^{]*:\\s[^{]*:\\s", "a value with a colon and a space needs quotes");

        private final Pattern shape;
        private final String remedy;

        YamlHint(String shape, String remedy) {
            this.shape = Pattern.compile(shape);
            this.remedy = remedy;
        }

        /** The probable mistake in a line that is not valid YAML. */
        static Optional<String> in(String line) {
            for (YamlHint mistake : values()) {
                Matcher found = mistake.shape.matcher(line);
                if (found.find()) {
                    return Optional.of(
                            found.groupCount() == 0 ? mistake.remedy : mistake.remedy.replace("$1", found.group(1)));
                }
            }
            return Optional.empty();
        }
    }

    /**
     * Value of a key as it was written, not interpreted yet, with its location: {@code file:line:column}, a variable or
     * an option.
     */
    public sealed interface YamlNode {

        String location();

        /** Description for error messages. */
        String description();

        /** A single value, as text. */
        record Scalar(String text, String location) implements YamlNode {
            @Override
            public String description() {
                return QuotedText.of(text);
            }
        }

        /** A missing value, or {@code null}. */
        record Null(String location) implements YamlNode {
            @Override
            public String description() {
                return "nothing";
            }
        }

        /** A list of values, in the order written. */
        record Sequence(List<YamlNode> items, String location) implements YamlNode {
            public Sequence {
                items = List.copyOf(items);
            }

            @Override
            public String description() {
                return "a list";
            }
        }

        /** Keys with values, in the order written; no key occurs twice. */
        record Mapping(List<MappingEntry> entries, String location) implements YamlNode {
            public Mapping {
                entries = List.copyOf(entries);
            }

            @Override
            public String description() {
                return "a section of keys";
            }
        }

        /**
         * A key and its value.
         *
         * @param location location of the key, not of the value
         */
        record MappingEntry(String name, String location, YamlNode value) {}
    }
}
