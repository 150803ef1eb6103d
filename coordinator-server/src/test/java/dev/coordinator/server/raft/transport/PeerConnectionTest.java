package dev.coordinator.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.ByteArrayOutputStream;
import java.io.ObjectOutputStream;
import java.io.Serial;
import java.io.Serializable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Each request to a peer ends exactly once, whatever the peer does. */
final class PeerConnectionTest {

    private static final PeerRpcRequest REQUEST = new PeerRpcRequest("c", new byte[] {7});
    private static final long TIMEOUT_MILLIS = 1_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final PeerConnection line = new PeerConnection(channel);

    PeerConnectionTest() {
        channel.freezeTime();
        channel.pipeline().addLast(line);
    }

    @Test
    void responsesAreMatchedToRequestsInAnyOrder() throws Exception {
        CompletableFuture<Object> first = ask();
        CompletableFuture<Object> second = ask();

        response(numberOf(channel.readOutbound()) + 1, PeerRpcResponse.handled(new byte[] {2}));
        assertThat(first).isNotDone();
        assertThat(second).isCompletedWithValueMatching(response -> ((PeerRpcResponse) response).body()[0] == 2);

        response(numberOf(channel.readOutbound()) - 1, PeerRpcResponse.handled(new byte[] {1}));
        assertThat(first).isCompletedWithValueMatching(response -> ((PeerRpcResponse) response).body()[0] == 1);
    }

    @Test
    void requestTimesOutAndALateResponseIsIgnored() throws Exception {
        CompletableFuture<Object> asked = ask();

        channel.advanceTimeBy(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();

        assertThat(asked)
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(InvokeTimeoutException.class);
        response(numberOf(channel.readOutbound()), PeerRpcResponse.rejected());
    }

    @Test
    void requestsEndWithTheConnection() throws Exception {
        CompletableFuture<Object> before = ask();
        var _ = channel.close();
        CompletableFuture<Object> after = ask();

        assertThat(before)
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(RemotingException.class);
        assertThat(after)
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(RemotingException.class);
    }

    @Test
    void responseIsDeserializedOnlyAsTheExpectedType() throws Exception {
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(object)) {
            out.writeObject(new Gadget());
        }
        int before = Gadget.MADE.get();
        CompletableFuture<Object> asked = ask();

        channel.writeInbound(Unpooled.buffer()
                .writeByte(PeerFrameCodec.RESPONSE)
                .writeInt(numberOf(channel.readOutbound()))
                .writeBytes(object.toByteArray()));

        assertThat(asked)
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidProtocolBufferException.class);
        assertThat(Gadget.MADE).hasValue(before);
    }

    @Test
    void silentConnectionIsClosed() {
        channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);
        ByteBuf asked = channel.readOutbound();
        assertThat(asked.getByte(Integer.BYTES)).isEqualTo(PeerFrameCodec.KEEPALIVE);
        asked.release();
        response(PeerFrameCodec.ONE_WAY, PeerRpcResponse.rejected());
        channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);
        assertThat(channel.isOpen()).isTrue();

        channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);

        assertThat(channel.isOpen()).isFalse();
    }

    private CompletableFuture<Object> ask() throws RemotingException {
        CompletableFuture<Object> response = new CompletableFuture<>();
        line.sendRequest(REQUEST, new RecordingReplyCallback(response), TIMEOUT_MILLIS);
        return response;
    }

    private static int numberOf(ByteBuf frame) {
        int number = frame.getInt(Integer.BYTES + 1);
        frame.release();
        return number;
    }

    private void response(int number, PeerRpcResponse response) {
        ByteBuf frame = PeerFrameCodec.encode(channel.alloc(), PeerFrameCodec.RESPONSE, number, response);
        channel.writeInbound(frame.skipBytes(Integer.BYTES));
    }

    /** Counts how often it was deserialized. */
    private static final class Gadget implements Serializable {

        private static final AtomicInteger MADE = new AtomicInteger();

        @Serial
        private static final long serialVersionUID = 1L;

        Gadget() {
            MADE.incrementAndGet();
        }

        @Serial
        private void readObject(java.io.ObjectInputStream in) {
            MADE.incrementAndGet();
        }
    }
}
