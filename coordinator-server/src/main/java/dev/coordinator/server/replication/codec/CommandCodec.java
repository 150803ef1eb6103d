package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Barrier;
import dev.coordinator.journal.v1.CheckIn;
import dev.coordinator.journal.v1.Leave;
import dev.coordinator.journal.v1.Operate;
import dev.coordinator.journal.v1.RaiseRules;
import dev.coordinator.journal.v1.Renewals;
import dev.coordinator.journal.v1.Run;
import dev.coordinator.journal.v1.SetPoolSettings;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.RulesVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Commands ↔ runs of commands. Consecutive renewals share one run, with three small numbers each. */
final class CommandCodec {

    private CommandCodec() {}

    static List<Run> encode(List<Command> commands) {
        List<Run> runs = new ArrayList<>();
        Renewals.Builder renewals = Renewals.newBuilder();
        for (Command command : commands) {
            if (command instanceof Command.Renewal renewal) {
                renewals.addTriples(renewal.renewalHandle().number())
                        .addTriples(renewal.seq())
                        .addTriples(epochPlusOne(renewal.reportedEpoch()));
            } else {
                flush(renewals, runs);
                runs.add(encodeOne(command));
            }
        }
        flush(renewals, runs);
        return runs;
    }

    private static void flush(Renewals.Builder renewals, List<Run> runs) {
        if (renewals.getTriplesCount() > 0) {
            runs.add(Run.newBuilder().setRenewals(renewals).build());
            renewals.clear();
        }
    }

    private static Run encodeOne(Command command) {
        Run.Builder run = Run.newBuilder();
        switch (command) {
            case Command.Renewal _ -> throw new IllegalArgumentException("a renewal belongs into a run of renewals");
            case Command.CheckIn checkIn -> run.setCheckIn(encodeCheckIn(checkIn));
            case Command.Leave leave -> run.setLeave(encodeLeave(leave));
            case Command.SetPoolSettings set -> run.setSetPoolSettings(encodeSet(set));
            case Command.Operate operate -> run.setOperate(OperationCodec.encode(operate));
            case Command.UpdateCheckpoints update -> run.setUpdateCheckpoints(CheckpointCodec.encode(update));
            case Command.ChangePolicy change -> run.setChangePolicy(PolicyCodec.encode(change));
            case Command.Barrier _ -> run.setBarrier(Barrier.getDefaultInstance());
            case Command.RaiseRules raise ->
                run.setRaiseRules(RaiseRules.newBuilder().setVersion(raise.to().number()));
        }
        return run.build();
    }

    private static CheckIn encodeCheckIn(Command.CheckIn checkIn) {
        CheckIn.Builder out = CheckIn.newBuilder()
                .setPool(checkIn.pool().value())
                .setInstanceId(checkIn.instance().value())
                .setIncarnation(checkIn.incarnation().bits())
                .setSeq(checkIn.seq())
                .setNonce(checkIn.nonce())
                .setProfile(InstanceCodec.encode(checkIn.attributes()))
                .setHoldingPlusOne(epochPlusOne(checkIn.reportedEpoch()))
                .setRelease(checkIn.release())
                .setExistingPoolOnly(!checkIn.mayCreatePool())
                .setDefaultTtlMs(checkIn.defaultTtlMillis())
                .setAccount(checkIn.account());
        checkIn.write().ifPresent(write -> out.setWrite(CheckpointCodec.encode(write)));
        if (!checkIn.jobs().isEmpty()) {
            out.setJobReport(JobCodec.encode(checkIn.jobs()));
        }
        checkIn.supersedes().forEach(each -> out.addSupersedes(each.bits()));
        return out.build();
    }

    private static Leave encodeLeave(Command.Leave leave) {
        Leave.Builder out = Leave.newBuilder()
                .setPool(leave.pool().value())
                .setInstanceId(leave.instance().value())
                .setIncarnation(leave.incarnation().bits())
                .setSeq(leave.seq())
                .setProcessDied(leave.processDied());
        leave.failure().ifPresent(failure -> out.setFailure(WorkCodec.encode(failure)));
        return out.build();
    }

    private static SetPoolSettings encodeSet(Command.SetPoolSettings set) {
        SetPoolSettings.Builder out = SetPoolSettings.newBuilder()
                .setPool(set.pool().value())
                .setSettings(SettingsCodec.encode(set.overrides()))
                .setAccount(set.account());
        OperatorActionCodec.encode(set.requester(), out::setActor);
        return out.build();
    }

    static List<Command> decode(List<Run> runs) {
        List<Command> commands = new ArrayList<>();
        for (Run run : runs) {
            if (run.getRunCase() == Run.RunCase.RENEWALS) {
                decodeRenewals(run.getRenewals(), commands);
            } else {
                commands.add(decodeOne(run));
            }
        }
        return commands;
    }

    private static void decodeRenewals(Renewals renewals, List<Command> commands) {
        int count = renewals.getTriplesCount();
        if (count % 3 != 0) {
            throw new DecodingException("renewals must consist of triples, not of " + count + " numbers");
        }
        for (int i = 0; i < count; i += 3) {
            commands.add(new Command.Renewal(
                    new RenewalHandle(renewals.getTriples(i)),
                    renewals.getTriples(i + 1),
                    reportedEpoch(renewals.getTriples(i + 2))));
        }
    }

    private static Command decodeOne(Run run) {
        return switch (run.getRunCase()) {
            case CHECK_IN -> decodeCheckIn(run.getCheckIn());
            case LEAVE -> decodeLeave(run.getLeave());
            case SET_POOL_SETTINGS -> decodeSet(run.getSetPoolSettings());
            case OPERATE -> OperationCodec.decode(run.getOperate());
            case UPDATE_CHECKPOINTS -> CheckpointCodec.decode(run.getUpdateCheckpoints());
            case CHANGE_POLICY -> PolicyCodec.decode(run.getChangePolicy());
            case BARRIER -> new Command.Barrier();
            case RAISE_RULES ->
                new Command.RaiseRules(rulesVersion(run.getRaiseRules().getVersion()));
            case RENEWALS, RUN_NOT_SET ->
                throw new DecodingException("a kind of command that this release does not know");
        };
    }

    /** A node that does not know the rules in force must not continue. */
    static RulesVersion rulesVersion(int number) {
        try {
            return RulesVersion.of(number);
        } catch (IllegalArgumentException e) {
            throw DecodingException.ofLaterRules(e);
        }
    }

    private static Command decodeCheckIn(CheckIn in) {
        return new Command.CheckIn(
                new PoolName(in.getPool()),
                InstanceId.of(in.getInstanceId()),
                new IncarnationId(in.getIncarnation()),
                CodecSupport.decodeList(in.getSupersedesList(), IncarnationId::new),
                in.getNonce(),
                in.getSeq(),
                InstanceCodec.decode(in.getProfile()),
                reportedEpoch(in.getHoldingPlusOne()),
                in.getRelease(),
                !in.getExistingPoolOnly(),
                in.hasWrite() ? Optional.of(CheckpointCodec.decode(in.getWrite())) : Optional.empty(),
                in.getDefaultTtlMs(),
                in.hasJobReport() ? JobCodec.decode(in.getJobReport()) : ReportedJobs.NONE,
                in.getAccount());
    }

    private static Command decodeLeave(Leave in) {
        return new Command.Leave(
                new PoolName(in.getPool()),
                InstanceId.of(in.getInstanceId()),
                new IncarnationId(in.getIncarnation()),
                in.getSeq(),
                in.getProcessDied(),
                in.hasFailure() ? Optional.of(WorkCodec.decode(in.getFailure())) : Optional.empty());
    }

    private static Command decodeSet(SetPoolSettings in) {
        return new Command.SetPoolSettings(
                new PoolName(in.getPool()),
                SettingsCodec.decode(in.getSettings()),
                OperatorActionCodec.decode(in.getActor()),
                in.getAccount());
    }

    private static long epochPlusOne(ReportedEpoch reportedEpoch) {
        return switch (reportedEpoch) {
            case ReportedEpoch.Claimed(long number) -> number + 1;
            case ReportedEpoch.None _ -> 1;
            case ReportedEpoch.Unspecified _ -> 0;
        };
    }

    private static ReportedEpoch reportedEpoch(long plusOne) {
        return plusOne == 0 ? ReportedEpoch.UNSPECIFIED : ReportedEpoch.of(plusOne - 1);
    }

    /** Operations on pools ↔ protobuf messages. */
    static final class OperationCodec {

        private OperationCodec() {}

        static Operate encode(Command.Operate operate) {
            Operate.Builder out = Operate.newBuilder().setPool(operate.pool().value());
            OperatorActionCodec.encode(operate.requester(), out::setActor);
            encode(operate.operation(), out);
            operate.precondition().map(PreconditionCodec::encode).ifPresent(out::setPrecondition);
            return out.build();
        }

        private static void encode(Operation operation, Operate.Builder out) {
            switch (operation) {
                case Operation.Switchover switchover ->
                    out.setSwitchover(Operate.Switchover.newBuilder()
                            .setTo(CodecSupport.idText(switchover.to()))
                            .setInterruptJobs(switchover.interruptsJobs()));
                case Operation.Failover failover -> {
                    Operate.Failover.Builder moved = Operate.Failover.newBuilder()
                            .setTo(CodecSupport.idText(failover.to()))
                            .setUnsafeNow(failover.unsafeNow());
                    failover.from().ifPresent(moved::setFromEpoch);
                    out.setFailover(moved);
                }
                case Operation.CallOff _ -> out.setCallOff(Operate.CallOff.getDefaultInstance());
                case Operation.Pause pause -> {
                    Operate.Pause.Builder paused = Operate.Pause.newBuilder();
                    pause.forMillis().ifPresent(paused::setForMs);
                    out.setPause(paused);
                }
                case Operation.Resume _ -> out.setResume(Operate.Resume.getDefaultInstance());
                case Operation.Cordon cordon -> {
                    Operate.Cordon.Builder cordoned = Operate.Cordon.newBuilder()
                            .setInstanceId(cordon.instance().value());
                    cordon.forMillis().ifPresent(cordoned::setForMs);
                    out.setCordon(cordoned);
                }
                case Operation.Uncordon uncordon ->
                    out.setUncordon(Operate.Uncordon.newBuilder()
                            .setInstanceId(uncordon.instance().value()));
                case Operation.ScheduleSwitchover schedule ->
                    out.setSchedule(Operate.Schedule.newBuilder()
                            .setTo(CodecSupport.idText(schedule.to()))
                            .setAtWallMs(schedule.atWallMillis()));
                case Operation.Unschedule _ -> out.setUnschedule(Operate.Unschedule.getDefaultInstance());
                case Operation.Evict evict -> {
                    Operate.Evict.Builder evicted = Operate.Evict.newBuilder()
                            .setInstanceId(evict.instance().value());
                    evict.incarnation().ifPresent(each -> evicted.setIncarnation(each.bits()));
                    out.setEvict(evicted);
                }
                case Operation.HoldJobs _ -> out.setHoldJobs(Operate.HoldJobs.getDefaultInstance());
                case Operation.StopRun stop -> out.setStopRun(JobCodec.encode(stop.run()));
                case Operation.Delete _ -> out.setDelete(Operate.Delete.getDefaultInstance());
            }
        }

        static Command.Operate decode(Operate in) {
            return new Command.Operate(
                    new PoolName(in.getPool()),
                    operation(in),
                    OperatorActionCodec.decode(in.getActor()),
                    PreconditionCodec.decode(in.hasPrecondition(), in.getPrecondition()));
        }

        private static Operation operation(Operate in) {
            return switch (in.getOperationCase()) {
                case SWITCHOVER ->
                    new Operation.Switchover(
                            CodecSupport.optional(in.getSwitchover().getTo(), InstanceId::of),
                            in.getSwitchover().getInterruptJobs());
                case FAILOVER ->
                    new Operation.Failover(
                            CodecSupport.optional(in.getFailover().getTo(), InstanceId::of),
                            in.getFailover().getUnsafeNow(),
                            CodecSupport.optional(
                                    in.getFailover().hasFromEpoch(),
                                    in.getFailover().getFromEpoch()));
                case CALL_OFF -> new Operation.CallOff();
                case PAUSE ->
                    new Operation.Pause(CodecSupport.optional(
                            in.getPause().hasForMs(), in.getPause().getForMs()));
                case RESUME -> new Operation.Resume();
                case CORDON ->
                    new Operation.Cordon(
                            InstanceId.of(in.getCordon().getInstanceId()),
                            CodecSupport.optional(
                                    in.getCordon().hasForMs(), in.getCordon().getForMs()));
                case UNCORDON ->
                    new Operation.Uncordon(InstanceId.of(in.getUncordon().getInstanceId()));
                case EVICT -> evict(in.getEvict());
                case SCHEDULE ->
                    new Operation.ScheduleSwitchover(
                            CodecSupport.optional(in.getSchedule().getTo(), InstanceId::of),
                            in.getSchedule().getAtWallMs());
                case UNSCHEDULE -> new Operation.Unschedule();
                case HOLD_JOBS -> new Operation.HoldJobs();
                case STOP_RUN -> new Operation.StopRun(JobCodec.decode(in.getStopRun()));
                case DELETE -> new Operation.Delete();
                case OPERATION_NOT_SET -> throw new DecodingException("an operation that this release does not know");
            };
        }

        private static Operation evict(Operate.Evict in) {
            return new Operation.Evict(
                    InstanceId.of(in.getInstanceId()),
                    in.hasIncarnation() ? Optional.of(new IncarnationId(in.getIncarnation())) : Optional.empty());
        }
    }
}
