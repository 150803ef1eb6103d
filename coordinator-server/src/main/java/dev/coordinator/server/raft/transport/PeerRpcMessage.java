package dev.coordinator.server.raft.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.server.replication.PeerTransport;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Message between nodes in this product's own encoding, as opposed to the protobuf messages of JRaft. */
public interface PeerRpcMessage {

    /** More than the largest batch of commands that a node forwards. */
    int MAX_BYTES = PeerTransport.MAX_MESSAGE_BYTES;

    /** How many bytes {@link #writeTo} writes. */
    int size();

    void writeTo(ByteBuffer out);

    /**
     * Response from one node to another. On the wire: the result in one byte, the body.
     *
     * @param body at most {@value PeerRpcMessage#MAX_BYTES} bytes
     */
    @SuppressWarnings("ArrayRecordComponent") // It is written once and read once.
    record PeerRpcResponse(ResponseKind kind, byte[] body) implements PeerRpcMessage {

        private static final byte[] NOTHING = {};

        /** What the other node did with the request. */
        public enum ResponseKind {
            /** It was processed, and the body is the response. */
            HANDLED(0),
            /** It was not processed: it was for another cluster, or nothing is ready to process it yet. */
            REJECTED(1),
            /** It may have been processed in part. */
            FAILED(2);

            private final byte code;

            ResponseKind(int onWire) {
                this.code = (byte) onWire;
            }

            private static ResponseKind read(ByteBuffer in) throws InvalidProtocolBufferException {
                byte read = in.hasRemaining() ? in.get() : -1;
                for (ResponseKind kind : values()) {
                    if (kind.code == read) {
                        return kind;
                    }
                }
                throw new InvalidProtocolBufferException("invalid response from a node");
            }
        }

        public static PeerRpcResponse handled(byte[] body) {
            return new PeerRpcResponse(ResponseKind.HANDLED, body);
        }

        public static PeerRpcResponse rejected() {
            return new PeerRpcResponse(ResponseKind.REJECTED, NOTHING);
        }

        public static PeerRpcResponse failed() {
            return new PeerRpcResponse(ResponseKind.FAILED, NOTHING);
        }

        @Override
        public int size() {
            return 1 + body.length;
        }

        @Override
        public void writeTo(ByteBuffer out) {
            out.put(kind.code).put(body);
        }

        static PeerRpcResponse read(ByteBuffer in) throws InvalidProtocolBufferException {
            ResponseKind kind = ResponseKind.read(in);
            if (in.remaining() > MAX_BYTES) {
                throw new InvalidProtocolBufferException("the response from a node is too long");
            }
            byte[] body = new byte[in.remaining()];
            in.get(body);
            return new PeerRpcResponse(kind, body);
        }
    }

    /**
     * Request from one node to another. On the wire: the length of the cluster id in one byte, the id, the body.
     *
     * @param body at most {@value PeerRpcMessage#MAX_BYTES} bytes
     */
    @SuppressWarnings("ArrayRecordComponent") // It is written once and read once.
    record PeerRpcRequest(String clusterId, byte[] body) implements PeerRpcMessage {

        /** A cluster id and a question mark, see {@link NodeInfoProtocol}. */
        private static final int MAX_CLUSTER_ID = 65;

        @Override
        public int size() {
            return 1 + clusterId.length() + body.length;
        }

        @Override
        public void writeTo(ByteBuffer out) {
            out.put((byte) clusterId.length())
                    .put(clusterId.getBytes(StandardCharsets.US_ASCII))
                    .put(body);
        }

        static PeerRpcRequest read(ByteBuffer in) throws InvalidProtocolBufferException {
            int length = in.hasRemaining() ? in.get() : 0;
            if (length < 1
                    || length > MAX_CLUSTER_ID
                    || in.remaining() < length
                    || in.remaining() - length > MAX_BYTES) {
                throw new InvalidProtocolBufferException("invalid request from a node");
            }
            byte[] clusterId = new byte[length];
            in.get(clusterId);
            byte[] body = new byte[in.remaining()];
            in.get(body);
            return new PeerRpcRequest(new String(clusterId, StandardCharsets.US_ASCII), body);
        }
    }
}
