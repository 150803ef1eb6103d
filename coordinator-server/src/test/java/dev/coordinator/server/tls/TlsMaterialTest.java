package dev.coordinator.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Validation of certificates, keys and authorities at the start: each error names the setting and the file. */
final class TlsMaterialTest {

    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path folder;

    private final TestAuthority authority = new TestAuthority("An authority");

    @BeforeEach
    void authorityIsThere() {
        authority.writeTo(folder, "ca.crt");
    }

    @Test
    void validFilesAreLoadedWithTheCompleteChain() throws IOException {
        TestAuthority.Leaf leaf = authority.node("n1").writeTo(folder, "n1");
        Files.writeString(file("n1.crt"), "about n1\n" + leaf.certificate() + authority.certificate());

        TlsMaterial read = read();

        assertThat(read.chain()).hasSize(2);
        assertThat(TlsMaterial.subject(read.certificate())).isEqualTo("CN=n1");
        assertThat(read.authorities()).hasSize(1);
        assertThat(SubjectAlternativeNames.list(read.certificate()))
                .containsExactly("DNS:localhost", "IP:127.0.0.1", "URI:" + CertificateRoles.RAFT_PEER);
    }

    /** Own certificate, intermediate and root in any order, some of them twice or missing, and with a foreign root. */
    @ParameterizedTest
    @ValueSource(strings = {"nir", "nri", "irn", "rin", "ni", "in", "nniirr", "fnir", "n"})
    void certificatesOfAChainMayBeInAnyOrder(String order) throws IOException {
        TestAuthority intermediate = authority.intermediate("Between");
        TestAuthority.Leaf leaf = intermediate.node("n1").writeTo(folder, "n1");
        Map<Character, String> certificates = Map.of(
                'n', Files.readString(file("n1.crt")),
                'i', intermediate.certificate(),
                'r', authority.certificate(),
                'f', new TestAuthority("Foreign").certificate());
        Files.writeString(
                file("n1.crt"),
                order.chars().mapToObj(each -> certificates.get((char) each)).collect(Collectors.joining()));

        assertThat(leaf).isNotNull();
        assertThat(read().chain())
                .extracting(TlsMaterial::subject)
                .containsExactlyElementsOf(Stream.of("n CN=n1", "i CN=Between", "r CN=An authority")
                        .filter(each -> order.indexOf(each.charAt(0)) >= 0)
                        .map(each -> each.substring(2))
                        .toList());
        assertThat(ListenerTls.open(sources(), Optional.empty(), new ManualTime())
                        .serverContext(List.of()))
                .isNotNull();
    }

    @Test
    void certificateOutsideTheChainIsRejected() throws IOException {
        TestAuthority intermediate = authority.intermediate("Between");
        intermediate.node("n1").writeTo(folder, "n1");
        Files.writeString(file("n1.crt"), authority.intermediate("Wrong").certificate(), StandardOpenOption.APPEND);

        assertRejected(
                "raft.tls.certificate: " + file("n1.crt") + ": contains a certificate of CN=Wrong that is not part of"
                        + " the chain; the next one after CN=n1 must be of CN=Between");
    }

    @Test
    void damagedCertificateIsRejected() throws IOException {
        authority.node("n1").writeTo(folder, "n1");
        String cut = authority.certificate().substring(0, 200);
        Files.writeString(file("n1.crt"), cut, StandardOpenOption.APPEND);

        assertRejected(
                "raft.tls.certificate: " + file("n1.crt") + ": is damaged: block 2, CERTIFICATE, has no END line");
    }

    @Test
    void encryptedKeyInTheOlderFormatIsReportedAsEncrypted() throws IOException {
        authority.node("n1").writeTo(folder, "n1");
        Files.writeString(file("n1.key"), """
            -----BEGIN RSA PRIVATE KEY-----
            Proc-Type: 4,ENCRYPTED
            DEK-Info: AES-128-CBC,0123456789ABCDEF0123456789ABCDEF

            AQID
            -----END RSA PRIVATE KEY-----
            """);

        assertRejected("raft.tls.key: " + file("n1.key") + ": is encrypted, and there is no way to give its password");
    }

    @Test
    void byteOrderMarksAreIgnored() throws IOException {
        authority.node("n1").writeTo(folder, "n1");
        Files.writeString(file("n1.crt"), "\uFEFF" + Files.readString(file("n1.crt")));
        Files.writeString(file("n1.key"), "\uFEFF" + Files.readString(file("n1.key")), StandardCharsets.UTF_16LE);

        assertThat(TlsMaterial.subject(read().certificate())).isEqualTo("CN=n1");
    }

    @Test
    void otherKeyAlgorithmsAreSupported() throws IOException {
        authority.node("n1").rsa().writeTo(folder, "n1");

        assertThat(read().key().getAlgorithm()).isEqualTo("RSA");
    }

    /** As cert-manager, Vault and {@code openssl ecparam} write them. The client has a reader of its own. */
    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void keysInPkcs1AndSec1AreRead(String algorithm) throws IOException {
        TestAuthority.Leaf leaf = algorithm.equals("RSA") ? authority.node("n1").rsa() : authority.node("n1");
        leaf.writeTo(folder, "n1");
        String parameters = TestAuthority.pem("EC PARAMETERS", new byte[] {6, 1, 0});
        Files.writeString(file("n1.key"), (parameters + leaf.traditionalKey()).replace("\n", "\r\n"));

        assertThat(Files.readString(file("n1.key"))).contains("BEGIN " + algorithm + " PRIVATE KEY");
        assertThat(read().key().getAlgorithm()).isEqualTo(algorithm);
        ClientTls client = ClientTls.trusting(file("ca.crt")).showing(file("n1.crt"), file("n1.key"));
        assertThat(client.credentials()).isNotNull();

        Files.writeString(
                file("n1.key"),
                (algorithm.equals("RSA") ? authority.node("n2").rsa() : authority.node("n2")).traditionalKey());
        assertRejected("raft.tls.key: " + file("n1.key") + ": is not the key of the certificate");
        assertThatThrownBy(client::credentials).hasMessageContaining("doesn't belong to the certificate");
    }

    @Test
    void missingFileIsNamed() {
        authority.node("n1").writeTo(folder, "n1");

        assertThat(file("n1.key").toFile().delete()).isTrue();

        assertRejected("raft.tls.key: " + file("n1.key") + ": does not exist");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        RSA PRIVATE KEY       | is not a key for the certificate, whose algorithm is EC
        EC PRIVATE KEY        | is not a key for the certificate, whose algorithm is EC
        OPENSSH PRIVATE KEY   | is a key in the format "OPENSSH PRIVATE KEY", which is not supported; convert it
        ENCRYPTED PRIVATE KEY | is encrypted, and there is no way to give its password
        CERTIFICATE           | contains no key; it must be PEM, PKCS#8
        PRIVATE KEY           | is not a key for the certificate, whose algorithm is EC
        """)
    void unusableKeyIsRejectedWithItsKind(String label, String why) throws IOException {
        authority.node("n1").writeTo(folder, "n1");
        Files.writeString(file("n1.key"), TestAuthority.pem(label, new byte[] {1, 2, 3}));

        assertRejected("raft.tls.key: " + file("n1.key") + ": " + why);
    }

    @Test
    void keyOfAnotherCertificateIsRejected() throws IOException {
        authority.node("n1").writeTo(folder, "n1");
        Files.writeString(file("n1.key"), authority.node("n2").key());

        assertRejected("raft.tls.key: " + file("n1.key") + ": is not the key of the certificate in " + file("n1.crt"));
    }

    @Test
    void fileWithoutACertificateIsRejected() throws IOException {
        authority.node("n1").writeTo(folder, "n1");
        Files.writeString(file("n1.crt"), "hello");

        assertRejected("raft.tls.certificate: " + file("n1.crt") + ": contains no certificate; it must be PEM");
    }

    @Test
    void expiredCertificateIsRejected() {
        Instant now = ManualTime.START;
        authority
                .node("n1")
                .valid(now.minus(HOUR.multipliedBy(2)), now.minus(HOUR))
                .writeTo(folder, "n1");

        assertRejected("raft.tls.certificate: " + file("n1.crt") + ": the certificate of CN=n1 expired at ");
    }

    @Test
    void certificateThatIsNotValidYetIsRejected() {
        Instant now = ManualTime.START;
        authority
                .node("n1")
                .valid(now.plus(HOUR), now.plus(HOUR.multipliedBy(2)))
                .writeTo(folder, "n1");

        assertRejected("raft.tls.certificate: " + file("n1.crt") + ": the certificate of CN=n1 is not valid before ");
    }

    @Test
    void certificateWithoutAHostNameIsRejected() {
        authority
                .leaf("localhost")
                .names(GeneralName.uniformResourceIdentifier, CertificateRoles.RAFT_PEER)
                .writeTo(folder, "n1");

        assertRejected("raft.tls.certificate: " + file("n1.crt") + ": has no host or address in its subject");
    }

    @Test
    void certificateWithoutTheNodeRoleIsRejectedAtTheStart() {
        authority.leaf("n1").names(GeneralName.dNSName, "localhost").writeTo(folder, "n1");

        assertRejected("raft.tls.certificate: " + file("n1.crt") + ": is not the certificate of a node: URI:"
                + CertificateRoles.RAFT_PEER);
    }

    @Test
    void certificateMustAllowServerAndClientUse() {
        authority.node("n1").onlyFor(KeyPurposeId.id_kp_clientAuth).writeTo(folder, "n1");
        assertRejected(
                "raft.tls.certificate: " + file("n1.crt") + ": has an extended key usage that excludes TLS servers");

        authority.node("n1").onlyFor(KeyPurposeId.id_kp_serverAuth).writeTo(folder, "n1");
        assertRejected(
                "raft.tls.certificate: " + file("n1.crt") + ": has an extended key usage that excludes TLS clients");
    }

    @Test
    void keyReadableByOtherUsersIsReported() throws IOException {
        authority.node("n1").writeTo(folder, "n1");

        Files.setPosixFilePermissions(file("n1.key"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(BoundedTextFile.isWorldReadable(sources().key().path())).isTrue();

        Files.setPosixFilePermissions(file("n1.key"), PosixFilePermissions.fromString("rw-r-----"));
        assertThat(BoundedTextFile.isWorldReadable(sources().key().path())).isFalse();
    }

    @Test
    void noTextContainsTheKey() throws IOException {
        TestAuthority.Leaf leaf = authority.node("n1").writeTo(folder, "n1");
        String secret = leaf.key().lines().skip(1).findFirst().orElseThrow();

        assertThat(read().toString()).doesNotContain(secret);
    }

    private TlsMaterial read() throws ConfigurationException {
        return TlsMaterial.parse(sources(), new FileReader(), ManualTime.START);
    }

    private void assertRejected(String why) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(this::read)
                .withMessageStartingWith(why);
    }

    private TlsFiles sources() {
        return new TlsFiles(
                "raft",
                new ConfiguredFile("raft.tls.certificate", file("n1.crt")),
                new ConfiguredFile("raft.tls.key", file("n1.key")),
                Optional.of(new ConfiguredFile("raft.tls.ca", file("ca.crt"))),
                ClientAuth.REQUIRED,
                Optional.of(CertificateRoles.RAFT_PEER));
    }

    private Path file(String name) {
        return folder.resolve(name);
    }
}
