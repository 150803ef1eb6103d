package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.NodeInfos;
import dev.coordinator.server.membership.ProgressRule;
import dev.coordinator.server.membership.ProgressRule.StallCause;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose apply thread is blocked, and that can't hand over. */
final class ProgressMonitorTest {

    private final ManualTime time = new ManualTime();

    /** Without a follower that ends, the halt is due 13 checks after the stall. */
    @ParameterizedTest
    @CsvSource({"2, 0, false", "2, 6, false", "2, 12, false", "2, 15, true", "4, 0, true", "4, 12, true"})
    void stalledLeaderStopsOnlyIfTheRemainingFollowersAreAQuorum(int followers, int checksUntilOneEnds, boolean stops) {
        Leader leader = new Leader(followers);
        ProgressMonitor monitor = new ProgressMonitor(
                Duration.ofMillis(600), leader, Map.of(StallCause.APPLY, () -> 1), new Pace(time), time);
        monitor.start();
        for (int check = 0; check < 30 && !monitor.progress().stalled(); check++) {
            check(1);
        }
        assertThat(monitor.progress().stalled()).isTrue();

        check(checksUntilOneEnds);
        leader.ended.add(leader.otherVoters().get(0).id());
        check(20);

        monitor.close();
        assertThat(leader.halted).isEqualTo(stops);
    }

    /** At whichever moment of the rest the apply thread blocks. A node that never rests notices it after 2.1 s. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void restingNodeNoticesAHangWithinTheSameTime(int tenthsIntoTheRest) {
        AtomicLong work = new AtomicLong(WorkMarker.IDLE);
        Pace pace = new Pace(time);
        ProgressMonitor monitor = new ProgressMonitor(
                Duration.ofMillis(600), new Leader(2), Map.of(StallCause.APPLY, work::get), pace, time);
        monitor.start();
        check(60 + tenthsIntoTheRest);
        assertThat(pace.isResting()).isTrue();

        work.set(1);
        check(16);
        assertThat(monitor.progress().stalled()).isFalse();
        check(5);

        assertThat(monitor.progress().stalled()).isTrue();
        monitor.close();
    }

    /** The first follower needs a snapshot, which it can't fetch from this leader. */
    @Test
    void unreachableLeaderHandsOverToTheFollowerThatHasTheLogAlthoughTheOtherLags() {
        Leader leader = new Leader(2);
        leader.lagging.add(leader.otherVoters().get(0).id());
        ProgressMonitor monitor = new ProgressMonitor(
                Duration.ofMillis(600), leader, Map.of(StallCause.NETWORK, () -> 1), new Pace(time), time);
        monitor.start();

        check(25);

        assertThat(monitor.progress().stalled()).isTrue();
        assertThat(leader.firstSuccessor.join())
                .isEqualTo(leader.otherVoters().get(1).id());
        monitor.close();
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            time.advance(ProgressRule.PERIOD);
            time.awaitSchedulers();
        }
    }

    private static final class Leader implements ProgressMonitor.Subject {

        final Set<NodeId> ended = ConcurrentHashMap.newKeySet();
        final Set<NodeId> lagging = ConcurrentHashMap.newKeySet();
        final CompletableFuture<NodeId> firstSuccessor = new CompletableFuture<>();
        volatile boolean halted;
        private final List<ClusterMember> followers;

        Leader(int count) {
            HostPort address = new HostPort("127.0.0.1", 1);
            followers = IntStream.range(0, count)
                    .mapToObj(i -> new ClusterMember(
                            new NodeId("n" + i), StorageId.FIRST, address, address, MemberState.MEMBER))
                    .toList();
        }

        @Override
        public boolean isLeading() {
            return true;
        }

        @Override
        public long appliedIndex() {
            return 1;
        }

        @Override
        public List<ClusterMember> otherVoters() {
            return followers;
        }

        @Override
        public void poll(ClusterMember peer, Duration timeout, Consumer<NodeInfo> callback) {
            if (!ended.contains(peer.id())) {
                callback.accept(NodeInfos.with(
                        new NodeInfo(peer.id(), peer.storageId(), lagging.contains(peer.id()) ? 0 : 1, false),
                        new NodeInfo.NodeProgress(Duration.ofHours(1), false)));
            }
        }

        @Override
        public void transferTo(NodeInfo successor) {
            firstSuccessor.complete(successor.node());
        }

        @Override
        public void halt(String why) {
            halted = true;
        }
    }
}
