package dev.coordinator.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reload of TLS files: changed files are used once they are complete and valid. */
final class ListenerTlsTest {

    @TempDir
    Path folder;

    private final TestAuthority authority = new TestAuthority("An authority");
    private final ManualTime time = new ManualTime();
    private ListenerTls tls;

    @BeforeEach
    void n1Listens() throws ConfigurationException {
        authority.writeTo(folder, "ca.crt");
        authority.node("n1").writeTo(folder, "n1");
        tls = ListenerTls.open(sources(folder), HostPort.parse("localhost:7401"), time);
    }

    @Test
    void tlsVersionsBefore13AreRejected() {
        SSLEngine server = tls.serverContext(List.of("h2")).newEngine(ByteBufAllocator.DEFAULT);
        SSLEngine client = tls.clientContext().newEngine(ByteBufAllocator.DEFAULT, "localhost", 1);

        // BoringSSL always lists SSLv2Hello, which is no version and has no effect.
        assertThat(server.getEnabledProtocols())
                .filteredOn(name -> !name.equals("SSLv2Hello"))
                .containsExactly("TLSv1.3");
        assertThat(server.getNeedClientAuth()).isTrue();
        assertThat(client.getEnabledProtocols()).containsExactly("TLSv1.3");
        assertThat(client.getSSLParameters().getEndpointIdentificationAlgorithm())
                .isEqualTo("HTTPS");
    }

    @Test
    void newConnectionsUseTheNewCertificate() {
        var context = tls.serverContext(List.of());
        var sessions = context.sessionContext();

        authority.node("n1-renewed").writeTo(folder, "n1");
        time.advance(Duration.ofSeconds(60));
        tls.tick();
        tls.tick();

        assertThat(tls.status().subject()).isEqualTo("CN=n1-renewed");
        assertThat(tls.status().loaded()).isEqualTo(time.instant());
        assertThat(tls.serverContext(List.of())).isSameAs(context);
        assertThat(context.sessionContext()).as("no earlier session is resumed").isNotSameAs(sessions);
    }

    @Test
    void replacedContextOfBoringSslIsFreedWhenItsLastConnectionHasClosed() {
        var context = (ListenerTls.ReloadingSslContext) tls.serverContext(List.of("h2"));
        assertThat(ListenerTls.usesBoringSsl(context)).isTrue();
        SSLEngine connection = context.newEngine(ByteBufAllocator.DEFAULT);

        for (int round = 0; round < 3; round++) {
            time.advance(Duration.ofSeconds(SslContextFactory.SESSION_SECONDS));
            tls.tick();
        }
        assertThat(context.countReplaced()).isOne();

        ReferenceCountUtil.release(connection);
        time.advance(Duration.ofSeconds(SslContextFactory.SESSION_SECONDS));
        tls.tick();
        assertThat(context.countReplaced()).isZero();
    }

    @Test
    void certificateWithoutItsNewKeyIsNotReportedAsAFailure() throws IOException {
        TestAuthority.Leaf renewed = authority.node("n1-renewed");

        Files.writeString(folder.resolve("n1.crt"), renewed.certificate());
        tls.tick();
        Files.writeString(folder.resolve("n1.key"), renewed.key());
        tls.tick();
        assertThat(tls.status().failure()).isEmpty();
        assertThat(tls.status().subject()).isEqualTo("CN=n1");

        tls.tick();
        assertThat(tls.status().subject()).isEqualTo("CN=n1-renewed");
    }

    @Test
    void invalidFilesChangeNothingAndAreReported() throws IOException {
        String before = Files.readString(folder.resolve("n1.crt"));
        Files.writeString(folder.resolve("n1.crt"), "half a fi");
        time.advance(Duration.ofSeconds(60));
        tls.tick();
        tls.tick();

        assertThat(tls.status().subject()).isEqualTo("CN=n1");
        assertThat(tls.status().failure()).hasValueSatisfying(failure -> {
            assertThat(failure.at()).isEqualTo(time.instant());
            assertThat(failure.why())
                    .startsWith("raft.tls.certificate: " + folder.resolve("n1.crt") + ": contains no certificate");
        });

        Files.writeString(folder.resolve("n1.crt"), before);
        tls.tick();
        tls.tick();
        assertThat(tls.status().failure()).isEmpty();
    }

    @Test
    void removedFilesAreReported() throws IOException {
        Files.delete(folder.resolve("ca.crt"));
        tls.tick();
        tls.tick();

        assertThat(tls.status().failure())
                .hasValueSatisfying(failure -> assertThat(failure.why()).endsWith("ca.crt: does not exist"));
    }

    @Test
    void renewalWithoutItsIntermediateIsRejectedUntilThatIsAppended() throws IOException {
        TestAuthority middle = authority.intermediate("Middle");
        middle.node("n1-renewed").writeTo(folder, "n1");
        assertRejected("so the other nodes reject it: no valid certificate there has the name and key of CN=Middle");

        Files.writeString(folder.resolve("n1.crt"), middle.certificate(), StandardOpenOption.APPEND);
        assertLoaded("CN=n1-renewed");
    }

    @Test
    void certificateOfAnotherAuthorityIsRejectedUntilThatIsTrusted() {
        TestAuthority next = new TestAuthority("The next authority");
        next.node("n1-next").writeTo(folder, "n1");
        assertRejected("is not issued by an authority in raft.tls.ca");

        next.writeTo(folder, "ca.crt");
        assertLoaded("CN=n1-next");
    }

    @Test
    void authoritiesThatDoNotTrustTheOwnCertificateAreRejected() {
        new TestAuthority("An authority").writeTo(folder, "ca.crt");

        assertRejected("is not issued by an authority in raft.tls.ca");
    }

    @Test
    void renewalThatLosesTheAddressOfTheNodeIsRejected() {
        authority
                .leaf("n2")
                .names(GeneralName.dNSName, "n2.example")
                .names(GeneralName.uniformResourceIdentifier, CertificateRoles.RAFT_PEER)
                .writeTo(folder, "n1");

        assertRejected("and no longer for localhost, the raft address of this node in cluster.nodes");
    }

    @Test
    void flawWithWhichTheNodeHasStartedIsReportedAndPreventsNoRenewal() throws IOException {
        new TestAuthority("The authority of the others").writeTo(folder, "ca.crt");
        tls = ListenerTls.open(sources(folder), HostPort.parse("another.example:7401"), time);

        authority.node("n1-renewed").writeTo(folder, "n1");

        assertLoaded("CN=n1-renewed");
        assertThat(tls.status().distrust().orElseThrow()).contains("is not issued by an authority in raft.tls.ca");
    }

    private void assertRejected(String why) {
        Instant loaded = tls.status().loaded();
        time.advance(Duration.ofSeconds(1));
        tls.tick();
        tls.tick();
        assertThat(tls.status().loaded()).isEqualTo(loaded);
        assertThat(tls.status().failure().orElseThrow().why()).contains(why);
        assertThat(tls.status().distrust()).isEmpty();
    }

    private void assertLoaded(String subject) {
        tls.tick();
        tls.tick();
        assertThat(tls.status().failure()).isEmpty();
        assertThat(tls.status().subject()).isEqualTo(subject);
    }

    static TlsFiles sources(Path folder) {
        return new TlsFiles(
                "raft",
                new ConfiguredFile("raft.tls.certificate", folder.resolve("n1.crt")),
                new ConfiguredFile("raft.tls.key", folder.resolve("n1.key")),
                Optional.of(new ConfiguredFile("raft.tls.ca", folder.resolve("ca.crt"))),
                ClientAuth.REQUIRED,
                Optional.of(CertificateRoles.RAFT_PEER));
    }
}
