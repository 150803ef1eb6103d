package dev.coordinator.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;

/** Case of clients/conformance, which every client must pass. */
record ConformanceCase(
        String name,
        JsonObject response,
        long progressDeadlineSeconds,
        long leaseTtlSeconds,
        boolean endsWithProcess,
        List<Long> supersedes,
        List<JsonObject> steps) {

    static JsonObject readTable() throws IOException {
        return JsonParser.parseString(Files.readString(Path.of("..", "clients", "conformance", "cases.json")))
                .getAsJsonObject();
    }

    static List<ConformanceCase> readAll() throws IOException {
        JsonObject table = readTable();
        JsonObject response = table.getAsJsonObject("response");
        return StreamSupport.stream(table.getAsJsonArray("cases").spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .map(each -> new ConformanceCase(
                        each.get("name").getAsString(),
                        response,
                        each.has("progressDeadline")
                                ? each.get("progressDeadline").getAsLong()
                                : 0,
                        each.has("leaseTtl") ? each.get("leaseTtl").getAsLong() : 0,
                        each.has("endsWithProcess"),
                        each.has("supersedes")
                                ? each.getAsJsonArray("supersedes").asList().stream()
                                        .map(JsonElement::getAsLong)
                                        .toList()
                                : List.of(),
                        StreamSupport.stream(each.getAsJsonArray("steps").spliterator(), false)
                                .map(JsonElement::getAsJsonObject)
                                .toList()))
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
