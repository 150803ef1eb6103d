package dev.coordinator.cli.setup;

import com.google.protobuf.ByteString;
import dev.coordinator.cli.certs.CertificateAuthority;
import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.cli.certs.CertificateDirectory;
import dev.coordinator.cli.setup.Inventory.InventoryCaller;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.PemFile;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevisionSignature;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The operator's folder of {@code coordctl setup}: the inventory, the CA and the certificates in {@code pki}, and one
 * file for each machine.
 */
final class SetupFolder {

    private static final String NODE = ".node";
    private static final String CONNECTION = ".connection";
    private static final String OWNER_ONLY = "rw-------";
    static final Duration CA_LIFETIME = Duration.ofDays(3650);

    private final Path path;
    private final CertificateDirectory pki;
    private final CaReplacement caReplacement;
    private final RevisionFile revisions;

    SetupFolder(Path path) {
        this.path = path;
        this.pki = new CertificateDirectory(path.resolve("pki"));
        this.caReplacement = new CaReplacement(path.resolve("pki"));
        this.revisions = new RevisionFile(path);
    }

    Path nodeFile(InventoryNode node) {
        return path.resolve(node.name() + NODE);
    }

    Path connectionFile(InventoryCaller caller) {
        return path.resolve(caller.name() + CONNECTION);
    }

    /** No caller's name has an at sign. */
    Path connectionFile(InventoryCaller caller, String site) {
        return path.resolve(caller.name() + "@" + site + CONNECTION);
    }

    Path path() {
        return path;
    }

    CaReplacement caReplacement() {
        return caReplacement;
    }

    String trustedCas() throws IOException {
        return TextFiles.read(pki.certificate(CertificateDirectory.AUTHORITY));
    }

    String privateKey(InventoryNode node) throws IOException {
        return TextFiles.read(pki.key(node.name()));
    }

    private String certificate(InventoryNode node) throws IOException {
        return TextFiles.read(pki.certificate(node.name()));
    }

    Path caKey() {
        return pki.key(CertificateDirectory.AUTHORITY);
    }

    /** Returns the inventory, which is empty in a new folder. */
    Inventory read() throws IOException {
        Path file = path.resolve(Inventory.FILE);
        if (Files.exists(file)) {
            try {
                return Inventory.parse(TextFiles.read(file));
            } catch (IllegalArgumentException damaged) {
                throw new IOException(file + " " + damaged.getMessage(), damaged);
            }
        }
        if (Files.exists(path)) {
            try (Stream<Path> files = Files.list(path)) {
                if (files.map(Path::toString).anyMatch(name -> name.endsWith(NODE) || name.endsWith(CONNECTION))) {
                    throw new IOException(file + " is missing, but the folder has files of a cluster. Restore it from"
                            + " your backup of the folder, or see \"A lost folder\" in docs/operate/cluster.md. For a new"
                            + " cluster, use an empty folder");
                }
            }
        }
        return Inventory.empty();
    }

    /**
     * Returns the inventory of a cluster that runs already, with the tokens of the connection files that are left. Its
     * nodes can only join, so that no file creates the cluster a second time.
     */
    Inventory rebuild(Inventory planned) throws IOException {
        if (Files.exists(path.resolve(Inventory.FILE))) {
            throw new IOException("--rebuild is for a folder without " + Inventory.FILE + ", and " + path + " has one");
        }
        for (InventoryNode node : planned.nodes()) {
            if (pki.keys(node.name()).isEmpty()) {
                throw new IOException("--rebuild needs " + pki.certificate(node.name()) + " and its key. Copy the files"
                        + " in /etc/coordinator/tls from each node");
            }
        }
        List<InventoryCaller> callers = new ArrayList<>();
        for (InventoryCaller caller : planned.callers()) {
            try {
                String token = Files.exists(connectionFile(caller))
                        ? ConnectionFile.read(connectionFile(caller)).token().get()
                        : caller.token();
                callers.add(new InventoryCaller(caller.name(), caller.kind(), caller.pools(), token));
            } catch (IllegalArgumentException damaged) {
                throw new IOException(damaged.getMessage(), damaged);
            }
        }
        return planned.with(
                        planned.clusterId(),
                        planned.nodes().stream()
                                .map(node -> node.withJoins(true))
                                .toList(),
                        callers,
                        withCertifiedAliases(planned))
                .withoutFormerTokens();
    }

    /** Adds the further names in the nodes' certificates, so that the next ones have them too. */
    private List<String> withCertifiedAliases(Inventory planned) throws IOException {
        Map<String, List<String>> nodesByAlias = new LinkedHashMap<>();
        for (InventoryNode node : planned.nodes()) {
            for (String host : pki.hostsOf(node.name())) {
                if (!node.isAt(host) && !planned.hostsOf(node).contains(host)) {
                    nodesByAlias.computeIfAbsent(host, any -> new ArrayList<>()).add(node.name());
                }
            }
        }
        List<String> aliases = new ArrayList<>(planned.allAliases());
        nodesByAlias.forEach((host, nodes) -> {
            if (nodes.size() == planned.nodes().size()) {
                aliases.add(host);
            } else {
                nodes.forEach(node -> aliases.add(node + "=" + host));
            }
        });
        return aliases;
    }

    /** The nodes that have no certificate, or whose names have changed. */
    List<InventoryNode> withoutCertificate(Inventory before, Inventory after) {
        return after.nodes().stream()
                .filter(node -> before.node(node.name())
                                .filter(old -> before.hostsOf(old).equals(after.hostsOf(node)))
                                .isEmpty()
                        || !Files.exists(pki.key(node.name()))
                        || !Files.exists(pki.certificate(node.name())))
                .toList();
    }

    /**
     * Issues certificates for these nodes. Creates the CA only for a new cluster.
     *
     * @param keepsKey whether a node's new certificate is for its present key
     */
    void issue(
            Inventory inventory,
            List<InventoryNode> nodes,
            Predicate<InventoryNode> keepsKey,
            Instant now,
            Duration lifetime)
            throws IOException, GeneralSecurityException {
        if (nodes.isEmpty()) {
            return; // The CA's key may be kept elsewhere meanwhile.
        }
        if (inventory.revision() == 0 && !pki.has(CertificateDirectory.AUTHORITY)) {
            pki.create();
            CertificateAuthority created = CertificateAuthority.create("Coordinator CA", now, CA_LIFETIME);
            pki.write(CertificateDirectory.AUTHORITY, created.certificate(), created.key(), false);
        }
        CertificateAuthority authority = pki.validAuthority(now);
        Instant end = Collections.min(List.of(now.plus(lifetime).truncatedTo(ChronoUnit.SECONDS), authority.end()));
        for (InventoryNode node : nodes) {
            CertificateSubject subject = new CertificateSubject(node.name(), inventory.hostsOf(node), true);
            Optional<KeyPair> kept = keepsKey.test(node) ? pki.keys(node.name()) : Optional.empty();
            CertificateAuthority.Issued issued = kept.map(keys -> authority.issue(subject, keys, now, end))
                    .orElseGet(() -> authority.issue(subject, now, end));
            pki.write(node.name(), issued.certificate(), issued.key(), true);
        }
    }

    /** When the first certificate of a node expires. */
    Instant firstExpiry(Inventory inventory) throws IOException {
        List<Instant> ends = new ArrayList<>();
        for (InventoryNode node : inventory.nodes()) {
            Path file = pki.certificate(node.name());
            try {
                ends.add(PemFile.certificates(TextFiles.read(file))
                        .get(0)
                        .getNotAfter()
                        .toInstant());
            } catch (IllegalArgumentException damaged) {
                throw new IOException(file + " " + damaged.getMessage(), damaged);
            }
        }
        return Collections.min(ends);
    }

    /** The CA that signs revisions. If the old one's key is lost, that is its successor. */
    CertificateAuthority signer(Instant now) throws IOException {
        if (Files.exists(caKey())) {
            return pki.validAuthority(now);
        }
        return caReplacement
                .prepared()
                .orElseThrow(() -> new IOException(
                        caKey() + " is missing, and --push signs with it. Put it back, or install the node files"))
                .validAuthority(now);
    }

    /** Returns the folder's present revision, as nodes take it. */
    ByteString sign(Inventory inventory, String author, Instant now) throws IOException, GeneralSecurityException {
        Revision.Builder revision = Revision.newBuilder()
                .setClusterId(inventory.clusterId())
                .setHistory(revisions.read(inventory).text())
                .setAccessRules(inventory.accessRules())
                .setCaCertificates(trustedCas())
                .setAuthor(author);
        for (InventoryNode node : inventory.nodes()) {
            revision.putNodeCertificates(node.name(), certificate(node));
        }
        byte[] content = revision.build().toByteArray();
        CertificateAuthority signer = signer(now);
        return SignedRevision.newBuilder()
                .setRevision(ByteString.copyFrom(content))
                .setSignature(ByteString.copyFrom(RevisionSignature.sign(content, signer.certificate(), signer.key())))
                .build()
                .toByteString();
    }

    /** Fails before anything is changed if the history is damaged. */
    RevisionHistory history(Inventory inventory) throws IOException {
        return revisions.read(inventory);
    }

    /** The nodes whose files in this folder have other certificates than {@code pki}. Ask before {@link #write}. */
    List<InventoryNode> withNewCertificates(Inventory inventory) throws IOException {
        List<InventoryNode> changed = new ArrayList<>();
        for (InventoryNode node : inventory.nodes()) {
            if (Files.isRegularFile(nodeFile(node))) {
                String written = TextFiles.read(nodeFile(node));
                if (!written.contains("ca_certificate: |\n" + trustedCas().indent(2) + "certificate: |\n"
                        + certificate(node).indent(2))) {
                    changed.add(node);
                }
            }
        }
        return changed;
    }

    /**
     * The result of {@link #write}.
     *
     * @param inventory with the number of its revision
     * @param files for machines that were written
     */
    record WrittenRevision(Inventory inventory, List<Path> files) {}

    /**
     * Writes the history and the inventory, and then each file whose content has changed. So the same command finishes
     * the work of one that was interrupted.
     */
    WrittenRevision write(Inventory before, Inventory changed, RevisionHistory earlier) throws IOException {
        String ca = trustedCas();
        StringBuilder content =
                new StringBuilder(changed.withRevision(0).withoutFormerTokens().json()).append(ca);
        for (InventoryNode node : changed.nodes()) {
            content.append(certificate(node));
        }
        RevisionHistory history = RevisionFile.including(earlier, content.toString(), changed);
        Inventory after = changed.withRevision(history.number());
        revisions.write(history);
        writeInventory(after);
        List<Path> written = new ArrayList<>();
        for (InventoryNode node : after.nodes()) {
            NodeFile file = new NodeFile(
                    node.name(),
                    after.clusterId(),
                    after.revision(),
                    after.startingNodesOf(node),
                    node.joins(),
                    !after.hasOnlyFirstNodes(),
                    node.httpPort(),
                    ca,
                    certificate(node),
                    privateKey(node),
                    after.accessRules(),
                    history,
                    after.layoutFor(node));
            writeIfChanged(nodeFile(node), file.text(), written);
        }
        for (InventoryCaller caller : after.callers()) {
            writeIfChanged(connectionFile(caller), after.connectionFile(caller, "", ca), written);
            for (String site : after.sitesOf(caller)) {
                writeIfChanged(connectionFile(caller, site), after.connectionFile(caller, site, ca), written);
            }
        }
        deleteRemoved(before, after);
        return new WrittenRevision(after, written);
    }

    void writeInventory(Inventory inventory) throws IOException {
        writeIfChanged(path.resolve(Inventory.FILE), inventory.json(), new ArrayList<>());
    }

    private void deleteRemoved(Inventory before, Inventory after) throws IOException {
        for (InventoryNode node : before.nodes()) {
            if (after.node(node.name()).isEmpty()) {
                Files.deleteIfExists(nodeFile(node));
                Files.deleteIfExists(pki.key(node.name()));
                Files.deleteIfExists(pki.certificate(node.name()));
            }
        }
        for (InventoryCaller caller : before.callers()) {
            if (after.caller(caller.name()).isEmpty()) {
                Files.deleteIfExists(connectionFile(caller));
            }
            List<String> sites = after.caller(caller.name()).map(after::sitesOf).orElse(List.of());
            for (String site : before.sitesOf(caller)) {
                if (!sites.contains(site)) {
                    Files.deleteIfExists(connectionFile(caller, site));
                }
            }
        }
    }

    private static void writeIfChanged(Path file, String text, List<Path> written) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        Path target = DurableFiles.regularTarget(file);
        if (!Files.exists(target) || !Arrays.equals(content, Files.readAllBytes(target))) {
            DurableFiles.writeAtomically(target, content, OWNER_ONLY);
            written.add(file);
        }
    }
}
