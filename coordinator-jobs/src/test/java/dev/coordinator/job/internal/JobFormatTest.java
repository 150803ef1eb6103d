package dev.coordinator.job.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The reader of job records that nodes and the Java client share. The Python recipe passes the same vectors. */
final class JobFormatTest {

    private static final String RUN = "[60,61,\"a\",0,\"ok\"]";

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

        String written = PastRuns.parse(text).addTo(record.orElseThrow(), "job/a", Map.of(), 0);
        JsonArray runs = JsonParser.parseString(written).getAsJsonObject().getAsJsonArray("runs");
        assertThat(runs).isEqualTo(vector.getAsJsonArray("runs"));
    }

    @Test
    void onlyAsManyRunsGiveWayAsAWriteNeedsAndTheLongestListFirst() {
        Map<String, String> stored = Map.of("job/a", record(10), "job/b", record(3));
        int free = SpareRoom.POOL_BYTES - ("job/a" + record(10) + "job/b" + record(3) + "c").length();

        assertThat(SpareRoom.reclaim(stored, cursor(free))).isEqualTo(cursor(free));
        assertThat(SpareRoom.reclaim(stored, cursor(free + 1)))
                .containsEntry("job/a", record(9))
                .containsOnlyKeys("c", "job/a");
        assertThat(SpareRoom.reclaim(stored, cursor(free + 9 * (RUN.length() + 1))))
                .containsEntry("job/a", record(2))
                .containsEntry("job/b", record(2));
    }

    @Test
    void nothingButTheHistoryOfValidRecordsGivesWay() {
        String bare = "{\"next\":120,\"colour\":\"red\"}";
        String ownData = "{\"next\":1,\"runs\":[\"mine\"]}";
        String noRecord = "{\"runs\":[" + RUN + "]}";
        Map<String, String> stored = Map.of("job/a", record(10), "job/b", ownData, "job/c", noRecord, "d", record(1));
        int free = SpareRoom.POOL_BYTES
                - ("job/a" + bare + "job/b" + ownData + "job/c" + noRecord + "d" + record(1) + "c").length();

        assertThat(SpareRoom.reclaim(stored, cursor(free)))
                .containsEntry("job/a", bare)
                .containsOnlyKeys("c", "job/a");
        assertThat(SpareRoom.reclaim(stored, cursor(free + 1))).isEqualTo(cursor(free + 1));
    }

    private static Map<String, String> cursor(int bytes) {
        return Map.of("c", "x".repeat(bytes));
    }

    private static String record(int runs) {
        return "{\"next\":120,\"colour\":\"red\",\"failed\":1,\"failedAt\":9,\"runs\":["
                + String.join(",", Collections.nCopies(runs, RUN)) + "]}";
    }
}
