package dev.coordinator.server.api.message;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.CheckpointsView;
import dev.coordinator.lease.DualClaim;
import dev.coordinator.lease.DuplicateId;
import dev.coordinator.lease.Eviction;
import dev.coordinator.lease.Explanation;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.PoolView.PrimaryView;
import dev.coordinator.lease.PoolView.ScheduledSwitchoverView;
import dev.coordinator.lease.PoolView.SuspensionView;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.server.api.jobstatus.JobMessages;
import dev.coordinator.server.api.jobstatus.JobStatus;
import dev.coordinator.server.api.text.ChangeText;
import dev.coordinator.server.api.text.ExplanationText;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.server.api.work.WorkReports;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.server.replication.codec.SettingsFields;
import dev.coordinator.v1.Checkpoints;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.ForetoldChange;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.ScheduledSwitchover;
import dev.coordinator.v1.WorkReport;
import java.util.List;

/** Converts pools, instances and changes to protobuf messages. */
public final class PoolProtoMapper {

    /** Most pools have the same settings, and their conversion costs as much as the rest of a pool. */
    private static final LoadingCache<PoolSettings, dev.coordinator.v1.PoolSettings> CONVERTED_SETTINGS =
            CacheBuilder.newBuilder()
                    .maximumSize(100)
                    .build(CacheLoader.from(
                            settings -> SettingsFields.write(settings, dev.coordinator.v1.PoolSettings.newBuilder())
                                    .build()));

    private PoolProtoMapper() {}

    public static Pool pool(PoolView view, RequiredPools required, long nowMillis) {
        List<JobStatus> jobs = JobStatus.allOf(view, nowMillis);
        Pool.Builder pool = poolWithoutDetails(view)
                .addAllFindings(PoolFindings.of(
                        view, jobs, required.contains(view.name().value()), nowMillis));
        jobs.forEach(status -> pool.addJobs(status.job().toBuilder().clearRuns().clearLastIncident()));
        return pool.build();
    }

    /** Returns the pool without its jobs and findings. */
    public static Pool.Builder poolWithoutDetails(PoolView view) {
        Pool.Builder pool = Pool.newBuilder()
                .setName(view.name().value())
                .setState(EnumProtoMapper.state(view.leaseState()))
                .setLeaseRemainingMs(view.leaseRemainingMillis())
                .setSettings(settings(view.settings()))
                .setOwnSettings(ownSettings(view.ownSettings()))
                .setTimingSource(EnumProtoMapper.timingSource(view.timingSource()))
                .setPreferredSite(view.preferredSite().orElse(""))
                .setCheckpointCount(view.checkpoints().values().size())
                .setCallerAccount(view.account())
                .setLastAction(view.lastAction())
                .setInstances(view.instances())
                .setLive(view.live())
                .setSuccessors(view.successors())
                .setRecentLosses(view.recentLosses())
                .setMaxInstanceLosses(view.maxInstanceLosses())
                .addAllNextInLine(names(view.nextInLine()))
                .setTarget(view.target().map(InstanceId::value).orElse(""))
                .setCallOffInMs(Math.max(0, view.callOffInMillis()))
                .setGrantsNothingForMs(Math.max(0, view.grantsNothingForMillis()))
                .setPaused(view.pause().isPresent());
        view.pause().ifPresent(pause -> pool.setPause(suspension(pause)));
        view.scheduledSwitchover().ifPresent(switchover -> pool.setScheduledSwitchover(scheduled(switchover)));
        view.dualClaims().forEach(dualClaim -> pool.addAlarms(alarm(dualClaim)));
        view.primary().ifPresent(primary -> pool.setPrimary(primary(primary)));
        view.lastChange().ifPresent(last -> pool.setLastChange(change(last)));
        if (view.leaseState() instanceof LeaseState.Designated awaited) {
            pool.setDesignated(awaited.instance().value());
        }
        return pool;
    }

    /** Part of every response to a check-in. Skips an empty map, which would cost more than all the other fields. */
    public static Primary primary(PrimaryView view) {
        Primary.Builder primary = Primary.newBuilder()
                .setInstanceId(view.instance().value())
                .setEpoch(view.epoch().number())
                .setSince(timestamp(view.sinceWallMillis()))
                .setAddress(view.address())
                .setConfirmed(view.confirmed());
        if (!view.labels().isEmpty()) {
            primary.putAllLabels(view.labels());
        }
        return primary.build();
    }

    private static dev.coordinator.v1.Suspension suspension(SuspensionView view) {
        dev.coordinator.v1.Suspension.Builder message = dev.coordinator.v1.Suspension.newBuilder()
                .setActor(view.requester().name())
                .setComment(view.requester().comment())
                .setSince(timestamp(view.sinceWallMillis()));
        view.remainingMillis().ifPresent(millis -> message.setRemainingMs(Math.max(0, millis)));
        return message.build();
    }

    private static ScheduledSwitchover scheduled(ScheduledSwitchoverView view) {
        return ScheduledSwitchover.newBuilder()
                .setTo(view.to().map(InstanceId::value).orElse(""))
                .setAt(timestamp(view.atWallMillis()))
                .setRemainingMs(Math.max(0, view.remainingMillis()))
                .setActor(view.requester().name())
                .setComment(view.requester().comment())
                .setSince(timestamp(view.sinceWallMillis()))
                .build();
    }

    private static dev.coordinator.v1.Alarm alarm(DualClaim dualClaim) {
        return dev.coordinator.v1.Alarm.newBuilder()
                .setInstanceId(dualClaim.instance().value())
                .setIncarnation(dualClaim.claimant().incarnation().bits())
                .setAddress(dualClaim.claimant().address())
                .setEpoch(dualClaim.epoch())
                .setHolder(dualClaim.holder().map(InstanceId::value).orElse(""))
                .setTime(timestamp(dualClaim.wallMillis()))
                .build();
    }

    private static dev.coordinator.v1.Dispute dispute(DuplicateId duplicateId) {
        return dev.coordinator.v1.Dispute.newBuilder()
                .setOwnerIncarnation(duplicateId.owner().incarnation().bits())
                .setOwnerAddress(duplicateId.owner().address())
                .setOtherIncarnation(duplicateId.other().incarnation().bits())
                .setOtherAddress(duplicateId.other().address())
                .setTime(timestamp(duplicateId.wallMillis()))
                .build();
    }

    private static dev.coordinator.v1.Eviction eviction(Eviction eviction) {
        return dev.coordinator.v1.Eviction.newBuilder()
                .setActor(eviction.requester().name())
                .setComment(eviction.requester().comment())
                .setTime(timestamp(eviction.wallMillis()))
                .build();
    }

    public static ExplainResponse explanation(
            long logIndex, Explanation explanation, RequiredPools required, long nowMillis) {
        Pool pool = pool(explanation.pool(), required, nowMillis);
        ExplainResponse.Builder message = ExplainResponse.newBuilder()
                .setPool(pool)
                .addAllText(ExplanationText.of(explanation, pool.getFindingsList()))
                .setNext(explanation.next().map(InstanceId::value).orElse(""))
                .setObstacle(EnumProtoMapper.obstacle(explanation.obstacle()))
                .setDelayMs(explanation.delayMillis())
                .setDelayedBy(EnumProtoMapper.obstacle(explanation.delayedBy()))
                .setHandoverTo(
                        explanation.switchoverSuccessor().map(InstanceId::value).orElse(""))
                .setLogIndex(logIndex);
        explanation.worstCaseMillis().ifPresent(millis -> message.setWorstCaseMs(Math.max(0, millis)));
        explanation
                .rankedCandidates()
                .forEach(each -> message.addCandidates(
                        candidate(each).toBuilder().setText(ExplanationText.reason(each.verdict()))));
        explanation
                .predictedChanges()
                .forEach(each -> message.addCourse(
                        ForetoldChange.newBuilder().setInMs(each.inMillis()).setChange(change(each.change()))));
        return message.build();
    }

    public static dev.coordinator.v1.PoolSettings settings(PoolSettings settings) {
        return CONVERTED_SETTINGS.getUnchecked(settings);
    }

    private static dev.coordinator.v1.PoolSettings ownSettings(SettingsOverrides set) {
        return SettingsFields.write(set, dev.coordinator.v1.PoolSettings.newBuilder())
                .build();
    }

    public static Instance instance(InstanceView view) {
        return instanceBuilder(view).setInfo(info(view.attributes().info())).build();
    }

    public static Instance instanceWithoutInfo(InstanceView view) {
        return instanceBuilder(view).build();
    }

    private static Instance.Builder instanceBuilder(InstanceView view) {
        Instance.Builder instance = Instance.newBuilder()
                .setInstanceId(view.id().value())
                .setRole(EnumProtoMapper.role(view.role()))
                .setLive(view.live())
                .setFresh(view.fresh())
                .setElectable(view.attributes().electable())
                .setUnelectableReason(view.attributes().unelectableReason())
                .setPriority(view.attributes().priority())
                .setAddress(view.attributes().address())
                .putAllLabels(view.attributes().labels())
                .setIncarnation(view.incarnation().bits())
                .setSeq(view.seq())
                .setLastCheckInAgoMs(Math.max(0, view.lastCheckInAgoMillis()))
                .setLiveForMs(Math.max(0, view.liveForMillis()))
                .setLeft(view.left())
                .setRecentLosses(view.recentLosses());
        view.cordon().ifPresent(cordon -> instance.setCordon(suspension(cordon)));
        view.duplicateId().ifPresent(duplicateId -> instance.setDispute(dispute(duplicateId)));
        view.eviction().ifPresent(eviction -> instance.setEviction(eviction(eviction)));
        WorkReport work = WorkReports.of(view.attributes());
        if (!work.equals(WorkReport.getDefaultInstance())) {
            instance.setWork(work);
        }
        instance.addAllProblems(JobMessages.problems(view.problems()));
        return instance;
    }

    /** Converts a change whose log index is no longer known. */
    public static dev.coordinator.v1.Change change(Change change) {
        return change(0, change);
    }

    public static dev.coordinator.v1.Change change(long logIndex, Change change) {
        dev.coordinator.v1.Change.Builder message = dev.coordinator.v1.Change.newBuilder()
                .setPool(change.pool().value())
                .setKind(EnumProtoMapper.kind(change.kind()))
                .setCause(EnumProtoMapper.cause(change.cause()))
                .setFrom(change.from().map(InstanceId::value).orElse(""))
                .setTo(change.to().map(InstanceId::value).orElse(""))
                .setEpoch(change.epoch())
                .setTime(timestamp(change.wallMillis()))
                .setLogIndex(logIndex)
                .setVacantForMs(change.vacantForMillis())
                .setPreviousSilentForMs(change.previousSilentForMillis())
                .setActor(change.trigger().requester().name())
                .setComment(change.trigger().requester().comment())
                .setMissedCheckIns(change.trigger().missedCheckIns())
                .setPlanned(change.isPlanned())
                .setOutageMs(change.outageMillis())
                .setText(ChangeText.of(change))
                .setSeverity(ChangeText.severity(change.kind()));
        if (change.scheduledWallMillis() != 0) {
            message.setScheduledAt(timestamp(change.scheduledWallMillis()));
        }
        change.job().ifPresent(event -> message.setJob(JobMessages.incident(event)));
        change.rankedCandidates().forEach(each -> message.addCandidates(candidate(each)));
        return message.build();
    }

    private static dev.coordinator.v1.Candidate candidate(RankedCandidate candidate) {
        return dev.coordinator.v1.Candidate.newBuilder()
                .setInstanceId(candidate.instance().value())
                .setVerdict(EnumProtoMapper.verdict(candidate.verdict()))
                .build();
    }

    static List<String> names(List<InstanceId> ids) {
        return ids.stream().map(InstanceId::value).toList();
    }

    private static Struct info(Info info) {
        try {
            return Struct.parseFrom(info.toBytes());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("info was a Struct when it was checked in", e);
        }
    }

    public static Timestamp timestamp(long wallMillis) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(wallMillis, 1000L))
                .setNanos((int) Math.floorMod(wallMillis, 1000L) * 1_000_000)
                .build();
    }

    public static Checkpoints checkpoints(CheckpointsView view) {
        return Checkpoints.newBuilder()
                .putAllValues(view.values())
                .setMayBeOld(view.mayBeOld())
                .setRecordsOmitted(view.omitsRecords())
                .build();
    }
}
