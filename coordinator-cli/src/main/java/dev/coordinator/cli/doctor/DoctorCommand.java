package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.doctor.ProblemNotifier.Diagnosis;
import dev.coordinator.client.internal.Secrets;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
                    + " quorum, 1 for any other problem. With --notify: 0, or 1 if the notification has failed.",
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

    @Option(
            names = "--notify",
            paramLabel = "COMMAND",
            description =
                    "Run this shell command if the set of problems has changed since it last succeeded. It gets the"
                            + " problems on standard input, and COORDINATOR_SUMMARY and COORDINATOR_PROBLEMS in its environment.")
    @Nullable
    private String notifyCommand;

    @Option(names = "--state-file", paramLabel = "FILE", description = "File in which --notify remembers the problems.")
    @Nullable
    private Path stateFile;

    @Override
    public Integer call() throws InterruptedException {
        CommonOptions.requireRange("--observe", observe, Duration.ZERO, MAX_OBSERVE);
        if (notifyCommand != null || stateFile != null) {
            return notifyOfChange().code();
        }
        InspectionData data = inspect();
        DoctorReport report = DoctorReport.of(data);
        context.printResult(report.json(), report.lines(context.layout()));
        return status(data.quorum(), report).code();
    }

    private InspectionData inspect() {
        return context.withCluster(cluster -> new ClusterInspector(cluster, observe, MAX_LISTED_POOLS)
                .inspect(context.version(), context.endpointsSource()));
    }

    private ExitStatus notifyOfChange() throws InterruptedException {
        if (notifyCommand == null || notifyCommand.isBlank() || stateFile == null) {
            throw new UsageException("Give both --notify COMMAND and --state-file FILE.");
        }
        context.validateOutputFormat();
        try {
            DoctorReport report = new ProblemNotifier(
                            stateFile.toAbsolutePath(),
                            new ShellDelivery(notifyCommand, context.time()),
                            context.time())
                    .run(this::diagnose);
            context.printResult(report.json(), report.onlyProblems().lines(context.layout()));
            return ExitStatus.OK;
        } catch (IOException e) {
            context.printError(e.getMessage() + ". The next run tries again.");
            return ExitStatus.FAILED;
        }
    }

    /** A lost connection file is a problem too, because the operator takes silence for health. */
    private Diagnosis diagnose() {
        try {
            InspectionData data = inspect();
            return new Diagnosis(DoctorReport.of(data), data.quorum().hasQuorum());
        } catch (UsageException e) {
            Finding blind = Finding.problem(
                    Finding.CLUSTER, "can't be checked: " + Secrets.hide(String.valueOf(e.getMessage())), "");
            return new Diagnosis(new DoctorReport(List.of(new DoctorReport.CheckFinding("connection", blind))), false);
        }
    }

    private static ExitStatus status(QuorumStatus quorum, DoctorReport report) {
        if (!quorum.hasQuorum() && quorum.clusters().size() < 2) {
            return ExitStatus.UNAVAILABLE;
        }
        return report.hasProblem() ? ExitStatus.FAILED : ExitStatus.OK;
    }
}
