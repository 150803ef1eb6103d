package dev.coordinator.cli.setup;

import com.google.common.base.Ascii;
import com.google.common.net.InetAddresses;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import dev.coordinator.cli.certs.AccessTokens;
import dev.coordinator.common.text.NodeFile.NodeLayout;
import dev.coordinator.common.text.RevokedTokens;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and callers of a cluster, as {@code coordctl setup} remembers them in its folder. All files for machines
 * are made from this and the certificates.
 *
 * @param revision grows with each change
 * @param firstNodes the nodes that created the cluster, as {@code ID=HOST:PORT,...}; later ones join it
 * @param aliases further names in certificates, each {@code HOST} or {@code NODE=HOST}; null: none
 * @param formerTokens of operators, which nodes accept until they have the revision that has removed them; null: none
 */
record Inventory(
        int format,
        String clusterId,
        int revision,
        String firstNodes,
        List<InventoryNode> nodes,
        List<InventoryCaller> callers,
        @Nullable List<String> aliases,
        @Nullable List<String> formerTokens) {

    static final String FILE = "setup.json";

    /**
     * An inventory has the lowest format that fits. The id of a revision is a hash that includes the format, so another rule
     * would give each stored folder a new revision.
     */
    private static final int FORMAT = 1;

    /** Has sites, witnesses, moves or aliases. */
    private static final int FORMAT_WITH_LAYOUT = 2;

    /** Has a caller for backups or with two tokens. */
    private static final int FORMAT_WITH_NEW_CALLERS = 3;

    private static final int MAX_FORMER_TOKENS = 10;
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
     * @param site null if it never had one, so that {@code install} leaves a site alone that was configured by hand
     * @param witness null if it never was one
     * @param formerAddresses from which it has moved; null: none
     */
    record InventoryNode(
            String name,
            String host,
            int port,
            boolean joins,
            @Nullable String site,
            @Nullable Boolean witness,
            @Nullable List<String> formerAddresses) {

        InventoryNode {
            Objects.requireNonNull(name);
            Objects.requireNonNull(host);
        }

        /** Empty if it has no site. */
        String siteName() {
            return site == null ? "" : site;
        }

        boolean isWitness() {
            return Boolean.TRUE.equals(witness);
        }

        /** Compares IPv6 addresses by their value, because each has several spellings. */
        boolean isAt(String other) {
            return (InetAddresses.isInetAddress(host) && InetAddresses.isInetAddress(other))
                    ? InetAddresses.forString(host).equals(InetAddresses.forString(other))
                    : host.equalsIgnoreCase(other.replaceFirst("\\.$", ""));
        }

        InventoryNode withSite(String newSite) {
            return new InventoryNode(name, host, port, joins, newSite, witness, formerAddresses);
        }

        InventoryNode withWitness(boolean is) {
            return is == isWitness() ? this : new InventoryNode(name, host, port, joins, site, is, formerAddresses);
        }

        InventoryNode withJoins(boolean doesJoin) {
            return new InventoryNode(name, host, port, doesJoin, site, witness, formerAddresses);
        }

        InventoryNode movedTo(String newHost, int newPort) {
            List<String> left =
                    Stream.concat(leftAddresses(), Stream.of(api())).distinct().toList();
            return isAt(newHost) && port == newPort
                    ? this
                    : new InventoryNode(name, newHost, newPort, joins, site, witness, left);
        }

        private Stream<String> leftAddresses() {
            return formerAddresses == null ? Stream.empty() : formerAddresses.stream();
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
        READER("may: [read]"),
        BACKUP("may: [backup]");

        /** The part of its grant in the access file. */
        private final String grant;

        CallerKind(String grant) {
            this.grant = grant;
        }
    }

    /**
     * A holder of a connection file.
     *
     * @param pools patterns of the pools to which its permissions apply
     * @param oldToken stays valid beside {@code token} until the operator ends it; null: none
     */
    record InventoryCaller(
            String name,
            CallerKind kind,
            List<String> pools,
            String token,
            @Nullable String oldToken) {

        InventoryCaller {
            Objects.requireNonNull(name);
            Objects.requireNonNull(kind);
            Objects.requireNonNull(token);
            pools = List.copyOf(pools);
        }

        /** The valid tokens, the newest first. */
        List<String> tokens() {
            return oldToken == null ? List.of(token) : List.of(token, oldToken);
        }

        InventoryCaller withTokens(String newToken, @Nullable String newOldToken) {
            return new InventoryCaller(name, kind, pools, newToken, newOldToken);
        }

        /** A revoked token is replaced, and a revoked old token is dropped. */
        private InventoryCaller without(RevokedTokens revoked) {
            return withTokens(
                    revoked.contains(AccessTokens.id(token)) ? AccessTokens.create() : token,
                    oldToken == null || revoked.contains(AccessTokens.id(oldToken)) ? null : oldToken);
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
        return new Inventory(FORMAT, HexFormat.of().formatHex(id), 0, "", List.of(), List.of(), null, null);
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
        if (read.format() < FORMAT || read.format() > FORMAT_WITH_NEW_CALLERS) {
            throw new IllegalArgumentException("was written by a newer release. Use that release of coordctl");
        }
        read.nodes.forEach(node -> requireName(node.name()));
        read.callers.forEach(caller -> requireName(caller.name()));
        return read;
    }

    /** Names become parts of file names. */
    private static void requireName(String name) {
        if (!InventoryOptions.NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("has the invalid name " + JSON.toJson(Ascii.truncate(name, 80, "..."))
                    + ". Use 1 to 63 characters of [A-Za-z0-9._-], beginning with a letter or digit");
        }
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
    Inventory with(String id, List<InventoryNode> newNodes, List<InventoryCaller> newCallers, List<String> newAliases) {
        boolean hasLayout = !newAliases.isEmpty()
                || newNodes.stream()
                        .anyMatch(node ->
                                node.site() != null || node.witness() != null || node.formerAddresses() != null);
        List<String> former = Stream.concat(operatorTokens().stream(), formerOperatorTokens().stream())
                .filter(token ->
                        newCallers.stream().noneMatch(caller -> caller.tokens().contains(token)))
                .limit(MAX_FORMER_TOKENS)
                .toList();
        boolean hasNewCallers =
                newCallers.stream().anyMatch(caller -> caller.kind() == CallerKind.BACKUP || caller.oldToken() != null);
        return new Inventory(
                hasNewCallers ? FORMAT_WITH_NEW_CALLERS : hasLayout ? FORMAT_WITH_LAYOUT : FORMAT,
                id,
                revision,
                isEmpty() ? withAddresses(newNodes) : firstNodesAt(newNodes),
                newNodes,
                newCallers,
                newAliases.isEmpty() ? null : newAliases,
                former.isEmpty() ? null : former);
    }

    /** Gives a new token to each caller whose token is revoked. */
    Inventory without(RevokedTokens revoked) {
        List<InventoryCaller> cleaned =
                callers.stream().map(caller -> caller.without(revoked)).toList();
        return cleaned.equals(callers) ? this : with(clusterId, nodes, cleaned, allAliases());
    }

    /** The ids of all valid tokens, as {@link RevokedTokens} names them. */
    Set<String> tokenIds() {
        return callers.stream()
                .flatMap(caller -> caller.tokens().stream())
                .map(AccessTokens::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** All that {@code --remove} can name. */
    Set<String> names() {
        return Stream.of(
                        nodes.stream().map(InventoryNode::name),
                        callers.stream().map(InventoryCaller::name),
                        allAliases().stream()
                                .flatMap(alias -> Stream.of(alias, alias.substring(alias.indexOf('=') + 1))))
                .flatMap(names -> names)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** After a restore: all nodes create the new cluster together, also those that had joined the old one. */
    Inventory withAllAsFirstNodes() {
        List<InventoryNode> first =
                nodes.stream().map(node -> node.withJoins(false)).toList();
        return new Inventory(format, clusterId, revision, withAddresses(first), first, callers, aliases, formerTokens);
    }

    /** The first nodes, with the addresses to which they have moved. */
    private String firstNodesAt(List<InventoryNode> newNodes) {
        return Stream.of(firstNodes.split(",", -1))
                .map(first -> newNodes.stream()
                        .filter(node -> !node.joins() && first.startsWith(node.name() + "="))
                        .map(InventoryNode::withAddress)
                        .findFirst()
                        .orElse(first))
                .collect(Collectors.joining(","));
    }

    List<String> allAliases() {
        return aliases == null ? List.of() : aliases;
    }

    /** The names and addresses in a node's certificate, its own first. */
    List<String> hostsOf(InventoryNode node) {
        Stream<String> further = allAliases().stream()
                .filter(alias -> !alias.contains("=") || alias.startsWith(node.name() + "="))
                .map(alias -> alias.substring(alias.indexOf('=') + 1));
        return Stream.concat(Stream.of(node.host()), further).distinct().toList();
    }

    List<String> operatorTokens() {
        return callers.stream()
                .filter(caller -> caller.kind() == CallerKind.OPERATOR)
                .flatMap(caller -> caller.tokens().stream())
                .toList();
    }

    List<String> formerOperatorTokens() {
        return formerTokens == null ? List.of() : formerTokens;
    }

    Inventory withoutFormerTokens() {
        return new Inventory(format, clusterId, revision, firstNodes, nodes, callers, aliases, null);
    }

    /** Whether this inventory has the node, at the same address. */
    boolean hasInPlace(InventoryNode node) {
        return node(node.name()).filter(known -> known.api().equals(node.api())).isPresent();
    }

    /** What a node's file says about the other nodes and its site. */
    NodeLayout layoutFor(InventoryNode node) {
        String all = withAddresses(nodes);
        return new NodeLayout(
                all.equals(startingNodesOf(node)) ? "" : all,
                nodes.stream()
                        .flatMap(each -> each.leftAddresses().map(address -> each.name() + "=" + address))
                        .collect(Collectors.joining(",")),
                Optional.ofNullable(node.site()),
                Optional.ofNullable(node.witness()));
    }

    /** The nodes with which this one starts. */
    String startingNodesOf(InventoryNode node) {
        return node.joins() ? node.withAddress() : firstNodes;
    }

    /** The sites for which a caller gets a connection file of their own. */
    List<String> sitesOf(InventoryCaller caller) {
        return nodes.stream()
                .map(InventoryNode::siteName)
                .filter(site -> !site.isEmpty() && caller.kind() == CallerKind.APPLICATION)
                .distinct()
                .toList();
    }

    /** Whether no node was added or removed since the cluster was planned. */
    boolean hasOnlyFirstNodes() {
        return firstNodes.equals(withAddresses(nodes));
    }

    private static String withAddresses(List<InventoryNode> nodes) {
        return nodes.stream().map(InventoryNode::withAddress).collect(Collectors.joining(","));
    }

    Inventory withRevision(int number) {
        return new Inventory(format, clusterId, number, firstNodes, nodes, callers, aliases, formerTokens);
    }

    /** Omits the tokens, which are secret. */
    @Override
    public String toString() {
        return "Inventory[revision " + revision + "]";
    }

    /** The access file of the nodes. */
    String accessRules() {
        Stream<String> principals = callers.stream()
                .map(each -> "  - name: \"%s\"\n    tokens:\n".formatted(each.name())
                        + each.tokens().stream()
                                .map(token -> "      - hash: " + AccessTokens.hash(token) + "\n")
                                .collect(Collectors.joining()));
        Stream<String> grants = callers.stream()
                .map(each -> "  - {to: [\"%s\"], pools: [\"%s\"], %s}\n"
                        .formatted(each.name(), String.join("\", \"", each.pools()), each.kind().grant));
        return principals.collect(Collectors.joining("", "principals:\n", ""))
                + grants.collect(Collectors.joining("", "grants:\n", ""));
    }

    /**
     * The connection file of a caller. All clients read it: see {@code docs/reference/setup-files.md}.
     *
     * @param site of the caller; may be empty
     */
    String connectionFile(InventoryCaller caller, String site, String caCertificate) {
        String nodeSites = nodes.stream().map(InventoryNode::siteName).collect(Collectors.joining(","));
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
                + (nodes.getFirst().siteName().isEmpty() ? "" : "node_sites = " + nodeSites + "\n")
                + (site.isEmpty() ? "" : "site = " + site + "\n")
                + caCertificate;
    }
}
