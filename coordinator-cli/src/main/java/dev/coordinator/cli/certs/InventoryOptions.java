package dev.coordinator.cli.certs;

import com.google.common.base.Splitter;
import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.cli.certs.Inventory.CallerKind;
import dev.coordinator.cli.certs.Inventory.InventoryCaller;
import dev.coordinator.cli.certs.Inventory.InventoryNode;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code coordctl setup} that add nodes and callers to an {@link Inventory}, or remove them. */
final class InventoryOptions {

    static final String FIRST_OPERATOR = "admin";

    private static final int MAX_NODES = 9;
    private static final int MAX_PORT = 65_533;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern POOLS = Pattern.compile("[A-Za-z0-9._:/*-]{1,253}");
    private static final Splitter COMMAS = Splitter.on(',').trimResults().omitEmptyStrings();
    private static final List<String> ALL_POOLS = List.of("*");

    @Option(
            names = "--node",
            paramLabel = "[NAME=]HOST[:PORT],...",
            order = 1,
            description = "Add nodes, with the address at which clients and other nodes reach them. NAME is n1, n2 and"
                    + " so on by default. A node uses PORT, by default 7400, and the two ports after it.")
    private List<String> nodes = List.of();

    @Option(
            names = "--app",
            paramLabel = "NAME[=POOL,...]",
            order = 2,
            description = "Add an application, or change its pools. It may check in to these pools and read them;"
                    + " by default NAME and NAME/*. May be repeated.")
    private List<String> applications = List.of();

    @Option(
            names = "--operator",
            paramLabel = "NAME",
            order = 3,
            description = "Add a person who may administer the cluster. Default for a new cluster: " + FIRST_OPERATOR
                    + ". May be repeated.")
    private List<String> operators = List.of();

    @Option(
            names = "--reader",
            paramLabel = "NAME",
            order = 4,
            description = "Add a caller that may only read all pools and the metrics. May be repeated.")
    private List<String> readers = List.of();

    @Option(
            names = "--remove",
            paramLabel = "NAME",
            order = 5,
            description = "Remove a node or a caller. To replace a caller's token, remove and add it in one command."
                    + " May be repeated.")
    private List<String> removed = List.of();

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            order = 8,
            description = "The cluster's id, for nodes that are added after a restore has changed it.")
    private @Nullable String clusterId;

    /**
     * Returns the inventory with these changes, in the same revision. What it has already stays as it is.
     *
     * @throws UsageException if an option is invalid, or contradicts the inventory
     */
    Inventory applyTo(Inventory before) {
        Map<String, InventoryNode> newNodes = new LinkedHashMap<>();
        Map<String, InventoryCaller> newCallers = new LinkedHashMap<>();
        before.nodes().forEach(node -> newNodes.put(node.name(), node));
        before.callers().forEach(caller -> newCallers.put(caller.name(), caller));
        for (String name : split(removed)) {
            boolean isKnown = (newNodes.remove(name) != null) || (newCallers.remove(name) != null);
            if (!isKnown) {
                throw new UsageException("--remove: there is no node or caller '" + name + "'.");
            }
        }
        split(nodes).forEach(text -> addNode(text, before, newNodes));
        List<String> people = before.isEmpty() && operators.isEmpty() ? List.of(FIRST_OPERATOR) : split(operators);
        people.forEach(
                name -> addCaller("--operator", name, CallerKind.OPERATOR, Optional.empty(), before, newCallers));
        applications.forEach(text -> addApplications(text, before, newCallers));
        split(readers)
                .forEach(name -> addCaller("--reader", name, CallerKind.READER, Optional.empty(), before, newCallers));
        requireComplete(newNodes, newCallers);
        if (clusterId != null && !clusterId.matches("[A-Za-z0-9._-]{1,128}")) {
            throw new UsageException(
                    "--cluster-id must be the id that `coordctl status` shows, not '" + clusterId + "'.");
        }
        return before.with(
                clusterId == null ? before.clusterId() : clusterId,
                List.copyOf(newNodes.values()),
                List.copyOf(newCallers.values()));
    }

    private static void requireComplete(Map<String, InventoryNode> nodes, Map<String, InventoryCaller> callers) {
        if (nodes.isEmpty()) {
            throw new UsageException("A cluster needs nodes, for example: --node 10.0.0.1,10.0.0.2,10.0.0.3");
        }
        if (nodes.size() > MAX_NODES) {
            throw new UsageException("A cluster has at most " + MAX_NODES + " nodes, not " + nodes.size() + ".");
        }
        if (callers.values().stream().noneMatch(caller -> caller.kind() == CallerKind.OPERATOR)) {
            throw new UsageException("No operator would remain. Add one with --operator NAME.");
        }
        for (String name : nodes.keySet()) {
            if (callers.containsKey(name)) {
                throw new UsageException("'" + name + "' can't be the name of both a node and a caller.");
            }
        }
    }

    private static void addNode(String text, Inventory before, Map<String, InventoryNode> nodes) {
        int equals = text.indexOf('=');
        TcpEndpoint address = address(text.substring(equals + 1));
        Optional<InventoryNode> sameAddress = nodes.values().stream()
                .filter(node ->
                        node.host().equalsIgnoreCase(address.host()) && Math.abs(node.port() - address.port()) < 3)
                .findFirst();
        String name = equals >= 0
                ? name("--node", text.substring(0, equals).strip())
                : sameAddress.map(InventoryNode::name).orElseGet(() -> freeName(before, nodes));
        if (sameAddress.isPresent()) {
            InventoryNode other = sameAddress.get();
            if (other.name().equals(name)
                    && other.port() == address.port()
                    && before.node(name).isPresent()) {
                return;
            }
            throw new UsageException("--node " + text + ": node " + other.name() + " is at " + other.api()
                    + " already, and uses three ports.");
        }
        if (nodes.containsKey(name)) {
            throw new UsageException(
                    "--node " + text + ": " + name + " is at " + nodes.get(name).api()
                            + ". If that is a mistake and no node is installed yet, delete the folder and begin again."
                            + " Otherwise add the new address as another node, and then remove " + name + ".");
        }
        if (before.node(name).isPresent()) {
            throw new UsageException("--node " + text + ": one command can't both remove and add " + name + ". If the"
                    + " node has lost its data, run this on its machine: coordinator-server install " + name
                    + ".node --join");
        }
        try {
            CertificateSubject subject = new CertificateSubject(name, List.of(address.host()), true);
            nodes.put(name, new InventoryNode(name, subject.hosts().get(0), address.port(), !before.isEmpty()));
        } catch (IllegalArgumentException invalid) {
            throw new UsageException("--node " + text + ": " + invalid.getMessage() + ".");
        }
    }

    private static TcpEndpoint address(String text) {
        try {
            List<Endpoint> parsed = Endpoint.parseAll(IPAddress.isValidIPv6(text) ? "[" + text + "]" : text);
            if (parsed.size() == 1
                    && parsed.get(0) instanceof TcpEndpoint tcp
                    && tcp.port() <= MAX_PORT
                    && !tcp.host().matches("0\\.0\\.0\\.0|[0:]+|.*\\*.*")) {
                return tcp;
            }
        } catch (IllegalArgumentException invalid) {
            throw new UsageException("--node: " + invalid.getMessage() + ".");
        }
        throw new UsageException("--node: '" + text + "' must be the host name or address of one machine, with a port"
                + " of at most " + MAX_PORT + ".");
    }

    /** A name that no node has, and that none of the first nodes had. */
    private static String freeName(Inventory before, Map<String, InventoryNode> nodes) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> "n" + number)
                .filter(name -> !nodes.containsKey(name)
                        && before.node(name).isEmpty()
                        && !("," + before.firstNodes()).contains("," + name + "="))
                .findFirst()
                .orElseThrow();
    }

    /** Adds {@code NAME=POOL,...}, or each of {@code NAME,...}. */
    private static void addApplications(String text, Inventory before, Map<String, InventoryCaller> callers) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            COMMAS.split(text)
                    .forEach(name ->
                            addCaller("--app", name, CallerKind.APPLICATION, Optional.empty(), before, callers));
            return;
        }
        List<String> pools = COMMAS.splitToList(text.substring(equals + 1));
        if (pools.isEmpty() || !pools.stream().allMatch(POOLS.asMatchPredicate())) {
            throw new UsageException("--app " + text + ": after '=' come names of pools, separated by commas. Each has"
                    + " 1 to 253 characters of [A-Za-z0-9._:/-], or * for any characters.");
        }
        addCaller(
                "--app",
                text.substring(0, equals).strip(),
                CallerKind.APPLICATION,
                Optional.of(pools),
                before,
                callers);
    }

    /** A caller that exists keeps its token. It keeps its pools unless others are given, also if it was just removed. */
    private static void addCaller(
            String option,
            String given,
            CallerKind kind,
            Optional<List<String>> pools,
            Inventory before,
            Map<String, InventoryCaller> callers) {
        String name = name(option, given);
        Optional<InventoryCaller> existing = Optional.ofNullable(callers.get(name));
        if (existing.filter(caller -> caller.kind() != kind).isPresent()) {
            throw new UsageException(option + " " + name + ": a caller of another kind has this name.");
        }
        List<String> usual = kind == CallerKind.APPLICATION ? List.of(name, name + "/*") : ALL_POOLS;
        callers.put(
                name,
                new InventoryCaller(
                        name,
                        kind,
                        pools.or(() -> existing.or(() -> before.caller(name))
                                        .filter(caller -> caller.kind() == kind)
                                        .map(InventoryCaller::pools))
                                .orElse(usual),
                        existing.map(InventoryCaller::token).orElseGet(AccessTokens::create)));
    }

    private static String name(String option, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new UsageException(option + ": '" + name + "' is not a valid name. Use 1 to 63 characters of"
                    + " [A-Za-z0-9._-], beginning with a letter or digit.");
        }
        return name;
    }

    private static List<String> split(List<String> values) {
        List<String> all = new ArrayList<>();
        values.forEach(value -> COMMAS.split(value).forEach(all::add));
        return all;
    }
}
