package dev.coordinator.server.raft.transport;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.raft.JRaftProcessSetup;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.util.List;
import java.util.Optional;

/** Fuzz target for frames at the raft port, as requests and as responses. */
public final class FramesTarget implements FuzzTarget {

    public FramesTarget() {
        JRaftProcessSetup.prepare("frames");
    }

    @Override
    public boolean accepts(byte[] input) {
        EmbeddedChannel connection = new EmbeddedChannel(PeerFrameCodec.decoder());
        boolean taken = false;
        try {
            connection.writeInbound(Unpooled.wrappedBuffer(input));
            for (ByteBuf frame = connection.readInbound(); frame != null; frame = connection.readInbound()) {
                taken |= reads(frame);
                frame.release();
            }
        } catch (DecoderException refused) {
            // The connection is closed.
        }
        connection.finishAndReleaseAll();
        return taken;
    }

    private static boolean reads(ByteBuf frame) {
        if (frame.readableBytes() < 1 + Integer.BYTES) {
            return false;
        }
        byte kind = frame.readByte();
        frame.skipBytes(Integer.BYTES);
        Optional<PeerRpc> exchange = PeerRpc.ofNumber(kind);
        boolean request = exchange.isPresent() && readsRequest(exchange.get(), frame);
        boolean response = false;
        for (PeerRpc each : PeerRpc.values()) {
            response |= kind == PeerFrameCodec.RESPONSE && readsResponse(each, frame);
        }
        return request || response;
    }

    private static boolean readsRequest(PeerRpc exchange, ByteBuf frame) {
        try {
            Object read = exchange.parseRequest(frame.nioBuffer());
            require(PeerRpc.ofRequest(read.getClass().getName()) == exchange, "another request was read");
            return true;
        } catch (InvalidProtocolBufferException refused) {
            return false;
        }
    }

    private static boolean readsResponse(PeerRpc exchange, ByteBuf frame) {
        try {
            exchange.parseResponse(frame.nioBuffer());
            return true;
        } catch (InvalidProtocolBufferException refused) {
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                frame(PeerRpc.MESSAGE.number(), new PeerRpcRequest("c1", new byte[] {1, 2, 3})),
                frame(PeerFrameCodec.RESPONSE, PeerRpcResponse.handled(new byte[] {4, 5})),
                frame(
                        PeerFrameCodec.RESPONSE,
                        AppendEntriesResponse.newBuilder()
                                .setTerm(3)
                                .setSuccess(true)
                                .setLastLogIndex(7)
                                .build()),
                frame(
                        PeerRpc.REQUEST_VOTE.number(),
                        RequestVoteRequest.newBuilder()
                                .setGroupId("g")
                                .setServerId("n1:1")
                                .setPeerId("n2:1")
                                .setTerm(3)
                                .setLastLogIndex(2)
                                .setLastLogTerm(1)
                                .setPreVote(true)
                                .build()));
    }

    private static byte[] frame(byte kind, Object message) {
        ByteBuf frame = PeerFrameCodec.encode(ByteBufAllocator.DEFAULT, kind, 1, message);
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return bytes;
    }
}
