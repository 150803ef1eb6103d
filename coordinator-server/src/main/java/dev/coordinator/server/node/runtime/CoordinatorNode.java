package dev.coordinator.server.node.runtime;

import dev.coordinator.lease.InitialPolicy;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.TtlCap;
import dev.coordinator.server.api.ApiServer;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.backup.BackupContext;
import dev.coordinator.server.api.backup.LastBackup;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.api.call.StateAccess.SigningContext;
import dev.coordinator.server.api.cluster.ClusterContext;
import dev.coordinator.server.api.cluster.NodeReporter;
import dev.coordinator.server.api.query.ChangePublisher;
import dev.coordinator.server.api.setup.SetupEndpoint.RevisionTarget;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.RulesInForce;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.dns.DnsServer;
import dev.coordinator.server.membership.ClusterMembershipService;
import dev.coordinator.server.membership.LeaderPlacement;
import dev.coordinator.server.membership.MembershipReconciler;
import dev.coordinator.server.membership.PeerStatusTracker;
import dev.coordinator.server.membership.RulesFloor;
import dev.coordinator.server.membership.UpgradeFile;
import dev.coordinator.server.membership.UpgradeFinalizer;
import dev.coordinator.server.membership.UpgradePlan;
import dev.coordinator.server.membership.UpgradePlan.KnownNodes;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.server.metrics.MetricsRegistry.UpgradeFigures;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.raft.ClusterProbe;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.raft.RaftNode;
import dev.coordinator.server.replication.CommandPipeline;
import dev.coordinator.server.replication.FailStop;
import dev.coordinator.server.replication.Replica;
import dev.coordinator.server.replication.ReplicaReader;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.Ticker;
import dev.coordinator.server.revision.RevisionExchange;
import dev.coordinator.server.revision.RevisionInstaller;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.server.signing.KeyRing;
import dev.coordinator.server.signing.PublicKeyHolder;
import dev.coordinator.server.signing.SigningKeyStore;
import dev.coordinator.server.signing.TokenSigner;
import dev.coordinator.server.webhook.Webhooks;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A running node with all its parts. */
public final class CoordinatorNode implements AutoCloseable {

    private final NodeExecutors threads;
    private final RaftNode log;
    private final ApiServer api;
    private final Duration grace;

    private CoordinatorNode(NodeExecutors threads, RaftNode log, ApiServer api, Duration grace) {
        this.threads = threads;
        this.log = log;
        this.api = api;
        this.grace = grace;
    }

    /**
     * Starts every part: first the log, which brings the state up to its last snapshot, then the API.
     *
     * @throws IOException if the data directory is refused, the log can't be read or a port is in use; nothing is left running
     */
    public static CoordinatorNode start(NodeConfiguration configuration, FailStop failStop) throws IOException {
        return start(configuration, failStop, DevOptions.NONE, Time.system());
    }

    /** As above, for a development node. */
    static CoordinatorNode start(NodeConfiguration configuration, FailStop failStop, DevOptions dev, Time time)
            throws IOException {
        NodeExecutors threads = new NodeExecutors(time);
        try {
            return new NodeBuilder(configuration, threads, failStop, time).start(dev);
        } catch (IOException | RuntimeException failed) {
            threads.close();
            throw failed;
        }
    }

    /** Port of the gRPC API. */
    int apiPort() {
        return api.port();
    }

    /** Port of HTTP; empty if it is off. */
    public OptionalInt httpPort() {
        return api.httpPort();
    }

    /** Sends clients to other nodes, hands leadership over, then stops. */
    @Override
    public void close() {
        api.close(grace);
        log.close();
        threads.close();
    }

    /** Creates the parts in order and connects them. */
    private record NodeBuilder(NodeConfiguration configuration, NodeExecutors threads, FailStop failStop, Time time) {

        CoordinatorNode start(DevOptions dev) throws IOException {
            RevocationStore revocations = RevisionFactory.openFiles(configuration, time);
            NodeTlsContexts tls = NodeTlsContexts.open(configuration, time);
            ApiServerConfig apiServerConfig =
                    ConfigurationMapper.apiServerConfig(configuration, tls.api(), dev.defaultLease());
            MetricsRegistry metricsRegistry = new MetricsRegistry(ServerVersion.current());
            ApiSecurity apiSecurity = AccessFactory.open(configuration, metricsRegistry, threads.auditWriter(), time);
            JvmHeap heap = new JvmHeap(time);
            NodeMetrics nodeMetrics = new NodeMetrics(
                    metricsRegistry,
                    configuration.metrics().maxPools(),
                    configuration.pools().required(),
                    heap,
                    time);
            CommandPipeline commandPipeline = new CommandPipeline(
                    ConfigurationMapper.admission(configuration),
                    threads.completions(),
                    threads.timer(),
                    nodeMetrics,
                    time);
            Ticker ticker = new Ticker(commandPipeline, threads.timer());
            ChangePublisher changePublisher = ChangePublisher.open(apiServerConfig, time);
            RosterHolder rosterHolder = new RosterHolder(ConfigurationMapper.roster(configuration));
            ChangeLogger changes = new ChangeLogger(changePublisher, threads.logWriter());
            Outbox outbox = new Outbox(time);
            PublicKeyHolder keys = new PublicKeyHolder();
            Replica replica = new Replica(commandPipeline, changes, ticker, rosterHolder, outbox, keys);
            Webhooks webhooks = WebhookFactory.open(
                    configuration, outbox, commandPipeline, metricsRegistry.webhooks(), threads, time);
            StartupChecks.requireFreeAddresses(configuration);
            Path data = configuration.node().dataDir();
            commandPipeline.setInitialPolicy(new InitialPolicy(
                    Math.max(TtlCap.INITIAL_MILLIS, dev.defaultLease().millis()),
                    DataDirectory.isAutomatic(data),
                    dev.countsEpochsFromClock()));
            UpgradeFile upgradeFile = new UpgradeFile(data, () -> DataDirectory.logGeneration(data));
            RaftNode log = RaftNode.start(
                    ConfigurationMapper.raft(configuration, tls.raft()),
                    rosterHolder,
                    replica,
                    nodeMetrics,
                    failStop,
                    time);
            LocalNodeStatus.warnIfMoved(rosterHolder, apiServerConfig.self());
            try {
                RevisionInstaller installer =
                        RevisionFactory.installer(configuration, revocations, tls, apiSecurity, time);
                RevisionExchange revisions = new RevisionExchange(
                        apiServerConfig.self(),
                        log.storageId(),
                        rosterHolder::current,
                        () -> apiSecurity.access().map(AccessControl::inForce).orElse(RulesInForce.NONE),
                        installer,
                        (from, outcome) -> apiSecurity.audit().record(RevisionFactory.auditEntry(from, outcome)),
                        log.peers(),
                        threads.files(),
                        time);
                metricsRegistry.registerDifferingAccessRules(revisions::differingNodes);
                commandPipeline.connect(
                        log,
                        ClusterProbe.answerProbes(
                                revisions.otherRequests(), node -> hasRun(node, log.status(), keys, rosterHolder)),
                        changes);
                log.monitorProgress(
                        List.of(threads.timer(), threads.completions()),
                        PeerStatusTracker.LONGEST_PAUSE,
                        commandPipeline::setStalled);
                metricsRegistry.registerStalls(() -> log.status().stalled(), LogQueue.STANDARD_OUTPUT::dropped);
                VoterConfiguration voterConfiguration = log.voterConfiguration();
                ClusterMembershipService clusterMembershipService = new ClusterMembershipService(
                        rosterHolder,
                        commandPipeline::proposeRoster,
                        voterConfiguration,
                        log::status,
                        threads.membership());
                MembershipReconciler membershipReconciler =
                        membershipReconciler(apiServerConfig.self(), rosterHolder, commandPipeline, log);
                ReplicaReader reads = new ReplicaReader(commandPipeline, replica, threads.readers(), time);
                PeerStatusTracker peerStatusTracker = peerStatusTracker(apiServerConfig.self(), rosterHolder, log);
                log.publish(peerStatusTracker::ownLinks, clusterMembershipService::leaderChoice);
                LeaderPlacement leaderPlacement = new LeaderPlacement(
                        apiServerConfig.self(),
                        log.placement(),
                        clusterMembershipService::handOver,
                        peerStatusTracker,
                        log::isDraining,
                        log::status,
                        time);
                clusterMembershipService.onChoiceOfLeader(leaderPlacement::keepLeadership);
                LocalNodeStatus self = new LocalNodeStatus(
                        log,
                        leaderPlacement,
                        callback -> nodeMetrics.text(reads, callback),
                        nodeMetrics::takeCommitMicros,
                        configuration.node().dataDir(),
                        tls,
                        heap,
                        threads.membership());
                SigningContext signingContext = signing(keys, commandPipeline, metricsRegistry);
                LastBackup lastBackup = new LastBackup(configuration.node().dataDir());
                metricsRegistry.registerLastBackup(
                        lastBackup::savedSeconds,
                        lastBackup::maxAgeSeconds,
                        () -> apiSecurity
                                .access()
                                .filter(AccessControl::expectsBackups)
                                .isPresent());
                BooleanSupplier leads = () -> log.status().role() == LogStatus.RaftRole.LEADER;
                RulesFloor floor = new RulesFloor(
                        apiServerConfig.self(),
                        commandPipeline,
                        reads,
                        rosterHolder::current,
                        peerStatusTracker::newestRules,
                        time);
                // A node that can't serve fails its health checks and ends its sessions, so that clients use another.
                Supplier<LogStatus> apiStatus =
                        () -> floor.isBlocked() ? log.status().asStalled() : log.status();
                UpgradeFinalizer upgrade = new UpgradeFinalizer(
                        upgradeFile,
                        reads,
                        commandPipeline,
                        leads,
                        () -> new KnownNodes(
                                apiServerConfig.self(),
                                rosterHolder.current().members().keySet(),
                                peerStatusTracker.infoByNode()),
                        threads.files(),
                        time);
                threads.files().execute(upgrade::tick);
                threads.everySecond(upgrade::tick);
                log.publishUpgrade(upgrade::progress);
                metricsRegistry.registerUpgrade(() -> upgradeFigures(upgrade));
                ClusterContext nodes = new ClusterContext(
                        configuration.cluster().name().orElse(""),
                        rosterHolder,
                        clusterMembershipService,
                        membershipReconciler::progress,
                        self,
                        peerStatusTracker,
                        webhooks::statuses,
                        new BackupContext(revocations::forBackup, lastBackup),
                        upgrade);
                revisions.catchUp();
                StartupChecks.warnOfFewDescriptors(configuration);
                startDns(apiSecurity, reads, rosterHolder, metricsRegistry);
                ApiServer api = ApiServer.start(
                        apiServerConfig,
                        apiSecurity.takingRevisions(
                                new RevisionTarget(installer, threads.files(), log.storageId(), rosterHolder::current)),
                        new StateAccess(nodeMetrics.measure(floor), reads, apiStatus, signingContext),
                        nodes,
                        changePublisher,
                        List.of(nodeMetrics.page(reads)),
                        log.pace(),
                        time);
                metricsRegistry.registerGauges(
                        () -> NodeMetrics.position(log.status()),
                        new NodeStatusCollector(apiServerConfig.self(), self, rosterHolder, api::load));
                nodeMetrics.alsoCount(new LinkStatusCollector(
                        metricsRegistry.links(), peerStatusTracker, log::status, reads)::collect);
                threads.atPace(
                        log.pace(),
                        List.of(
                                commandPipeline::tick,
                                membershipReconciler::tick,
                                self::tick,
                                reads::tick,
                                webhooks::tick,
                                peerStatusTracker::tick,
                                floor::tick,
                                new PreferredSiteReader(reads, peerStatusTracker, leaderPlacement)::tick,
                                () -> {
                                    commandPipeline.followLinks(log.slowestRoundTrip());
                                    if (log.status().leader().isEmpty()) {
                                        peerStatusTracker.refresh();
                                    }
                                },
                                () -> {
                                    if (commandPipeline.hasLateBatch() || !membershipReconciler.isSettled()) {
                                        log.pace().alert();
                                    }
                                }));
                threads.everySecond(tls::reloadIfChanged);
                threads.everySecond(api::report);
                threads.everySecond(api::tidySessions);
                threads.everySecond(new StateBudgetKeeper(
                        reads,
                        floor,
                        leads,
                        () -> rosterHolder.current().members().keySet(),
                        () -> NodeReporter.heaps(apiServerConfig.self(), self, peerStatusTracker))::tick);
                threads.everySecond(revisions::tick);
                apiSecurity.access().ifPresent(access -> threads.everySecond(() -> runPeriodicChecks(access, api)));
                return new CoordinatorNode(
                        threads, log, api, configuration.shutdown().grace());
            } catch (IOException | RuntimeException failed) {
                changePublisher.close();
                log.close();
                throw failed;
            }
        }

        private void startDns(
                ApiSecurity apiSecurity, ReplicaReader reads, RosterHolder rosterHolder, MetricsRegistry metrics)
                throws IOException {
            Optional<HostPort> listen = configuration.dns().listen();
            if (listen.isPresent()) {
                DnsServer dns = DnsServer.start(
                        listen.get(),
                        configuration.dns().zone(),
                        apiSecurity.access(),
                        reads,
                        () -> rosterHolder.current().members().values().stream()
                                .map(node -> HostPort.withoutLastDot(node.api().host()))
                                .toList(),
                        metrics::recordDnsQuery,
                        apiSecurity.limits(),
                        time);
                threads.onClose(dns::close);
            }
        }

        /**
         * Whether a node ever ran: each publishes a signing key at its first start. Unknown after keys were revoked or
         * nodes changed, and while this node hasn't applied its whole log.
         */
        private static Optional<Boolean> hasRun(
                NodeId node, LogStatus log, PublicKeyHolder keys, RosterHolder rosterHolder) {
            if (log.leader().isEmpty() || log.appliedIndex() == 0 || log.appliedIndex() < log.lastLogIndex()) {
                return Optional.empty();
            }
            KeyRing ring = keys.ring();
            return Optional.of(ring.generation() > 0
                    || rosterHolder.replicated().version() > rosterHolder.seed().version()
                    || ring.keys().stream()
                            .anyMatch(key -> key.proposed().node().equals(node)));
        }

        private UpgradeFigures upgradeFigures(UpgradeFinalizer upgrade) {
            Optional<UpgradePlan> plan = upgrade.plan();
            return new UpgradeFigures(
                    upgrade.activeRules(),
                    RulesVersion.latestNumber(),
                    plan.filter(UpgradePlan::hasDate)
                            .map(dated -> time.instant().plus(dated.remaining()).getEpochSecond())
                            .orElse(0L),
                    plan.filter(UpgradePlan::isHeld).isPresent(),
                    plan.filter(UpgradePlan::isBlocked).isPresent());
        }

        private static void runPeriodicChecks(AccessControl access, ApiServer api) {
            access.tick();
            api.reauthorizeStreams();
        }

        private MembershipReconciler membershipReconciler(
                NodeId self, RosterHolder rosterHolder, CommandPipeline commandPipeline, RaftNode log) {
            return new MembershipReconciler(
                    self,
                    rosterHolder,
                    commandPipeline::proposeRoster,
                    log.voterConfiguration(),
                    log::status,
                    threads.membership(),
                    time);
        }

        /**
         * What signs fencing tokens. The private keys are in the data directory: its owner can act as this node anyway.
         */
        private SigningContext signing(
                PublicKeyHolder publicKeys, CommandPipeline commandPipeline, MetricsRegistry metrics) {
            SigningKeyStore keys = new SigningKeyStore(
                    new NodeId(configuration.node().id()),
                    configuration.node().dataDir().resolve("signing-keys"),
                    publicKeys,
                    commandPipeline::estimatedTime,
                    commandPipeline::publishKey);
            TokenSigner signer = new TokenSigner(configuration.cluster().id(), keys, metrics::recordTokenRequest);
            threads.onClose(signer::close);
            threads.everySecond(keys::tick);
            return new SigningContext(
                    signer, publicKeys, commandPipeline::estimatedTime, commandPipeline::proposeKeyUpdate);
        }

        private PeerStatusTracker peerStatusTracker(NodeId self, RosterHolder rosterHolder, RaftNode log) {
            return new PeerStatusTracker(
                    self,
                    log,
                    rosterHolder,
                    log.voterConfiguration(),
                    () -> log.status().committedIndex(),
                    log.checksum(),
                    log::stopDiverged,
                    time);
        }
    }
}
