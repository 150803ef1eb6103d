package dev.coordinator.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.raft.transport.PeerAuthHandler.PeerVerdict;
import dev.coordinator.server.tls.CertificateRoles;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.GeneralName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The check of the called host's name, also for names that Java's own check rejects. */
final class PeerClientTlsTest {

    private static final int ROUND_TRIPS = 5;

    @TempDir
    Path folder;

    private final ManualTime time = new ManualTime();
    private final TestAuthority authority = new TestAuthority("An authority");

    @ParameterizedTest
    @CsvSource({
        "n1.example, n1.example, true",
        "n1.example, n2.example, false",
        "db_node_1, db_node_1, true",
        "db_node_1.example., db_node_1.example, true",
        "db_node_1.example, *.example, true",
        "n1-.example, n1-.example, true",
        "db_node_1, db_node_2, false",
    })
    void nodeIsAcceptedOnlyWithACertificateOfTheAuthorityForTheCalledHost(String called, String named, boolean matches)
            throws Exception {
        authority.writeTo(folder, "ca.crt");
        ListenerTls own = tls(authority, "caller");
        ListenerTls ofAuthority = tls(authority, named);
        ListenerTls ofStranger = tls(new TestAuthority("An authority"), named);

        for (boolean withBoringSsl : List.of(true, false)) {
            assertThat(accepts(own, called, ofAuthority, withBoringSsl)).isEqualTo(matches);
            assertThat(accepts(own, called, ofStranger, withBoringSsl)).isFalse();
        }
    }

    private boolean accepts(ListenerTls own, String called, ListenerTls other, boolean withBoringSsl) {
        EmbeddedChannel server = new EmbeddedChannel(
                other.serverContext(List.of()).newHandler(ByteBufAllocator.DEFAULT), new IgnoredFailures());
        EmbeddedChannel client = new EmbeddedChannel() {
            @Override
            protected @Nullable SocketAddress remoteAddress0() {
                return null; // As before a connection is established.
            }
        };
        new PeerClientTls(own, withBoringSsl, time).addTo(client.pipeline(), new Endpoint(called, 7401), true);
        client.pipeline().addLast(new IgnoredFailures());
        for (int trip = 0; trip < ROUND_TRIPS; trip++) {
            deliver(client, server);
            deliver(server, client);
        }
        assertThat(PeerAuthHandler.verdict(client)).isDone();
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
        return PeerAuthHandler.verdict(client).join() == PeerVerdict.ACCEPTED;
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        while (to.isOpen() && !from.outboundMessages().isEmpty()) {
            to.writeInbound(from.outboundMessages().remove());
        }
    }

    private ListenerTls tls(TestAuthority issuer, String host) throws ConfigurationException {
        issuer.leaf("node")
                .names(GeneralName.dNSName, host)
                .names(GeneralName.uniformResourceIdentifier, CertificateRoles.RAFT_PEER)
                .writeTo(folder, "node");
        return ListenerTls.open(
                new TlsFiles(
                        "raft",
                        new ConfiguredFile("raft.tls.certificate", folder.resolve("node.crt")),
                        new ConfiguredFile("raft.tls.key", folder.resolve("node.key")),
                        Optional.of(new ConfiguredFile("raft.tls.ca", folder.resolve("ca.crt"))),
                        ClientAuth.REQUIRED,
                        Optional.of(CertificateRoles.RAFT_PEER)),
                Optional.empty(),
                time);
    }

    /** The verdict tells the result of a failed handshake. */
    private static final class IgnoredFailures extends ChannelInboundHandlerAdapter {

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {}
    }
}
