package dev.coordinator.server.membership;

import static dev.coordinator.server.membership.FakeVoterConfiguration.id;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.raft.transport.NodeInfoProtocol;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Trackers of nodes n1, n2, … that ask each other over links which a test delays and cuts, in controlled time. */
public final class LinkedNodes {

    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    final ManualTime time = new ManualTime();
    final Map<Integer, UnaryOperator<NodeInfo>> changesOfInfo = new HashMap<>();

    /** Runs at each step of time. */
    Runnable alsoTick = () -> {};

    long committed;

    private final List<FakeLinkOwner> owners = new ArrayList<>();
    private final List<PeerStatusTracker> trackers = new ArrayList<>();
    private final Map<Set<Integer>, Duration> roundTrips = new HashMap<>();
    private final Set<List<Integer>> blocked = new HashSet<>();
    private final Set<Integer> stopped = new HashSet<>();
    private long steps;

    /** @param sites one for each node; empty for none, and with a star for a witness */
    public LinkedNodes(String... sites) {
        FakeVoterConfiguration voters = new FakeVoterConfiguration(sites.length);
        for (int node = 1; node <= sites.length; node++) {
            String site = sites[node - 1];
            FakeLinkOwner owner = new FakeLinkOwner();
            owner.placement = new NodePlacement(SiteName.parse(site.replace("*", "")), site.endsWith("*"));
            owners.add(owner);
            trackers.add(new PeerStatusTracker(
                    id(node),
                    owner,
                    voters.rosterHolder,
                    new Transport(node),
                    () -> committed,
                    new LogChecksumHistory(),
                    why -> {},
                    time));
        }
    }

    public FakeLinkOwner owner(int node) {
        return owners.get(node - 1);
    }

    PeerStatusTracker tracker(int node) {
        return trackers.get(node - 1);
    }

    public LinkMatrix seenBy(int node) {
        return tracker(node).links();
    }

    public LinkedNodes delay(int one, int other, long roundTripMillis) {
        roundTrips.put(Set.of(one, other), Duration.ofMillis(roundTripMillis));
        return this;
    }

    public LinkedNodes cut(int one, int other) {
        return block(one, other).block(other, one);
    }

    public LinkedNodes block(int from, int to) {
        blocked.add(List.of(from, to));
        return this;
    }

    public LinkedNodes stop(int node) {
        stopped.add(node);
        return this;
    }

    public LinkedNodes stall(int node) {
        changesOfInfo.put(node, info -> NodeInfos.with(info, new NodeInfo.NodeProgress(Duration.ZERO, true)));
        return this;
    }

    public LinkedNodes loseData(int node) {
        changesOfInfo.put(
                node, info -> NodeInfos.with(new NodeInfo(info.node(), new StorageId(77), 0, false), info.placement()));
        return this;
    }

    LinkedNodes heal() {
        blocked.clear();
        stopped.clear();
        return this;
    }

    /** Each node ticks once a second, at another moment than the others. */
    public LinkedNodes run(int seconds) {
        for (int step = 0; step < 10 * seconds; step++, steps++) {
            for (int node = 1; node <= trackers.size(); node++) {
                if (!stopped.contains(node) && steps % 10 == 7L * node % 10) {
                    tracker(node).tick();
                }
            }
            alsoTick.run();
            time.advance(STEP);
        }
        return this;
    }

    private Optional<NodeInfo> infoOf(int node) {
        NodeInfo info = NodeInfos.with(
                NodeInfos.with(
                        NodeInfos.with(
                                new NodeInfo(id(node), StorageId.FIRST, committed, false),
                                new NodeInfo.NodeProgress(Duration.ofHours(1), false)),
                        owner(node).placement),
                tracker(node).ownLinks());
        return NodeInfoProtocol.parse(NodeInfoProtocol.encode(
                changesOfInfo.getOrDefault(node, UnaryOperator.identity()).apply(info)));
    }

    private final class Transport implements VoterConfiguration {

        private final int from;

        Transport(int from) {
            this.from = from;
        }

        @Override
        public void requestNodeInfo(HostPort raft, Consumer<Optional<NodeInfo>> callback) {
            for (int to = 1; to <= trackers.size(); to++) {
                if (FakeVoterConfiguration.raft(to).equals(raft)) {
                    boolean fails = stopped.contains(to) || blocked.contains(List.of(from, to));
                    Optional<NodeInfo> info = fails ? Optional.empty() : infoOf(to);
                    Duration roundTrip = roundTrips.getOrDefault(Set.of(from, to), Duration.ofMillis(1));
                    var _ = time.schedule(fails ? TIMEOUT : roundTrip, () -> callback.accept(info));
                }
            }
        }

        @Override
        public void readStableVoters(Consumer<Optional<VoterView>> callback) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void addVoter(ClusterMember member, Consumer<Optional<String>> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void removeVoter(ClusterMember member, Consumer<Optional<String>> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<String> transferLeadership(ClusterMember to) {
            throw new UnsupportedOperationException();
        }
    }
}
