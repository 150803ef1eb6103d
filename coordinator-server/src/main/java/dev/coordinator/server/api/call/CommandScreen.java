package dev.coordinator.server.api.call;

import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.ClusterPolicy;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.StatedLease;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.Urgency;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Screen in front of the log for commands and fields that not every release knows: removes from a command what
 * must not reach the log, and adds the reason to the result of a check-in. The rest of a check-in or a leave is always
 * applied.
 *
 * <p>A node of an older release stops at a log entry that it can't read, and rejects such a forwarded batch. So a field
 * passes only when this node has applied the version of the rules that introduced it, which proves that every node
 * knows it. Safe for use by any thread.
 */
public final class CommandScreen {

    private final CallerNames callerNames = new CallerNames();
    private final CommandSubmitter log;
    private final StateReader state;
    private final DefaultLease defaultLease;
    private final Consumer<CheckpointResult.WriteOutcome> writeMeter;

    /** Highest version that was read. The version never falls, so it is read only until it is high enough. */
    private final AtomicInteger knownRules = new AtomicInteger(RulesVersion.V1.number());

    private final AtomicBoolean isReadingVersion = new AtomicBoolean();

    public CommandScreen(
            StateAccess access, DefaultLease defaultLease, Consumer<CheckpointResult.WriteOutcome> writeMeter) {
        this.log = access.commandSubmitter();
        this.state = access.stateReader();
        this.defaultLease = defaultLease;
        this.writeMeter = writeMeter;
    }

    public CallerNames callerNames() {
        return callerNames;
    }

    void submit(Caller caller, Command request, Urgency urgency, CommandCallback callback) {
        Command command = withAccount(caller, request);
        if (command instanceof Command.CheckIn checkIn && hasReport(checkIn)) {
            readVersion(rulesForReports(checkIn), false, callback, () -> screen(caller, command, urgency, callback));
        } else if (command instanceof Command.Conditional conditional
                && conditional.precondition().isPresent()) {
            readVersion(RulesVersion.V10, false, callback, () -> {
                if (usesRules(RulesVersion.V10)) {
                    screen(caller, command, urgency, callback);
                } else {
                    checkPrecondition(
                            conditional,
                            callback,
                            () -> screen(caller, conditional.withoutPrecondition(), urgency, callback));
                }
            });
        } else {
            screen(caller, command, urgency, callback);
        }
    }

    /** Checks by a read what the log can't hold yet. That misses only a change between the read and the command. */
    private void checkPrecondition(Command.Conditional command, CommandCallback callback, Runnable next) {
        state.readLinearizable(
                machine -> machine.checkPrecondition(command),
                new StateReader.ReadCallback<Optional<CommandResult.Rejected>>() {
                    @Override
                    public void succeeded(long logIndex, Optional<CommandResult.Rejected> rejection) {
                        rejection.ifPresentOrElse(unmet -> callback.completed(logIndex, unmet), next);
                    }

                    @Override
                    public void failed(CommandFailure failure) {
                        callback.failed(failure);
                    }
                });
    }

    private static boolean hasReport(Command.CheckIn checkIn) {
        return checkIn.reportsWork() || !checkIn.jobs().isEmpty();
    }

    private static RulesVersion rulesForReports(Command.CheckIn checkIn) {
        return checkIn.reportsWork() ? RulesVersion.V10 : checkIn.jobs().neededRules();
    }

    /** Names the caller in a command that can make the state grow. No command waits until the version is known for that. */
    private Command withAccount(Caller caller, Command command) {
        if (command instanceof Command.CheckIn checkIn && knowsAccounts()) {
            return checkIn.withAccount(callerNames.accountOf(caller));
        }
        if (command instanceof Command.SetPoolSettings set && knowsAccounts()) {
            return set.withAccount(callerNames.accountOf(caller));
        }
        return command;
    }

    private boolean knowsAccounts() {
        if (!usesRules(RulesVersion.V6) && isReadingVersion.compareAndSet(false, true)) {
            state.readStale(LeaseStateMachine::rules, new VersionCallback(failure -> isReadingVersion.set(false)));
        }
        return usesRules(RulesVersion.V6);
    }

    private static boolean concernsRuns(Command command) {
        return command instanceof Command.Operate operate
                && (operate.operation() instanceof Operation.HoldJobs
                        || operate.operation() instanceof Operation.StopRun);
    }

    private void screen(Caller caller, Command command, Urgency urgency, CommandCallback callback) {
        if (command instanceof Command.CheckIn checkIn && needsScreening(checkIn)) {
            boolean isExact =
                    checkIn.write().isPresent() || checkIn.attributes().leaseTtlMillis() != 0;
            readVersion(RulesVersion.V3, isExact, callback, () -> submitCheckIn(caller, checkIn, urgency, callback));
        } else if (command instanceof Command.UpdateCheckpoints update) {
            readVersion(
                    RulesVersion.V3,
                    true,
                    callback,
                    () -> rejection(update.values())
                            .ifPresentOrElse(
                                    rejection -> callback.completed(0, rejection.toRejection()),
                                    () -> log.submit(caller.quotaKey(), command, urgency, callback)));
        } else if (command instanceof Command.Leave leave) {
            readVersion(leave.neededRules(), true, callback, () -> {
                Command screened = leave.knownTo(RulesVersion.of(knownRules.get()));
                log.submit(caller.quotaKey(), screened, urgency, callback);
            });
        } else if (command instanceof Command.Operate operate
                && operate.operation() instanceof Operation.Switchover switchover
                && switchover.interruptsJobs()) {
            // Under older rules, each switchover interrupts a running job.
            Command plain =
                    new Command.Operate(operate.pool(), new Operation.Switchover(switchover.to()), operate.requester());
            readVersion(
                    RulesVersion.V10,
                    true,
                    callback,
                    () -> log.submit(
                            caller.quotaKey(), usesRules(RulesVersion.V10) ? command : plain, urgency, callback));
        } else if (command instanceof Command.ChangePolicy || concernsRuns(command)) {
            readVersion(RulesVersion.V5, true, callback, () -> {
                if (usesRules(RulesVersion.V5)) {
                    log.submit(caller.quotaKey(), command, urgency, callback);
                } else {
                    callback.completed(
                            0,
                            concernsRuns(command)
                                    ? CommandResult.Rejected.needsRules(RulesVersion.V5)
                                    : ClusterPolicy.NOT_FINALIZED);
                }
            });
        } else {
            log.submit(caller.quotaKey(), command, urgency, callback);
        }
    }

    private boolean usesRules(RulesVersion version) {
        return knownRules.get() >= version.number();
    }

    private boolean needsScreening(Command.CheckIn checkIn) {
        return checkIn.write().isPresent()
                || checkIn.attributes().leaseTtlMillis() != 0
                || defaultLease.millis() != 0
                || hasReport(checkIn);
    }

    /**
     * Updates {@link #knownRules} if they are below {@code needed}, then runs {@code next}.
     *
     * @param isExact whether a node that lags must catch up first, so that it rejects nothing wrongly. An overloaded
     *     node trusts the version that it has applied, if any: reads are rejected long before the check-ins of primaries
     */
    private void readVersion(RulesVersion needed, boolean isExact, CommandCallback callback, Runnable next) {
        if (usesRules(needed)) {
            next.run();
            return;
        }
        state.readStale(LeaseStateMachine::rules, new VersionCallback(ownFailure -> {
            if (usesRules(needed) || !isExact) {
                next.run();
                return;
            }
            state.readLinearizable(
                    LeaseStateMachine::rules,
                    new VersionCallback(
                            failure -> failure.filter(why -> why != CommandFailure.OVERLOADED || ownFailure.isPresent())
                                    .ifPresentOrElse(callback::failed, next)));
        }));
    }

    /** Stores the version that was read, and continues with the failure of the read, if any. */
    private final class VersionCallback implements StateReader.ReadCallback<RulesVersion> {

        private final Consumer<Optional<CommandFailure>> next;

        VersionCallback(Consumer<Optional<CommandFailure>> next) {
            this.next = next;
        }

        @Override
        public void succeeded(long logIndex, RulesVersion inForce) {
            knownRules.accumulateAndGet(inForce.number(), Math::max);
            next.accept(Optional.empty());
        }

        @Override
        public void failed(CommandFailure failure) {
            next.accept(Optional.of(failure));
        }
    }

    private void submitCheckIn(Caller caller, Command.CheckIn checkIn, Urgency urgency, CommandCallback callback) {
        Optional<CheckpointResult> rejection = checkIn.write().flatMap(write -> rejection(write.values()));
        boolean mayState = usesRules(RulesVersion.V3);
        long stated = checkIn.attributes().leaseTtlMillis();
        String notice = stated == 0 ? "" : mayState ? denial(caller, checkIn) : StatedLease.NOT_FINALIZED;
        boolean losesJobs =
                !checkIn.jobs().isEmpty() && !usesRules(checkIn.jobs().neededRules());
        ReportedJobs jobs = losesJobs ? checkIn.jobs().knownTo(RulesVersion.of(knownRules.get())) : checkIn.jobs();
        // Version 10 begins by revoking all handles, so the report about the work arrives then.
        Command screened = (usesRules(RulesVersion.V10) ? checkIn : checkIn.withoutWork())
                .withJobs(jobs)
                .withWrite(checkIn.write().filter(write -> rejection.isEmpty()))
                .withLeaseTtl(notice.isEmpty() ? stated : 0, mayState ? defaultLease.millis() : 0);
        log.submit(caller.quotaKey(), screened, urgency, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                callback.completed(
                        logIndex,
                        result instanceof CommandResult.CheckInResult checkedIn
                                ? amended(checkedIn, rejection, notice, losesJobs)
                                : result);
            }

            @Override
            public void failed(CommandFailure failure) {
                callback.failed(failure);
            }
        });
    }

    private Optional<CheckpointResult> rejection(SortedMap<String, String> changes) {
        return usesRules(RulesVersion.V3)
                ? PoolCheckpoints.rejectionOf(changes)
                : Optional.of(CheckpointResult.NOT_FINALIZED);
    }

    private static String denial(Caller caller, Command.CheckIn checkIn) {
        RequiredPermission required = RequiredPermission.ofPool(
                Permission.SET_LEASE_TTL, checkIn.pool().value());
        return caller.isPermitted(required)
                ? ""
                : "the stated lease is ignored: the access rules don't grant " + Permission.SET_LEASE_TTL.configName()
                        + " for this pool to " + caller.principal();
    }

    /**
     * A check-in that lost its stated lease or a part of its report gets no handle, because renewals would repeat it
     * without. So that part applies as soon as the obstacle is gone.
     */
    private CommandResult amended(
            CommandResult.CheckInResult result,
            Optional<CheckpointResult> rejection,
            String notice,
            boolean losesJobs) {
        CheckInExtras extras = rejection.map(result.extras()::withWrite).orElse(result.extras());
        extras.write().ifPresent(write -> writeMeter.accept(write.outcome()));
        return notice.isEmpty()
                ? result.with(extras, losesJobs ? RenewalHandle.NONE : result.renewalHandle())
                : result.with(extras.withLeaseTtlNotice(notice), RenewalHandle.NONE);
    }
}
