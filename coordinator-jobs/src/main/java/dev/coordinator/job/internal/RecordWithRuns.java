package dev.coordinator.job.internal;

import com.google.gson.JsonObject;
import java.util.Optional;

/** Both parts of a job's checkpoint, from one pass over its text. */
public record RecordWithRuns(JobRecord record, PastRuns history) {

    /** Returns nothing if the text is not a record. */
    public static Optional<RecordWithRuns> parse(String text) {
        return JobJson.ifValid(() -> {
            JsonObject json = JobJson.object(text);
            return new RecordWithRuns(JobRecord.of(json), PastRuns.of(json));
        });
    }
}
