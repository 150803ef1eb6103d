package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.net.ListenerLimits.HandshakeFailureListener;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.testing.ManualTime;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FileDescriptorsTest {

    private final List<LimitKind> reached = new ArrayList<>();
    private final ListenerLimits twoDescriptors =
            new ListenerLimits(new MemoryQuota(0), reached::add, HandshakeFailureListener.NONE, new FairQuota(2));

    @Test
    void clientsLeaveAReserve() {
        assertThat(FileDescriptors.connections(1_024, 150, 2)).isEqualTo(606);
        assertThat(FileDescriptors.connections(256, 150, 2)).isEqualTo(64);
    }

    @Test
    void theLimitOfTheUnitOrNoneAllowsTheDefaultConnections() {
        assertThat(FileDescriptors.connections(65_536, 500, 128)).isGreaterThan(40_000);
        assertThat(FileDescriptors.connections(-1, 500, 128)).isEqualTo(Integer.MAX_VALUE);
        assertThat(FileDescriptors.connections(Long.MAX_VALUE, 500, 128)).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void listenersShareTheDescriptorsAndGetThemBack() {
        EmbeddedChannel grpc = listener("grpc");
        EmbeddedChannel http = listener("http");
        EmbeddedChannel first = new EmbeddedChannel();
        assertThat(accepts(grpc, first)).isTrue();
        assertThat(accepts(http, new EmbeddedChannel())).isTrue();

        assertThat(accepts(http, new EmbeddedChannel())).isFalse();
        assertThat(reached).containsExactly(LimitKind.CONNECTIONS);

        first.close().syncUninterruptibly();
        assertThat(accepts(http, new EmbeddedChannel())).isTrue();
    }

    private EmbeddedChannel listener(String protocol) {
        return new EmbeddedChannel(new ConnectionAcceptLimiter(protocol, 100, twoDescriptors, new ManualTime()));
    }

    private static boolean accepts(EmbeddedChannel listener, EmbeddedChannel connection) {
        listener.writeInbound(connection);
        return listener.readInbound() != null;
    }
}
