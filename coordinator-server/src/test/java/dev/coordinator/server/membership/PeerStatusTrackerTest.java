package dev.coordinator.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.raft.transport.NodeInfoProtocol;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.testing.ManualTime;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Log positions of other nodes, as one node knows them. */
final class PeerStatusTrackerTest {

    private static final NodeId SELF = new NodeId("n0");
    private static final NodeId NEAR = new NodeId("n1");
    private static final NodeId GONE = new NodeId("n2");

    private final Map<NodeId, Long> stored = new HashMap<>(Map.of(NEAR, 70L));
    private final List<NodeId> requests = new ArrayList<>();
    private final RosterHolder rosterHolder =
            new RosterHolder(new Roster(1, List.of(member(SELF), member(NEAR), member(GONE))));
    private long committed = 100;
    private int newestRules = 9;
    private final ManualTime time = new ManualTime();

    /** Time after which a silent node counts as unreachable. */
    private long patienceMillis = 500;

    private final PeerStatusTracker peerStatusTracker = new PeerStatusTracker(
            SELF,
            new FakeLinkOwner(),
            rosterHolder,
            voterConfiguration(),
            () -> committed,
            new LogChecksumHistory(),
            why -> {},
            time);

    @Test
    void respondingNodesHaveTheirLag() {
        assertThat(peerStatusTracker.lagByNode()).containsExactly(Map.entry(NEAR, 30L));
    }

    @Test
    void nodeAheadOfThisOneHasNoLag() {
        stored.put(NEAR, 200L);

        assertThat(peerStatusTracker.lagByNode()).containsExactly(Map.entry(NEAR, 0L));
    }

    @Test
    void nodesAreAskedAtMostOnceASecondWhetherOrNotTheyRespond() {
        peerStatusTracker.lagByNode();
        peerStatusTracker.lagByNode();
        assertThat(requests).containsExactly(NEAR, GONE);

        time.advance(Duration.ofSeconds(2));
        peerStatusTracker.lagByNode();
        assertThat(requests).containsExactly(NEAR, GONE, NEAR, GONE);
    }

    /** The node may start at any moment, and a refused connection costs nothing. */
    @Test
    void nodeThatRefusesConnectionsIsAskedAsOftenAsTheOthers() {
        patienceMillis = 0;
        peerStatusTracker.tick();
        peerStatusTracker.tick();

        time.advance(Duration.ofSeconds(2));
        peerStatusTracker.tick();

        assertThat(requests).containsExactly(NEAR, GONE, NEAR, GONE);
    }

    @Test
    void outdatedPositionsAreNotReported() {
        peerStatusTracker.lagByNode();
        stored.clear();

        time.advance(Duration.ofSeconds(60));
        assertThat(peerStatusTracker.lagByNode()).isEmpty();
    }

    @Test
    void nodeOfAReleaseThatIsTooOldIsLoggedOnceAndStillCounts() {
        Logger logger = (Logger) LoggerFactory.getLogger(PeerStatusTracker.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            for (int rules : new int[] {10, 9, 9}) {
                newestRules = rules;
                time.advance(Duration.ofSeconds(2));
                assertThat(peerStatusTracker.lagByNode()).containsKey(NEAR);
                assertThat(lines.list).hasSize(rules == 10 ? 0 : 1);
            }
            assertThat(lines.list.get(0).getFormattedMessage()).contains("peer=n1", "to 2.0.0 first");
        } finally {
            logger.detachAppender(lines);
        }
    }

    /** Only {@code requestNodeInfo} is used. */
    private VoterConfiguration voterConfiguration() {
        return (VoterConfiguration) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {VoterConfiguration.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("requestNodeInfo")) {
                        throw new UnsupportedOperationException(method.getName());
                    }
                    info((HostPort) arguments[0], arguments[1]);
                    return null;
                });
    }

    @SuppressWarnings("unchecked")
    private void info(HostPort raft, Object callback) {
        NodeId node = new NodeId(raft.host());
        requests.add(node);
        time.advance(Duration.ofMillis(stored.containsKey(node) ? 0 : patienceMillis));
        ((Consumer<Optional<NodeInfo>>) callback)
                .accept(Optional.ofNullable(stored.get(node))
                        .map(index -> node + " " + StorageId.FIRST + " " + index + " ready prompt_ms=60000 rules="
                                + newestRules)
                        .flatMap(line -> NodeInfoProtocol.parse(line.getBytes(StandardCharsets.UTF_8))));
    }

    private static ClusterMember member(NodeId node) {
        return new ClusterMember(
                node,
                StorageId.FIRST,
                new HostPort(node.value(), 7400),
                new HostPort(node.value(), 7401),
                MemberState.MEMBER);
    }
}
