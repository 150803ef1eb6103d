package dev.coordinator.server.api.message;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.RankedCandidate;
import dev.coordinator.lease.CheckpointResult;
import dev.coordinator.lease.Explanation;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.StateStatistics;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.v1.CandidateVerdict;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Obstacle;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.TimingSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Converts enums to their protobuf counterparts, which have the same names with a prefix. Loading this class fails if a
 * constant has no counterpart.
 */
public final class EnumProtoMapper {

    private static final Map<Role, dev.coordinator.v1.Role> ROLES =
            byName(Role.class, dev.coordinator.v1.Role.class, "ROLE_");
    private static final Map<RoleReason, dev.coordinator.v1.RoleReason> ROLE_REASONS =
            byName(RoleReason.class, dev.coordinator.v1.RoleReason.class, "ROLE_REASON_");
    private static final Map<ChangeKind, dev.coordinator.v1.ChangeKind> KINDS =
            byName(ChangeKind.class, dev.coordinator.v1.ChangeKind.class, "CHANGE_KIND_");
    private static final Map<ChangeCause, dev.coordinator.v1.ChangeCause> CAUSES =
            byName(ChangeCause.class, dev.coordinator.v1.ChangeCause.class, "CHANGE_CAUSE_");
    private static final Map<RankedCandidate.Verdict, CandidateVerdict> VERDICTS =
            byName(RankedCandidate.Verdict.class, CandidateVerdict.class, "CANDIDATE_VERDICT_");
    private static final Map<Explanation.Obstacle, Obstacle> OBSTACLES =
            byName(Explanation.Obstacle.class, Obstacle.class, "OBSTACLE_");
    private static final Map<LogStatus.RaftRole, NodeRole> NODE_ROLES =
            byName(LogStatus.RaftRole.class, NodeRole.class, "NODE_ROLE_");
    private static final Map<StateStatistics.PoolState, PoolState> POOL_STATES =
            byName(StateStatistics.PoolState.class, PoolState.class, "POOL_STATE_");

    private static final Map<PoolView.TimingSource, TimingSource> TIMING_SOURCES =
            byName(PoolView.TimingSource.class, TimingSource.class, "TIMING_SOURCE_");
    private static final Map<CheckpointResult.WriteOutcome, CheckpointOutcome> WRITE_OUTCOMES =
            byName(CheckpointResult.WriteOutcome.class, CheckpointOutcome.class, "CHECKPOINT_OUTCOME_");

    private EnumProtoMapper() {}

    private static <D extends Enum<D>, P extends Enum<P>> Map<D, P> byName(Class<D> from, Class<P> to, String prefix) {
        Map<D, P> all = new EnumMap<>(from);
        for (D constant : from.getEnumConstants()) {
            String name = (Object) constant == ChangeCause.NONE ? "UNSPECIFIED" : constant.name();
            all.put(constant, Enum.valueOf(to, prefix + name));
        }
        return all;
    }

    private static <P> P find(Map<?, P> all, Enum<?> constant) {
        return Objects.requireNonNull(all.get(constant), "every constant was mapped");
    }

    public static dev.coordinator.v1.Role role(Role role) {
        return find(ROLES, role);
    }

    public static dev.coordinator.v1.RoleReason reason(RoleReason reason) {
        return find(ROLE_REASONS, reason);
    }

    public static dev.coordinator.v1.ChangeKind kind(ChangeKind kind) {
        return find(KINDS, kind);
    }

    public static dev.coordinator.v1.ChangeCause cause(ChangeCause cause) {
        return find(CAUSES, cause);
    }

    static CandidateVerdict verdict(RankedCandidate.Verdict verdict) {
        return find(VERDICTS, verdict);
    }

    static Obstacle obstacle(Explanation.Obstacle obstacle) {
        return find(OBSTACLES, obstacle);
    }

    public static NodeRole nodeRole(LogStatus.RaftRole role) {
        return find(NODE_ROLES, role);
    }

    static PoolState state(LeaseState leaseState) {
        return find(POOL_STATES, StateStatistics.state(leaseState));
    }

    static TimingSource timingSource(PoolView.TimingSource source) {
        return find(TIMING_SOURCES, source);
    }

    public static CheckpointOutcome outcome(CheckpointResult.WriteOutcome outcome) {
        return find(WRITE_OUTCOMES, outcome);
    }
}
