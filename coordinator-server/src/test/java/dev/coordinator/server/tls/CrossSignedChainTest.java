package dev.coordinator.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Collections2;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes with a node whose chain leads to two roots, with both providers of TLS. */
final class CrossSignedChainTest {

    @TempDir
    Path folder;

    private final TestAuthority older = new TestAuthority("Older");
    private final TestAuthority root = new TestAuthority("Root");
    private final TestAuthority middle = root.intermediate("Middle");

    @Test
    void clientsOfBothRootsAcceptACrossSignedChainInAnyOrder() throws Exception {
        assertAcceptedInAnyOrder(
                List.of(root, older), middle.certificate(), root.certificate(), crossSigned(root, older));
    }

    @Test
    void aNewRootMayHaveTheNameOfTheOldOne() throws Exception {
        TestAuthority namesake = new TestAuthority("Root");

        assertAcceptedInAnyOrder(
                List.of(root, namesake), middle.certificate(), root.certificate(), crossSigned(root, namesake));
    }

    @Test
    void anIntermediateMayBeSignedByTwoRoots() throws Exception {
        assertAcceptedInAnyOrder(
                List.of(root, older), middle.certificate(), crossSigned(middle, older), older.certificate());
    }

    @Test
    void twoRootsMaySignEachOther() throws Exception {
        assertAcceptedInAnyOrder(
                List.of(root, older), middle.certificate(), crossSigned(root, older), crossSigned(older, root));
    }

    /** Each client trusts one of the roots. */
    private void assertAcceptedInAnyOrder(List<TestAuthority> roots, String... chain) throws Exception {
        for (List<String> order : Collections2.permutations(List.of(chain))) {
            ListenerTls tls = open(order);
            assertThat(tls.clientContext().isClient()).isTrue();
            for (TestAuthority trusted : roots) {
                for (List<String> protocols : List.of(List.<String>of(), List.of("h2"))) {
                    assertHandshake(tls.serverContext(protocols), trusted);
                }
            }
        }
    }

    private void assertHandshake(SslContext server, TestAuthority trusted) {
        SSLEngine engine = ClientTls.trusting(trusted.writeTo(folder, "client-ca.crt"))
                .context()
                .createSSLEngine("localhost", 1);
        engine.setUseClientMode(true);
        SslHandler client = new SslHandler(engine);
        SslHandler listener = server.newHandler(ByteBufAllocator.DEFAULT);
        client.setHandshakeTimeoutMillis(0);
        listener.setHandshakeTimeoutMillis(0);
        EmbeddedChannel one = new EmbeddedChannel(client);
        EmbeddedChannel other = new EmbeddedChannel(listener);
        while (!one.outboundMessages().isEmpty() || !other.outboundMessages().isEmpty()) {
            deliver(one, other);
            deliver(other, one);
        }
        assertThat(client.handshakeFuture().isSuccess()).isTrue();
        one.finishAndReleaseAll();
        other.finishAndReleaseAll();
    }

    private static void deliver(EmbeddedChannel sender, EmbeddedChannel receiver) {
        while (!sender.outboundMessages().isEmpty()) {
            receiver.writeInbound(sender.<Object>readOutbound());
        }
    }

    private static String crossSigned(TestAuthority subject, TestAuthority issuer) {
        return subject.certifiedBy(issuer, TestAuthority.VALID_FROM, TestAuthority.VALID_TO);
    }

    private ListenerTls open(List<String> chain) throws IOException {
        middle.node("n1").writeTo(folder, "n1");
        Files.writeString(folder.resolve("n1.crt"), String.join("", chain), StandardOpenOption.APPEND);
        return ListenerTls.open(
                new TlsFiles(
                        "api",
                        new ConfiguredFile("api.tls.certificate", folder.resolve("n1.crt")),
                        new ConfiguredFile("api.tls.key", folder.resolve("n1.key")),
                        Optional.empty(),
                        ClientAuth.NONE,
                        Optional.empty()),
                Optional.empty(),
                new ManualTime());
    }
}
