package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Registers the handlers for the requests of the Raft protocol.
 *
 * <p>JRaft would add two more that are left out: its administration service, which any client could call, and reads by
 * index, which were seen to be stale during a membership change.
 */
final class RaftRpcHandlers {

    private RaftRpcHandlers() {}

    /**
     * @param onConnectionClosed receives the id of the node whose connection for entries was closed
     * @param onRequest runs for each request of a leader, heartbeats included
     * @param onEntries runs for each request with entries for the state machine, before JRaft receives it
     */
    static void register(
            RpcServer server,
            Executor executor,
            Consumer<String> onConnectionClosed,
            Runnable onRequest,
            Runnable onEntries,
            JRaftWorkarounds workarounds) {
        AppendEntriesProcessor appends = new AppendEntriesProcessor(onConnectionClosed, onRequest, onEntries);
        server.registerConnectionClosedEventListener(appends);
        server.registerProcessor(appends);
        server.registerProcessor(new RequestVoteRequestProcessor(executor) {
            @Override
            public Message processRequest0(RaftServerService node, RequestVoteRequest request, RpcRequestClosure done) {
                return request.getPreVote()
                        ? workarounds.respondToPreVote(request, () -> super.processRequest0(node, request, done))
                        : super.processRequest0(node, request, done);
            }
        });
        server.registerProcessor(new TimeoutNowRequestProcessor(executor) {
            @Override
            public Message processRequest0(RaftServerService node, TimeoutNowRequest request, RpcRequestClosure done) {
                if (!workarounds.acceptsTransfer(request)) {
                    return TimeoutNowResponse.newBuilder()
                            .setTerm(request.getTerm())
                            .setSuccess(false)
                            .build();
                }
                return super.processRequest0(node, request, done);
            }
        });
        server.registerProcessor(new InstallSnapshotRequestProcessor(executor));
        server.registerProcessor(new GetFileRequestProcessor(executor));
    }

    /**
     * Processor of AppendEntries requests (entries and heartbeats). Runs on the event loop of their connection, and
     * reports when that connection closes. The work there ends at JRaft's own queue for the disk.
     *
     * <p>JRaft's own processor numbers the requests of each pair of nodes, so that responses leave in order. After a quick
     * reconnection two connections number at once, and responses are held back for minutes. The order is not needed:
     * responses name their request, and the leader sorts them.
     */
    static final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest>
            implements ConnectionClosedEventListener {

        private static final String SENDER = "sender";

        private final Consumer<String> onConnectionClosed;
        private final Runnable onRequest;
        private final Runnable onEntries;

        /**
         * @param onConnectionClosed receives the id of the node whose connection was closed, on the event loop
         * @param onRequest runs for each request, on the event loop
         * @param onEntries the same for each request with entries for the state machine
         */
        AppendEntriesProcessor(Consumer<String> onConnectionClosed, Runnable onRequest, Runnable onEntries) {
            super(null, AppendEntriesResponse.getDefaultInstance());
            this.onConnectionClosed = onConnectionClosed;
            this.onRequest = onRequest;
            this.onEntries = onEntries;
        }

        @Override
        public @Nullable Message processRequest0(
                RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
            onRequest.run();
            if (request.getEntriesList().stream().anyMatch(entry -> entry.getType() == EntryType.ENTRY_TYPE_DATA)) {
                onEntries.run();
            }
            done.getRpcCtx().getConnection().setAttributeIfAbsent(SENDER, request.getServerId());
            return node.handleAppendEntriesRequest(request, done);
        }

        @Override
        protected String getPeerId(AppendEntriesRequest request) {
            return request.getPeerId();
        }

        @Override
        protected String getGroupId(AppendEntriesRequest request) {
            return request.getGroupId();
        }

        @Override
        public String interest() {
            return AppendEntriesRequest.class.getName();
        }

        @Override
        public void onClosed(String address, Connection connection) {
            if (connection.getAttribute(SENDER) instanceof String sender) {
                onConnectionClosed.accept(sender);
            }
        }
    }
}
