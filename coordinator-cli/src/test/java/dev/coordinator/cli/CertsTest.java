package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.text.internal.PemBlock;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An authority and its certificates, created and renewed. */
class CertsTest {

    private static final String ROLE = "urn:coordinator:raft-peer";

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    @TempDir
    Path folder;

    private final CliRunner cli = new CliRunner();

    @Test
    void oneCommandCreatesTheAuthorityNodesAndClients() throws Exception {
        Result result = make("--node", "n1=n1.example,10.0.0.1,::1", "--client", "ops");

        assertThat(result.err()).isEmpty();
        assertThat(result.status()).isZero();
        assertThat(result.out().replace(pki().toString(), "pki")).isEqualTo("""
            Authority pki/ca.crt, valid for 3650 days; keep pki/ca.key off the nodes.
            Node pki/n1.crt for n1.example, 10.0.0.1, ::1, valid for 365 days.
            Client pki/ops.crt, valid for 365 days.
            """);
        X509Certificate authority = read("ca");
        X509Certificate node = read("n1");
        node.verify(authority.getPublicKey());
        read("ops").verify(authority.getPublicKey());
        assertThat(authority.getBasicConstraints()).isZero();
        assertThat(node.getBasicConstraints()).isEqualTo(-1);
        assertThat(node.getSubjectX500Principal().getName()).isEqualTo("CN=n1");
        assertThat(node.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("n1.example", "10.0.0.1", "0:0:0:0:0:0:0:1", ROLE);
        assertThat(Duration.between(ManualTime.START, node.getNotAfter().toInstant()))
                .isEqualTo(Duration.ofDays(365));
        assertThat(Duration.between(ManualTime.START, authority.getNotAfter().toInstant()))
                .isEqualTo(Duration.ofDays(3650));
    }

    @Test
    void aCertificateNamesAHostWithoutItsLastDot() throws Exception {
        assertThat(make("--node", "n1=n1.example.,*.example.org.").status()).isZero();

        assertThat(read("n1").getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("n1.example", "*.example.org", ROLE);
    }

    @Test
    void aClientCertificateCannotBeUsedByANode() throws Exception {
        make("--client", "ops");

        assertThat(read("ops").getSubjectAlternativeNames())
                .as("by which an access file knows it")
                .containsExactly(List.of(6, "urn:coordinator:client:ops"));
        assertThat(read("ops").getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
    }

    @Test
    void onlyTheOwnerCanReadTheKeys() throws IOException {
        make("--node", "n1=localhost");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(pki())))
                .isEqualTo("rwx------");
        for (String file : List.of("ca.crt", "ca.key", "n1.crt", "n1.key")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(pki().resolve(file))))
                    .as(file)
                    .isEqualTo(file.endsWith(".key") ? "rw-------" : "rw-r--r--");
        }
        assertThat(Files.readString(pki().resolve("n1.key"))).startsWith("-----BEGIN PRIVATE KEY-----\n");
    }

    @Test
    void nothingIsReplacedWithoutRenew() throws IOException {
        make("--node", "n1=localhost");
        byte[] before = Files.readAllBytes(pki().resolve("n1.crt"));

        golden.check(1, make("--node", "n2=localhost", "--node", "n1=localhost"));
        assertThat(Files.readAllBytes(pki().resolve("n1.crt"))).isEqualTo(before);
        assertThat(pki().resolve("n2.crt")).doesNotExist();
    }

    @Test
    void renewalKeepsTheAuthorityAndAllNames() throws Exception {
        make("--node", "n1=n1.example,10.0.0.1", "--client", "ops");
        X509Certificate authority = read("ca");
        X509Certificate before = read("n1");

        Result result = make("--renew", "--days", "30");

        assertThat(result.status()).isZero();
        X509Certificate after = read("n1");
        assertThat(read("ca")).isEqualTo(authority);
        after.verify(authority.getPublicKey());
        assertThat(after.getSerialNumber()).isNotEqualTo(before.getSerialNumber());
        assertThat(after.getPublicKey()).isNotEqualTo(before.getPublicKey());
        assertThat(List.copyOf(after.getSubjectAlternativeNames()))
                .isEqualTo(List.copyOf(before.getSubjectAlternativeNames()));
        assertThat(read("ops").getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
        assertThat(Duration.between(ManualTime.START, after.getNotAfter().toInstant()))
                .isEqualTo(Duration.ofDays(30));
    }

    @Test
    void laterCertificatesAreSignedByTheSameAuthority() throws Exception {
        make("--node", "n1=localhost");
        X509Certificate authority = read("ca");

        golden.check(0, make("--node", "n2=localhost"));
        assertThat(read("ca")).isEqualTo(authority);
        read("n2").verify(authority.getPublicKey());
    }

    @Test
    void noCertificateOutlastsItsAuthority() throws Exception {
        assertThat(cli.run("certs", pki().toString(), "--client", "ops", "--ca-days", "10", "--days", "5")
                        .out())
                .contains("valid for 5 days");

        CliRunner.Result renewed = cli.run("certs", pki().toString(), "--renew");

        assertThat(renewed.status()).isZero();
        assertThat(renewed.out()).contains("when the authority ends").doesNotContain("365 days");
        assertThat(first("ops.crt").getNotAfter()).isEqualTo(first("ca.crt").getNotAfter());
    }

    @Test
    void anExpiredAuthorityIssuesNothing() throws Exception {
        writeAuthority("EC", ManualTime.START.minusSeconds(60));

        CliRunner.Result result = cli.run("certs", pki().toString(), "--client", "ops");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("expired at");
        assertThat(pki().resolve("ops.key")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void theKeyOfTheAuthorityMayBeInPkcs1OrSec1(String algorithm) throws Exception {
        writeAuthority(algorithm, ManualTime.START.plusSeconds(3600));

        assertThat(cli.run("certs", pki().toString(), "--client", "ops").status())
                .isZero();

        first("ops.crt").verify(first("ca.crt").getPublicKey());
        Files.copy(pki().resolve("ops.key"), pki().resolve("ca.key"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(cli.run("certs", pki().toString(), "--renew").status())
                .as("with another key")
                .isEqualTo(1);
    }

    @Test
    void renewalWritesThroughLinks() throws Exception {
        cli.run("certs", pki().toString(), "--client", "ops");
        Path real = Files.move(pki().resolve("ops.key"), pki().resolveSibling("real.key"));
        Path link = Files.createSymbolicLink(pki().resolve("ops.key"), real);

        assertThat(cli.run("certs", pki().toString(), "--renew").status()).isZero();

        assertThat(link).isSymbolicLink();
        assertThat(PemFile.keyOf(Files.readString(real), List.of(first("ops.crt"))))
                .isPresent();
    }

    private X509Certificate first(String file) throws IOException {
        return PemFile.certificates(Files.readString(pki().resolve(file))).get(0);
    }

    /** As other tools write it: the key is in PKCS#1 or SEC1. */
    private void writeAuthority(String algorithm, Instant end) throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
        X500Name name = new X500Name("CN=Own");
        byte[] certificate = new JcaX509v3CertificateBuilder(
                        name, BigInteger.ONE, Date.from(Instant.EPOCH), Date.from(end), name, keys.getPublic())
                .build(new JcaContentSignerBuilder(PemFile.signatureAlgorithm(keys.getPublic()))
                        .build(keys.getPrivate()))
                .getEncoded();
        byte[] key = PrivateKeyInfo.getInstance(keys.getPrivate().getEncoded())
                .parsePrivateKey()
                .toASN1Primitive()
                .getEncoded();
        Files.writeString(Files.createDirectories(pki()).resolve("ca.crt"), PemBlock.write("CERTIFICATE", certificate));
        Files.writeString(pki().resolve("ca.key"), PemBlock.write(algorithm + " PRIVATE KEY", key));
    }

    @Test
    void renewalNeedsAnExistingAuthority() throws IOException {
        golden.check(1, make("--renew"));
        assertThat(pki()).doesNotExist();

        make("--client", "ops");
        Files.delete(pki().resolve("ca.key"));
        golden.check(1, make("--renew"));
    }

    @Test
    void jsonListsEveryFile() {
        make("--client", "ops");

        assertThat(make("--node", "n1=localhost", "-o", "json")
                        .out()
                        .replace(pki().toString(), "pki")
                        .replaceAll("\\s", ""))
                .isEqualTo("{\"authority\":\"pki/ca.crt\",\"made\":[{\"name\":\"n1\",\"node\":true,"
                        + "\"hosts\":[\"localhost\"],\"certificate\":\"pki/n1.crt\",\"key\":\"pki/n1.key\"}]}");
    }

    @Test
    void invalidOptionsAreRejectedAndNothingIsCreated() {
        golden.check(2, make());
        golden.check(2, make("--node", "n1"));
        golden.check(2, make("--node", "n1=300.1.1.1"));
        golden.check(2, make("--node", "ca=localhost"));
        golden.check(2, make("--client", "../x"));
        golden.check(2, make("--client", "a", "--client", "a"));
        golden.check(2, make("--client", "a", "--days", "0"));
        assertThat(pki()).doesNotExist();
    }

    private Result make(String... more) {
        String[] words = new String[more.length + 2];
        words[0] = "certs";
        words[1] = pki().toString();
        System.arraycopy(more, 0, words, 2, more.length);
        return cli.run(words);
    }

    private Path pki() {
        return folder.resolve("pki");
    }

    private X509Certificate read(String name) throws Exception {
        try (var in = Files.newInputStream(pki().resolve(name + ".crt"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }
}
