package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.JobEvent.RunOutcome;
import dev.coordinator.lease.JobOrders.RunId;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.PoolJobState.Reporter;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Processor of what instances report about their scheduled jobs, and of the requests to hold or stop runs. It never
 * changes a lease. Before version 5 of the rules it stores nothing.
 */
record JobProcessor(ApplyContext context, Pool pool) {

    /** A drain repeats its hold. If the drain is killed, the jobs continue after this time. */
    static final long HOLD_MILLIS = 20_000;

    private static final int MAX_STOPS = 16;

    /** Returns a report as the rules know it, with the stored jobs that it refers to. */
    ReportedJobs completed(Instance instance, ReportedJobs received) {
        if (!context.usesRules(RulesVersion.V11)) {
            return received.knownTo(RulesVersion.V10);
        }
        return received.completedBy(pool.jobState()
                .reporter(instance.id())
                .filter(reporter -> reporter.incarnation().equals(instance.incarnation()))
                .map(Reporter::report)
                .orElse(ReportedJobs.NONE));
    }

    /** Stores the report of the current incarnation. Must be called before its check-in can end the lease. */
    void report(Instance instance, ReportedJobs received) {
        if (!context.usesRules(RulesVersion.V5)) {
            return;
        }
        ReportedJobs report = context.usesRules(RulesVersion.V6) ? received : received.knownTo(RulesVersion.V5);
        Optional<Reporter> before = pool.jobState().reporter(instance.id());
        if (before.isEmpty() && report.isEmpty()) {
            return;
        }
        // The new report would hide what the replaced incarnation leaves unfinished.
        before.filter(earlier -> !earlier.incarnation().equals(instance.incarnation()))
                .flatMap(earlier -> pool.epochHeldBy(earlier.instance(), earlier.incarnation()))
                .ifPresent(epoch -> interruptBackground(before.orElseThrow(), epoch));
        report.events().forEach(event -> recordReported(instance.id(), event));
        ReportedJobs stored = report.storedWith(report.jobs());
        pool.setJobState(
                pool.jobState().with(new Reporter(instance.id(), instance.incarnation(), stored), pool::isPrimary));
    }

    /** Like {@link #report} in a full cluster: records the events, but stores no further job or problem. */
    void reportWithoutGrowth(Instance instance, ReportedJobs received) {
        report(instance, received.limitedTo(pool.reportOf(instance)));
    }

    /** What the response to the holder says about its runs. */
    static JobOrders ordersFor(ApplyContext context, Instance holder) {
        JobOrders orders = holder.pool()
                .jobState()
                .ordersAt(context.now())
                .withNoStandbyWithoutDoubt(DoubtRules.hasNoBetterHost(context, holder));
        ClusterTime announcedUntil = holder.pool().checkpoints().announcedUntil();
        if (announcedUntil.isAfter(context.now()) && context.usesRules(RulesVersion.V11)) {
            orders = orders.withRevision(announcedUntil.millis());
        }
        return holder.pool().leaseState() instanceof LeaseState.Draining draining && context.usesRules(RulesVersion.V10)
                ? orders.withStop(
                        draining.cause().letsRunsFinish() && holder.attributes().electable(),
                        draining.cause() == DrainCause.GIVING_WAY && context.usesRules(RulesVersion.V11))
                : orders;
    }

    /** Ends the requests for a primary, and records the work that it still had in the background. */
    void leaseEnded(LeaseState.LeaseGrant grant) {
        pool.jobState().reporter(grant.primary()).ifPresent(holder -> interruptBackground(holder, grant.epoch()));
        pool.setJobState(pool.jobState().withoutRequests());
    }

    private void interruptBackground(Reporter holder, LeaseEpoch epoch) {
        ReportedJobs report = holder.report();
        for (ReportedJob job : report.jobs()) {
            job.background()
                    .filter(background -> background.epoch() == epoch.number())
                    .ifPresent(background -> record(
                            new JobEvent(
                                    job.name(),
                                    job.origin(),
                                    RunOutcome.INTERRUPTED,
                                    true,
                                    background.firstDue(),
                                    background.lastDue(),
                                    background.count(),
                                    Optional.of(holder.instance()),
                                    OptionalInt.empty(),
                                    ""),
                            Trigger.NONE));
        }
        List<ReportedJob> idle =
                report.jobs().stream().map(ReportedJob::withoutBackground).toList();
        pool.setJobState(pool.jobState()
                .with(new Reporter(holder.instance(), holder.incarnation(), report.storedWith(idle)), pool::isPrimary));
    }

    /**
     * An instance knows the results of its own runs only. Of another instance it can report that a run was interrupted or
     * missed, and the history then names the reporter.
     */
    private void recordReported(InstanceId reporter, JobEvent event) {
        boolean namesAnother =
                event.instance().filter(named -> !named.equals(reporter)).isPresent();
        if (!namesAnother || !context.usesRules(RulesVersion.V6)) {
            record(event, Trigger.NONE);
        } else if (event.outcome().changeKind() == ChangeKind.JOB_FAILED) {
            record(event.withInstance(reporter), Trigger.NONE);
        } else {
            record(event, Trigger.requestedBy(new Requester("instance " + reporter, ""), ChangeCause.NONE));
        }
    }

    private void record(JobEvent event, Trigger trigger) {
        pool.recordJobEvent(
                context, change(event.outcome().changeKind(), trigger, event.instance(), Optional.empty(), event));
    }

    CommandResult hold() {
        return rejection().orElseGet(() -> {
            PoolJobState state = pool.jobState();
            ClusterTime end = context.now().plusMillis(HOLD_MILLIS);
            pool.setJobState(new PoolJobState(state.reporters(), end, state.stops(), state.stopsUntil()));
            // A failback would cut off the run for whose end the operator waits.
            if (end.isAfter(pool.failbackNotBefore())) {
                pool.setFailbackNotBefore(end);
            }
            return accepted(OptionalLong.of(HOLD_MILLIS));
        });
    }

    /** A holder that stays primary receives a response before its present deadline. */
    CommandResult stop(RunId run, Requester requester) {
        return rejection().orElseGet(() -> {
            PoolJobState state = pool.jobState();
            List<RunId> stops = new ArrayList<>(state.ordersAt(context.now()).stops());
            stops.remove(run);
            stops.add(run);
            ClusterTime afterOneTtl = context.now().plusMillis(pool.settings().leaseTtlMillis());
            pool.setJobState(new PoolJobState(
                    state.reporters(),
                    state.heldUntil(),
                    stops.subList(Math.max(0, stops.size() - MAX_STOPS), stops.size()),
                    ClusterTime.later(pool.leaseDeadline(), afterOneTtl)));
            recordStop(run, requester);
            return accepted(OptionalLong.empty());
        });
    }

    /** The change names the primary, so that the node of that instance can nudge it. */
    private void recordStop(RunId run, Requester requester) {
        JobOrigin origin = primary()
                .flatMap(pool.jobState()::reporter)
                .flatMap(reporter -> reporter.report().job(run.job()))
                .map(ReportedJob::origin)
                .orElse(JobOrigin.UNKNOWN);
        JobEvent event = new JobEvent(
                run.job(),
                origin,
                RunOutcome.STOPPED,
                false,
                run.due(),
                run.due(),
                1,
                primary(),
                OptionalInt.empty(),
                "");
        Trigger trigger = Trigger.requestedBy(requester, ChangeCause.REQUESTED);
        pool.recordChange(context, change(ChangeKind.JOB_STOP_REQUESTED, trigger, Optional.empty(), primary(), event));
    }

    private Optional<CommandResult> rejection() {
        if (!context.usesRules(RulesVersion.V5)) {
            return Optional.of(CommandResult.Rejected.needsRules(RulesVersion.V5));
        }
        return primary().isPresent()
                ? Optional.empty()
                : Optional.of(CommandResult.Rejected.of(
                        RejectionReason.NO_PRIMARY,
                        "pool",
                        "a pool with a primary",
                        pool.name().value()));
    }

    private CommandResult accepted(OptionalLong withinMillis) {
        return new CommandResult.OperationAccepted(primary(), Optional.empty(), withinMillis);
    }

    private Optional<InstanceId> primary() {
        return pool.held().map(held -> held.grant().primary());
    }

    private Change change(
            ChangeKind kind, Trigger trigger, Optional<InstanceId> from, Optional<InstanceId> to, JobEvent event) {
        return new Change(pool.name(), kind, trigger, from, to, 0, context.wallMillis(), List.of()).withJob(event);
    }
}
