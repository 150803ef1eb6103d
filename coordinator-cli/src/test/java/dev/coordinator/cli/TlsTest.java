package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Connections over TLS: where certificates are set, and the errors. */
class TlsTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    @TempDir
    Path folder;

    private final CliRunner cli = new CliRunner();
    private FakeNode node = new FakeNode();

    @BeforeEach
    void nodeUsesTls() throws IOException {
        node.close();
        certs("pki", "--node", "n1=127.0.0.1", "--client", "ops");
        node = serving("pki", "n1");
        cli.at(node);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aUnixDomainSocketNeedsNoCertificates() throws IOException {
        Path socket = folder.resolve("api.sock");
        try (FakeNode here = new FakeNode(socket)) {
            here.answers(PoolServiceGrpc.getListPoolsMethod(), question -> ListPoolsResponse.getDefaultInstance());

            Result result = cli.at(here)
                    .with("COORDCTL_CA", folder.resolve("not-there").toString())
                    .run("pools");

            assertThat(result.status()).as(result.err()).isZero();
        }
    }

    @Test
    void certificatesCanBeSetInOptions() {
        Result result = cli.run(
                "status", "--ca", file("pki/ca.crt"), "--cert", file("pki/ops.crt"), "--key", file("pki/ops.key"));

        assertThat(result.err()).isEmpty();
        assertThat(result.status()).isZero();
    }

    @Test
    void certificatesCanBeSetInTheEnvironment() {
        cli.with("COORDCTL_CA", file("pki/ca.crt"))
                .with("COORDCTL_CERT", file("pki/ops.crt"))
                .with("COORDCTL_KEY", file("pki/ops.key"));

        assertThat(cli.run("status").status()).isZero();
    }

    @Test
    void certificatesCanBeSetInAProfileThatIgnoresTheEnvironment() throws IOException {
        profile("[secure]\nendpoints = " + node.address() + "\nca = ~/pki/ca.crt\ncert = ~/pki/ops.crt\n"
                + "key = ~/pki/ops.key\n[plain]\nendpoints = " + node.address() + "\n");
        cli.withHome(folder).with("COORDCTL_CA", file("pki/ca.crt"));

        assertThat(cli.run("status", "--profile", "secure").status()).isZero();
        assertThat(cli.run("status", "--profile", "plain").status()).isEqualTo(4);
    }

    @Test
    void incompleteTlsOptionsAreRejected() {
        golden.check(2, cli.run("status", "--cert", file("pki/ops.crt")));
        golden.check(2, cli.run("status", "--cert", file("pki/ops.crt"), "--key", file("pki/ops.key")));
        golden.check(2, cli.run("status", "--ca", file("pki/none.crt")));
        golden.check(
                2,
                cli.run(
                        "status",
                        "--ca",
                        file("pki/ca.crt"),
                        "--cert",
                        file("pki/ops.crt"),
                        "--key",
                        file("pki/n1.key")));
    }

    @Test
    void everyTlsErrorHasItsOwnMessage() throws IOException {
        certs("other", "--client", "ops");
        golden.replace("\\(No [^)]*\\)", "(REASON OF THE TLS LIBRARY)");

        golden.check(4, cli.run("pools", "--ca", file("other/ca.crt")));
        golden.check(4, cli.run("pools"));
        golden.check(
                4,
                cli.run(
                        "pools",
                        "--ca",
                        file("pki/ca.crt"),
                        "--endpoints",
                        node.address().replace("127.0.0.1", "localhost")));
        try (FakeNode plain = new FakeNode()) {
            golden.check(4, cli.run("pools", "--ca", file("pki/ca.crt"), "--endpoints", plain.address()));
        }
    }

    @Test
    void certificatesAreListedWithWarningsBeforeTheyExpire() {
        Instant now = ManualTime.START;
        node.answers(
                ClusterServiceGrpc.getStatusMethod(),
                question -> status().addCertificates(certificate("api", now.plus(Duration.ofHours(242))))
                        .addCertificates(certificate("raft", now.minusSeconds(60))
                                .setReloadFailedMs(1)
                                .setReloadFailure("raft.tls.key: n1.key: does not exist"))
                        .addFindings(Finding.newBuilder()
                                .setCheck("certificates")
                                .setSeverity(Severity.SEVERITY_PROBLEM)
                                .setNodeId("n1")
                                .setText("its raft certificate expired; new connections fail"))
                        .build());
        golden.replace("\\d{4}(-\\d\\d){2}T\\d\\d(:\\d\\d){2}", "TIME");

        golden.check(0, cli.run("cluster", "status", "--ca", file("pki/ca.crt")));
        assertThat(cli.run("doctor", "--observe", "1ms", "--ca", file("pki/ca.crt"), "-o", "json")
                        .out())
                .contains("\"check\": \"certificates\"");
    }

    private static StatusResponse.Builder status() {
        return StatusResponse.newBuilder()
                .setClusterId("prod")
                .setNodeId("n1")
                .setRole(NodeRole.NODE_ROLE_LEADER)
                .setLeaderId("n1")
                .setTerm(1)
                .setVersion("1.2.3")
                .addNodes(Node.newBuilder().setNodeId("n1"));
    }

    private static ListenerCertificate.Builder certificate(String listener, Instant notAfter) {
        return ListenerCertificate.newBuilder()
                .setListener(listener)
                .setSubject("CN=n1")
                .addSubjectAltNames("DNS:n1.example")
                .addSubjectAltNames("IP:10.0.0.1")
                .setNotAfterMs(notAfter.toEpochMilli())
                .setLoadedMs(notAfter.minus(Duration.ofDays(400)).toEpochMilli());
    }

    private FakeNode serving(String authority, String name) throws IOException {
        return new FakeNode(TlsServerCredentials.create(
                        folder.resolve(authority + "/" + name + ".crt").toFile(),
                        folder.resolve(authority + "/" + name + ".key").toFile()))
                .answers(ClusterServiceGrpc.getStatusMethod(), question -> status().build());
    }

    /** The JDK checks certificates by the machine's clock, so these are valid from 2000 for a hundred years. */
    private void certs(String authority, String... more) {
        CliRunner issuer = new CliRunner();
        issuer.time().setWallClock(Instant.parse("2000-01-01T00:00:00Z"));
        String[] words = {"certs", file(authority), "--days=36500", "--ca-days=36500"};
        assertThat(issuer.run(ObjectArrays.concat(words, more, String.class)).status())
                .isZero();
    }

    private void profile(String text) throws IOException {
        Path file = folder.resolve(".config/coordctl/config");
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }
}
