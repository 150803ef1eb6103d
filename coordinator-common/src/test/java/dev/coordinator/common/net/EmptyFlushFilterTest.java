package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class EmptyFlushFilterTest {

    private int flushes;

    private final EmbeddedChannel channel = new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext context) {
                    flushes++;
                    context.flush();
                }
            },
            new EmptyFlushFilter());

    @Test
    void onlyAFlushAfterAWritePasses() {
        channel.flush();
        var _ = channel.write("first");
        channel.flush().flush();

        assertThat(channel.outboundMessages()).containsExactly("first");
        assertThat(flushes).isOne();
    }

    @Test
    void whatIsWrittenDuringAFlushIsFlushedToo() {
        var _ = channel.write("first").addListener(sent -> {
            var _ = channel.writeAndFlush("second");
        });
        channel.flush();

        assertThat(channel.outboundMessages()).containsExactly("first", "second");
    }
}
