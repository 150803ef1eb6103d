package dev.coordinator.cli.job;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.ResumeJobRequest;
import dev.coordinator.v1.ResumeJobResponse;
import picocli.CommandLine.Command;

@Command(
        name = "resume",
        description = {
            "End the pause of a job. It continues with its next due time.",
            "The due times within the pause are not made up.",
        },
        footer = {
            "",
            "  coordctl jobs resume nightly backup",
        })
public final class JobResumeCommand extends JobOperation {

    @Override
    public Integer call() {
        ResumeJobRequest.Builder request = ResumeJobRequest.newBuilder()
                .setPool(pool)
                .setRequestedBy(requestedBy())
                .setComment(comment());
        ResumeJobResponse response = context.withCluster(cluster -> cluster.write(
                JobServiceGrpc.getResumeJobMethod(),
                request.setJob(jobName(cluster)).build()));
        Job job = response.getJob();
        context.printResult(
                response, "The " + name(job) + " follows its schedule. For its next run: " + command("show", job));
        return ExitStatus.OK.code();
    }
}
