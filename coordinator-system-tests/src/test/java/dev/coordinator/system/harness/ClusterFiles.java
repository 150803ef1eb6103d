package dev.coordinator.system.harness;

import dev.coordinator.client.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * Addresses, configurations, certificates and access rules of a cluster, in one folder. Node 0 has {@code n0.yaml},
 * {@code n0.log} and the data directory {@code n0}.
 */
final class ClusterFiles {

    private final ClusterSpec spec;
    private final Path folder;
    private final List<NodeAddresses> addresses = new CopyOnWriteArrayList<>();
    private final String clusterId;

    ClusterFiles(ClusterSpec spec, Path folder) throws IOException {
        this.spec = spec;
        this.folder = folder;
        spec.hosts.forEach(host -> addresses.add(NodeAddresses.draw(host)));
        clusterId = spec.clusterId.orElse("nodes-" + addresses.get(0).apiPort());
        spec.authority.ifPresent(authority -> authority.writeTo(folder, "ca.crt"));
        if (spec.requiresClientCertificates) {
            spec.authority.orElseThrow().node("client").writeTo(folder, "client");
        }
        if (spec.accessRules.isPresent()) {
            writeRules(spec.accessRules.get());
        }
    }

    String clusterId() {
        return clusterId;
    }

    /** Also of a node that has not joined yet. */
    synchronized NodeAddresses addresses(int node) {
        while (addresses.size() <= node) {
            addresses.add(NodeAddresses.draw(ClusterSpec.LOOPBACK));
        }
        return addresses.get(node);
    }

    void drawOtherAddresses(int node) {
        addresses.set(node, NodeAddresses.draw(addresses(node).host()));
    }

    Path data(int node) {
        return folder.resolve("n" + node);
    }

    Path file(int node, String kind) {
        return folder.resolve("n" + node + "." + kind);
    }

    void writeRules(List<String> rules) throws IOException {
        List<String> lines = new ArrayList<>(rules);
        lines.add("anonymous: anyone");
        Path whole = Files.write(folder.resolve("access.new"), lines);
        Files.move(whole, folder.resolve("access.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Does nothing without TLS. */
    void writeCertificate(int node) {
        spec.authority.ifPresent(authority -> authority
                .node("n" + node)
                .names(GeneralName.iPAddress, addresses(node).host())
                .writeTo(folder, "n" + node));
    }

    ClientTls clientTls() {
        ClientTls trusting = ClientTls.trusting(folder.resolve("ca.crt"));
        return spec.requiresClientCertificates
                ? trusting.showing(folder.resolve("client.crt"), folder.resolve("client.key"))
                : trusting;
    }

    /** A joining node's configuration lists only itself. */
    void writeConfiguration(int node) throws IOException {
        StringBuilder yaml = new StringBuilder();
        yaml.append("node:\n  id: n").append(node).append('\n');
        yaml.append("  data_dir: ").append(data(node)).append('\n');
        yaml.append("cluster:\n  id: ").append(clusterId).append("\n  nodes:\n");
        (node < spec.hosts.size() ? IntStream.range(0, spec.hosts.size()) : IntStream.of(node))
                .forEach(listed -> yaml.append("    - {id: n%d, raft: \"%s\", api: \"%s\"}\n"
                        .formatted(
                                listed,
                                addresses(listed).raft(),
                                addresses(listed).api())));
        if (spec.hasHttp) {
            yaml.append("http:\n  listen: ").append(addresses(node).http()).append('\n');
        }
        if (spec.hasDns) {
            yaml.append("dns:\n  listen: %s:%d\n"
                    .formatted(addresses(node).host(), addresses(node).dnsPort()));
        }
        yaml.append(section("api", apiSettings(node))).append(section("raft", raftSettings(node)));
        if (spec.accessRules.isPresent()) {
            yaml.append(section("log", List.of("audit_file: " + file(node, "audit"))));
        }
        Files.writeString(file(node, "yaml"), yaml.append(spec.moreLines));
    }

    private List<String> apiSettings(int node) {
        List<String> settings = new ArrayList<>();
        if (spec.hasApiTls) {
            String clients = ", client_auth: required, client_ca: " + folder.resolve("ca.crt");
            settings.add("tls: {" + keyPair(node) + (spec.requiresClientCertificates ? clients : "") + "}");
        }
        if (spec.accessRules.isPresent()) {
            settings.add("access: " + folder.resolve("access.yaml"));
        }
        return settings;
    }

    private List<String> raftSettings(int node) {
        List<String> settings = new ArrayList<>(spec.raftSettings);
        if (spec.authority.isPresent()) {
            settings.add("tls: {" + keyPair(node) + ", ca: " + folder.resolve("ca.crt") + "}");
        }
        return settings;
    }

    private String keyPair(int node) {
        return "certificate: %s, key: %s".formatted(file(node, "crt"), file(node, "key"));
    }

    private static String section(String name, List<String> settings) {
        return settings.isEmpty() ? "" : name + ": {" + String.join(", ", settings) + "}\n";
    }
}
