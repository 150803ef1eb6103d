package dev.coordinator.gateway.http;

import dev.coordinator.common.net.MemoryQuota;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.util.List;

/**
 * Decoder that pauses while a request waits for its response. So no later request is executed or rejected before its
 * turn. Waiting requests stay bytes, because decoded they would need a hundred times the memory.
 *
 * <p>The connection is read during a pause, which detects a client that disconnects. Reading stops when a part of the
 * next request arrives, which is reported by the user event {@link #NEXT_REQUEST_WAITS}.
 */
class PausableRequestDecoder extends HttpRequestDecoder {

    static final Object NEXT_REQUEST_WAITS = new Object();

    /** Some clients send empty lines after a body. More than two count as the start of a request. */
    private static final int MAX_EMPTY_LINE_BYTES = 4;

    private final MemoryQuota.Share memory;
    private final Runnable onOverMemory;
    private int reservedBytes;
    private int skippedBytes;
    private boolean isPaused;
    private boolean isDecoding;

    /** @param onOverMemory called before the connection is closed because its waiting bytes exceed the quota */
    PausableRequestDecoder(HttpDecoderConfig config, MemoryQuota.Share memory, Runnable onOverMemory) {
        super(config);
        this.memory = memory;
        this.onOverMemory = onOverMemory;
    }

    void pause() {
        isPaused = true;
        skippedBytes = 0;
        skipEmptyLines(internalBuffer());
    }

    private void skipEmptyLines(ByteBuf buffer) {
        while (skippedBytes < MAX_EMPTY_LINE_BYTES && buffer.isReadable()) {
            byte next = buffer.getByte(buffer.readerIndex());
            if (next != '\r' && next != '\n') {
                return;
            }
            buffer.skipBytes(1);
            skippedBytes++;
        }
    }

    /** Waiting bytes are decoded with the current input, otherwise with the next one, which may be empty. */
    void resume() {
        isPaused = false;
        releaseMemory();
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Whether the caller runs within the decoding of an input. */
    boolean isDecoding() {
        return isDecoding;
    }

    /** Whether a part of the next request waits. */
    boolean hasWaitingBytes() {
        return isPaused && actualReadableBytes() > 0;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf buffer, List<Object> out) throws Exception {
        if (isPaused) {
            skipEmptyLines(buffer);
        } else {
            super.decode(ctx, buffer, out);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        isDecoding = true;
        try {
            super.channelRead(ctx, message);
        } finally {
            isDecoding = false;
        }
        if (hasWaitingBytes()) {
            ctx.channel().config().setAutoRead(false);
            if (memory.tryReserve(actualReadableBytes() - reservedBytes)) {
                reservedBytes = actualReadableBytes();
                ctx.fireUserEventTriggered(NEXT_REQUEST_WAITS);
            } else {
                onOverMemory.run();
                var _ = ctx.close();
            }
        }
    }

    /** The library would read on until it has decoded something. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (isPaused) {
            ctx.fireChannelReadComplete();
        } else {
            super.channelReadComplete(ctx);
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) throws Exception {
        releaseMemory();
        super.handlerRemoved0(ctx);
    }

    private void releaseMemory() {
        memory.release(reservedBytes);
        reservedBytes = 0;
    }
}
