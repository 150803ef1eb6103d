package dev.coordinator.server.revision;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevisionSignature;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A revision that a trusted CA has signed.
 *
 * @param signed as it was received
 * @param history never empty
 */
public record VerifiedRevision(ByteString signed, Revision content, RevisionHistory history) {

    /** Enough for about 2,000 callers. */
    public static final int MAX_BYTES = 512 * 1024;

    /** Verifies the signature before it decodes what was signed. */
    public static VerifiedRevision of(ByteString signed, List<X509Certificate> authorities)
            throws RevisionRefusedException {
        if (signed.size() > MAX_BYTES) {
            throw RevisionRefusedException.ofRevision(
                    "a revision has at most " + MAX_BYTES + " bytes, not " + signed.size());
        }
        try {
            SignedRevision envelope = SignedRevision.parseFrom(signed);
            byte[] content = envelope.getRevision().toByteArray();
            byte[] signature = envelope.getSignature().toByteArray();
            if (authorities.stream().noneMatch(ca -> RevisionSignature.isValid(content, signature, ca))) {
                throw RevisionRefusedException.ofRevision("the revision is not signed by a CA that this node trusts."
                        + " The folder belongs to another cluster, or the node has missed a step of --replace-ca");
            }
            Revision revision = Revision.parseFrom(content);
            RevisionHistory history = RevisionHistory.parse(revision.getHistory());
            if (history.entries().isEmpty()) {
                throw RevisionRefusedException.ofRevision("the revision has no number");
            }
            return new VerifiedRevision(signed, revision, history);
        } catch (InvalidProtocolBufferException | IllegalArgumentException damaged) {
            throw RevisionRefusedException.ofRevision("the revision is damaged");
        }
    }

    public int number() {
        return history.number();
    }
}
