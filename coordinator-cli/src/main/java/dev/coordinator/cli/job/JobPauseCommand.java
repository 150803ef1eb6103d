package dev.coordinator.cli.job;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.PauseJobRequest;
import dev.coordinator.v1.PauseJobResponse;
import picocli.CommandLine.Command;

@Command(
        name = "pause",
        description = {
            "Pause a job: no scheduled run starts, and none counts as missed.",
            "A run in progress continues.",
        },
        footer = {
            "",
            "  coordctl jobs pause nightly backup --reason 'disk is full'",
        })
public final class JobPauseCommand extends JobOperation {

    @Override
    public Integer call() {
        PauseJobRequest.Builder request = PauseJobRequest.newBuilder()
                .setPool(pool)
                .setRequestedBy(requestedBy())
                .setComment(comment());
        PauseJobResponse response = context.withCluster(cluster -> cluster.write(
                JobServiceGrpc.getPauseJobMethod(),
                request.setJob(jobName(cluster)).build()));
        Job job = response.getJob();
        boolean isRunning = job.getResult() == JobResult.JOB_RESULT_RUNNING;
        context.printResult(
                response,
                job.getPaused()
                        ? "Paused " + name(job) + " until '" + command("resume", job) + "'."
                                + (isRunning ? " The run in progress continues." : "")
                        : "The pause of " + name(job) + " is not in effect.");
        job.getFindingsList().stream()
                .filter(finding -> finding.getCheck().equals("job-pause-ignored"))
                .forEach(finding -> context.printError(finding.getText() + "; " + finding.getRemedy() + "."));
        return (job.getPaused() ? ExitStatus.OK : ExitStatus.FAILED).code();
    }
}
