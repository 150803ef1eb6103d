package dev.coordinator.cli.job;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.Job;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** Command about one job. */
public abstract class OneJobCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "POOL", description = "The pool.")
    String pool = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "JOB",
            description = "The job. Default: the only job of the pool.")
    private @Nullable String job;

    final String jobName(ClusterClient cluster, Consistency consistency) {
        if (job != null) {
            return job;
        }

        List<String> names = PoolQueries.fetch(cluster, pool, consistency).getJobsList().stream()
                .map(Job::getName)
                .toList();
        if (names.size() != 1) {
            throw new UsageException(
                    names.isEmpty()
                            ? pool + " has no jobs. To list all jobs: coordctl jobs"
                            : pool + " has several jobs. Name one of them: " + String.join(", ", names) + ".");
        }
        return names.getFirst();
    }
}
