package dev.coordinator.command.text;

import java.util.ArrayList;
import java.util.List;

/** List of names and values, one per line, with aligned values. Entries without a value are omitted. */
public final class KeyValueList {

    private record KeyValue(String name, String value, Style style) {}

    private final List<KeyValue> entries = new ArrayList<>();

    public KeyValueList add(String name, String value) {
        return add(name, value, Style.PLAIN);
    }

    public KeyValueList add(String name, String value, Style style) {
        if (!value.isEmpty()) {
            entries.add(new KeyValue(name, SanitizedText.of(value), style));
        }
        return this;
    }

    /** All lines, without line breaks. */
    public List<String> lines(TextLayout layout) {
        int names = entries.stream()
                        .mapToInt(entry -> TextWidth.of(entry.name()))
                        .max()
                        .orElse(0)
                + 2;
        return entries.stream()
                .flatMap(entry ->
                        layout.hanging(TextWidth.pad(entry.name(), names), entry.value(), entry.style()).stream())
                .toList();
    }
}
