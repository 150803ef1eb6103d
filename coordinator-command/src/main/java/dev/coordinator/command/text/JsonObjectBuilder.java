package dev.coordinator.command.text;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Values;
import java.util.Collection;
import java.util.List;

/** Builder of JSON objects for output. Integers are strings, as in all JSON of the API. */
public final class JsonObjectBuilder {

    private final Struct.Builder object = Struct.newBuilder();

    public JsonObjectBuilder with(String name, Value value) {
        object.putFields(name, value);
        return this;
    }

    public JsonObjectBuilder with(String name, String text) {
        return with(name, Values.of(text));
    }

    public JsonObjectBuilder with(String name, boolean value) {
        return with(name, Values.of(value));
    }

    public JsonObjectBuilder with(String name, long number) {
        return with(name, Long.toUnsignedString(number));
    }

    public JsonObjectBuilder with(String name, Struct value) {
        return with(name, Values.of(value));
    }

    public JsonObjectBuilder with(String name, List<Struct> values) {
        return with(name, Values.of(values.stream().map(Values::of).toList()));
    }

    public JsonObjectBuilder withTexts(String name, Collection<?> texts) {
        return with(
                name,
                Values.of(texts.stream().map(text -> Values.of(text.toString())).toList()));
    }

    public Struct build() {
        return object.build();
    }
}
