package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;
import static dev.coordinator.server.node.setup.NodeInstallPlanner.refusal;

import dev.coordinator.common.text.NodeFile;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.node.command.CommandException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a node file means for the configuration on this machine: the addresses, where the node listens, and its site. */
final class NodeFileSettings {

    /** Java takes it for all addresses of IPv4 and IPv6. */
    private static final String ALL_ADDRESSES = "0.0.0.0";

    private final NodeFile file;
    private final String name;
    private final Resolver resolver;
    private final Map<String, HostPort> nodes = new LinkedHashMap<>();
    private final HostPort address;
    private final List<String> notes = new ArrayList<>();
    private Optional<String> listenHost;

    /** Source of the addresses of a name, as this machine resolves it. */
    interface Resolver {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    /**
     * @param name of the file, for messages
     * @param listen the option {@code --listen}
     */
    NodeFileSettings(NodeFile file, String name, @Nullable String listen, Resolver resolver) throws CommandException {
        this.file = file;
        this.name = name;
        this.resolver = resolver;
        for (String each : file.currentNodes().split(",", -1)) {
            int sign = each.indexOf('=');
            HostPort.parse(each.substring(sign + 1))
                    .ifPresent(found -> nodes.put(each.substring(0, Math.max(0, sign)), found));
        }
        this.address = Optional.ofNullable(nodes.get(file.node()))
                .orElseThrow(() -> usage(name + " is damaged: 'cluster' has no address of " + file.node() + "."));
        this.listenHost = listen == null ? Optional.empty() : Optional.of(listenOption(listen));
    }

    private String listenOption(String text) throws CommandException {
        String host = text.contains(":") && !text.startsWith("[") ? "[" + text + "]" : text;
        HostPort parsed = HostPort.parse(host + ":" + address.port())
                .orElseThrow(
                        () -> usage("--listen must be an address without a port, such as 0.0.0.0, not " + text + "."));
        if (!parsed.isWildcard() && resolve(parsed.host()).stream().noneMatch(NodeFileSettings::isLocal)) {
            throw usage("--listen: " + text + " is not an address of this machine. It has " + ownAddresses() + ".");
        }
        return parsed.host();
    }

    /** What the operator should know about the settings that were made. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Whether {@code setup} has moved a node away from this address. */
    private boolean hasLeft(ClusterNode node) {
        return !node.api().equals(nodes.get(node.id()))
                && List.of(file.layout().formerAddresses().split(",", -1)).stream()
                        .filter(each -> each.startsWith(node.id() + "="))
                        .flatMap(each -> HostPort.parse(each.substring(node.id().length() + 1)).stream())
                        .anyMatch(node.api()::equals);
    }

    private boolean hasMoved(String node) {
        return ("," + file.layout().formerAddresses()).contains("," + node + "=");
    }

    boolean hasMoved() {
        return hasMoved(file.node());
    }

    /** Refuses the file of another machine, and decides where a node listens that gets this address now. */
    void requireOwnAddress() throws IOException {
        if (listenHost.isPresent()) {
            return;
        }
        List<InetAddress> found = resolve(address.host());
        if (found.isEmpty()) {
            throw refusal(name + " is the file of " + address.host() + ", and this machine can't resolve that name");
        }
        if (found.stream().noneMatch(NodeFileSettings::isLocal)) {
            throw refusal(name + " is the file of " + address.host() + ", which is not an address of this machine."
                    + " It has " + ownAddresses() + ". If others reach this machine at " + address.host()
                    + " through NAT, as in a cloud, add --listen " + ALL_ADDRESSES);
        }
        listenHost = allAddressesIfNeeded();
    }

    /** A node listens on the first address of its name. Here that may not be the one to which others connect. */
    private Optional<String> allAddressesIfNeeded() {
        List<InetAddress> found = resolve(address.host());
        if (found.isEmpty() || address.isLoopback() || address.host().endsWith(".localhost")) {
            return Optional.empty();
        }
        if (isLoopbackOnlyHere()) {
            noteLoopback();
            return Optional.of(ALL_ADDRESSES);
        }
        boolean hasBothFamilies =
                found.stream().map(Object::getClass).distinct().count() > 1;
        if (!found.getFirst().isLoopbackAddress() && (hasBothFamilies || !isLocal(found.getFirst()))) {
            notes.add(address.host() + " has several addresses, so the node listens on all addresses of this machine."
                    + " To choose one, use --listen.");
            return Optional.of(ALL_ADDRESSES);
        }
        return Optional.empty();
    }

    /** Whether this machine maps the node's name to a loopback address, as Debian's {@code /etc/hosts} does. */
    private boolean isLoopbackOnlyHere() {
        List<InetAddress> found = resolve(address.host());
        return !found.isEmpty()
                && found.getFirst().isLoopbackAddress()
                && !address.isLoopback()
                && !address.host().endsWith(".localhost")
                && !isClusterOnLoopback();
    }

    private void noteLoopback() {
        notes.add("On this machine, " + address.host() + " is a loopback address (see /etc/hosts), which other machines"
                + " can't reach. So the node listens on all addresses. To choose one, use --listen.");
    }

    /** Several nodes on one machine, as in a test. */
    private boolean isClusterOnLoopback() {
        return nodes.size() > 1
                && nodes.values().stream()
                        .map(each -> resolve(each.host()))
                        .allMatch(found -> !found.isEmpty() && found.getFirst().isLoopbackAddress());
    }

    /** For a configuration that gets its nodes from this file. */
    void applyToNew(ConfigurationText text) {
        Optional<HostPort> configured = text.find("api.listen").flatMap(HostPort::parse);
        if (listenHost.isPresent() || (hasMoved() && configured.isPresent())) {
            setListeners(
                    text,
                    listenHost.or(() -> configured.filter(HostPort::isWildcard).map(HostPort::host)));
        } else {
            configured.ifPresent(listen -> text.set("http.listen", new HostPort(listen.host(), file.httpPort())));
        }
        setPlacement(text);
    }

    /**
     * For a node that is installed. Changes only what {@code setup} has changed since, and what keeps others from
     * reaching the node.
     *
     * @param configured its {@code cluster.nodes}
     * @return whether the node needs a restart
     */
    boolean applyToInstalled(ConfigurationText text, List<ClusterNode> configured) throws IOException {
        String before = text.yaml();
        ClusterNode self = configured.stream()
                .filter(node -> node.id().equals(file.node()))
                .findFirst()
                .orElseThrow();
        Optional<HostPort> listen = text.find("api.listen").flatMap(HostPort::parse);
        if (hasLeft(self)) {
            listenHost = listenHost.or(() -> listen.filter(HostPort::isWildcard).map(HostPort::host));
            requireOwnAddress();
            Optional<HostPort> privateHttp = text.find("http.listen")
                    .flatMap(HostPort::parse)
                    .filter(http -> http.isLoopback() && !self.api().isLoopback());
            setListeners(text, listenHost);
            privateHttp.ifPresent(http -> text.set("http.listen", http));
        } else if (self.api().equals(address) && listenHost.isPresent()) {
            setListeners(text, listenHost);
        } else if (self.api().equals(address) && listen.isEmpty() && isLoopbackOnlyHere()) {
            openDefaultListeners(text, self);
        }
        setPlacement(text);
        boolean needsRestart = hasLeft(self) || !text.yaml().equals(before);
        if (configured.stream().anyMatch(this::hasLeft)) {
            text.setNodes(withNewAddresses(configured));
        }
        return needsRestart;
    }

    /** Leaves alone each listener that the operator has set. */
    private void openDefaultListeners(ConfigurationText text, ClusterNode self) {
        noteLoopback();
        text.set("api.listen", new HostPort(ALL_ADDRESSES, address.port()));
        if (text.find("raft.listen").isEmpty() && self.raft().host().equals(address.host())) {
            text.set("raft.listen", new HostPort(ALL_ADDRESSES, self.raft().port()));
        }
        text.find("http.listen")
                .flatMap(HostPort::parse)
                .filter(http -> http.host().equals(address.host()))
                .ifPresent(http -> text.set("http.listen", new HostPort(ALL_ADDRESSES, http.port())));
    }

    /** A node that has joined lists only itself. {@code readdress} needs all that have moved. */
    private List<ClusterNode> withNewAddresses(List<ClusterNode> configured) {
        Map<String, ClusterNode> all = new LinkedHashMap<>();
        configured.forEach(node -> all.put(node.id(), node));
        nodes.forEach((id, api) -> {
            ClusterNode known = all.get(id);
            if (known == null ? hasMoved(id) : hasLeft(known)) {
                all.put(id, new ClusterNode(id, new HostPort(api.host(), api.port() + 1), api));
            }
        });
        return List.copyOf(all.values());
    }

    /** @param host empty: the node's address */
    private void setListeners(ConfigurationText text, Optional<String> host) {
        if (host.isPresent()) {
            text.set("api.listen", new HostPort(host.get(), address.port()));
            text.set("raft.listen", new HostPort(host.get(), address.port() + 1));
        } else {
            text.remove("api.listen");
            text.remove("raft.listen");
        }
        if (text.find("http.listen").flatMap(HostPort::parse).isPresent()) {
            text.set("http.listen", new HostPort(host.orElse(address.host()), file.httpPort()));
        }
    }

    /** Sets {@code http.listen} for a node that has none. */
    void setHttp(ConfigurationText text) {
        String host =
                text.find("api.listen").flatMap(HostPort::parse).orElse(address).host();
        text.set("http.listen", new HostPort(host, file.httpPort()));
    }

    /** Leaves alone what the folder says nothing about. */
    private void setPlacement(ConfigurationText text) {
        file.layout().site().ifPresent(site -> {
            if (site.isEmpty()) {
                text.remove("node.site");
            } else {
                text.set("node.site", site);
            }
        });
        file.layout().witness().ifPresent(isWitness -> {
            if (isWitness) {
                text.set("node.witness", true);
            } else {
                text.remove("node.witness");
            }
        });
    }

    private List<InetAddress> resolve(String host) {
        try {
            return List.of(resolver.addressesOf(host));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException noInterfaces) {
            return false;
        }
    }

    private static String ownAddresses() {
        try {
            String all = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                    .map(each -> each.getHostAddress().replaceFirst("%.*", ""))
                    .sorted()
                    .collect(Collectors.joining(", "));
            return all.isEmpty() ? "only loopback" : all;
        } catch (SocketException noInterfaces) {
            return "no address";
        }
    }
}
