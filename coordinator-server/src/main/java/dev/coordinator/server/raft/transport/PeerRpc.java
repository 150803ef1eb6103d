package dev.coordinator.server.raft.transport;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toUnmodifiableMap;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Remote procedure calls between nodes, with their parsers. Nothing else is accepted on the raft port.
 *
 * <p>The numbers are part of the protocol between releases, so none may ever be reused.
 */
@SuppressWarnings("ImmutableEnumChecker") // The parsers are stateless.
public enum PeerRpc {
    APPEND_ENTRIES(
            1,
            AppendEntriesRequest.class,
            AppendEntriesRequest.parser()::parseFrom,
            AppendEntriesResponse.parser()::parseFrom),
    REQUEST_VOTE(
            2,
            RequestVoteRequest.class,
            RequestVoteRequest.parser()::parseFrom,
            RequestVoteResponse.parser()::parseFrom),
    TIMEOUT_NOW(
            3, TimeoutNowRequest.class, TimeoutNowRequest.parser()::parseFrom, TimeoutNowResponse.parser()::parseFrom),
    INSTALL_SNAPSHOT(
            4,
            InstallSnapshotRequest.class,
            InstallSnapshotRequest.parser()::parseFrom,
            InstallSnapshotResponse.parser()::parseFrom),
    GET_FILE(5, GetFileRequest.class, GetFileRequest.parser()::parseFrom, GetFileResponse.parser()::parseFrom),
    MESSAGE(6, PeerRpcRequest.class, PeerRpcRequest::read, PeerRpcResponse::read);

    private static final Map<String, PeerRpc> BY_REQUEST =
            Arrays.stream(values()).collect(toUnmodifiableMap(each -> each.request.getName(), identity()));

    private static final Map<Byte, PeerRpc> BY_NUMBER =
            Arrays.stream(values()).collect(toUnmodifiableMap(PeerRpc::number, identity()));

    private final byte number;
    private final Class<?> request;
    private final MessageParser requestParser;
    private final MessageParser responseParser;

    PeerRpc(int number, Class<?> request, MessageParser requests, MessageParser answers) {
        this.number = (byte) number;
        this.request = request;
        this.requestParser = requests;
        this.responseParser = answers;
    }

    /** The call whose request has the named class. */
    static PeerRpc ofRequest(String request) {
        PeerRpc rpc = BY_REQUEST.get(request);
        if (rpc == null) {
            throw new IllegalArgumentException("no call between nodes has the request " + request);
        }
        return rpc;
    }

    static Optional<PeerRpc> ofNumber(byte number) {
        return Optional.ofNullable(BY_NUMBER.get(number));
    }

    public byte number() {
        return number;
    }

    Object parseRequest(ByteBuffer in) throws InvalidProtocolBufferException {
        return requestParser.parse(in);
    }

    Object parseResponse(ByteBuffer in) throws InvalidProtocolBufferException {
        return responseParser.parse(in);
    }

    @FunctionalInterface
    private interface MessageParser {
        Object parse(ByteBuffer in) throws InvalidProtocolBufferException;
    }
}
