package dev.coordinator.server.raft;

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
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.coordinator.server.raft.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.PeerRpcMessage.PeerRpcResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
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
enum PeerRpc {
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

    byte number() {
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

    /**
     * Frame format of the raft port: four bytes length of the rest, one byte kind, four bytes request number, the message.
     *
     * <p>The kind is the number of a {@link PeerRpc} for a request, otherwise one of the constants below. A response
     * has the number of its request; a request without a response has the number 0.
     */
    static final class PeerFrameCodec {

        /** More than the largest entry: a batch of 1 MiB and one request of 16 MiB. */
        static final int MAX_BYTES = 32 << 20;

        static final byte RESPONSE = 0;
        /** An error response: the message is an {@code ErrorResponse}. */
        static final byte ERROR = -1;
        /** A keepalive: the event loop of the connection sends an empty response. */
        static final byte KEEPALIVE = -2;

        static final int ONE_WAY = 0;

        private static final int LENGTH_BYTES = 4;
        private static final int HEADER_BYTES = 5;

        private PeerFrameCodec() {}

        /**
         * Decoder that returns one frame at a time, without its length. Rejects a frame as soon as it announces too great
         * a length.
         */
        static ChannelHandler decoder() {
            return new LengthFieldBasedFrameDecoder(MAX_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES);
        }

        /** A frame that consists of a header only. */
        static ByteBuf encodeEmpty(ByteBufAllocator allocator, byte kind, int number) {
            return header(allocator, kind, number, 0);
        }

        /** @param message a protobuf message of JRaft, or a {@link PeerRpcMessage} */
        static ByteBuf encode(ByteBufAllocator allocator, byte kind, int number, Object message) {
            int size = message instanceof PeerRpcMessage own ? own.size() : ((MessageLite) message).getSerializedSize();
            ByteBuf frame = header(allocator, kind, number, size);
            write(message, frame.nioBuffer(frame.writerIndex(), size));
            return frame.writerIndex(frame.writerIndex() + size);
        }

        private static ByteBuf header(ByteBufAllocator allocator, byte kind, int number, int size) {
            if (size > MAX_BYTES - LENGTH_BYTES - HEADER_BYTES) {
                throw new IllegalArgumentException(
                        "a message between nodes has at most " + MAX_BYTES + " bytes, not " + size);
            }
            return allocator
                    .ioBuffer(LENGTH_BYTES + HEADER_BYTES + size)
                    .writeInt(HEADER_BYTES + size)
                    .writeByte(kind)
                    .writeInt(number);
        }

        private static void write(Object message, ByteBuffer out) {
            if (message instanceof PeerRpcMessage own) {
                own.writeTo(out);
                return;
            }
            try {
                CodedOutputStream coded = CodedOutputStream.newInstance(out);
                ((MessageLite) message).writeTo(coded);
                coded.flush();
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }
}
