package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Bootstrapping;
import dev.coordinator.journal.v1.Deleted;
import dev.coordinator.journal.v1.Designated;
import dev.coordinator.journal.v1.Draining;
import dev.coordinator.journal.v1.Held;
import dev.coordinator.journal.v1.PoolState;
import dev.coordinator.journal.v1.Quiet;
import dev.coordinator.journal.v1.StoredFailedTerms;
import dev.coordinator.journal.v1.Vacant;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.FailedTerms;
import dev.coordinator.lease.GiveWayMoves;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolJobState;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.lease.StatedLease;
import java.util.Optional;

/** Pools ↔ the messages of a snapshot. */
final class PoolCodec {

    private PoolCodec() {}

    static PoolState encode(PoolSnapshot pool) {
        PoolState.Builder out = PoolState.newBuilder()
                .setName(pool.name().value())
                .setSet(SettingsCodec.encode(pool.settingsOverrides()))
                .setLastPrimary(CodecSupport.idText(pool.lastPrimary()))
                .setPrimarySeenMs(pool.primaryLastCheckIn().millis())
                .setFailbackNotBeforeMs(pool.failbackNotBefore().millis())
                .setGiveWayMoves(pool.giveWayMoves().count())
                .setLastGiveWayMs(pool.giveWayMoves().last().millis())
                .setAccount(pool.share().account())
                .setPeakBytes(pool.share().peakBytes())
                .setKeptBytes(pool.share().keptBytes())
                .setBorrowedBytes(pool.share().borrowedBytes())
                .setKeptUntilMs(pool.share().keptUntil().millis())
                .setForgottenWallMs(pool.share().forgottenWallMillis());
        LeaseStateCodec.encode(pool.leaseState(), out);
        pool.pause().ifPresent(pause -> out.setPause(OperatorActionCodec.encode(pause)));
        pool.scheduledSwitchover()
                .ifPresent(scheduledSwitchover -> out.setAppointment(OperatorActionCodec.encode(scheduledSwitchover)));
        pool.dualClaims().forEach(dualClaim -> out.addAlarms(InstanceCodec.encode(dualClaim)));
        pool.history().forEach(change -> out.addHistory(ChangeCodec.encode(change)));
        pool.instances().forEach(instance -> out.addSeats(InstanceCodec.encode(instance)));
        if (!pool.checkpoints().equals(PoolCheckpoints.NONE)) {
            out.setCheckpoints(CheckpointCodec.encode(pool.checkpoints()));
        }
        if (!pool.jobState().equals(PoolJobState.NONE)) {
            out.setJobs(JobCodec.encode(pool.jobState()));
        }
        if (!pool.statedLease().equals(StatedLease.NONE)) {
            out.setStatedLease(SettingsCodec.encode(pool.statedLease()));
        }
        if (!pool.failedTerms().equals(FailedTerms.NONE)) {
            out.setFailedTerms(encode(pool.failedTerms()));
        }
        return out.build();
    }

    static PoolSnapshot decode(PoolState in) {
        PoolName name = new PoolName(in.getName());
        return new PoolSnapshot(
                name,
                SettingsCodec.decode(in.getSet()),
                LeaseStateCodec.decode(in),
                CodecSupport.optional(in.getLastPrimary(), InstanceId::of),
                new ClusterTime(in.getPrimarySeenMs()),
                in.hasPause() ? Optional.of(OperatorActionCodec.suspension(in.getPause())) : Optional.empty(),
                in.hasAppointment()
                        ? Optional.of(OperatorActionCodec.scheduledSwitchover(in.getAppointment()))
                        : Optional.empty(),
                new ClusterTime(in.getFailbackNotBeforeMs()),
                CodecSupport.decodeList(in.getAlarmsList(), InstanceCodec::decode),
                CodecSupport.decodeList(in.getHistoryList(), change -> ChangeCodec.decode(name, change)),
                CodecSupport.decodeList(in.getSeatsList(), InstanceCodec::decode),
                in.hasCheckpoints() ? CheckpointCodec.decode(in.getCheckpoints()) : PoolCheckpoints.NONE,
                in.hasStatedLease() ? SettingsCodec.decode(in.getStatedLease()) : StatedLease.NONE,
                in.hasJobs() ? JobCodec.decode(in.getJobs()) : PoolJobState.NONE,
                new PoolShare(
                        in.getAccount(),
                        in.getPeakBytes(),
                        in.getForgottenWallMs(),
                        in.getKeptBytes(),
                        new ClusterTime(in.getKeptUntilMs()),
                        in.getBorrowedBytes()),
                in.hasFailedTerms() ? decode(in.getFailedTerms()) : FailedTerms.NONE,
                in.getGiveWayMoves() == 0
                        ? GiveWayMoves.NONE
                        : new GiveWayMoves(in.getGiveWayMoves(), new ClusterTime(in.getLastGiveWayMs())));
    }

    private static StoredFailedTerms encode(FailedTerms failed) {
        StoredFailedTerms.Builder out = StoredFailedTerms.newBuilder()
                .setCount(failed.count())
                .setInARow(failed.inARow())
                .setLastEpoch(failed.lastEpoch())
                .setLastEndMs(failed.lastEnd().millis())
                .setLongestWorkMs(failed.longestWorkMillis())
                .setWorkedMs(failed.workedMillis());
        CodecSupport.setUnlessNever(failed.workingSince(), out::setWorkingSinceMs);
        return out.build();
    }

    private static FailedTerms decode(StoredFailedTerms in) {
        return new FailedTerms(
                in.getCount(),
                in.getInARow(),
                in.getLastEpoch(),
                new ClusterTime(in.getLastEndMs()),
                in.getLongestWorkMs(),
                CodecSupport.timeOrNever(in.hasWorkingSinceMs(), in.getWorkingSinceMs()),
                in.getWorkedMs());
    }

    /** State of a pool's lease ↔ the messages of a snapshot. */
    static final class LeaseStateCodec {

        private LeaseStateCodec() {}

        static void encode(LeaseState leaseState, PoolState.Builder out) {
            switch (leaseState) {
                case LeaseState.Bootstrapping boot ->
                    out.setBootstrapping(
                            Bootstrapping.newBuilder().setSinceMs(boot.since().millis()));
                case LeaseState.Vacant vacant -> out.setVacant(encode(vacant));
                case LeaseState.Designated designated ->
                    out.setDesignated(Designated.newBuilder()
                            .setInstanceId(designated.instance().value())
                            .setIncarnation(designated.incarnation().bits())
                            .setVacancy(encode(designated.vacancy())));
                case LeaseState.Held held -> out.setHeld(encode(held));
                case LeaseState.Draining draining -> out.setDraining(encode(draining));
                case LeaseState.Quiet quiet ->
                    out.setQuiet(Quiet.newBuilder()
                            .setUntilMs(quiet.until().millis())
                            .setTrigger(ChangeCodec.encode(quiet.trigger())));
                case LeaseState.Deleted deleted ->
                    out.setDeleted(Deleted.newBuilder()
                            .setReign(encode(deleted.grant()))
                            .setUntilMs(deleted.until().millis()));
            }
        }

        static LeaseState decode(PoolState in) {
            return switch (in.getTenureCase()) {
                case BOOTSTRAPPING ->
                    new LeaseState.Bootstrapping(
                            new ClusterTime(in.getBootstrapping().getSinceMs()));
                case VACANT -> decode(in.getVacant());
                case DESIGNATED ->
                    new LeaseState.Designated(
                            InstanceId.of(in.getDesignated().getInstanceId()),
                            new IncarnationId(in.getDesignated().getIncarnation()),
                            decode(in.getDesignated().getVacancy()));
                case HELD -> decode(in.getHeld());
                case DRAINING -> decode(in.getDraining());
                case QUIET ->
                    new LeaseState.Quiet(
                            new ClusterTime(in.getQuiet().getUntilMs()),
                            ChangeCodec.decode(in.getQuiet().getTrigger()));
                case DELETED ->
                    new LeaseState.Deleted(
                            decode(in.getDeleted().getReign()),
                            new ClusterTime(in.getDeleted().getUntilMs()));
                case TENURE_NOT_SET -> throw new DecodingException("a lease state that this release does not know");
            };
        }

        private static Vacant encode(LeaseState.Vacant vacant) {
            return Vacant.newBuilder()
                    .setSinceMs(vacant.since().millis())
                    .setTrigger(ChangeCodec.encode(vacant.trigger()))
                    .setTarget(CodecSupport.idText(vacant.target()))
                    .build();
        }

        private static LeaseState.Vacant decode(Vacant in) {
            return new LeaseState.Vacant(
                    new ClusterTime(in.getSinceMs()),
                    ChangeCodec.decode(in.getTrigger()),
                    CodecSupport.optional(in.getTarget(), InstanceId::of));
        }

        private static Draining encode(LeaseState.Draining draining) {
            Draining.Builder out = Draining.newBuilder()
                    .setHeld(encode(draining.held()))
                    .setCause(CodecSupport.ordinal(draining.cause()))
                    .setTrigger(ChangeCodec.encode(draining.trigger()))
                    .setSuccessor(CodecSupport.idText(draining.successor()));
            CodecSupport.setUnlessNever(draining.callOffAt(), out::setCallOffAtMs);
            return out.build();
        }

        private static LeaseState.Draining decode(Draining in) {
            return new LeaseState.Draining(
                    decode(in.getHeld()),
                    CodecSupport.enumConstant(DrainCause.values(), in.getCause()),
                    ChangeCodec.decode(in.getTrigger()),
                    CodecSupport.optional(in.getSuccessor(), InstanceId::of),
                    CodecSupport.timeOrNever(in.hasCallOffAtMs(), in.getCallOffAtMs()));
        }

        private static Held encode(LeaseState.Held held) {
            return Held.newBuilder()
                    .setReign(encode(held.grant()))
                    .setDeadlineMs(held.deadline().millis())
                    .setConfirmed(held.confirmed())
                    .build();
        }

        private static LeaseState.Held decode(Held in) {
            return new LeaseState.Held(decode(in.getReign()), new ClusterTime(in.getDeadlineMs()), in.getConfirmed());
        }

        private static dev.coordinator.journal.v1.Reign encode(LeaseGrant leaseGrant) {
            return dev.coordinator.journal.v1.Reign.newBuilder()
                    .setPrimary(leaseGrant.primary().value())
                    .setIncarnation(leaseGrant.incarnation().bits())
                    .setEpoch(leaseGrant.epoch().number())
                    .setSinceMs(leaseGrant.since().millis())
                    .setSinceWallMs(leaseGrant.sinceWallMillis())
                    .build();
        }

        private static LeaseGrant decode(dev.coordinator.journal.v1.Reign in) {
            return new LeaseGrant(
                    InstanceId.of(in.getPrimary()),
                    new IncarnationId(in.getIncarnation()),
                    new LeaseEpoch(in.getEpoch()),
                    new ClusterTime(in.getSinceMs()),
                    in.getSinceWallMs());
        }
    }
}
