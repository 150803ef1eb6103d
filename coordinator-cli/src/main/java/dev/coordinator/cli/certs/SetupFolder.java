package dev.coordinator.cli.certs;

import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.cli.certs.Inventory.InventoryCaller;
import dev.coordinator.cli.certs.Inventory.InventoryNode;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.PemFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The operator's folder of {@code coordctl setup}: the inventory, the CA and the certificates in {@code pki}, and one
 * file for each machine.
 */
final class SetupFolder {

    private static final String NODE = ".node";
    private static final String CONNECTION = ".connection";
    private static final String OWNER_ONLY = "rw-------";
    private static final Duration CA_LIFETIME = Duration.ofDays(3650);

    private final Path path;
    private final CertificateDirectory pki;

    SetupFolder(Path path) {
        this.path = path;
        this.pki = new CertificateDirectory(path.resolve("pki"));
    }

    Path nodeFile(InventoryNode node) {
        return path.resolve(node.name() + NODE);
    }

    Path connectionFile(InventoryCaller caller) {
        return path.resolve(caller.name() + CONNECTION);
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
                            + " your backup of the folder, or use an empty folder for a new cluster");
                }
            }
        }
        return Inventory.empty();
    }

    /** The nodes that have no certificate, or are not in the old inventory. */
    List<InventoryNode> withoutCertificate(Inventory before, Inventory after) {
        return after.nodes().stream()
                .filter(node -> !before.nodes().contains(node)
                        || !Files.exists(pki.key(node.name()))
                        || !Files.exists(pki.certificate(node.name())))
                .toList();
    }

    /** Issues certificates for these nodes. Creates the CA only for a new cluster. */
    void issue(List<InventoryNode> nodes, boolean isNewCluster, Instant now, Duration lifetime)
            throws IOException, GeneralSecurityException {
        if (nodes.isEmpty()) {
            return; // The CA's key may be kept elsewhere meanwhile.
        }
        if (isNewCluster && !pki.has(CertificateDirectory.AUTHORITY)) {
            pki.create();
            CertificateAuthority created = CertificateAuthority.create("Coordinator CA", now, CA_LIFETIME);
            pki.write(CertificateDirectory.AUTHORITY, created.certificate(), created.key(), false);
        }
        CertificateAuthority authority = pki.validAuthority(now);
        Instant end = Collections.min(List.of(now.plus(lifetime).truncatedTo(ChronoUnit.SECONDS), authority.end()));
        for (InventoryNode node : nodes) {
            CertificateAuthority.Issued issued =
                    authority.issue(new CertificateSubject(node.name(), List.of(node.host()), true), now, end);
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

    /**
     * Writes the inventory, and then each file whose content has changed. So the same command finishes the work of one
     * that was interrupted.
     *
     * @return the files for machines that were written
     */
    List<Path> write(Inventory before, Inventory after) throws IOException {
        String ca = TextFiles.read(pki.certificate(CertificateDirectory.AUTHORITY));
        List<Path> written = new ArrayList<>();
        writeIfChanged(path.resolve(Inventory.FILE), after.json(), new ArrayList<>());
        for (InventoryNode node : after.nodes()) {
            NodeFile file = new NodeFile(
                    node.name(),
                    after.clusterId(),
                    after.revision(),
                    node.joins() ? node.withAddress() : after.firstNodes(),
                    node.joins(),
                    !after.hasOnlyFirstNodes(),
                    node.httpPort(),
                    ca,
                    TextFiles.read(pki.certificate(node.name())),
                    TextFiles.read(pki.key(node.name())),
                    after.accessRules());
            writeIfChanged(nodeFile(node), file.text(), written);
        }
        for (InventoryCaller caller : after.callers()) {
            writeIfChanged(connectionFile(caller), after.connectionFile(caller, ca), written);
        }
        deleteRemoved(before, after);
        return written;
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
