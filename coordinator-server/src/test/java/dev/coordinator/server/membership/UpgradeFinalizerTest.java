package dev.coordinator.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CheckpointWrite;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.ImmediateLog;
import dev.coordinator.server.api.text.UpgradeFindings;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.UpgradePlan.KnownNodes;
import dev.coordinator.server.raft.transport.NodeInfoProtocol;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Severity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with their own files, whose cluster has the first version of the rules. */
final class UpgradeFinalizerTest {

    private static final int NEWEST = RulesVersion.latestNumber();
    private static final Duration WEEK = UpgradePlan.WAIT;
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    Path folder;

    private final ImmediateLog log = new ImmediateLog();
    private final ManualTime time = log.time;
    private final Node n1 = new Node("n1");
    private final Node n2 = new Node("n2");
    private final Node n3 = new Node("n3");
    private final List<Node> nodes = new ArrayList<>(List.of(n1, n2, n3));
    private Node leader = n1;
    private long logIndex;
    private long seq;

    @BeforeEach
    void upgradeAll() throws IOException {
        log.pass(0);
        for (Node node : nodes) {
            node.start();
        }
    }

    @Test
    void leaderFinalizesAWeekAfterTheLastNodeWasUpgraded() throws IOException {
        n3.startOlderRelease();
        pass(DAY);
        assertFinding(Severity.SEVERITY_WARNING, "follows a week after the upgrade of n3");

        n3.start();
        pass(WEEK.minus(SECOND));
        assertFinding(Severity.SEVERITY_WARNING, "follows at 2026-03-10T10:00:00Z");
        assertThat(isFinalized()).isFalse();

        pass(SECOND);
        pass(SECOND);
        assertThat(log.commands()).containsExactly(new Command.RaiseRules(RulesVersion.of(NEWEST)));
        assertThat(leader.running().plan()).isEmpty();
    }

    @Test
    void restartsAndNewLeadersContinueTheWeek() throws IOException {
        for (int day = 0; day < 6; day++) {
            pass(DAY);
            for (Node node : nodes) {
                node.start();
                node.start();
            }
            leader = nodes.get(day % 3);
        }
        assertThat(isFinalized()).isFalse();

        pass(DAY);
        assertThat(isFinalized()).isTrue();
    }

    @Test
    void wallClocksHaveNoEffect() throws IOException {
        time.setWallClock(ManualTime.START.plus(Duration.ofDays(400)));
        pass(DAY);
        n1.start();
        pass(SECOND);
        assertThat(isFinalized()).isFalse();

        time.setWallClock(ManualTime.START.minus(Duration.ofDays(400)));
        pass(WEEK.minus(DAY));
        assertThat(isFinalized()).isTrue();
    }

    @Test
    void aRollbackThatNoOtherNodeHasSeenStartsANewWeek() throws IOException {
        pass(WEEK.minus(DAY));
        n2.startOlderRelease();
        n2.start();

        pass(WEEK.minus(SECOND));
        assertThat(isFinalized()).isFalse();
        pass(SECOND);
        assertThat(isFinalized()).isTrue();
    }

    @Test
    void aDamagedFileStartsANewWeek() throws IOException {
        pass(WEEK.minus(DAY));
        Files.writeString(folder.resolve("n2/upgrade"), "rules=");
        n2.start();

        pass(SECOND);
        assertThat(leader.running().plan().orElseThrow().remaining()).isEqualTo(WEEK.minus(SECOND));
    }

    @Test
    void aHoldOutlastsRestartsARollbackAndALeaderThatWasDown() throws IOException {
        pass(DAY);
        n3.stop();
        n1.running().setHold(++logIndex, true).join();
        n1.startOlderRelease();
        n1.start();
        n3.start();
        leader = n3;

        pass(WEEK.multipliedBy(2));

        assertThat(isFinalized()).isFalse();
        assertFinding(Severity.SEVERITY_WARNING, "is held by an operator");
    }

    @Test
    void aHoldOutlastsTheNodeThatReceivedIt() throws IOException {
        n3.running().setHold(++logIndex, true).join();
        pass(SECOND);
        nodes.remove(n3);
        n1.start();
        n2.start();

        pass(WEEK.multipliedBy(2));

        assertThat(isFinalized()).isFalse();
    }

    @Test
    void aNodeThatHasMissedTheEndOfAHoldDoesNotBringItBack() throws IOException {
        n1.running().setHold(++logIndex, true).join();
        pass(WEEK);
        n3.stop();
        n2.running().setHold(++logIndex, false).join();
        n3.start();
        leader = n3;

        pass(SECOND);

        assertThat(isFinalized()).isTrue();
    }

    @Test
    void aNodeThatIsDownIsAProblemAfterTheWeekAndItsDowntimeDoesNotCount() throws IOException {
        pass(WEEK.minus(DAY));
        n3.stop();
        pass(SECOND);
        assertFinding(Severity.SEVERITY_WARNING, "follows at");

        pass(WEEK);
        assertFinding(Severity.SEVERITY_PROBLEM, "is overdue; not reached: n3");

        n3.start();
        pass(DAY.minus(SECOND));
        assertThat(isFinalized()).isFalse();
        pass(SECOND);
        assertThat(isFinalized()).isTrue();
    }

    @Test
    void anOlderNodeIsAProblemAfterTheWeekUnlessTheUpgradeIsHeld() {
        n2.startOlderRelease();
        pass(WEEK);
        assertFinding(Severity.SEVERITY_PROBLEM, "is overdue; of an older release: n2");

        n1.running().setHold(++logIndex, true).join();
        assertFinding(Severity.SEVERITY_WARNING, "is held");
        assertThat(isFinalized()).isFalse();
    }

    @Test
    void onlyTheLeaderFinalizesAndItRepeatsAFailedAttempt() {
        leader = new Node("none");
        pass(WEEK);
        assertThat(isFinalized()).isFalse();

        leader = n2;
        log.fail(CommandFailure.OUTCOME_UNKNOWN);
        pass(SECOND);
        log.work();
        assertThat(isFinalized()).isFalse();
        pass(SECOND);
        assertThat(isFinalized()).isTrue();
    }

    @Test
    void jobsThatLackRoomEndTheWeek() {
        log.raiseRules(RulesVersion.V10);
        write("job/", 20);
        write("own-", 20);
        pass(SECOND);
        assertThat(isFinalized()).isTrue();
    }

    @Test
    void neitherJobsThatFitNorTooManyCheckpointsEndTheWeek() {
        log.raiseRules(RulesVersion.V10);
        write("job/", 20);
        write("own-", 40);
        pass(SECOND);
        assertThat(isFinalized()).isFalse();
    }

    @Test
    void jobsThatLackRoomBesideAHoldOrAnOlderNodeAreAProblemWhileTheyLast() throws IOException {
        log.raiseRules(RulesVersion.V10);
        n2.startOlderRelease();
        write("job/", 40);
        pass(SECOND);
        assertThat(finding().getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);

        n1.running().setHold(++logIndex, true).join();
        n2.start();
        pass(SECOND);
        assertThat(finding().getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(finding().getText()).contains("is held", "the jobs of orders wait for it");

        log.pass(60_000);
        n1.running().setHold(++logIndex, false).join();
        pass(SECOND);
        assertThat(finding().getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
        assertThat(isFinalized()).isFalse();
    }

    /** The primary of a pool writes so many values, each of which looks like the record of a job. */
    private void write(String prefix, int count) {
        SortedMap<String, String> values = new TreeMap<>();
        for (int index = 0; index < count; index++) {
            values.put(prefix + index, "{\"next\":60}");
        }
        log.submit(QuotaKey.LEADER, checkIn(), CommandCallback.IGNORED);
        log.submit(
                QuotaKey.LEADER,
                checkIn().withWrite(Optional.of(new CheckpointWrite(1, values))),
                CommandCallback.IGNORED);
    }

    private Command.CheckIn checkIn() {
        return new Command.CheckIn(
                new PoolName("orders"),
                new InstanceId("a"),
                new IncarnationId(1),
                List.of(),
                0,
                ++seq,
                InstanceAttributes.DEFAULT,
                Command.ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }

    private Finding finding() {
        return UpgradeFindings.of(leader.running().plan().orElseThrow(), time.millis());
    }

    private void pass(Duration duration) {
        time.advance(duration);
        nodes.forEach(node -> node.finalizer.ifPresent(UpgradeFinalizer::tick));
    }

    private boolean isFinalized() {
        return log.copyState().snapshot().rules().number() == NEWEST;
    }

    private void assertFinding(Severity severity, String text) {
        Finding finding = finding();
        assertThat(finding.getText()).contains("rules version 1 is active, and version " + NEWEST, text);
        assertThat(finding.getSeverity()).isEqualTo(severity);
    }

    private final class Node {

        final NodeId id;
        Optional<UpgradeFinalizer> finalizer = Optional.empty();
        private boolean runsOlderRelease;
        private int logGeneration;

        Node(String id) {
            this.id = new NodeId(id);
        }

        /** Starts this release, after a crash of what ran before. */
        void start() throws IOException {
            UpgradeFile file = new UpgradeFile(
                    Files.createDirectories(folder.resolve(id.value())), () -> "generation " + logGeneration);
            logGeneration++;
            runsOlderRelease = false;
            finalizer = Optional.of(
                    new UpgradeFinalizer(file, log, log, () -> id.equals(leader.id), this::known, Runnable::run, time));
            running().tick();
        }

        void startOlderRelease() {
            stop();
            logGeneration++;
            runsOlderRelease = true;
        }

        void stop() {
            finalizer = Optional.empty();
        }

        UpgradeFinalizer running() {
            return finalizer.orElseThrow();
        }

        private KnownNodes known() {
            Map<NodeId, NodeInfo> others = new HashMap<>();
            for (Node node : nodes) {
                node.infoOnTheWire().flatMap(NodeInfoProtocol::parse).ifPresent(info -> others.put(node.id, info));
            }
            others.remove(id);
            return new KnownNodes(id, nodes.stream().map(node -> node.id).collect(Collectors.toSet()), others);
        }

        private Optional<byte[]> infoOnTheWire() {
            return runsOlderRelease
                    ? Optional.of((id + " " + StorageId.FIRST + " 1 ready rules=" + (NEWEST - 1))
                            .getBytes(StandardCharsets.UTF_8))
                    : finalizer.map(own -> NodeInfoProtocol.encode(
                            NodeInfos.with(new NodeInfo(id, StorageId.FIRST, 1, false), own.progress())));
        }
    }
}
