package dev.coordinator.cli.fleet;

import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.v1.MovePlan;
import dev.coordinator.v1.MovePrimariesRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command that lets a node move many primaries. After a question, the node does only what the plan has shown. */
abstract class FleetCommand extends CliCommand {

    private static final int MAX_PARALLEL = 1_000;

    @Option(
            names = "--prefix",
            order = 10,
            paramLabel = "TEXT",
            description = "Only pools whose names start with this.")
    String prefix = "";

    @Option(
            names = "--parallel",
            order = 11,
            paramLabel = "N",
            defaultValue = "250",
            description = "Number of pools that are changed at the same time; 1 to 1000. Default: ${DEFAULT-VALUE}.")
    private int parallel;

    @Option(names = "--dry-run", order = 12, description = "Show the plan, but change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", order = 13, description = "Do not ask for confirmation on a terminal.")
    private boolean yes;

    @Option(
            names = "--interrupt-jobs",
            order = 14,
            description = "Move a primary even while one of its scheduled jobs is running. The job is stopped.")
    private boolean interruptsJobs;

    @Option(
            names = "--wait-for-jobs",
            order = 15,
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "Wait at most this long for running jobs, in all pools together. Default: ${DEFAULT-VALUE}.")
    private Duration waitForJobs = Duration.ZERO;

    @Mixin
    final RequesterOptions requester = new RequesterOptions();

    /**
     * The part of the request that says where the primaries move.
     *
     * @throws UsageException if an option of the command is invalid
     */
    abstract MovePrimariesRequest.Builder goal();

    /**
     * Prints what the operator should know before the plan, also in a dry run.
     *
     * @return whether that needs a confirmation even if no step is planned
     */
    boolean warnBeforePlan(PoolWorkers workers) {
        return false;
    }

    /** Changes what concerns no single pool. It runs after the confirmation, even if no step is planned. */
    void beforeSteps(PoolWorkers workers) {}

    @Override
    public final Integer call() {
        MovePrimariesRequest.Builder request = goal().setPrefix(prefix)
                .setParallel(parallel)
                .setInterruptJobs(interruptsJobs)
                .setWaitForJobsMs(waitForJobs.toMillis())
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment());
        CommonOptions.requireRange("--parallel", parallel, 1, MAX_PARALLEL);
        PoolWorkers workers = new PoolWorkers(context);
        workers.requireCluster();
        FleetReport report = new FleetReport(context, request.getGoalCase());
        try {
            return run(workers, request, report).code();
        } catch (RuntimeException failure) {
            if (failure instanceof StatusRuntimeException rejection
                    && ErrorDetails.of(rejection).reason().equals("UNKNOWN_LABEL")) {
                context.printError(String.valueOf(rejection.getStatus().getDescription()));
                return ExitStatus.NOT_FOUND.code();
            }
            if (report.begunAttempts() > 0) {
                report.print();
            } else if (!(failure instanceof CancellationException)) {
                throw failure;
            }
            return workers.reportAbort(failure).code();
        }
    }

    private ExitStatus run(PoolWorkers workers, MovePrimariesRequest.Builder request, FleetReport report) {
        boolean asks = !yes && context.layout().isTerminal() && !context.json();
        // The plan also shows that the site exists and that a node can do the rest, before the preference is stored.
        if (dryRun || asks || request.hasToSite()) {
            workers.call(client -> new MoveCall(client, report)
                    .run(request.clone().setDryRun(true).build()));
            boolean hasWarned = warnBeforePlan(workers);
            if (dryRun) {
                ExitStatus status = report.print();
                context.printNotice("Nothing was changed.");
                return status;
            }
            if (asks && (hasWarned || !report.planned().isEmpty()) && !context.confirm(report.preview(), "yes")) {
                return ExitStatus.FAILED;
            }
            if (asks) {
                request.setConfirmed(MovePlan.newBuilder().addAllPools(report.planned()));
            }
        }
        beforeSteps(workers);
        workers.stopOnInterrupt();
        workers.call(client -> new MoveCall(client, report).run(request.build()));
        return report.print();
    }
}
