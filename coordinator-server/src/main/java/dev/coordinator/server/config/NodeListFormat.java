package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Format of {@code cluster.nodes}: a list of {@code {id, raft, api}}. */
final class NodeListFormat implements ValueFormat<NodeListFormat.NodeList> {

    private static final List<String> FIELDS = List.of("id", "raft", "api");
    private static final ValueFormat<HostPort> ADDRESS = ValueFormats.address();

    @Override
    public Optional<NodeList> parse(String key, YamlNode value, ConfigErrors configErrors) {
        if (!(value instanceof YamlNode.Sequence list)) {
            configErrors.add(key, "must be a list of {id, raft, api}, not " + value.description());
            return Optional.empty();
        }
        int before = configErrors.count();
        List<ClusterNode> nodes = new ArrayList<>();
        for (int i = 0; i < list.items().size(); i++) {
            node(key + "[" + i + "]", list.items().get(i), configErrors).ifPresent(nodes::add);
        }
        boolean all = nodes.size() == list.items().size();
        NodeList read = new NodeList(nodes);
        if (all) {
            read.check(configErrors::add);
        }
        return configErrors.count() == before ? Optional.of(read) : Optional.empty();
    }

    @Override
    public String limits() {
        return "1 to " + NodeList.MAX + " nodes";
    }

    @Override
    public String write(NodeList value) {
        return value.nodes().toString();
    }

    private static Optional<ClusterNode> node(String key, YamlNode value, ConfigErrors configErrors) {
        return ListItemReader.of(key, value, "a node", "{id, raft, api}", FIELDS, configErrors)
                .flatMap(fields -> {
                    Optional<String> id = fields.required("id", ConfigKeys.NODE_ID_FORMAT);
                    Optional<HostPort> raft =
                            fields.required("raft", ADDRESS).filter(a -> reachable(key, "raft", a, configErrors));
                    Optional<HostPort> api =
                            fields.required("api", ADDRESS).filter(a -> reachable(key, "api", a, configErrors));
                    return id.isPresent() && raft.isPresent() && api.isPresent()
                            ? Optional.of(new ClusterNode(id.get(), raft.get(), api.get()))
                            : Optional.empty();
                });
    }

    private static boolean reachable(String key, String name, HostPort address, ConfigErrors configErrors) {
        ClusterNode.unreachable(address).ifPresent(why -> configErrors.add(key + "." + name, why));
        return !address.isWildcard();
    }

    /** Nodes of the cluster, in the order of the file. */
    record NodeList(List<ClusterNode> nodes) {

        static final int MAX = 9;

        NodeList {
            nodes = List.copyOf(nodes);
        }

        Optional<ClusterNode> find(String id) {
            return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
        }

        String ids() {
            return String.join(", ", nodes.stream().map(ClusterNode::id).toList());
        }

        /** Passes each key that breaks a rule of the whole list to {@code broken}, with the error. */
        void check(BiConsumer<String, String> broken) {
            if (nodes.isEmpty() || nodes.size() > MAX) {
                broken.accept("cluster.nodes", "must list 1 to " + MAX + " nodes, not " + nodes.size());
            }
            Map<String, String> ids = new HashMap<>();
            Map<HostPort, String> addresses = new HashMap<>();
            for (int i = 0; i < nodes.size(); i++) {
                ClusterNode node = nodes.get(i);
                once(ids, node.id(), field(i, "id"), broken);
                once(addresses, node.raft(), field(i, "raft"), broken);
                once(addresses, node.api(), field(i, "api"), broken);
            }
        }

        static String field(int index, String name) {
            return "cluster.nodes[" + index + "]." + name;
        }

        private static <V> void once(Map<V, String> seen, V value, String key, BiConsumer<String, String> broken) {
            String first = seen.putIfAbsent(value, key);
            if (first != null) {
                broken.accept(key, value + " is already used by " + first + "; each id and address must be unique");
            }
        }
    }
}
