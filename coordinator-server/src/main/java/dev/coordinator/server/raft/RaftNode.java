package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator.ReplicatorStateListener;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import com.google.common.base.Throwables;
import com.google.common.collect.Sets;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.link.LinkReport;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.NodeInfo.LeaderChoice;
import dev.coordinator.server.membership.NodeInfo.Succession;
import dev.coordinator.server.membership.PeerStatusTracker.LinkOwner;
import dev.coordinator.server.membership.ProgressRule;
import dev.coordinator.server.membership.ProgressRule.StallCause;
import dev.coordinator.server.membership.UpgradeProgress;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.server.raft.CurrentLeader.TermLeader;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.JRaftConfig.JRaftNodeOptions;
import dev.coordinator.server.raft.JRaftStateMachineAdapter.SnapshotTrigger;
import dev.coordinator.server.raft.transport.PeerServer;
import dev.coordinator.server.raft.transport.PeerServer.PeerHostVerifier;
import dev.coordinator.server.raft.transport.ReplacementNotice;
import dev.coordinator.server.replication.FailStop;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.server.replication.ReplicatedLog;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus.RaftRole;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node of the Raft group: its log, and its connections to the other nodes. */
public final class RaftNode implements ReplicatedLog, LinkOwner {

    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    private static final Duration NODE_INFO_TIMEOUT = Duration.ofSeconds(2);

    /** How long a starting node waits for silent peers. It is enough for a handshake between continents. */
    private static final Duration REPLACEMENT_CHECK_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration CONNECT_INTERVAL = Duration.ofSeconds(2);

    private final DataDirectory directory;
    private final PeerAddressResolver peerAddressResolver;
    private final RosterFile rosterFile;
    private final NodeId name;
    private final NodePlacement placement;
    private final PeerId self;
    private final FatalErrorLatch fatalErrorLatch;
    private final Retirement retirement;
    private final PendingEntries pending;
    private final CurrentLeader currentLeader;
    private final ElectionTimeout electionTimeout;
    private final Pace pace;
    private final RaftExecutors executors = new RaftExecutors();
    private final VerifyingStorageFactory storage;
    private final JRaftNodeOptions options;
    private final Node node;
    private final SnapshotTrigger snapshotTrigger;
    private final SnapshotSendCheck snapshotSendCheck;
    private final JRaftStateMachineAdapter stateMachine;
    private final StatusSampler sampler;
    private final RaftPeerTransport peers;
    private final PeerServer server;
    private final FastFailureDetector failureDetector;
    private final JRaftWorkarounds workarounds;
    private final LeaderReachability reachability;
    private final SlowVotes slowVotes;
    private final ProgressMonitor progressMonitor;
    private final Time time;
    private volatile boolean draining;
    private volatile String report = "";
    private volatile Duration slowestRoundTrip = Duration.ZERO;
    private volatile Set<NodeId> otherWitnesses = Set.of();
    private volatile Supplier<Optional<LinkReport>> links = Optional::empty;
    private volatile Supplier<Optional<LeaderChoice>> leaderChoice = Optional::empty;
    private volatile Supplier<Optional<UpgradeProgress>> upgrade = Optional::empty;
    private volatile byte[] lastReceivedRoster = new byte[0];
    private volatile boolean stopping;
    private long connectedAtNanos;
    private boolean initialized;
    private boolean closed;

    private RaftNode(
            RaftNodeConfig settings,
            DataDirectory directory,
            RosterHolder rosterHolder,
            ReplicatedStateMachine consumer,
            LogMetrics meter,
            FailStop failStop,
            Time time) {
        this.time = time;
        this.directory = directory;
        pace = new Pace(time);
        currentLeader = new CurrentLeader(time);
        reachability = new LeaderReachability(time);
        connectedAtNanos = time.nanoTime();
        electionTimeout = settings.followsLinks()
                ? ElectionTimeout.followingLinks(settings.electionTimeout())
                : ElectionTimeout.fixed(settings.electionTimeout());
        peerAddressResolver = new PeerAddressResolver(rosterHolder);
        options = JRaftConfig.nodeOptions(settings, directory, peerAddressResolver);
        rosterFile = new RosterFile(directory.roster(), rosterHolder);
        name = settings.self();
        placement = settings.placement();
        self = PeerAddressResolver.peerId(name, directory.storageId());
        fatalErrorLatch = new FatalErrorLatch(failStop);
        retirement = new Retirement(directory, fatalErrorLatch);
        pending = new PendingEntries(fatalErrorLatch, time);
        slowVotes = new SlowVotes(electionTimeout, time);
        storage = new VerifyingStorageFactory(fatalErrorLatch, consumer, slowVotes, meter, time);
        snapshotSendCheck = new SnapshotSendCheck(directory.snapshots(), consumer, this::requestSnapshot, meter, time);
        node = RaftServiceFactory.createRaftNode(settings.group(), self);
        snapshotTrigger = new SnapshotTrigger(settings.snapshotEntries(), this::requestSnapshot);
        stateMachine = new JRaftStateMachineAdapter(
                self, consumer, fatalErrorLatch, currentLeader, executors.snapshots, snapshotTrigger, meter, time);
        sampler = new StatusSampler(node, pace, time);
        peers = new RaftPeerTransport(
                settings.clusterId(),
                name,
                peerAddressResolver,
                settings.tls(),
                this::nodeInfo,
                this::receiveRoster,
                time);
        server = new PeerServer(
                PeerAddressResolver.endpoint(settings.bind()),
                settings.tls(),
                new PeerHostVerifier(peerAddressResolver::hosts, this::mayHaveOutdatedRoster),
                meter::connectionRejected,
                time);
        failureDetector = new FastFailureDetector(
                self,
                peerAddressResolver::peerIds,
                currentLeader,
                electionTimeout,
                this::setLeaderTimeouts,
                executors.requests,
                time);
        workarounds = new JRaftWorkarounds(
                node, new Condition(), currentLeader, slowVotes, electionTimeout, new SplittableRandom(), time);
        currentLeader.onChange(() -> {
            pace.alert();
            workarounds.leaderChanged();
        });
        progressMonitor = new ProgressMonitor(
                settings.electionTimeout(),
                new MonitoredNode(),
                Map.of(
                        StallCause.DISK, storage::write,
                        StallCause.APPLY, stateMachine.work()::current,
                        StallCause.BACKLOG, sampler.backlog()::current,
                        StallCause.NETWORK, this::waitForFollowers,
                        StallCause.COMMIT, this::waitForCommit),
                pace,
                time);
        progressMonitor.watch(sampler.executor());
        rosterHolder.setListener(() -> {
            pace.alert();
            executors.snapshots.execute(rosterFile::saveIfNewer);
            executors.requests.execute(() -> server.disconnectFormerNodes(false));
        });
    }

    /**
     * Opens the data directory, restores {@code consumer} from the last snapshot and joins the group. Calls
     * {@code consumer} before it returns.
     *
     * @param rosterHolder supplies the addresses of the other nodes; receives the ones stored in the data directory
     * @param meter receives the latency of disk writes, among others
     * @throws DataDirectoryException if the directory belongs to another node, or is incomplete or locked
     * @throws RaftStartException if the log can't be read or the address can't be bound
     */
    public static RaftNode start(
            RaftNodeConfig settings,
            RosterHolder rosterHolder,
            ReplicatedStateMachine consumer,
            LogMetrics meter,
            FailStop failStop,
            Time time)
            throws IOException {
        JRaftProcessSetup.prepare(settings.group());
        DataDirectory directory = DataDirectory.open(settings.directory(), settings.clusterId(), settings.self());
        try (StartDiagnosis diagnosis = new StartDiagnosis(failStop)) {
            RaftNode starting = new RaftNode(settings, directory, rosterHolder, consumer, meter, diagnosis, time);
            try {
                starting.joinGroup(settings, diagnosis);
                diagnosis.markStarted(directory.log().toString());
                starting.retirement.markRunning();
                return starting;
            } catch (IOException failed) {
                starting.close();
                throw diagnosis.explain(failed, directory.log().toString());
            } catch (RuntimeException failed) {
                starting.close();
                throw failed;
            }
        }
    }

    /** The pace of this node's periodic checks. It is alert whenever leader or roster change, or work is slow. */
    public Pace pace() {
        return pace;
    }

    /** The transport to the other nodes. */
    public PeerTransport peers() {
        return peers;
    }

    /** The voters, which the leader can change. */
    public VoterConfiguration voterConfiguration() {
        return new JRaftVoterConfiguration(node, self, peers);
    }

    /** The voters that the leader reaches; empty on a node that does not lead. */
    public Optional<Set<NodeId>> reachableVoters() {
        return sampler.latest().reachableVoters();
    }

    /** Latency of the latest writes to the log. */
    public WriteLatency logWrites() {
        return storage.writes();
    }

    /**
     * Extends the check of this node's progress, see {@link ProgressRule}.
     *
     * @param executors threads that every check-in needs, and whose tasks never block
     * @param peerRequestPause how long each other node pauses at most between its requests for this node's info
     * @param onStall receives whether this node is stalled, whenever that changes; may block
     */
    public void monitorProgress(List<Executor> executors, Duration peerRequestPause, Consumer<Boolean> onStall) {
        reachability.expectRequestsEvery(peerRequestPause);
        executors.forEach(progressMonitor::watch);
        progressMonitor.setListener(onStall);
    }

    /** Whether this node waits to be added to a cluster: it was set up to join, and its log is empty. */
    public boolean isAwaitingJoin() {
        return !directory.storageId().equals(StorageId.FIRST) && status().lastLogIndex() == 0;
    }

    /** The id of this node's data directory. */
    public StorageId storageId() {
        return directory.storageId();
    }

    /**
     * Sets whether this node is being drained: then it stands for election only if the others have elected no leader for
     * some time. If it leads, it remains leader.
     */
    public void setDraining(boolean isDraining) {
        draining = isDraining;
        pace.alert();
    }

    @Override
    public NodePlacement placement() {
        return placement;
    }

    @Override
    public ElectionTimeout electionTimeout() {
        return electionTimeout;
    }

    @Override
    public boolean isPrompt() {
        return NodeInfo.isPrompt(progressMonitor.progress());
    }

    @Override
    public void linksMeasured(Duration roundTrip, Set<NodeId> witnesses) {
        otherWitnesses = witnesses;
        slowestRoundTrip = roundTrip;
        if (!stopping && electionTimeout.follow(roundTrip, time.nanoTime())) {
            LOG.info(
                    "event=election-timeout-changed timeout_ms={} round_trip_ms={}",
                    electionTimeout.current().toMillis(),
                    roundTrip.toMillis());
            failureDetector.timeoutChanged();
        }
    }

    /** Of the links from this node; zero until they are measured. */
    public Duration slowestRoundTrip() {
        return slowestRoundTrip;
    }

    /** Sets what other nodes receive with the info of this node. The suppliers must not block. */
    public void publish(Supplier<LinkReport> ownLinks, Supplier<Optional<LeaderChoice>> choice) {
        links = () -> Optional.of(ownLinks.get());
        leaderChoice = choice;
    }

    /** Whether this node is being drained. */
    public boolean isDraining() {
        return draining;
    }

    /**
     * Runs periodic work; to be called at the {@link #pace}, on one thread that may block. This keeps JRaft's
     * connections to the other nodes open, also between followers: a candidate waits only briefly for each, and a
     * handshake takes longer.
     */
    public void tick() {
        if (!stopping) {
            if (draining || leader().isEmpty()) {
                pace.alert();
            }
            if (currentLeader.isStable() && !mayHaveOutdatedRoster()) {
                server.disconnectFormerNodes(true);
            }
            boolean isElecting = currentLeader.current().isEmpty() && !currentLeader.isSilentForLong();
            if (isElecting || Pace.isDue(time.nanoTime() - connectedAtNanos, CONNECT_INTERVAL.toNanos())) {
                connectedAtNanos = time.nanoTime();
                options.connectTo(peerAddressResolver.peerIds().stream()
                        .filter(peer -> !peer.getIp().equals(self.getIp()))
                        .toList());
            }
        }
    }

    private boolean mayHaveOutdatedRoster() {
        return peerAddressResolver.hasNoRoster()
                || (leader().filter(name::equals).isEmpty() && currentLeader.isSilentForLong());
    }

    /**
     * Sends the roster to a peer, within a request for its info: a peer that joins, or was away while others joined,
     * needs their addresses to fetch a snapshot.
     */
    private void sendRoster(PeerId peer) {
        peerAddressResolver
                .member(peer)
                .ifPresent(clusterMember ->
                        peers.requestNodeInfo(clusterMember.raft(), NODE_INFO_TIMEOUT, response -> {}));
    }

    /** For the {@link ProgressMonitor}: the same number for as long as the followers don't reach this leader. */
    private long waitForFollowers() {
        int otherVoters = peerAddressResolver.votersExcept(name).size();
        return reachability.check(workarounds.isLeading(), otherVoters) ? 1 : WorkMarker.IDLE;
    }

    /** For the {@link ProgressMonitor}. A new leader's first entry is JRaft's own, and may wait for this node's disk. */
    private long waitForCommit() {
        if (!workarounds.isLeading()) {
            return WorkMarker.IDLE;
        }
        long proposed = pending.waiting();
        return proposed == WorkMarker.IDLE && currentLeader.current().isEmpty() ? storage.write() : proposed;
    }

    /** Stores the roster that a node sent with its request for this node's info. It is nearly always the last one again. */
    private void receiveRoster(byte[] roster) {
        if (roster.length > 0 && !Arrays.equals(roster, lastReceivedRoster)) {
            lastReceivedRoster = roster;
            executors.snapshots.execute(() -> rosterFile.receive(roster));
        }
    }

    private NodeInfo nodeInfo() {
        boolean yields = progressMonitor.yieldsElections() || reachability.hasFailedAsLeader();
        return new NodeInfo(
                name,
                directory.storageId(),
                status().lastLogIndex(),
                draining,
                Optional.of(stateMachine.checksum().latest()),
                RulesVersion.latestNumber(),
                progressMonitor.progress(),
                report,
                placement,
                links.get(),
                new Succession(yields, leaderChoice.get()),
                upgrade.get());
    }

    /** Sets what other nodes learn about the upgrade of this one. The supplier must not block. */
    public void publishUpgrade(Supplier<UpgradeProgress> progress) {
        upgrade = () -> Optional.of(progress.get());
    }

    /** Sets the text that other nodes receive with the info of this node. */
    public void publishReport(String text) {
        report = text;
    }

    /** Checksum of the entries that this node has applied, for comparison with the other nodes. */
    public LogChecksumHistory checksum() {
        return stateMachine.checksum();
    }

    /**
     * Stops this node and retires its data directory, because its log contradicts the cluster's: after a restart it
     * could become leader with it.
     */
    public void stopDiverged(String why) {
        String reason = why + "; " + DataDirectory.replacementAdvice();
        try {
            directory.retire(reason);
        } catch (IOException refused) {
            LOG.error("event=data-folder-not-retired", refused);
        }
        fatalErrorLatch.raise(reason, new IllegalStateException("the log contradicts those of the other nodes"));
    }

    @Override
    public void append(Term term, byte[] entry, Proposal proposal) {
        PendingEntries.PendingEntry added = pending.add(proposal);
        if (stopping) {
            added.fail(AppendFailure.NOT_LEADER);
            return;
        }
        try {
            node.apply(new Task(ByteBuffer.wrap(entry), added, term.number()));
        } catch (RuntimeException thrown) {
            // JRaft throws before it queues anything, if it has begun to stop.
            added.fail(stopping ? AppendFailure.NOT_LEADER : AppendFailure.OUTCOME_UNKNOWN);
        }
    }

    @Override
    public LogStatus status() {
        StatusSampler.Sample sample = sampler.latest();
        Optional<TermLeader> known = termLeader();
        Optional<NodeId> leader = known.flatMap(this::nameOf);
        long applied = stateMachine.appliedIndex();
        long committed = Math.max(applied, sample.committedIndex());
        long last = Math.max(committed, sample.lastLogIndex());
        return new LogStatus(
                role(leader),
                known.map(TermLeader::term).orElseGet(storage::term),
                leader,
                applied,
                committed,
                last,
                progressMonitor.progress().stalled(),
                stateMachine.isReplaying());
    }

    private RaftRole role(Optional<NodeId> leader) {
        if (fatalErrorLatch.isRaised()) {
            return RaftRole.FAILED;
        }
        return switch (node.getNodeState()) {
            case STATE_LEADER -> RaftRole.LEADER;
            case STATE_FOLLOWER -> leader.isPresent() ? RaftRole.FOLLOWER : RaftRole.CANDIDATE;
            case STATE_CANDIDATE, STATE_TRANSFERRING -> RaftRole.CANDIDATE;
            default -> RaftRole.FAILED;
        };
    }

    private Optional<NodeId> leader() {
        return termLeader().flatMap(this::nameOf);
    }

    /** Callers compare the leaders and terms of several nodes, so both must be from the same moment. */
    private Optional<TermLeader> termLeader() {
        long term = storage.term();
        return node.getNodeState() == State.STATE_LEADER && term == storage.term()
                ? Optional.of(new TermLeader(self, term))
                : currentLeader.withTerm().filter(leader -> !leader.peer().equals(self));
    }

    private Optional<NodeId> nameOf(TermLeader leader) {
        return leader.peer().equals(self) ? Optional.of(name) : PeerAddressResolver.nodeIdOf(leader.peer());
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        progressMonitor.close();
        try {
            new LeadershipTransfer(node, self, currentLeader, peerAddressResolver, voterConfiguration(), time).run();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        stop();
    }

    private void joinGroup(RaftNodeConfig settings, StartDiagnosis diagnosis) throws IOException {
        requireFreePort(settings.bind());
        rosterFile.load();
        peers.onReplacement(retirement::noticed);
        CompletableFuture<Void> replacementCheck = directory.hasRun()
                ? peers.askForReplacement(REPLACEMENT_CHECK_TIMEOUT)
                : CompletableFuture.completedFuture(null);
        if (directory.storageId().equals(StorageId.FIRST)) {
            options.setInitialConf(
                    PeerAddressResolver.initialConfiguration(settings.members().keySet()));
        }
        options.setFsm(stateMachine);
        options.setPermission(workarounds::maySend);
        options.setInterceptor((request, callback, timeoutMillis, connection) ->
                slowVotes.send(request, callback, workarounds.timeoutMillis(request, timeoutMillis), connection));
        options.setServiceFactory(storage);
        options.setAppendEntriesExecutors(executors.senders);
        NodeManager.getInstance().addAddress(self.getEndpoint());
        initialize(diagnosis);
        stateMachine.markStarted();
        workarounds.stopReadIndexScanner();
        node.addReplicatorStateListener(new PeerConnectivityLogger(peer -> {
            pace.alert();
            sendRoster(peer);
        }));
        directory.markStarted();
        RaftRpcHandlers.register(
                server,
                executors.requests,
                failureDetector::connectionClosed,
                currentLeader::recordContact,
                stateMachine::entriesArrived,
                workarounds);
        peers.registerOn(server, reachability::recordRequest);
        directory
                .replacedClusterId()
                .ifPresent(old -> server.announce(new ReplacementNotice(old, settings.clusterId())));
        // Until it listens, this node neither votes nor stores entries, so it takes part in no grant.
        replacementCheck.join();
        retirement.requireNoNotice();
        listen(settings.bind());
        sampler.start();
        progressMonitor.start();
    }

    private void setLeaderTimeouts(Duration checkInterval, Duration maxSilence) {
        if (!stopping) {
            workarounds.setLeaderTimeouts(checkInterval, maxSilence);
        }
    }

    private void initialize(StartDiagnosis diagnosis) throws RaftStartException {
        try {
            initialized = node.init(options);
        } catch (RuntimeException refused) {
            throw diagnosis.failure(options.getLogUri(), refused);
        }
        if (!initialized || fatalErrorLatch.isRaised()) {
            throw diagnosis.failure(options.getLogUri());
        }
    }

    /**
     * Checks the address before the log is opened, which raises the term: a node that can't listen must change
     * nothing.
     */
    private static void requireFreePort(HostPort bind) throws RaftStartException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(bind.host(), bind.port()));
        } catch (IOException taken) {
            throw cannotListen(bind, taken);
        }
    }

    private void listen(HostPort bind) throws RaftStartException {
        try {
            server.init(null);
        } catch (RuntimeException refused) {
            throw cannotListen(bind, refused);
        }
    }

    private static RaftStartException cannotListen(HostPort bind, Exception refused) {
        return new RaftStartException(
                "can't listen on " + bind + ": "
                        + Throwables.getRootCause(refused).getMessage(),
                refused);
    }

    /** Not on the apply thread, because JRaft deletes a directory on the thread that requests a snapshot. */
    private void requestSnapshot() {
        executors.snapshots.execute(() -> {
            long index = stateMachine.appliedIndex();
            node.snapshot(status -> {
                if (!status.isOk()) {
                    LOG.warn("event=snapshot-not-taken index={} why=\"{}\"", index, status);
                }
                snapshotTrigger.snapshotAttempted(index);
            });
        });
    }

    /** Stops without a transfer of leadership. */
    void stop() {
        stopping = true;
        progressMonitor.close();
        sampler.close();
        closeQuietly("the connections to peers", peers::close);
        closeQuietly("the raft port", server::shutdown);
        closeQuietly("the log", this::stopNode);
        NodeManager.getInstance().removeAddress(self.getEndpoint());
        pending.failAll(AppendFailure.OUTCOME_UNKNOWN);
        executors.close();
        closeQuietly("the data directory", directory::close);
    }

    /** A node that failed to start would wait for itself forever; only its files are closed. */
    private void stopNode() throws InterruptedException {
        if (initialized) {
            node.shutdown();
            node.join();
        } else {
            try {
                storage.close();
            } catch (RuntimeException neverOpened) {
                LOG.debug("event=not-closed-in-order what=\"a log that was not opened\"", neverOpened);
            }
        }
    }

    /** Closes a part. A failure must not prevent the others from being closed. */
    private static void closeQuietly(String what, CloseAction closeAction) {
        try {
            closeAction.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failed) {
            LOG.warn("event=not-closed-in-order what=\"{}\"", what, failed);
        }
    }

    @FunctionalInterface
    private interface CloseAction {
        void close() throws IOException, InterruptedException;
    }

    /** This node as the {@link JRaftWorkarounds} see it. */
    private final class Condition implements JRaftWorkarounds.NodeCondition {

        @Override
        public boolean isDraining() {
            return draining;
        }

        @Override
        public boolean wasUnreachableAsLeader() {
            return reachability.hasFailedAsLeader();
        }

        @Override
        public boolean isMember(PeerId peer) {
            return peerAddressResolver.member(peer).isPresent();
        }

        @Override
        public boolean isStalled() {
            return progressMonitor.progress().stalled();
        }

        @Override
        public boolean yieldsElections() {
            return progressMonitor.yieldsElections();
        }

        @Override
        public Duration turnDelay() {
            return CandidacyOrder.delay(
                    name,
                    peerAddressResolver.votersExcept(name).stream()
                            .map(ClusterMember::id)
                            .toList(),
                    currentLeader.latest().flatMap(PeerAddressResolver::nodeIdOf),
                    placement.witness() ? Sets.union(otherWitnesses, Set.of(name)) : otherWitnesses,
                    electionTimeout);
        }

        @Override
        public boolean mustStopHeartbeats() {
            return progressMonitor.mustStopHeartbeats();
        }

        @Override
        public CompletableFuture<Boolean> maySendSnapshot(long index) {
            return CompletableFuture.supplyAsync(
                            () -> !stopping && snapshotSendCheck.maySend(index), executors.snapshots)
                    .exceptionally(broken -> false);
        }
    }

    /** This node as the {@link ProgressMonitor} sees it. */
    private final class MonitoredNode implements ProgressMonitor.Subject {

        @Override
        public boolean isLeading() {
            return workarounds.isLeading();
        }

        @Override
        public long appliedIndex() {
            return stateMachine.appliedIndex();
        }

        @Override
        public List<ClusterMember> otherVoters() {
            return peerAddressResolver.votersExcept(name);
        }

        @Override
        public void poll(ClusterMember peer, Duration timeout, Consumer<NodeInfo> callback) {
            peers.pollNodeInfo(peer.raft(), timeout, callback);
        }

        @Override
        public void transferTo(NodeInfo successor) {
            currentLeader.recordContact(); // The delay of this node's next candidacy counts from here.
            reachability.recordHandOver();
            if (node.transferLeadershipTo(PeerAddressResolver.peerId(successor.node(), successor.storageId()))
                    .isOk()) {
                LOG.info("event=handing-over-leadership why=stalled to={}", successor.node());
            }
        }

        @Override
        public void halt(String why) {
            fatalErrorLatch.raise(why, new IllegalStateException("no progress"));
        }
    }

    /** Executors of one node. None may reject a task of JRaft. */
    private static final class RaftExecutors {

        private static final int REQUEST_THREADS = 6;
        private static final int SENDERS = 4;
        /** These threads process failures only, one for each unanswered request to a peer. */
        private static final int MAX_PENDING_SENDS = 1 << 15;

        private static final long STOP_SECONDS = 2;

        private final ThreadPoolExecutor requests = NonRejectingExecutors.withQueue("raft-requests", REQUEST_THREADS);
        private final ThreadPoolExecutor snapshots = NonRejectingExecutors.withQueue("raft-snapshot", 1);
        private final FixedThreadsExecutorGroup senders =
                DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
                        SENDERS, "raft-send", MAX_PENDING_SENDS, true);

        void close() {
            requests.shutdown();
            snapshots.shutdown();
            senders.shutdownGracefully(STOP_SECONDS, TimeUnit.SECONDS);
        }
    }

    /**
     * Logger of lost and regained peers, on the leader. JRaft reports the state at every heartbeat; this logs changes
     * only.
     */
    static final class PeerConnectivityLogger implements ReplicatorStateListener {

        private static final Logger LOG = LoggerFactory.getLogger(PeerConnectivityLogger.class);

        private final Consumer<PeerId> whenReached;
        private final Map<PeerId, ReplicatorState> lastStates = new ConcurrentHashMap<>();

        /** @param whenReached receives each peer that the leader reaches, also for the first time; must not block */
        PeerConnectivityLogger(Consumer<PeerId> whenReached) {
            this.whenReached = whenReached;
        }

        @Override
        public void onCreated(PeerId peer) {}

        @Override
        public void onError(PeerId peer, Status status) {}

        @Override
        public void onDestroyed(PeerId peer) {
            lastStates.remove(peer);
        }

        @Override
        public void stateChanged(PeerId peer, ReplicatorState state) {
            boolean reached = state == ReplicatorState.ONLINE;
            if (!reached && state != ReplicatorState.OFFLINE) {
                return;
            }
            ReplicatorState before = lastStates.put(peer, state);
            if (before == state) {
                return;
            }
            if (reached) {
                whenReached.accept(peer);
            }
            if (before != null) {
                String node =
                        PeerAddressResolver.nodeIdOf(peer).map(Object::toString).orElse("unknown");
                LOG.info(reached ? "event=peer-reached node={}" : "event=peer-lost node={}", node);
            }
        }
    }

    /** Thrown if a node can't start: its data is damaged, the machine can't read or write it, or its address is in use. */
    public static final class RaftStartException extends IOException {

        private final boolean damaged;

        private RaftStartException(boolean damaged, String message) {
            super(message);
            this.damaged = damaged;
        }

        RaftStartException(String message, Throwable cause) {
            super(message, cause);
            damaged = false;
        }

        /** The data is damaged: a retry does not help. */
        static RaftStartException ofDamage(String message) {
            return new RaftStartException(true, message);
        }

        /** The data is not known to be damaged: a retry helps once the machine can read and write it. */
        static RaftStartException ofMachine(String message) {
            return new RaftStartException(false, message);
        }

        /** Whether the data is damaged. */
        public boolean isDamaged() {
            return damaged;
        }
    }
}
