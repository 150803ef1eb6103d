package dev.coordinator.host.cron;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Values;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.guard.Daemons;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** Result of {@code coordctl cron --check}: each job with its next runs. */
record CrontabListing(Crontab crontab, JobSpecs specs, Instant now) {

    private static final int RUNS = 3;
    private static final DateTimeFormatter LOCAL_TIME =
            DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm:ss xxx", Locale.ENGLISH);

    List<String> text() {
        List<String> lines = new ArrayList<>();
        crontab.jobs().forEach((name, job) -> {
            lines.add(CrontabSet.jobName(name) + " (line " + job.line() + ")");

            if (!specs.title(job).isEmpty()) {
                lines.add("  shown as  " + SanitizedText.of(specs.title(job)));
            }
            lines.add("  schedule  " + job.scheduleText() + " in " + job.zone());
            specs.timeLimit(job).ifPresent(limit -> lines.add("  limit     " + DurationText.write(limit)));
            if (specs.daemons(job) != Daemons.UNDECLARED) {
                lines.add("  daemons   " + specs.daemons(job).word());
            }
            job.user().ifPresent(user -> lines.add("  user      " + SanitizedText.of(user)));
            lines.add("  command   " + SanitizedText.of(job.command()));
            job.input().lines().forEach(line -> lines.add("  input     " + SanitizedText.of(line)));
            String heading = "  next      ";
            for (Instant due : nextRuns(job)) {
                lines.add(heading + LOCAL_TIME.format(due.atZone(job.zone())));
                heading = " ".repeat(heading.length());
            }
            lines.add("");
        });
        lines.add("Jobs: " + crontab.jobs().size() + ". Fingerprint: " + crontab.fingerprint() + ".");
        return lines;
    }

    Struct json() {
        return new JsonObjectBuilder()
                .with("fingerprint", crontab.fingerprint())
                .with(
                        "jobs",
                        crontab.jobs().entrySet().stream()
                                .map(job -> json(job.getKey(), job.getValue()))
                                .toList())
                .build();
    }

    private Struct json(String name, CrontabEntry job) {
        return new JsonObjectBuilder()
                .with("name", CrontabSet.jobName(name))
                .with("title", specs.title(job))
                .with("timeLimitMs", Values.of((double)
                        specs.timeLimit(job).orElse(Duration.ZERO).toMillis()))
                .with("daemons", specs.daemons(job).word())
                .with("line", Values.of(job.line()))
                .with("schedule", job.scheduleText())
                .with("zone", job.zone().getId())
                .with("user", job.user().orElse(""))
                .with("command", job.command())
                .with("input", job.input())
                .withTexts("nextRuns", nextRuns(job))
                .build();
    }

    private List<Instant> nextRuns(CrontabEntry job) {
        return LongStream.iterate(now.getEpochSecond(), job.schedule()::after)
                .skip(1)
                .limit(RUNS)
                .mapToObj(Instant::ofEpochSecond)
                .toList();
    }
}
