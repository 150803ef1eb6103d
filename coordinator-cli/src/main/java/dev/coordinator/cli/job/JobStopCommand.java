package dev.coordinator.cli.job;

import com.google.protobuf.Timestamp;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.StopJobRequest;
import dev.coordinator.v1.StopJobResponse;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "stop",
        description = {
            "Stop one run of a job, with its work in the background.",
            "It counts as failed, and is not repeated. The next run starts as scheduled.",
        },
        footer = {
            "",
            "  coordctl jobs stop nightly backup --reason 'hangs on a lock'",
        })
public final class JobStopCommand extends JobOperation {

    @Option(
            names = "--due",
            paramLabel = "TIME",
            description =
                    "Due time of the run, such as 2026-03-01T03:00:00Z. Default: the run in progress, or else the "
                            + "oldest one that works in the background.")
    private String due = "";

    @Override
    public Integer call() {
        StopJobRequest.Builder request = StopJobRequest.newBuilder()
                .setPool(pool)
                .setRequestedBy(requestedBy())
                .setComment(comment());
        if (!due.isEmpty()) {
            request.setDue(Timestamp.newBuilder().setSeconds(dueTime().getEpochSecond()));
        }
        // A repetition could stop the next run.
        StopJobResponse response = context.withCluster(cluster -> cluster.writeOnce(
                JobServiceGrpc.getStopJobMethod(),
                request.setJob(jobName(cluster)).build()));
        Job job = response.getJob();
        context.printResult(
                response,
                "Asked the primary to stop the run of " + name(job) + " that was due at "
                        + Formats.timestamp(response.getDue(), context.zone()) + ". For its result: "
                        + command("show", job));
        return ExitStatus.OK.code();
    }

    /** Accepts the time as the log and 'jobs show' print it. Without an offset, it is a local time. */
    private Instant dueTime() {
        try {
            TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(
                    due.strip().replaceFirst(" ", "T").replace(" ", ""), OffsetDateTime::from, LocalDateTime::from);
            return time instanceof LocalDateTime local
                    ? local.atZone(context.zone()).toInstant()
                    : Instant.from(time);
        } catch (DateTimeException _) {
            throw new UsageException("--due must be a time such as 2026-03-01T03:00:00Z, not '" + due + "'.");
        }
    }
}
