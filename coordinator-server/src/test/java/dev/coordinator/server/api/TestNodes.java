package dev.coordinator.server.api;

import dev.coordinator.server.api.backup.BackupContext;
import dev.coordinator.server.api.backup.LastBackup;
import dev.coordinator.server.api.cluster.ClusterContext;
import dev.coordinator.server.api.cluster.ClusterContext.LocalNode;
import dev.coordinator.server.api.cluster.ClusterContext.LocalNode.DiskSpace;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.RosterUpdate;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.ClusterMembershipService;
import dev.coordinator.server.membership.FakeLinkOwner;
import dev.coordinator.server.membership.MembershipReconciler.ChangeProgress;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.server.membership.UpgradeFile;
import dev.coordinator.server.membership.UpgradeFinalizer;
import dev.coordinator.server.membership.UpgradePlan.KnownNodes;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.server.membership.VoterConfiguration.VoterView;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.UpdateCallback;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.server.revision.KnownTokens;
import dev.coordinator.server.tls.ListenerTls.CertificateStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Cluster context of two nodes, n1 (this one) and n2, whose voters the test sets and whose log commits every roster at
 * once.
 */
public final class TestNodes implements VoterConfiguration, LocalNode {

    /** Wall-clock time of every entry. */
    public static final long WALL = 1_700_000_000_000L;

    public final RosterHolder rosterHolder = new RosterHolder(new Roster(1, List.of(member("n2", 2), member("n1", 1))));
    final Map<NodeId, StorageId> voters = new HashMap<>();
    public final Set<NodeId> reachable = new HashSet<>();
    public final Map<HostPort, NodeInfo> nodeInfos = new HashMap<>();
    public Optional<NodeInfo> listening = Optional.empty();
    public Optional<ChangeProgress> changeProgress = Optional.empty();
    public Optional<String> obstacle = Optional.empty();
    public List<CertificateStatus> certificates = List.of();
    final LogChecksumHistory checksum = new LogChecksumHistory();
    long committed;
    public final Path dataDirectory = newDataDirectory();
    private final LastBackup lastBackup = new LastBackup(dataDirectory);
    public boolean draining;
    public String metrics = "";
    String report = "";
    public final FakeLinkOwner linkOwner = new FakeLinkOwner();

    public TestNodes() {
        for (String name : List.of("n1", "n2")) {
            voters.put(new NodeId(name), StorageId.FIRST);
            reachable.add(new NodeId(name));
        }
    }

    ClusterContext nodes(ImmediateLog log) {
        return new ClusterContext(
                "",
                rosterHolder,
                new ClusterMembershipService(rosterHolder, this::replace, this, log::status, Runnable::run),
                () -> changeProgress,
                this,
                new PeerStatusTracker(
                        new NodeId("n1"),
                        linkOwner,
                        rosterHolder,
                        this,
                        () -> committed,
                        checksum,
                        why -> {},
                        log.time),
                List::of,
                new BackupContext(() -> KnownTokens.NONE, lastBackup),
                upgrade(log));
    }

    /** It has no plan until the test calls its {@code tick}. */
    public UpgradeFinalizer upgrade(ImmediateLog log) {
        NodeId self = new NodeId("n1");
        return new UpgradeFinalizer(
                new UpgradeFile(dataDirectory, () -> "first"),
                log,
                log,
                () -> true,
                () -> new KnownNodes(self, rosterHolder.current().members().keySet(), Map.of()),
                Runnable::run,
                log.time);
    }

    @Override
    public List<CertificateStatus> certificates() {
        return certificates;
    }

    /** In the folder of the build, which removes it. */
    private static Path newDataDirectory() {
        try {
            return Files.createTempDirectory(Files.createDirectories(Path.of("target", "test-nodes")), "node");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void replace(RosterUpdate next, UpdateCallback callback) {
        rosterHolder.replicated(rosterHolder.history().after(next, WALL));
        callback.applied(true);
    }

    public static ClusterMember member(String name, int number) {
        return new ClusterMember(
                new NodeId(name),
                StorageId.FIRST,
                new HostPort("host" + number, 7400),
                new HostPort("host" + number, 7401),
                MemberState.MEMBER);
    }

    @Override
    public void readStableVoters(Consumer<Optional<VoterView>> response) {
        response.accept(Optional.of(new VoterView(voters, reachable)));
    }

    @Override
    public void addVoter(ClusterMember clusterMember, Consumer<Optional<String>> done) {
        done.accept(Optional.empty());
    }

    @Override
    public void removeVoter(ClusterMember clusterMember, Consumer<Optional<String>> done) {
        done.accept(Optional.empty());
    }

    @Override
    public Optional<String> transferLeadership(ClusterMember to) {
        return obstacle;
    }

    @Override
    public void requestNodeInfo(HostPort raft, Consumer<Optional<NodeInfo>> response) {
        response.accept(Optional.ofNullable(nodeInfos.get(raft)).or(() -> listening));
    }

    @Override
    public Optional<Set<NodeId>> reachableVoters() {
        return Optional.of(reachable);
    }

    @Override
    public boolean isAwaitingJoin() {
        return false;
    }

    @Override
    public DiskSpace disk() {
        return new DiskSpace(3, 4);
    }

    @Override
    public HeapSpace heap() {
        return new HeapSpace(0, 0);
    }

    @Override
    public WriteLatency logWrites() {
        return new WriteLatency(
                Duration.ofMinutes(1), 5, Duration.ofNanos(200_000), Duration.ofMillis(3), Duration.ofMillis(4));
    }

    @Override
    public void metrics(Consumer<String> callback) {
        callback.accept(metrics);
    }

    @Override
    public int takeCommitMicros() {
        return 1_500;
    }

    @Override
    public void publishReport(String published) {
        report = published;
    }

    @Override
    public void avoidLeadership(boolean avoid) {
        draining = avoid;
    }
}
