package dev.coordinator.cli.setup;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import dev.coordinator.cli.certs.CertificateAuthority;
import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.cli.certs.CertificateDirectory;
import dev.coordinator.cli.setup.Inventory.InventoryCaller;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.RevisionSignature;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The operator's folder of {@code coordctl setup}: the inventory, the CA and the certificates in {@code pki}, and one
 * file for each machine.
 *
 * <p>{@code setup.json} lists the nodes, and the callers with their tokens. {@code revisions.txt} has the last 1,000
 * revisions. {@code removed.txt} has the removed names, and the first 12 digits of the hash of each revoked token. A
 * command that changes the folder waits up to five minutes for {@code setup.lock}.
 */
final class SetupFolder {

    private static final String NODE = ".node";
    private static final String CONNECTION = ".connection";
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

    /** Returns the certificates of these nodes by their files, for {@link #restore}. */
    Map<Path, String> saveCertificates(List<InventoryNode> nodes) throws IOException {
        Map<Path, String> saved = new LinkedHashMap<>();
        for (InventoryNode node : nodes) {
            saved.put(pki.certificate(node.name()), certificate(node));
        }
        return saved;
    }

    /** Takes back a renewal that has kept the keys. */
    void restore(Map<Path, String> certificates) throws IOException {
        for (Map.Entry<Path, String> each : certificates.entrySet()) {
            PrivateFiles.replaceCertificate(each.getKey(), each.getValue());
        }
    }

    private String certificate(InventoryNode node) throws IOException {
        return TextFiles.read(pki.certificate(node.name()));
    }

    Path caKey() {
        return pki.key(CertificateDirectory.AUTHORITY);
    }

    boolean hasInventory() {
        return Files.exists(path.resolve(Inventory.FILE));
    }

    /** Keeps a new folder out of Git. One that has other files is the operator's, who may want those committed. */
    void excludeFromGitIfNew() throws IOException {
        if (hasInventory()) {
            return;
        }
        try (Stream<Path> files = Files.list(path)) {
            if (files.allMatch(file -> file.endsWith(FolderLock.FILE))) {
                writeIfChanged(path.resolve(".gitignore"), "# This folder has the CA's key and all tokens.\n*\n");
            }
        }
    }

    /** Returns the inventory, which is empty in a new folder. */
    Inventory read() throws IOException {
        Path file = path.resolve(Inventory.FILE);
        if (Files.exists(file)) {
            return parse(file, Inventory::parse);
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
                throw new IOException(
                        "--rebuild needs " + pki.certificate(node.name()) + " and its key. Copy the files"
                                + " in /etc/coordinator/tls from each node. If that machine is lost too, leave its node out: see \"A lost folder\" in docs/operate/cluster.md");
            }
        }
        List<InventoryCaller> callers = new ArrayList<>();
        for (InventoryCaller caller : planned.callers()) {
            try {
                String token = Files.exists(connectionFile(caller))
                        ? ConnectionFile.read(connectionFile(caller)).token().get()
                        : caller.token();
                callers.add(caller.withTokens(token, null));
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
                    nodesByAlias.computeIfAbsent(host, _ -> new ArrayList<>()).add(node.name());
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
        Instant end = Comparators.min(now.plus(lifetime).truncatedTo(ChronoUnit.SECONDS), authority.end());
        for (InventoryNode node : nodes) {
            CertificateSubject subject = new CertificateSubject(node.name(), inventory.hostsOf(node), true);
            Optional<KeyPair> kept = keepsKey.test(node) ? pki.keys(node.name()) : Optional.empty();
            CertificateAuthority.Issued issued = kept.map(keys -> authority.issue(subject, keys, now, end))
                    .orElseGet(() -> authority.issue(subject, now, end));
            pki.write(node.name(), issued.certificate(), issued.key(), true);
        }
    }

    void updateBrowserRoot(Inventory inventory) throws IOException, GeneralSecurityException {
        pki.updateBrowserRoot(inventory.nodes().stream()
                .flatMap(node -> inventory.hostsOf(node).stream())
                .toList());
    }

    /** The certificate that expires first among those of these nodes; empty without nodes. */
    Optional<X509Certificate> firstToExpire(List<InventoryNode> nodes) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (InventoryNode node : nodes) {
            certificates.add(
                    parse(pki.certificate(node.name()), PemFile::certificates).getFirst());
        }
        return certificates.stream().min(Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** When the CA that issues certificates expires. */
    Instant caExpiry() throws IOException {
        return pki.first(CertificateDirectory.AUTHORITY).getNotAfter().toInstant();
    }

    /** @throws IOException if the CA could issue no certificate */
    void requireIssuer(Instant now) throws IOException {
        CertificateAuthority _ = pki.validAuthority(now);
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

    /** Returns a revision with the folder's present certificates, as nodes take it. */
    ByteString sign(FolderRevision state, String author, Instant now) throws IOException, GeneralSecurityException {
        Inventory inventory = state.inventory();
        Revision.Builder revision = Revision.newBuilder()
                .setClusterId(inventory.clusterId())
                .setHistory(state.history().text())
                .setAccessRules(inventory.accessRules())
                .addAllRevokedTokens(state.removals().tokens().ids())
                .setCaCertificates(trustedCas())
                .setAuthor(author);
        for (InventoryNode node : inventory.nodes()) {
            // In a dry run, a new node has none.
            if (pki.has(node.name())) {
                revision.putNodeCertificates(node.name(), certificate(node));
            }
        }
        byte[] content = revision.build().toByteArray();
        CertificateAuthority signer = signer(now);
        return SignedRevision.newBuilder()
                .setRevision(ByteString.copyFrom(content))
                .setSignature(ByteString.copyFrom(RevisionSignature.sign(content, signer.certificate(), signer.key())))
                .build()
                .toByteString();
    }

    /** The present state, for an inventory from {@link #read}. Fails before anything is changed if a file is damaged. */
    FolderRevision revisionOf(Inventory inventory) throws IOException {
        Path file = path.resolve(Removals.FILE);
        Removals removals = Files.exists(file) ? parse(file, Removals::parse) : Removals.NONE;
        return new FolderRevision(inventory, revisions.read(inventory), removals);
    }

    /** @param parser reports a damaged text with a message that continues the file's name */
    private static <T> T parse(Path file, Function<String, T> parser) throws IOException {
        try {
            return parser.apply(TextFiles.read(file));
        } catch (IllegalArgumentException damaged) {
            throw new IOException(file + " " + damaged.getMessage(), damaged);
        }
    }

    /** The nodes whose files in this folder have other certificates than {@code pki}. Ask before {@link #write}. */
    List<InventoryNode> withNewCertificates(Inventory inventory) throws IOException {
        List<InventoryNode> changed = new ArrayList<>();
        for (InventoryNode node : inventory.nodes()) {
            if (Files.isRegularFile(nodeFile(node)) && !hasPresentCertificates(node)) {
                changed.add(node);
            }
        }
        return changed;
    }

    private boolean hasPresentCertificates(InventoryNode node) throws IOException {
        try {
            NodeFile written = NodeFile.parse(TextFiles.read(nodeFile(node)));
            return hasSameLines(written.caCertificate(), trustedCas())
                    && hasSameLines(written.certificate(), certificate(node));
        } catch (IllegalArgumentException damaged) {
            return false;
        }
    }

    private static boolean hasSameLines(String one, String other) {
        return one.strip().lines().toList().equals(other.strip().lines().toList());
    }

    /** The CAs and the certificates of these nodes, as a revision's id depends on them. */
    String certificatesOf(Inventory inventory) throws IOException {
        StringBuilder all = new StringBuilder(trustedCas());
        for (InventoryNode node : inventory.nodes()) {
            all.append(certificate(node));
        }
        return all.toString();
    }

    /**
     * Writes the folder's own files, and then each file for a machine whose content has changed. So the same command
     * finishes the work of one that was interrupted.
     *
     * @return the files for machines that were written
     */
    List<Path> write(Inventory before, FolderRevision next) throws IOException {
        if (!next.removals().equals(Removals.NONE)) {
            writeIfChanged(path.resolve(Removals.FILE), next.removals().text());
        }
        revisions.write(next.history());
        writeInventory(next.inventory());
        Map<Path, String> outdated = outdatedNodeFiles(next);
        outdated.putAll(outdatedConnectionFiles(next.inventory(), trustedCas()));
        for (Map.Entry<Path, String> file : outdated.entrySet()) {
            writeIfChanged(file.getKey(), file.getValue());
        }
        deleteRemoved(before, next.inventory());
        return List.copyOf(outdated.keySet());
    }

    /**
     * Returns what {@link #write} would.
     *
     * @param changesCertificates whether certificates would have been issued by then, which makes a new revision
     * @param changesCas whether the trusted CAs would have changed by then
     */
    List<Path> filesToWrite(FolderRevision next, boolean changesCertificates, boolean changesCas) throws IOException {
        Stream<Path> ofNodes = changesCertificates
                ? next.inventory().nodes().stream().map(this::nodeFile)
                : outdatedNodeFiles(next).keySet().stream();
        String cas = changesCas ? "" : trustedCas();
        return Stream.concat(ofNodes, outdatedConnectionFiles(next.inventory(), cas).keySet().stream())
                .toList();
    }

    private Map<Path, String> outdatedNodeFiles(FolderRevision state) throws IOException {
        Inventory inventory = state.inventory();
        Map<Path, String> outdated = new LinkedHashMap<>();
        for (InventoryNode node : inventory.nodes()) {
            NodeFile file = new NodeFile(
                    node.name(),
                    inventory.clusterId(),
                    inventory.revision(),
                    inventory.startingNodesOf(node),
                    node.joins(),
                    !inventory.hasOnlyFirstNodes(),
                    node.httpPort(),
                    trustedCas(),
                    certificate(node),
                    privateKey(node),
                    inventory.accessRules(),
                    state.history(),
                    state.removals().tokens(),
                    inventory.layoutFor(node));
            putIfOutdated(nodeFile(node), file.text(), outdated);
        }
        return outdated;
    }

    private Map<Path, String> outdatedConnectionFiles(Inventory inventory, String cas) throws IOException {
        Map<Path, String> outdated = new LinkedHashMap<>();
        for (InventoryCaller caller : inventory.callers()) {
            putIfOutdated(connectionFile(caller), inventory.connectionFile(caller, "", cas), outdated);
            for (String site : inventory.sitesOf(caller)) {
                putIfOutdated(connectionFile(caller, site), inventory.connectionFile(caller, site, cas), outdated);
            }
        }
        return outdated;
    }

    private static void putIfOutdated(Path file, String text, Map<Path, String> outdated) throws IOException {
        if (!hasContent(file, text)) {
            outdated.put(file, text);
        }
    }

    void writeInventory(Inventory inventory) throws IOException {
        writeIfChanged(path.resolve(Inventory.FILE), inventory.json());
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

    private static void writeIfChanged(Path file, String text) throws IOException {
        if (!hasContent(file, text)) {
            PrivateFiles.replace(file, text);
        }
    }

    private static boolean hasContent(Path file, String text) throws IOException {
        Path target = DurableFiles.regularTarget(file);
        return Files.exists(target) && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), Files.readAllBytes(target));
    }
}
