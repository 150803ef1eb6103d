package dev.coordinator.server.api.call;

import dev.coordinator.lease.CheckInExtras;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.Precondition;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.work.ReportLabels;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.replication.ActiveRules;
import dev.coordinator.server.replication.CommandSubmitter;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.server.replication.Urgency;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Screen in front of the log: names the caller in a command that can make the state grow, removes what must not reach
 * the log, and adds the reason to the result. The rest of a check-in is always applied. Safe for use by any thread.
 *
 * <p>A command or a field that needs rules after {@code RulesFloor.VERSION} must wait here for {@code ActiveRules}.
 */
public final class CommandScreen {

    private final CallerNames callerNames = new CallerNames();
    private final CommandSubmitter log;
    private final StateReader reader;
    private final ActiveRules rules;
    private final DefaultLease defaultLease;
    private final Consumer<CheckpointResult.WriteOutcome> writeMeter;

    public CommandScreen(
            StateAccess access, DefaultLease defaultLease, Consumer<CheckpointResult.WriteOutcome> writeMeter) {
        this.log = access.commandSubmitter();
        this.reader = access.stateReader();
        this.rules = new ActiveRules(reader);
        this.defaultLease = defaultLease;
        this.writeMeter = writeMeter;
    }

    public CallerNames callerNames() {
        return callerNames;
    }

    void submit(Caller caller, Command command, Urgency urgency, CommandCallback callback) {
        switch (command) {
            case Command.CheckIn checkIn ->
                submitWhenRulesAreKnown(caller, checkIn.withAccount(callerNames.accountOf(caller)), urgency, callback);
            case Command.SetPoolSettings set ->
                log.submit(caller.quotaKey(), set.withAccount(callerNames.accountOf(caller)), urgency, callback);
            case Command.UpdateCheckpoints update ->
                PoolCheckpoints.rejectionOf(update.values())
                        .ifPresentOrElse(
                                rejection -> callback.completed(0, rejection.toRejection()),
                                () -> submitConditional(caller, update, urgency, callback));
            case Command.Operate operate -> submitConditional(caller, operate, urgency, callback);
            case Command.Renewal _, Command.Leave _, Command.ChangePolicy _, Command.RaiseRules _, Command.Barrier _ ->
                log.submit(caller.quotaKey(), command, urgency, callback);
        }
    }

    /** Until the rules know the last action, this node checks it. It misses one between its read and the command. */
    private <C extends Command & Command.Conditional> void submitConditional(
            Caller caller, C command, Urgency urgency, CommandCallback callback) {
        Command older = withoutLastAction(command);
        if (rules.isAtLeast(RulesVersion.V11) || older.equals(command)) {
            log.submit(caller.quotaKey(), command, urgency, callback);
            return;
        }
        record ScreenedState(RulesVersion version, Optional<CommandResult.Rejected> rejection) {}
        reader.readLinearizable(
                machine -> new ScreenedState(machine.rules(), machine.rejectionOf(command)),
                ReadCallback.of(
                        (logIndex, check) -> {
                            rules.committed(check.version());
                            Command known = rules.isAtLeast(RulesVersion.V11) ? command : older;
                            check.rejection()
                                    .ifPresentOrElse(
                                            rejection -> callback.completed(logIndex, rejection),
                                            () -> log.submit(caller.quotaKey(), known, urgency, callback));
                        },
                        callback::failed));
    }

    private static Command withoutLastAction(Command.Conditional command) {
        Optional<Precondition> known =
                command.precondition().map(all -> new Precondition(all.epoch(), all.successor()));
        return switch (command) {
            case Command.Operate(var pool, var operation, var requester, var _) ->
                new Command.Operate(pool, operation, requester, known);
            case Command.UpdateCheckpoints(var pool, var values, var clear, var requester, var _) ->
                new Command.UpdateCheckpoints(pool, values, clear, requester, known);
        };
    }

    private void submitWhenRulesAreKnown(
            Caller caller, Command.CheckIn checkIn, Urgency urgency, CommandCallback callback) {
        if (checkIn.jobs().isEmpty() && !hasHostReport(checkIn)) {
            submitCheckIn(caller, checkIn, urgency, callback);
        } else {
            rules.readVersion(
                    RulesVersion.V11,
                    false,
                    callback::failed,
                    () -> submitCheckIn(caller, withStorableHostReport(checkIn), urgency, callback));
        }
    }

    private static boolean hasHostReport(Command.CheckIn checkIn) {
        return checkIn.attributes().work().host().size() > 0;
    }

    private Command.CheckIn withStorableHostReport(Command.CheckIn checkIn) {
        return hasHostReport(checkIn) && !rules.isAtLeast(RulesVersion.V11)
                ? checkIn.withAttributes(ReportLabels.write(checkIn.attributes()))
                : checkIn;
    }

    private void submitCheckIn(Caller caller, Command.CheckIn checkIn, Urgency urgency, CommandCallback callback) {
        long stated = checkIn.attributes().leaseTtlMillis();
        ReportedJobs jobs = checkIn.jobs().isEmpty() || rules.isAtLeast(RulesVersion.V11)
                ? checkIn.jobs()
                : checkIn.jobs().knownTo(RulesVersion.V10);
        boolean losesJobs = !jobs.equals(checkIn.jobs());
        if (checkIn.write().isEmpty() && stated == 0 && defaultLease.millis() == 0 && !losesJobs) {
            log.submit(caller.quotaKey(), checkIn, urgency, callback);
            return;
        }
        Optional<CheckpointResult> rejection =
                checkIn.write().flatMap(write -> PoolCheckpoints.rejectionOf(write.values()));
        String notice = stated == 0 ? "" : denial(caller, checkIn);
        Command screened = (rejection.isEmpty() ? checkIn : checkIn.withWrite(Optional.empty()))
                .withJobs(jobs)
                .withLeaseTtl(notice.isEmpty() ? stated : 0, defaultLease.millis());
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
