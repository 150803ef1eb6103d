package dev.coordinator.cli.job;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ListOptions;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.Formats;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.ListJobsRequest;
import dev.coordinator.v1.ListJobsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "jobs",
        description = "List the scheduled jobs of all pools, or show, run, stop, pause or resume one.",
        footer = {
            "",
            "  coordctl jobs --with-findings",
            "  coordctl jobs show nightly backup",
            "  coordctl jobs pause nightly backup --reason 'disk is full'",
        })
public final class JobsCommand extends CliCommand {

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only pools whose names start with this.")
    private String prefix = "";

    @Option(names = "--with-findings", description = "Only jobs that need attention, such as failed ones.")
    private boolean withFindings;

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Mixin
    private final ListOptions list = new ListOptions();

    @Override
    public Integer call() {
        int limit = list.limit();
        ListJobsResponse jobs = context.withCluster(cluster -> fetch(cluster, limit));
        context.printResult(jobs, () -> show(jobs));
        return ExitStatus.OK.code();
    }

    private ListJobsResponse fetch(ClusterClient cluster, int limit) {
        ListJobsResponse.Builder all = ListJobsResponse.newBuilder();
        ListJobsResponse page;
        do {
            page = cluster.read(
                    JobServiceGrpc.getListJobsMethod(),
                    ListJobsRequest.newBuilder()
                            .setPrefix(prefix)
                            .setWithFindings(withFindings)
                            .setConsistency(read.consistency())
                            .setPageSize(Math.min(PoolQueries.MAX_PAGE_SIZE, limit - all.getJobsCount()))
                            .setPageToken(all.getNextPageToken())
                            .build());
            all.addAllJobs(page.getJobsList()).setNextPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty() && page.getJobsCount() > 0 && all.getJobsCount() < limit);
        return all.build();
    }

    private void show(ListJobsResponse jobs) {
        if (jobs.getJobsCount() == 0) {
            context.printNotice(withFindings || !prefix.isEmpty() ? "No job matches." : "There are no scheduled jobs.");
            return;
        }
        context.print(JobText.ofAllPools(jobs.getJobsList(), context.wide(), context.zone()));
        if (!jobs.getNextPageToken().isEmpty()) {
            context.printNotice(
                    "There are more than " + Formats.count(jobs.getJobsCount(), "job") + ". To see more: --limit");
        }
    }
}
