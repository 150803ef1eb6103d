package dev.coordinator.server.membership;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.VoterConfiguration.VoterView;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.UpdateCallback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Voter configuration that a test controls, with a log that commits every roster at once unless a failure is set. */
final class FakeVoterConfiguration implements VoterConfiguration {

    /** Wall-clock time of every entry. */
    static final long WALL = 1_700_000_000_000L;

    final Map<NodeId, StorageId> voters = new HashMap<>();
    final Set<NodeId> silent = new HashSet<>();
    final List<String> requests = new ArrayList<>();
    final List<Roster> written = new ArrayList<>();
    final RosterHolder rosterHolder;
    LogStatus.RaftRole role = LogStatus.RaftRole.LEADER;
    boolean settled = true;
    final Map<HostPort, NodeInfo> nodeInfos = new HashMap<>();
    Optional<NodeInfo> listening = Optional.empty();
    Optional<String> obstacle = Optional.empty();
    Optional<CommandFailure> logCommandFailure = Optional.empty();

    /** Members n1 to n{@code count}, all of them reachable voters. */
    FakeVoterConfiguration(int count) {
        Roster roster = new Roster(
                1,
                IntStream.rangeClosed(1, count)
                        .mapToObj(FakeVoterConfiguration::member)
                        .toList());
        rosterHolder = new RosterHolder(roster);
        rosterHolder.replicated(RosterHistory.of(roster));
        roster.members().values().forEach(clusterMember -> voters.put(clusterMember.id(), clusterMember.storageId()));
    }

    static NodeId id(int number) {
        return new NodeId("n" + number);
    }

    static HostPort api(int number) {
        return new HostPort("10.0.0." + number, 7400);
    }

    static HostPort raft(int number) {
        return new HostPort("10.0.0." + number, 7401);
    }

    static ClusterMember member(int number) {
        return new ClusterMember(id(number), StorageId.FIRST, api(number), raft(number), MemberState.MEMBER);
    }

    LogStatus status() {
        return new LogStatus(role, 1, Optional.empty(), 0, 0, 0, false, false);
    }

    void replaceRoster(RosterUpdate next, UpdateCallback callback) {
        if (logCommandFailure.isPresent()) {
            callback.failed(logCommandFailure.get());
        } else if (rosterHolder.replicated().orNext(next.roster()).equals(next.roster())) {
            written.add(next.roster());
            rosterHolder.replicated(rosterHolder.history().after(next, WALL));
            callback.applied(true);
        } else {
            callback.applied(false);
        }
    }

    @Override
    public void readStableVoters(Consumer<Optional<VoterView>> answer) {
        Set<NodeId> reachable = new HashSet<>(voters.keySet());
        reachable.removeAll(silent);
        answer.accept(settled ? Optional.of(new VoterView(voters, reachable)) : Optional.empty());
    }

    @Override
    public void addVoter(ClusterMember clusterMember, Consumer<Optional<String>> done) {
        requests.add("add " + clusterMember.id());
        if (obstacle.isEmpty()) {
            voters.put(clusterMember.id(), clusterMember.storageId());
        }
        done.accept(obstacle);
    }

    @Override
    public void removeVoter(ClusterMember clusterMember, Consumer<Optional<String>> done) {
        requests.add("remove " + clusterMember.id());
        if (obstacle.isEmpty()) {
            voters.remove(clusterMember.id());
        }
        done.accept(obstacle);
    }

    @Override
    public Optional<String> transferLeadership(ClusterMember to) {
        requests.add("hand over to " + to.id());
        return obstacle;
    }

    @Override
    public void requestNodeInfo(HostPort raft, Consumer<Optional<NodeInfo>> answer) {
        requests.add("ask " + raft);
        answer.accept(Optional.ofNullable(nodeInfos.get(raft)).or(() -> listening));
    }
}
