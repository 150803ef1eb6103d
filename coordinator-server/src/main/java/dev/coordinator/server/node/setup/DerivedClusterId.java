package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.text.internal.PemBlock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Cluster id that every node derives from its authorities and the list of nodes. It is unique, because each cluster has
 * its own authority.
 */
final class DerivedClusterId {

    private static final int ID_BYTES = 16;
    private static final int MAX_CANDIDATES = 32;

    private final byte[] file;
    private final List<String> certificates;
    private final List<ClusterNode> nodes;

    /** @throws CommandException if the file of the authorities is unreadable or damaged */
    DerivedClusterId(Path authorities, List<ClusterNode> nodes) throws IOException {
        this.nodes =
                nodes.stream().sorted(Comparator.comparing(ClusterNode::id)).toList();
        try {
            certificates = PemBlock.all(BoundedTextFile.read(authorities)).stream()
                    .filter(block -> block.label().equals("CERTIFICATE"))
                    .map(block -> PemBlock.write(block.label(), block.bytes()))
                    .toList();
        } catch (BoundedTextFile.UnreadableException unreadable) {
            throw usage("--tls: " + authorities + ": " + unreadable.why());
        } catch (IllegalArgumentException damaged) {
            throw usage("--tls: " + authorities + ": " + damaged.getMessage());
        }
        file = Files.readAllBytes(authorities);
    }

    /** The id of a new cluster. It depends on the certificates, but not on their order or on how they were saved. */
    String id() {
        return digest(certificates.stream().distinct().sorted().collect(Collectors.joining()));
    }

    /**
     * The ids that a running cluster with these authorities may have, {@link #id} first. It may have been created with
     * one of them, or by a release that used the bytes of the file.
     */
    List<String> candidates() {
        Stream<String> saved = Stream.concat(Stream.of(String.join("", certificates)), certificates.stream())
                .flatMap(text -> Stream.of(text, text.replace("\n", "\r\n")))
                .flatMap(text -> Stream.of(text, text.stripTrailing()));
        return Stream.concat(Stream.of(id(), digest(file)), saved.map(this::digest))
                .distinct()
                .limit(MAX_CANDIDATES)
                .toList();
    }

    private String digest(String authorities) {
        return digest(authorities.getBytes(StandardCharsets.US_ASCII));
    }

    private String digest(byte[] authorities) {
        Hasher digest = Hashing.sha256().newHasher().putBytes(authorities);
        nodes.forEach(each -> digest.putString(each.id() + "=" + each.api() + "\n", StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.hash().asBytes(), 0, ID_BYTES);
    }
}
