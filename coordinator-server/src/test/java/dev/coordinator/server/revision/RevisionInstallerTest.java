package dev.coordinator.server.revision;

import static dev.coordinator.server.revision.RevisionFixture.OPERATOR;
import static dev.coordinator.server.revision.RevisionFixture.history;
import static dev.coordinator.server.revision.RevisionFixture.rules;
import static dev.coordinator.server.revision.RevisionFixture.signed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.revision.v1.PendingFiles;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.revision.RevisionInstaller.OperatorPush;
import dev.coordinator.server.revision.RevisionInstaller.RevisionOutcome;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RevisionInstallerTest {

    @TempDir
    private Path node;

    @TempDir
    private Path scratch;

    private final TestAuthority authority = new TestAuthority("prod");
    private NodeConfiguration configuration;
    private ManagedFiles files;
    private RevisionInstaller installer;
    private String key;

    @BeforeEach
    void install() throws IOException {
        configuration = RevisionFixture.install(node, "n1", authority);
        files = ManagedFiles.of(configuration).orElseThrow();
        installer = newInstaller();
        key = Files.readString(node.resolve("node.key"));
    }

    private RevisionInstaller newInstaller() throws IOException {
        return new RevisionInstaller(configuration, RevocationStore.open(configuration), known -> {}, new ManualTime());
    }

    private Revision.Builder revision(String... tokens) throws IOException {
        return RevisionFixture.revision(node, "n1", tokens);
    }

    private RevisionOutcome push(Revision.Builder revision) throws Exception {
        return push(
                signed(revision, authority),
                RevisionHistory.parse(revision.getHistory()).number(),
                OPERATOR);
    }

    private RevisionOutcome push(ByteString signed, int number, String token) throws Exception {
        return installer.installFromOperator(new OperatorPush("n1", number, signed, key, token, false));
    }

    private void assertRefused(ByteString signed, int number, String message) throws IOException {
        PendingFiles before = files.read();

        assertThatThrownBy(() -> push(signed, number, OPERATOR))
                .isInstanceOf(RevisionRefusedException.class)
                .hasMessageContaining(message);

        assertThat(files.read()).isEqualTo(before);
    }

    /** Puts a new certificate into the revision, and takes its key for the next push. */
    private Revision.Builder withCertificate(Revision.Builder revision, TestAuthority.Leaf leaf) throws IOException {
        leaf.writeTo(scratch, "new");
        key = Files.readString(scratch.resolve("new.key"));
        return revision.putNodeCertificates("n1", Files.readString(scratch.resolve("new.crt")));
    }

    @Test
    void aDescendantIsInstalledAlsoAfterAGapAndMayBeRepeated() throws Exception {
        Revision.Builder third = revision("first", "second", "third");

        assertThat(push(third).changes()).containsExactly("new token for orders");
        assertThat(push(third).changes()).isEmpty();

        assertThat(files.rules().rules()).isEqualTo(rules("third"));
        assertThat(files.rules().isEdited()).isFalse();
    }

    @Test
    void revocationsAreInTheDataDirectoryWhenAPushIsConfirmed() throws Exception {
        String neverInstalled = "0123456789ab";

        push(revision("first", "second").addRevokedTokens(neverInstalled));

        assertThat(RevocationStore.read(node.resolve("data")).tokens().ids())
                .containsExactlyInAnyOrder(
                        neverInstalled, RevisionFixture.hash("first").substring(0, 12));
        assertThat(installer.revocations().forBackup().callers())
                .containsEntry(RevisionFixture.hash("second").substring(0, 12), "orders")
                .hasSize(2);
    }

    @Test
    void aNodeDoesNotStartWithDamagedRevocations() throws Exception {
        push(revision("first", "second"));
        Path file = node.resolve("data/revoked-tokens");
        Files.writeString(file, Files.readString(file).substring(13));

        assertThatThrownBy(this::newInstaller).hasMessageContaining("is damaged. Copy it from another node");
    }

    @Test
    void callersAreFoundHoweverTheRulesAreWritten() throws Exception {
        String flowStyle =
                """
                principals:
                  - {tokens: [{hash: 'SHA256:%s'}], name: admin}   # hash: sha256:%s
                grants: [{may: [administer], pools: ['*'], to: [admin]}]
                """.formatted(RevisionFixture.hash(OPERATOR).toUpperCase(Locale.ROOT), RevisionFixture.hash("first"));

        assertThat(push(revision("first", "second").setAccessRules(flowStyle)).changes())
                .containsExactly("removed orders");

        assertThat(files.rules().revoked())
                .containsExactly(RevisionFixture.hash("first").substring(0, 12));
    }

    @Test
    void aDryRunChangesNothing() throws Exception {
        PendingFiles before = files.read();
        ByteString second = signed(revision("first", "second"), authority);

        assertThat(installer
                        .installFromOperator(new OperatorPush("n1", 2, second, key, OPERATOR, true))
                        .changes())
                .isNotEmpty();

        assertThat(files.read()).isEqualTo(before);
    }

    @Test
    void aWrongSignatureOrAnotherClustersRevisionIsRefused() throws Exception {
        ByteString genuine = signed(revision("first", "second"), authority);
        ByteString altered = SignedRevision.parseFrom(genuine).toBuilder()
                .setRevision(revision("first", "other").build().toByteString())
                .build()
                .toByteString();

        assertRefused(altered, 2, "not signed by a CA");
        assertRefused(signed(revision("first", "second"), new TestAuthority("prod")), 2, "not signed by a CA");
        assertRefused(signed(revision("first", "second").setClusterId("test"), authority), 2, "is for cluster test");
        assertRefused(genuine.substring(0, genuine.size() / 2), 2, "is damaged");
        assertRefused(genuine, 3, "names another revision");
        assertRefused(ByteString.copyFrom(new byte[VerifiedRevision.MAX_BYTES + 1]), 2, "at most 524288 bytes");
    }

    @Test
    void aReplayedRevisionOrOneOfASecondCopyIsRefused() throws Exception {
        ByteString second = signed(revision("first", "second"), authority);
        push(revision("first", "second", "third"));

        assertRefused(second, 2, "is older");
        assertRefused(signed(revision("first", "second", "other"), authority), 3, "doesn't descend");
        assertRefused(signed(revision("first", "x", "y", "z"), authority), 4, "doesn't descend");
        assertRefused(signed(revision("first", "second", "third", "first"), authority), 4, "was revoked");
    }

    @Test
    void aRevisionThatLocksOutTheOperatorOrTheNodeIsRefused() throws Exception {
        ByteString second = signed(revision("first", "second"), authority);
        assertThatThrownBy(() -> push(second, 2, "second")).hasMessageContaining("lock out the operator");
        assertRefused(signed(revision("first", "second").setAccessRules("grants: 1"), authority), 2, "invalid access");
        assertRefused(signed(revision("first", "second").clearNodeCertificates(), authority), 2, "lock out this node");

        TestAuthority.Leaf elsewhere = authority
                .leaf("n1")
                .names(GeneralName.iPAddress, "10.0.0.9")
                .names(GeneralName.uniformResourceIdentifier, "urn:coordinator:raft-peer");
        assertRefused(signed(withCertificate(revision("first", "second"), elsewhere), authority), 2, "127.0.0.1");
    }

    @Test
    void aCaIsReplacedOnlyStepByStep() throws Exception {
        TestAuthority next = new TestAuthority("next");
        String newCa = Files.readString(next.writeTo(scratch, "ca.crt"));
        String both = Files.readString(node.resolve("ca.crt")) + newCa;
        String oldKey = key;
        Revision.Builder early = withCertificate(revision("first", "first").setCaCertificates(both), next.node("n1"));
        assertRefused(signed(early, authority), 2, "lock out this node");

        key = oldKey;
        assertThat(push(revision("first", "first").setCaCertificates(both)).needsAllNodes())
                .isFalse();
        Revision.Builder switched = withCertificate(revision("first", "first", "first"), next.node("n1"));
        assertRefused(signed(switched.clone().setCaCertificates(newCa), next), 3, "lock out this node");
        assertThat(push(signed(switched, next), 3, OPERATOR).needsAllNodes()).isTrue();
        push(revision("first", "first", "first", "first").setCaCertificates(newCa));

        assertRefused(signed(revision("first", "first", "first", "first", "x"), authority), 5, "not signed by a CA");
    }

    @Test
    void aRevisionFromAnotherNodeRevokesItsTokenAlsoIfItsKeyIsMissing() throws Exception {
        PendingFiles before = files.read();
        Revision.Builder renewed = withCertificate(revision("first", "second"), authority.node("n1"));

        installer.installFromNode(signed(renewed, authority));

        assertThat(files.rules().rules()).isEqualTo(rules("second"));
        assertThat(files.read().getCertificate()).isEqualTo(before.getCertificate());
        assertThat(push(renewed).changes()).singleElement().asString().startsWith("new certificate");
    }

    @Test
    void editedOrHandWrittenRulesAreNeverReplaced() throws Exception {
        ByteString second = signed(revision("first", "second"), authority);

        Files.writeString(files.access(), "open: [health]\n", StandardOpenOption.APPEND);
        assertRefused(second, 2, "was edited");
        Files.writeString(files.access(), rules("first"));
        assertRefused(second, 2, "was not installed from a node file");
    }

    @Test
    void aNodeThatRelease110HasInstalledTakesADescendantOfItsRules() throws Exception {
        String heading =
                "# Installed from a node file: revision 1, checksum " + RevisionHistory.checksum(rules("first")) + "\n";
        Files.writeString(files.access(), heading + rules("first"));

        assertRefused(signed(revision("other", "second"), authority), 2, "doesn't descend");
        RevisionHistory beginsLater =
                new RevisionHistory(history("first", "second").entries().subList(1, 2));
        assertRefused(
                signed(revision("first", "second").setHistory(beginsLater.text()), authority), 2, "can't be compared");

        assertThat(push(revision("first", "second")).previous()).isOne();
    }

    @Test
    void aCrashAtAnyPointOfTheWriteEndsWithAllNewFiles() throws Exception {
        PendingFiles old = files.read();
        push(withCertificate(revision("first", "second"), authority.node("n1")));
        PendingFiles next = files.read();
        List<String> names = List.of("access.yaml", "ca.crt", "node.key", "node.crt");
        List<String> before = texts(old);
        List<String> after = texts(next);

        for (int torn = 0; torn <= names.size(); torn++) {
            files.begin(next);
            Files.delete(node.resolve("data/revision"));
            for (int file = 0; file < names.size(); file++) {
                String half =
                        after.get(file).substring(0, 100) + before.get(file).substring(100);
                Files.writeString(
                        node.resolve(names.get(file)),
                        file < torn ? after.get(file) : file == torn ? half : before.get(file));
            }
            assertThat(files.rules().revision()).isEqualTo(2);

            newInstaller().finishInterrupted();

            assertThat(files.read()).isEqualTo(next);
            assertThat(files.hasPending()).isFalse();
        }
    }

    private static List<String> texts(PendingFiles all) {
        return List.of(all.getAccessFile(), all.getCaCertificates(), all.getPrivateKey(), all.getCertificate());
    }
}
