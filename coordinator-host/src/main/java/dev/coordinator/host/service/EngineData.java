package dev.coordinator.host.service;

import com.google.common.primitives.Ints;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Part of what Docker prints as JSON, or Compose as YAML. A part that is missing, or has another shape, is empty. */
public final class EngineData {

    private final JsonElement value;

    private EngineData(JsonElement value) {
        this.value = value;
    }

    static EngineData ofJson(String text) throws IOException {
        try {
            return new EngineData(JsonParser.parseString(text));
        } catch (JsonParseException e) {
            throw new IOException("Docker responds in an unknown way", e);
        }
    }

    public static EngineData ofYaml(String text) throws IOException {
        try {
            return new EngineData(new Compose(LoadSettings.builder().build())
                    .composeString(text)
                    .map(EngineData::convert)
                    .orElse(JsonNull.INSTANCE));
        } catch (YamlEngineException e) {
            // Its message would quote the text, which may have passwords.
            throw new IOException("Compose describes the project in an unknown way", e);
        }
    }

    /** Scalars keep their text: Compose 1 writes the password 1e3 without quotes. */
    private static JsonElement convert(Node node) {
        return switch (node) {
            case MappingNode mapping -> {
                JsonObject object = new JsonObject();
                for (NodeTuple entry : mapping.getValue()) {
                    object.add(new EngineData(convert(entry.getKeyNode())).text(), convert(entry.getValueNode()));
                }
                yield object;
            }
            case SequenceNode sequence -> {
                JsonArray array = new JsonArray();
                sequence.getValue().forEach(item -> array.add(convert(item)));
                yield array;
            }
            case ScalarNode scalar
            when !scalar.getTag().equals(Tag.NULL) ->
                new JsonPrimitive(scalar.getValue().replace("$$", "$"));
            default -> JsonNull.INSTANCE;
        };
    }

    public EngineData at(String... path) {
        JsonElement part = value;
        for (String key : path) {
            part = part instanceof JsonObject object && object.has(key) ? object.get(key) : JsonNull.INSTANCE;
        }
        return new EngineData(part);
    }

    public boolean has(String... path) {
        return !at(path).value.isJsonNull();
    }

    public String text(String... path) {
        return at(path).value instanceof JsonPrimitive scalar ? scalar.getAsString() : "";
    }

    public boolean isTrue(String... path) {
        return Boolean.parseBoolean(text(path));
    }

    public int number(String... path) {
        return Objects.requireNonNullElse(Ints.tryParse(text(path)), 0);
    }

    public List<EngineData> items(String... path) {
        return at(path).value instanceof JsonArray array
                ? array.asList().stream().map(EngineData::new).toList()
                : List.of();
    }

    /** Sorted by their keys. */
    public Map<String, EngineData> entries(String... path) {
        Map<String, EngineData> entries = new TreeMap<>();
        if (at(path).value instanceof JsonObject object) {
            object.asMap().forEach((key, part) -> entries.put(key, new EngineData(part)));
        }
        return entries;
    }
}
