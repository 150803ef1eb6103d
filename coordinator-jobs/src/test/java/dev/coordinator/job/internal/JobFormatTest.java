package dev.coordinator.job.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The reader of job records that nodes and the Java client share. */
final class JobFormatTest {

    static Stream<Named<JsonObject>> vectors() throws IOException {
        String text = Files.readString(Path.of("..", "clients", "conformance", "job-records.json"));
        return JsonParser.parseString(text).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(vector -> Named.of(vector.get("name").getAsString(), vector));
    }

    @ParameterizedTest
    @MethodSource("vectors")
    void recordIsReadAndWrittenAsItsVectorSays(JsonObject vector) {
        String text = vector.get("text").getAsString();
        Optional<JobRecord> record = JobRecord.parse(text);
        if (vector.get("record").isJsonNull()) {
            assertThat(record).isEmpty();
            return;
        }
        assertThat(JsonParser.parseString(record.orElseThrow().toJson())).isEqualTo(vector.get("record"));

        String written = PastRuns.parse(text).addTo(record.orElseThrow(), 0);
        JsonArray runs = JsonParser.parseString(written).getAsJsonObject().getAsJsonArray("runs");
        assertThat(runs).isEqualTo(vector.getAsJsonArray("runs"));
    }
}
