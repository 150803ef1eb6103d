package dev.coordinator.job.internal;

import static dev.coordinator.job.internal.JobJson.MAX_NUMBER;
import static dev.coordinator.job.internal.JobJson.MAX_TIME;
import static dev.coordinator.job.internal.JobJson.ifValid;
import static dev.coordinator.job.internal.JobJson.number;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.JobRecord.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The part of a job's record that only informs operators: its last runs, and its failed runs. No decision depends on it.
 *
 * @param runs newest first
 */
public record PastRuns(List<PastRun> runs, Tally failed) {

    private static final int MAX_RUNS = 10;

    private static final long KEEP_FAILED_SECONDS = Duration.ofDays(1).toSeconds();

    /**
     * Run that has ended.
     *
     * @param requested whether an operator has requested it
     */
    public record PastRun(
            long due,
            long started,
            String instance,
            boolean requested,
            RunResult result,
            OptionalLong millis,
            OptionalInt exitStatus) {

        public static PastRun open(long due, long now, String instance, boolean requested) {
            return new PastRun(
                    due, now, instance, requested, RunResult.RUNNING, OptionalLong.empty(), OptionalInt.empty());
        }

        public PastRun ended(RunResult how, OptionalLong duration, OptionalInt status) {
            return new PastRun(due, started, instance, requested, how, duration, status);
        }

        JsonArray toJson() {
            JsonArray fields = new JsonArray();
            fields.add(due);
            fields.add(started);
            fields.add(instance);
            fields.add(requested ? 1 : 0);
            fields.add(result.word());
            millis.ifPresent(fields::add);
            exitStatus.ifPresent(fields::add);
            return fields;
        }

        static PastRun parse(JsonArray fields) {
            return new PastRun(
                    number(fields.get(0), MAX_TIME),
                    number(fields.get(1), MAX_TIME),
                    fields.get(2).getAsString(),
                    number(fields.get(3), 1) == 1,
                    RunResult.parse(fields.get(4).getAsString()),
                    fields.size() > 5 ? OptionalLong.of(number(fields.get(5), MAX_NUMBER)) : OptionalLong.empty(),
                    fields.size() > 6
                            ? OptionalInt.of(fields.get(6).getAsBigDecimal().intValueExact())
                            : OptionalInt.empty());
        }
    }

    /** Returns the history in a record. A damaged field counts as missing, and doesn't invalidate the record. */
    public static PastRuns parse(String record) {
        return of(ifValid(() -> JobJson.object(record)).orElseGet(JsonObject::new));
    }

    static PastRuns of(JsonObject json) {
        JsonArray runs = json.get("runs") instanceof JsonArray list ? list : new JsonArray();
        return new PastRuns(
                ifValid(() -> runs.asList().stream()
                                .limit(MAX_RUNS)
                                .map(run -> PastRun.parse(run.getAsJsonArray()))
                                .toList())
                        .orElse(List.of()),
                new Tally(
                        ifValid(() -> JobJson.count(json, "failed")).orElse(0L),
                        ifValid(() -> JobJson.time(json, "failedAt")).orElse(0L)));
    }

    /** Returns the history for a primary that runs nothing at the moment: a run that is still open was interrupted. */
    public PastRuns withoutOpenRun() {
        return new PastRuns(
                runs.stream()
                        .map(run -> run.result == RunResult.RUNNING
                                ? run.ended(RunResult.INTERRUPTED, run.millis, run.exitStatus)
                                : run)
                        .toList(),
                failed);
    }

    /** Adds the latest run, which starts or has ended. */
    public PastRuns with(PastRun latest, long now) {
        List<PastRun> all = new ArrayList<>(runs);
        all.addFirst(latest);
        return new PastRuns(all, failed.plus(latest.result == RunResult.FAILED ? 1 : 0, now));
    }

    /** Returns the history with the end of the run that it shows as open, or with that whole run if it lists none. */
    PastRuns withEnd(EndedRun end, String instance, long now) {
        List<PastRun> earlier = new ArrayList<>(runs);
        PastRun open = !runs.isEmpty() && runs.getFirst().due == end.due()
                ? earlier.removeFirst()
                : PastRun.open(end.due(), Math.max(0, now - end.millis() / 1000), instance, false);
        return new PastRuns(earlier, failed)
                .with(open.ended(end.result(), OptionalLong.of(end.millis()), end.exitStatus()), now);
    }

    public PastRuns withoutRuns() {
        return new PastRuns(List.of(), failed);
    }

    /** Returns the text of the record with this history. */
    public String addTo(JobRecord record, long now) {
        List<PastRun> kept = new ArrayList<>(runs);
        while (kept.size() > MAX_RUNS) {
            kept.remove(leastUseful(kept, now));
        }
        return toJson(record, kept);
    }

    /** Returns the index of the oldest run, but spares the latest failure for a day. */
    private static int leastUseful(List<PastRun> runs, long now) {
        int oldest = runs.size() - 1;
        Optional<PastRun> failure =
                runs.stream().filter(run -> run.result == RunResult.FAILED).findFirst();
        boolean isSpared = failure.filter(run -> runs.indexOf(run) == oldest)
                .filter(run -> now - run.started - run.millis.orElse(0) / 1000 < KEEP_FAILED_SECONDS)
                .isPresent();
        return isSpared ? oldest - 1 : oldest;
    }

    private String toJson(JobRecord record, List<PastRun> kept) {
        JsonObject json = record.toJsonObject();
        if (failed.count() > 0) {
            json.addProperty("failed", failed.count());
            json.addProperty("failedAt", failed.at());
        }
        if (!kept.isEmpty()) {
            JsonArray list = new JsonArray();
            kept.forEach(run -> list.add(run.toJson()));
            json.add("runs", list);
        }
        return json.toString();
    }
}
