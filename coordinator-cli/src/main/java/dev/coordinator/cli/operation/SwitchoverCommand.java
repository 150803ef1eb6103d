package dev.coordinator.cli.operation;

import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import dev.coordinator.cli.operation.PrimaryMove.MoveOptions;
import dev.coordinator.cli.pool.ExplainCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.ParsedTime;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.v1.CancelSwitchOverRequest;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.ScheduleSwitchOverRequest;
import dev.coordinator.v1.ScheduleSwitchOverResponse;
import dev.coordinator.v1.ScheduledSwitchover;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.SwitchOverResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "switchover",
        description = {
            "Switch to another primary: the current one stops first, then the next one takes over.",
            "If the primary doesn't stop in time, it stays primary. Ctrl-C stops the command, not the switchover.",
            "With --at the switchover is scheduled. If it isn't possible at that time, it is skipped.",
        },
        footer = {
            "",
            "  coordctl switchover orders",
            "  coordctl switchover orders --to app-2 --comment 'new kernel on app-1'",
            "  coordctl switchover orders --dry-run",
            "  coordctl switchover orders --at 22:30",
            "  coordctl switchover orders --cancel",
            "",
            "Exit status: 0 if the lease has moved; 1 if the primary stays, if an instance other than --to takes over,"
                    + " if no instance takes over in time, or if an installed service isn't seen to run there; 4 if"
                    + " the result can't be read; 5 if the new primary would refuse the start."
                    + " With --dry-run: 0 if the cluster would accept the"
                    + " request, otherwise the status of the rejection.",
        })
public final class SwitchoverCommand extends PoolOperation {

    private static final Duration MAX_AHEAD = Duration.ofDays(30);
    private static final String FORCE_HINT = "To switch over anyway, add --force.";

    @Mixin
    private final MoveOptions move = new MoveOptions();

    @Option(
            names = "--dry-run",
            description = "Show what would happen now and which instance would take over, but change nothing.")
    private boolean dryRun;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Schedule the switchover for later: 22:30 (the next one, local time), 2026-03-01T22:30 (local"
                    + " time), 2026-03-01T22:30:00Z or 'in 10m'; at most 30 days ahead. Replaces a switchover that is"
                    + " scheduled already.")
    private String at = "";

    @Option(names = "--cancel", description = "Cancel the scheduled switchover.")
    private boolean cancel;

    @Option(
            names = "--force",
            description = "Stop the primary even if the new one reports that it would refuse the start.")
    private boolean force;

    @Option(
            names = "--interrupt-jobs",
            description =
                    "Stop a running job of 'coordctl run', of a crontab or of a timer. Default: let it finish first.")
    private boolean interruptsJobs;

    @Override
    public Integer call() {
        if ((force || interruptsJobs) && (cancel || !at.isEmpty())) {
            throw new UsageException(
                    (force ? "--force" : "--interrupt-jobs") + " can't be combined with --at or --cancel.");
        }
        if (cancel && (dryRun || !at.isEmpty() || !move.to().isEmpty())) {
            throw new UsageException("--cancel can't be combined with --at, --to or --dry-run.");
        }
        Optional<Instant> later = at.isEmpty() ? Optional.empty() : Optional.of(parseTime(at));
        try (ClusterClient cluster = context.clusterClient()) {
            if (cancel) {
                return cancel(cluster).code();
            }
            if (dryRun) {
                return dryRun(cluster).code();
            }
            if (later.isPresent()) {
                return schedule(cluster, move.to(), later.get()).code();
            }
            return switchNow(cluster).code();
        }
    }

    private ExitStatus switchNow(ClusterClient cluster) {
        PrimaryMove switchover = new PrimaryMove(context, cluster, pool);
        Optional<String> refusal = force ? Optional.empty() : switchover.refusal(move);
        if (refusal.isPresent()) {
            context.printError(refusal.get() + ". Nothing was changed. " + FORCE_HINT);
            return ExitStatus.PRECONDITION;
        }
        return switchover.run(move, this::request);
    }

    private ExitStatus dryRun(ClusterClient cluster) {
        SwitchoverDryRun result = SwitchoverDryRun.of(cluster, pool, move.to(), force);
        context.printResult(() -> json(result), () -> print(result));
        return result.exitStatus();
    }

    private void print(SwitchoverDryRun result) {
        result.sentences().forEach(context::printWrapped);
        Pool now = result.explanation().getPool();
        if (!now.getPaused() && now.hasPrimary() && result.explanation().getCandidatesCount() > 0) {
            context.print("");
            context.printWrapped("Ranking if " + now.getPrimary().getInstanceId() + " failed now:");
            context.print(ExplainCommand.candidates(result.explanation()));
        }
        if (!at.isEmpty()) {
            context.printNotice("This is the result if it ran now. The cluster decides again at the scheduled time.");
        }
        context.printNotice("Nothing was changed.");
    }

    private static Struct json(SwitchoverDryRun result) {
        return new JsonObjectBuilder()
                .with("refusal", result.rejectionReason())
                .with("primary", result.explanation().getPool().getPrimary().getInstanceId())
                .with("successor", result.successor())
                .with("account", String.join(" ", result.sentences()))
                .build();
    }

    private Outlook request(ClusterClient cluster, Pool before) {
        SwitchOverResponse response = cluster.writeOnce(
                PoolOperationsServiceGrpc.getSwitchOverMethod(),
                SwitchOverRequest.newBuilder()
                        .setPool(pool)
                        .setTo(move.to())
                        .setInterruptJobs(interruptsJobs)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build());
        context.printEvent(() -> response, () -> {
            context.printWrapped(PrimaryMove.text(response.getOutlook()));
            if (!interruptsJobs) {
                runningJob(before)
                        .ifPresent(
                                job -> context.printWrapped("Its job " + job + " is running, and may finish first."));
            }
            context.printWrapped("If " + response.getOutlook().getPrimary() + " doesn't stop within "
                    + DurationText.exact(before.getSettings().getDrainTimeoutMs()) + ", it stays primary.");
        });
        return response.getOutlook();
    }

    private static Optional<String> runningJob(Pool pool) {
        return pool.getJobsList().stream()
                .filter(job -> job.getResult() == JobResult.JOB_RESULT_RUNNING || job.hasBackground())
                .map(Job::getName)
                .findFirst();
    }

    /** Parses the time and checks it by this machine's clock. The cluster checks it again by its own. */
    private Instant parseTime(String text) {
        Instant now = context.time().instant();
        Instant at = CommonOptions.requireValid("--at", () -> ParsedTime.future(text, now, context.zone()));
        if (!at.isAfter(now) || at.isAfter(now.plus(MAX_AHEAD))) {
            throw new UsageException("--at: the time must be in the future, at most 30 days ahead, but is " + at + ".");
        }
        return at;
    }

    private ExitStatus schedule(ClusterClient cluster, String to, Instant at) {
        Timestamp time = Timestamp.newBuilder()
                .setSeconds(at.getEpochSecond())
                .setNanos(at.getNano())
                .build();
        ScheduleSwitchOverResponse response = cluster.write(
                PoolOperationsServiceGrpc.getScheduleSwitchOverMethod(),
                ScheduleSwitchOverRequest.newBuilder()
                        .setPool(pool)
                        .setTo(to)
                        .setAt(time)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build());
        context.printResult(response, () -> {
            long remainingMillis =
                    Duration.between(context.time().instant(), at).toMillis();
            context.printWrapped("A switchover" + targetText(to) + " is scheduled for "
                    + Formats.timestamp(time, context.zone()) + ", in " + DurationText.atMost(remainingMillis) + ".");
            context.printNotice("To cancel it: coordctl switchover " + pool + " --cancel");
        });
        return ExitStatus.OK;
    }

    private ExitStatus cancel(ClusterClient cluster) {
        Pool before = PoolQueries.fetch(cluster, pool);
        var response = cluster.write(
                PoolOperationsServiceGrpc.getCancelSwitchOverMethod(),
                CancelSwitchOverRequest.newBuilder()
                        .setPool(pool)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build());
        context.printResult(
                response,
                before.hasScheduledSwitchover()
                        ? cancelledText(before.getScheduledSwitchover())
                        : "No switchover is scheduled in " + pool + ". To cancel a running one: coordctl call-off "
                                + pool);
        return ExitStatus.OK;
    }

    private String cancelledText(ScheduledSwitchover scheduled) {
        return "The switchover" + targetText(scheduled.getTo()) + " that " + scheduled.getActor()
                + " had scheduled for " + Formats.timestamp(scheduled.getAt(), context.zone()) + " is cancelled.";
    }

    private static String targetText(String instance) {
        return instance.isEmpty() ? "" : " to " + instance;
    }

    /**
     * Dry run of a switchover: its result if it were requested now, derived from reads only. It repeats the
     * checks of the cluster, because the API has no dry run of a switchover.
     *
     * @param rejectionReason the stable error reason with which it would be rejected; empty if it would be accepted
     * @param sentences what would happen, or why it would be rejected
     * @param successor the new primary; empty if it would be rejected
     */
    record SwitchoverDryRun(
            String rejectionReason, List<String> sentences, String successor, ExplainResponse explanation) {

        SwitchoverDryRun {
            sentences = List.copyOf(sentences);
        }

        /** @param to the requested new primary; empty for the best candidate */
        static SwitchoverDryRun of(ClusterClient cluster, String pool, String to, boolean isForced) {
            ExplainResponse explanation = PoolQueries.explain(cluster, pool);
            String successor = to.isEmpty() ? explanation.getHandoverTo() : to;
            Optional<Instance> instance =
                    successor.isEmpty() ? Optional.empty() : PoolQueries.findInstance(cluster, pool, successor);
            return evaluate(explanation, to, successor, instance, isForced);
        }

        /** Same checks as in the cluster, in the same order. */
        private static SwitchoverDryRun evaluate(
                ExplainResponse explanation,
                String to,
                String successor,
                Optional<Instance> instance,
                boolean isForced) {
            Pool pool = explanation.getPool();
            if (pool.getState() == PoolState.POOL_STATE_DELETED) {
                return rejected("POOL_DELETED", pool.getName() + " was deleted and grants no lease yet.", explanation);
            }
            if (!to.isEmpty() && instance.isEmpty()) {
                return rejected("UNKNOWN_INSTANCE", pool.getName() + " has no instance " + to + ".", explanation);
            }
            Optional<String> unfit = to.isEmpty() ? Optional.empty() : unfitReason(instance.orElseThrow());
            if (unfit.isPresent()) {
                return rejected("UNFIT_TARGET", to + " " + unfit.get() + ".", explanation);
            }
            if (!pool.hasPrimary()) {
                return rejected("NO_PRIMARY", pool.getName() + " has no primary to hand over from.", explanation);
            }
            if (successor.isEmpty()) {
                return rejected("NO_SUCCESSOR", "No other instance can take over.", explanation);
            }
            Optional<String> refusal = instance.map(ReportedWork::new)
                    .filter(work -> work.refusal().isPresent())
                    .flatMap(ReportedWork::warning);
            if (refusal.isPresent() && !isForced) {
                return new SwitchoverDryRun("UNFIT_TARGET", List.of(refusal.get() + ".", FORCE_HINT), "", explanation);
            }
            return new SwitchoverDryRun("", steps(pool, successor, instance), successor, explanation);
        }

        private static SwitchoverDryRun rejected(String reason, String why, ExplainResponse explanation) {
            return new SwitchoverDryRun(
                    reason, List.of("The cluster would reject it (" + reason + "): " + why), "", explanation);
        }

        private static Optional<String> unfitReason(Instance instance) {
            if (instance.getRole() == Role.ROLE_PRIMARY || instance.getRole() == Role.ROLE_DRAINING) {
                return Optional.of("is the primary already");
            }
            if (instance.hasEviction()) {
                return Optional.of("was evicted");
            }
            if (instance.getLeft()) {
                return Optional.of("has left");
            }
            if (!instance.getLive()) {
                return Optional.of("is not running");
            }
            if (instance.hasCordon()) {
                return Optional.of("is cordoned");
            }
            return instance.getElectable() ? Optional.empty() : Optional.of("reports that it must not be primary");
        }

        private static List<String> steps(Pool pool, String successor, Optional<Instance> instance) {
            String primary = pool.getPrimary().getInstanceId();
            List<String> sentences = new ArrayList<>();
            if (pool.getState() == PoolState.POOL_STATE_DRAINING) {
                sentences.add("A handover is running already: " + primary + " was asked to stop"
                        + (pool.getTarget().isEmpty() ? "" : " for " + pool.getTarget()) + ". It would continue, and "
                        + successor + " would take over.");
            } else {
                sentences.add(primary + " would be asked to stop; then " + successor + " would take over.");
                sentences.add("If " + primary + " didn't stop within "
                        + DurationText.exact(pool.getSettings().getDrainTimeoutMs()) + ", it would stay primary.");
            }
            if (instance.filter(each -> !each.getFresh()).isPresent()) {
                sentences.add(successor + " is overdue with its check-in. If it has failed, " + primary
                        + " would stay primary.");
            }
            if (pool.getPaused()) {
                sentences.add("The pool is paused, which does not stop a switchover.");
            }
            sentences.addAll(PrimaryMove.warnings(pool, instance.map(ReportedWork::new)));
            return sentences;
        }

        /** The exit status that the real switchover would have if it were rejected; otherwise 0. */
        ExitStatus exitStatus() {
            return switch (rejectionReason) {
                case "" -> ExitStatus.OK;
                case "UNKNOWN_INSTANCE" -> ExitStatus.NOT_FOUND;
                default -> ExitStatus.PRECONDITION;
            };
        }
    }
}
