package dev.coordinator.server.raft.transport;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Frame format of the raft port: four bytes length of the rest, one byte kind, four bytes request number, the message.
 *
 * <p>The kind is the number of a {@link PeerRpc} for a request, otherwise one of the constants below. A response
 * has the number of its request; a request without a response has the number 0.
 */
public final class PeerFrameCodec {

    /** More than the largest entry: a batch of 1 MiB and one request of 16 MiB. */
    public static final int MAX_BYTES = 32 << 20;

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
