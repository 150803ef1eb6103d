package dev.coordinator.server.revision;

import static dev.coordinator.server.revision.RevisionRefusedException.ofNode;
import static dev.coordinator.server.revision.RevisionRefusedException.ofRevision;

import com.google.protobuf.ByteString;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.revision.v1.PendingFiles;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.server.auth.ProposedRules;
import dev.coordinator.server.auth.TokenRevocations;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.tls.ProposedCertificate;
import dev.coordinator.server.tls.SubjectAlternativeNames;
import dev.coordinator.text.internal.PemFile;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a signed revision, and replaces this node's files with it. For one thread, which may wait for a disk.
 *
 * <p>A revision that comes with this node's key is installed completely or not at all. Of any other, the access rules are
 * always installed, and the certificates as far as they work here: it may lack this node's new key, and a caller must not
 * stay locked out because of that.
 *
 * <p>It writes the same files as {@code install}. After a crash, the node completes them before it reads them.
 */
public final class RevisionInstaller {

    private static final Logger LOG = LoggerFactory.getLogger(RevisionInstaller.class);

    private static final String NOT_INSTALLED = "this node was not installed from a node file of `coordctl setup`";

    private final Optional<ManagedFiles> managed;
    private final String clusterId;
    private final String node;
    private final HostPort address;
    private final RevocationStore revocations;
    private final Consumer<TokenRevocations> reload;
    private final Time time;
    private TokenRevocations enforced;
    private boolean isFailureLogged;
    private int writes;

    /**
     * What the operator sends beside the revision.
     *
     * @param privateKey empty if the operator's folder doesn't have this node
     * @param operatorToken must still administer the cluster afterwards
     */
    public record OperatorPush(
            String node, int revision, ByteString signed, String privateKey, String operatorToken, boolean isDryRun) {

        /** Omits the key and the token. */
        @Override
        public String toString() {
            return "OperatorPush[revision " + revision + "]";
        }
    }

    /**
     * What a revision changes.
     *
     * @param changes for people
     * @param needsAllNodes whether a node that misses it may be unable to connect to this one
     */
    public record RevisionOutcome(
            int previous,
            int revision,
            String author,
            List<String> changes,
            boolean needsAllNodes,
            boolean changesCertificate,
            boolean changesKeyOrNames) {

        boolean isChange() {
            return previous != revision || !changes.isEmpty();
        }
    }

    /**
     * Creates an installer. What the store knows now must be in force already.
     *
     * @param reload puts changed files and these revocations in force before it returns
     */
    public RevisionInstaller(
            NodeConfiguration configuration,
            RevocationStore revocations,
            Consumer<TokenRevocations> reload,
            Time time) {
        this.revocations = revocations;
        this.enforced = revocations.known();
        this.managed = ManagedFiles.of(configuration);
        this.clusterId = configuration.cluster().id();
        this.node = configuration.node().id();
        this.address = configuration.self().raft();
        this.reload = reload;
        this.time = time;
    }

    /** Writes the files of a revision that a crash or a full disk has interrupted. Call it before they are first read. */
    public void finishInterrupted() {
        if (managed.filter(ManagedFiles::hasPending).isEmpty()) {
            return;
        }
        try (var _ = managed.get().lock()) {
            managed.get().finish();
            isFailureLogged = false;
            writes++;
            LOG.info(
                    "event=revision-finished revision={}", managed.get().rules().revision());
        } catch (IOException failed) {
            if (!isFailureLogged) {
                isFailureLogged = true;
                LOG.error("event=revision-not-written why=\"{}\"", failed.toString());
            }
        }
    }

    /**
     * Returns when the revision is in force.
     *
     * @throws IOException if a file can't be read or written; the node may still install the revision later
     */
    public RevisionOutcome installFromOperator(OperatorPush push) throws RevisionRefusedException, IOException {
        if (!push.node().equals(node)) {
            throw ofNode("node " + node + " responds at this address");
        }
        return install(push.signed(), Optional.of(push), false);
    }

    /** The revision may have a token that was revoked since. The {@link RevocationStore} keeps that one from working. */
    RevisionOutcome installFromNode(ByteString signed) throws RevisionRefusedException, IOException {
        return install(signed, Optional.empty(), false);
    }

    RevocationStore revocations() {
        return revocations;
    }

    /** Puts new revocations in force, also if they can't be stored. */
    void enforceRevocations() throws IOException {
        try {
            revocations.store();
        } finally {
            if (!revocations.known().equals(enforced)) {
                putInForce();
            }
        }
    }

    private void putInForce() {
        enforced = revocations.known();
        reload.accept(enforced);
    }

    /** Whether this node is on a new machine, and its revision was not yet compared with that of the others. */
    boolean isUnconfirmed() {
        return managed.filter(ManagedFiles::isUnconfirmed).isPresent();
    }

    void confirm() throws IOException {
        managed.orElseThrow().confirm();
    }

    /**
     * For an unconfirmed node: installs the cluster's revision if the node's file is from a copy of the folder that has
     * missed it. Empty if it hasn't.
     */
    Optional<RevisionOutcome> installIfMissed(ByteString signed) throws RevisionRefusedException, IOException {
        ManagedFiles files = managed.orElseThrow();
        VerifiedRevision offered =
                VerifiedRevision.of(signed, certificates(files.read().getCaCertificates()));
        return files.unconfirmedHistory().hasMissed(offered.history())
                ? Optional.of(install(signed, Optional.empty(), true))
                : Optional.empty();
    }

    private RevisionOutcome install(ByteString signed, Optional<OperatorPush> push, boolean wasMissed)
            throws RevisionRefusedException, IOException {
        ManagedFiles files = managed.orElseThrow(() -> ofNode(NOT_INSTALLED));
        if (files.rules().revision() == 0) {
            throw ofNode(NOT_INSTALLED);
        }
        try (var _ = files.lock()) {
            files.finish();
            PendingFiles now = files.read();
            InstalledAccessRules rules = InstalledAccessRules.parse(now.getAccessFile());
            VerifiedRevision revision = VerifiedRevision.of(signed, certificates(now.getCaCertificates()));
            String newRules = revision.content().getAccessRules();
            RevokedTokens ofFolder = new RevokedTokens(revision.content().getRevokedTokensList());
            revocations.readAccessFile();
            requireAcceptable(revision, newRules, rules, files, push, wasMissed && files.isUnconfirmed());
            // A file that has missed a revision is no ancestor of it, so a token that only the file has is not revoked.
            InstalledAccessRules ancestor = wasMissed ? rules.withoutCallers() : rules;
            Optional<String> key = push.map(OperatorPush::privateKey).filter(given -> !given.isEmpty());
            PendingFiles next = withCertificates(revision.content(), now, files, key).toBuilder()
                    .setAccessFile(ancestor.successor(revision.number(), revision.history(), newRules, ofFolder))
                    .setSignedRevision(signed)
                    .build();
            requireChangeable(rules, files);
            RevisionOutcome outcome = outcome(revision, rules.changesTo(newRules), rules, now, next);
            if (push.filter(OperatorPush::isDryRun).isEmpty()) {
                if (!next.equals(now)) {
                    files.begin(next);
                    files.finish();
                    writes++;
                }
                // What a single node has passed on may be older than a change by install.
                if (push.isPresent() || wasMissed) {
                    files.confirm();
                }
                revocations.add(ofFolder.ids());
                try {
                    revocations.readAccessFile();
                    if (push.isPresent()) {
                        revocations.adoptAccessFile();
                    }
                    revocations.store();
                } finally {
                    putInForce();
                }
                if (outcome.isChange()) {
                    LOG.info(
                            "event=revision-installed revision={} previous={} from={} changes=\"{}\"",
                            outcome.revision(),
                            outcome.previous(),
                            push.isPresent() ? "operator" : "node",
                            String.join(", ", outcome.changes()));
                }
            }
            return outcome;
        }
    }

    private void requireAcceptable(
            VerifiedRevision revision,
            String newRules,
            InstalledAccessRules rules,
            ManagedFiles files,
            Optional<OperatorPush> push,
            boolean wasMissed)
            throws RevisionRefusedException {
        Revision content = revision.content();
        if (push.filter(given -> given.revision() != revision.number()).isPresent()) {
            throw ofRevision("the request names another revision than it contains");
        }
        if (!content.getClusterId().equals(clusterId)) {
            throw ofRevision(
                    "the revision is for cluster " + content.getClusterId() + ", and this is cluster " + clusterId
                            + ". If it was restored, run: coordctl setup DIR --cluster-id " + clusterId + " --push");
        }
        Optional<String> objection =
                wasMissed ? Optional.empty() : rules.objection(revision.number(), revision.history(), newRules, false);
        if (objection.isEmpty() && push.isPresent()) {
            objection = InstalledAccessRules.objectionToTokens(revocations.includingAccessFile(), newRules);
        }
        if (objection.isPresent()) {
            throw ofRevision("revision " + revision.number() + " " + objection.get());
        }
        try {
            ProposedRules proposed = ProposedRules.parse(files.access(), newRules, time);
            if (push.isPresent() && !proposed.letAdminister(push.get().operatorToken())) {
                throw ofRevision(
                        "the revision would lock out the operator: its token could not administer the cluster");
            }
        } catch (ConfigurationException invalid) {
            throw ofRevision("the revision has invalid access rules: " + invalid.getMessage());
        }
    }

    private static void requireChangeable(InstalledAccessRules rules, ManagedFiles files)
            throws RevisionRefusedException {
        if (rules.isEdited()) {
            throw ofNode(files.access() + " was edited on this machine. Install the node's file there, with --overwrite"
                    + " to discard the edits");
        }
        Optional<Path> readOnly = files.firstReadOnly();
        if (readOnly.isPresent()) {
            throw ofNode("the node can't write " + readOnly.get() + ". Install the node's file there");
        }
    }

    private PendingFiles withCertificates(
            Revision revision, PendingFiles now, ManagedFiles files, Optional<String> newKey)
            throws RevisionRefusedException {
        PendingFiles withCas =
                now.toBuilder().setCaCertificates(revision.getCaCertificates()).build();
        PendingFiles complete = withCas.toBuilder()
                .setCertificate(revision.getNodeCertificatesOrDefault(node, ""))
                .setPrivateKey(newKey.orElse(now.getPrivateKey()))
                .build();
        // The other nodes may still have the present CAs, or certificates that these have issued.
        Optional<String> flaw = flaw(complete, complete.getCaCertificates(), files)
                .or(() -> flaw(complete, now.getCaCertificates(), files))
                .or(() -> issuerOf(now).equals(issuerOf(complete))
                        ? Optional.empty()
                        : flaw(now, complete.getCaCertificates(), files));
        if (flaw.isEmpty()) {
            return complete;
        }
        if (newKey.isPresent()) {
            throw ofRevision("the revision would lock out this node: " + flaw.get());
        }
        LOG.warn(
                "event=revision-without-certificate why=\"{}\" then=\"run coordctl setup DIR --push again\"",
                flaw.get().replace('"', '\''));
        return flaw(withCas, withCas.getCaCertificates(), files).isEmpty() ? withCas : now;
    }

    private Optional<String> flaw(PendingFiles own, String authorities, ManagedFiles files) {
        return new ProposedCertificate(own.getCertificate(), own.getPrivateKey(), authorities)
                .findFlaw(files.tls(), address, time.instant());
    }

    private static RevisionOutcome outcome(
            VerifiedRevision revision,
            List<String> ofCallers,
            InstalledAccessRules rules,
            PendingFiles now,
            PendingFiles next) {
        List<String> changes = new ArrayList<>(ofCallers);
        List<X509Certificate> cas = certificates(now.getCaCertificates());
        List<X509Certificate> newCas = certificates(next.getCaCertificates());
        if (!cas.containsAll(newCas)) {
            changes.add("trusts a new CA");
        }
        boolean dropsCa = !newCas.containsAll(cas);
        if (dropsCa) {
            changes.add("no longer trusts the old CA");
        }
        List<X509Certificate> chain = certificates(next.getCertificate());
        boolean changesCertificate = !chain.equals(certificates(now.getCertificate()));
        if (changesCertificate) {
            changes.add("new certificate until "
                    + chain.getFirst()
                            .getNotAfter()
                            .toInstant()
                            .atOffset(ZoneOffset.UTC)
                            .toLocalDate());
        }
        return new RevisionOutcome(
                rules.revision(),
                revision.number(),
                revision.content().getAuthor(),
                changes,
                dropsCa || !issuerOf(now).equals(issuerOf(next)),
                changesCertificate,
                !keyAndNames(now).equals(keyAndNames(next)));
    }

    private static Optional<List<Object>> keyAndNames(PendingFiles files) {
        return certificates(files.getCertificate()).stream()
                .findFirst()
                .map(own -> List.of(own.getPublicKey(), Set.copyOf(SubjectAlternativeNames.list(own))));
    }

    /** The name of the issuer. {@code setup} gives a new CA another name than the old one. */
    private static Optional<String> issuerOf(PendingFiles files) {
        return certificates(files.getCertificate()).stream()
                .map(certificate -> certificate.getIssuerX500Principal().getName())
                .findFirst();
    }

    /** Empty if the text is damaged. */
    private static List<X509Certificate> certificates(String pem) {
        try {
            return PemFile.certificates(pem);
        } catch (IllegalArgumentException damaged) {
            return List.of();
        }
    }

    /** Grows whenever {@link #signedRevision} may have changed. */
    int writes() {
        return writes;
    }

    /** The last revision that was pushed to this node, for nodes that have an older one; empty if there is none. */
    ByteString signedRevision() throws IOException {
        return managed.isPresent() ? managed.get().signedRevision() : ByteString.EMPTY;
    }
}
