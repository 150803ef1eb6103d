package dev.coordinator.cli.job;

import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.Job;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command that sends an operator's request for one job. */
public abstract class JobOperation extends OneJobCommand {

    @Mixin
    private final RequesterOptions requester = new RequesterOptions();

    @Option(names = "--reason", order = 49, paramLabel = "TEXT", description = "The same as --comment.")
    private String reason = "";

    final String jobName(ClusterClient cluster) {
        return jobName(cluster, Consistency.CONSISTENCY_LINEARIZABLE);
    }

    final String requestedBy() {
        return requester.requestedBy(context);
    }

    final String comment() {
        if (!reason.isEmpty() && !requester.comment().isEmpty()) {
            throw new UsageException("--reason and --comment are the same option. Use one of them.");
        }
        return reason.isEmpty() ? requester.comment() : reason;
    }

    static String name(Job job) {
        return "job " + job.getName() + " of " + job.getPool();
    }

    static String command(String verb, Job job) {
        return "coordctl jobs " + verb + " " + job.getPool() + " " + job.getName();
    }
}
