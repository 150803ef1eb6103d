package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommonOptions;
import dev.coordinator.cli.command.ExitStatus;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = {
            "Diagnose the cluster: problems by severity, with remedies.",
            "Checks nodes, clocks, pools and settings from this machine. Changes nothing.",
        },
        footer = {
            "",
            "  coordctl doctor",
            "  coordctl doctor --observe 30s     (compares clock rates more precisely)",
            "  coordctl doctor -o json | jq '.findings[] | select(.level == \"problem\")'",
            "",
            "Exit status: 0 if there are no problems (warnings are allowed), 4 if no node responds or there is no"
                    + " quorum, 1 for any other problem.",
        })
public final class DoctorCommand extends CliCommand {

    /** All pools are checked. The report lists so many with problems, and as many with warnings. */
    public static final int MAX_LISTED_POOLS = 10_000;

    private static final Duration MAX_OBSERVE = Duration.ofMinutes(5);

    @Option(
            names = "--observe",
            paramLabel = "DURATION",
            defaultValue = "2s",
            description = "How long to observe the cluster, at most 5m. Default: ${DEFAULT-VALUE}.")
    private Duration observe = Duration.ZERO;

    @Override
    public Integer call() {
        CommonOptions.requireRange("--observe", observe, Duration.ZERO, MAX_OBSERVE);
        InspectionData data = context.withCluster(cluster -> new ClusterInspector(cluster, observe, MAX_LISTED_POOLS)
                .inspect(context.version(), context.endpointsSource()));
        DoctorReport report = DoctorReport.of(data);
        context.printResult(report.json(), report.lines(context.layout()));
        return status(data.quorum(), report).code();
    }

    private static ExitStatus status(QuorumStatus quorum, DoctorReport report) {
        if (!quorum.hasQuorum() && quorum.clusters().size() < 2) {
            return ExitStatus.UNAVAILABLE;
        }
        return report.hasProblem() ? ExitStatus.FAILED : ExitStatus.OK;
    }
}
