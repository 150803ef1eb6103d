package dev.coordinator.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.tls.ListenerTls.CertificateStatus;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Chain of n1, an intermediate and a root. An older root has cross-signed that root. */
final class CertificateChainTest {

    @TempDir
    Path folder;

    private final Instant now = ManualTime.START;
    private final TestAuthority older = new TestAuthority("Older");
    private final TestAuthority root = new TestAuthority("Root");
    private final TestAuthority middle = root.intermediate("Middle");
    private final TestAuthority.Leaf leaf = middle.node("n1").valid(day(-1), day(300));
    private final String rootCertificate = until(3000, root, root);
    private final String middleCertificate = until(1000, middle, root);

    @Test
    void theEarliestEndInTheChainCounts() throws IOException {
        CertificateStatus status = open(rootCertificate, until(3, middle, root)).status();

        assertThat(status.notAfter()).isEqualTo(day(300));
        assertThat(status.earliest(CertificateEnd::notAfter)).isEqualTo(day(3));
        assertThat(status.earliest(CertificateEnd::warnFrom)).isEqualTo(day(-27));
    }

    @ParameterizedTest
    @CsvSource({"24, 6", "2160, 540", "2880, 720", "8760, 720"})
    void aShortLivedCertificateNeedsAttentionInItsLastQuarter(long lifetimeHours, long warningHours) {
        CertificateEnd end = new CertificateEnd(
                CertificateEnd.CertificateUse.OWN, "CN=n1", now.minus(Duration.ofHours(lifetimeHours)), now);

        assertThat(end.warnFrom()).isEqualTo(now.minus(Duration.ofHours(warningHours)));
    }

    @Test
    void anExpiredCrossSignedRootIsLeftOut() throws IOException {
        String crossed = until(-10, root, older);

        for (String trusted : List.of(rootCertificate, "")) {
            assertThat(open(trusted, crossed, middleCertificate, until(-10, older, older))
                            .status()
                            .earliest(CertificateEnd::notAfter))
                    .isEqualTo(day(300));
        }
    }

    @Test
    void aCrossSignedRootThatEndsSoonDoesNotCountIfTheRootIsTrusted() throws IOException {
        assertThat(open(rootCertificate, middleCertificate, until(3, root, older))
                        .status()
                        .earliest(CertificateEnd::notAfter))
                .isEqualTo(day(300));
    }

    @ParameterizedTest
    @ValueSource(ints = {-10, 3})
    void theRenewedIntermediateIsUsedInAnyOrder(int endOfOld) throws IOException {
        String old = until(endOfOld, middle, root);

        for (ListenerTls tls : List.of(open("", old, middleCertificate), open("", middleCertificate, old))) {
            assertThat(tls.status().ends()).extracting(CertificateEnd::notAfter).containsExactly(day(300), day(1000));
        }
    }

    @Test
    void anExpiredCertificateThatIsNeededIsRejected() {
        assertThatThrownBy(() -> open("", until(-10, middle, root))).hasMessageContaining("CN=Middle expired at");
        assertThatThrownBy(() -> open(until(3000, older, older), middleCertificate, until(-10, root, older)))
                .hasMessageContaining("CN=Root expired at");
    }

    @Test
    void expiredAndRenewedAuthoritiesAreSpares() throws IOException {
        String trusted = until(-10, older, older) + until(3, root, root) + rootCertificate;

        assertThat(open(trusted, middleCertificate).status().authoritiesNotAfter())
                .contains(day(3000));
    }

    @Test
    void theExpiredAuthorityOfTheOwnCertificateIsNoSpare() throws IOException {
        ListenerTls tls = open(until(-10, root, root) + until(3000, older, older), middleCertificate);

        assertThat(tls.status().authoritiesNotAfter()).contains(day(-10));
        assertThat(tls.findDistrust()).isPresent();
    }

    @Test
    void theCertificateIsVerifiedAgainstTheAuthorities() throws IOException {
        assertThat(open(rootCertificate, middleCertificate).findDistrust()).isEmpty();
        assertThat(open(middleCertificate).findDistrust()).isEmpty();

        assertThat(open(rootCertificate).findDistrust().orElseThrow()).contains("CN=Middle, the issuer of CN=n1");
        assertThat(open(new TestAuthority("Root").certificate(), middleCertificate)
                        .findDistrust()
                        .orElseThrow())
                .contains("is not issued by an authority in raft.tls.ca");
        assertThat(open(rootCertificate, root.intermediate("Middle").certificate())
                        .findDistrust())
                .as("an intermediate of the same name with another key")
                .isPresent();
    }

    @Test
    void theChainOfAClientEndsWithTheFirstCertificateThatItNeeds() throws IOException {
        ListenerTls tls = open(rootCertificate, middleCertificate);
        String ending = until(3, middle, root);

        assertThat(endOfClient(tls, middleCertificate)).isEqualTo(day(300));
        assertThat(endOfClient(tls, ending)).isEqualTo(day(3));
        assertThat(endOfClient(tls, ending, until(30, middle, root)))
                .as("a renewed intermediate")
                .isEqualTo(day(30));
        assertThat(endOfClient(tls, middleCertificate, until(-10, root, older)))
                .as("an expired cross-signed root")
                .isEqualTo(day(300));
        assertThat(endOfClient(tls, ending, until(1000, middle, new TestAuthority("Root"))))
                .as("a copy that no trusted authority has signed")
                .isEqualTo(day(3));
    }

    private Instant endOfClient(ListenerTls tls, String... intermediates) {
        return tls.endOfClientChain(PemFile.certificates(leaf.certificate() + String.join("", intermediates)));
    }

    private Instant day(int number) {
        return now.plus(Duration.ofDays(number));
    }

    private String until(int day, TestAuthority subject, TestAuthority issuer) {
        return subject.certifiedBy(issuer, day(-400), day(day));
    }

    /** @param trusted the authorities; empty: a listener without any */
    private ListenerTls open(String trusted, String... chain) throws IOException {
        leaf.writeTo(folder, "n1");
        Path certificate =
                Files.writeString(folder.resolve("n1.crt"), String.join("", chain), StandardOpenOption.APPEND);
        Path authorities = Files.writeString(folder.resolve("ca.crt"), trusted);
        return ListenerTls.open(
                new TlsFiles(
                        "raft",
                        new ConfiguredFile("raft.tls.certificate", certificate),
                        new ConfiguredFile("raft.tls.key", folder.resolve("n1.key")),
                        Optional.of(new ConfiguredFile("raft.tls.ca", authorities))
                                .filter(file -> !trusted.isEmpty()),
                        NodeConfiguration.ClientAuth.NONE,
                        Optional.of(CertificateRoles.RAFT_PEER).filter(role -> !trusted.isEmpty())),
                Optional.empty(),
                new ManualTime());
    }
}
