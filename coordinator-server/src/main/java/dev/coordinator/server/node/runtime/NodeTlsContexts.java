package dev.coordinator.server.node.runtime;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.ListenerTls.CertificateStatus;
import dev.coordinator.server.tls.TlsFiles;
import dev.coordinator.time.Time;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** TLS of the node's listeners, if configured. */
public record NodeTlsContexts(Optional<ListenerTls> api, Optional<ListenerTls> raft) {

    /** @throws ConfigurationException if a file can't be used, with the reason */
    static NodeTlsContexts open(NodeConfiguration configuration, Time time) throws ConfigurationException {
        return new NodeTlsContexts(
                open(
                        TlsFiles.of(configuration.api().tls()),
                        configuration.self().api(),
                        time),
                openRaft(configuration, time));
    }

    /** For connections to other nodes. The files of the API may be missing. */
    public static Optional<ListenerTls> openRaft(NodeConfiguration configuration, Time time)
            throws ConfigurationException {
        return open(
                TlsFiles.of(configuration.raft().tls()), configuration.self().raft(), time);
    }

    private static Optional<ListenerTls> open(Optional<TlsFiles> sources, HostPort address, Time time)
            throws ConfigurationException {
        return sources.isPresent()
                ? Optional.of(ListenerTls.open(sources.get(), Optional.of(address), time))
                : Optional.empty();
    }

    /** The addresses of this node that its certificates don't name, each as a sentence. Clients can't connect there. */
    public List<String> missingNames(ClusterNode self) {
        return Stream.concat(
                        api.stream().flatMap(tls -> missingName(tls, self.api(), self)),
                        raft.stream().flatMap(tls -> missingName(tls, self.raft(), self)))
                .toList();
    }

    private static Stream<String> missingName(ListenerTls tls, HostPort address, ClusterNode self) {
        CertificateStatus status = tls.status();
        String names =
                status.names().stream().filter(name -> !name.startsWith("URI:")).collect(Collectors.joining(", "));
        return tls.isValidFor(address)
                ? Stream.empty()
                : Stream.of("%s.tls.certificate is for %s, and not for %s, the %s address of node %s in cluster.nodes."
                        .formatted(status.listener(), names, address.host(), status.listener(), self.id()));
    }

    /** Reloads files that have changed. May wait for a disk. */
    void reloadIfChanged() {
        listeners().forEach(ListenerTls::tick);
    }

    List<CertificateStatus> certificates() {
        return listeners().map(ListenerTls::status).toList();
    }

    private Stream<ListenerTls> listeners() {
        return Stream.concat(api.stream(), raft.stream());
    }
}
