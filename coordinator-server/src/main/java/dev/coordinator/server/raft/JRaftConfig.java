package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import dev.coordinator.server.raft.transport.PeerClient;
import dev.coordinator.server.tls.ListenerTls;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** JRaft's configuration: durable, non-blocking, without JRaft's administration service, and with few threads. */
final class JRaftConfig {

    private static final int RING_SIZE = 1024;

    /** Size of the entries in memory above which appends are rejected as busy. */
    private static final long MAX_BUFFERED_BYTES = 256L << 20;

    /** Per peer. Usually only a few small requests are in flight. */
    private static final int MAX_REQUESTS_IN_FLIGHT = 32;

    /**
     * Size at which a request to a peer that catches up is full. All requests in flight precede the next heartbeat.
     */
    private static final int MAX_BATCH_BYTES = 64 << 10;

    /**
     * A follower fetches a snapshot in pieces of this size, one per round trip. Each must arrive within JRaft's 10 s, and
     * delays the other responses on its connection.
     */
    private static final int SNAPSHOT_PIECE_BYTES = 512 << 10;

    /**
     * How many entries a joining node may lack when it becomes a voter. JRaft's default of 1000 made a node without a
     * single entry a voter of most clusters immediately, and the quorum then counted a node that could not contribute.
     * The limit must exceed the number of entries in flight to a distant node under load.
     */
    private static final int MAX_NEW_VOTER_LAG = 100;

    /**
     * Heartbeats are most of what an idle node does, and JRaft's default is ten. With four, a follower that has only lost
     * its connection would take the leader for dead, see {@link FastFailureDetector}.
     */
    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 5;

    /**
     * Share of the election timeout after which a leader without responses steps down. JRaft's default of 90 % protects
     * reads under a leader lease, which this server doesn't make. The last tenth makes up for the rarer heartbeats: a
     * leader survives the same pauses as with JRaft's defaults.
     */
    private static final int LEADER_PATIENCE_PERCENT = 100;

    private static final int CALLBACK_THREADS = 6;
    private static final int TIMER_THREADS = 3;
    private static final int MILLIS_PER_SECOND = 1000;

    private static final long MIN_ELECTION_JITTER_MILLIS = 50;

    private JRaftConfig() {}

    static JRaftNodeOptions nodeOptions(
            RaftNodeConfig settings, DataDirectory directory, PeerAddressResolver peerAddressResolver) {
        JRaftNodeOptions options = new JRaftNodeOptions(peerAddressResolver, settings.tls());
        options.setLogUri(directory.log().toString());
        options.setRaftMetaUri(directory.meta().toString());
        options.setSnapshotUri(directory.snapshots().toString());
        options.setElectionTimeoutMs(Math.toIntExact(settings.electionTimeout().toMillis()));
        options.setSnapshotIntervalSecs(
                Math.toIntExact(settings.snapshotInterval().toMillis() / MILLIS_PER_SECOND));
        options.setLeaderLeaseTimeRatio(LEADER_PATIENCE_PERCENT);
        options.setCatchupMargin(MAX_NEW_VOTER_LAG);
        options.setApplyTaskMode(ApplyTaskMode.NonBlocking);
        // Membership changes use this server's own authenticated API.
        options.setDisableCli(true);
        options.setRaftOptions(raftOptions(settings));
        shareThreads(options);
        return options;
    }

    private static RaftOptions raftOptions(RaftNodeConfig settings) {
        RaftOptions options = new RaftOptions();
        options.setSync(true);
        options.setSyncMeta(true);
        options.setEnableLogEntryChecksum(true);
        options.setOpenStatistics(false);
        options.setElectionHeartbeatFactor(HEARTBEATS_PER_ELECTION_TIMEOUT);
        options.setDisruptorBufferSize(RING_SIZE);
        options.setMaxLogsInMemoryBytes(MAX_BUFFERED_BYTES);
        options.setMaxReplicatorInflightMsgs(MAX_REQUESTS_IN_FLIGHT);
        options.setMaxBodySize(MAX_BATCH_BYTES);
        options.setMaxByteCountPerRpc(SNAPSHOT_PIECE_BYTES);
        options.setMaxElectionDelayMs(electionJitterMillis(settings.electionTimeout()));
        return options;
    }

    /**
     * Random delay that a follower adds to its checks of the leader. It checks once per election timeout plus this, so
     * it detects a dead leader after two timeouts plus this at the latest. If another follower rejects its vote
     * request, because it received a message from the leader slightly later, one more check is needed. JRaft's default
     * is one second.
     */
    private static int electionJitterMillis(Duration electionTimeout) {
        return Math.toIntExact(Math.max(MIN_ELECTION_JITTER_MILLIS, electionTimeout.toMillis() / 8));
    }

    private static void shareThreads(NodeOptions options) {
        options.setSharedTimerPool(true);
        options.setTimerPoolSize(TIMER_THREADS);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setRpcProcessorThreadPoolSize(CALLBACK_THREADS);
    }

    /** JRaft's node options, extended by what the RPC layer needs from the node: peer addresses, TLS and the client. */
    static final class JRaftNodeOptions extends NodeOptions {

        private final PeerAddressResolver peerAddressResolver;
        private final Optional<ListenerTls> tls;
        private volatile Optional<PeerClient> client = Optional.empty();
        private Function<Object, CompletableFuture<Boolean>> permission = request -> PeerClient.ALLOWED;
        private PeerClient.Interceptor interceptor = PeerClient.Interceptor.NONE;

        JRaftNodeOptions(PeerAddressResolver peerAddressResolver, Optional<ListenerTls> tls) {
            this.peerAddressResolver = peerAddressResolver;
            this.tls = tls;
        }

        /**
         * No validation needed: this server sets every option. The inherited check would load a class of the transport
         * that is excluded.
         */
        @Override
        public void validate() {}

        /** Called with the client that JRaft created for this node. */
        void configure(PeerClient newClient) {
            newClient.resolveAddressesWith(peerAddressResolver::endpointOf);
            tls.ifPresent(newClient::enableTls);
            newClient.checkRequestsWith(permission);
            newClient.interceptRequestsWith(interceptor);
            client = Optional.of(newClient);
        }

        /** Connects to these peers in the background, so that JRaft need not wait when it sends its next message. */
        void connectTo(Collection<PeerId> peers) {
            client.ifPresent(peerClient -> peers.forEach(peer -> peerClient.checkConnection(peer.getEndpoint(), true)));
        }

        /** Sets what decides whether a request of JRaft is sent. To be called before the node starts. */
        void setPermission(Function<Object, CompletableFuture<Boolean>> newPermission) {
            permission = newPermission;
        }

        /** To be called before the node starts. */
        void setInterceptor(PeerClient.Interceptor newInterceptor) {
            interceptor = newInterceptor;
        }
    }
}
