package dev.coordinator.server.revision;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import com.google.protobuf.ByteString;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.text.internal.PemFile;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;

/** Fuzz target for a revision: as it arrives, behind a valid signature, and as an installed access file. */
public final class RevisionsTarget implements FuzzTarget {

    private final TestAuthority authority = new TestAuthority("prod");
    private final List<X509Certificate> trusted = PemFile.certificates(authority.certificate());

    @Override
    public boolean accepts(byte[] input) {
        var _ = RevisionExchange.decode(input);
        try {
            VerifiedRevision.of(ByteString.copyFrom(input), trusted);
            require(false, "a revision is accepted that the CA has not signed");
        } catch (RevisionRefusedException expected) {
            // The key of this target's CA is new, so no input has its signature.
        }
        InstalledAccessRules installed = InstalledAccessRules.parse(new String(input, StandardCharsets.UTF_8));
        ByteString signed = SignedRevision.newBuilder()
                .setRevision(ByteString.copyFrom(input))
                .setSignature(ByteString.copyFrom(authority.signRevision(input)))
                .build()
                .toByteString();
        try {
            VerifiedRevision revision = VerifiedRevision.of(signed, trusted);
            RevisionHistory history = revision.history();
            String rules = revision.content().getAccessRules();
            require(RevisionHistory.parse(history.text()).equals(history), "a history changes when it is written");
            var _ = installed.objection(revision.number(), history, rules, false);
            var _ = installed.changesTo(rules);
            InstalledAccessRules next = InstalledAccessRules.parse(installed.successor(
                    revision.number(),
                    history,
                    rules,
                    new RevokedTokens(revision.content().getRevokedTokensList())));
            require(next.isIn(history) && !next.isEdited(), "a node doesn't recognize the revision that it wrote");
            return true;
        } catch (RevisionRefusedException refused) {
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(Revision.newBuilder()
                .setClusterId("prod")
                .setHistory(RevisionFixture.history("first", "second").text())
                .setAccessRules(RevisionFixture.rules("second"))
                .putNodeCertificates("n1", "certificate")
                .build()
                .toByteArray());
    }
}
