package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;
import static dev.coordinator.server.node.setup.NodeInstallPlanner.refusal;

import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.setup.InstallFacts.FoundData;
import dev.coordinator.server.node.setup.InstallFacts.InstalledNode;
import dev.coordinator.server.node.setup.InstallFacts.PemText;
import dev.coordinator.server.revision.InstalledAccessRules;
import dev.coordinator.text.internal.PemFile;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks of {@code install} that a node file may replace the access rules and certificates that a node has. */
final class SuccessorChecks {

    private final NodeFile file;
    private final Path source;
    private final boolean overwrite;
    private final Instant now;
    private final List<String> warnings = new ArrayList<>();

    /** @param source of the file, for messages */
    SuccessorChecks(NodeFile file, Path source, boolean overwrite, Instant now) {
        this.file = file;
        this.source = source;
        this.overwrite = overwrite;
        this.now = now;
    }

    /** What the checks have let pass, but the operator should know. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * For an installed node. A cluster is recognized by its history or its CA, because a restore gives it another id.
     *
     * @param restores whether all nodes start again, so that none has the old certificates
     */
    void requireSuccessorOf(InstalledNode node, FoundData data, InstalledAccessRules rules, boolean restores)
            throws CommandException {
        List<X509Certificate> cas =
                certificates(node.authorities().text(), node.authorities().name());
        List<X509Certificate> newCas = certificates(file.caCertificate(), "the CA of " + source);
        if (!rules.isIn(file.history()) && Collections.disjoint(cas, newCas)) {
            throw refusal(source + " belongs to another cluster than this node: their CAs differ");
        }
        requireNoRevokedToken(data.revoked().with(rules.revoked()));
        requireDescent(rules);
        if (!overwrite && !restores && !Set.copyOf(cas).equals(Set.copyOf(newCas))) {
            requireNoSkippedCaStep(node.certificate(), cas, newCas);
        }
        RevisionHistory pushed = data.pushed();
        if (file.revision() < pushed.number()
                && file.history().last().filter(pushed.entries()::contains).isPresent()) {
            warnings.add("Warning: the other nodes replace this revision with revision " + pushed.number()
                    + " again within seconds. To undo a change, make the opposite change with `coordctl setup`.");
        }
    }

    /** For a new machine. The data directory of a node that has moved has the last revision that was pushed to it. */
    void requireSuccessorOfData(FoundData data) throws CommandException {
        requireNoRevokedToken(data.revoked());
        RevisionHistory pushed = data.pushed();
        if (!overwrite && file.history().hasMissed(pushed)) {
            throw refusal(source + " doesn't descend from revision " + pushed.number() + ", which the data in "
                    + data.directory()
                    + " has. Repeat your change in the copy of the folder from which the cluster was last"
                    + " changed. With --overwrite, it is installed anyway");
        }
    }

    /** The node would refuse such a token anyway, and the operator should know before its caller is locked out. */
    private void requireNoRevokedToken(RevokedTokens revoked) throws CommandException {
        Optional<String> objection = InstalledAccessRules.objectionToTokens(revoked, file.access());
        if (objection.isPresent()) {
            throw refusal(source + " " + objection.get() + ". Then copy the file again");
        }
    }

    private void requireDescent(InstalledAccessRules rules) throws CommandException {
        Optional<String> objection = rules.objection(file.revision(), file.history(), file.access(), true);
        if (objection.isPresent() && !overwrite) {
            List<String> changes = rules.changesTo(file.access());
            throw refusal(source + " " + objection.get() + ". With --overwrite, it is installed anyway"
                    + (changes.isEmpty()
                            ? ""
                            : " (" + String.join(", ", changes)
                                    + "). A token that the file lacks is then revoked for good"));
        }
        if (rules.isComparedByNumber(file.history(), file.access())) {
            warnings.add(
                    "Warning: release 1.1.0 has recorded no history, so " + source + " may be from an outdated copy"
                            + " of the folder. Check that you expect each change of a caller.");
        }
    }

    /** The other nodes have what this one has now. They and the new files must trust each other. */
    private void requireNoSkippedCaStep(PemText certificate, List<X509Certificate> cas, List<X509Certificate> newCas)
            throws CommandException {
        List<X509Certificate> valid = cas.stream().filter(this::isUnexpired).toList();
        X509Certificate next =
                certificates(file.certificate(), "the certificate of " + source).getFirst();
        X509Certificate present =
                certificates(certificate.text(), certificate.name()).getFirst();
        boolean isConnected = isUnexpired(present) && isIssuedBy(present, valid);
        if ((!valid.isEmpty() && !isIssuedBy(next, valid)) || (isConnected && !isIssuedBy(present, newCas))) {
            throw refusal(source + " skips a step of --replace-ca, so this node and the others would not trust each"
                    + " other. Install each step on all nodes before you begin the next. If it is too late for that, use"
                    + " --overwrite on all nodes; the cluster has no quorum until most of them have their files");
        }
    }

    private boolean isUnexpired(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().isAfter(now);
    }

    private static boolean isIssuedBy(X509Certificate certificate, List<X509Certificate> cas) {
        return cas.stream().anyMatch(ca -> {
            try {
                certificate.verify(ca.getPublicKey());
                return true;
            } catch (GeneralSecurityException otherIssuer) {
                return false;
            }
        });
    }

    private static List<X509Certificate> certificates(String pem, String name) throws CommandException {
        try {
            return PemFile.certificates(pem);
        } catch (IllegalArgumentException damaged) {
            throw usage(name + " " + damaged.getMessage() + ".");
        }
    }
}
