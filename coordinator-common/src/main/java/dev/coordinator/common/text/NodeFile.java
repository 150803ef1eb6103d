package dev.coordinator.common.text;

import dev.coordinator.common.text.YamlParser.YamlNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that one node needs, in one YAML file. {@code coordctl setup} writes it, and {@code coordinator-server install}
 * reads it.
 *
 * @param revision grows with each change of the operator's folder, so that an older file doesn't undo a newer one
 * @param cluster the nodes with which this one starts, as {@code ID=HOST:PORT,...}
 * @param joins whether the node enters a running cluster
 * @param hasOtherNodes whether nodes were added or removed since the cluster was planned. A first node then can't ask
 *     all nodes whether the cluster exists already
 * @param access the access rules, as YAML
 * @param history ends with this revision; empty in a file of release 1.1.0
 * @param revoked the tokens that the folder has revoked; earlier releases ignore them
 */
public record NodeFile(
        String node,
        String clusterId,
        int revision,
        String cluster,
        boolean joins,
        boolean hasOtherNodes,
        int httpPort,
        String caCertificate,
        String certificate,
        String key,
        String access,
        RevisionHistory history,
        RevokedTokens revoked,
        NodeLayout layout) {

    private static final String FORMAT = "2";

    /** The first format only lacks the keys of the {@link NodeLayout}. */
    private static final List<String> READABLE_FORMATS = List.of("1", FORMAT);

    /** The last key, whose absence shows that a copy was cut off. */
    private static final String END = "end_of_file";

    /**
     * Where the nodes are.
     *
     * @param nodes all present nodes, as {@code ID=HOST:PORT,...}; empty: those of {@code cluster}
     * @param formerAddresses from which nodes have moved, in the same form; may be empty
     * @param site of this node; an empty text if it was removed; absent if the folder has never named one
     * @param witness absent if the folder has never made this node a witness
     */
    public record NodeLayout(String nodes, String formerAddresses, Optional<String> site, Optional<Boolean> witness) {

        public static final NodeLayout NONE = new NodeLayout("", "", Optional.empty(), Optional.empty());

        private String text() {
            return (nodes.isEmpty() ? "" : "nodes: \"" + nodes + "\"\n")
                    + (formerAddresses.isEmpty() ? "" : "former_addresses: \"" + formerAddresses + "\"\n")
                    + site.map(name -> "site: \"" + name + "\"\n").orElse("")
                    + witness.map(is -> "witness: " + is + "\n").orElse("");
        }
    }

    /** All nodes that the cluster has now, as {@code ID=HOST:PORT,...}. */
    public String currentNodes() {
        return layout.nodes().isEmpty() ? cluster : layout.nodes();
    }

    /** The content of the file. */
    public String text() {
        return """
                # Node file of %s. It contains the node's private key: keep it secret.
                # On the node's machine: sudo coordinator-server install %s.node
                node_file_format: %s
                node: "%s"
                cluster_id: "%s"
                revision: %s
                cluster: "%s"
                joins: %s
                has_other_nodes: %s
                http_port: %s
                """.formatted(node, node, FORMAT, node, clusterId, revision, cluster, joins, hasOtherNodes, httpPort)
                + layout.text()
                + block("ca_certificate", caCertificate)
                + block("certificate", certificate)
                + block("key", key)
                + block("access", access)
                + (history.entries().isEmpty() ? "" : block("history", history.text()))
                + (revoked.ids().isEmpty() ? "" : block("revoked_tokens", String.join("\n", revoked.ids())))
                + END + ": true\n";
    }

    private static String block(String name, String text) {
        return name + ": |\n" + text.indent(2);
    }

    /**
     * Reads the content of a file.
     *
     * @throws IllegalArgumentException if it is no complete node file; the message continues the file's name, and
     *     quotes nothing of the content
     */
    public static NodeFile parse(String text) {
        Map<String, String> values = values(text);
        if (!values.containsKey("node_file_format")) {
            throw new IllegalArgumentException(
                    "is not a node file. Copy NODE.node from the folder of `coordctl setup`");
        }
        if (!READABLE_FORMATS.contains(values.get("node_file_format"))) {
            throw new IllegalArgumentException("was written by a newer release. Install that release first");
        }
        var _ = require(values, END);
        RevisionHistory history = RevisionHistory.parse(values.getOrDefault("history", ""));
        if (!history.entries().isEmpty() && history.number() != number(values, "revision")) {
            throw new IllegalArgumentException("is damaged: 'history' doesn't end with its revision. Copy it again");
        }
        return new NodeFile(
                name(values, "node"),
                require(values, "cluster_id"),
                number(values, "revision"),
                require(values, "cluster"),
                require(values, "joins").equals("true"),
                require(values, "has_other_nodes").equals("true"),
                number(values, "http_port"),
                require(values, "ca_certificate"),
                require(values, "certificate"),
                require(values, "key"),
                require(values, "access"),
                history,
                new RevokedTokens(
                        values.getOrDefault("revoked_tokens", "").lines().toList()),
                new NodeLayout(
                        values.getOrDefault("nodes", ""),
                        values.getOrDefault("former_addresses", ""),
                        Optional.ofNullable(values.get("site")),
                        Optional.ofNullable(values.get("witness")).map("true"::equals)));
    }

    private static Map<String, String> values(String text) {
        List<String> places = new ArrayList<>();
        Optional<YamlNode> document = YamlParser.parse("line", text, new YamlParser.Mistakes() {
            @Override
            public void addAt(String location, String what) {
                places.add(location.contains(":") ? " at " + location.replaceFirst(":", " ") : "");
            }

            @Override
            public void suspect(String location, String what) {}
        });
        if (!places.isEmpty() && text.contains("node_file_format")) {
            throw new IllegalArgumentException("is damaged" + places.getFirst() + ". Copy it again");
        }
        Map<String, String> values = new HashMap<>();
        if (document.orElse(null) instanceof YamlNode.Mapping mapping) {
            for (YamlNode.MappingEntry entry : mapping.entries()) {
                if (entry.value() instanceof YamlNode.Scalar scalar) {
                    values.put(entry.name(), scalar.text());
                }
            }
        }
        return values;
    }

    private static String require(Map<String, String> values, String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("is incomplete: '" + name + "' is missing. Copy it again");
        }
        return value;
    }

    /** A value that becomes part of file names. */
    private static String name(Map<String, String> values, String name) {
        return matching(values, name, "[A-Za-z0-9][A-Za-z0-9._-]*", "a name");
    }

    private static int number(Map<String, String> values, String name) {
        return Integer.parseInt(matching(values, name, "[0-9]{1,9}", "a number"));
    }

    private static String matching(Map<String, String> values, String name, String pattern, String kind) {
        String value = require(values, name);
        if (!value.matches(pattern)) {
            throw new IllegalArgumentException("is damaged: '" + name + "' must be " + kind + ". Copy it again");
        }
        return value;
    }

    /** Omits the key, which is secret. */
    @Override
    public String toString() {
        return "NodeFile[" + node + "]";
    }
}
