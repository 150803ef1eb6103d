package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client that sends constantly is read again only after the others. */
final class FairReadHandlerTest {

    private final List<String> events = new ArrayList<>();
    private final EmbeddedChannel connection = new EmbeddedChannel();

    FairReadHandlerTest() {
        connection.config().setAutoRead(false);
        FairReadHandler.install(connection);
        connection.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext ctx) {
                events.add("read");
            }
        });
    }

    @Test
    void afterALongReadOtherConnectionsComeFirst() {
        connection.writeInbound(Unpooled.wrappedBuffer(new byte[4_000]));

        connection.pipeline().read();
        connection.pipeline().read();

        assertThat(events).isEmpty();
        connection.runScheduledPendingTasks();
        assertThat(events).containsExactly("read");
    }

    @Test
    void afterAShortReadTheNextFollowsAtOnce() {
        connection.writeInbound(Unpooled.wrappedBuffer(new byte[100]));

        connection.pipeline().read();

        assertThat(events).containsExactly("read");
    }

    @Test
    void noReadIsLongerThanAFewKibibytes() {
        assertThat(connection
                        .config()
                        .getRecvByteBufAllocator()
                        .newHandle()
                        .allocate(connection.alloc())
                        .capacity())
                .isLessThanOrEqualTo(4 * 1024);
    }
}
