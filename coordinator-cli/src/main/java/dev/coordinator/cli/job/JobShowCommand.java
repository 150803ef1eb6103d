package dev.coordinator.cli.job;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.v1.GetJobRequest;
import dev.coordinator.v1.GetJobResponse;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "show",
        description = "Show one job and its last runs, with instance, duration and exit status.",
        footer = {
            "",
            "  coordctl jobs show nightly backup",
        })
public final class JobShowCommand extends OneJobCommand {

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Override
    public Integer call() {
        GetJobResponse response = context.withCluster(cluster -> cluster.read(
                JobServiceGrpc.getGetJobMethod(),
                GetJobRequest.newBuilder()
                        .setPool(pool)
                        .setJob(jobName(cluster, read.consistency()))
                        .setConsistency(read.consistency())
                        .build()));
        Job job = response.getJob();
        List<String> lines =
                new ArrayList<>(JobText.details(job, context.zone()).lines(context.layout()));
        if (job.getRunsCount() > 0) {
            lines.add("");
            lines.addAll(JobText.runs(job, context.zone()).lines(context.layout()));
        }
        lines.addAll(JobText.errorOutput(job, context.zone()));
        context.printResult(response, lines);
        return ExitStatus.OK.code();
    }
}
