package dev.coordinator.cli.job;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.RunJobRequest;
import dev.coordinator.v1.RunJobResponse;
import picocli.CommandLine.Command;

@Command(
        name = "run",
        description = {
            "Ask the primary to run a job now, also if it is paused.",
            "It does not wait for the run. The scheduled times stay as they are.",
        },
        footer = {
            "",
            "  coordctl jobs run nightly backup --reason 'repeat after repair'",
        })
public final class JobRunCommand extends JobOperation {

    @Override
    public Integer call() {
        RunJobRequest.Builder request = RunJobRequest.newBuilder()
                .setPool(pool)
                .setRequestedBy(requestedBy())
                .setComment(comment());
        // A repetition could start a second run.
        RunJobResponse response = context.withCluster(cluster -> cluster.writeOnce(
                JobServiceGrpc.getRunJobMethod(),
                request.setJob(jobName(cluster)).build()));
        Job job = response.getJob();
        context.printResult(response, "Requested a run of " + name(job) + ". For its result: " + command("show", job));
        return ExitStatus.OK.code();
    }
}
