package dev.coordinator.cli.certs;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes and callers of a cluster, as {@code coordctl setup} remembers them in its folder. All files for machines
 * are made from this and the certificates.
 *
 * @param revision grows with each change
 * @param firstNodes the nodes that created the cluster, as {@code ID=HOST:PORT,...}; later ones join it
 */
record Inventory(
        int format,
        String clusterId,
        int revision,
        String firstNodes,
        List<InventoryNode> nodes,
        List<InventoryCaller> callers) {

    static final String FILE = "setup.json";

    private static final int FORMAT = 1;
    private static final int CLUSTER_ID_BYTES = 16;
    private static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    Inventory {
        Objects.requireNonNull(clusterId);
        Objects.requireNonNull(firstNodes);
        nodes = List.copyOf(nodes);
        callers = List.copyOf(callers);
    }

    /**
     * A node. Other nodes connect to the port after {@code port}, and HTTP clients to the one after that.
     *
     * @param joins whether it was added after the cluster was created
     */
    record InventoryNode(String name, String host, int port, boolean joins) {

        InventoryNode {
            Objects.requireNonNull(name);
            Objects.requireNonNull(host);
        }

        int httpPort() {
            return port + 2;
        }

        String api() {
            return address(port);
        }

        String raft() {
            return address(port + 1);
        }

        String url() {
            return "https://" + address(httpPort());
        }

        /** As {@code configure --cluster} takes it. */
        String withAddress() {
            return name + "=" + api();
        }

        private String address(int number) {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + number;
        }
    }

    /** What a caller may do. */
    enum CallerKind {
        OPERATOR("may: [administer]"),
        APPLICATION("may: [check_in, read, set_lease_ttl], instances: [\"*\"]"),
        READER("may: [read]");

        /** The part of its grant in the access file. */
        private final String grant;

        CallerKind(String grant) {
            this.grant = grant;
        }
    }

    /** @param pools patterns of the pools to which its permissions apply */
    record InventoryCaller(String name, CallerKind kind, List<String> pools, String token) {

        InventoryCaller {
            Objects.requireNonNull(name);
            Objects.requireNonNull(kind);
            Objects.requireNonNull(token);
            pools = List.copyOf(pools);
        }

        /** Omits the token, which is secret. */
        @Override
        public String toString() {
            return name;
        }
    }

    /** The inventory of a folder that has none yet. */
    static Inventory empty() {
        byte[] id = new byte[CLUSTER_ID_BYTES];
        new SecureRandom().nextBytes(id);
        return new Inventory(FORMAT, HexFormat.of().formatHex(id), 0, "", List.of(), List.of());
    }

    /** @throws IllegalArgumentException if the text is no inventory; the message continues the file's name */
    static Inventory parse(String json) {
        Inventory read;
        try {
            read = Objects.requireNonNull(JSON.fromJson(json, Inventory.class));
        } catch (RuntimeException damaged) {
            // Gson reports a missing field as a failure of the constructor.
            String what = damaged instanceof JsonParseException ? "is not valid JSON" : "lacks a field";
            throw new IllegalArgumentException(what + ". Restore it from your backup of the folder", damaged);
        }
        if (read.format() != FORMAT) {
            throw new IllegalArgumentException("was written by a newer release. Use that release of coordctl");
        }
        return read;
    }

    String json() {
        return JSON.toJson(this) + "\n";
    }

    boolean isEmpty() {
        return revision == 0;
    }

    Optional<InventoryNode> node(String name) {
        return nodes.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    Optional<InventoryCaller> caller(String name) {
        return callers.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /** The same revision with other members. */
    Inventory with(String id, List<InventoryNode> newNodes, List<InventoryCaller> newCallers) {
        String first = isEmpty() ? withAddresses(newNodes) : firstNodes;
        return new Inventory(format, id, revision, first, newNodes, newCallers);
    }

    /** Whether no node was added or removed since the cluster was planned. */
    boolean hasOnlyFirstNodes() {
        return firstNodes.equals(withAddresses(nodes));
    }

    private static String withAddresses(List<InventoryNode> nodes) {
        return nodes.stream().map(InventoryNode::withAddress).collect(Collectors.joining(","));
    }

    Inventory nextRevision() {
        return new Inventory(format, clusterId, revision + 1, firstNodes, nodes, callers);
    }

    /** The access file of the nodes. */
    String accessRules() {
        Stream<String> principals = callers.stream()
                .map(each -> "  - name: \"%s\"\n    tokens:\n      - hash: %s\n"
                        .formatted(each.name(), AccessTokens.hash(each.token())));
        Stream<String> grants = callers.stream()
                .map(each -> "  - {to: [\"%s\"], pools: [\"%s\"], %s}\n"
                        .formatted(each.name(), String.join("\", \"", each.pools()), each.kind().grant));
        return principals.collect(Collectors.joining("", "principals:\n", ""))
                + grants.collect(Collectors.joining("", "grants:\n", ""));
    }

    /** The connection file of a caller. All clients read it: see {@code docs/reference/setup-files.md}. */
    String connectionFile(InventoryCaller caller, String caCertificate) {
        return """
                # Connection file of %s. It contains a token: keep it secret.
                endpoints = %s
                urls = %s
                token = %s
                """.formatted(
                                caller.name(),
                                nodes.stream().map(InventoryNode::api).collect(Collectors.joining(",")),
                                nodes.stream().map(InventoryNode::url).collect(Collectors.joining(",")),
                                caller.token())
                + caCertificate;
    }
}
