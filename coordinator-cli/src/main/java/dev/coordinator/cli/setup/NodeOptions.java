package dev.coordinator.cli.setup;

import static dev.coordinator.cli.setup.InventoryOptions.split;

import com.google.common.net.InetAddresses;
import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.common.text.SiteName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** Options of {@code coordctl setup} that say where the nodes are. */
final class NodeOptions {

    private static final int MAX_PORT = 65_533;
    private static final int MAX_ALIASES = 32;
    private static final int FIRST_UNPRIVILEGED_PORT = 1_024;

    private static final Pattern ENDS_LIKE_A_PORT = Pattern.compile("(.+):([1-9][0-9]{2,3})");

    /** What TLS accepts as the name of a server. Resolvers accept more, such as underscores. */
    private static final Pattern TLS_NAME =
            Pattern.compile("(?:[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?(?:\\.|$))++");

    @Option(
            names = "--node",
            paramLabel = "[NAME=]HOST[:PORT][@SITE],...",
            order = 1,
            description = "Add nodes, with the address at which clients and other nodes reach them, or change their"
                    + " sites. NAME is n1, n2 and so on by default. A node uses PORT, by default 7400, and the two"
                    + " ports after it.")
    private List<String> added = List.of();

    @Option(
            names = "--move",
            paramLabel = "NAME=HOST[:PORT][@SITE],...",
            order = 20,
            description = "Give nodes new addresses. They keep their data.")
    private List<String> moved = List.of();

    @Option(
            names = "--witness",
            paramLabel = "NAME",
            order = 21,
            description = "Let this node vote, but lead only until another one can. May be repeated.")
    private List<String> witnesses = List.of();

    @Option(names = "--no-witness", paramLabel = "NAME", order = 22, description = "Make a witness a usual node.")
    private List<String> formerWitnesses = List.of();

    @Option(
            names = "--alias",
            paramLabel = "[NODE=]HOST,...",
            order = 23,
            description = "Put further names or addresses into the certificates of all nodes, as for a load balancer,"
                    + " or into that of NODE. --remove HOST removes one.")
    private List<String> aliases = List.of();

    /** Adds and changes nodes. */
    void applyTo(Inventory before, Map<String, InventoryNode> nodes) {
        split(moved).forEach(text -> move(text, nodes));
        split(added).forEach(text -> add(text, before, nodes));
        split(witnesses)
                .forEach(name -> nodes.put(name, known("--witness", name, nodes).withWitness(true)));
        split(formerWitnesses)
                .forEach(name ->
                        nodes.put(name, known("--no-witness", name, nodes).withWitness(false)));
        requireConsistent(List.copyOf(nodes.values()));
    }

    /** Adds to the aliases, each {@code HOST} or {@code NODE=HOST}. */
    void addAliases(Set<String> all, Map<String, InventoryNode> nodes) {
        for (String text : aliases) {
            int equals = text.indexOf('=');
            String prefix = equals < 0
                    ? ""
                    : known("--alias", text.substring(0, equals).strip(), nodes).name() + "=";
            for (String host : split(List.of(text.substring(equals + 1)))) {
                all.add(prefix + certified("--alias " + host, "alias", host.replaceAll("^\\[(.*)]$", "$1")));
            }
        }
        if (all.size() > MAX_ALIASES) {
            throw new UsageException("A cluster has at most " + MAX_ALIASES + " aliases, not " + all.size() + ".");
        }
    }

    /** What is allowed, but probably not meant. */
    List<String> warnings(Inventory before, Inventory after) {
        List<String> warnings = new ArrayList<>();
        List<InventoryNode> nodes = after.nodes();
        if (nodes.equals(before.nodes())) {
            return warnings;
        }
        if (nodes.size() % 2 == 0) {
            warnings.add(nodes.size() + " nodes tolerate no more failures than " + (nodes.size() - 1)
                    + ". Use three or five.");
        }
        added.stream()
                .filter(text -> text.matches("[^,=]+=[^,=]+,[^=]+"))
                .forEach(text -> warnings.add("--node " + text + " has added one node for each address. For a second"
                        + " name of one node, use --alias."));
        warnings.addAll(portsWithoutBrackets("--node", added));
        warnings.addAll(portsWithoutBrackets("--move", moved));
        warnings.addAll(siteWarnings(nodes));
        long local = nodes.stream().filter(node -> isLoopback(node.host())).count();
        if (local > 0 && local < nodes.size()) {
            warnings.add("Only some nodes have a loopback address. Other machines can't reach those.");
        }
        nodes.stream()
                .filter(node -> node.port() < FIRST_UNPRIVILEGED_PORT)
                .forEach(node -> warnings.add("The systemd unit doesn't let " + node.name() + " listen on port "
                        + node.port() + ". Use one from " + FIRST_UNPRIVILEGED_PORT + " on."));
        return warnings;
    }

    /** {@code fd00::1:7400} is a valid address, but its last group was probably meant as a port. */
    private static List<String> portsWithoutBrackets(String option, List<String> arguments) {
        List<String> warnings = new ArrayList<>();
        for (String text : split(arguments)) {
            String address = NodeArgument.parse(option, text).address();
            Matcher parts = ENDS_LIKE_A_PORT.matcher(address);
            if (CertificateSubject.isIpv6Address(address)
                    && parts.matches()
                    && InetAddresses.isInetAddress(parts.group(1))) {
                warnings.add(option + " " + text + ": " + parts.group(2) + " was taken as a part of the IPv6 address."
                        + " If it is the port, write [" + parts.group(1) + "]:" + parts.group(2) + ".");
            }
        }
        return warnings;
    }

    private static List<String> siteWarnings(List<InventoryNode> nodes) {
        Map<String, List<String>> namesByPlace = new TreeMap<>(SiteName.SAME_PLACE);
        nodes.stream()
                .map(InventoryNode::siteName)
                .filter(site -> !site.isEmpty())
                .forEach(site -> namesByPlace
                        .computeIfAbsent(site, _ -> new ArrayList<>())
                        .add(site));
        List<String> warnings = new ArrayList<>();
        namesByPlace.forEach((site, names) -> {
            List<String> spellings = names.stream().distinct().toList();
            if (spellings.size() > 1) {
                warnings.add("The sites " + String.join(" and ", spellings) + " differ only in case. If they are one"
                        + " place, use one spelling: --node NAME@" + site + ".");
            }
            if (nodes.size() > 1 && nodes.size() - names.size() <= nodes.size() / 2) {
                warnings.add("The cluster would not survive the loss of " + site + ", which has " + names.size()
                        + " of " + nodes.size() + " nodes. Use three sites; the third needs only a witness.");
            }
        });
        return warnings;
    }

    private static boolean isLoopback(String host) {
        return host.matches("localhost|127\\.[0-9.]+|[0:]+:1");
    }

    private static void requireConsistent(List<InventoryNode> nodes) {
        for (InventoryNode node : nodes) {
            Optional<InventoryNode> other = at(node.host(), node.port(), nodes.subList(0, nodes.indexOf(node)));
            if (other.isPresent()) {
                throw new UsageException(node.name() + ": node " + other.get().name() + " is at "
                        + other.get().api() + " already, and uses three ports.");
            }
        }
        for (InventoryNode node : nodes) {
            if (nodes.size() > 1
                    && !CertificateSubject.isAddress(node.host())
                    && !TLS_NAME.matcher(node.host()).matches()) {
                throw new UsageException("TLS can't verify the name '" + node.host() + "' between nodes. Each of its"
                        + " parts may have 1 to 63 letters, digits and inner hyphens.");
            }
        }
        List<String> withoutSite = nodes.stream()
                .filter(node -> node.siteName().isEmpty())
                .map(InventoryNode::name)
                .toList();
        if (!withoutSite.isEmpty() && withoutSite.size() < nodes.size()) {
            throw new UsageException("Name the site of every node, or of none. It is missing for "
                    + String.join(", ", withoutSite) + ": write NAME=HOST@SITE.");
        }
        if (!nodes.isEmpty() && nodes.stream().allMatch(InventoryNode::isWitness)) {
            throw new UsageException("At least one node must not be a witness.");
        }
    }

    private static Optional<InventoryNode> at(String host, int port, Collection<InventoryNode> nodes) {
        return nodes.stream()
                .filter(node -> node.isAt(host) && Math.abs(node.port() - port) < 3)
                .findFirst();
    }

    private static void move(String text, Map<String, InventoryNode> nodes) {
        NodeArgument given = NodeArgument.parse("--move", text);
        InventoryNode node = known(
                "--move",
                given.name().orElseThrow(() -> new UsageException("--move " + text + ": write NAME=HOST.")),
                nodes);
        TcpEndpoint address = address("--move", given.address());
        String host = certified("--move " + text, node.name(), address.host());
        nodes.put(node.name(), given.withSite(node.movedTo(host, address.port())));
    }

    private static void add(String text, Inventory before, Map<String, InventoryNode> nodes) {
        NodeArgument given = NodeArgument.parse("--node", text);
        InventoryNode named = nodes.get(given.address());
        if (named != null && given.name().isEmpty() && given.site().isPresent()) {
            nodes.put(named.name(), given.withSite(named));
            return;
        }
        TcpEndpoint address = address("--node", given.address());
        Optional<InventoryNode> sameAddress = at(address.host(), address.port(), nodes.values());
        String name =
                given.name().or(() -> sameAddress.map(InventoryNode::name)).orElseGet(() -> freeName(before, nodes));
        if (sameAddress.isPresent()) {
            InventoryNode other = sameAddress.get();
            if (other.name().equals(name)
                    && other.port() == address.port()
                    && before.node(name).isPresent()) {
                nodes.put(name, given.withSite(other));
                return;
            }
            throw new UsageException("--node " + text + ": node " + other.name() + " is at " + other.api()
                    + " already, and uses three ports.");
        }
        InventoryNode sameName = nodes.get(name);
        if (sameName != null) {
            throw new UsageException("--node " + text + ": " + name + " is at " + sameName.api()
                    + ". To give it a new address, use --move " + text + ".");
        }
        if (before.node(name).isPresent()) {
            throw new UsageException("--node " + text + ": one command can't both remove and add " + name + ". If the"
                    + " node has lost its data, run this on its machine: coordinator-server install " + name
                    + ".node --join");
        }
        String host = certified("--node " + text, name, address.host());
        nodes.put(
                name,
                given.withSite(new InventoryNode(name, host, address.port(), !before.isEmpty(), null, null, null)));
    }

    /** Returns the host as a certificate has it. */
    private static String certified(String option, String node, String host) {
        return CommonOptions.requireValid(
                option,
                () -> new CertificateSubject(node, List.of(host), true).hosts().getFirst());
    }

    private static InventoryNode known(String option, String name, Map<String, InventoryNode> nodes) {
        InventoryNode node = nodes.get(name);
        if (node == null) {
            throw new UsageException(option + ": there is no node '" + name + "'.");
        }
        return node;
    }

    private static TcpEndpoint address(String option, String text) {
        try {
            List<Endpoint> parsed = Endpoint.parseAll(CertificateSubject.isIpv6Address(text) ? "[" + text + "]" : text);
            if (parsed.size() == 1
                    && parsed.getFirst() instanceof TcpEndpoint tcp
                    && tcp.port() <= MAX_PORT
                    && isOfOneMachine(tcp.host())) {
                return tcp;
            }
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(option + ": " + invalid.getMessage() + ".");
        }
        throw new UsageException(option + ": '" + text + "' must be the host name or address of one machine, with a"
                + " port of at most " + MAX_PORT + ".");
    }

    /** Not a wildcard, a link-local IPv6 address, or an IPv4 address with leading zeros, which some read as octal. */
    private static boolean isOfOneMachine(String host) {
        boolean hasLeadingZero = host.matches("[0-9.]+") && host.matches("(.*\\.)?0[0-9].*");
        return !hasLeadingZero && !host.toLowerCase(Locale.ROOT).matches("0\\.0\\.0\\.0|[0:]+|fe80:.*:.*|.*\\*.*");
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

    /** @param site an empty text removes the node's site */
    private record NodeArgument(Optional<String> name, String address, Optional<String> site) {

        static NodeArgument parse(String option, String text) {
            int equals = text.indexOf('=');
            int at = text.indexOf('@', equals + 1);
            Optional<String> site = at < 0
                    ? Optional.empty()
                    : Optional.of(text.substring(at + 1).strip());
            if (site.filter(name -> !name.isEmpty() && !SiteName.isValid(name)).isPresent()) {
                throw new UsageException(option + " " + text + ": a site must be " + SiteName.RULE + ".");
            }
            return new NodeArgument(
                    equals < 0
                            ? Optional.empty()
                            : Optional.of(InventoryOptions.name(
                                    option, text.substring(0, equals).strip())),
                    text.substring(equals + 1, at < 0 ? text.length() : at).strip(),
                    site);
        }

        InventoryNode withSite(InventoryNode node) {
            return site.filter(given -> !given.equals(node.siteName()))
                    .map(node::withSite)
                    .orElse(node);
        }
    }
}
