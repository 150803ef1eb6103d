package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.text.internal.PemBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509CertificateHolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The root for browsers that {@code coordctl setup} writes. */
class BrowserRootTest {

    private static final String CLUSTER = "--node 10.0.0.1,10.0.0.2,10.0.0.3 --app orders";

    @TempDir
    Path folder;

    private final CliRunner cli = new CliRunner();

    @Test
    void theRootForBrowsersHasTheKeyOfTheCaAndFollowsTheHosts() throws IOException {
        setup(CLUSTER);
        X509CertificateHolder first = certificate("browser-ca.pem");
        assertThat(first.getSubjectPublicKeyInfo())
                .isEqualTo(certificate("ca.crt").getSubjectPublicKeyInfo());
        assertThat(permitted(first))
                .containsExactly("2: invalid", "7: #0a000001ffffffff", "7: #0a000002ffffffff", "7: #0a000003ffffffff");

        setup("--app billing");
        assertThat(certificate("browser-ca.pem")).isEqualTo(first);

        setup("--alias Console.example");
        assertThat(permitted(certificate("browser-ca.pem")))
                .contains("2: console.example")
                .doesNotContain("2: invalid");
    }

    @Test
    void anOlderFolderGetsTheRootForBrowsersAndNothingElseChanges() throws IOException {
        setup("--node n1.example");
        Files.delete(file("pki/browser-ca.pem"));
        Map<Path, String> before = FolderTexts.of(folder);

        assertThat(cli.run("setup", file("").toString()).status()).isZero();

        assertThat(FolderTexts.of(folder)).containsAllEntriesOf(before).hasSize(before.size() + 1);
        assertThat(permitted(certificate("browser-ca.pem"))).containsExactly("2: n1.example", "7: #00000000ffffffff");
    }

    private X509CertificateHolder certificate(String name) throws IOException {
        return new X509CertificateHolder(
                PemBlock.all(Files.readString(file("pki/" + name))).get(0).bytes());
    }

    private static Stream<String> permitted(X509CertificateHolder root) {
        return Stream.of(NameConstraints.getInstance(
                                root.getExtension(Extension.nameConstraints).getParsedValue())
                        .getPermittedSubtrees())
                .map(subtree -> subtree.getBase().toString());
    }

    private Result setup(String options) {
        return cli.run(Stream.concat(Stream.of("setup", file("").toString()), Stream.of(CliRunner.words(options)))
                .toArray(String[]::new));
    }

    private Path file(String name) {
        return folder.resolve("prod").resolve(name);
    }
}
